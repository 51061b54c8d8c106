/** The continuity check, against a generator that knows which writes the cluster has lost. */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { findLosses } from "../../src/catalogue/backup-losses.ts";
import { previousOf } from "../../src/catalogue/baseline.ts";
import { checkContinuity, type ServedData } from "../../src/catalogue/continuity.ts";
import { planDeletions } from "../../src/catalogue/deletion.ts";
import {
  type CatalogueEntry,
  continuousEntry,
  emptyAmong,
  type ManifestEntry,
  manifestEntry,
  withoutEmpty,
} from "../../src/catalogue/entry.ts";
import { SiteCatalogue } from "../../src/catalogue/site-catalogue.ts";
import type { Manifest } from "../../src/store/manifest.ts";

const DAY_MS = 86_400_000;
const NOW_MS = 100 * DAY_MS;
const NB = "OVN_Northbound";

function switches(count: number): Manifest["rows"] {
  return { NB_Global: 1, Logical_Switch: count };
}

function backup(daysAgo: number, rows: Manifest["rows"], index: number, more: Partial<Manifest> = {}): ManifestEntry {
  const name = `${daysAgo}.db`;
  const manifest: Manifest = {
    ...{ format: "ovnha-backup", formatVersion: 1, durationMs: 1, schema: {}, database: NB, rows, globalRow: "row" },
    createdAt: new Date(NOW_MS - daysAgo * DAY_MS).toISOString(),
    cluster: { cid: "site", index, term: 3, lastTransaction: `at ${index}` },
    file: { name, compression: "none", bytes: 1, contentBytes: 1, sha256: "" },
    source: { kind: "server", place: "leader", model: "clustered", warnings: [] },
    tool: { name: "ovnha", version: "0", engine: "native" },
    set: { id: name, databases: [NB] },
    ...more,
  };
  return { ...manifestEntry({ path: name, manifest, verified: undefined }), trust: "verified" };
}

function stream(daysAgo: number, snapshotIndex: number, index: number, count: number): CatalogueEntry {
  const startMs = NOW_MS - daysAgo * DAY_MS;
  return continuousEntry({
    path: `continuous/${daysAgo}.db`,
    state: {
      ...{ format: "ovnha-stream", formatVersion: 1, database: NB, clusterId: "site", globalRow: "row" },
      ...{ startMs, currentMs: startMs + DAY_MS - 5_000, snapshotIndex, index, snapshotRows: switches(count) },
      ...{ snapshotBytes: 1, syncedBytes: 2, gaps: [{ fromMs: startMs - 5_000, toMs: startMs }] },
    },
  });
}

function served(rows: Manifest["rows"], index: number, more: Partial<ServedData> = {}): ServedData {
  return { database: NB, clusterId: "site", globalRow: "row", atMs: NOW_MS, index, counted: { rows }, ...more };
}

function kindOf(...evidence: Parameters<typeof checkContinuity>): string {
  const continuity = checkContinuity(...evidence);
  return continuity.answer === "yes" ? "yes" : continuity.kind;
}

test("a rollback is never claimed without one, and is found while the log or the history reaches the backup", async () => {
  const event = fc.constantFrom("write", "write", "write", "election", "trim history");
  const past = fc.record({ lost: fc.nat(5), events: fc.array(event, { maxLength: 20 }) });
  await fc.assert(
    fc.property(past, ({ lost, events }) => {
      const nightly = backup(1, switches(30), 50);
      let index = 50 - lost;
      let history = Array.from({ length: index }, (_, at) => `at ${at + 1}`);
      let election: ServedData["election"] = { term: 3, index: 10, atMs: 0 };
      for (const event of lost === 0 ? events : ["election", ...events]) {
        if (event === "trim history") history = history.slice(-1);
        if (event === "write") history.push(`later ${++index}`);
        if (event === "election") election = { term: (election?.term ?? 0) + 1, index: index++, atMs: NOW_MS };
      }
      const lacks = history.includes("at 50") ? [] : ["at 50"];
      const now = served(switches(30), index, { election, history: { length: history.length, lacks } });
      const kind = kindOf({ served: now, backups: [nightly] });
      const hasEvidence = index < 50 || !events.includes("election") || !events.includes("trim history");
      if (lost === 0 || hasEvidence) expect(kind).toBe(lost === 0 ? "yes" : "rolled-back");
    }),
  );
});

