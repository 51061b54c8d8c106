/** Where a keeper puts its emergency copies if it cannot use the site's backup directory. */
import { join } from "node:path";
import { hasManifest, readableEntries, SiteCatalogue } from "@ovnha/backup/internal";
import { DATABASE_NAMES, databasesOf, type Site } from "@ovnha/cluster/internal/core";
import type { SearchedSite } from "../../survey/edge/site-backups.ts";

/** Returns the path of that directory, which may not exist. */
export function rescuedFolder(stateFolder: string): string {
  return join(stateFolder, "rescued");
}

/** Returns the site with the keeper's directory of emergency backups as its `backups`, if those are newer than the site's own. */
export async function withRescuedBackups(site: Site, stateFolder: string | undefined): Promise<Site> {
  if (stateFolder === undefined) return site;
  const backups = rescuedFolder(stateFolder);
  const rescuedMs = await newestVerifiedMs(site, backups);
  if (rescuedMs === 0) return site;
  const searched: SearchedSite = { configuredBackups: site.backups, ...site, backups };
  return site.backups === undefined || rescuedMs > (await newestVerifiedMs(site, site.backups)) ? searched : site;
}

/** Returns the latest time up to which a directory has a verified backup of every database, or 0 if one has none. */
async function newestVerifiedMs(site: Site, folder: string): Promise<number> {
  const times: number[] = [];
  for (const key of databasesOf(site)) {
    const catalogue = new SiteCatalogue(await readableEntries([folder], DATABASE_NAMES[key]), {}, Date.now());
    times.push(catalogue.verified().find(hasManifest)?.endMs ?? 0);
  }
  return times.length === 0 ? 0 : Math.min(...times);
}
