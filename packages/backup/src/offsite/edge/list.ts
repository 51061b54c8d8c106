/** Lists the backups in a bucket as catalogue entries. */
import { posix } from "node:path";
import type { ListedBackup } from "../../catalogue/edge/list.ts";
import { type CatalogueEntry, continuousEntry, manifestEntry } from "../../catalogue/entry.ts";
import { mostRecentFirst } from "../../catalogue/order.ts";
import type { BackupStore } from "../../catalogue/store.ts";
import { BackupError } from "../../error.ts";
import { siteName } from "../../store/names.ts";
import { type Bucket, type BucketProblem, pathIn } from "../bucket.ts";
import { streamKey, streamSiteKey } from "../layout.ts";
import { readEach } from "../read-each.ts";
import { readSegmentState } from "./segment-file.ts";
import { listStoredBackups, readStoredManifest, readStoredMark, readText } from "./stored-backups.ts";
import { listStoredStreams, readStoredStream } from "./stored-streams.ts";

export type BucketContents = {
  /** The usable backups by database, the most recent first. A continuous file covers only what is intact. */
  readonly entries: readonly CatalogueEntry[];
  /** Check these before you restore, because the entries may be older than the data that was lost. */
  readonly problems: readonly BucketProblem[];
};

/** `backups` has the periodic and emergency backups again, in the form of `listBackups`. */
export type BucketListing = BucketContents & { readonly backups: readonly ListedBackup[] };

/**
 * Lists the backups in a bucket, with `s3://` paths. It finds missing objects, but only a download finds damaged data.
 * @throws BackupError if the bucket cannot be read
 */
export async function listBucket(
  bucket: Bucket,
  options: { readonly signal?: AbortSignal | undefined } = {},
): Promise<BucketListing> {
  return await listMatching(bucket, "", options.signal);
}

/** Returns a bucket as a store of the catalogue. */
export function bucketStore(open: () => Bucket, signal: AbortSignal | undefined): BackupStore {
  return {
    async list(database) {
      const { entries, problems } = await listMatching(open(), `${database}-`, signal);
      const [problem] = problems;
      // Backups that are all damaged must not pass for an unused prefix.
      if (entries.length === 0 && problem?.kind === "damaged") throw new BackupError("DAMAGED", problem.message);
      return entries;
    },
    readSiteCopy({ path, kind }) {
      const name = posix.basename(path);
      return readText(open(), kind === "continuous" ? streamSiteKey(name) : siteName(name), signal);
    },
  };
}

async function listMatching(
  bucket: Bucket,
  namePrefix: string,
  signal: AbortSignal | undefined,
): Promise<BucketListing> {
  const entries: CatalogueEntry[] = [];
  const backups = new Map<string, ListedBackup>();
  const problems: BucketProblem[] = [];
  const stored = [...(await listStoredBackups(bucket, signal)).values()].filter(({ name }) =>
    name.startsWith(namePrefix),
  );
  const described = await readEach(stored, async (backup) => {
    const { entry, problem } = await readStoredManifest(bucket, backup, signal);
    if (entry === undefined) return { problem };
    const { text: _text, ...marked } = await readStoredMark(bucket, backup, entry, signal);
    return { marked };
  });
  for (const { marked, problem } of described) {
    if (marked === undefined) problems.push(problem);
    else {
      backups.set(marked.path, { damagedAt: undefined, sitePath: undefined, ...marked });
      entries.push(manifestEntry(marked));
    }
  }
  const streams = await readEach(await listStoredStreams(bucket, namePrefix, signal), async (stream) => ({
    path: pathIn(bucket, streamKey(stream.name)),
    ...(await readStoredStream(
      bucket,
      stream,
      { read: (segment) => readSegmentState(bucket, segment, signal) },
      signal,
    )),
  }));
  for (const { path, state, problem } of streams) {
    if (state !== undefined) entries.push(continuousEntry({ path, state }));
    if (problem !== undefined) problems.push(problem);
  }
  const sorted = mostRecentFirst(entries, Date.now());
  return { entries: sorted, backups: sorted.flatMap(({ path }) => backups.get(path) ?? []), problems };
}
