/** Takes over the backups that a former backup directory has left in a bucket. */
import { posix } from "node:path";
import type { Site } from "@ovnha/cluster";
import { servedDataOf } from "../../catalogue/backup-losses.ts";
import { checkContinuity } from "../../catalogue/continuity.ts";
import { listBackups } from "../../catalogue/edge/list.ts";
import { hasManifest, isContinuous, type ManifestEntry } from "../../catalogue/entry.ts";
import { SiteCatalogue } from "../../catalogue/site-catalogue.ts";
import { listedStore, readStores } from "../../catalogue/store.ts";
import { BackupError } from "../../error.ts";
import type { Bucket } from "../bucket.ts";
import { Ledger } from "./ledger.ts";
import { bucketStore, listBucket } from "./list.ts";
import type { BucketUploadOptions } from "./upload.ts";

/**
 * Adds receipts for the stored backups of every cluster of which the directory has a verified backup, and of its predecessors.
 * It deletes nothing; the directory's retention rules expire these backups later, like its own.
 * @throws BackupError if the directory or the bucket cannot be read
 */
export async function adoptBackups(
  bucket: Bucket,
  { from, site, signal }: BucketUploadOptions & { readonly site?: Site | undefined },
): Promise<void> {
  const verified = (await listBackups(from)).backups.filter((backup) => backup.verified !== undefined);
  const own = verified.flatMap(({ manifest }) => manifest.cluster?.cid ?? []);
  if (own.length === 0) return;
  const { entries } = await listBucket(bucket, { signal });
  // The former directory would not have verified a backup after a large loss of rows, and so would have kept the earlier ones.
  const hasLostRows = (earlier: ManifestEntry): boolean => {
    const latest = verified.find(({ manifest }) => manifest.database === earlier.database);
    if (latest === undefined) return false;
    const served = { ...servedDataOf(latest.manifest), atMs: Number.POSITIVE_INFINITY, isChosen: false };
    return checkContinuity({ served, backups: [{ ...earlier, trust: "verified" }] }).answer !== "yes";
  };
  const spared = entries.filter(hasManifest).filter(hasLostRows);
  const sparedSets = new Set(spared.map(({ manifest }) => manifest.set.id));
  for (const database of new Set(entries.map((entry) => entry.database))) {
    const stored = entries.filter((entry) => entry.database === database);
    const store = listedStore(
      bucketStore(() => bucket, signal),
      stored,
    );
    const { elsewhere, unread } = await readStores([store], database, site);
    if (unread !== undefined) throw new BackupError("IO", unread);
    for (const entry of new SiteCatalogue(stored, { own, elsewhere }, Date.now()).adoptable()) {
      if (entry.manifest !== undefined && sparedSets.has(entry.manifest.set.id)) continue;
      const ledger = new Ledger(from, bucket.address, isContinuous(entry) ? database : undefined);
      await ledger.addReceipt(posix.basename(entry.path));
    }
  }
}
