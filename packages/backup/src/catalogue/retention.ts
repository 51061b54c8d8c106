/**
 * Ranks the files of a continuous backup for `planDeletions`. `files` are always those of one site and one database in one store,
 * the newest first.
 */
import type { RetentionPolicy } from "../store/retention-policy.ts";
import { checkContinuity } from "./continuity.ts";
import { uncoveredPeriods } from "./coverage.ts";
import { type ContinuousEntry, countedRowsOf } from "./entry.ts";
import { siteEntries } from "./ownership.ts";
import type { Period } from "./periods.ts";

/**
 * A file is short if a restart or a disconnection ended it within `durationMs`. Up to `share` of all files may be short without
 * being deleted first, because a few of them often hold the minutes around an incident.
 */
const SHORT = { durationMs: 3_600_000, share: 0.25, filesMax: 200 };

/** How long history counts as recent. This leaves a weekend to notice that a restore chose the wrong moment. */
const RECENT_MS = 3 * 86_400_000;
/** A recent file with changes that has lasted this long is not the product of a crash loop. */
const CRASH_LOOP_MS = 5 * 60_000;

/**
 * Returns the files that a policy does not keep. Besides the essential files, it always keeps the most recent earlier history,
 * so that a limit which is too small for the database does not leave a lone snapshot.
 *
 * The files of a recently replaced cluster are neither counted nor deleted, because the next attempt at the restore may need any of them.
 */
export function expiredEntries(
  all: readonly ContinuousEntry[],
  policy: RetentionPolicy,
  nowMs: number,
): ContinuousEntry[] {
  const { bytesMax, ageMsMax = Number.POSITIVE_INFINITY } = policy;
  const files = without(all, recentlyReplaced(all).flat());
  const earlier = files.slice(1).filter((file) => !isRedundant(file, files));
  const kept = new Set([...essentialFiles(all), earlier[0], earlier.find((file) => !isShort(file))]);

  const tooOld = files.filter((file) => !kept.has(file) && file.endMs < nowMs - ageMsMax);
  const tooMany = shortFiles(without(files, tooOld), kept).slice(0, -SHORT.filesMax);
  const left = without(files, [...tooOld, ...tooMany]);
  return [...tooOld.toReversed(), ...tooMany, ...leastValuable(left, kept, totalBytes(left) - bytesMax)];
}

/** Chooses among the files that `mayDelete` accepts, until they add up to `missingBytes` or only essential files are left. */
export function entriesToFree(
  files: readonly ContinuousEntry[],
  missingBytes: number,
  mayDelete: (file: ContinuousEntry) => boolean = () => true,
): ContinuousEntry[] {
  const kept = new Set([...essentialFiles(files), ...files.filter((file) => !mayDelete(file))]);
  return leastValuable(files, kept, missingBytes);
}

/** Returns the periods that can no longer be restored after a file was deleted. `entries` may still include that file. */
export function lostPeriods(deleted: ContinuousEntry, entries: readonly ContinuousEntry[]): Period[] {
  const others = siteEntries(entries, { site: deleted.state }).filter(({ path }) => path !== deleted.path);
  return uncoveredPeriods(deleted.covered, others);
}

/** Returns the size of the files together. */
export function totalBytes(files: readonly ContinuousEntry[]): number {
  return files.reduce((sum, { state }) => sum + state.syncedBytes, 0);
}

/**
 * Returns the files that are never deleted: the newest; the one with the highest log index, in case the clock was wrong; and the
 * last file of the previous cluster and of each recently replaced one, which has the rows from before a restore; and those around a loss.
 */
function essentialFiles(files: readonly ContinuousEntry[]): (ContinuousEntry | undefined)[] {
  const [newest] = files;
  const ofCluster = files.filter(({ clusterId }) => clusterId === newest?.clusterId);
  const [highest] = ofCluster.toSorted((a, b) => (b.index ?? 0) - (a.index ?? 0));
  const replaced = recentlyReplaced(files).map(([last]) => last);
  return [newest, highest, without(files, ofCluster)[0], ...replaced, ...aroundLoss(ofCluster)];
}

/** Returns the last file with data that the newest snapshot does not continue, and the file after it, which shows that loss. */
function aroundLoss(files: readonly ContinuousEntry[]): ContinuousEntry[] {
  const [newest] = files;
  if (newest === undefined) return [];
  const { database, clusterId, globalRow, endMs: atMs } = newest;
  const served = { database, clusterId, globalRow, atMs, counted: countedRowsOf(newest) };
  const continuity = checkContinuity({ served, backups: files });
  const at = continuity.answer === "no" ? files.findIndex(({ path }) => path === continuity.backup.path) : -1;
  return at < 1 ? [] : files.slice(at - 1, at + 1);
}

/** Returns the files of each cluster that a restore, a rebuild or an undo has recently replaced. After an undo, a cluster can occur twice. */
function recentlyReplaced(files: readonly ContinuousEntry[]): ContinuousEntry[][] {
  const runs: ContinuousEntry[][] = [];
  for (const file of files) {
    const run = runs.at(-1);
    if (run !== undefined && run[0]?.clusterId === file.clusterId) run.push(file);
    else runs.push([file]);
  }
  return runs.slice(1).filter((run) => run.some((file) => isRecent(file, files)));
}

/** Chooses files until they add up to `bytes`: redundant snapshots, then an excess of short files, and then the oldest. */
function leastValuable(
  files: readonly ContinuousEntry[],
  kept: ReadonlySet<ContinuousEntry | undefined>,
  bytes: number,
): ContinuousEntry[] {
  const redundant = files.filter((file) => !kept.has(file) && isRedundant(file, files));
  const others = without(files, redundant);
  const quota = Math.max(1, Math.floor(others.length * SHORT.share));
  const isRecentHistory = (file: ContinuousEntry): boolean =>
    isRecent(file, files) && hasChanges(file) && durationMsOf(file) >= CRASH_LOOP_MS;
  const excess = shortFiles(others, kept)
    .filter((file) => !isRecentHistory(file))
    .slice(0, -quota);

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

/** Returns the short files that may be deleted, the least valuable first. Recent files come last. */
function shortFiles(
  files: readonly ContinuousEntry[],
  kept: ReadonlySet<ContinuousEntry | undefined>,
): ContinuousEntry[] {
  const short = shortestFirst(files.filter((file) => isShort(file) && !kept.has(file)));
  return short.sort((a, b) => Number(isRecent(a, files)) - Number(isRecent(b, files)));
}

/** Measures from the end of the newest file, so that history does not age during an outage. */
function isRecent(file: ContinuousEntry, [newest = file]: readonly ContinuousEntry[]): boolean {
  return file.endMs > newest.endMs - RECENT_MS;
}

/** Returns whether a file has only a snapshot of the rows with which an earlier file ends. Only a log index can show that. */
function isRedundant(file: ContinuousEntry, files: readonly ContinuousEntry[]): boolean {
  const endsAlike = ({ clusterId, index }: ContinuousEntry): boolean =>
    clusterId === file.clusterId && index !== undefined && index === file.index;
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
