/** One history for each rule of the choice. `packages/operations/test/history` tries random ones through the commands. */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { chooseSiteData } from "../../src/identity/choice.ts";
import type { ClusterEvidence, DatabaseEvidence } from "../../src/identity/evidence.ts";

const DAY_MS = 86_400_000;
const ALL = ["m1", "m2", "m3"];
const ago = (days: number): number => -days * DAY_MS;

/** A cluster with its own line of data, which was in use between these days. */
function cluster(clusterId: string, from: number, to: number, more: Partial<ClusterEvidence> = {}): ClusterEvidence {
  return { clusterId, globalRow: clusterId, firstMs: ago(from), lastMs: ago(to), places: ALL, ...more };
}
const on = (members: string[], listed = ALL) => ({ members, listed, hasLeader: members.length * 2 > listed.length });
const original = cluster("original", 60, 0.1);
const backedUp = { ...original, confirmedMs: ago(0.1) };
const wipe = cluster("wipe", 0.05, 0, on(ALL));
const copy = { globalRow: "original", beganWithRows: true };
const restored = { clusterId: "restored", atMs: ago(21), replaces: ["original"] };

const HISTORIES: [string, DatabaseEvidence, clusterId: string | undefined, rule: string][] = [
  ["the site file names the wipe", { clusters: [backedUp, wipe], pinnedId: "wipe" }, "wipe", "site-file"],
  [
    "a reinstallation was accepted",
    { clusters: [backedUp, wipe], decisions: [{ clusterId: "wipe", atMs: 0, replaces: [] }] },
    "wipe",
    "decision",
  ],
  [
    "a restore was reverted by hand, and clients have written for weeks",
    { clusters: [cluster("original", 60, 0, on(["m3"])), cluster("restored", 21, 21, copy)], decisions: [restored] },
    "original",
    "question",
  ],
  [
    "a restore was reverted by hand, and the restored cluster has no row of its own",
    {
      clusters: [
        cluster("original", 60, 0, { ...on(["m3"]), contains: ["restored"] }),
        cluster("restored", 21, 21, copy),
      ],
      decisions: [restored],
    },
    "original",
    "newest",
  ],
  [
    "ovsdb-client restore has repaired a wipe, and two members are wiped ten days later",
    {
      clusters: [
        cluster("original", 60, 11, { confirmedMs: ago(11) }),
        cluster("repaired", 10, 0.1, { ...on(["m3"]), isRejected: true, contains: ["original"] }),
        { ...wipe, ...on(["m1", "m2"], ["m1", "m2"]) },
      ],
    },
    "repaired",
    "before-wipe",
  ],
  [
    "a refill has exactly the rows of the surviving file",
    {
      clusters: [
        { ...original, ...on(["m3"]), contains: ["wipe"] },
        { ...wipe, ...on(["m1", "m2"], ["m1", "m2"]), contains: ["original"] },
      ],
    },
    "original",
    "before-wipe",
  ],
  [
    "a member was replaced after the last backup, and then all were wiped",
    { clusters: [{ ...backedUp, places: ["m1", "m2"] }, wipe] },
    "original",
    "before-wipe",
  ],
  [
    "a wipe has gone unnoticed, with two writes that are nine days apart",
    { clusters: [cluster("original", 60, 10, { confirmedMs: ago(10) }), cluster("wipe", 9, 0, on(ALL))] },
    "wipe",
    "question",
  ],
  [
    "the old cluster has kept running beside a restored one",
    {
      clusters: [cluster("original", 60, 0, on(["m3"], ["m3"])), cluster("restored", 21, 1, { ...copy, ...on(ALL) })],
      decisions: [restored],
    },
    "restored",
    "decision",
  ],
  [
    "members have bootstrapped during an unfinished restore, and were backed up",
    { clusters: [{ ...wipe, confirmedMs: 0 }], decisions: [{ ...restored, isUnderWay: true }] },
    "restored",
    "decision",
  ],
  [
    "the site's first backup was taken after two members were wiped",
    {
      clusters: [
        { ...original, ...on(["m3"]) },
        { ...wipe, ...on(["m1", "m2"], ["m1", "m2"]), confirmedMs: 0, isOnlyFirst: true },
      ],
    },
    "original",
    "before-wipe",
  ],
  [
    "a site that was refilled weeks ago, and never accepted, is wiped again",
    {
      clusters: [
        cluster("original", 60, 22, { confirmedMs: ago(22) }),
        cluster("refilled", 21, 0.3, { isRejected: true }),
      ],
    },
    "original",
    "question",
  ],
  ["all disks were wiped", { clusters: [backedUp, wipe] }, "original", "before-wipe"],
  [
    "this machine first saw the site after the wipe",
    { clusters: [backedUp, wipe], rememberedId: "wipe" },
    "original",
    "before-wipe",
  ],
  [
    "two members of a site without recent writes were wiped",
    { clusters: [cluster("original", 60, 40, on(["m3"])), { ...wipe, ...on(["m1", "m2"], ["m1", "m2"]) }] },
    "original",
    "before-wipe",
  ],
  [
    "a rebuild from the runbook has left its source behind, and two members were wiped",
    {
      clusters: [
        cluster("original", 2, 1),
        cluster("rebuilt", 1, 0.1, { ...copy, ...on(["m3"]) }),
        { ...wipe, ...on(["m1", "m2"], ["m1", "m2"]) },
      ],
    },
    "rebuilt",
    "before-wipe",
  ],
  [
    "the clocks are a year ahead after a wipe",
    { clusters: [backedUp, cluster("wipe", -365, -365, on(ALL))] },
    "original",
    "before-wipe",
  ],
  [
    "the clocks are a year behind after a wipe",
    { clusters: [backedUp, cluster("wipe", 365, 365, on(ALL))] },
    "original",
    "newest",
  ],
  [
    "a dump was restored by hand",
    { clusters: [backedUp, cluster("manual", 0.05, 0, { ...copy, ...on(ALL) })] },
    "manual",
    "newest",
  ],
  [
    "this machine knew the cluster before that",
    { clusters: [backedUp, cluster("manual", 0.05, 0, { ...copy, ...on(ALL) })], rememberedId: "original" },
    "original",
    "question",
  ],
  [
    "snapshots from before a rebuild have returned and got writes",
    {
      clusters: [cluster("original", 60, 0, on(ALL)), cluster("rebuilt", 21, 0.3, { ...copy, confirmedMs: ago(0.3) })],
    },
    "original",
    "question",
  ],
  [
    "an earlier installation's disk returns to a young site",
    { clusters: [cluster("earlier", 90, 40, on(["m3"])), cluster("new", 5, 0, on(["m1", "m2"]))] },
    "new",
    "question",
  ],
  [
    "it returns to a site that has been in use for weeks",
    { clusters: [cluster("earlier", 90, 40, on(["m3"])), cluster("new", 20, 0, on(["m1", "m2"]))] },
    "new",
    "question",
  ],
  [
    "a wipe has gone unnoticed for weeks, with hardly a write",
    { clusters: [cluster("original", 60, 30), cluster("wipe", 29, 28, on(ALL))] },
    "wipe",
    "question",
  ],
  [
    "two clusters are alike",
    {
      clusters: [
        { clusterId: "a", ...on(["m1"]) },
        { clusterId: "b", ...on(["m2"]) },
      ],
    },
    undefined,
    "question",
  ],
  [
    "each host has bootstrapped its own cluster, and clients have used only one",
    {
      clusters: [
        cluster("used", 2, 0, { ...on(["m1"], ["m1"]), places: ["m1"] }),
        cluster("unused", 1, 1, { ...on(["m2"], ["m2"]), places: ["m2"], isEmpty: true }),
      ],
    },
    "used",
    "question",
  ],
];

test.each(HISTORIES)("%s", async (_name, evidence, clusterId, rule) => {
  const orders = fc.shuffledSubarray([...evidence.clusters], { minLength: evidence.clusters.length });
  await fc.assert(
    fc.property(orders, (clusters) => {
      expect(chooseSiteData({ nb: { ...evidence, clusters } }, 0).nb).toMatchObject({ clusterId, rule });
    }),
    { numRuns: 10 },
  );
});

describe("a new Southbound on all members", () => {
  const southbound = (days: number) => ({
    clusters: [cluster("original", 60, days + 0.1), cluster("new", days, 0, on(ALL))],
  });
  const [intact, wiped] = [{ clusters: [{ ...original, ...on(ALL) }] }, { clusters: [backedUp, wipe] }];

  test.each([
    ["an intact Northbound", intact, 0.05, "new", "question"],
    ["a Northbound that was wiped five days later", wiped, 5, "new", "question"],
    ["a Northbound that was wiped with it", wiped, 0.05, "original", "before-wipe"],
  ])("beside %s", (_name, nb, days, clusterId, rule) => {
    expect(chooseSiteData({ nb, sb: southbound(days) }, 0).sb).toMatchObject({ clusterId, rule });
  });
});
