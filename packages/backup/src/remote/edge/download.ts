/** Copies the recent backups of another host or a pod into a local directory. */
import { createReadStream } from "node:fs";
import { mkdir } from "node:fs/promises";
import { basename, join } from "node:path";
import type { Runner } from "@ovnha/runner";
import { BackupError } from "../../error.ts";
import { restoreCandidates } from "../../catalogue/candidates.ts";
import { entriesIn } from "../../catalogue/edge/read.ts";
import { digestFile } from "../../store/edge/digest.ts";
import { removeBackup } from "../../store/edge/remove.ts";
import { Replacement, replaceText } from "../../store/edge/replacement.ts";
import { STREAM_DIRECTORY } from "../../store/stream-state.ts";
import { LIST_LIMITS, LIST_SCRIPT, parseListing, type RemoteEntry } from "../listing.ts";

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
  if (existing?.sha256 !== backup.manifest?.file.sha256) {
    using file = new Replacement(join(into, name));
    await receive(runner, backup, file, signal);
  }
  writeCompanions(into, backup);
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
  if (offset < stream.bytes) {
    using file = new Replacement(copy);
    if (offset > 0) for await (const chunk of createReadStream(copy, { end: offset - 1, signal })) file.append(chunk);
    await receive(runner, stream, file, signal);
  }
  writeCompanions(directory, stream);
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
  const limits = { ...LIST_LIMITS, signal };
  const { exitCode, stdout, stderr } = await runner.run("sh", ["-c", LIST_SCRIPT, "ovnha", ...from], limits);
  if (exitCode === 0) return stdout;
  throw new BackupError("IO", `cannot list the backups in ${runner.name}: ${stderr.trim().slice(-500)}`);
}

function writeCompanions(directory: string, { path, companions }: RemoteEntry): void {
  for (const { suffix, text } of companions) replaceText(join(directory, basename(path) + suffix), text);
}

function transferMs(bytes: number): number {
  return COMMAND_MS + Math.ceil(bytes / BYTES_PER_MS_MIN);
}

/** Appends the rest of a remote file, up to its listed size, and commits the copy. */
async function receive(
  runner: Runner,
  { path, bytes }: RemoteEntry,
  file: Replacement,
  signal: AbortSignal | undefined,
): Promise<void> {
  let received = file.sizeBytes;
  const args = ["-c", 'head -c "$2" "$1" | tail -c "+$3"', "ovnha", path, String(bytes), String(received + 1)];
  const { exitCode, stderr } = await runner.run("sh", args, {
    timeoutMs: transferMs(bytes),
    signal,
    onStdout: (chunk) => {
      received += chunk.length;
      if (received <= bytes) file.append(chunk);
    },
  });
  if (exitCode === 0 && received === bytes) return file.commit();
  const reason = stderr.trim().slice(-500) || `received ${received} of ${bytes} bytes`;
  throw new BackupError("IO", `cannot copy ${path} from ${runner.name}: ${reason}`);
}
