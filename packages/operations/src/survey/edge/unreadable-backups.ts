/** Tells backups that could not be read from backups that do not exist. A catalogue lists neither. */
import { opendir } from "node:fs/promises";
import type { SearchedSite } from "./site-backups.ts";

/** Returns why the site's backups could not be searched, or undefined if they were. */
export async function whyBackupsUnread(site: SearchedSite): Promise<string | undefined> {
  const directory = site.configuredBackups ?? site.backups;
  if (site.backupFailure !== undefined || directory === undefined) return site.backupFailure;
  try {
    await (await opendir(directory)).close();
    return undefined;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return code === "ENOENT" ? `${directory} does not exist on this machine` : message;
  }
}
