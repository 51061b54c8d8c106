import { InvalidArgumentError } from "commander";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { moment } from "../../src/terminal/arguments.ts";

beforeEach(() => void vi.stubEnv("TZ", "UTC"));
afterEach(() => void vi.useRealTimers().unstubAllEnvs());

test.each([
  ["2026-12-27T09:01:39.250Z", "2026-12-27T09:01:39.250Z"],
  ["2026-12-27 09:01", "2026-12-27T09:01:00.000Z"],
  ["2026-12-27 09:01:39 UTC", "2026-12-27T09:01:39.000Z"],
  ["2026-12-27 09:01:39 +0100", "2026-12-27T08:01:39.000Z"],
  ["2026-12-27T09:01-05:00", "2026-12-27T14:01:00.000Z"],
  ["2026-12-11T09:01:39.123956789Z", "2026-12-11T09:01:39.123Z"],
  ["2026-12-11 09:01:39,5+01", "2026-12-11T08:01:39.500Z"],
  ["20261211T090139.123Z", "2026-12-11T09:01:39.123Z"],
  ["2026-12-11 9:01", "2026-12-11T09:01:00.000Z"],
  ["Tue Dec  1 09:01:39 UTC 2026", "2026-12-01T09:01:39.000Z"],
  ["Fri Dec 11 12:01:39 AM UTC 2026", "2026-12-11T00:01:39.000Z"],
  ["Fri 11 Dec 09:01:39 UTC 2026", "2026-12-11T09:01:39.000Z"],
  ["Fri 11 Dec 2026 09:01:39 PM UTC", "2026-12-11T21:01:39.000Z"],
  ["Fri, 11 Dec 2026 09:01:39 +0100", "2026-12-11T08:01:39.000Z"],
  ["1h30m ago", "2026-12-28T08:30:00.000Z"],
])("%s is %s", (text, expected) => {
  vi.setSystemTime("2026-12-28T10:00:00Z");
  expect(new Date(moment(text)).toISOString()).toBe(expected);
});

test.each([
  "",
  "09:01",
  "2026-12-27",
  "2026-02-30 09:01",
  "2026-12-27 25:00",
  "10m",
  "ago",
  "2026-12-27 09:01 CET",
  "Fri Dec 11 09:01:39 CST 2026",
  "Fri Dez 11 09:01:39 UTC 2026",
])("%j is refused", (text) => expect(() => moment(text)).toThrow(InvalidArgumentError));

test.each([
  ["America/New_York", "2026-12-27", "-0500"],
  ["Europe/London", "2026-07-01", "+0100"],
])("in %s, a time on %s needs a zone, and both suggestions work", (zone, day, offset) => {
  vi.stubEnv("TZ", zone);
  const [utc, local] = [`${day}T09:01:00Z`, `${day}T09:01:00${offset}`];
  expect(() => moment(`${day} 9:01`)).toThrow(`Write ${utc} for UTC, or ${local} for local time.`);
  expect([moment(utc), moment(local)]).toEqual([Date.parse(utc), Date.parse(`${day}T09:01`)]);
});
