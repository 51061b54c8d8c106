/** Copies the recent backups of another host or a pod into a local directory. */
import { randomBytes } from "node:crypto";
import { createReadStream, writeFileSync } from "node:fs";
import { mkdir, open, rename, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import type { Runner } from "@ovnha/runner";
import { forwarded } from "../../arguments.ts";
import { BackupError } from "../../error.ts";
import { restoreCandidates } from "../../catalogue/candidates.ts";
import { entriesIn } from "../../catalogue/edge/read.ts";
import { digestFile } from "../../store/edge/digest.ts";
import { removeBackup } from "../../store/edge/remove.ts";
import { partialName } from "../../store/names.ts";
import { STREAM_DIRECTORY } from "../../store/stream-state.ts";
import { LIST_SCRIPT, parseListing, type RemoteEntry } from "../listing.ts";

export type DownloadOptions = {
  /** Shell patterns of the remote directories, without spaces. Missing directories are skipped. */
  readonly from: readonly string[];
  readonly into: string;
  /** Also copies the continuous backup's files that cover this moment, in ms since 1970. */
  readonly atMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called for each backup that is skipped because it cannot be read. */
  readonly onNote?: ((text: string) => void) | undefined;
};

const LISTING_BYTES_MAX = 64 * 2 ** 20;
const COMMAND_MS = 30_000;
/** The slowest transfer that is waited for: 100 kB/s. */
const BYTES_PER_MS_MIN = 100;

/**
 * Copies the backups that a restore could choose. An intact local copy is reused. It is removed only when newer backups replace it,
 * and not when the remote directory loses it, because it may then be the last copy.
 * @throws BackupError `IO`; RunnerError
 */
export async function downloadBackups(runner: Runner, options: DownloadOptions): Promise<void> {
  const { into, atMs, signal, onNote } = options;
  const { entries, problems } = parseListing(await list(runner, options));
  for (const problem of problems) onNote?.(`skipping a backup in ${runner.name}: ${problem}`);

  await mkdir(into, { recursive: true, mode: 0o700 });
  for (const entry of restoreCandidates(entries, Date.now(), atMs)) {
    if (entry.kind !== "continuous") {
      await downloadPeriodic(runner, entry, into, signal);
      continue;
    }
    // A file can expire while it is copied. The other backups are still useful then.
    await downloadStream(runner, entry, join(into, STREAM_DIRECTORY), signal).catch((error: Error) => {
      signal?.throwIfAborted();
      onNote?.(`skipping ${entry.path}, which may have the most recent data: ${error.message}`);
    });
  }
  const copies = await entriesIn(into);
  const kept = new Set(restoreCandidates(copies, Date.now(), atMs));
  for (const { path } of copies.filter((copy) => !kept.has(copy))) await removeBackup(path);
}

async function downloadPeriodic(
  runner: Runner,
  backup: RemoteEntry,
  into: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  const name = basename(backup.path);
  const existing = await digestFile(join(into, name), signal).catch(() => undefined);
  if (existing?.sha256 !== backup.manifest?.file.sha256)
    await replaceFile(into, name, (fd) => receive(runner, backup, 0, fd, signal));
  await writeCompanions(into, backup);
}

/** A continuous file only grows, so an intact earlier copy needs only the new bytes. */
async function downloadStream(
  runner: Runner,
  stream: RemoteEntry,
  directory: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const name = basename(stream.path);
  const copy = join(directory, name);
  const offset = await reusableBytes(runner, stream, copy, signal);
  if (offset < stream.bytes)
    await replaceFile(directory, name, async (fd) => {
      if (offset > 0)
        for await (const chunk of createReadStream(copy, { end: offset - 1, signal })) writeFileSync(fd, chunk);
      await receive(runner, stream, offset, fd, signal);
    });
  await writeCompanions(directory, stream);
}

/** Returns the size of the local copy if the remote file begins with the same bytes, and otherwise 0. */
async function reusableBytes(
  runner: Runner,
  { path }: RemoteEntry,
  copy: string,
  signal: AbortSignal | undefined,
): Promise<number> {
  const local = await digestFile(copy, signal).catch(() => undefined);
  if (local === undefined) return 0;
  const args = ["-c", 'head -c "$2" "$1" | sha256sum', "ovnha", path, String(local.bytes)];
  const { stdout } = await runner.run("sh", args, { timeoutMs: transferMs(local.bytes), signal });
  return stdout.startsWith(local.sha256) ? local.bytes : 0;
}

async function list(runner: Runner, { from, signal }: DownloadOptions): Promise<string> {
  const limits = { timeoutMs: COMMAND_MS, outputBytesMax: LISTING_BYTES_MAX, signal };
  const { exitCode, stdout, stderr } = await runner.run("sh", ["-c", LIST_SCRIPT, "ovnha", ...from], forwarded(limits));
  if (exitCode === 0) return stdout;
  throw new BackupError("IO", `cannot list the backups in ${runner.name}: ${stderr.trim().slice(-500)}`);
}

async function writeCompanions(directory: string, { path, companions }: RemoteEntry): Promise<void> {
  for (const { suffix, text } of companions)
    await replaceFile(directory, basename(path) + suffix, async (fd) => writeFileSync(fd, text));
}

function transferMs(bytes: number): number {
  return COMMAND_MS + Math.ceil(bytes / BYTES_PER_MS_MIN);
}

/** Appends the bytes of a remote file from `offset` to its listed size. */
async function receive(
  runner: Runner,
  { path, bytes }: RemoteEntry,
  offset: number,
  fd: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  let received = offset;
  const args = ["-c", 'head -c "$2" "$1" | tail -c "+$3"', "ovnha", path, String(bytes), String(offset + 1)];
  const { exitCode, stderr } = await runner.run("sh", args, {
    timeoutMs: transferMs(bytes),
    signal,
    // A synchronous write makes a slow disk slow down the sender.
    onStdout: (chunk) => {
      received += chunk.length;
      if (received <= bytes) writeFileSync(fd, chunk);
    },
  });
  if (exitCode === 0 && received === bytes) return;
  const reason = stderr.trim().slice(-500) || `received ${received} of ${bytes} bytes`;
  throw new BackupError("IO", `cannot copy ${path} from ${runner.name}: ${reason}`);
}

/** Writes a file under a temporary name first, so that another process never reads a part of it. */
async function replaceFile(directory: string, name: string, write: (fd: number) => Promise<void>): Promise<void> {
  const partial = join(directory, partialName(name, randomBytes(4).toString("hex")));
  const file = await open(partial, "wx", 0o600);
  try {
    await write(file.fd).finally(() => file.close());
    await rename(partial, join(directory, name));
  } finally {
    await rm(partial, { force: true });
  }
}
