import { afterEach, expect, test, vi } from "vitest";
import { moment } from "../../src/terminal/arguments.ts";

afterEach(() => vi.useRealTimers());

test.each([
  ["2026-12-27T09:01:39.250Z", "2026-12-27T09:01:39.250Z"],
  ["2026-12-27 09:01", "2026-12-27T09:01:00.000Z"],
  ["2026-12-27 09:01:39 UTC", "2026-12-27T09:01:39.000Z"],
  ["2026-12-27 09:01:39 +0100", "2026-12-27T08:01:39.000Z"],
  ["2026-12-27T09:01-05:00", "2026-12-27T14:01:00.000Z"],
  ["1h30m ago", "2026-12-28T08:30:00.000Z"],
])("%s is %s", (text, expected) => {
  vi.setSystemTime("2026-12-28T10:00:00Z");
  expect(new Date(moment(text)).toISOString()).toBe(expected);
});

test.each(["", "09:01", "2026-12-27", "2026-02-30 09:01", "2026-12-27 25:00", "10m", "ago", "2026-12-27 09:01 CET"])(
  "%j is refused",
  (text) => expect(() => moment(text)).toThrow("Not a moment"),
);
