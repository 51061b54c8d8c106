import { expect, test } from "vitest";
import { alignColumns } from "../../src/terminal/columns.ts";

test.each([
  ["交换机", 6],
  ["e\u0301…", 2],
  ["👍🏽🇩🇪❤️", 6],
  ["👨‍👩‍👧", 2],
  ["\u001b[31m灰\u001b[39m", 2],
])("%j takes %i columns", (text, width) => {
  expect(
    alignColumns([
      [text, "a"],
      ["", "b"],
    ]),
  ).toEqual([`${text}  a`, `${" ".repeat(width)}  b`]);
});

test("a cell can have several lines, and an empty column is one space wide", () => {
  expect(
    alignColumns([
      ["", "a\nbcd", "e"],
      ["", "f", "g"],
    ]),
  ).toEqual(["   a    e", "   bcd   ", "   f    g"]);
});

test("a table can have more rows than a function can have arguments", () => {
  expect(alignColumns(Array.from({ length: 200_000 }, () => ["a"]))).toHaveLength(200_000);
});
