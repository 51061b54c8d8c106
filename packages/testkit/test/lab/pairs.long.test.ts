/** Cases of `npm run pairs`. OVNHA_PAIRS names them, separated by commas. Default: one pair, and one fault during a plan. */
import { inspect } from "node:util";
import { describe, expect, test } from "vitest";
import { caseOf } from "../../src/lab/pairs/cases.ts";
import { runCase } from "../../src/lab/pairs/run-case.ts";
import { canLab, NO_COMPLAINT, startLab } from "../../src/lab.ts";

const names = process.env["OVNHA_PAIRS"]?.split(",") ?? ["3:dead+wiped", "3:ssh-drops@put"];
/** Longer than the waits of a case, which fail with the lab's transcript. */
const CASE_MS = 1_200_000;

describe.skipIf(!canLab()).concurrent("case", () => {
  for (const name of names)
    test(name, { timeout: CASE_MS }, async () => {
      const one = caseOf(name) ?? expect.fail(`there is no case "${name}"`);
      await using lab = await startLab({ members: one.members });
      const { worse, short } = await runCase(lab, one).catch((error) => ({ worse: [], short: [inspect(error)] }));
      if (worse.length + short.length > 0) lab.note(lab.saveLogs(name));
      const told = [...worse, ...short, lab.transcript, `To repeat it: npm run pairs -- ${one.name}`];
      expect({ worse, short }, told.join("\n")).toEqual(NO_COMPLAINT);
    });
});
