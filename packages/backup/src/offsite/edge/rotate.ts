/** Deletes the periodic and emergency backups in a bucket that a policy does not keep. */
import { type ListedBackup, listBackups } from "../../catalogue/edge/list.ts";
import { planDeletions } from "../../catalogue/deletion.ts";
import type { RotateOptions } from "../../catalogue/edge/rotate.ts";
import { type ManifestEntry, type MarkedBackup, manifestEntry } from "../../catalogue/entry.ts";
import { checkRetention } from "../../safety.ts";
import { manifestName, verifiedName } from "../../store/names.ts";
import { type Bucket, deleteIfAllowed, pathIn } from "../bucket.ts";
import { readEach } from "../read-each.ts";
import { Ledger } from "./ledger.ts";
import { listStoredBackups, readStoredManifest, readStoredMark, type StoredBackup } from "./stored-backups.ts";

export type RotatedBucket = {
  /** The `s3://` paths of the objects that were deleted, or would be. */
  readonly files: readonly string[];
  /** Has a message if the keys may not delete. */
  readonly warnings: readonly string[];
};

/**
 * Applies a policy to the backups in a bucket. `folder` is the local backup directory. Only backups that were uploaded from that
 * directory are counted and deleted, and only while it has a verified backup of the same site. By default, it only reports them.
 * @throws BackupError `ARGUMENT` for an invalid policy; any code if the directory or the bucket cannot be read
 */
export async function rotateBucket(bucket: Bucket, options: RotateOptions): Promise<RotatedBucket> {
  checkRetention("rotateBucket", options);
  const { folder, policy, dryRun = true, nowMs = Date.now(), signal } = options;
  const { backups: locals } = await listBackups(folder, nowMs);
  const request = { cause: "rotation", policy, nowMs } as const;
  const localEntries = locals.map(manifestEntry);
  const removedLocally = namesOf(planDeletions(localEntries, request).deleted);
  const localsByName = new Map(locals.map((local) => [local.manifest.file.name, local]));
  const receipts = await new Ledger(folder, bucket.address).receipts();
  const own = [...(await listStoredBackups(bucket, signal)).values()].filter(({ name }) => receipts.has(name));

  const described = await readEach(own, (stored) => describe(bucket, stored, localsByName.get(stored.name), signal));
  const complete = described.filter((backup) => backup !== undefined).map(manifestEntry);
  const { deleted, rotation } = planDeletions(complete, { ...request, local: localEntries });
  const expired = namesOf(deleted);
  // The data is deleted first, so objects without it are the rest of an interrupted deletion.
  const keys = own
    .filter(({ name, sizes }) => expired.has(name) || (rotation.keep.length > 0 && !sizes.has(name)))
    .filter(({ name }) => !localsByName.has(name) || removedLocally.has(name))
    .flatMap(({ sizes }) => [...sizes.keys()].sort());
  const warning = dryRun ? undefined : await deleteIfAllowed(bucket, keys, signal);
  if (warning !== undefined) return { files: [], warnings: [warning.message] };
  return { files: keys.map((key) => pathIn(bucket, key)), warnings: [] };
}

/** Describes a backup if it is complete in the bucket. Its local original saves the requests for the manifest and the mark. */
async function describe(
  bucket: Bucket,
  stored: StoredBackup,
  local: ListedBackup | undefined,
  signal: AbortSignal | undefined,
): Promise<MarkedBackup | undefined> {
  const { name, sizes } = stored;
  if (local !== undefined && sizes.get(name) === local.manifest.file.bytes && sizes.has(manifestName(name)))
    return { ...local, verified: sizes.has(verifiedName(name)) ? local.verified : undefined };
  const { entry } = await readStoredManifest(bucket, stored, signal);
  return entry && readStoredMark(bucket, stored, entry, signal);
}

function namesOf(entries: readonly ManifestEntry[]): Set<string> {
  return new Set(entries.map(({ manifest }) => manifest.file.name));
}
