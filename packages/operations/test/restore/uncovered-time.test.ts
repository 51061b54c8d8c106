/** The error of a point-in-time restore for which no file has the data. */
import { expect, test } from "vitest";
import { PlanError } from "../../src/plan/error.ts";
import { UncoveredTimeError } from "../../src/planners/restore/uncovered-time.ts";

test("the conclusion comes first, and each reason and hint has its own line", () => {
  const error = new UncoveredTimeError("no log", ["m1", "m2"], ["earlier", undefined, "later"]);
  expect(error).toBeInstanceOf(PlanError);
  expect([error.code, error.reason, error.remedy]).toEqual(["NOT_FOUND", "no log\n  m1\n  m2", "earlier\nlater"]);
  expect(error.message).toBe("no log\n  m1\n  m2\nAlternatives:\n  earlier\n  later");
});

test("without a hint, the remedy is an earlier backup", () => {
  expect(new UncoveredTimeError("no log", [], [undefined]).remedy).toContain("backup from before");
});
