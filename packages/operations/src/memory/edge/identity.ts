/** Compares the running clusters with the site's backups, and remembers those that were confirmed. */
import { existsSync } from "node:fs";
import {
  clientRowsIn,
  describeDoubt,
  hasBucketKeys,
  hasNamedRowsOf,
  type Identity,
  identifyCluster,
  readContinuity,
  readFromServers,
  type ServedData,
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
 * Returns the working databases that may not continue the data in the site's backups. A cluster is identified only once, so a
 * healthy site costs no request to the bucket. @throws if a cluster or the backup disk does not answer
 */
export async function findClusterDoubts(
  site: Site,
  observation: Observation,
  options: IdentityOptions,
): Promise<ClusterDoubt[]> {
  const { history, stateFolder, isQuick = false, signal } = options;
  const stores = JSON.stringify([site.backups, site.offsite]);
  const clusters = presumedClusters(observation, history);
  const open: WorkingCluster[] = [];
  for (const cluster of clusters) {
    const saved =
      stateFolder === undefined ? undefined : await readState(stateFolder, fileOf(cluster), confirmationSchema);
    const isConfirmed =
      saved?.clusterId === cluster.clusterId && saved.stores === stores && (isQuick || !saved.isQuick);
    if (!isConfirmed) open.push(cluster);
  }
  if (open.length === 0 && isQuick) return [];
  if (site.backups !== undefined) await checkMount(site.backups, signal);
  // The chart's own pods have its settings in their site file, and may not read its Deployment.
  const hasBackupsHere = site.backups !== undefined && existsSync(site.backups);
  const offsite = isQuick || hasBackupsHere ? site.offsite : await findOffsiteAddress(site, signal);
  if (offsite === undefined && site.backups === undefined) return [];

  const remember = async (cluster: WorkingCluster, confirmation: object): Promise<void> => {
    if (stateFolder !== undefined) await writeState(stateFolder, fileOf(cluster), confirmation).catch(() => {});
  };
  const ofClusters = (isQuick ? open : clusters).map(async (cluster): Promise<ClusterDoubt | undefined> => {
    const identity = open.includes(cluster) ? await identify(site, offsite, cluster, observation, options) : undefined;
    // A cluster that was confirmed earlier has passed this check against the other clusters' backups.
    const isChosen = identity === undefined || identity.evidence === "accepted";
    const doubt =
      identity === undefined || identity.answer === "yes"
        ? await findLoss(site, offsite, { ...cluster, isChosen }, options)
        : await doubtOf(site, offsite, cluster, identity, options);
    // An earlier confirmation no longer holds. Without the bucket, a new one is only as good as a quick one.
    if (doubt !== undefined) await remember(cluster, {});
    else if (identity !== undefined)
      await remember(cluster, {
        clusterId: cluster.clusterId,
        stores,
        isQuick: isQuick || identity.unread !== undefined,
      });
    return doubt;
  });
  const ofStandalones = standaloneDatabases(observation).map((database) =>
    findLoss(site, offsite, { database, clusterId: undefined }, options),
  );
  return (await Promise.all([...ofClusters, ...ofStandalones])).filter((doubt) => doubt !== undefined);
}

function standaloneDatabases({ databases }: Observation): string[] {
  return DATABASE_KEYS.map((key) => DATABASE_NAMES[key]).filter((database) =>
    databases
      .find((seen) => seen.database === database)
      ?.members.some((member) => serverRowOf(member)?.model === "standalone"),
  );
}

async function doubtOf(
  site: Site,
  offsite: string | undefined,
  cluster: WorkingCluster,
  identity: Identity,
  { env, signal }: IdentityOptions,
): Promise<ClusterDoubt> {
  const { database, clusterId } = cluster;
  return {
    database,
    clusterId,
    answer: identity.answer === "no" ? "no" : "unknown",
    reason: `${await emptinessOf(site, cluster, identity, signal)}${describeDoubt(identity)}`,
    originalId: identity.original?.clusterId,
    hasBucket: offsite !== undefined,
    isUnread: identity.unread !== undefined,
    lacksKeys: identity.evidence === "unread" && !hasBucketKeys(offsite, env),
  };
}

/** Returns the start of a doubt's reason if an empty Northbound has replaced one with rows. */
async function emptinessOf(
  site: Site,
  { key, database, clusterId }: WorkingCluster,
  { answer, original }: Identity,
  signal: AbortSignal | undefined,
): Promise<string> {
  const before = key === "nb" && answer === "no" && original?.counted ? clientRowsIn(original.counted) : 0;
  if (before === 0) return "";
  const request = { database, clusterId, transactions: [], countsRows: true, site, signal };
  const { counted } = (await readFromServers(site, request)) ?? {};
  return counted && clientRowsIn(counted) === 0 ? `is empty (0 rows, down from ${before}), and ` : "";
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
    {
      site,
      directories,
      openBucket: siteBucket(offsite, env),
      isSiteCluster,
      isThorough: !isQuick,
      bucketMs,
      signal,
      hasNamedRowsOf: (path) => hasNamedRowsOf(path, site, cluster, signal),
    },
  );
}

/** Applies the continuity check to a database whose cluster is the site's. */
async function findLoss(
  site: Site,
  offsite: string | undefined,
  { database, clusterId, isChosen }: Pick<ServedData, "database" | "clusterId" | "isChosen">,
  { history, isQuick, env, signal }: IdentityOptions,
): Promise<ClusterDoubt | undefined> {
  const continuity = await readContinuity(
    { database, clusterId, isChosen },
    {
      servers: site,
      site,
      directories: site.backups === undefined ? [] : [site.backups],
      openBucket: isQuick === true ? undefined : siteBucket(offsite, env),
      acceptedMs: history.databases[database]?.acceptedMs,
      signal,
    },
  );
  if (continuity.answer !== "no") return undefined;
  const { reason, backup, kind, drops } = continuity;
  const deletedRows = kind === "emptied" ? Math.max(0, ...drops.map(({ before, now }) => before - now)) : undefined;
  return { database, clusterId, answer: "no", reason, backupPath: backup.path, deletedRows, isUnread: false };
}

function fileOf({ key }: WorkingCluster): string {
  return `confirmed-${key}`;
}
