/**
 * Every trial ends with a working network. `npm run lab -- NAME` runs one, and prints what happens.
 * OVNHA_TRIALS names some of them, separated by commas.
 */
import { whyNoDocker } from "../../src/lab/docker.ts";
import { inspect } from "node:util";
import { describe, expect, test } from "vitest";
import { untimed } from "../../src/lab/outage-goal.ts";
import { runTrial } from "../../src/lab/trials/run-trial.ts";
import { TRIALS } from "../../src/lab/trials/trials.ts";
import { canLab, NO_COMPLAINT, startLab } from "../../src/lab.ts";
import { realS3 } from "../../src/s3.ts";

const names = process.env["OVNHA_TRIALS"]?.split(",") ?? Object.keys(TRIALS);
/** Longer than the trials' own waits, which fail with the lab's transcript. */
const TRIAL_MS = 1_800_000;

const lacksProgram = (name: string) =>
  (TRIALS[name]?.needsS3 && realS3() === "skip") || (TRIALS[name]?.needsDocker && whyNoDocker() !== undefined);

describe.skipIf(!canLab()).concurrent("trial", () => {
  for (const name of names)
    test.skipIf(lacksProgram(name))(name, { timeout: TRIAL_MS }, async () => {
      const trial = TRIALS[name] ?? expect.fail(`there is no trial "${name}"`);
      await using lab = await startLab({ hasTls: trial.hasTls });
      const { worse, short } = await runTrial(lab, trial).catch((error) => ({ worse: [], short: [inspect(error)] }));
      if (worse.length + untimed(short).length > 0) lab.note(lab.saveLogs(name));
      expect({ worse, short: untimed(short) }, [...worse, ...short, lab.transcript].join("\n")).toEqual(NO_COMPLAINT);
    });
});
