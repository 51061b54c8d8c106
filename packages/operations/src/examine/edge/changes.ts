/** Summarizes what has changed recently, from the members' logs and the continuous backup. */
import { open } from "node:fs/promises";
import { type ContinuousEntry, firstIndex, listStreams } from "@ovnha/backup/internal";
import { observe } from "@ovnha/cluster";
import type { Observation, RecentChanges } from "@ovnha/cluster/core";
import { DATABASE_OF, type Site } from "@ovnha/cluster/internal/core";
import {
  commentText,
  findMassDeletions,
  joinLogs,
  type LoggedTransaction,
  type MemberLog,
  type Reach,
  reachOf,
  readMemberLog,
  scanBytes,
  servingMembers,
  TAIL_BYTES,
} from "@ovnha/cluster/internal";
import { checkMount } from "../../memory/edge/mount.ts";
import type { Examination } from "./examination.ts";
import { within } from "./source.ts";

/** Older changes are not reported, in ms. */
const RECENT_MS = 86_400_000;
const SETTINGS_MAX = 100;
const CONTINUOUS_FILES_MAX = 20;
/** How long the changes of one database may take, and how much of that the backup directory gets. In ms. */
const PATIENCE_MS = { all: 15_000, backups: 3_000 };
/** No setting in a database causes these notices. */
const UPKEEP = /^(?:backup|offsite|drill|keeper|identity|plan|storage|directory|restart)-/;

type DatabaseChanges = Omit<RecentChanges, "chassisDeletions">;

const NOTHING: DatabaseChanges = { deletions: [], settings: [], searched: [] };

type Log = { readonly place: string; readonly transactions: readonly LoggedTransaction[] };

/**
 * Returns the mass deletions and the changed settings of the last 24 hours. It reads at most the last 8 MiB of one member's log
 * for each database, and as much of the continuous backup. It changes nothing, and leaves out what it cannot read.
 *
 * @throws ClusterError `INVALID_CONFIG`, or `ABORTED` by the signal.
 */
export async function recentChanges(
  site: Site,
  options: { readonly signal?: AbortSignal | undefined } = {},
): Promise<RecentChanges> {
  using reads = new DisposableStack();
  const stop = reads.adopt(new AbortController(), (controller) => controller.abort());
  const signal = AbortSignal.any([stop.signal, ...(options.signal ? [options.signal] : [])]);
  const observation = await observe(site, { extras: ["memory", "disk"], signal });
  return await readChanges(reachOf(site, signal), observation);
}

/** Of Southbound's rows, only the chassis are examined, because ovn-northd rewrites the others all the time. */
export async function readChanges(reach: Reach, observation: Observation): Promise<RecentChanges> {
  const read = (database: string): Promise<DatabaseChanges> => readDatabase(reach, observation, database);
  const [north, south] = await Promise.all([read(DATABASE_OF.nb), read(DATABASE_OF.sb)]);
  return {
    deletions: north.deletions,
    chassisDeletions: south.deletions,
    settings: [...north.settings, ...south.settings].sort((a, b) => b.atMs - a.atMs),
    searched: [...north.searched, ...south.searched],
  };
}

/** Returns whether an examination has found a fault that a changed setting could have caused. */
export function mayComeFromSetting({ verdict, notices }: Examination): boolean {
  const isFaulty = verdict.health !== "ok" && verdict.health !== "not-applicable";
  return isFaulty || notices.some(({ code, severity }) => severity !== "info" && !UPKEEP.test(code));
}

/** Returns the changes of one database. A diagnosis must not depend on them, so a failure or a delay yields none. */
async function readDatabase(reach: Reach, observation: Observation, database: string): Promise<DatabaseChanges> {
  if (!reach.targets.has(database)) return NOTHING;
  const work = summarize(reach, observation, database).catch(() => undefined);
  return (await within(PATIENCE_MS.all, work)) ?? NOTHING;
}

async function summarize(reach: Reach, observation: Observation, database: string): Promise<DatabaseChanges> {
  const sinceMs = observation.endedMs - RECENT_MS;
  const own = await readMemberLog(reach, observation, database);
  const logs: Log[] = own === undefined ? [] : [{ place: own.member, transactions: own.transactions }];
  const reachedMs = own?.transactions[0]?.atMs ?? Number.POSITIVE_INFINITY;
  // The end of the continuous backup has the same transactions as the end of a long log.
  if (own?.isCut !== true && reachedMs > sinceMs) {
    const work = readContinuous(reach, observation, database, sinceMs).catch(() => []);
    logs.push(...((await within(PATIENCE_MS.backups, work)) ?? []));
  }
  const log = joinLogs(logs.map(({ transactions }) => transactions)).filter(({ atMs }) => atMs >= sinceMs);
  return {
    deletions: await findMassDeletions(reach, observation, database, log),
    settings: log
      .filter(({ settings }) => settings.length > 0)
      .slice(-SETTINGS_MAX)
      .map(({ atMs, settings, comment }) => ({
        database,
        atMs,
        changes: settings,
        comment: comment && commentText(comment),
      }))
      .reverse(),
    searched: logs.map(({ place, transactions }) => ({
      database,
      place,
      sinceMs: transactions[0]?.atMs,
      isCut: own?.isCut === true && reachedMs > sinceMs,
      isCompacted: place === own?.member && isCompactedSince(own, sinceMs) && reachedMs > sinceMs,
    })),
  };
}

/** A cluster's first snapshot has replaced no transactions. It has index 1, unless a restore or a recovery wrote it. */
function isCompactedSince({ snapshot }: MemberLog, sinceMs: number): boolean {
  if (snapshot === undefined || snapshot.index <= 1) return false;
  const { index, dateMs } = snapshot;
  if (dateMs === undefined) return true;
  // A rebuild derives the index from the time, and keeps the earlier date of its source. No log grows as fast as that index.
  const isRebuilt = index >= firstIndex({ highestIndex: 0, atMs: dateMs });
  return !isRebuilt && dateMs >= sinceMs;
}

/** Reads the running cluster's files, the most recent first. A restore creates a new cluster, and may have undone a deletion. */
async function readContinuous(
  reach: Reach,
  observation: Observation,
  database: string,
  sinceMs: number,
): Promise<Log[]> {
  const { site, signal } = reach;
  if (site.backups === undefined) return [];
  await checkMount(site.backups, signal);
  const clusterIds = servingMembers(reach, observation, database).flatMap(({ server, disk }) => [
    ...(server?.ok === true && server.value !== undefined ? [server.value.cid] : []),
    ...(disk?.ok === true && disk.value.file !== undefined ? [disk.value.file.clusterId] : []),
  ]);
  const files = (await listStreams(site.backups))
    .filter((file) => file.database === database && file.endMs >= sinceMs && clusterIds.includes(file.clusterId))
    .slice(0, CONTINUOUS_FILES_MAX);
  const logs: Log[] = [];
  let bytesLeft = TAIL_BYTES;
  for (const file of files) {
    if (bytesLeft === 0) break;
    const bytes = await readLogPart(file, bytesLeft);
    bytesLeft -= bytes.length;
    logs.push({ place: file.path, transactions: await scanBytes(bytes, database, file.path) });
  }
  return logs;
}

/** Returns the end of a continuous file, without its snapshot. */
async function readLogPart({ path, state }: ContinuousEntry, bytesMax: number): Promise<Buffer> {
  await using file = await open(path, "r");
  const { size } = await file.stat();
  const length = Math.max(0, Math.min(bytesMax, size - state.snapshotBytes));
  const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, size - length);
  return buffer.subarray(0, bytesRead);
}
