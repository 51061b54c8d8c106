/** A hold of the gate that has ended stays ended. */
import { expect, test } from "vitest";
import { isBack } from "../../src/execute/lock/edge/starts.ts";
import { addressOf, NB, observed, State } from "../rehearse/states.ts";

test("a later loss of the quorum does not revive the hold of a member that has been back for minutes", () => {
  const run = { database: NB, address: addressOf(1) };
  const hold = { forMs: 900_000, candidates: [[{ ...run, start: "before" }]] };
  const outage = observed(new State(3, NB).with("dead", 2, 3));
  const isOver = (start: string, ageMs: number) => isBack(hold, [{ ...run, member: "m1", start, ageMs }], outage);
  expect([isOver("after", 5_000), isOver("after", 300_000), isOver("before", 300_000)]).toEqual([false, true, false]);
});
