import type { MemberObservation } from "@ovnha/cluster/core";
import { expect, test } from "vitest";
import { aheadMs, isWrittenAfter } from "../../src/survey/clocks.ts";

const MINUTE_MS = 60_000;
const YEAR_MS = 365 * 1_440 * MINUTE_MS;
const NOW_MS = Date.UTC(2027, 0, 1);
const STOP_MS = NOW_MS - 60 * MINUTE_MS;

const withClocks = (...offsets: number[]) =>
  offsets.map((clockOffsetMs) => ({ disk: { ok: true, atMs: NOW_MS, value: { clockOffsetMs } } }) as MemberObservation);

test("the fastest clock excuses a write, for at most ten minutes", () => {
  expect(aheadMs(withClocks(0, 2 * MINUTE_MS, -MINUTE_MS))).toBe(2 * MINUTE_MS);
  expect(aheadMs(withClocks(YEAR_MS))).toBe(10 * MINUTE_MS);
  expect(aheadMs(withClocks(-YEAR_MS))).toBe(0);
});

test("one clock that is far behind makes its own recent writes count, but not the correctly dated ones", () => {
  const members = withClocks(0, -YEAR_MS, 0);
  expect(isWrittenAfter(STOP_MS + MINUTE_MS - YEAR_MS, STOP_MS, members)).toBe(true);
  expect(isWrittenAfter(STOP_MS - MINUTE_MS - YEAR_MS, STOP_MS, members)).toBe(false);
  expect(isWrittenAfter(STOP_MS - MINUTE_MS, STOP_MS, members)).toBe(false);
});

test("a laptop that is two minutes fast does not turn the last write before a stop into a later one", () => {
  expect(isWrittenAfter(STOP_MS - 1_000, STOP_MS, withClocks(-2 * MINUTE_MS, -2 * MINUTE_MS))).toBe(false);
});
