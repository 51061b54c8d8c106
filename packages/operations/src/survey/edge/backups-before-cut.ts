/** Finds the backups with log entries that a working cluster has lost. */
import type { CatalogueEntry } from "@ovnha/backup";
import type { Situation } from "../situation.ts";
import { type SearchedSite, siteCatalogue } from "./site-backups.ts";

/** Returns the newest backup that has such entries. One from after the cut has others with the same index. */
export async function backupsBeforeCut(site: SearchedSite, situation: Situation): Promise<CatalogueEntry[]> {
  const { options, database, leader, servers } = situation;
  const { cutTo, atMs = 0 } = options.history?.databases[database]?.committed ?? {};
  if (cutTo === undefined || leader === undefined) return [];
  const untilMs = Math.max(atMs, ...servers.map(({ disk }) => disk?.copy?.madeMs ?? 0));
  const earlier = (await siteCatalogue(site, situation)).fullBefore(untilMs);
  return earlier.filter(({ clusterId, index = 0 }) => clusterId === situation.clusterId && index > cutTo).slice(0, 1);
}
