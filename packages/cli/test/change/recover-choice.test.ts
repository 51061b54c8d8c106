/** The question of `recover` fits one screen, whatever the rows are called. */
import type { DataAnswer, RecoveryPlan } from "@ovnha/operations";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { printOpenQuestions, printSummary } from "../../src/change/recover-text.ts";
import { fakeTerminal } from "../support/terminal.ts";

const TIME_MS = Date.UTC(2027, 0, 9);

function answersFor(sides: number, count: number, examples: string[]): DataAnswer[] {
  const names = Array.from({ length: sides }, (_none, at) => `0000000${at}`);
  return names.map((name) => ({
    keep: [name, "5b000000"],
    place: `cluster ${name}, without a leader on master1, master2, master3`,
    ...{ rows: count, lastWriteMs: TIME_MS, beganEmptyMs: TIME_MS, lostRows: count },
    losses: names.filter((other) => other !== name).map((from) => ({ from, count, examples })),
  }));
}

function screenOf(
  answers: DataAnswer[],
  flags: Parameters<typeof printOpenQuestions>[3],
  mayUndelete = false,
): string[] {
  const terminal = fakeTerminal({ isTerminal: true, columns: 80, environment: { NO_COLOR: "1" } });
  const blockers = [{ code: "SECOND_CLUSTER", text: "[nb] split", remedy: "run `ovnha recover --keep a`" }] as const;
  const plan = {
    blockers,
    questions: blockers,
    choice: { database: "OVN_Northbound", cause: "several-clusters", answers, mayUndelete },
  };
  printSummary(terminal, plan as unknown as RecoveryPlan, { causes: [], notices: [] }, flags);
  printOpenQuestions(terminal, plan as unknown as RecoveryPlan, blockers, flags);
  return terminal.text().trimEnd().split("\n");
}

test("two or three sides fit 24 lines of 80 columns", async () => {
  const names = fc.array(fc.string({ minLength: 1, maxLength: 100, unit: "binary-ascii" }), { maxLength: 5 });
  await fc.assert(
    fc.property(
      fc.integer({ min: 2, max: 3 }),
      fc.nat(1_000_000),
      names,
      fc.boolean(),
      (sides, count, examples, mayUndelete) => {
        const rows = examples.map((name) => `Logical_Switch_Port ${name}`);
        const lines = screenOf(answersFor(sides, count, rows), { site: "/etc/ovnha/site.yaml" }, mayUndelete);
        expect(lines.length).toBeLessThanOrEqual(24);
        expect(lines.filter((line) => line.length > 80 || /\p{Cc}/u.test(line))).toEqual([]);
      },
    ),
  );
});

test("each answer repeats the operator's options, and covers both databases", () => {
  const lines = screenOf(answersFor(2, 1, []), { db: ["nb"], stopped: ["m3"], yes: true });
  expect(lines.filter((line) => line.includes("ovnha recover"))).toEqual([
    "     ovnha recover --keep 00000000 --keep 5b000000 --stopped m3 --yes",
    "     ovnha recover --keep 00000001 --keep 5b000000 --stopped m3 --yes",
  ]);
});
