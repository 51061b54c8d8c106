/** Compares the running clusters with the site's backups, and remembers those that were confirmed. */
import { existsSync } from "node:fs";
import {
  describeDoubt,
  hasBucketKeys,
  type Identity,
  identifyCluster,
  readableEntries,
  SiteCatalogue,
  siteBucket,
} from "@ovnha/backup/internal";
import type { History, Observation } from "@ovnha/cluster/core";
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey, serverRowOf, type Site } from "@ovnha/cluster/internal/core";
import { type ClusterDoubt, findOffsiteAddress, reachOf, readGlobalRowId } from "@ovnha/cluster/internal";
import { z } from "zod";
import { placesOf } from "../../survey/edge/places.ts";
import { readRecords } from "../../survey/edge/records.ts";
import { Lineage } from "../../survey/lineage.ts";
import { acceptedClusters } from "../../survey/identity-records.ts";
import { isAheadOfLog } from "../../survey/rollback.ts";
import { checkMount } from "./mount.ts";
import { SiteMemory } from "./site-memory.ts";
import { readState, writeState } from "./state-files.ts";

export type IdentityOptions = {
  /** What this machine knows, including the observation. */
  readonly history: History;
  /** Where confirmed clusters are remembered. */
  readonly stateFolder: string | undefined;
  /** Reads the bucket only if the backup directory does not confirm the cluster, and does not look for the chart's bucket. */
  readonly isQuick?: boolean | undefined;
  /** The limit for reading the bucket, in ms. */
  readonly bucketMs?: number | undefined;
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  readonly signal?: AbortSignal | undefined;
};

type WorkingCluster = {
  readonly key: DatabaseKey;
  readonly database: string;
  readonly clusterId: string;
  readonly index: number | undefined;
};

const confirmationSchema = z.object({ clusterId: z.string(), stores: z.string(), isQuick: z.boolean() });

/** Returns the working clusters that this machine would take for the site's own. Any other one already raises a finding. */
export function presumedClusters({ databases }: Observation, history: History): WorkingCluster[] {
  return DATABASE_KEYS.flatMap((key) => {
    const database = DATABASE_NAMES[key];
    const knownId = history.databases[database]?.clusterId;
    const rows = (databases.find((seen) => seen.database === database)?.members ?? [])
      .flatMap((member) => serverRowOf(member) ?? [])
      .filter(({ connected, model, cid }) => connected && model === "clustered" && cid === (knownId ?? cid));
    const indexes = new Map(rows.map(({ cid = "", index }) => [cid, index]));
    return [...indexes].map(([clusterId, index]) => ({ key, database, clusterId, index }));
  });
}

/**
 * Returns those of {@link presumedClusters} that may not continue the data in the site's backups. A confirmed cluster is not
 * compared again, so a healthy site costs no request. @throws if a cluster or the backup disk does not answer
 */
export async function findClusterDoubts(
  site: Site,
  observation: Observation,
  options: IdentityOptions,
): Promise<ClusterDoubt[]> {
  const { history, stateFolder, isQuick = false, signal } = options;
  const stores = JSON.stringify([site.backups, site.offsite]);
  const open: WorkingCluster[] = [];
  for (const cluster of presumedClusters(observation, history)) {
    const saved =
      stateFolder === undefined ? undefined : await readState(stateFolder, fileOf(cluster), confirmationSchema);
    const isConfirmed =
      saved?.clusterId === cluster.clusterId && saved.stores === stores && (isQuick || !saved.isQuick);
    if (!isConfirmed) open.push(cluster);
  }
  if (open.length === 0) return [];
  if (site.backups !== undefined) await checkMount(site.backups, signal);
  // The chart's own pods have its settings in their site file, and may not read its Deployment.
  const hasBackupsHere = site.backups !== undefined && existsSync(site.backups);
  const offsite = isQuick || hasBackupsHere ? site.offsite : await findOffsiteAddress(site, signal);
  if (offsite === undefined && site.backups === undefined) return [];

  const doubts = open.map(async (cluster): Promise<ClusterDoubt[]> => {
    const { database, clusterId } = cluster;
    const identity = await identify(site, offsite, cluster, observation, options);
    const { answer, original, unread } = identity;
    if (answer !== "yes") {
      // An earlier quick confirmation no longer holds.
      if (stateFolder !== undefined) await writeState(stateFolder, fileOf(cluster), {}).catch(() => {});
      const lacksKeys = identity.evidence === "unread" && !hasBucketKeys(offsite, options.env);
      return [
        {
          database,
          clusterId,
          answer,
          reason: describeDoubt(identity),
          originalId: original?.clusterId,
          isUnread: unread !== undefined,
          lacksKeys,
        },
      ];
    }
    const rollback = await findRollback(site, cluster, observation, history);
    if (rollback !== undefined) return [rollback];
    // Without the bucket, the confirmation is only as good as a quick one.
    const confirmation = { clusterId, stores, isQuick: isQuick || unread !== undefined };
    if (stateFolder !== undefined) await writeState(stateFolder, fileOf(cluster), confirmation).catch(() => {});
    return [];
  });
  return (await Promise.all(doubts)).flat();
}

async function identify(
  site: Site,
  offsite: string | undefined,
  cluster: WorkingCluster,
  observation: Observation,
  { stateFolder, isQuick, bucketMs, env, signal = new AbortController().signal }: IdentityOptions,
): Promise<Identity> {
  const { key, database, clusterId } = cluster;
  const isSiteCluster = async (): Promise<true | undefined> => {
    const here = stateFolder === undefined ? [] : (await new SiteMemory(site, stateFolder).recall()).accepted;
    if ([...here, ...acceptedClusters(observation)].includes(clusterId)) return true;
    return new Lineage(await readRecords(placesOf(site, undefined, signal)), key).wasChosen(clusterId) || undefined;
  };
  const globalRow = await readGlobalRowId(reachOf(site, signal, [database]), observation, database, clusterId);
  const directories = site.backups === undefined ? [] : [site.backups];
  return await identifyCluster(
    { ...cluster, globalRow },
    { site, directories, openBucket: siteBucket(offsite, env), isSiteCluster, isThorough: !isQuick, bucketMs, signal },
  );
}

/** Compares the leader's log with the backup directory. */
async function findRollback(
  { backups }: Site,
  { database, clusterId }: WorkingCluster,
  { databases, startedMs }: Observation,
  history: History,
): Promise<ClusterDoubt | undefined> {
  const rows = databases.find((seen) => seen.database === database)?.members.map(serverRowOf) ?? [];
  const index = rows.find((row) => row?.leader === true && row.cid === clusterId)?.index;
  const { acceptedMs, committed } = history.databases[database] ?? {};
  // A machine that has seen the log being cut reports `content-lost`.
  if (backups === undefined || index === undefined || committed?.cutTo !== undefined) return undefined;
  const entries = await readableEntries([backups], database);
  const backup = new SiteCatalogue(entries, {}, startedMs).furthest(clusterId, startedMs);
  if (backup === undefined || !isAheadOfLog(backup, index, acceptedMs)) return undefined;
  const reason = `has lost writes: its log ends at entry ${index}, but the backup ${backup.path} reaches entry ${backup.index}`;
  return { database, clusterId, answer: "unknown", reason, isUnread: false };
}

function fileOf({ key }: WorkingCluster): string {
  return `confirmed-${key}`;
}
