/** Random histories of several parties on real OVN. `parties.long.test.ts` runs many more. */
import { realOvs } from "@ovnha/testkit";
import { sampleSize } from "@ovnha/testkit/sample-size";
import fc from "fast-check";
import { expect, test } from "vitest";
import { histories } from "../support/histories.ts";
import { startOvn } from "../support/ovn.ts";
import { play } from "../support/parties.ts";

test.skipIf(realOvs() === "skip")("the rows and verdicts of others change only as the plan says", async () => {
  await using ovn = await startOvn();
  let changed = 0;
  await fc.assert(
    fc.asyncProperty(histories, async (steps) => {
      changed += await play(ovn, steps);
    }),
    { seed: Number(process.env["OVNHA_SEED"] ?? 1), numRuns: sampleSize(50, 3), endOnFailure: true },
  );
  expect(changed).toBeGreaterThan(0);
});
