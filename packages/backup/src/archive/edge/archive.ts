/** A backup set as one tar archive in a stream, for programs that encrypt it and store it elsewhere. */
import { createReadStream, mkdtempSync, readdirSync, rmSync, statfsSync, statSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { addAbortSignal, type Readable, type Writable } from "node:stream";
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { BackupError } from "../../error.ts";
import { checkOptions } from "../../safety.ts";
import { ioError } from "../../store/edge/io-error.ts";
import { aborted } from "../../store/edge/publish.ts";
import { archiveAround } from "../../store/edge/stored.ts";
import { verifyBackup } from "../../verify/edge/verify-backup.ts";
import { BLOCK_BYTES, tarHeader } from "../tar.ts";
import { takeBackup, type TakenSet, type TakeOptions } from "../../take/edge/take-backup.ts";

/** The part of the free space that is kept for other programs. */
const ROOM_KEPT = 0.1;

export type Scratch = Disposable & { readonly path: string };

/** Calls `remove` at the disposal, or else when the process exits, as it does at a second Ctrl-C. */
export function removedAtExit(path: string, remove: () => unknown): Scratch {
  process.on("exit", remove);
  const dispose = (): void => {
    process.off("exit", remove);
    remove();
  };
  return { path, [Symbol.dispose]: dispose };
}

/** Makes a temporary folder that only this user can read. */
export function scratchFolder(): Scratch {
  const path = mkdtempSync(join(tmpdir(), "ovnha-archive-"));
  return removedAtExit(path, () => rmSync(path, { recursive: true, force: true }));
}

/**
 * Takes a backup into a private temporary folder, verifies it, and only then writes it to `output` as a tar archive. It does not end
 * `output`. The paths in the result are the names of the entries.
 *
 * @throws BackupError like `takeBackup`, or `DAMAGED`. Then `output` has got nothing, or an archive without its end.
 */
export async function takeArchive(
  output: Writable,
  options: Omit<TakeOptions, "into" | "createFolder">,
): Promise<TakenSet> {
  checkOptions("takeArchive", options);
  using folder = scratchFolder();
  const full = new AbortController();
  const signal = options.signal === undefined ? full.signal : AbortSignal.any([options.signal, full.signal]);
  const keptBytes = freeBytes(folder.path) * ROOM_KEPT;
  const onProgress: TakeOptions["onProgress"] = (progress) => {
    if (freeBytes(folder.path) < keptBytes) full.abort(noRoom(tmpdir()));
    options.onProgress?.(progress);
  };
  const taken = await takeBackup({ ...options, into: folder.path, signal, onProgress }).catch((error: unknown) => {
    throw full.signal.reason ?? error;
  });
  for (const { path } of taken.backups) {
    const { problems } = await verifyBackup(path, { signal, bytesMax: options.bytesMax });
    const problem = problems.find(({ severity }) => severity === "error");
    if (problem !== undefined)
      throw new BackupError(
        "DAMAGED",
        `no archive was written, because ${basename(path)} failed verification: ${problem.message}`,
      );
  }
  await writeAll(tarOf(folder.path), output, signal).catch((cause: Error) => {
    aborted(signal);
    throw new BackupError("IO", `the archive is incomplete, because a write failed: ${cause.message}`, { cause });
  });
  const backups = taken.backups.map(({ path, manifestPath, manifest }) => ({
    path: basename(path),
    manifestPath: basename(manifestPath),
    manifest,
  }));
  return { ...taken, backups };
}

/** Unlike `pipeline` for a stream that stays open, it also waits for the last write, which can fail like any other. */
async function writeAll(pieces: AsyncIterable<Uint8Array>, output: Writable, signal: AbortSignal): Promise<void> {
  let fail = (_error: unknown): void => {};
  const onFailure = (error: unknown): void => fail(error);
  output.once("error", onFailure);
  signal.addEventListener("abort", onFailure, { once: true });
  for await (const piece of pieces)
    await new Promise<void>((resolve, reject) => {
      signal.throwIfAborted();
      fail = reject;
      output.write(piece, (error) => (error ? reject(error) : resolve()));
    });
  output.off("error", onFailure);
  signal.removeEventListener("abort", onFailure);
}

async function* tarOf(folder: string): AsyncGenerator<Uint8Array, void> {
  for (const name of readdirSync(folder).sort()) {
    const { size, mtimeMs } = statSync(join(folder, name));
    yield tarHeader(name, size, mtimeMs);
    yield* createReadStream(join(folder, name));
    yield new Uint8Array((BLOCK_BYTES - (size % BLOCK_BYTES)) % BLOCK_BYTES);
  }
  // Nothing follows these two blocks, so a reader notices the loss of even one byte.
  yield new Uint8Array(2 * BLOCK_BYTES);
}

/**
 * Stores a stream as a new private file, and checks that it is an archive that has its end. All functions that read backups take `path`.
 * @throws BackupError `DAMAGED`, `EXISTS`, `LIMIT`, `IO`, `ABORTED`; then no file is left behind.
 */
export async function receiveArchive(
  input: Readable,
  path: string,
  { signal }: { readonly signal?: AbortSignal | undefined } = {},
): Promise<void> {
  await using file = await open(path, "wx", 0o600).catch((cause: unknown) => {
    throw ioError(cause, path);
  });
  try {
    const roomBytes = freeBytes(path) * (1 - ROOM_KEPT);
    let bytes = 0;
    for await (const piece of signal === undefined ? input : addAbortSignal(signal, input)) {
      bytes += piece.length;
      if (bytes > roomBytes) throw noRoom(dirname(path));
      await file.writeFile(piece);
    }
    await file.sync();
    const archive = await archiveAround(`${path}/`, signal);
    if (archive !== undefined && archive.damage === undefined) return;
    const what = bytes === 0 ? "is empty" : `is not a complete archive (${formatBytes(bytes)} received)`;
    const remedy =
      "check the command that produced the input. If the input is a single database file, pass its path instead";
    throw new BackupError("DAMAGED", `the input ${what}`, { cause: archive?.damage, remedy });
  } catch (cause) {
    rmSync(path, { force: true });
    aborted(signal);
    throw ioError(cause, path);
  }
}

function freeBytes(path: string): number {
  const { bavail, bsize } = statfsSync(path);
  return bavail * bsize;
}

function noRoom(folder: string): BackupError {
  const remedy =
    "free space there, or choose another directory with TMPDIR. If you are running `ovnha restore`, use --work instead of TMPDIR";
  return new BackupError("LIMIT", `not enough free space for the archive in ${folder}`, { remedy });
}
