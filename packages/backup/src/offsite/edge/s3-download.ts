/** Reads an object, and continues a download that breaks or stalls. Its reader sees one uninterrupted stream. */
import { BackupError } from "../../error.ts";
import { changedObjectError } from "../s3-errors.ts";
import { firstBytes } from "./pieces.ts";
import { type Connection, type S3Reply, type S3Request, sendRequest } from "./s3-request.ts";

const ATTEMPTS_MAX = 20;
/** A download fails sooner if this many attempts in a row add no data. */
const EMPTY_ATTEMPTS_MAX = 2;

/** Returns the bytes of an object, or undefined if it does not exist. @throws BackupError */
export async function getObject(
  connection: Connection,
  target: string,
  signal: AbortSignal | undefined,
): Promise<AsyncIterable<Uint8Array> | undefined> {
  const request: S3Request = { action: "read from", method: "GET", target, signal };
  const reply = await sendRequest(connection, request);
  return reply && resumedBody(connection, request, reply);
}

async function* resumedBody(connection: Connection, request: S3Request, first: S3Reply): AsyncGenerator<Uint8Array> {
  let reply = first;
  let receivedBytes = 0;
  let emptyAttempts = 0;
  for (let attempt = 1; ; attempt++) {
    const earlierBytes = receivedBytes;
    try {
      for await (const piece of skipBytes(reply.body, receivedBytes - reply.fromBytes)) {
        receivedBytes += piece.length;
        yield piece;
      }
      return;
    } catch (error) {
      emptyAttempts = receivedBytes === earlierBytes ? emptyAttempts + 1 : 0;
      const isBroken = error instanceof BackupError && error.code === "IO";
      if (!isBroken || attempt === ATTEMPTS_MAX || emptyAttempts === EMPTY_ATTEMPTS_MAX) throw error;
    }
    const next = await sendRequest(connection, { ...request, fromBytes: receivedBytes });
    if (next === undefined || next.etag !== first.etag) {
      // Stopping after the first piece closes the connection.
      if (next !== undefined) await firstBytes(next.body, 0).catch(() => undefined);
      throw changedObjectError(connection);
    }
    reply = next;
  }
}

async function* skipBytes(pieces: AsyncIterable<Uint8Array>, bytes: number): AsyncGenerator<Uint8Array> {
  let offset = 0;
  for await (const piece of pieces) {
    if (offset + piece.length > bytes) yield piece.subarray(Math.max(0, bytes - offset));
    offset += piece.length;
  }
}
