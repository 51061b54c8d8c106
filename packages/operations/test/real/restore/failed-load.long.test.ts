/** Restores whose servers start without the restored rows. */
import { join } from "node:path";
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import { realOvs, runCommand, startProcess, waitFor } from "@ovnha/testkit";
import { type Loopback, type LoopbackServer, startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { describe, test } from "vitest";
import { execute, type Plan, type Progress, planRecovery, type Result, surveySite } from "../../../src/index.ts";
import type { Action, Step } from "../../../src/plan/step.ts";
import { hasty } from "../../support/proof.ts";
import { backupsOf, freshBackup, planRollback, runBefore, spoil } from "./spoiled-lab.ts";

const reasonOf = (result: Result): string => (result.outcome === "stopped" ? result.reason : "");
const remotesOf = (lab: Loopback, key: DatabaseKey): string =>
  lab
    .servers(key)
    .map(({ remote }) => remote)
    .join();
const running = (lab: Loopback, key: DatabaseKey): string[] =>
  lab.servers(key).flatMap((server) => (server.isAwake() ? [server.host.name] : []));

function run(lab: Loopback, plan: Plan, takesBack = true): Promise<Result> {
  return execute(plan, { site: lab.site, takesBack, freshBackup: freshBackup(lab) });
}

/** Without the check before the first election, only the step after the start can find the fault. */
function withoutEarlyCheck(plan: Plan): Plan {
  return { ...plan, steps: plan.steps.filter(({ id }) => !id.startsWith("prove.rows")) };
}

/** The timer is long, so that no election can happen unless ovnha asks for it. */
function withLongTimer(plan: Plan): Plan {
  const steps = plan.steps.map((step) => ({
    ...step,
    do: step.do.map((action) => (action.kind === "create-cluster" ? { ...action, electionTimerMs: 60_000 } : action)),
  }));
  return { ...plan, steps };
}

describe.skipIf(realOvs() === "skip").concurrent("a restore whose servers lack the rows", { timeout: 240_000 }, () => {
  test("stops before ovn-northd can erase Southbound, quotes the server, and is undone", async ({ expect }) => {
    await using lab = await startLoopback({ switches: 200 });
    const databases = [`--ovnnb-db=${remotesOf(lab, "nb")}`, `--ovnsb-db=${remotesOf(lab, "sb")}`];
    const control = `--unixctl=${join(lab.folder, "northd.ctl")}`;
    const northd = startProcess("ovn-northd", [control, ...databases], join(lab.folder, "northd.log"));
    using _ = { [Symbol.dispose]: () => northd.kill("SIGKILL") };
    const sync = () => runCommand("ovn-nbctl", [`--db=${remotesOf(lab, "nb")}`, "--wait=sb", "sync"], 120_000);
    const bindings = async (): Promise<string[]> => {
      const select = { op: "select", table: "Port_Binding", where: [], columns: ["_uuid"] };
      const [result] = await (await lab.leader("sb")).transact([select]);
      return (result?.rows ?? []).map((row) => String(row["_uuid"])).sort();
    };
    await sync();
    const before = await bindings();
    expect(before).toHaveLength(200);
    spoil(lab, lab.servers("nb"), "unknown table");

    const result = await run(lab, withLongTimer(await planRollback(lab, ["nb"])));

    expect(result).toMatchObject({ outcome: "stopped", step: "start", isTakenBack: true });
    expect(reasonOf(result)).toContain("No table named Unknown");
    expect(reasonOf(result).length).toBeLessThan(500);
    expect((await writesOn(await lab.leader())).sort()).toEqual(lab.acknowledged.nb.toSorted());
    await sync();
    expect(await bindings()).toEqual(before);
    expect(backupsOf(lab)).toEqual([]);
  });

  test.for([
    ["unknown table", ["m1", "m2", "m3"], "No table named Unknown"],
    ["unknown table", ["m3"], "on m3 cannot load"],
    ["broken references", ["m1", "m2", "m3"], "referential integrity violation"],
    ["no rows", ["m1", "m2", "m3"], "has no rows"],
    ["no switches", ["m1", "m2", "m3"], "too few switches and routers: 0, but the source file had 3"],
  ] as const)("with %s on %s fails directly after the start", async ([how, members, reason], { expect }) => {
    await using lab = await startLoopback({ databases: ["nb"] });
    spoil(
      lab,
      members.map((name) => lab.server(name)),
      how,
    );
    const result = await run(lab, withoutEarlyCheck(await planRollback(lab, ["nb"])));
    expect(result).toMatchObject({ outcome: "stopped", step: "count.nb", isTakenBack: true });
    expect(reasonOf(result)).toContain(reason);
    expect((await writesOn(await lab.leader())).sort()).toEqual(lab.acknowledged.nb.toSorted());
    expect(backupsOf(lab)).toEqual([]);
  });

  test("only stops the empty servers if the caller does not allow an undo", async ({ expect }) => {
    await using lab = await startLoopback({ databases: ["nb"] });
    spoil(lab, [lab.server("m2")], "unknown table");
    const result = await run(lab, await planRollback(lab, ["nb"]), false);
    expect(result).toMatchObject({ outcome: "stopped", canUndo: "lose writes" });
    expect(result).not.toHaveProperty("isTakenBack");
    expect(running(lab, "nb")).toEqual(["m1", "m3"]);
  });

  test("also stops a server that starts only after the others were found empty", async ({ expect }) => {
    await using lab = await startLoopback({ databases: ["nb"] });
    spoil(lab, lab.servers("nb"), "unknown table");
    const mark = join(lab.folder, "stopped");
    runBefore(lab, "stop", lab.server("m1"), ["sh", "-c", '[ ! -e "$0" ] || touch "$0.again"; touch "$0"', mark]);
    runBefore(lab, "start", lab.server("m3"), ["sh", "-c", 'until [ -e "$0.again" ]; do sleep 0.1; done', mark]);
    const result = await run(lab, withLongTimer(await planRollback(lab, ["nb"])), false);
    expect(result).toMatchObject({ outcome: "stopped", step: "start" });
    expect(running(lab, "nb")).toEqual([]);
  });

  // The first stop of each server ends the old cluster, and the second one follows the failure.
  test.for([
    ["before ovnha looks", "sb"],
    ["between the look and the stop", "nb"],
  ] as const)("keeps a write that the other new cluster has accepted %s", async ([, key], { expect }) => {
    await using lab = await startLoopback();
    spoil(lab, lab.servers("sb"), "unknown table");
    const mark = join(lab.folder, "stopped");
    const write = `ovn-nbctl --timeout=60 --db=${remotesOf(lab, "nb")} -- --may-exist ls-add late`;
    for (const server of lab.servers(key)) {
      const script = `if [ -e "$0" ] && [ ! -e "$0.wrote" ]; then ${write}; touch "$0.wrote"; fi; touch "$0"`;
      runBefore(lab, "stop", server, ["sh", "-c", script, `${mark}.${server.host.name}`]);
    }
    const plan = await planRollback(lab, ["nb", "sb"]);
    const result = await run(lab, plan);
    expect(result).toMatchObject({ outcome: "stopped", canUndo: "lose writes" });
    expect(result).not.toHaveProperty("isTakenBack");
    expect(running(lab, "sb")).toEqual([]);
    await expect(run(lab, plan)).rejects.toMatchObject({ code: "REFUSED" });
    const recovery = planRecovery(lab.site, await surveySite(lab.site, { workFolder: join(lab.folder, "next") }));
    const starts = recovery.steps.flatMap(({ effects = [] }) => effects).filter(({ type }) => type === "start");
    expect(starts.map(({ database }) => database)).not.toContain("OVN_Southbound");
    expect([...recovery.blockers, ...recovery.questions].map(({ code }) => code)).toContain("NO_FILE");
    const list = () => runCommand("ovn-nbctl", ["--timeout=5", `--db=${remotesOf(lab, "nb")}`, "ls-list"]);
    expect(String(await waitFor(() => list().catch(() => undefined), { what: "Northbound" }))).toContain("(late)");
  });

  test("starts the database that has its rows again if it is interrupted during the stop", async ({ expect }) => {
    await using lab = await startLoopback();
    spoil(lab, lab.servers("sb"), "unknown table");
    const plan = await planRollback(lab, ["nb", "sb"]);
    const interruption = new AbortController();
    const onProgress = ({ type, step }: Progress & { step?: Step }): void => {
      const isSecondStop = type === "acted" && step?.id === "stop" && !plan.steps.includes(step);
      if (isSecondStop) interruption.abort();
    };
    const options = { site: lab.site, takesBack: true, onProgress, signal: interruption.signal };
    await expect(execute(plan, options)).rejects.toMatchObject({ remedy: expect.stringContaining("--undo") });
    expect([running(lab, "nb"), running(lab, "sb")]).toEqual([lab.members, []]);
  });

  test("stops the empty servers while their start commands wait for a leader", async ({ expect }) => {
    await using lab = await startLoopback({ databases: ["nb"] });
    spoil(lab, lab.servers("nb"), "unknown table");
    const plan = withLongTimer(await planRollback(lab, ["nb"]));
    const untilStopped = (server: LoopbackServer): Action => ({
      kind: "run",
      at: server.host.name,
      lane: `nb ${server.host.name}`,
      command: ["sh", "-c", 'while [ -e "$0" ]; do sleep 0.1; done', `${server.run}.pid`],
      timeoutMs: 200_000,
    });
    const steps = plan.steps.map((step) =>
      step.id === "start" ? { ...step, do: [...step.do, ...lab.servers("nb").map(untilStopped)] } : step,
    );
    expect(await run(lab, { ...plan, steps })).toMatchObject({ step: "start", isTakenBack: true });
  });

  test("puts the survivor's file back after a rebuild", async ({ expect }) => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const survivor = (await lab.server("m3").row())?.cid;
    for (const name of ["m1", "m2"]) {
      await lab.server(name).kill();
      await runCommand("rm", [lab.server(name).file]);
    }
    spoil(lab, lab.servers("nb"), "unknown table");
    const survey = await surveySite(lab.site, { workFolder: join(lab.folder, "work") });
    const result = await run(lab, planRecovery(lab.site, survey));
    expect(result).toMatchObject({ outcome: "stopped", isTakenBack: true });
    expect(running(lab, "nb")).toEqual(["m3"]);
    expect((await lab.server("m3").row())?.cid).toEqual(survivor);
  });
});

