/** Drills on running clusters: of ovsdb-server if it is installed, and else of the embedded server. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { observe, readSite, type Site } from "@ovnha/cluster";
import { drill, type DrillOptions, type DrillPlan, type DrillRecord, planDrill } from "@ovnha/operations";
import { dumpRows, rawCall, temporaryFolder, waitFor } from "@ovnha/testkit";
import { type OvnClusters, startOvnClusters } from "@ovnha/testkit/ovn-clusters";
import { type ServiceCommands, startServiceCommands } from "@ovnha/testkit/service-commands";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { memoryOf } from "../../src/site/memory.ts";
import { otherOperation } from "../support/other-operation.ts";
import { writeSite } from "../support/site-file.ts";
import { runWith } from "../support/terminal.ts";

const [NB, SB] = ["OVN_Northbound", "OVN_Southbound"];

describe("a drill", { timeout: 180_000 }, () => {
  let both: OvnClusters;
  let hands: ServiceCommands;
  let file: string;
  let site: Site;
  let environment: Record<string, string>;

  beforeAll(async () => {
    // A busy machine must not cause elections.
    both = await startOvnClusters({ electionTimerMs: 4_000 });
    hands = await startServiceCommands(both.nb.dir, { [NB]: both.nb, [SB]: both.sb });
    file = writeSite(both, { hands });
    site = await readSite(file);
  }, 120_000);
  afterAll(async () => {
    await hands?.[Symbol.asyncDispose]();
    await both?.[Symbol.asyncDispose]();
  });
  beforeEach(() => {
    environment = { XDG_STATE_HOME: temporaryFolder() };
  });

  const run = (...args: readonly string[]) =>
    runWith({ environment }, "drill", "--settle", "0s", "--site", file, ...args);
  const leaders = (): Promise<number[]> => Promise.all([both.nb.waitForLeader(), both.sb.waitForLeader()]);
  /** The test write gives its row a new version. */
  async function rows(): Promise<object[]> {
    const dumps = await Promise.all([dumpRows(both.nb.member(0).unix, NB), dumpRows(both.sb.member(0).unix, SB)]);
    const tables = dumps.flatMap((dump) => [...dump.values()]);
    return tables.flatMap((table) => [...table.values()].map(({ _version: _, ...row }) => row));
  }

  async function healthyPlan(restart?: string): Promise<DrillPlan> {
    let plan: DrillPlan | undefined;
    const isHealthy = async (): Promise<boolean> => {
      plan = planDrill(site, await observe(site), { restart, pauseMsMax: 60_000 });
      return plan.blockers.length === 0;
    };
    await waitFor(isHealthy, { what: "healthy clusters" });
    return plan as DrillPlan;
  }

  const drillOf = (plan: DrillPlan, options: Partial<DrillOptions> = {}): Promise<DrillRecord> =>
    drill(plan, { site, settleMs: 0, pollMs: 100, ...options });

  it("is refused while a database has no row for a test write", async () => {
    expect(await drillOf(await healthyPlan())).toMatchObject({
      outcome: "refused",
      reason: expect.stringContaining("no test write is possible"),
    });
    const [nb = 0, sb = 0] = await leaders();
    const insert = (table: string) => ({ op: "insert", table, row: { name: "one" } });
    await rawCall(both.nb.member(nb).unix, "transact", [NB, insert("Logical_Switch")]);
    await rawCall(both.sb.member(sb).unix, "transact", [SB, insert("Chassis_Private")]);
  });

  it("changes nothing without --yes, or while another operation runs", async () => {
    await healthyPlan();
    const before = await leaders();
    expect(await run()).toMatchObject({ code: 1, out: expect.stringContaining("transfer-leadership") });
    using _other = otherOperation(both.nb.file(0));
    expect(await run("--yes")).toMatchObject({
      code: 1,
      out: expect.stringMatching(/ drill refused: .*ann@elsewhere/),
      err: expect.stringContaining(`ovnha doctor --site ${file}\n`),
    });
    expect([await leaders(), (await memoryOf(site, { environment }).drills()).at(-1)]).toEqual([before, undefined]);
  });

  it("moves both leaders, changes only its own key, prints one line and keeps a record", async () => {
    const [[nb, sb], rowsBefore] = [await leaders(), await rows()];
    const { code, out, err } = await run("--yes", "--max-pause", "1m");
    expect({ code, err, out }).toEqual({
      code: 0,
      err: expect.stringMatching(/^(\[\d+\/\d+\] .+\n)+$/),
      out: expect.stringMatching(/^\S+Z drill passed: .*\n$/),
    });
    expect(out).toContain(`${NB} leadership transfer from node${nb}: write `);
    expect(out).toContain(`${SB} leadership transfer from node${sb}: write `);
    expect(await leaders()).toEqual([expect.not.toBeOneOf([nb]), expect.not.toBeOneOf([sb])]);
    expect(await rows()).toEqual(rowsBefore);
    const pauses = expect.arrayContaining([NB, SB].map((database) => expect.objectContaining({ database })));
    expect((await memoryOf(site, { environment }).drills()).at(-1)).toMatchObject({ outcome: "passed", pauses });
    expect(hands.calls).toEqual([]);
  });

  it("fails at a pause that is too long, and begins no further step", async () => {
    const [, sb] = await leaders();
    const { code, out, err } = await run("--yes", "--restart", "node1", "--max-pause", "0s");
    expect({ code, out }).toEqual({ code: 2, out: expect.stringContaining(`failed: a test write to ${NB} was not`) });
    expect(err.trimEnd().split("\n").at(-1)).toContain(`ovnha doctor --site ${file}`);
    expect([await both.sb.waitForLeader(), hands.calls]).toEqual([sb, []]);
    expect((await memoryOf(site, { environment }).drills()).at(-1)).toMatchObject({ outcome: "failed" });
  });

  it("reports a pause that is clearly longer than in earlier drills", async () => {
    // Any real pause is clearly longer than these.
    const pauses = [{ database: SB, fault: "hand-over", member: "node0", writeMs: -5_000, readMs: -5_000 } as const];
    const earlier = Array.from({ length: 3 }, (): DrillRecord => ({ atMs: 0, outcome: "passed", pauses }));
    expect(await drillOf(await healthyPlan(), { earlier })).toMatchObject({
      outcome: "slower",
      reason: expect.stringMatching(/^OVN_Southbound paused for [\d.]+ m?s/),
    });
  });

  it("restarts one member, and measures that too", async () => {
    const [nb] = await leaders();
    const { code, out } = await run("--yes", "--json", "--max-pause", "1m", "--restart", `node${nb}`);
    const record: DrillRecord = JSON.parse(out).drill;
    expect({ code, reason: record.reason }).toEqual({ code: 0, reason: undefined });
    const restarts = record.pauses.filter(({ fault }) => fault !== "hand-over");
    expect(restarts).toContainEqual(expect.objectContaining({ database: NB, fault: "follower restart" }));
    expect(restarts.map(({ database }) => database).sort()).toEqual([NB, SB]);
    expect([...hands.calls].sort()).toEqual([`restart node${nb} ${NB}`, `restart node${nb} ${SB}`]);
  });

  it("tells the restart of a leader from that of a follower", async () => {
    const member = `node${await both.sb.waitForLeader()}`;
    const plan = await healthyPlan(member);
    const { outcome, pauses } = await drillOf({
      ...plan,
      steps: plan.steps.filter(({ phase }) => phase === "restart"),
    });
    expect(outcome).toBe("passed");
    expect(pauses).toContainEqual(expect.objectContaining({ database: SB, fault: "leader restart", member }));
  });

  it("passes in spite of a warning only if that is accepted", async () => {
    await healthyPlan();
    const folder = temporaryFolder();
    const [log, warned] = [join(folder, "log"), join(folder, "site.yaml")];
    const election = ["term 2: 4000 ms timeout expired, starting election", "server 1234 is leader for term 2"];
    const texts = Array.from({ length: 6 }, () => election).flat();
    writeFileSync(log, texts.map((text, at) => `${new Date().toISOString()}|${at + 1}|raft|INFO|${text}\n`).join(""));
    writeFileSync(warned, readFileSync(file, "utf8").replace(join(both.nb.member(0).dir, "log"), log), { mode: 0o600 });
    const args = ["--site", warned, "--db", "nb", "--yes", "--max-pause", "1m"];
    expect(await run(...args)).toMatchObject({ code: 1, out: expect.stringContaining("frequent-elections") });
    const leader = await both.nb.waitForLeader();
    expect(await run(...args, "--accept", "frequent-elections")).toMatchObject({ code: 0 });
    expect(await both.nb.waitForLeader()).not.toBe(leader);
  });

  it("fails if the gate shuts after the first hand-over, and is refused from then on", async () => {
    const plan = await healthyPlan();
    const sb = await both.sb.waitForLeader();
    const steps = plan.steps.map((step) => (step.id === "gate.2" ? { ...step, patienceMs: 1 } : step));
    let killed: Promise<unknown> | undefined;
    const record = await drillOf(
      { ...plan, steps },
      {
        observe: async () => {
          await killed;
          return observe(site);
        },
        onProgress: (progress) => {
          if (progress.type === "acted" && progress.step.acts) killed ??= both.sb.member((sb + 1) % 3).kill("SIGKILL");
        },
      },
    );
    expect(record).toMatchObject({ outcome: "failed", reason: expect.stringContaining("not safe to continue") });
    expect(record.pauses.map(({ database }) => database)).toEqual([NB]);
    expect(await run("--yes")).toMatchObject({ code: 1, out: expect.stringContaining(" drill refused: ") });
    expect(await both.sb.waitForLeader()).toBe(sb);
  });
});
