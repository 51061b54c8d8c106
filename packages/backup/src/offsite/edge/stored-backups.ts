/** Lists the periodic and emergency backups in a bucket. They have the same names there as in a backup directory. */
import { type ManifestEntry, type MarkedBackup, manifestEntry, markedBackup } from "../../catalogue/entry.ts";
import { type Manifest, parseManifest } from "../../store/manifest.ts";
import type { VerifiedMark } from "../../store/mark.ts";
import { backupOfCompanion, manifestName, verifiedName } from "../../store/names.ts";
import {
  type Bucket,
  type BucketProblem,
  damagedObject,
  type Fault,
  missingObject,
  pathIn,
  problemOf,
  tooManyObjects,
} from "../bucket.ts";
import { parseBackupName } from "../layout.ts";
import { firstBytes } from "./pieces.ts";

/** What a listing shows of one backup. `sizes` has the size of each of its objects, by key. */
export type StoredBackup = {
  readonly name: string;
  readonly database: string;
  readonly startMs: number;
  readonly sizes: Map<string, number>;
};

/** An entry with the manifest's text, which may have keys that this version does not know. */
export type ManifestRead =
  | { readonly entry: ManifestEntry; readonly text: string; readonly problem?: undefined }
  | { readonly entry?: undefined; readonly problem: BucketProblem };

const BACKUPS_MAX = 100_000;
const TEXT_BYTES_MAX = 2 ** 20;

/** Lists the backups by name, including incomplete ones. @throws BackupError */
export async function listStoredBackups(
  bucket: Bucket,
  signal: AbortSignal | undefined,
): Promise<Map<string, StoredBackup>> {
  const backups = new Map<string, StoredBackup>();
  for await (const { key, bytes } of bucket.list("", signal)) {
    const name = backupOfCompanion(key) ?? key;
    const named = parseBackupName(name);
    if (named === undefined) continue;
    const backup = backups.get(name) ?? { name, ...named, sizes: new Map() };
    backups.set(name, backup);
    backup.sizes.set(key, bytes);
    if (backups.size > BACKUPS_MAX) throw tooManyObjects(bucket.address);
  }
  return backups;
}

/** Reads a backup's manifest. The entry counts as verified if any mark exists, until {@link readStoredMark} has checked that. */
export async function readStoredManifest(
  bucket: Bucket,
  backup: StoredBackup,
  signal: AbortSignal | undefined,
): Promise<ManifestRead> {
  const { name, sizes } = backup;
  let manifest: Manifest | undefined;
  const failed = (fault: Fault): ManifestRead => ({ problem: backupProblem(bucket, backup, fault, manifest) });
  const key = manifestName(name);
  const text = await readText(bucket, key, signal);
  if (text === undefined) return failed(missingObject(bucket, key));
  try {
    manifest = parseManifest(text, pathIn(bucket, key));
  } catch {
    return failed(damagedObject(bucket, key, "not a manifest that this version can read"));
  }
  const { file, createdAt } = manifest;
  if (file.name !== name) return failed(damagedObject(bucket, key, "it describes another file"));
  if (!sizes.has(name)) return failed(missingObject(bucket, name));
  if (sizes.get(name) !== file.bytes)
    return failed(damagedObject(bucket, name, `${sizes.get(name)} bytes instead of ${file.bytes}`));
  const verified: VerifiedMark | undefined = sizes.has(verifiedName(name))
    ? { format: "ovnha-verified", formatVersion: 1, sha256: file.sha256, verifiedAt: createdAt, level: "verified" }
    : undefined;
  return { entry: manifestEntry({ path: pathIn(bucket, name), manifest, verified }), text };
}

/** Reads a backup's mark. `text` is undefined if it has none. */
export async function readStoredMark(
  bucket: Bucket,
  backup: StoredBackup,
  { path, manifest }: ManifestEntry,
  signal: AbortSignal | undefined,
): Promise<MarkedBackup & { readonly text: string | undefined }> {
  const key = verifiedName(backup.name);
  const text = backup.sizes.has(key) ? await readText(bucket, key, signal) : undefined;
  return { ...markedBackup(path, manifest, text), text };
}

/** Describes a backup that a fault has made unusable. */
export function backupProblem(
  bucket: Bucket,
  { name, database, startMs }: StoredBackup,
  fault: Fault,
  manifest: Manifest | undefined,
): BucketProblem {
  return problemOf(fault, {
    path: pathIn(bucket, name),
    database,
    clusterId: manifest?.cluster?.cid,
    claimedMs: startMs,
  });
}

/** Reads a small object. Returns undefined if it does not exist. */
export async function readText(
  bucket: Bucket,
  key: string,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const body = await bucket.get(key, signal);
  return body && String(await firstBytes(body, TEXT_BYTES_MAX));
}
