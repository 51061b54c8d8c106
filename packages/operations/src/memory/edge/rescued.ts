/** Where a keeper puts its emergency copies if it cannot use the site's backup directory. */
import { join } from "node:path";
import { listBackups } from "@ovnha/backup";
import type { Site } from "@ovnha/cluster/core";

/** Returns the path of that directory, which may not exist. */
export function rescuedFolder(stateFolder: string): string {
  return join(stateFolder, "rescued");
}

/** Returns the site with that directory as its backup directory, if it has a newer verified backup than the site's own. */
export async function withRescuedBackups(site: Site, stateFolder: string | undefined): Promise<Site> {
  if (stateFolder === undefined) return site;
  const backups = rescuedFolder(stateFolder);
  const rescuedMs = await newestVerifiedMs(backups);
  if (rescuedMs === 0) return site;
  return site.backups === undefined || rescuedMs > (await newestVerifiedMs(site.backups)) ? { ...site, backups } : site;
}

/** Returns when the newest verified backup in a directory was taken, or 0 if there is none. */
async function newestVerifiedMs(folder: string): Promise<number> {
  const listed = await listBackups(folder).catch(() => undefined);
  const verified = (listed?.backups ?? []).filter((backup) => backup.verified !== undefined);
  return verified.reduce((newest, { manifest }) => Math.max(newest, Date.parse(manifest.createdAt)), 0);
}
