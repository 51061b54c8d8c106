/** Downloads one backup. Its manifest or state file is written last, because that makes the copy visible. */
import { createHash } from "node:crypto";
import { mkdir, statfs } from "node:fs/promises";
import { dirname, join } from "node:path";
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { readStreamState } from "../../catalogue/edge/streams.ts";
import { type CatalogueEntry, continuousEntry, type ManifestEntry, manifestEntry } from "../../catalogue/entry.ts";
import { BackupError } from "../../error.ts";
import { digestFile } from "../../store/edge/digest.ts";
import { Replacement, replaceText } from "../../store/edge/replacement.ts";
import type { Manifest } from "../../store/manifest.ts";
import { manifestName, siteName, streamStateName, verifiedName } from "../../store/names.ts";
import { formatStreamState, type StreamState } from "../../store/stream-state.ts";
import { type Bucket, type BucketProblem, damagedObject, type Fault, missingObject } from "../bucket.ts";
import { chainOf, includesState } from "../chain.ts";
import { streamKey, streamSiteKey } from "../layout.ts";
import { fileRange, hasIntactRecords } from "./pieces.ts";
import { readSegment } from "./segment-file.ts";
import { backupProblem, readStoredMark, readText, type StoredBackup } from "./stored-backups.ts";
import { readStoredStream, type StoredStream, type StreamRead, type StreamReader } from "./stored-streams.ts";

type Transfer = {
  readonly bucket: Bucket;
  readonly into: string;
  readonly siteCopies: boolean;
  readonly signal: AbortSignal | undefined;
};

/** A continuous file of which a part is intact has both. */
export type Downloaded = { readonly entry?: CatalogueEntry; readonly problem?: BucketProblem | undefined };

/** A member may share the disk, so a download never fills it. */
const RESERVE_BYTES = 64 * 2 ** 20;

/** Downloads a periodic or emergency backup, unless the local copy is intact. */
export async function downloadBackup(
  transfer: Transfer,
  backup: StoredBackup,
  { entry, text }: { readonly entry: ManifestEntry; readonly text: string },
): Promise<Downloaded> {
  const { bucket, into, signal } = transfer;
  const path = join(into, backup.name);
  const existing = await digestFile(path, signal).catch(() => undefined);
  if (existing?.sha256 !== entry.manifest.file.sha256) {
    const fault = await receiveFile(transfer, entry.manifest, path);
    if (fault !== undefined) return { problem: backupProblem(bucket, backup, fault, entry.manifest) };
  }
  if (backup.sizes.has(siteName(backup.name))) await receiveSiteCopy(transfer, siteName(backup.name), path);
  const marked = await readStoredMark(bucket, backup, entry, signal);
  if (marked.text !== undefined) replaceText(verifiedName(path), marked.text);
  replaceText(manifestName(path), text);
  return { entry: manifestEntry({ ...marked, path }) };
}

async function receiveFile({ bucket, signal }: Transfer, { file }: Manifest, path: string): Promise<Fault | undefined> {
  await requireSpace(path, file.bytes);
  using copy = new Replacement(path);
  const body = await bucket.get(file.name, signal);
  if (body === undefined) return missingObject(bucket, file.name);
  const hash = createHash("sha256");
  for await (const piece of body) {
    if (copy.sizeBytes + piece.length > file.bytes) return damagedObject(bucket, file.name, "too much data");
    hash.update(piece);
    copy.append(piece);
  }
  if (hash.digest("hex") !== file.sha256) return damagedObject(bucket, file.name, "wrong SHA-256");
  copy.commit();
  return undefined;
}

/** Downloads the intact part of a continuous file. An intact local copy is extended, and never shortened. */
export async function downloadStream(transfer: Transfer, stream: StoredStream): Promise<Downloaded> {
  const path = join(transfer.into, streamKey(stream.name));
  const { state, problem } = await receiveStream(transfer, stream, path);
  if (state === undefined) return { problem };
  if (stream.hasSiteCopy) await receiveSiteCopy(transfer, streamSiteKey(stream.name), path);
  return { entry: continuousEntry({ path, state }), problem };
}

async function receiveSiteCopy({ bucket, siteCopies, signal }: Transfer, key: string, path: string): Promise<void> {
  const text = siteCopies ? await readText(bucket, key, signal) : undefined;
  if (text !== undefined) replaceText(siteName(path), text);
}

async function receiveStream({ bucket, signal }: Transfer, stream: StoredStream, path: string): Promise<StreamRead> {
  const earlier = await intactState(path);
  const { claimed, endBytes } = chainOf(stream.segments);
  if (earlier !== undefined && claimed !== undefined && includesState(earlier, claimed)) return { state: earlier };

  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await requireSpace(path, Math.max(endBytes, earlier?.syncedBytes ?? 0));
  using copy = new Replacement(path);
  if (earlier !== undefined) for await (const piece of fileRange(path, 0, earlier.syncedBytes)) copy.append(piece);
  const reader: StreamReader = {
    state: earlier,
    nextLink: ({ links }) => links.find(({ toBytes }) => toBytes > copy.sizeBytes),
    async read(segment) {
      const intactBytes = copy.sizeBytes;
      await requireSpace(path, segment.toBytes - intactBytes);
      // A merged segment repeats bytes that the copy already has.
      const write = (piece: Buffer, offset: number): void => copy.append(piece.subarray(copy.sizeBytes - offset));
      const result = await readSegment(bucket, segment, write, signal);
      if (result.fault !== undefined) copy.truncate(intactBytes);
      return result;
    },
  };
  const read = await readStoredStream(bucket, stream, reader, signal);
  if (read.state === undefined) return read;
  copy.truncate(read.state.syncedBytes);
  copy.commit();
  replaceText(streamStateName(path), formatStreamState(read.state));
  return read;
}

async function intactState(path: string): Promise<StreamState | undefined> {
  const state = await readStreamState(path);
  const isIntact = state !== undefined && (await hasIntactRecords(path, 0, state.syncedBytes).catch(() => false));
  return isIntact ? state : undefined;
}

async function requireSpace(path: string, bytes: number): Promise<void> {
  const { bavail, bsize } = await statfs(dirname(path));
  const [freeBytes, neededBytes] = [bavail * bsize, bytes + RESERVE_BYTES];
  if (freeBytes >= neededBytes) return;
  const reason = `it needs ${formatBytes(neededBytes)}, but only ${formatBytes(freeBytes)} is free`;
  throw new BackupError("IO", `cannot download ${path}: ${reason}`, {
    path,
    remedy: "free space there, or use another directory",
  });
}
