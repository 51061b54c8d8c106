/** Uploads the periodic and emergency backups of a directory. */
import { type ListedBackup, listBackups } from "../../catalogue/edge/list.ts";
import { type ManifestEntry, manifestEntry } from "../../catalogue/entry.ts";
import type { BackupError } from "../../error.ts";
import { checkOptions } from "../../safety.ts";
import { digestFile } from "../../store/edge/digest.ts";
import { type ReadAhead, readAhead } from "../../store/edge/read-ahead.ts";
import { readSmallFile } from "../../store/edge/read-small.ts";
import { storedPieces } from "../../store/edge/stored.ts";
import { manifestName, siteName, verifiedName } from "../../store/names.ts";
import { type Bucket, type ObjectBody, pathIn } from "../bucket.ts";
import { parseBackupName } from "../layout.ts";
import { systemCodeOf } from "../s3-errors.ts";
import { Ledger } from "./ledger.ts";
import { damagedFile, isAboutFile } from "./pieces.ts";
import { readBackupBack } from "./read-back.ts";
import { listStoredBackups, type StoredBackup } from "./stored-backups.ts";

export type BucketUploadOptions = {
  /** The backup directory. */
  readonly from: string;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Uploads the periodic and emergency backups that a bucket lacks, the newest first, and returns their `s3://` paths. It deletes
 * nothing, and a later call completes a failed one. If the listing times out, it uploads those that were never uploaded.
 * It then reads one backup back, and returns `readError` if that fails.
 * @throws BackupError if the bucket fails. An unreadable or `DAMAGED` local backup is reported after the others are uploaded.
 */
export async function uploadBackups(
  bucket: Bucket,
  options: BucketUploadOptions,
): Promise<{ readonly uploaded: readonly string[]; readonly readError?: string }> {
  checkOptions("uploadBackups", options);
  const ledger = new Ledger(options.from, bucket.address);
  try {
    const listing = await listUnlessSlow(bucket, options.signal);
    const { uploaded, newest } = await uploadMissing(bucket, ledger, listing, options);
    if (listing.timeout !== undefined && uploaded.length === 0) throw listing.timeout;
    const readBack = newest === undefined ? undefined : await readBackupBack(bucket, newest, options.signal);
    await ledger.writeStatus({ error: listing.timeout?.message, readBack });
    return readBack?.error === undefined ? { uploaded } : { uploaded, readError: readBack.error };
  } catch (error) {
    await ledger.writeStatus({ ...(await ledger.readStatus()), error: (error as Error).message });
    throw error;
  }
}

/** Returns whether a backup belongs in the bucket. A damaged one does not, because its earlier copy there may be intact. */
export function isUploadable({ manifest, trust }: ManifestEntry): boolean {
  return trust !== "damaged" && parseBackupName(manifest.file.name) !== undefined;
}

/** After a timeout, the bucket's contents are unknown, and `stored` is empty. */
type Listing = { readonly stored: ReadonlyMap<string, StoredBackup>; readonly timeout?: Error };

async function listUnlessSlow(bucket: Bucket, signal: AbortSignal | undefined): Promise<Listing> {
  try {
    return { stored: await listStoredBackups(bucket, signal) };
  } catch (error) {
    if (systemCodeOf(error) !== "ETIMEDOUT") throw error;
    return { stored: new Map(), timeout: error as Error };
  }
}

/** `newest` names the most recent local backup that is known to be in the bucket. */
async function uploadMissing(
  bucket: Bucket,
  ledger: Ledger,
  { stored, timeout }: Listing,
  { from, signal }: BucketUploadOptions,
): Promise<{ uploaded: string[]; newest: string | undefined }> {
  const backups = (await listBackups(from)).backups.filter((backup) => isUploadable(manifestEntry(backup)));
  if (timeout === undefined) await ledger.pruneReceipts((name) => stored.has(name));
  const receipts = await ledger.receipts();
  const companions = backups.flatMap((backup) => companionsOf(backup).map((nameOf) => nameOf(backup.path)));
  const ahead = await readAhead(companions, []);
  const uploaded: string[] = [];
  let newest: ListedBackup["manifest"] | undefined;
  let localError: BackupError | undefined;
  for (const backup of alternatingDatabases(backups)) {
    const { name } = backup.manifest.file;
    if (timeout !== undefined && receipts.has(name)) continue;
    try {
      if (await uploadBackup(bucket, backup, stored.get(name), ahead, signal)) uploaded.push(pathIn(bucket, name));
      if (!receipts.has(name)) await ledger.addReceipt(name);
      if (backup.manifest.createdAt > (newest?.createdAt ?? "")) newest = backup.manifest;
    } catch (error) {
      if (!isAboutFile(error, backup.path)) throw error;
      // A rotation can delete the backup meanwhile.
      if (error.code !== "NOT_FOUND") localError ??= error;
    }
  }
  if (localError !== undefined) throw localError;
  return { uploaded, newest: newest?.file.name };
}

/** Interleaves the catalogue's order, so that the newest backup of each database comes before all older ones. */
function alternatingDatabases(backups: readonly ListedBackup[]): ListedBackup[] {
  const databases = backups.map(({ manifest }) => manifest.database);
  return backups
    .map((backup, at) => ({ backup, rank: at - databases.indexOf(backup.manifest.database) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ backup }) => backup);
}

/** Returns the functions that name a backup's small files, the manifest last. */
function companionsOf({ sitePath, verified }: ListedBackup): ((name: string) => string)[] {
  return [...(sitePath ? [siteName] : []), ...(verified ? [verifiedName] : []), manifestName];
}

/** Uploads the objects that are missing or have another size, the manifest last. Returns whether there were any. */
async function uploadBackup(
  bucket: Bucket,
  backup: ListedBackup,
  stored: StoredBackup | undefined,
  ahead: ReadAhead,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const {
    path,
    manifest: { file },
  } = backup;
  const objects = new Map<string, ObjectBody>();
  if (stored?.sizes.get(file.name) !== file.bytes) {
    if ((await digestFile(path, signal)).sha256 !== file.sha256)
      throw damagedFile(path, "it does not match its manifest");
    objects.set(file.name, () => storedPieces(path, signal));
  }
  for (const nameOf of companionsOf(backup)) {
    // The text that was read ahead may be old by now, so it is never uploaded.
    const known = ahead.texts.get(nameOf(path));
    if (known !== undefined && stored?.sizes.get(nameOf(file.name)) === Buffer.byteLength(known)) continue;
    const bytes = Buffer.from(await readSmallFile(nameOf(path)));
    if (stored?.sizes.get(nameOf(file.name)) !== bytes.length) objects.set(nameOf(file.name), () => [bytes]);
  }
  for (const [key, body] of objects) await bucket.put(key, body, signal);
  return objects.size > 0;
}
