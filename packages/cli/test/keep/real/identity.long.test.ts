/** A running keeper, and machines that share nothing with it except the members. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { listBackups } from "@ovnha/backup";
import { realOvs, waitFor } from "@ovnha/testkit";
import { fault, foundingDisaster, type Loopback, startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { runOvnha } from "../../../src/program.ts";
import { addSets } from "../../change/real/under-load.ts";
import { fakeTerminal } from "../../support/terminal.ts";
import { type RunningKeeper, startKeeper } from "../support.ts";

/** Runs a command with the saved state of `machine`, checks its exit code, and returns its output as one line. */
async function run(lab: Loopback, machine: string, command: string, code: number): Promise<string> {
  const terminal = fakeTerminal({ environment: { XDG_STATE_HOME: join(lab.folder, machine) } });
  const exitCode = await runOvnha([...command.split(" "), "--site", lab.path], terminal);
  const output = terminal.text() + terminal.errors();
  expect(exitCode, `${machine}: ${command}\n${output}`).toBe(code);
  return output.replaceAll(/\s+/g, " ");
}

/** Starts a keeper that only proposes. Only its own site file names the backup directory. */
async function keep(lab: Loopback): Promise<RunningKeeper> {
  const [path, backups] = [join(lab.folder, "keeper.json"), join(lab.folder, "backups")];
  await addSets(lab.server("m1"), "real", 1_500);
  mkdirSync(backups, { recursive: true });
  await run(lab, "keeper", `backup take --into ${backups}`, 0);
  const site = { ...JSON.parse(readFileSync(lab.path, "utf8")), backups, keeper: { may: [], evidenceSeconds: 5 } };
  writeFileSync(path, JSON.stringify(site), { mode: 0o600 });
  const keeper = startKeeper(path, { XDG_STATE_HOME: join(lab.folder, "keeper") });
  await keeper.until("idle");
  return keeper;
}

async function untilState(keeper: RunningKeeper, state: "idle" | "needs-person"): Promise<void> {
  const states = ["idle", "waiting", "needs-person"];
  const isReached = (): boolean => keeper.events().findLast(({ event }) => states.includes(event))?.event === state;
  await waitFor(isReached, { what: state, deadlineMs: 150_000 }).catch(() =>
    expect.fail(`the keeper is not ${state}: ${JSON.stringify(keeper.events(), undefined, 1)}`),
  );
}

function siteRecords(lab: Loopback): string[] {
  return lab.servers("nb").flatMap(({ file }) =>
    readdirSync(dirname(file))
      .filter((name) => /^\.ovnha-site\..*\.json$/.test(name))
      .map((name) => join(dirname(file), name)),
  );
}

/** Replaces both clusters as start scripts do on empty disks. `northbound`: a standalone file with the rows to start from. */
async function bootstrap(lab: Loopback, northbound?: string): Promise<void> {
  for (const key of lab.keys) {
    const first = lab.server("m1", key);
    const source = (key === "nb" && northbound) || first.schema;
    execFileSync("ovsdb-tool", [
      "-vconsole:err",
      "--election-timer=3000",
      "create-cluster",
      first.file,
      source,
      first.address,
    ]);
    await first.join();
    for (const server of lab.servers(key).slice(1)) {
      execFileSync("ovsdb-tool", ["join-cluster", server.file, server.database, server.address, first.address]);
      await server.join();
    }
  }
  await addSets(lab.server("m1"), "stray", 1);
  const id = String((await lab.server("m1", "sb").row())?.cid);
  await waitFor(() => siteRecords(lab).some((path) => readFileSync(path, "utf8").includes(id)), {
    what: "the keeper's record",
    deadlineMs: 150_000,
  });
}

async function rebuild(lab: Loopback, keeper: RunningKeeper): Promise<void> {
  await foundingDisaster(lab);
  await untilState(keeper, "needs-person");
  await run(lab, "colleague", "recover --yes", 0);
  await untilState(keeper, "idle");
}

describe.skipIf(realOvs() === "skip")("machines agree through the members", { timeout: 900_000 }, () => {
  test("no command accepts the empty cluster of wiped members, and a backup from before a rebuild is restored", async () => {
    await using lab = await startLoopback();
    await using keeper = await keep(lab);
    await run(lab, "outdated", "status", 0);
    expect(siteRecords(lab)).toEqual([]);
    await rebuild(lab, keeper);
    await run(lab, "colleague", `backup take --into ${lab.folder}/later`, 0);
    await fault(lab, "power-cut");
    for (const { file } of lab.servers("nb"))
      for (const name of readdirSync(dirname(file)))
        rmSync(join(dirname(file), name), { recursive: true, force: true });
    await bootstrap(lab);

    expect(await run(lab, "new1", "doctor", 2)).toContain("content-lost");
    expect(await run(lab, "new2", "restart --dry-run", 1)).toContain("content-lost");
    expect(await run(lab, "new3", `backup take --into ${lab.folder}/empty`, 1)).toContain(
      "not being your original cluster",
    );
    const { backups } = await listBackups(`${lab.folder}/empty`);
    expect(backups.map(({ verified }) => verified)).toEqual([undefined, undefined]);
    const advice = await run(lab, "new4", "recover --yes", 1);
    expect(advice).toContain("ovnha restore");
    expect(advice).toContain(`${lab.folder}/backups`);
    await run(lab, "outdated", `restore ${lab.folder}/later --dry-run`, 0);

    await fault(lab, "power-cut");
    expect(await run(lab, "new5", "recover --yes", 1)).toContain("ovnha restore");
    expect(lab.servers("nb").flatMap((server) => server.pid() ?? [])).toEqual([]);
    await run(lab, "new6", `restore ${lab.folder}/backups --work ${lab.folder}/work --yes`, 0);
    expect(await writesOn(lab.server("m2"))).toContain("real_0");
    await untilState(keeper, "idle");
    await waitFor(() => siteRecords(lab).length === 0, { what: "the keeper to remove its records" });
    await run(lab, "new1", "status", 0);
  });

  test("accepting a manual restore or a deletion on one machine reaches the keeper and other machines", async () => {
    await using lab = await startLoopback();
    await using keeper = await keep(lab);
    // The files that this rebuild sets aside must not change the advice.
    await rebuild(lab, keeper);
    await fault(lab, "power-cut");
    const standalone = join(lab.folder, "standalone.db");
    execFileSync("ovsdb-tool", ["cluster-to-standalone", standalone, lab.server("m1").file]);
    for (const key of lab.keys) for (const { file } of lab.servers(key)) rmSync(file);
    await bootstrap(lab, standalone);
    await untilState(keeper, "needs-person");

    // The restored Northbound has every row of those files, so it stays.
    expect(await run(lab, "laptop", "recover --dry-run", 0)).not.toContain("[nb");
    await run(lab, "laptop", "accept --yes", 0);
    await untilState(keeper, "idle");
    for (const machine of ["colleague", "new"]) await run(lab, machine, "status", 0);

    await lab.server("m1").transact([{ op: "delete", table: "Address_Set", where: [] }]);
    await lab.server("m1").transact([{ op: "delete", table: "Logical_Switch", where: [] }]);
    await untilState(keeper, "needs-person");
    expect(await run(lab, "colleague", "status", 2)).toContain("content-lost");
    await run(lab, "another", "doctor --accept content-lost", 0);
    await untilState(keeper, "idle");
    await run(lab, "colleague", "status", 0);
  });
});