test("a late election in the backup's own term shows a rollback only if rows are missing, because a clock may have jumped", () => {
  const election = { term: 3, index: 10, atMs: NOW_MS };
  const kinds = [true, false].map((lacksNamedRows) =>
    kindOf({ served: served(switches(30), 500, { election, lacksNamedRows }), backups: [backup(1, switches(30), 50)] }),
  );
  expect(kinds).toEqual(["rolled-back", "yes"]);
});

describe("row counts", () => {
  const backups = [backup(1, switches(200), 500)];

  test.each([
    ["all switches at once", 0, 1, "emptied"],
    ["all switches, one by one", 0, 200, "emptied"],
    ["most switches at once", 80, 5, "emptied"],
    ["most switches, one by one", 80, 120, "yes"],
    ["some switches at once", 150, 1, "yes"],
  ])("deleting %s", (_what, left, entries, kind) => {
    expect(kindOf({ served: served(switches(left), 500 + entries), backups })).toBe(kind);
  });

  test("one table that has lost most of its rows only keeps a backup from being verified", () => {
    const before = [backup(1, { ...switches(200), ACL: 50 }, 500)];
    const continuity = checkContinuity({ served: served({ ...switches(200), ACL: 2 }, 501), backups: before });
    expect(continuity).toMatchObject({ answer: "unknown", drops: [{ table: "ACL", before: 50, now: 2 }] });
  });

  test("an upgrade may remove a table, and change Southbound's flows; the chassis may forget what they have learned", () => {
    const before = [backup(1, { ...switches(20), Removed: 500 }, 500)];
    expect(kindOf({ served: served(switches(20), 501), backups: before })).toBe("yes");
    const database = "OVN_Southbound";
    const south = [backup(1, { Chassis: 20, Logical_Flow: 9_000, MAC_Binding: 9_000 }, 500, { database })];
    const now = served({ Chassis: 19, Logical_Flow: 800, MAC_Binding: 0 }, 501, { database });
    expect(kindOf({ served: now, backups: south })).toBe("yes");
  });

  test("an acceptance covers that loss, and no later one", () => {
    const acceptance = { atMs: NOW_MS - 1, counted: { rows: switches(20) } };
    expect(kindOf({ served: served(switches(20), 502), backups, acceptance })).toBe("yes");
    expect(kindOf({ served: served(switches(0), 503), backups, acceptance })).toBe("emptied");
    expect(kindOf({ served: served(switches(20), 502), backups, acceptance: { atMs: 0 } })).toBe("emptied");
  });

  test("a backup shows a new, empty cluster, and a rebuilt one with all rows is no loss", () => {
    const ofNew = (count: number) => backup(0, switches(count), 3, { cluster: { cid: "new", index: 3 } }).manifest;
    expect(findLosses(ofNew(0), backups).at(-1)?.message).toMatch(/\bsite .*\bnew\b/);
    expect(findLosses(ofNew(198), backups)).toEqual([]);
  });
});

test("a new global row is a loss only if named rows are missing", () => {
  const backups = [backup(1, switches(30), 50)];
  const restored = (lacksNamedRows: boolean) => served(switches(30), 60, { globalRow: "new", lacksNamedRows });
  expect([true, false].map((lacks) => kindOf({ served: restored(lacks), backups }))).toEqual(["replaced", "yes"]);
});

test("a rollback that a backup has recorded stands until a later backup is verified", () => {
  const good = backup(3, switches(42), 50);
  const loss = { kind: "rolled-back", reason: "has older data", sinceMs: good.endMs } as const;
  const after = backup(2, switches(36), 55, { loss });
  const now = served(switches(90), 900);
  expect(findLosses(after.manifest, [good])).toHaveLength(1);
  expect(checkContinuity({ served: now, backups: [{ ...after, trust: "unverified" }, good] })).toMatchObject({
    backup: good,
  });
  expect(kindOf({ served: now, backups: [after, good] })).toBe("yes");
});

