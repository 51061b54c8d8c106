import { nearestWord } from "../../src/util/nearest-word.ts";
import { expect, test } from "vitest";
import { parseDuration, parseSize } from "../../src/util/quantities.ts";

test.each([
  ["250us", 0.25],
  ["40 s", 40_000],
  ["1.5s", 1_500],
  ["2min", 120_000],
  ["2 minutes", 120_000],
  ["1m30s", 90_000],
  ["1h 5m", 3_900_000],
  ["8w", 4_838_400_000],
  ["1y", 31_536_000_000],
  ...["", "40", "1m30", "30s1m", "1s1s", "1M", "-1s", "1,5s", "1e3s", "1constructor"].map((text) => [text, undefined]),
] as [string, number | undefined][])("the duration %j is %s ms", (text, ms) => expect(parseDuration(text)).toBe(ms));

test.each([
  ["10B", 10],
  ["1.5G", 1.5 * 2 ** 30],
  ["10Gi", 10 * 2 ** 30],
  ["10g", 10 * 2 ** 30],
  ["10GB", 10 * 2 ** 30],
  ["1.5 MiB", 1.5 * 2 ** 20],
  ...["", "10", "G", "1,5G", "-1G", "10X", "99999999T"].map((text) => [text, undefined]),
] as [string, number | undefined][])("the size %j is %s bytes", (text, bytes) => expect(parseSize(text)).toBe(bytes));

test("only kB, MB, GB and TB can count in thousands", () => {
  expect(["3MB", "3MiB", "3M"].map((text) => parseSize(text, 1000))).toEqual([3e6, 3 * 2 ** 20, 3 * 2 ** 20]);
});

test("a mistyped word gets the nearest one", () => {
  const words = ["name", "pidFile", "address"];
  expect(["nmae", "pidfile", "adress", "x"].map((text) => nearestWord(text, words))).toEqual([...words, undefined]);
});
