/**
 * Every trial ends with a healthy site. `npm run lab:kubernetes -- NAME` runs one, and prints what happens.
 * OVNHA_KUBERNETES_TRIALS names them, separated by commas, or is "all". Default: the founding story.
 */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import { afterAll, describe, expect, test } from "vitest";
import { canKubernetes, Stage, TRIALS } from "../../src/kubernetes.ts";
import { untimed } from "../../src/lab/outage-goal.ts";

const TRIAL_MS = 3_600_000;
const words = process.env["OVNHA_KUBERNETES_TRIALS"]?.split(",") ?? ["founding"];

describe.skipIf(!canKubernetes())("on a real Kubernetes", () => {
  const stage = new Stage();
  afterAll(() => stage[Symbol.asyncDispose]());

  for (const name of words.includes("all") ? Object.keys(TRIALS) : words)
    test(name, { timeout: TRIAL_MS }, async () => {
      const trial = TRIALS[name] ?? expect.fail(`there is no trial "${name}"`);
      const complaints = untimed(await stage.play(trial).catch((error) => [inspect(error)]));
      if (complaints.length > 0 && stage.lab !== undefined) {
        const folder = mkdtempSync(join(tmpdir(), `kubernetes-${name}-`));
        stage.lab.note(`logs and files: ${folder}`);
        // The last part of the copy needs the API server, which the trial may have left unreachable.
        await stage.lab.copyTo(folder).catch((error) => complaints.push(`the copy is incomplete: ${error.message}`));
      }
      expect(complaints, [...complaints, stage.lab?.transcript].join("\n")).toEqual([]);
    });
});