test.each(["emptied", "replaced"] as const)(
  "a database that was recorded as %s stays so until it is accepted",
  (kind) => {
    const good = backup(3, switches(200), 500);
    const loss = { kind, reason: "has lost rows", sinceMs: good.endMs };
    const recorded = (more: Partial<Manifest> = {}): CatalogueEntry[] => [
      { ...backup(1, switches(80), 501, { loss, ...more }), trust: "unverified" },
      good,
    ];
    const now = served(switches(80), 700);
    expect(kindOf({ served: now, backups: recorded() })).toBe(kind);

    // The acceptance can reach the backups after the next one was taken.
    const acceptance = { atMs: NOW_MS - 2 * DAY_MS, counted: { rows: switches(80) } };
    expect(kindOf({ served: now, backups: recorded(), acceptance })).toBe("yes");
    expect(kindOf({ served: now, backups: recorded({ acceptedMs: acceptance.atMs }), acceptance })).toBe(kind);
  },
);

describe("an acceptance covers no later rollback", () => {
  const good = backup(3, switches(30), 90);
  const atMs = NOW_MS - 2 * DAY_MS;
  const judge = (accepted: number, now: ServedData, ...later: CatalogueEntry[]): string =>
    kindOf({ served: now, backups: [...later, good], acceptance: { atMs, index: accepted } });

  test.each([
    [95, 60, "rolled-back"],
    [65, 60, "rolled-back"],
    [60, 60, "yes"],
    [99, 92, "yes"],
  ])("accepted at log index %i, and now at %i", (accepted, index, kind) => {
    expect(judge(accepted, served(switches(30), index))).toBe(kind);
  });

  test("after the log has grown again", () => {
    const elected = (ms: number) => served(switches(30), 200, { election: { term: 4, index: 60, atMs: ms } });
    expect([judge(65, elected(atMs + 1)), judge(65, elected(atMs - 1))]).toEqual(["rolled-back", "yes"]);
    const now = served(switches(30), 200);
    expect([60, 65].map((from) => judge(65, now, stream(1, from, 150, 30)))).toEqual(["rolled-back", "yes"]);
    const loss = { kind: "rolled-back", reason: "has older data", sinceMs: good.endMs } as const;
    const recorded = backup(1, switches(30), 150, { loss, acceptedMs: atMs });
    expect(judge(65, now, { ...recorded, trust: "unverified" })).toBe("rolled-back");
  });

  test("of a standalone database", () => {
    const backups = [backup(3, switches(30), 0, { cluster: undefined, nbCfg: 9 })];
    const at = (nbCfg: number) => served(switches(30), 0, { clusterId: undefined, index: undefined, nbCfg });
    const kinds = [4, 5].map((nbCfg) => kindOf({ served: at(nbCfg), backups, acceptance: { atMs, nbCfg: 5 } }));
    expect(kinds).toEqual(["rolled-back", "yes"]);
  });
});

describe("with only a continuous backup", () => {
  const expire = (files: readonly CatalogueEntry[]) =>
    planDeletions(files, { cause: "expired", policy: { bytesMax: 0 }, nowMs: NOW_MS, site: { clusterId: "site" } })
      .deleted;

  test.each([
    ["a rollback", stream(4, 40, 45, 30), 30],
    ["a deletion", stream(4, 61, 65, 0), 0],
  ])("%s is reported, and the last file from before it is kept", (_what, next, count) => {
    const lost = stream(5, 20, 60, 30);
    const files = [stream(1, 90, 99, count), stream(2, 80, 90, count), stream(3, 70, 80, count), next, lost];
    const evidence = { served: served(switches(count), 99), backups: files };
    expect(checkContinuity(evidence)).toMatchObject({ answer: "no", backup: lost });
    const kept = files.filter((file) => !expire(files).includes(file));
    expect(kept.length).toBeLessThan(files.length);
    expect(checkContinuity({ ...evidence, backups: kept })).toMatchObject({ answer: "no", backup: lost });
    expect(kindOf({ ...evidence, acceptance: { atMs: NOW_MS } })).toBe("yes");
  });
});

test("a backup without rows never outranks one with rows, whatever its mark says", () => {
  const good = backup(0.2, switches(30), 50);
  const empty = backup(0.1, { NB_Global: 0 }, 0, { cluster: { cid: "restored", index: 2e9 }, identity: "accepted" });
  const catalogue = new SiteCatalogue([empty, good], {}, NOW_MS);
  expect([catalogue.sources().full, catalogue.lastData([])?.full]).toEqual([[good], good]);
  expect([...catalogue.excluded(undefined).keys()]).toEqual([empty.path]);
  expect(findLosses(empty.manifest, [empty, good])).not.toEqual([]);
  const sameCluster = backup(0.1, { NB_Global: 0 }, 51);
  const rotation = { cause: "rotation", policy: { last: 1 }, nowMs: NOW_MS } as const;
  expect(planDeletions([sameCluster, good], rotation).deleted).toEqual([]);
});