describe.skipIf(realOvs() === "skip").concurrent("the backup after a restore", { timeout: 240_000 }, () => {
  const isMarked = (lab: Loopback): boolean => backupsOf(lab).some((name) => name.endsWith(".verified.json"));
  const deleteAll = (lab: Loopback, tables: readonly string[]) => async () =>
    (await lab.leader()).transact(tables.map((table) => ({ op: "delete", table, where: [] })));

  test("is marked as verified if it has the restored rows", async ({ expect }) => {
    await using lab = await startLoopback({ databases: ["nb"] });
    expect(await run(lab, await planRollback(lab, ["nb"]))).toMatchObject({ outcome: "done" });
    expect(isMarked(lab)).toBe(true);
  });

  test.for([
    [["Logical_Switch"], "prove.rows.nb", "too few switches and routers"],
    [["Logical_Switch", "Address_Set", "NB_Global"], "backup", "has no rows"],
  ] as const)("stops the restore, and is not marked, if %s is gone", async ([tables, step, reason], { expect }) => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const plan = await planRollback(lab, ["nb"]);
    const options = { site: lab.site, takesBack: true, freshBackup: freshBackup(lab, deleteAll(lab, tables)) };
    const steps = plan.steps.flatMap((one) => (one.id === "prove.rows.nb" ? hasty([one], one.id) : one));
    const result = await execute({ ...plan, steps }, options);
    expect(result).toMatchObject({ outcome: "stopped", step });
    expect(result).not.toHaveProperty("isTakenBack");
    expect(reasonOf(result)).toContain(reason);
    expect(backupsOf(lab)).not.toEqual([]);
    expect(isMarked(lab)).toBe(false);
  });
});
