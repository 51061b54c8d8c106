/**
 * Stores and reads one segment: a gzip member (RFC 1952) whose comment is `HASH STATE`. STATE is the file's state as JSON, or
 * empty. HASH is the SHA-256 of the key and STATE, because gzip's own checksum covers only the data.
 */
import { createHash } from "node:crypto";
import { createGunzip, createGzip } from "node:zlib";
import { parseStreamState, type StreamState } from "../../store/stream-state.ts";
import { type Bucket, damagedObject, type Fault, missingObject } from "../bucket.ts";
import { newSegment, type Segment } from "../layout.ts";
import { fileRange, firstBytes, writePieces } from "./pieces.ts";

/** The fixed part of a gzip header, with the flag for a comment. */
const GZIP_START = [0x1f, 0x8b, 8, 0x10, 0, 0, 0, 0, 0, 3];
const HEADER_BYTES_MAX = 64 * 1024;
/** A member may share the processor. Higher levels take twice the time, and gain little on rows full of UUIDs. */
const GZIP_LEVEL = 3;

export type SegmentRead = { readonly state?: StreamState | undefined; readonly fault?: Fault };

/** Uploads a segment's range of the local file at `path`. @throws BackupError */
export async function putSegment(
  bucket: Bucket,
  { key, fromBytes, toBytes }: Segment,
  { path, state }: { readonly path: string; readonly state: StreamState | undefined },
  signal: AbortSignal | undefined,
): Promise<void> {
  const stateText = state === undefined ? "" : JSON.stringify(state);
  const gzip = createGzip({ level: GZIP_LEVEL, chunkSize: 64 * 1024 });
  const [[first, ...rest]] = await Promise.all([
    gzip.toArray(),
    writePieces(fileRange(path, fromBytes, toBytes), gzip),
  ]);
  const comment = Buffer.from(`${hashOf(key, stateText)} ${stateText}\0`);
  const start = Buffer.concat([Buffer.from(GZIP_START), comment, first.subarray(GZIP_START.length)]);
  await bucket.put(key, () => [start, ...rest], signal);
}

/** Reads the state of a segment, without its data. @throws BackupError if the bucket cannot be read */
export async function readSegmentState(
  bucket: Bucket,
  segment: Segment,
  signal: AbortSignal | undefined,
): Promise<SegmentRead> {
  const body = await bucket.get(segment.key, signal);
  if (body === undefined) return { fault: missingObject(bucket, segment.key) };
  return parseHeader(bucket, segment, await firstBytes(body, HEADER_BYTES_MAX));
}

/**
 * Reads a segment, and passes its data to `write` with the offset in the file. After a fault, that data must be discarded.
 * @throws BackupError if the bucket cannot be read
 */
export async function readSegment(
  bucket: Bucket,
  segment: Segment,
  write: (piece: Buffer, offset: number) => void,
  signal: AbortSignal | undefined,
): Promise<SegmentRead> {
  const { key, fromBytes, toBytes } = segment;
  const body = await bucket.get(key, signal);
  if (body === undefined) return { fault: missingObject(bucket, key) };
  // Compression makes random data slightly larger.
  const compressed = await firstBytes(body, 2 * HEADER_BYTES_MAX + toBytes - fromBytes);
  let offset = fromBytes;
  try {
    for await (const piece of createGunzip({ chunkSize: 64 * 1024 }).end(compressed)) {
      if (offset + piece.length > toBytes) return { fault: damagedObject(bucket, key, "too much data") };
      write(piece, offset);
      offset += piece.length;
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code?.startsWith("Z_") !== true) throw error;
    return { fault: damagedObject(bucket, key, message) };
  }
  if (offset < toBytes) return { fault: damagedObject(bucket, key, "too little data") };
  return parseHeader(bucket, segment, compressed);
}

function parseHeader(bucket: Bucket, segment: Segment, bytes: Buffer): SegmentRead {
  const { key, fromBytes, toBytes } = segment;
  const [, name = ""] = key.split("/");
  const header = bytes.toString("utf8", GZIP_START.length, HEADER_BYTES_MAX);
  const [, hash, stateText = ""] = /^(\w{64}) ([^\0]*)\0/.exec(header) ?? [];
  const state = parseStreamState(stateText);
  const fitsKey = newSegment(name, fromBytes, state?.syncedBytes ?? toBytes, state).key === key;
  return fitsKey && hash === hashOf(key, stateText)
    ? { state }
    : { fault: damagedObject(bucket, key, "invalid header") };
}

function hashOf(key: string, stateText: string): string {
  return createHash("sha256").update(key).update(stateText).digest("hex");
}
