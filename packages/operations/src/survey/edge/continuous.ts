/** Finds the files of the continuous backup that a recovery may need. */
import { type ContinuousEntry, findUnreadableStream } from "@ovnha/backup/internal";
import { HERE } from "@ovnha/cluster/internal/core";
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
  const path = await findUnreadableStream(backups, database);
  return path === undefined ? [] : [{ database: key, at: HERE, path, plan: "" }];
}

/** Returns the files of the site's cluster and its family that are more recent than every usable member file, or truncated. */
export function filesAheadOfMembers(files: readonly ContinuousEntry[], situation: Situation): ContinuousEntry[] {
  const family = situation.lineage.upTo(situation.clusterId ?? "");
  return files.filter(
    ({ state: { clusterId = "", index }, problem }) =>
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
