/** Finds the files of the continuous backup that a recovery may need. */
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import type { ListedBackup } from "@ovnha/backup";
import {
  type ListedStream,
  listStreams,
  readStreamState,
  STREAM_DIRECTORY,
  wasRolledBack,
} from "@ovnha/backup/internal";
import { HERE, type Site } from "@ovnha/cluster/core";
import { schemaOf } from "@ovnha/dbfile/stream";
import type { SourceFacts } from "../facts.ts";
import { sharesAddress } from "../server.ts";
import type { Situation } from "../situation.ts";
import type { UnreadFile } from "../survey.ts";
import { addressesBeside } from "./source.ts";
import { isAheadOfMembers, readBackup } from "./spares.ts";

/** If `backups` was replaced with a keeper's emergency directory, `configuredBackups` is the one with the continuous backup. */
export type SearchedSite = Site & { readonly configuredBackups?: string | undefined };

/** How many files are read before the search ends. */
const FILES_MAX = 3;
/** Allows for the clocks of two machines that write to one backup directory. */
const CLOCK_SLACK_MS = 60_000;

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

/**
 * Returns the directory or its newest file if that cannot be opened, so that a plan does not fall back to older data without
 * saying so. Damage further inside a file is reported by `readFirstIntact`.
 */
export async function unreadContinuousFiles(
  site: SearchedSite,
  { key, database }: Pick<Situation, "key" | "database">,
): Promise<UnreadFile[]> {
  const backups = site.configuredBackups ?? site.backups;
  if (backups === undefined) return [];
  const unread = (path: string): UnreadFile[] => [{ database: key, at: HERE, path, plan: "" }];
  const directory = join(backups, STREAM_DIRECTORY);
  if ((await stat(directory).catch(() => undefined))?.isDirectory() !== true) return [];
  const names = await readdir(directory).catch(() => undefined);
  if (names === undefined) return unread(directory);
  const newest = names.sort().findLast((name) => name.startsWith(`${database}-`) && name.endsWith(".db"));
  if (newest === undefined) return [];
  const path = join(directory, newest);
  const hasSchema = (await schemaOf(path).catch(() => undefined)) !== undefined;
  return hasSchema && (await readStreamState(path)) !== undefined ? [] : unread(path);
}

/** Leaves out the backups of a history that the cluster has abandoned, as it does when all disks are restored from snapshots. */
export function withoutRolledBack(backups: readonly ListedBackup[], files: readonly ListedStream[]): ListedBackup[] {
  return backups.filter(
    ({ manifest: { cluster, createdAt } }) =>
      !files.some(
        ({ state }) =>
          state.clusterId === cluster?.cid &&
          state.currentMs > Date.parse(createdAt) + CLOCK_SLACK_MS &&
          state.index < (cluster.index ?? 0),
      ),
  );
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
    passedOver.push(`${file.path}: ${source?.problems[0] ?? "cannot read the file"}`);
    damaged ??= source;
  }
  return damaged;
}
