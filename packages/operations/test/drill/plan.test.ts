/** The plan of a drill, and the comparison with earlier drills. */
import { parseSite } from "@ovnha/cluster/internal";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { planDrill } from "../../src/planners/drill.ts";
import { type DrillPause, type DrillRecord, whySlower } from "../../src/memory/drill-record.ts";
import { checkCondition } from "../../src/survey/conditions.ts";
import { checkPlan } from "../../src/plan/schema.ts";

const SB = "OVN_Southbound";

function siteOf(size: number, servers: object = {}) {
  const members = Array.from({ length: size }, (_, index) => ({
    name: `node${index + 1}`,
    address: `10.0.0.${index + 1}`,
    ...servers,
  }));
  return parseSite(JSON.stringify({ members }), "test");
}

const RESTARTS = { nb: { restart: [["restart-nb"]] }, sb: { restart: [["restart-sb"]] } };

test("the gate comes before each fault and after the last one", () => {
  const plan = planDrill(siteOf(3, RESTARTS), new SampleCluster(3, 2).observation(), { restart: "node1" });
  expect(plan.blockers).toEqual([]);
  expect(plan.steps.map(({ id, member, before }) => [id, member, before[0]?.kind])).toEqual([
    ["gate", undefined, "gate"],
    [`hand-over.${SB}`, "node2", "observed"],
    ["restart.node1", "node1", "gate"],
    ["gate.2", undefined, "gate"],
  ]);
  expect(checkPlan(plan)).toBe(plan);
});

test("a member that serves one database is restarted only in that one", () => {
  const seen = new SampleCluster(5).observation();
  const northbound = new SampleCluster(3)
    .observation()
    .databases.map((one) => ({ ...one, database: "OVN_Northbound" }));
  const both = { ...seen, databases: [...northbound, ...seen.databases] };
  const { steps } = planDrill(siteOf(5, RESTARTS), both, { restart: "node5" });
  expect(steps.at(-2)?.effects).toEqual([{ type: "restart", database: SB, member: "node5" }]);
});

test.each([
  ["NOT_HEALTHY", siteOf(5), new SampleCluster(5).kill(5), undefined],
  ["QUORUM_AFTER", siteOf(2), new SampleCluster(2), undefined],
  ["NOT_FOUND", siteOf(3, RESTARTS), new SampleCluster(), "node4"],
  ["NO_COMMANDS", siteOf(3, { sb: { start: [], stop: [], restart: [] } }), new SampleCluster(), "node1"],
  ["SHARED_PROCESS", siteOf(3, { nb: { control: "/ctl" }, sb: { control: "/ctl" } }), new SampleCluster(), undefined],
])("is refused with %s", (code, site, cluster, restart) => {
  expect(planDrill(site, cluster.observation(), { restart }).blockers.map((found) => found.code)).toContain(code);
});

test("a leader of five does not hand over while one member lacks entries, because it may name that one", () => {
  const before = planDrill(siteOf(5), new SampleCluster(5).observation()).steps[1]?.before ?? [];
  const mayBegin = (cluster: SampleCluster): boolean =>
    before.every((check) => check.kind !== "observed" || checkCondition(check.condition, cluster.observation()).isHeld);
  expect([mayBegin(new SampleCluster(5)), mayBegin(new SampleCluster(5).line(5, () => ({ matchIndex: 1 })))]).toEqual([
    true,
    false,
  ]);
});

const pause = (readMs: number, more: Partial<DrillPause> = {}): DrillPause => ({
  ...{ database: SB, fault: "hand-over", member: "node1", writeMs: readMs, readMs },
  ...more,
});
const passed = (...times: readonly number[]): DrillRecord[] =>
  times.map((ms) => ({ atMs: 0, outcome: "passed", pauses: [pause(ms)] }));

test("a pause is slower if it is twice the median, and a second longer", () => {
  expect(whySlower([pause(1_301)], passed(20, 9_000, 300))).toBe(
    `${SB} paused for 1.3 s during the leadership transfer (usually 300 ms)`,
  );
  expect(whySlower([pause(1_300)], passed(20, 9_000, 300))).toBeUndefined();
  expect(whySlower([pause(6_000)], passed(3_000, 3_000, 3_000))).toBeUndefined();
});

test("only the last nine pauses of the same kind count, and at least three are needed", () => {
  expect(whySlower([pause(5_000)], passed(20, 20))).toBeUndefined();
  expect(whySlower([pause(5_000)], passed(...Array(20).fill(20), ...Array(5).fill(4_000)))).toBeUndefined();
  const others = [pause(5_000, { fault: "leader restart" }), pause(5_000, { database: "OVN_Northbound" })];
  expect(whySlower(others, passed(20, 20, 20))).toBeUndefined();
  const failed = passed(20, 20, 20).map((record) => ({ ...record, outcome: "failed" as const }));
  expect(whySlower([pause(5_000)], failed)).toBeUndefined();
});
