/** Steps of a schedule that refer to others: the member that an earlier step hit, conditions, and the result of one write. */
import { expect, test } from "vitest";
import { parseScenario, type Run, simulate } from "../../src/index.ts";
import { formatScenario } from "../../src/scenario/format.ts";

function run(schedule: readonly string[], options: { profile?: string; clients?: string } = {}): Run {
  const { profile = "3.7.1", clients = "[{ kind: writer, rate: 10/s }]" } = options;
  const steps = schedule.map((step) => `  - { ${step} }\n`).join("");
  const text = `version: 1\nname: n\ncluster: { members: 3, profile: "${profile}" }\nclients: ${clients}\nschedule:\n${steps}run: { for: 60s }\n`;
  const scenario = parseScenario(text);
  const again = parseScenario(formatScenario(scenario));
  const bare = (each: typeof scenario): unknown => each.steps.map((step) => ({ ...step, line: undefined }));
  expect(bare(again)).toEqual(bare(scenario));
  return simulate(scenario, { seed: 1 });
}

const starts = ({ trace }: Run): string[] =>
  trace.flatMap((event) => (event.type === "start" && event.atUs > 0 ? [event.member] : []));
const marks = ({ trace }: Run): string =>
  trace.flatMap((event) => (event.type === "mark" || event.type === "fault" ? [event.text] : [])).join("\n");

test("a later step is for the member that an earlier one hit", () => {
  const r = run(["at: 5s, transfer: leader", "at: 10s, stop: leader, as: old-leader", "at: 20s, start: old-leader"]);
  const stopped = r.trace.find((event) => event.type === "stop");
  expect(starts(r)).toEqual([stopped?.type === "stop" && stopped.member]);
  expect(r.members.every(({ connected }) => connected)).toBe(true);
});

test("one of two cuts is healed by its name", () => {
  const r = run([
    "at: 5s, cut: [m1, m2], as: first",
    "at: 5s, cut: [m1, m3], as: second",
    "at: 6s, heal: first",
    "at: 7s, write: m1",
    "at: 8s, heal: second",
  ]);
  expect(r.writes).toMatchObject([{ member: "m1", outcome: "committed" }]);
  expect(marks(r)).toContain("the link between m1 and m2 is healed");
});

test("a step is left out unless its condition holds", () => {
  const r = run(["at: 5s, if: m2.leads, stop: m2, as: it", "at: 6s, if: m1.leads, stop: m1", "at: 7s, start: it"]);
  expect(r.members.map(({ up }) => up)).toEqual([false, true, true]);
  expect(marks(r)).toContain("skipped stop: the condition m2.leads is not met");
});

test("a write through one member, and what came of it", () => {
  const r = run([
    "at: 5s, write: m2",
    "at: 10s, isolate: m3, for: 40s",
    "at: 20s, write: m3",
    "at: 25s, stop: m3",
    "at: 26s, write: m3",
  ]);
  expect(r.writes).toMatchObject([
    { member: "m2", outcome: "committed", atUs: 5_000_000 },
    { member: "m3", outcome: "unknown", tookUs: 5_000_000 },
    { member: "m3", outcome: "not running" },
  ]);
});

test("a member that is leaving never answers a write", () => {
  const schedule = ["at: 5s, stop: m3", "at: 6s, stop: m2", "at: 10s, leave: m1", "at: 12s, write: m1"];
  const r = run(schedule, { profile: "3.1.0" });
  expect(r.writes).toMatchObject([{ member: "m1", outcome: "no answer" }]);
  expect(r.refused).toBe(0);
  expect(r.members[0]).toMatchObject({ status: "leaving cluster" });
});

test("a write that a cut-off leader has taken waits until the database changes, however whole the cluster is", () => {
  const cut = ["at: 5s, isolate: m1, for: 2500ms", "at: 5500ms, write: m1"];
  const alone = { profile: "3.1.0", clients: "[]" };
  expect(run(cut, alone).writes).toMatchObject([{ outcome: "no answer" }]);
  expect(run([...cut, "at: 20s, write: m2"], alone).writes).toMatchObject([
    { outcome: "committed", tookUs: expect.closeTo(14.5e6, -5) },
    { outcome: "committed" },
  ]);
});

test("a leader that was frozen takes a write before it hears of its successor, and needs two election timers to notice", () => {
  const r = run(["at: 5s, pause: m1, for: 3s", "at: 6s, write: m1"], { profile: "3.1.0", clients: "[]" });
  expect(r.writes).toMatchObject([{ outcome: "committed" }]);
  expect(r.writes[0]!.tookUs).toBeGreaterThan(4e6);
});

test("a member joins through those that are named", () => {
  const through = (via: string): boolean | undefined =>
    run(["at: 5s, stop: m3", `at: 6s, join: m4, via: [${via}]`]).members.at(-1)?.connected;
  expect(through("m2")).toBe(true);
  expect(through("m3")).toBe(false);
});

test("an earlier id of a member is kicked, and the run has the configuration", () => {
  const wiped = "at: 5s, restart: m3, down: 2s, wipe: all, boot: join";
  const ghost = run([wiped]);
  expect(ghost.configuration.map(({ member }) => member).sort()).toEqual(["m1", "m2", "m3", undefined]);
  const kicked = run([wiped, "at: 20s, kick: m3, id: earlier"]);
  expect(kicked.configuration.map(({ member }) => member).sort()).toEqual(["m1", "m2", "m3"]);
  expect(kicked.members.map(({ status }) => status)).toEqual(["cluster member", "cluster member", "cluster member"]);
});
