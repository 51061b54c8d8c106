/**
 * Answers which backups may be deleted. Every deletion of a finished backup, of any kind and in any store, is planned here.
 * This file decides which backups may displace which. `retention.ts` and `rotation.ts` apply a policy to those.
 */
import { withoutKeyRows } from "@ovnha/client/internal/core";
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import type { RetentionPolicy } from "../store/retention-policy.ts";
import { uncompressedName } from "../store/names.ts";
import {
  type BackupTrust,
  type CatalogueEntry,
  type ContinuousEntry,
  hasManifest,
  isContinuous,
  isVerified,
  type ManifestEntry,
  withoutEmpty,
} from "./entry.ts";
import { type RetentionScope, siteEntries, vouchedBackups } from "./ownership.ts";
import { entriesToFree, expiredEntries, totalBytes } from "./retention.ts";
import { keptByCalendar, planRotation, type RotationPlan, type RotationPolicy } from "./rotation.ts";
import { keepingAlso, membersOf, rotationSets } from "./rotation-sets.ts";

/** Applies a store's policy to the continuous files of one database. */
type Expiry = RetentionScope & { readonly cause: "expired"; readonly policy: RetentionPolicy; readonly nowMs: number };

/** Frees space among the continuous files of one database. If that much cannot be freed, nothing is deleted. */
type Shortage = RetentionScope & { readonly cause: "disk-full"; readonly missingBytes: number };

/** Applies a policy to periodic and emergency backups. */
type Rotation = {
  readonly cause: "rotation";
  readonly policy: RotationPolicy;
  readonly nowMs: number;
  /** For a bucket, the backups in the directory that uploads to it. They show whose backups may be deleted. */
  readonly local?: readonly CatalogueEntry[] | undefined;
};

/** Deletes the keeper's emergency backups that a new one replaces. */
type Replacement = {
  readonly cause: "replaced";
  readonly by: CatalogueEntry;
  /** Whether every database in the new backup's set has passed verification. */
  readonly isGoodSet: boolean;
  /** The backup from the last such set, which only another good set replaces. */
  readonly lastGoodPath: string | undefined;
};

export type DeletionRequest = Expiry | Shortage | Rotation | Replacement;

/** `deleted` is in the order in which to delete. */
export type DeletionPlan<Entry> = { readonly deleted: readonly Entry[] };

/** `rotation` says why each remaining set is kept. */
export type RotatedPlan<Entry> = DeletionPlan<Entry> & { readonly rotation: RotationPlan };

/**
 * Returns the entries of one store that may be deleted. A doubtful backup never causes the deletion of one that is not doubtful.
 * @throws BackupError `ARGUMENT` for an invalid rotation policy
 */
export function planDeletions<Entry extends CatalogueEntry>(
  entries: readonly Entry[],
  request: Rotation,
): RotatedPlan<Entry>;
export function planDeletions<Entry extends CatalogueEntry>(
  entries: readonly Entry[],
  request: DeletionRequest,
): DeletionPlan<Entry>;
export function planDeletions(
  entries: readonly CatalogueEntry[],
  request: DeletionRequest,
): DeletionPlan<CatalogueEntry> {
  switch (request.cause) {
    case "expired":
      return { deleted: expiredFiles(entries, request) };
    case "disk-full":
      return { deleted: filesToFree(entries, request) };
    case "rotation":
      return rotatedBackups(entries, request);
    case "replaced":
      return { deleted: entries.filter((entry) => isReplaced(entry, request)) };
  }
}

function expiredFiles(entries: readonly CatalogueEntry[], request: Expiry): ContinuousEntry[] {
  const { policy, nowMs } = request;
  const { all, trusted } = managedFiles(entries, request);
  return [...expiredEntries(all, policy, nowMs).filter(isDoubtful), ...expiredEntries(trusted, policy, nowMs)];
}

function filesToFree(entries: readonly CatalogueEntry[], request: Shortage): ContinuousEntry[] {
  const { missingBytes } = request;
  const { all, trusted } = managedFiles(entries, request);
  const doubtful = entriesToFree(all, missingBytes, isDoubtful);
  const chosen = [...doubtful, ...entriesToFree(trusted, missingBytes - totalBytes(doubtful))];
  return totalBytes(chosen) >= missingBytes ? chosen : [];
}

/**
 * Returns the site's continuous files, and those of them that are not doubtful. The second list is empty while the newest file
 * is doubtful, because the earlier files may then be all that is left of the site.
 */
function managedFiles(
  entries: readonly CatalogueEntry[],
  scope: RetentionScope,
): { all: ContinuousEntry[]; trusted: ContinuousEntry[] } {
  const managed = entries.filter(isContinuous).filter(isManaged);
  const all = siteEntries(managed, scope);
  return { all, trusted: all[0]?.trust === "doubtful" ? [] : siteEntries(withoutDoubtful(managed), scope) };
}

