/** The identity function, against a generator that knows which data is the site's. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type CatalogueEntry, continuousEntry, manifestEntry } from "../../src/catalogue/entry.ts";
import { labelFor, type SiteRecords } from "../../src/catalogue/identity.ts";
import { SiteCatalogue } from "../../src/catalogue/site-catalogue.ts";
import type { StreamState } from "../../src/store/stream-state.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const NOW_MS = 100 * DAY_MS;

function backup(
  clusterId: string,
  globalRow: string | undefined,
  startMs: number,
  more: Partial<StreamState> = {},
  store = "s3://ovn",
) {
  const sizes = { snapshotBytes: 1, syncedBytes: 1, gaps: [] };
  const times = { startMs, currentMs: startMs + 1_000, index: Math.floor(startMs / HOUR_MS) };
  return continuousEntry({
    path: `${store}/${clusterId}-${startMs}`,
    state: {
      format: "ovnha-stream",
      formatVersion: 1,
      database: "OVN_Northbound",
      clusterId,
      globalRow,
      ...sizes,
      ...times,
      ...more,
    },
  });
}

const event = fc.constantFrom("nothing", "wipe", "restore", "manual restore", "reinstall", "second site", "clone");

test("the bucket alone identifies every cluster and backup of a random history", async () => {
  await fc.assert(
    fc.property(fc.array(fc.record({ event, isBucketDown: fc.boolean() }), { maxLength: 12 }), (steps) => {
      let running = { clusterId: "first", globalRow: "first", index: 1 };
      let siteRow = "first";
      const entries: CatalogueEntry[] = [backup("first", "first", 0)];
      const elsewhere: string[] = [];
      for (const [number, { event, isBucketDown }] of steps.entries()) {
        const [id, nowMs] = [`cluster${number}`, (number + 1) * HOUR_MS];
        if (event === "wipe" || event === "reinstall") running = { clusterId: id, globalRow: id, index: 1 };
        if (event === "reinstall") siteRow = id;
        if (event.endsWith("restore"))
          running = { clusterId: id, globalRow: siteRow, index: event === "restore" ? 1e12 : 1 };

        // Each writer is a new pod with an empty directory.
        const accepted = event === "reinstall" ? [id] : [];
        const writer = isBucketDown
          ? new SiteCatalogue([], { accepted, unread: "down" }, nowMs)
          : new SiteCatalogue(entries, { accepted, elsewhere }, nowMs);
        const label = labelFor(running.clusterId, writer.identifyRunning(running));
        entries.push(backup(running.clusterId, running.globalRow, nowMs, { ...label, index: running.index + number }));
        if (event === "second site" || event === "clone") {
          elsewhere.push(id);
          entries.push(backup(id, event === "clone" ? siteRow : id, nowMs + 2_000, { currentMs: DAY_MS, index: 1e12 }));
        }

        const catalogue = new SiteCatalogue(entries, { elsewhere }, DAY_MS);
        const own = entries.filter(
          ({ globalRow, clusterId = "" }) => globalRow === siteRow && !elsewhere.includes(clusterId),
        );
        expect(catalogue.identifyRunning(running).answer).toBe(running.globalRow === siteRow ? "yes" : "no");
        expect(entries.filter((entry) => catalogue.identifyBackup(entry).answer === "yes")).toEqual(own);
        expect(own).toEqual(expect.arrayContaining([...catalogue.good(), ...catalogue.adoptable()]));
        for (const [newest] of [
          catalogue.sources().continuous,
          catalogue.history(),
          catalogue.lastData([])?.continuous ?? [],
        ])
          expect(newest).toBe(own.at(-1));
      }
    }),
    { numRuns: 300 },
  );
});

const yesterday = backup("old", "real", NOW_MS - DAY_MS);

test.each<[string, CatalogueEntry[], SiteRecords, string]>([
  ["no backups", [], {}, "yes"],
  ["an unreadable bucket", [], { unread: "down" }, "unknown"],
  ["an unreadable bucket and a verified backup", [backup("new", "row", NOW_MS)], { unread: "down" }, "yes"],
  ["recent other data", [yesterday], {}, "no"],
  ["recent other data, and an acceptance", [yesterday], { accepted: ["new"] }, "yes"],
  ["data of other members in the same prefix", [yesterday], { elsewhere: ["old"] }, "unknown"],
  ["other data from a month ago", [backup("old", "real", NOW_MS - 30 * DAY_MS)], {}, "unknown"],
  ["a backup that was verified without the bucket", [yesterday, backup("new", "row", NOW_MS, {}, "/b")], {}, "unknown"],
  [
    "an unreadable bucket and an emergency backup",
    [{ ...backup("new", "row", NOW_MS), kind: "emergency" }],
    { unread: "down" },
    "unknown",
  ],
  [
    "a rejection whose first backups have expired",
    [backup("old", "real", 0), backup("new", "row", NOW_MS, { doubt: "empty" })],
    {},
    "no",
  ],
  [
    "a backup that was verified beside the other data",
    [backup("old", "real", NOW_MS - DAY_MS, {}, "/b"), backup("new", "row", NOW_MS, {}, "/b")],
    {},
    "yes",
  ],
  [
    "a verified backup after an unaccepted manual restore",
    [
      yesterday,
      backup("copy", "real", NOW_MS - HOUR_MS, { doubt: "?", identity: "unknown" }),
      backup("new", "row", NOW_MS, {}, "/b"),
    ],
    {},
    "unknown",
  ],
  ["a keeper's rejection", [backup("new", "row", NOW_MS)], { disowned: ["new"] }, "no"],
  [
    "a keeper's rejection after a manual restore",
    [backup("old", "row", NOW_MS - DAY_MS)],
    { disowned: ["new"] },
    "unknown",
  ],
])("a running cluster with %s", (_name, entries, records, answer) => {
  const catalogue = new SiteCatalogue(entries, records, NOW_MS);
  expect(catalogue.identifyRunning({ clusterId: "new", globalRow: "row" }).answer).toBe(answer);
});

test.each([
  ["held the same data earlier", "row", 50, [], true],
  ["has a copy of the data, and runs at the same time", "row", 150, [], false],
  ["has other data", "other", 50, [], false],
  ["is the production site from which this one was just cloned", "row", 50, ["b"], false],
])("whether the backups of a cluster that %s can be adopted", (_about, globalRow, currentMs, elsewhere, isAdopted) => {
  const other = backup("b", globalRow, 0, { currentMs });
  const catalogue = new SiteCatalogue([backup("a", "row", 100), other], { own: ["a"], elsewhere }, NOW_MS);
  expect(catalogue.adoptable().includes(other)).toBe(isAdopted);
});

test.each<[string, (string | undefined)[], number, string | undefined]>([
  ["a bootstrap", ["empty", "empty", "real"], 1, "real"],
  ["two bootstraps", ["second", "first", "real"], 1, "real"],
  ["a bootstrap without ovn-northd", [undefined, "real"], 1, "real"],
  ["a bootstrap that was recovered from", ["real", "empty", "real"], 1, undefined],
  ["a reinstallation long ago", ["new", "old"], 8, undefined],
])("the displaced data in a bucket without labels after %s", (_name, globalRows, daysApart, expected) => {
  const entries = globalRows.map((globalRow, at) =>
    backup(`cluster${at}`, globalRow, NOW_MS - at * daysApart * DAY_MS),
  );
  expect(new SiteCatalogue(entries, {}, NOW_MS).displaced([])?.globalRow).toBe(expected);
});

test("backups that keep failing the loss check do not count as good", () => {
  const nightly = [40, 10, 10].map((acls, day) => {
    const manifest = {
      database: "OVN_Northbound",
      createdAt: new Date(day * DAY_MS).toISOString(),
      cluster: { cid: "a", index: day },
      rows: { ACL: acls, Logical_Switch: 500 },
      file: { name: `day${day}` },
      source: { kind: "server", warnings: [] },
    };
    return manifestEntry({ path: `/b/day${day}`, manifest, verified: day === 0 ? {} : undefined } as never);
  });
  const catalogue = new SiteCatalogue(nightly, {}, NOW_MS);
  expect([catalogue.lastSound(), ...catalogue.good()]).toEqual([nightly[0], nightly[0]]);
});

test("the backup of an undone restore is chosen only for its own time", () => {
  const undone = backup("b", "row", HOUR_MS);
  const catalogue = new SiteCatalogue([backup("a", "row", 0), undone, backup("a", "row", DAY_MS)], {}, NOW_MS);
  expect([...catalogue.excluded(undefined).keys()]).toEqual([undone.path]);
  expect(catalogue.excluded(HOUR_MS).size).toBe(0);
});

test.each([
  ["before", 110],
  ["after", 130],
])("a manual rebuild stays the site's last data if the old files were copied %s its first backup", (_when, seconds) => {
  const old = backup("old", "row", 0, { currentMs: 100_000 });
  const emergency = { ...backup("old", "row", seconds * 1_000), kind: "emergency" } as const;
  const manual = backup("manual", "row", 120_000, { currentMs: 182_000, doubt: "a copy", identity: "unknown" });
  expect(new SiteCatalogue([old, emergency, manual], { own: ["old"] }, 200_000).lastData([])?.clusterId).toBe("manual");
});

test("a backup that may have been written since the observation has no index to compare with", () => {
  const [finished, current] = [backup("a", "row", 0, { index: 90 }), backup("a", "row", DAY_MS, { index: 95 })];
  const indexesAt = (ms: number) =>
    new SiteCatalogue([finished, current], {}, ms).recent("a", ms).map(({ index }) => index);
  expect([indexesAt(DAY_MS + 600_000), indexesAt(2 * DAY_MS)]).toEqual([
    [undefined, 90],
    [95, 90],
  ]);
});
