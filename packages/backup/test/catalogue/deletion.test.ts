/** What every deletion plan guarantees, over generated histories with restores, undos, doubts and a second site. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type DeletionRequest, planDeletions } from "../../src/catalogue/deletion.ts";
import { type CatalogueEntry, continuousEntry } from "../../src/catalogue/entry.ts";
import type { Manifest } from "../../src/store/manifest.ts";

const DAY_MS = 86_400_000;
const FILE_BYTES = 100;
const RUNS = { seed: 1, numRuns: 300 };
const site = { clusterId: "first", globalRow: "site" };

type Entries = readonly CatalogueEntry[];
type Draft = Pick<CatalogueEntry, "kind" | "trust"> & { clusterId: string; durationMs: number; hasChanges: boolean };

const durationMs = fc.constantFrom(5_000, 55 * 60_000, DAY_MS, 20 * DAY_MS);
const drafts: fc.Arbitrary<Draft[]> = fc.array(
  fc.record({
    kind: fc.constantFrom("continuous", "continuous", "periodic", "emergency"),
    trust: fc.constantFrom("verified", "verified", "verified", "doubtful", "damaged"),
    clusterId: fc.constantFrom("first", "first", "first", "restored", "foreign"),
    durationMs,
    hasChanges: fc.boolean(),
  }),
  { minLength: 1, maxLength: 30, size: "max" },
);
const limits = fc.record({ bytesMax: fc.nat(10 * FILE_BYTES), ageMsMax: fc.option(durationMs, { nil: undefined }) });
const rules = fc.record({ last: fc.nat(3), monthly: fc.nat(3), bytesMax: fc.nat(20 * FILE_BYTES) });

/** Lays the drafts end to end, the oldest first. */
function historyOf(all: readonly Draft[]): CatalogueEntry[] {
  let [currentMs, index] = [0, 0];
  return all.map(({ kind, trust, clusterId, durationMs, hasChanges }, at) => {
    const [path, startMs] = [`backup ${at}`, currentMs];
    currentMs += durationMs;
    index += Number(hasChanges);
    const origin = { database: "Lab", clusterId, globalRow: clusterId === "foreign" ? "other" : "site" };
    const content = { index, syncedBytes: FILE_BYTES, snapshotBytes: FILE_BYTES - Number(hasChanges), gaps: [] };
    const state = { format: "ovnha-stream", formatVersion: 1, startMs, currentMs, ...origin, ...content } as const;
    const entry = { ...continuousEntry({ path, state }), kind, trust };
    const rows: Manifest["rows"] = { T: 1 };
    const manifest = { set: { id: path }, rows, file: { bytes: FILE_BYTES }, source: { mayBeOld: false } } as Manifest;
    return kind === "continuous" ? entry : { ...entry, state: undefined, covered: [], manifest };
  });
}

const histories = drafts.map(historyOf);
const endOf = (entries: Entries) => entries.at(-1)?.endMs ?? 0;
const isTrusted = ({ trust }: CatalogueEntry) => trust !== "doubtful";
const isGood = ({ trust, globalRow }: CatalogueEntry) => trust === "verified" && globalRow === "site";

const situations = fc
  .tuple(histories, limits, rules, fc.nat(5 * FILE_BYTES))
  .map(([entries, policy, keep, missingBytes]) => {
    const nowMs = endOf(entries);
    const local = entries.filter(isGood);
    return {
      entries,
      expiry: { cause: "expired", site, policy, nowMs },
      shortage: { cause: "disk-full", site, missingBytes },
      rotation: { cause: "rotation", policy: keep, nowMs, local },
    } as const;
  });

/** Expects that the entries which `isStrong` rejects cause no deletion among the others. */
function expectNoDisplacement(
  entries: Entries,
  request: DeletionRequest,
  isStrong: (entry: CatalogueEntry) => boolean,
): void {
  const deleted = planDeletions(entries, request).deleted.filter(isStrong);
  const deletedAnyway = planDeletions(entries.filter(isStrong), request).deleted;
  expect(deleted.filter((entry) => !deletedAnyway.includes(entry))).toEqual([]);
}

