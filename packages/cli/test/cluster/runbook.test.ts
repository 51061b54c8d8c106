/** The runbook on a narrow terminal. */
import { renderRunbook, runbook } from "@ovnha/operations";
import { expect, test } from "vitest";
import { site, surveyOf } from "../../../operations/test/recovery/surveys.ts";
import { wrapRunbook } from "../../src/cluster/runbook.ts";

test("prose is wrapped, and every command stays on one line", () => {
  const book = runbook(
    site,
    surveyOf((state) => state.with("wiped", 1, 2)),
  );
  const isLong = (line) => line.length > 80;
  const plain = renderRunbook(book).split("\n");
  const commands = plain.filter((line) => /^ +\[\w+\] /.test(line));
  const wrapped = wrapRunbook({ isTerminal: true, columns: 80 }, book).split("\n");
  expect(commands.filter(isLong)).not.toEqual([]);
  expect(wrapped).toEqual(expect.arrayContaining(commands));
  const longProse = (lines) => lines.filter((line) => isLong(line) && /^ +(?:\d+\.|needs|until|loses:) /.test(line));
  expect(longProse(plain)).not.toEqual([]);
  expect(longProse(wrapped)).toEqual([]);
});
