/** Tests that the keys can read what they upload. A store can grant one permission without the other, and a restore needs both. */
import { BackupError } from "../../error.ts";
import { parseManifest } from "../../store/manifest.ts";
import { manifestName } from "../../store/names.ts";
import { type Bucket, damagedObject, missingObject } from "../bucket.ts";
import type { ReadBack } from "./ledger.ts";
import { readText } from "./stored-backups.ts";

const PERMISSIONS =
  "Grant the keys s3:GetObject and, if the bucket uses a KMS key, kms:Decrypt and kms:GenerateDataKey";

/** Downloads the manifest of an uploaded backup. A failure is returned, because the backup is stored nevertheless. */
export async function readBackupBack(bucket: Bucket, name: string, signal: AbortSignal | undefined): Promise<ReadBack> {
  const key = manifestName(name);
  try {
    const text = await readText(bucket, key, signal);
    if (text === undefined) return { ok: false, error: missingObject(bucket, key).message };
    if (isManifestOf(name, text)) return { ok: true };
    return { ok: false, error: damagedObject(bucket, key, "not the manifest that was uploaded").message };
  } catch (error) {
    if (signal?.aborted === true) throw error;
    const isRefused = error instanceof BackupError && error.code === "REFUSED";
    return { ok: false, error: isRefused ? `${error.reason}. ${PERMISSIONS}` : (error as Error).message };
  }
}

function isManifestOf(name: string, text: string): boolean {
  try {
    return parseManifest(text, manifestName(name)).file.name === name;
  } catch {
    return false;
  }
}
