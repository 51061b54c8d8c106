/** Chooses backups in a bucket, and downloads them into a directory with the ordinary layout. */
import { mkdir } from "node:fs/promises";
import { posix } from "node:path";
import { restoreCandidates } from "../../catalogue/candidates.ts";
import type { CatalogueEntry } from "../../catalogue/entry.ts";
import { mostRecentFirst } from "../../catalogue/order.ts";
import { BackupError } from "../../error.ts";
import { ioError } from "../../store/edge/io-error.ts";
import type { Bucket, BucketProblem } from "../bucket.ts";
import { readEach } from "../read-each.ts";
import { type Downloaded, downloadBackup, downloadStream } from "./download-file.ts";
import type { BucketContents } from "./list.ts";
import { listStoredBackups, readStoredManifest } from "./stored-backups.ts";
import { listStoredStreams, outlineOf } from "./stored-streams.ts";

export type BucketDownloadOptions = {
  /** The directory, which is created if it is missing. */
  readonly into: string;
  /** Default: `candidates`, the backups that a restore could choose. */
  readonly wanted?: "candidates" | "all" | undefined;
  /** Downloads exactly the backups with these file names or `s3://` paths. An unknown one fails with `NOT_FOUND`. */
  readonly names?: readonly string[] | undefined;
  /** Adds the backups for this moment to the candidates, in ms since 1970. */
  readonly atMs?: number | undefined;
  /** Also downloads the copies of the site file. Review one before you use it, because it contains commands. Default: false. */
  readonly siteCopies?: boolean | undefined;
  /** Leaves out the backups for which this returns false. A continuous file's `globalRow` and gaps are not known yet. */
  readonly filter?: ((entry: CatalogueEntry) => boolean) | undefined;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Downloads backups, and returns them with their local paths. It reuses the intact parts of an earlier download, and deletes
 * nothing.
 * @throws BackupError if the bucket cannot be read, or the directory cannot be written
 */
export async function downloadBucket(bucket: Bucket, options: BucketDownloadOptions): Promise<BucketContents> {
  const { into, wanted = "candidates", names, atMs, filter } = options;
  const { offers, problems } = await listOffers(bucket, options);
  for (const outline of offers.keys()) if (filter?.(outline) === false) offers.delete(outline);
  const entries: CatalogueEntry[] = [];
  // A backup can turn out to have less than it promised. The choice is then repeated, so that another takes its place.
  const choose = (): CatalogueEntry[] =>
    wanted === "all" || names !== undefined
      ? [...offers.keys()]
      : restoreCandidates([...entries, ...offers.keys()], Date.now(), atMs).filter((entry) => offers.has(entry));
  try {
    await mkdir(into, { recursive: true, mode: 0o700 });
    for (let chosen = choose(); chosen.length > 0; chosen = choose())
      for (const outline of chosen) {
        const downloaded = await offers.get(outline)?.();
        offers.delete(outline);
        if (downloaded?.entry !== undefined) entries.push(downloaded.entry);
        if (downloaded?.problem !== undefined) problems.push(downloaded.problem);
      }
  } catch (cause) {
    throw ioError(cause, into);
  }
  return { entries: mostRecentFirst(entries, Date.now()), problems };
}

/** Returns what each backup promises, with the function that downloads it. */
async function listOffers(
  bucket: Bucket,
  { into, names, siteCopies = false, signal }: BucketDownloadOptions,
): Promise<{ offers: Map<CatalogueEntry, () => Promise<Downloaded>>; problems: BucketProblem[] }> {
  const offers = new Map<CatalogueEntry, () => Promise<Downloaded>>();
  const problems: BucketProblem[] = [];
  const transfer = { bucket, into, siteCopies, signal };
  const backups = [...(await listStoredBackups(bucket, signal)).values()];
  const streams = await listStoredStreams(bucket, "", signal);
  const fileNames = names?.map((name) => posix.basename(name));
  const stored = new Set([...backups, ...streams].map(({ name }) => name));
  const unknown = fileNames?.find((name) => !stored.has(name));
  if (unknown !== undefined)
    throw new BackupError("NOT_FOUND", `${bucket.address} has no backup named ${unknown}`, {
      path: bucket.address,
      remedy: `check the name with \`ovnha backup list ${bucket.address}\``,
    });
  const isWanted = ({ name }: { readonly name: string }): boolean => fileNames?.includes(name) ?? true;
  const manifests = await readEach(backups.filter(isWanted), async (backup) => ({
    backup,
    read: await readStoredManifest(bucket, backup, signal),
  }));
  for (const { backup, read } of manifests) {
    if (read.entry === undefined) problems.push(read.problem);
    else offers.set(read.entry, () => downloadBackup(transfer, backup, read));
  }
  for (const stream of streams.filter(isWanted)) {
    const outline = outlineOf(bucket, stream);
    if (outline !== undefined) offers.set(outline, () => downloadStream(transfer, stream));
  }
  return { offers, problems };
}
