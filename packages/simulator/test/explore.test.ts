/** Every state of a small cluster: nothing breaks while ids mean what they say, and it does when a disk forgets. */
import { expect, test } from "vitest";
import { explore } from "../src/index.ts";

test("no rule breaks in two servers, to the last state", () => {
  const { counterexample, isComplete, seen } = explore({ members: 2, terms: 2, writes: 1, crashes: 0, depth: 200 });
  expect(counterexample).toBeUndefined();
  expect(isComplete).toBe(true);
  for (const kind of ["leader", "commit", "two candidates"] as const) expect(seen[kind]).toBeGreaterThan(0);
});

test("a wiped server with its old id votes twice: the shortest way there is told", () => {
  const { counterexample } = explore({ profile: "3.1.0", terms: 2, writes: 0, crashes: 0, wipes: 1 });
  expect(counterexample?.property).toBe("election safety");
  expect(counterexample?.steps.length).toBeLessThanOrEqual(12);
  expect(counterexample?.steps.join("\n")).toContain("keeps its server ID");
});
