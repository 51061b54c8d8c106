/** Reads, writes and checks data in pieces, so that memory does not grow with the size of a backup. */
import { createHash, type Hash } from "node:crypto";
import { open } from "node:fs/promises";
import type { Writable } from "node:stream";
import { parseRecordHeader } from "@ovnha/dbfile/internal/core";
import { BackupError } from "../../error.ts";
import { ioError } from "../../store/edge/io-error.ts";
import type { ObjectBody } from "../bucket.ts";

const PIECE_BYTES = 256 * 1024;
const RECORD_HEADER_BYTES_MAX = 127;

/** Reads at most `bytesMax` bytes, and discards the rest. */
export async function firstBytes(pieces: AsyncIterable<Uint8Array>, bytesMax: number): Promise<Buffer> {
  const received: Uint8Array[] = [];
  let bytes = 0;
  for await (const piece of pieces) {
    received.push(piece);
    bytes += piece.length;
    if (bytes >= bytesMax) break;
  }
  return Buffer.concat(received, Math.min(bytes, bytesMax));
}

/**
 * Yields a range of a local file. A piece is valid until the next is requested.
 * @throws BackupError `DAMAGED` if the file is shorter, `NOT_FOUND`, `IO`
 */
export async function* fileRange(path: string, fromBytes: number, toBytes: number): AsyncGenerator<Buffer, void> {
  try {
    await using file = await open(path);
    if ((await file.stat()).size < toBytes) throw damagedFile(path, "it is truncated");
    const piece = Buffer.allocUnsafe(Math.min(PIECE_BYTES, toBytes - fromBytes));
    for (let offset = fromBytes; offset < toBytes;) {
      const { bytesRead } = await file.read(piece, 0, Math.min(piece.length, toBytes - offset), offset);
      if (bytesRead === 0) throw damagedFile(path, "it is truncated");
      offset += bytesRead;
      yield piece.subarray(0, bytesRead);
    }
  } catch (cause) {
    throw ioError(cause, path);
  }
}

/**
 * Writes pieces to a stream, and ends it. Unlike `pipeline`, it waits until each piece is consumed. The source can therefore
 * reuse one buffer, instead of leaving tens of megabytes to the garbage collector.
 */
export async function writePieces(pieces: ReturnType<ObjectBody>, stream: Writable): Promise<void> {
  // A request that fails before it is connected never calls back.
  const closed = new Promise((resolve) => stream.once("close", resolve));
  try {
    for await (const piece of pieces) {
      if (stream.destroyed) return;
      await Promise.race([closed, new Promise((resolve) => stream.write(piece, resolve))]);
    }
    stream.end();
  } catch (error) {
    stream.destroy(error as Error);
  }
}

/** Returns the error for a local backup that is too damaged to upload. */
export function damagedFile(path: string, reason: string): BackupError {
  return new BackupError("DAMAGED", `cannot upload ${path}: ${reason}`, {
    path,
    remedy: "check the disk, and run `ovnha backup verify` on the file",
  });
}

/** Returns whether a range of a local database file consists of complete records with the right hashes. */
export async function hasIntactRecords(path: string, fromBytes: number, toBytes: number): Promise<boolean> {
  let record: { readonly hash: Hash; readonly sha1: string; missingBytes: number } | undefined;
  let rest: Buffer = Buffer.alloc(0);
  for await (const piece of fileRange(path, fromBytes, toBytes)) {
    rest = rest.length === 0 ? piece : Buffer.concat([rest, piece]);
    while (rest.length > 0) {
      if (record === undefined) {
        const header = parseRecordHeader(rest);
        if (header === undefined) break;
        record = { hash: createHash("sha1"), sha1: header.sha1, missingBytes: header.bodyBytes };
        rest = rest.subarray(header.headerBytes);
      }
      const body = rest.subarray(0, record.missingBytes);
      rest = rest.subarray(body.length);
      record.hash.update(body);
      record.missingBytes -= body.length;
      if (record.missingBytes > 0) break;
      if (record.hash.digest("hex") !== record.sha1) return false;
      record = undefined;
    }
    if (rest.length > RECORD_HEADER_BYTES_MAX) return false;
    rest = Buffer.from(rest);
  }
  return record === undefined && rest.length === 0;
}

/** Returns whether an error concerns only one local backup or a file beside it, so that other backups can still be uploaded. */
export function isAboutFile(error: unknown, path: string): error is BackupError {
  return error instanceof BackupError && error.code !== "ABORTED" && error.path?.startsWith(path) === true;
}
