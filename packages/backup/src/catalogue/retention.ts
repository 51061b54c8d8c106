/** Answers which files of a continuous backup may be deleted. Each function takes the entries of one database in one store. */
import type { RetentionPolicy } from "../store/retention-policy.ts";
import { uncoveredPeriods } from "./coverage.ts";
import type { ContinuousEntry } from "./entry.ts";
import { type ClusterIdentity, continuesSite } from "./identity.ts";
import type { Period } from "./periods.ts";

export type RetentionScope = {
  /** The cluster that the writer has identified. Files of other sites are neither counted nor deleted. */
  readonly site: ClusterIdentity;
  /** The file that is being written. It counts as the newest, even if the clock was set back. */
  readonly currentPath?: string | undefined;
};

/**
 * A file is short if a restart or a disconnection ended it within `durationMs`. Up to `share` of all files may be short without
 * being deleted first, because a few of them often hold the minutes around an incident.
 */
const SHORT = { durationMs: 3_600_000, share: 0.25, filesMax: 200 };

/**
 * Returns the files that a policy does not keep. Besides the essential files, it always keeps the most recent earlier history,
 * so that a limit which is too small for the database does not leave a lone snapshot.
 */
export function expiredEntries(
  entries: readonly ContinuousEntry[],
  { policy, nowMs, ...scope }: RetentionScope & { readonly policy: RetentionPolicy; readonly nowMs: number },
): ContinuousEntry[] {
  const { bytesMax, ageMsMax = Number.POSITIVE_INFINITY } = policy;
  const files = siteEntries(entries, scope);
  const earlier = files.slice(1).filter((file) => !isRedundant(file, files));
  const kept = new Set([...essentialFiles(files), earlier[0], earlier.find((file) => !isShort(file))]);

  const tooOld = files.filter((file) => !kept.has(file) && file.endMs < nowMs - ageMsMax);
  const tooMany = shortestFirst(without(files, tooOld).filter(isShort))
    .filter((file) => !kept.has(file))
    .slice(0, -SHORT.filesMax);
  const left = without(files, [...tooOld, ...tooMany]);
  return [...tooOld.toReversed(), ...tooMany, ...leastValuable(left, kept, totalBytes(left) - bytesMax)];
}

/** Returns the files to delete in order to free `missingBytes`, or none if deleting cannot free that much. */
export function entriesToFree(
  entries: readonly ContinuousEntry[],
  scope: RetentionScope,
  missingBytes: number,
): ContinuousEntry[] {
  const files = siteEntries(entries, scope);
  const chosen = leastValuable(files, new Set(essentialFiles(files)), missingBytes);
  return totalBytes(chosen) >= missingBytes ? chosen : [];
}

/** Returns the periods that can no longer be restored after a file was deleted. `entries` may still include that file. */
export function lostPeriods(deleted: ContinuousEntry, entries: readonly ContinuousEntry[]): Period[] {
  const others = siteEntries(entries, { site: deleted.state }).filter(({ path }) => path !== deleted.path);
  return uncoveredPeriods(deleted.covered, others);
}

/** Returns the files of a site, the most recently started first. */
export function siteEntries(
  entries: readonly ContinuousEntry[],
  { site, currentPath }: RetentionScope,
): ContinuousEntry[] {
  // A cluster's first file can be older than its global row.
  const clusterIds = new Set(entries.filter(({ state }) => continuesSite(state, site)).map((file) => file.clusterId));
  return entries
    .filter(({ clusterId }) => clusterIds.has(clusterId))
    .sort((a, b) => Number(b.path === currentPath) - Number(a.path === currentPath) || b.startMs - a.startMs);
}

/** Returns the size of the files together. */
export function totalBytes(files: readonly ContinuousEntry[]): number {
  return files.reduce((sum, { state }) => sum + state.syncedBytes, 0);
}

/**
 * Returns the files that are never deleted: the newest; the one with the highest log index, in case the clock was wrong; and the
 * last file of the previous cluster, which has the rows from before a restore.
 */
function essentialFiles(files: readonly ContinuousEntry[]): (ContinuousEntry | undefined)[] {
  const [newest] = files;
  const ofCluster = files.filter(({ clusterId }) => clusterId === newest?.clusterId);
  const [highest] = ofCluster.toSorted((a, b) => b.state.index - a.state.index);
  return [newest, highest, without(files, ofCluster)[0]];
}

/** Chooses files until they add up to `bytes`: redundant snapshots, then an excess of short files, and then the oldest. */
function leastValuable(
  files: readonly ContinuousEntry[],
  kept: ReadonlySet<ContinuousEntry | undefined>,
  bytes: number,
): ContinuousEntry[] {
  const redundant = files.filter((file) => !kept.has(file) && isRedundant(file, files));
  const others = without(files, redundant);
  const short = others.filter(isShort);
  const excessCount = Math.max(0, short.length - Math.floor(others.length * SHORT.share));
  const excess = shortestFirst(short.filter((file) => !kept.has(file))).slice(0, excessCount);

  const chosen: ContinuousEntry[] = [];
  let chosenBytes = 0;
  for (const file of new Set([...shortestFirst(redundant), ...excess, ...files.toReversed()])) {
    if (chosenBytes >= bytes) break;
    if (kept.has(file)) continue;
    chosen.push(file);
    chosenBytes += file.state.syncedBytes;
  }
  return chosen;
}

/** Returns whether a file has only a snapshot of the rows with which an earlier file ends. */
function isRedundant(file: ContinuousEntry, files: readonly ContinuousEntry[]): boolean {
  const endsAlike = ({ clusterId, index }: ContinuousEntry): boolean =>
    clusterId === file.clusterId && index === file.index;
  return !hasChanges(file) && files.some((other) => other.startMs < file.startMs && endsAlike(other));
}

function isShort(file: ContinuousEntry): boolean {
  const { syncedBytes, snapshotBytes } = file.state;
  const hasOutgrownSnapshot = syncedBytes - snapshotBytes > snapshotBytes;
  return durationMsOf(file) < SHORT.durationMs && !hasOutgrownSnapshot;
}

/** Sorts by duration, but puts all files without changes first. Of two equal files, the older comes first. */
function shortestFirst(files: readonly ContinuousEntry[]): ContinuousEntry[] {
  return files.toSorted(
    (a, b) =>
      Number(hasChanges(a)) - Number(hasChanges(b)) || durationMsOf(a) - durationMsOf(b) || a.startMs - b.startMs,
  );
}

function hasChanges({ state }: ContinuousEntry): boolean {
  return state.syncedBytes > state.snapshotBytes;
}

function durationMsOf({ startMs, endMs }: ContinuousEntry): number {
  return endMs - startMs;
}

function without(files: readonly ContinuousEntry[], removed: readonly ContinuousEntry[]): ContinuousEntry[] {
  const excluded = new Set(removed);
  return files.filter((file) => !excluded.has(file));
}
