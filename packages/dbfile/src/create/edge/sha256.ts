/** Hashes a large file in a worker thread. Without SHA instructions, one core needs about a second for 250 MB. */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import type { DbFile } from "../../file/edge/db-file.ts";

/** A smaller file is hashed in less time than a thread needs to start. */
export const THREAD_BYTES_MIN = 16_000_000;

/** The program is a string, so that it also works in a bundle. */
const HASH_PROGRAM = `
const { readSync } = require("node:fs");
const { parentPort, workerData: fd } = require("node:worker_threads");
const hash = require("node:crypto").createHash("sha256");
const piece = Buffer.allocUnsafe(1 << 18);
for (let offset = 0; ; ) {
  const size = readSync(fd, piece, 0, piece.length, offset);
  if (size === 0) break;
  hash.update(piece.subarray(0, size));
  offset += size;
}
parentPort.postMessage(hash.digest("hex"));
`;

/** Returns the SHA-256 of an open file with the descriptor `fd`. @throws DbFileError `IO`, `ABORTED` */
export async function sha256Of(file: DbFile, fd: number, signal: AbortSignal | undefined): Promise<string> {
  if (file.sizeBytes < THREAD_BYTES_MIN) return await hashHere(file, signal);
  // If the worker fails, the main thread either does its work or throws the usual error.
  return await hashInThread(fd, signal).catch(() => hashHere(file, signal));
}

async function hashHere(file: DbFile, signal: AbortSignal | undefined): Promise<string> {
  const hash = createHash("sha256");
  for await (const piece of file.pieces({ signal })) hash.update(piece);
  return hash.digest("hex");
}

async function hashInThread(fd: number, signal: AbortSignal | undefined): Promise<string> {
  const worker = new Worker(HASH_PROGRAM, { eval: true, workerData: fd, execArgv: [], env: {} });
  // An error after a cancellation must not end the process.
  worker.on("error", () => {});
  try {
    const [hash] = await once(worker, "message", { signal });
    return hash as string;
  } finally {
    await worker.terminate();
  }
}