/** A file that somebody has compressed is theirs to delete. A damaged file must not take the place of one that is always kept. */
function isManaged({ path, trust }: ContinuousEntry): boolean {
  return path === uncompressedName(path) && trust !== "damaged";
}

/**
 * Removes a set only if the policy would also remove it without the doubtful and the empty backups. An emergency backup never takes a
 * periodic backup's day or month, because the keeper deletes it at the next emergency.
 */
function rotatedBackups(
  entries: readonly CatalogueEntry[],
  { policy, nowMs, local }: Rotation,
): RotatedPlan<CatalogueEntry> {
  const all = (local === undefined ? entries : vouchedBackups(entries, local)).filter(hasManifest);
  const trusted = withoutDoubtful(withoutEmpty(all));
  const periodic = trusted.filter(({ kind }) => kind === "periodic");
  const planFor = (backups: readonly ManifestEntry[]): RotationPlan =>
    planRotation(rotationSets(backups), policy, nowMs);
  const shrunk = rotationSets(beforeShrinking(periodic, nowMs)).map((set) => ({ set, reasons: [BEFORE_SHRINKING] }));
  const missed = rotationSets(beforeRollback(all)).map((set) => ({ set, reasons: [BEFORE_SHRINKING] }));
  const rotation = keepingAlso(planFor(all), [
    ...shrunk,
    ...missed,
    ...keptByCalendar(planFor(periodic)),
    ...planFor(trusted).keep,
  ]);
  return { deleted: membersOf(rotation.remove, all), rotation };
}

const BEFORE_SHRINKING = "last before rows disappeared";
/** A fall in the row counts is compared with the others for this long, in ms. */
const SHRINKING_MS = 30 * 86_400_000;

/**
 * A standalone server has no log index, so its return to an older file can look like ordinary deletions. Returns the verified
 * backups of a standalone Northbound from before the last fall in its row counts, and from before the largest recent one. Keeping
 * one for each fall would stop the rotation on a busy site.
 */
function beforeShrinking(backups: readonly ManifestEntry[], nowMs: number): ManifestEntry[] {
  const standalone = backups
    .filter((backup) => backup.database === DATABASE_NAMES.nb && backup.clusterId === undefined && isVerified(backup))
    .toSorted((a, b) => b.endMs - a.endMs);
  const falls = standalone
    .map((backup, at) => ({ backup, rows: rowsGone(backup, standalone[at - 1] ?? backup) }))
    .filter(({ rows }) => rows > 0);
  const recent = falls.filter(({ backup }) => nowMs - backup.endMs <= SHRINKING_MS);
  const [largest] = recent.toSorted((a, b) => b.rows - a.rows);
  return falls.filter((fall, at) => at === 0 || fall === largest).map(({ backup }) => backup);
}

/** The last verified backup is kept in any case, but a rollback can also lose the writes of a doubtful one. */
function beforeRollback(backups: readonly ManifestEntry[]): ManifestEntry[] {
  const lostMs = backups.flatMap(({ manifest: { loss } }) => (loss?.kind === "rolled-back" ? loss.sinceMs : []));
  return backups.filter(({ trust, endMs }) => trust === "doubtful" && lostMs.includes(endMs));
}

function rowsGone({ manifest }: ManifestEntry, next: ManifestEntry): number {
  const tables = Object.entries(withoutKeyRows(manifest));
  return tables.reduce((sum, [table, rows]) => sum + Math.max(0, rows - (next.manifest.rows[table] ?? 0)), 0);
}

/** The earlier emergency backups that a new one replaces, by the trust of each. */
const REPLACES: Readonly<Record<BackupTrust, readonly BackupTrust[]>> = {
  verified: ["verified", "stale", "unverified", "doubtful", "damaged"],
  stale: ["stale", "unverified", "doubtful", "damaged"],
  unverified: ["unverified", "doubtful", "damaged"],
  doubtful: ["doubtful"],
  damaged: ["damaged"],
};

function isReplaced(entry: CatalogueEntry, { by, isGoodSet, lastGoodPath }: Replacement): boolean {
  if (entry.kind !== "emergency" || entry.path === by.path) return false;
  if (entry.path === lastGoodPath && !isGoodSet) return false;
  return entry.database === by.database && entry.clusterId === by.clusterId && REPLACES[by.trust].includes(entry.trust);
}

function isDoubtful({ trust }: CatalogueEntry): boolean {
  return trust === "doubtful";
}

function withoutDoubtful<Entry extends CatalogueEntry>(entries: readonly Entry[]): Entry[] {
  return entries.filter((entry) => !isDoubtful(entry));
}
