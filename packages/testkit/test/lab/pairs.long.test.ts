/** A few cases of `npm run pairs`, chosen by the commit: one with a fault in the middle of the plan, and others. */
import { describe, expect, test } from "vitest";
import { caseOf, namesOfRun, sampleOf } from "../../src/lab/pairs/cases.ts";
import { revision } from "../../src/lab/pairs/record.ts";
import { runCase } from "../../src/lab/pairs/run-case.ts";
import { canLab, NO_COMPLAINT, startLab } from "../../src/lab.ts";

const sample = (sign: string, count: number): string[] =>
  sampleOf(
    namesOfRun("1").filter((name) => name.includes(sign)),
    count,
    revision(),
  );

describe.skipIf(!canLab()).concurrent("case", () => {
  for (const one of [...sample("@", 1), ...sample("+", 4)].flatMap((name) => caseOf(name) ?? []))
    test(one.name, async () => {
      await using lab = await startLab({ members: one.members });
      const { worse, short } = await runCase(lab, one);
      const told = [...worse, ...short, lab.transcript, `To repeat it: npm run pairs -- ${one.name}`];
      expect({ worse, short }, told.join("\n")).toEqual(NO_COMPLAINT);
    });
});
