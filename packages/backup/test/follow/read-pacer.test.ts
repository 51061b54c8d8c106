import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ReadPacer } from "../../src/follow/edge/read-pacer.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

function holdsAfter(sizes: number[], tookMs: number) {
  const holds: boolean[] = [];
  const pacer = new ReadPacer((isHeld) => holds.push(isHeld));
  vi.spyOn(performance, "now").mockReturnValueOnce(0).mockReturnValue(tookMs);
  for (const bytes of sizes) pacer.received(bytes);
  vi.runAllTimers();
  return holds;
}

test("a group of small updates causes one pause, which ends", () => {
  expect(holdsAfter([300, 300, 300], 1)).toEqual([true, false]);
});

test("a backlog is read without pauses, also on a slow machine", () => {
  expect(holdsAfter([50_000, 50_000], 1)).toEqual([]);
  expect(holdsAfter([300], 8)).toEqual([]);
});
