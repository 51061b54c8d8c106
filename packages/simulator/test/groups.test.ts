/** Two databases on the same hosts: the same faults, chance of their own, and a service that needs both. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import { describe, expect, test } from "vitest";
import { findScenario, parseScenario, ScenarioError, simulate, timeline } from "../src/index.ts";
import { simulatorPage } from "../src/picture/simulator-page.ts";
import { withSettings } from "../src/search/diff.ts";
import { scenarioOf, union } from "../src/run/groups.ts";

const BOTH = findScenario("s21");
/** Its faults are over after 46 s. */
const FIRST_MINUTE = { ...BOTH, forMs: 60_000 };
const alone = (i: number): ReturnType<typeof simulate> =>
  simulate(scenarioOf(BOTH, BOTH.groups[i]!), { seed: 4 + i * 1_000_003 });

test("each group is the world that it would be alone, and the outages are the union of theirs", () => {
  const run = simulate(BOTH, { seed: 4 });
  const [nb, sb] = [alone(0), alone(1)];
  expect(run.acked).toBe(nb.acked + sb.acked);
  expect(run.members.map(({ name }) => name)).toEqual(["nb-m1", "nb-m2", "nb-m3", "sb-m1", "sb-m2", "sb-m3"]);
  expect(run.leader).toBe(`nb-${nb.leader}, sb-${sb.leader}`);
  expect(run.longestOutageUs).toBeGreaterThanOrEqual(Math.max(nb.longestOutageUs, sb.longestOutageUs));
  // The dumb twin of the union: every millisecond is marked.
  const downMs = (runs: readonly (typeof nb)[]): number => {
    const isDown = new Uint8Array(300_000);
    for (const { fromUs, toUs } of runs.flatMap(({ outages }) => outages))
      isDown.fill(1, Math.ceil(fromUs / 1000), Math.ceil(toUs / 1000));
    return isDown.reduce((count, one) => count + one, 0);
  };
  expect(Math.abs(run.unavailableUs / 1000 - downMs([nb, sb]))).toBeLessThan(300);
  const faults = run.trace.filter(({ type }) => type === "fault");
  expect(faults).toHaveLength(nb.trace.filter(({ type }) => type === "fault").length);
  expect(run.trace.filter(({ atUs }, i) => atUs < (run.trace[i - 1]?.atUs ?? atUs))).toEqual([]);
});

test("the same again for the same seed, and another for another", () => {
  const hash = (seed: number): string => simulate(FIRST_MINUTE, { seed, trace: "none" }).traceHash;
  expect(hash(1)).toBe(hash(1));
  expect(hash(1)).toMatch(/^[0-9a-f]{16}$/);
  expect(hash(2)).not.toBe(hash(1));
});

test("the union is longer than either gap in the middle", () => {
  const longest = (scenario: typeof BOTH): number => {
    const all = Array.from(
      { length: 15 },
      (_, i) =>
        simulate({ ...scenario, forMs: sampleSize(scenario.forMs, 120_000) }, { seed: i + 1, trace: "none" })
          .unavailableUs,
    );
    return all.sort((a, b) => a - b)[7]!;
  };
  const both = longest(BOTH);
  for (const group of BOTH.groups) expect(both).toBeGreaterThan(longest(scenarioOf(BOTH, group)));
});

test("a gate opens when it does in every group: a ghost in one of two holds up all", () => {
  const text = (timer: string): string => `version: 1
name: gate
cluster: { members: 3 }
groups: [{ name: nb }, { name: sb, timer: ${timer} }]
schedule: [{ at: 5s, restart: m3, how: kill, down: 12s }, { when: healthy, after: 1s, restart: m2, how: exit, down: 1s }]
run: { for: 60s }
`;
  // At once all is well, so the second step must be asked to wait: after the fault.
  const slow = simulate(parseScenario(text("8s").replace("after: 1s", "after: 1s, within: 50s")), { seed: 1 });
  const restarts = slow.trace.filter((event) => event.type === "fault" && event.members.includes("m2"));
  expect(restarts.length).toBe(1);
  expect(slow.gaveUp).toBe(false);
});

describe("what cannot be meant is refused with its line", () => {
  const text = (step: string): string =>
    `version: 1\nname: g\ncluster: { members: 3 }\ngroups: [{ name: nb }, { name: sb }]\nschedule:\n  - { at: 1s, ${step} }\n`;
  test.each([
    ["stop: leader", 'x.yaml:6:5: schedule.0: "leader" can be a different member in each group'],
    ["cut: [m1, random]", '"random" can be a different member'],
    ["swizzle: all, every: 1s", "swizzle chooses its members at random"],
  ])("%s", (step, complaint) => {
    expect(() => parseScenario(text(step), "x.yaml")).toThrow(ScenarioError);
    expect(() => parseScenario(text(step), "x.yaml")).toThrow(complaint);
  });
  test("two of one name", () => {
    expect(() => parseScenario(text("stop: m1").replace("name: sb", "name: nb"))).toThrow(
      "two groups have the name nb",
    );
  });
});

test("outages that touch are one, and heal when the last does", () => {
  const o = (fromUs: number, toUs: number, healed = true): Parameters<typeof union>[0][number] => ({
    fromUs,
    toUs,
    healed,
    cause: String(fromUs),
  });
  expect(union([o(5e6, 6e6), o(0, 2e6), o(1e6, 3e6)])).toEqual([o(0, 3e6), o(5e6, 6e6)]);
  expect(union([o(0, 9e6, false), o(1e6, 2e6)])).toEqual([o(0, 9e6, false)]);
});

test("pictures have a lane for each member of each group", () => {
  const run = simulate({ ...BOTH, forMs: sampleSize(BOTH.forMs) }, { seed: 1, trace: "full" });
  expect(
    timeline(run, 40)
      .slice(0, 6)
      .map((line) => line.split(" ")[0]),
  ).toEqual(run.members.map(({ name }) => name));
  expect(simulatorPage({ scenario: BOTH })).toContain('id="opening"');
  expect(withSettings(BOTH, "2.17.0").cluster.profile).toBe("2.17.0");
});
