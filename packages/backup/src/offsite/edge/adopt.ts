/** Takes over the backups that a former backup directory has left in a bucket. */
import { posix } from "node:path";
import { listBackups } from "../../catalogue/edge/list.ts";
import { isContinuous } from "../../catalogue/entry.ts";
import { withPredecessors } from "../../catalogue/identity.ts";
import type { Bucket } from "../bucket.ts";
import { Ledger } from "./ledger.ts";
import { listBucket } from "./list.ts";
import type { BucketUploadOptions } from "./upload.ts";

/**
 * Adds receipts for the stored backups of every cluster of which the directory has a verified backup, and of its predecessors.
 * It deletes nothing; the directory's retention rules expire these backups later, like its own.
 * @throws BackupError if the directory or the bucket cannot be read
 */
export async function adoptBackups(bucket: Bucket, { from, signal }: BucketUploadOptions): Promise<void> {
  const verified = (await listBackups(from)).backups.filter((backup) => backup.verified !== undefined);
  const localIds = new Set(verified.flatMap(({ manifest }) => manifest.cluster?.cid ?? []));
  const { entries } = await listBucket(bucket, { signal });
  for (const database of new Set(entries.map((entry) => entry.database))) {
    const stored = entries.filter((entry) => entry.database === database);
    const ownIds = withPredecessors(localIds, stored);
    for (const entry of stored.filter(({ clusterId }) => ownIds.has(clusterId))) {
      const ledger = new Ledger(from, bucket.address, isContinuous(entry) ? database : undefined);
      await ledger.addReceipt(posix.basename(entry.path));
    }
  }
}
