/** Reads the backups that a new one is compared with. */
import { isVerified, type ManifestEntry, manifestEntry } from "../entry.ts";
import { listBackups } from "./list.ts";

/** Returns the verified backups in a directory or an archive. @throws BackupError like {@link listBackups} */
export async function verifiedBackups(directory: string): Promise<ManifestEntry[]> {
  const entries = (await listBackups(directory)).backups.map(manifestEntry);
  return entries.filter(isVerified);
}
