/** Two of three members have lost their files and are down. */
import { execFileSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { rawCall, realOvs, runCommand, SCHEMAS, serverRow, waitFor } from "@ovnha/testkit";
import { type RealSite, startSite } from "@ovnha/testkit/site";
import { describe, expect, test, vi } from "vitest";
import { execute, planRecovery, prepareRecovery, type Progress, surveyRecovery } from "../../src/index.ts";

// A survey stops early only if it has read the disks within its first pause. On a busy machine that takes longer.
const pauses = vi.hoisted(() => ({ areEndless: false }));
vi.mock("node:timers/promises", async (original) => {
  const timers = await original<{ setTimeout: (ms: number, value: unknown, options: unknown) => Promise<unknown> }>();
  const setTimeout: typeof timers.setTimeout = (ms, value, options) =>
    pauses.areEndless && value === false ? new Promise(() => {}) : timers.setTimeout(ms, value, options);
  return { ...timers, setTimeout };
});

const DATABASE = "OVN_Northbound";
const insert = (name: string) => [DATABASE, { op: "insert", table: "Logical_Switch", row: { name } }];
const surveyOf = (lab: RealSite) => surveyRecovery(lab.site, { workFolder: join(lab.folder, "work") });
const wipe = (lab: RealSite, name: string) => rmSync(lab.member(name).databases.nb.file);
const remoteOf = (lab: RealSite, name: string) => lab.member(name).remotes.nb ?? "";

/** Returns the names of the members, the leader first. */
async function namesOf(lab: RealSite): Promise<[string, string, string]> {
  const leader = await lab.leader();
  const [second = "", third = ""] = lab.site.members.map(({ name }) => name).filter((name) => name !== leader);
  return [leader, second, third];
}

describe.skipIf(realOvs() === "skip")("a recovery", { timeout: 120_000 }, () => {
  test("waits for more samples, unless the disks prove that no majority can come back", async () => {
    await using lab = await startSite();
    const [leader, follower, survivor] = await namesOf(lab);
    const look = async () => {
      const survey = await surveyOf(lab);
      const { rebuilt, blockers } = planRecovery(lab.site, survey);
      // A survey that has ended with its first sample has remembered no earlier one.
      const hasWaited = Object.keys(survey.history?.databases ?? {}).length > 0;
      return { hasWaited, rebuilds: rebuilt.length > 0, blockers };
    };
    await lab.kill(leader);
    await lab.kill(follower);
    wipe(lab, leader);
    expect(await look()).toEqual({ hasWaited: true, rebuilds: false, blockers: [] });
    wipe(lab, follower);
    pauses.areEndless = true;
    const early = await look().finally(() => {
      pauses.areEndless = false;
    });
    expect(early).toEqual({ hasWaited: false, rebuilds: true, blockers: [] });
    await lab.kill(survivor);
    expect(await look()).toEqual({ hasWaited: true, rebuilds: true, blockers: [] });
  });

  test("sends no select to a survivor with an uncommitted entry, because it would wait in vain", async () => {
    await using lab = await startSite();
    const [leader, ...others] = await namesOf(lab);
    const { databases } = lab.member(leader);
    const appctl = (...words: string[]) => runCommand("ovs-appctl", ["-t", databases.nb.controlSocket, ...words]);
    const shows = (text: string) =>
      waitFor(async () => (await appctl("cluster/status", DATABASE)).includes(text), { what: `the status ${text}` });
    // With this timer, the leader is still in office when the write arrives.
    for (const timerMs of ["2000", "4000", "8000"]) {
      await appctl("cluster/change-election-timer", DATABASE, timerMs);
      await shows(`Election timer: ${timerMs}\n`);
    }
    for (const name of others) await lab.kill(name);
    for (const name of others) wipe(lab, name);
    rawCall(remoteOf(lab, leader), "transact", insert("uncommitted")).catch(() => {});
    await shows("not yet committed: 1");
    await appctl("vlog/set", "jsonrpc:file:dbg");
    await appctl("vlog/disable-rate-limit", "jsonrpc");
    await surveyOf(lab);
    await appctl("vlog/reopen");
    const log = readFileSync(join(dirname(databases.nb.file), "log"), "utf8");
    expect(log).toContain('"_Server"');
    expect(log).not.toContain('"NB_Global"');
  });

  test("starts no new cluster beside a server that was started while the files were moved", async () => {
    await using lab = await startSite();
    const { site } = lab;
    const [leader, follower, survivor] = await namesOf(lab);
    await rawCall(remoteOf(lab, survivor), "transact", insert("kept"));
    for (const name of [leader, follower]) await lab.kill(name);
    for (const name of [leader, follower]) wipe(lab, name);
    const { databases, addresses } = lab.member(leader);
    let isStarted = false;
    // The checks of the step have passed by then, and it waits for this function.
    const onProgress = (progress: Progress) => {
      if (progress.type !== "action" || progress.step.id !== "move" || isStarted) return;
      isStarted = true;
      execFileSync("ovsdb-tool", ["create-cluster", databases.nb.file, SCHEMAS.northbound, addresses.nb ?? ""], {
        stdio: "ignore",
      });
      const [command = "", ...args] = databases.nb.start[0] ?? [];
      execFileSync(command, args, { stdio: "ignore" });
    };
    expect(await execute(planRecovery(site, await surveyOf(lab)), { site, onProgress })).toMatchObject({
      outcome: "stopped",
      step: "move",
      reason: expect.stringContaining(`${leader}: a server has ${databases.nb.file} open, and must be stopped`),
    });
    await expect(serverRow(remoteOf(lab, survivor), DATABASE)).rejects.toThrow();

    await lab.kill(leader);
    const { plan } = await prepareRecovery(site, { stateFolder: join(lab.folder, "state"), variationsMax: 1 });
    expect(await execute(plan, { site })).toMatchObject({ outcome: "done" });
    const select = [DATABASE, { op: "select", table: "Logical_Switch", where: [], columns: ["name"] }];
    for (const { name } of site.members)
      expect(await rawCall(remoteOf(lab, name), "transact", select)).toMatchObject([
        { rows: expect.arrayContaining([{ name: "kept" }]) },
      ]);
  });
});
