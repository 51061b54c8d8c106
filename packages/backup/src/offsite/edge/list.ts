/** Lists the backups in a bucket as catalogue entries. */
import { type CatalogueEntry, continuousEntry, manifestEntry } from "../../catalogue/entry.ts";
import { mostRecentFirst } from "../../catalogue/order.ts";
import { type Bucket, type BucketProblem, pathIn } from "../bucket.ts";
import { type Segment, streamKey } from "../layout.ts";
import { readSegmentState, type SegmentRead } from "./segment-file.ts";
import { listStoredBackups, readStoredManifest, readStoredMark } from "./stored-backups.ts";
import { listStoredStreams, readStoredStream } from "./stored-streams.ts";

export type BucketContents = {
  /** The usable backups by database, the most recent first. A continuous file covers only what is intact. */
  readonly entries: readonly CatalogueEntry[];
  /** Check these before you restore, because the entries may be older than the data that was lost. */
  readonly problems: readonly BucketProblem[];
};

/**
 * Lists the backups in a bucket, with `s3://` paths. It finds missing objects, but only a download finds damaged data.
 * @throws BackupError if the bucket cannot be read
 */
export async function listBucket(
  bucket: Bucket,
  options: { readonly signal?: AbortSignal | undefined } = {},
): Promise<BucketContents> {
  const { signal } = options;
  const entries: CatalogueEntry[] = [];
  const problems: BucketProblem[] = [];
  for (const backup of (await listStoredBackups(bucket, signal)).values()) {
    const { entry, problem } = await readStoredManifest(bucket, backup, signal);
    if (entry === undefined) problems.push(problem);
    else entries.push(manifestEntry(await readStoredMark(bucket, backup, entry, signal)));
  }
  const read = (segment: Segment): Promise<SegmentRead> => readSegmentState(bucket, segment, signal);
  for (const stream of await listStoredStreams(bucket, "", signal)) {
    const { state, problem } = await readStoredStream(bucket, stream, { read }, signal);
    if (state !== undefined) entries.push(continuousEntry({ path: pathIn(bucket, streamKey(stream.name)), state }));
    if (problem !== undefined) problems.push(problem);
  }
  return { entries: mostRecentFirst(entries, Date.now()), problems };
}
