/** Finds the files of the continuous backup that a recovery may need. */
import type { ListedBackup } from "@ovnha/backup";
import { type ListedStream, listStreams, wasRolledBack } from "@ovnha/backup/internal";
import type { Site } from "@ovnha/cluster/core";
import type { SourceFacts } from "../facts.ts";
import { sharesAddress } from "../server.ts";
import type { Situation } from "../situation.ts";
import { addressesBeside } from "./source.ts";
import { isAheadOfMembers, readBackup } from "./spares.ts";

/** If `backups` was replaced with a keeper's emergency directory, `configuredBackups` is the one with the continuous backup. */
export type SearchedSite = Site & { readonly configuredBackups?: string | undefined };

/** How many files are read before the search ends. */
const FILES_MAX = 3;

/** Lists this site's files of one database, the most recent data first. A directory that cannot be read has none. */
export async function continuousFilesOf(site: SearchedSite, situation: Situation): Promise<ListedStream[]> {
  const { key, database, clusterId = "", lineage } = situation;
  const directory = site.configuredBackups ?? site.backups;
  const listed = directory === undefined ? [] : await listStreams(directory).catch(() => []);
  const all = listed.filter(({ state }) => state.database === database);
  const own = site.members.flatMap(({ addresses }) => addresses[key] ?? []);
  const found: ListedStream[] = [];
  for (const id of new Set(all.map(({ state }) => state.clusterId))) {
    const files = all.filter(({ state }) => state.clusterId === id);
    const isKnown = lineage.generations(clusterId).includes(id);
    const addresses = isKnown ? undefined : await addressesBeside(files[0]?.path ?? "", key);
    if (addresses !== undefined && !sharesAddress(addresses, own)) continue;
    found.push(...files.filter((file) => !wasRolledBack(file, files)).sort((a, b) => b.state.index - a.state.index));
  }
  return found;
}

/** Returns the files of the last cluster that was followed, if that is unrelated to the present one and no backup shows a later one. */
export function filesOfOtherCluster(
  files: readonly ListedStream[],
  backups: readonly ListedBackup[],
  { clusterId = "", lineage }: Situation,
): ListedStream[] {
  const last = files[0]?.state;
  if (last === undefined || lineage.generations(clusterId).includes(last.clusterId)) return [];
  const isOutdated = backups.some(
    ({ verified, manifest: { cluster, createdAt } }) =>
      verified !== undefined && cluster?.cid !== last.clusterId && Date.parse(createdAt) > last.currentMs,
  );
  return isOutdated ? [] : files.filter(({ state }) => state.clusterId === last.clusterId);
}

/** Returns the files of the site's cluster and its family that are more recent than every usable member file. */
export function filesAheadOfMembers(files: readonly ListedStream[], situation: Situation): ListedStream[] {
  const family = situation.lineage.generations(situation.clusterId ?? "");
  return files.filter(
    ({ state: { clusterId, index } }) =>
      family.includes(clusterId) && isAheadOfMembers(situation, family, clusterId, index),
  );
}

/** Returns the first intact file. If there is none, it returns the first damaged one, so that the plan can report it. */
export async function readFirstIntact(
  files: readonly ListedStream[],
  signal: AbortSignal | undefined,
): Promise<SourceFacts | undefined> {
  const passedOver: string[] = [];
  let damaged: SourceFacts | undefined;
  for (const file of files.slice(0, FILES_MAX)) {
    const source = await readBackup(file, signal);
    if (source?.problems.length === 0) return { ...source, passedOver };
    passedOver.push(`${file.path}: ${source?.problems[0] ?? "it cannot be read"}`);
    damaged ??= source;
  }
  return damaged;
}
