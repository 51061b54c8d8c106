/** A source that hangs or fails does not hold up a scrape. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Source } from "../../src/examine/edge/source.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

test("a read that hangs is awaited once, is not started again, and ends the old value after 30 s", async () => {
  const failures: string[] = [];
  const source = new Source<number>(0, (reason) => failures.push(reason));
  expect(await source.get(async () => 1, 2_000)).toEqual({ isUp: true, value: 1 });
  let answer = (_value: number): void => {};
  const hang = vi.fn(() => new Promise<number>((resolve) => (answer = resolve)));
  const first = source.get(hang, 2_000);
  await vi.advanceTimersByTimeAsync(2_000);
  expect([await first, await source.get(hang, 2_000)]).toEqual([1, 1].map((value) => ({ isUp: true, value })));
  await vi.advanceTimersByTimeAsync(29_000);
  const failed = { isUp: false, error: "no response within 30 s" };
  expect([await source.get(hang, 2_000), await source.get(hang, 2_000)]).toEqual([failed, failed]);
  expect(failures).toEqual([expect.stringContaining("within 30 s")]);
  answer(2);
  await vi.advanceTimersByTimeAsync(20_000);
  // The source rests as long as the read took.
  expect(await source.get(hang, 2_000)).toEqual({ isUp: true, value: 2 });
  expect(hang).toHaveBeenCalledTimes(1);
});

test("a source that is rarely read is tried again soon after a failure", async () => {
  const source = new Source<number>(300_000, () => {});
  expect(await source.get(() => Promise.reject(new Error("no folder")), 2_000)).toEqual({
    isUp: false,
    error: "no folder",
  });
  await vi.advanceTimersByTimeAsync(10_000);
  expect(await source.get(async () => 1, 2_000)).toEqual({ isUp: true, value: 1 });
  await vi.advanceTimersByTimeAsync(10_000);
  expect(await source.get(async () => 2, 2_000)).toEqual({ isUp: true, value: 1 });
});
