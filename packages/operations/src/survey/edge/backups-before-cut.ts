/** Finds the backups with log entries that a working cluster has lost. */
import type { CatalogueEntry } from "@ovnha/backup";
import { backupsBefore, rollbackOf } from "../lost-entries.ts";
import type { Situation } from "../situation.ts";
import { type SearchedSite, siteCatalogue } from "./site-backups.ts";

/** Returns the full backup or continuous file with the most such entries. One from after the cut has others with the same index. */
export async function backupsBeforeCut(site: SearchedSite, situation: Situation): Promise<CatalogueEntry[]> {
  const rollback = rollbackOf(situation);
  if (rollback === undefined) return [];
  const own = (await siteCatalogue(site, situation)).history().filter((one) => one.clusterId === situation.clusterId);
  return backupsBefore(own, rollback.intactMs)
    .filter(({ index = 0 }) => index > rollback.cutTo)
    .slice(0, 1);
}
