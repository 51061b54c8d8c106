/** A few pairs of faults, chosen by the commit's hash. `npm run pairs` runs all of them. */
import { spawnSync } from "node:child_process";
import { realOvs } from "@ovnha/testkit";
import { canMake } from "@ovnha/testkit/loopback";
import { hashOf, PAIRS } from "@ovnha/testkit/loopback/pairs";
import { runPair } from "@ovnha/testkit/loopback/run-pair";
import { expect, test } from "vitest";

const COUNT = 6;

const commit = spawnSync("git", ["rev-parse", "HEAD"], { encoding: "utf8" }).stdout ?? "";
const chosen = PAIRS.toSorted((a, b) => hashOf(commit + a.name) - hashOf(commit + b.name)).slice(0, COUNT);

for (const pair of chosen)
  test.skipIf(realOvs() === "skip" || !pair.hits.every(({ fault }) => canMake(fault)))(pair.name, async () => {
    const { complaints, transcript } = await runPair(pair);
    expect(complaints, `${transcript}\nTo repeat it: npm run pairs -- ${pair.name}`).toEqual([]);
  });
