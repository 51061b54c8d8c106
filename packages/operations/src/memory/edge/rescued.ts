/** Where a keeper puts its emergency copies if it cannot use the site's backup directory. */
import { stat } from "node:fs/promises";
import { join } from "node:path";
import type { Site } from "@ovnha/cluster/core";

/** Returns the path of that directory, which may not exist. */
export function rescuedFolder(stateFolder: string): string {
  return join(stateFolder, "rescued");
}

/** Returns the site with that directory as its backup directory, if the site has none and a keeper has made a copy. */
export async function withRescuedBackups(site: Site, stateFolder: string | undefined): Promise<Site> {
  if (site.backups !== undefined || stateFolder === undefined) return site;
  const backups = rescuedFolder(stateFolder);
  const found = await stat(backups).catch(() => undefined);
  return found?.isDirectory() === true ? { ...site, backups } : site;
}
