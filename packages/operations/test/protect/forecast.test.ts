/** What `doctor` may promise about the keeper. */
import { expect, test } from "vitest";
import type { LastDecision } from "../../src/memory/formats.ts";
import { failing, type Installation, type ServiceFiles, unknown, working } from "../../src/protect/check/facts.ts";
import { forecastKeeper } from "../../src/protect/check/forecast.ts";

const nowMs = 1e12;
const DUE = { dueMs: nowMs + 60_000 };

function keeper(change: Partial<LastDecision>, unit = working()): Installation {
  const decision = { atMs: nowMs - 2_000, state: "waiting", text: "", actionsToday: 0, actionsPerDay: 2, ...change };
  return { host: "h4", isOnMember: false, services: { keeper: unit }, files: { nowMs, decision } as ServiceFiles };
}

test.each<[string, string, Installation[]]>([
  ["none", "no keeper", []],
  ["will-repair", "a repair that is due", [keeper(DUE)]],
  ["repairing", "a running repair", [keeper({ state: "acting" })]],
  ["undecided", "an idle keeper", [keeper({ state: "idle" })]],
  ["undecided", "an older keeper, which saves no time", [keeper({})]],
  ["will-not", "an obstacle", [keeper({ obstacle: "limit" })]],
  ["will-not", "a proposal", [keeper({ state: "proposing" })]],
  ["will-not", "an alert", [keeper({ state: "needs-person" })]],
  ["not-running", "a keeper that has exited", [keeper({ ...DUE, hasExited: true })]],
  ["not-running", "a silent keeper", [keeper({ ...DUE, atMs: nowMs - 400_000 })]],
  ["unknown", "an old promise", [keeper({ ...DUE, atMs: nowMs - 120_000 })]],
  ["unknown", "an old repair without a claim", [keeper({ state: "acting", atMs: nowMs - 120_000 })]],
  ["unknown", "a promise of a failed unit", [keeper(DUE, failing("stopped"))]],
  ["unknown", "unreadable files", [{ ...keeper(DUE), files: new Error("only root") }]],
  ["will-repair", "one able keeper of two", [keeper({ state: "stopped" }), keeper(DUE)]],
])("%s for %s", (state, _what, installations) => {
  expect(forecastKeeper({ installations, others: {} }).state).toBe(state);
});

test.each([
  ["repairing", "running"],
  ["unknown", "unfinished"],
  ["unknown", "holding"],
] as const)("%s for a long repair with a claim that is %s", (expected, state) => {
  const installations = [keeper({ state: "acting", atMs: nowMs - 600_000 })];
  expect(forecastKeeper({ installations, others: {} }, [{ state }]).state).toBe(expected);
});

test("a host that could not be searched may have a keeper", () => {
  expect(forecastKeeper({ installations: [], others: { keeper: unknown("h4 is off") } }).state).toBe("unknown");
});
