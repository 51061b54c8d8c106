/** Every trial ends with a working network. `npm run lab -- NAME` runs one, and prints what happens. */
import { describe, expect, test } from "vitest";
import { runTrial } from "../../src/lab/trials/run-trial.ts";
import { TRIALS } from "../../src/lab/trials/trials.ts";
import { canLab, NO_COMPLAINT, startLab } from "../../src/lab.ts";

describe.skipIf(!canLab()).concurrent("trial", () => {
  for (const [name, trial] of Object.entries(TRIALS))
    test(`${name}: ${trial.about}`, async () => {
      await using lab = await startLab();
      expect(await runTrial(lab, trial), lab.transcript).toEqual(NO_COMPLAINT);
    });
});
