/** A site with one standalone member has a continuous backup, and the keeper restores it as it is. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { followBackup } from "@ovnha/backup";
import { listStreams } from "@ovnha/backup/internal";
import { readSite } from "@ovnha/cluster";
import { realOvs, runCommand, waitFor } from "@ovnha/testkit";
import { emptyLoopback, type Loopback } from "@ovnha/testkit/loopback";
import { describe, expect, onTestFinished, test } from "vitest";
import { expectRun, expectTranslation, startWriter } from "../../change/real/under-load.ts";
import { ctl, startNorthd } from "../../reports/support.ts";
import { startKeeper } from "../support.ts";

const serversOf = (lab: Loopback) => lab.keys.map((key) => lab.server("m1", key));
const backupsOf = (lab: Loopback): string => join(lab.folder, "backups");

async function startEmpty(lab: Loopback): Promise<void> {
  for (const server of serversOf(lab)) {
    await runCommand("ovsdb-tool", ["create", server.file, server.schema]);
    await server.join();
  }
}

/** Starts the site with the switch `saved`, a full backup and the continuous backup. `problems` collects those of the latter. */
async function startSite(): Promise<{ lab: Loopback; problems: string[] }> {
  const lab = await emptyLoopback({ members: 1 });
  onTestFinished(() => lab[Symbol.asyncDispose]());
  const settings = { backups: backupsOf(lab), keeper: { may: ["heal"], evidenceSeconds: 5 } };
  writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), ...settings }));
  await startEmpty(lab);
  startNorthd(lab, "m1");
  await expectTranslation(lab, "saved");
  await expectRun(lab, "backup take --into backups", 0);
  await expectRun(lab, "backup verify backups", 0);

  const problems: string[] = [];
  const stop = new AbortController();
  const following = followBackup({
    site: await readSite(lab.path),
    signal: stop.signal,
    onEvent: (event) => void (event.type === "problem" && problems.push(event.error.message)),
  });
  onTestFinished(async () => {
    stop.abort();
    await following;
  });
  return { lab, problems };
}

/** Adds a switch, and waits until the continuous backup of both databases reaches past it. */
async function addBackedUpSwitch(lab: Loopback, name: string): Promise<void> {
  await expectTranslation(lab, name);
  const writtenMs = Date.now();
  const isCurrent = async (): Promise<boolean> => {
    const current = (await listStreams(backupsOf(lab))).filter(({ endMs }) => endMs > writtenMs);
    return new Set(current.map(({ database }) => database)).size === 2;
  };
  await waitFor(isCurrent, { what: `${name} to reach the continuous backup` });
}

async function wipe(lab: Loopback): Promise<void> {
  for (const server of serversOf(lab)) await server.kill();
  for (const server of serversOf(lab)) rmSync(server.file);
}

async function expectStandalone(lab: Loopback, switches: readonly string[]): Promise<void> {
  for (const server of serversOf(lab)) expect(await server.row()).toMatchObject({ model: "standalone" });
  const names = await ctl(lab, "nb", "--bare", "--columns=name", "list", "Logical_Switch");
  expect(names.match(/\w+/g)?.sort()).toEqual(switches);
}

describe.skipIf(realOvs() === "skip")("a standalone site", { timeout: 400_000 }, () => {
  test("is restored by the keeper after each of two wipes, with the writes since the full backup", async () => {
    const { lab } = await startSite();
    await using keeper = startKeeper(lab.path, lab.environment);
    await keeper.until("idle");
    const switches = ["saved"];
    for (const [index, name] of ["first", "second"].entries()) {
      const writers = ["one", "two"].map((client) => startWriter(lab.server("m1"), `${client}${index}`));
      await addBackedUpSwitch(lab, name);
      await Promise.all(writers.map((writer) => writer.stop()));
      await wipe(lab);
      await keeper.until("done", index + 1);
      switches.push(name);
      await expectStandalone(lab, switches.toSorted());
      await keeper.until("idle", index + 2);
    }
  });

  test("does not let a new database replace it in the continuous backup, until that is accepted", async () => {
    const { lab, problems } = await startSite();
    await addBackedUpSwitch(lab, "later");
    await wipe(lab);
    await startEmpty(lab);
    await waitFor(() => problems.some((text) => text.includes("a new standalone database")), { what: "the refusal" });

    await wipe(lab);
    await expectRun(lab, "recover --yes", 0);
    await expectStandalone(lab, ["later", "saved"]);

    await wipe(lab);
    await startEmpty(lab);
    await expectRun(lab, "accept --yes", 0);
    await addBackedUpSwitch(lab, "reinstalled");
  });
});
