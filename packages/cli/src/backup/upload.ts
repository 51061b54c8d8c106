/** Copies the periodic backups to the site's bucket. */
import { resolve } from "node:path";
import { BackupError, openBucket, uploadBackups } from "@ovnha/backup";
import { adoptBackups, recordUploadError } from "@ovnha/backup/internal";
import { findSite, readSite, type Site } from "@ovnha/cluster";
import type { Terminal } from "../terminal/terminal.ts";

/** `uploaded` has the addresses of the new copies. */
export type Upload = { readonly address: string; readonly uploaded: readonly string[]; readonly error?: string };

/** Returns the address to which a directory is copied. Another directory than the site's own may hold anything, so it has none. */
function offsiteOf(site: Site | undefined, directory: string): string | undefined {
  return resolve(site?.backups ?? directory) === resolve(directory) ? site?.offsite : undefined;
}

/** Like {@link offsiteOf}, but reads the site file. An invalid one is ignored, so that a named directory stays usable. */
export async function bucketOf(
  directory: string,
  sitePath: string | undefined,
  { environment }: Terminal,
): Promise<string | undefined> {
  const reading = sitePath === undefined ? findSite(environment) : readSite(sitePath);
  return offsiteOf(await reading.catch(() => undefined), directory);
}

/** Uploads the backups that the bucket lacks, if the directory has one. A failure is returned, because it loses no backup. */
export async function upload(
  site: Site | undefined,
  from: string,
  terminal: Terminal,
  adopts: boolean = false,
): Promise<Upload | undefined> {
  const { environment: env, progress, signal } = terminal;
  const address = offsiteOf(site, from);
  if (address === undefined) return undefined;
  progress.setWork?.(`uploading to ${address}`);
  try {
    const bucket = openBucket(address, { env });
    const { uploaded, readError } = await uploadBackups(bucket, { from, signal });
    if (adopts) await adoptBackups(bucket, { from, site, signal });
    if (readError === undefined) return { address, uploaded };
    return { address, uploaded, error: `the backup was uploaded, but could not be read back: ${readError}` };
  } catch (error) {
    if (!(error instanceof BackupError) || signal.aborted) throw error;
    await recordUploadError(from, address, error.message).catch(() => {});
    return { address, uploaded: [], error: `the backup is stored locally, but was not uploaded: ${error.message}` };
  }
}
