/** The summary of an outage shortens the keeper's reason. */
import { expect, test } from "vitest";
import { printSummary } from "../../src/report/summary.ts";
import { fakeTerminal } from "../support/terminal.ts";

test("a long reason ends with a whole sentence", () => {
  const text = `m1 cannot be reached. Symptoms: ${"[nb, sb] no quorum, ".repeat(10)}no leader`;
  const terminal = fakeTerminal({ columns: 500 });
  const outage = { causes: [], risks: [], keeper: { state: "will-not", text } } as const;
  printSummary(terminal, outage, { warnings: [], losses: [], hasTasks: false });
  expect(terminal.text().trimEnd()).toMatch(/as things stand: m1 cannot be reached\.$/);
});
