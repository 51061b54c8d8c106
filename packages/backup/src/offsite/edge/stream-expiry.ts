/** Deletes the continuous files in a bucket that have expired. */
import { basename } from "node:path";
import { type ContinuousEntry, continuousEntry } from "../../catalogue/entry.ts";
import { type Bucket, pathIn } from "../bucket.ts";
import { streamKey } from "../layout.ts";
import type { LocalStream } from "./local-streams.ts";
import type { StreamCopy } from "./stream-copy.ts";

export type ExpiryContext = {
  /** The size in bytes of each of the database's files in the bucket, from any uploader. */
  readonly fileSizes: readonly number[];
  readonly signal: AbortSignal | undefined;
};

export type ExpiryOptions = {
  readonly bucket: Bucket;
  /** Applies the retention policy to the files in the bucket that this directory has uploaded. */
  readonly expired: (
    entries: ContinuousEntry[],
    context: ExpiryContext,
  ) => readonly ContinuousEntry[] | Promise<readonly ContinuousEntry[]>;
  /** Called for each file that was deleted from the bucket, or may have been. */
  readonly onRemoved?: ((entry: ContinuousEntry, remaining: ContinuousEntry[]) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
};

type UploadedFiles = {
  /** The files by name. They must come from a complete listing, because a missing policy is derived from their sizes. */
  readonly copies: Map<string, StreamCopy>;
  readonly receipts: ReadonlySet<string>;
  readonly localOf: (name: string) => LocalStream | undefined;
  /** Returns false if the keys may not delete. */
  readonly deleteKeys: (keys: readonly string[]) => Promise<boolean>;
};

/** Deletes the expired files from the bucket and from `copies`. A file that still exists locally stays, or it would be uploaded again. */
export async function deleteExpiredStreams(options: ExpiryOptions, files: UploadedFiles): Promise<void> {
  const { bucket, expired, onRemoved, signal } = options;
  const { copies, localOf, deleteKeys } = files;
  const entries = await uploadedEntries(bucket, files);
  const fileSizes = [...copies.values()].map(({ chain }) => chain.endBytes);
  const remaining = new Set(entries);
  for (const entry of await expired(entries, { fileSizes, signal })) {
    const name = basename(entry.path);
    const copy = copies.get(name);
    if (copy === undefined || localOf(name) !== undefined) continue;
    // If the deletion fails, the next listing shows what is left.
    copies.delete(name);
    remaining.delete(entry);
    const isDeleted = await deleteKeys(copy.keys()).catch((error: unknown) => {
      // The objects may be gone although the request failed.
      onRemoved?.(entry, [...remaining]);
      throw error;
    });
    if (!isDeleted) return;
    onRemoved?.(entry, [...remaining]);
  }
}

async function uploadedEntries(
  bucket: Bucket,
  { copies, receipts, localOf }: UploadedFiles,
): Promise<ContinuousEntry[]> {
  const entries: ContinuousEntry[] = [];
  for (const name of receipts) {
    const [copy, local] = [copies.get(name), localOf(name)];
    if (copy === undefined) continue;
    const state = local !== undefined && copy.missingBytes(local) === 0 ? local.state : await copy.storedState();
    if (state !== undefined) entries.push(continuousEntry({ path: pathIn(bucket, streamKey(name)), state }));
  }
  return entries;
}
