/** Random histories of several parties on real OVN. `parties.long.test.ts` runs many more. */
import { realOvs } from "@ovnha/testkit";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { histories, type Step } from "../support/histories.ts";
import { addVms, startOvn } from "../support/ovn.ts";
import { play } from "../support/parties.ts";

test.skipIf(realOvs() === "skip")("the rows and verdicts of others change only as the plan says", async () => {
  await using ovn = await startOvn();
  let changed = 0;
  await fc.assert(
    fc.property(histories, async (steps) => {
      changed += await play(ovn, steps);
    }),
    { seed: Number(process.env["OVNHA_SEED"] ?? 1), numRuns: sampleSize(50, 3), endOnFailure: true },
  );
  expect(changed).toBeGreaterThan(0);
});

const call = (owner: string, wishes: object): Step =>
  ({ owner, wishes: [{ name: `${owner}-a`, acls: [], ...wishes }] }) as unknown as Step;

// Random histories seldom have these.
test.skipIf(realOvs() === "skip").each(["joinsGroup", "takesMac"])(
  "a guest is named when its host %s",
  async (wish) => {
    await using ovn = await startOvn();
    const acls = [{ direction: "to-lport", priority: 2000, match: "tcp.dst == 1002", action: "drop" }];
    const start = [
      call("red", {}),
      { hand: addVms("red-a", 5, 6).join(" ") },
      call("blue", { group: { ports: [], acls } }),
    ];
    expect(await play(ovn, [...start, call("red", { [wish]: true })])).toBeGreaterThan(0);
  },
);
