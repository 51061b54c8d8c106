/** Finds the files of the continuous backup that a recovery may need. */
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import type { CatalogueEntry } from "@ovnha/backup";
import { type ContinuousEntry, isVerified, readStreamState, STREAM_DIRECTORY } from "@ovnha/backup/internal";
import { HERE } from "@ovnha/cluster/core";
import { schemaOf } from "@ovnha/dbfile/stream";
import type { SourceFacts } from "../facts.ts";
import type { Situation } from "../situation.ts";
import type { UnreadFile } from "../survey.ts";
import type { SearchedSite } from "./site-backups.ts";
import { isAheadOfMembers, readBackup } from "./spares.ts";

/** How many files are read before the search ends. */
const FILES_MAX = 3;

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

/** Returns the files of the last cluster that was followed, if that is unrelated to the present one and no backup shows a later one. */
export function filesOfOtherCluster(
  files: readonly ContinuousEntry[],
  backups: readonly CatalogueEntry[],
  { clusterId = "", lineage }: Situation,
): ContinuousEntry[] {
  const last = files[0]?.state;
  if (last === undefined || lineage.generations(clusterId).includes(last.clusterId)) return [];
  const isOutdated = backups.some(
    (backup) => isVerified(backup) && backup.clusterId !== last.clusterId && backup.endMs > last.currentMs,
  );
  return isOutdated ? [] : files.filter(({ state }) => state.clusterId === last.clusterId);
}

/** Returns the files of the site's cluster and its family that are more recent than every usable member file, or truncated. */
export function filesAheadOfMembers(files: readonly ContinuousEntry[], situation: Situation): ContinuousEntry[] {
  const family = situation.lineage.generations(situation.clusterId ?? "");
  return files.filter(
    ({ state: { clusterId, index }, problem }) =>
      family.includes(clusterId) &&
      isAheadOfMembers(situation, family, clusterId, problem === undefined ? index : Number.POSITIVE_INFINITY),
  );
}

/** Returns the first intact file. If there is none, it returns the first damaged one, so that the plan can report it. */
export async function readFirstIntact(
  files: readonly ContinuousEntry[],
  signal: AbortSignal | undefined,
): Promise<SourceFacts | undefined> {
  const passedOver: string[] = [];
  let damaged: SourceFacts | undefined;
  for (const file of files.slice(0, FILES_MAX)) {
    const source = await readBackup(file, signal);
    if (source?.problems.length === 0) {
      const others = files.slice(files.indexOf(file) + 1);
      const truncated = others.filter(({ problem, startMs }) => problem !== undefined && startMs > file.startMs);
      return { ...source, passedOver: [...passedOver, ...truncated.map(({ path, problem }) => `${path}: ${problem}`)] };
    }
    passedOver.push(`${file.path}: ${source?.problems[0] ?? "cannot read the file"}`);
    damaged ??= source;
  }
  return damaged;
}