test("a plan spares other sites, other kinds of backup and the site's latest good data", async () => {
  const causes = new Set<string>();
  const property = fc.property(situations, ({ entries, expiry, shortage, rotation }) => {
    for (const request of [expiry, shortage, rotation]) {
      const { deleted } = planDeletions(entries, request);
      const ofKind = entries.filter(({ kind }) => (kind === "continuous") === (request !== rotation));
      expect(deleted.filter((entry) => entry.globalRow !== "site" || !ofKind.includes(entry))).toEqual([]);
      expect(deleted).not.toContain(ofKind.findLast(isGood));
      expect(new Set(deleted).size).toBe(deleted.length);
      if (deleted.length > 0) causes.add(request.cause);
    }
  });
  await fc.assert(property, RUNS);
  expect(causes.size).toBe(3);
});

test("a doubtful backup displaces no other, and an emergency backup no monthly one", async () => {
  const property = fc.property(situations, ({ entries, expiry, rotation }) => {
    expectNoDisplacement(entries, expiry, isTrusted);
    expectNoDisplacement(entries, rotation, isTrusted);
    const periodic = entries.filter((entry) => isTrusted(entry) && entry.kind === "periodic");
    const removedIds = planDeletions(entries, rotation).rotation.remove.map(({ id }) => id);
    for (const { set, reasons } of planDeletions(periodic, rotation).rotation.keep)
      if (reasons.includes("monthly")) expect(removedIds).not.toContain(set.id);
    for (const by of entries.filter((entry) => !isTrusted(entry))) {
      const { deleted } = planDeletions(entries, { cause: "replaced", by, isGoodSet: true, lastGoodPath: undefined });
      expect(deleted.filter(isTrusted)).toEqual([]);
    }
  });
  await fc.assert(property, RUNS);
});

test("a doubtful backup stays while a later one says that a rollback has lost its writes", () => {
  const draft = { kind: "periodic", clusterId: "first", durationMs: DAY_MS, hasChanges: true } as const;
  const [good, lost, ...later] = historyOf([
    { ...draft, trust: "verified" },
    { ...draft, trust: "doubtful" },
    { ...draft, trust: "unverified" },
    { ...draft, trust: "unverified" },
  ]);
  const loss = { kind: "rolled-back", reason: "has older data", sinceMs: lost!.endMs } as const;
  const recorded = later.map((entry) => ({ ...entry, manifest: { ...entry.manifest!, loss } }));
  const rotation = { cause: "rotation", policy: { last: 1 }, nowMs: endOf(later) } as const;
  expect(planDeletions([good!, lost!, ...later], rotation).deleted).toContain(lost);
  expect(planDeletions([good!, lost!, ...recorded], rotation).deleted).not.toContain(lost);
});

test("while a doubtful file is being written, only doubtful files are deleted", async () => {
  const property = fc.property(situations, ({ entries, expiry, shortage }) => {
    const current = entries.findLast((entry) => entry.state?.globalRow === "site" && !isTrusted(entry));
    fc.pre(current !== undefined);
    for (const request of [expiry, shortage])
      expect(planDeletions(entries, { ...request, currentPath: current.path }).deleted.filter(isTrusted)).toEqual([]);
  });
  await fc.assert(property, RUNS);
});

test("a full disk costs just enough, or nothing", async () => {
  const property = fc.property(situations, ({ entries, shortage }) => {
    expect([0, Math.ceil(shortage.missingBytes / FILE_BYTES)]).toContain(
      planDeletions(entries, shortage).deleted.length,
    );
  });
  await fc.assert(property, RUNS);
});

test("no series of restores and undos expires the history of the incident", async () => {
  const attempts = fc.array(fc.constantFrom("first", "restored", "restored again"), { maxLength: 10 });
  const property = fc.property(drafts, attempts, limits, (before, later, policy) => {
    const file = { kind: "continuous", trust: "verified", clusterId: "first" } as const;
    const entries = historyOf([
      ...before.map((draft) => ({ ...draft, ...file })),
      ...["restored", ...later].map((clusterId) => ({ ...file, clusterId, durationMs: 600_000, hasChanges: true })),
    ]);
    const original = entries.slice(0, before.length);
    const { deleted } = planDeletions(entries, { cause: "expired", site, policy, nowMs: endOf(entries) });
    expect(deleted.filter((entry) => original.includes(entry))).toEqual([]);
    for (let missingBytes = 1; missingBytes < entries.length * FILE_BYTES; missingBytes += FILE_BYTES)
      expect(planDeletions(entries, { cause: "disk-full", site, missingBytes }).deleted).not.toContain(original.at(-1));
  });
  await fc.assert(property, RUNS);
});
