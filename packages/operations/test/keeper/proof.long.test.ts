/** A larger sample of `npm run proof:keeper`. */
import { expect, test } from "vitest";
import { CONTENDERS, compare, EXPLAINED, harmedIn, seedsFrom } from "./compare.ts";

test("200 schedules: no harm that doing nothing avoids, unlike two other checkers", { timeout: 600_000 }, () => {
  const tally = compare(seedsFrom(1, 200), CONTENDERS);
  expect(harmedIn(tally.keeper)).toEqual([]);
  expect(tally.keeper.madeWhole.length).toBeGreaterThan(40);
  expect(tally.keeper.contained.length).toBeGreaterThan(30);
  expect(tally.keeper.rebuilt.length).toBeGreaterThan(20);
  expect(tally.count.destroyed.length).toBeGreaterThan(10);
  expect(tally.leader.longerOutage.length).toBeGreaterThan(tally.keeper.longerOutage.length);
});

test("the exceptions that README.md explains still exist", { timeout: 600_000 }, () => {
  expect(harmedIn(compare(EXPLAINED, { keeper: CONTENDERS.keeper }).keeper)).toEqual(EXPLAINED);
});
