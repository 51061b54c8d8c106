/** The runbook on a narrow terminal. */
import { expect, test } from "vitest";
import { wrapRunbook } from "../../src/cluster/runbook.ts";

test("prose is wrapped, and a command stays on one line", () => {
  const prose = "many words ".repeat(12).trim();
  const command = `ovsdb-tool ${prose}`;
  const undo = { kind: "impossible", reason: prose };
  const step = { number: 1, title: prose, note: prose, lines: [command], do: [], before: [], after: [], undo };
  const sections = [{ title: "Repair", notes: [prose], steps: [step] }];
  const book = { title: "Runbook", atMs: 0, summary: [prose], sections };
  const lines = wrapRunbook({ isTerminal: true, columns: 80 }, book as never).split("\n");
  expect(lines.filter((line) => line.length > 80).map((line) => line.trim())).toEqual([command]);
});
