/** Local copies of a bucket: where they are stored, and which of the bucket's problems matter to a restore. */
import type { CatalogueEntry } from "../catalogue/entry.ts";
import { REBUILT_INDEX_MIN } from "../catalogue/evidence.ts";
import { BUCKET_COPIES } from "../store/names.ts";
import { parseBucketAddress } from "./address.ts";
import type { BucketProblem } from "./bucket.ts";

/** Returns the path below `parent` to which an address is copied. @throws BackupError `ARGUMENT` */
export function copyPathOf(address: string, parent: string): string {
  return `${parent}/${BUCKET_COPIES}/${parseBucketAddress(address).address.slice("s3://".length)}`;
}

/** Returns the problems that may have cost more recent data than the intact backups have, up to the moment `atMs`. */
export function problemsHidingData(
  problems: readonly BucketProblem[],
  intact: readonly CatalogueEntry[],
  atMs: number = Number.POSITIVE_INFINITY,
): BucketProblem[] {
  return problems.filter(
    (problem) =>
      !intact.some((entry) => canReplace(entry, problem) && entry.endMs >= Math.min(problem.claimedMs, atMs)),
  );
}

/** A later backup of a bootstrapped cluster has none of the lost data, so only the same cluster or a rebuilt one counts. */
function canReplace({ database, clusterId, index = 0, trust }: CatalogueEntry, lost: BucketProblem): boolean {
  if (database !== lost.database || trust === "doubtful" || trust === "damaged") return false;
  return lost.clusterId === undefined || lost.clusterId === clusterId || index >= REBUILT_INDEX_MIN;
}
