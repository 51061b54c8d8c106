/** Reads the backups that a new one is compared with. */
import type { Manifest } from "../../store/manifest.ts";
import { isVerified, manifestEntry } from "../entry.ts";
import { listBackups } from "./list.ts";

/** Returns the manifests of the verified backups in a directory or an archive. @throws BackupError like {@link listBackups} */
export async function verifiedManifests(directory: string): Promise<Manifest[]> {
  const entries = (await listBackups(directory)).backups.map(manifestEntry);
  return entries.filter(isVerified).map(({ manifest }) => manifest);
}
