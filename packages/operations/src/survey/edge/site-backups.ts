/** Reads the catalogue of a site's backups. Every operation that looks for a backup starts here. */
import {
  backupDirectoryOf,
  type BackupStore,
  type Continuity,
  directoryStore,
  readClusterNotes,
  readContinuity,
  readStores,
  SiteCatalogue,
} from "@ovnha/backup/internal";
import { type DatabaseKey, HERE, type Site } from "@ovnha/cluster/internal/core";
import { clientRows } from "../client-rows.ts";
import { clustersOf } from "../clusters.ts";
import { checkedLeader, type Situation } from "../situation.ts";
import type { ClusterBackups } from "../survey.ts";
import type { OffsiteBackups } from "./offsite-backups.ts";

export type SearchedSite = Site & {
  /** The directory of the site file, if `backups` was replaced with another, such as a keeper's emergency directory. */
  readonly configuredBackups?: string | undefined;
  /** Why the Helm chart's backups could not be copied to this machine. */
  readonly backupFailure?: string | undefined;
  /** Set if a survey may download from the off-site copy. */
  readonly bucket?: OffsiteBackups | undefined;
};

/** Returns the directories in which a site's backups are looked for. */
export function backupDirectories({ backups, configuredBackups, bucket }: SearchedSite): string[] {
  return [...new Set([configuredBackups, backups, bucket?.directory])].filter((directory) => directory !== undefined);
}

/** Returns the clusters whose acceptance is noted in the backup directory. The members lose theirs when their disks are replaced. */
export async function acceptedInBackups({ backups, configuredBackups }: SearchedSite): Promise<string[]> {
  const notes = await readClusterNotes(configuredBackups ?? backups);
  return notes.flatMap(({ clusterId, isAccepted }) => (isAccepted === true ? clusterId : []));
}

/** Returns the election timers that a keeper has noted there, in ms, by cluster ID. */
export async function timersInBackups({ backups, configuredBackups }: SearchedSite): Promise<Record<string, number>> {
  const notes = await readClusterNotes(configuredBackups ?? backups);
  return Object.fromEntries(notes.flatMap(({ clusterId, electionTimerMs: ms }) => (ms ? [[clusterId, ms]] : [])));
}

/**
 * Returns the catalogue of a database, with what the site's records say. It has the backups in the site's directories, beside the
 * sources of a restore, in the directories `others`, and in `stores`.
 */
export async function siteCatalogue(
  site: SearchedSite,
  situation: Situation,
  others: readonly string[] = [],
  stores: readonly BackupStore[] = [],
): Promise<SiteCatalogue> {
  const { database, clusterId, lineage, servers, options } = situation;
  const ofSources = (options.hosts?.sources ?? []).flatMap(({ at, cid, path, cutFrom = path }) =>
    at === HERE && cid !== undefined ? backupDirectoryOf(cutFrom) : [],
  );
  const directories = directoryStore([...backupDirectories(site), ...ofSources, ...others]);
  const { entries, elsewhere } = await readStores([directories, ...stores], database, site);
  const own = clusterId === undefined ? undefined : lineage.generations(clusterId);
  const present = [...clustersOf(servers).keys()];
  const accepted = [
    ...(options.accepted ?? []),
    ...Object.values(options.expected?.clusterIds ?? {}),
    ...present.filter((id) => lineage.wasChosen(id)),
  ];
  const records = { own, accepted, elsewhere: elsewhere.filter((id = "") => !own?.includes(id)) };
  // The backups of a present cluster are not downloaded, but they can show that it was accepted.
  const listed = site.bucket?.listed.filter(({ clusterId: id = "" }) => present.includes(id));
  return new SiteCatalogue(entries, records, Date.now(), listed);
}

/** Summarizes the backups of each cluster that this site may have had. `observedMs`: when the members were observed. */
export function clusterBackupsIn(catalogue: SiteCatalogue, key: DatabaseKey, observedMs: number): ClusterBackups[] {
  return catalogue.clustersHere().flatMap(({ clusterId, globalRow, path, firstMs, lastMs, rows, evidence }) => {
    if (clusterId === undefined || path === undefined) return [];
    const recent = catalogue.recent(clusterId, observedMs);
    const countedAt = Math.max(...recent.map(({ manifest }) => manifest?.cluster?.index ?? 0));
    return {
      clusterId,
      globalRow,
      path,
      firstMs,
      lastMs,
      servedMs: evidence.lastMs,
      confirmedMs: evidence.confirmedMs,
      isOnlyFirst: evidence.isOnlyFirst,
      isRejected: evidence.isRejected,
      beganWithRows: evidence.beganWithRows,
      recent,
      hasUncountedWrites: recent.some(({ state }) => (state?.index ?? 0) > countedAt),
      clientRows: rows && clientRows(key, rows),
      totalRows: rows && Object.values(rows).reduce((sum, count) => sum + count, 0),
    };
  });
}

/**
 * Returns whether a working database continues its backups. The choice compares a cluster with the other clusters' data.
 * `isOutage`: another database needs a repair, which must not wait for the bucket.
 */
export async function continuityOf(
  site: SearchedSite,
  situation: Situation,
  isOutage: boolean,
  signal: AbortSignal | undefined,
): Promise<Continuity> {
  const { database, options } = situation;
  const clusterId = checkedLeader(situation)?.clusterId;
  const { acceptedMs } = options.history?.databases[database] ?? {};
  const openBucket = isOutage ? undefined : site.bucket?.openForComparison;
  return await readContinuity(
    { database, clusterId, isChosen: clusterId !== undefined && !isUnapprovedCopy(situation, clusterId) },
    { servers: site, site, directories: backupDirectories(site), openBucket, acceptedMs, signal },
  );
}

/**
 * Returns whether somebody has made a cluster by hand from the site's own data, and nobody has accepted it. The choice takes it for
 * the successor of that data without looking at its rows. For example, an operator rebuilds a cluster from a file that was emptied.
 */
function isUnapprovedCopy({ key, lineage, options }: Situation, clusterId: string): boolean {
  if (lineage.wasChosen(clusterId) || options.accepted?.includes(clusterId) === true) return false;
  const { globalRow } = options.clusters?.[key]?.[clusterId] ?? {};
  const backups = options.clusterBackups?.[key] ?? [];
  return globalRow !== undefined && backups.some((one) => one.clusterId !== clusterId && one.globalRow === globalRow);
}

/** Returns whether a database has a leader, or a running standalone server. */
export function isServing({ leader, servers }: Situation): boolean {
  return leader !== undefined || servers.some(({ view }) => view.row?.model === "standalone");
}
