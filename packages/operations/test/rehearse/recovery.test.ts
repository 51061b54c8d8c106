/** The plans of `recover` pass the rehearsal, whichever two faults come together. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { outcomeOfPair, type Pair, pairs } from "./pairs.ts";

const CASES: Record<string, Partial<Pair> & Pick<Pair, "faults"> & { readonly outcome?: string }> = {
  "a removal does not wait for a member that is cut off": {
    size: 5,
    faults: [
      ["isolated", 1, "nb"],
      ["wiped", 3, "nb"],
    ],
  },
  "nor for one with a full disk": {
    size: 5,
    faults: [
      ["full", 2, "nb"],
      ["wiped", 3, "nb"],
    ],
  },
  "no undo starts a server whose file was deleted": { faults: [["deleted", 1, "nb"]] },
  "the undo of a rebuild does not start such a server either": {
    faults: [
      ["deleted", 1, "nb"],
      ["wiped", 2, "nb"],
      ["wiped", 3, "nb"],
      ["wiped", 4, "nb"],
    ],
    size: 5,
  },
  "a member that is cut off is not replaced": {
    faults: [
      ["deleted", 2, "nb"],
      ["isolated", 2, "nb"],
    ],
    outcome: "asks",
  },
  "no member is replaced while a full disk keeps the cluster from committing": {
    faults: [
      ["full", 2, "nb"],
      ["wiped", 3, "nb"],
    ],
    outcome: "asks",
  },
  "a start is not blamed for a server that fails on its full disk": {
    faults: [
      ["full", 1, "nb"],
      ["dead", 3, "nb"],
    ],
  },
  "a pod does not start while one of its files is missing": {
    isShared: true,
    faults: [
      ["dead", 3, "both"],
      ["wiped", 3, "sb"],
    ],
  },
  "Kube-OVN is rebuilt after two disks were wiped": {
    isShared: true,
    faults: [
      ["wiped", 1, "both"],
      ["wiped", 2, "both"],
    ],
  },
};

it.each(Object.entries(CASES))("%s", async (_name, { outcome = "passed", ...pair }) => {
  expect(await outcomeOfPair({ size: 3, version: "3.1.0", isShared: false, ...pair }, 8)).toBe(outcome);
});

it("finds no harm in the plan for a random pair of faults", async () =>
  await fc.assert(
    fc.property(pairs, async (pair) => {
      expect(await outcomeOfPair(pair, 4)).toMatch(/^(passed|asks|stuck)$/);
    }),
    { numRuns: sampleSize(30), seed: 1 },
  ));