describe("a Northbound with only its global row", () => {
  const good = backup(0.2, switches(3), 50);
  const rotation = { cause: "rotation", policy: { last: 1 }, nowMs: NOW_MS } as const;

  test("has lost its rows, even in a cluster that a plan has created", () => {
    expect(kindOf({ served: served(switches(0), 60), backups: [good] })).toBe("emptied");
    const restored = served(switches(0), 2e9, { clusterId: "restored", globalRow: "new", isChosen: true });
    expect(kindOf({ served: restored, backups: [good] })).toBe("shrunk");
  });

  test("outranks an earlier backup with rows only if an operator has accepted it", () => {
    const [empty, accepted] = [backup(0.1, switches(0), 60), backup(0.1, switches(0), 60, { acceptedMs: NOW_MS })];
    expect(new SiteCatalogue([empty, good], {}, NOW_MS).good()).toEqual([good]);
    expect(planDeletions([empty, good], rotation).deleted).toEqual([]);
    expect(new SiteCatalogue([accepted, good], {}, NOW_MS).good()).toEqual([accepted, good]);
  });

  test("is good on a site that has never had rows", () => {
    const empty = backup(0.1, switches(0), 60);
    expect(new SiteCatalogue([empty, stream(2, 1, 2, 0)], {}, NOW_MS).good()).toContain(empty);
  });
});

test("rotation keeps the backups of a standalone database from before the last and the largest recent deletion", () => {
  const counts = [39, 40, 36, 42, 43];
  const backups = counts.map((count, age) => backup(age, switches(count), 0, { cluster: undefined }));
  const old = backup(40, switches(90), 0, { cluster: undefined });
  const { deleted } = planDeletions([...backups, old], { cause: "rotation", policy: { last: 1 }, nowMs: NOW_MS });
  expect(deleted.map(({ manifest }) => manifest.rows["Logical_Switch"])).toEqual([90, 43, 36]);
});

describe("the backup to compare with", () => {
  const now = { clusterId: "site", index: 90, atMs: NOW_MS };

  test("is the newest one taken earlier, of the same cluster if there is one", () => {
    const [same, older] = [backup(2, switches(1), 80), backup(3, switches(1), 70)];
    const other = backup(1, switches(1), 5, { cluster: { cid: "other", index: 5 } });
    expect(previousOf(now, [older, other, same])).toBe(same);
    expect(previousOf(now, [other])).toBe(other);
    expect(previousOf({ ...now, index: 60, atMs: NOW_MS - 4 * DAY_MS }, [same, older, other])).toBeUndefined();
  });

  test("is not one with a date in the future; after the clock was set back, the log index decides", () => {
    const [future, before] = [backup(-9_000, switches(1), Number.MAX_SAFE_INTEGER), backup(3, switches(1), 70)];
    expect(previousOf(now, [future, before])).toBe(before);
    expect(previousOf(now, [backup(-1, switches(1), 80)])).toMatchObject({ index: 80 });
  });
});

test("a backup is empty if it has no rows, or lacks the clients' rows of an earlier verified one", async () => {
  const kinds = { blank: {}, bootstrapped: switches(0), filled: switches(5) };
  const kind = fc.constantFrom("blank", "bootstrapped", "filled");
  const history = fc.array(fc.record({ kind, daysAgo: fc.nat(4), isVerified: fc.boolean() }));
  await fc.assert(
    fc.property(history, (all) => {
      const entries = all.map(({ kind, daysAgo, isVerified }): CatalogueEntry => {
        return { ...backup(daysAgo, kinds[kind], 1), trust: isVerified ? "verified" : "unverified" };
      });
      const expected = all.map(({ kind, daysAgo, isVerified }) => {
        if (kind === "filled") return false;
        if (kind === "blank" && all.some((other) => other.kind !== "blank")) return true;
        return (
          isVerified && all.some((other) => other.kind === "filled" && other.isVerified && other.daysAgo > daysAgo)
        );
      });
      expect(entries.map(emptyAmong(entries))).toEqual(expected);
      expect(withoutEmpty(entries)).toEqual(entries.filter((_, at) => !expected[at]));
    }),
  );
});
