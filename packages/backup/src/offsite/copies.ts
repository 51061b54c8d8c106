/** Local copies of a bucket: where they are stored, and which of the bucket's problems matter to a restore. */
import { brokenSince } from "../catalogue/choice.ts";
import { type CatalogueEntry, isContinuous } from "../catalogue/entry.ts";
import { STREAM_DIRECTORY } from "../store/stream-state.ts";
import { parseBucketAddress } from "./address.ts";
import type { BucketProblem } from "./bucket.ts";

/** `s3://BUCKET/KEY` is copied to `BUCKET/KEY` in a directory of this name, so a copy's path shows its address. */
export const BUCKET_COPIES = "s3-copies";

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
  return problems.filter(({ path, database, message, claimedMs }) => {
    const isStream = path.split("/").at(-2) === STREAM_DIRECTORY;
    const supersedes = (entry: CatalogueEntry): boolean => {
      if (claimedMs !== undefined) return entry.endMs >= Math.min(claimedMs, atMs);
      // Only the time in the name is known. A continuous file may have grown until its successor began.
      return (!isStream || isContinuous(entry)) && brokenSince([{ path, problem: message }], [entry]).length === 0;
    };
    return !intact.some((entry) => entry.database === database && supersedes(entry));
  });
}
