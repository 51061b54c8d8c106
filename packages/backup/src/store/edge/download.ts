/** Copies the recent backups of another host or a pod into a local directory. */
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { mkdir, open, rename, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import type { Runner } from "@ovnha/runner";
import { BackupError } from "../../error.ts";
import { manifestName, partialName, siteName, verifiedName } from "../names.ts";
import { LIST_SCRIPT, parseListing, type RemoteBackup, restoreCandidates } from "../remote.ts";
import { digestFile } from "./digest.ts";
import { listBackups } from "./list.ts";

export type DownloadOptions = {
  /** Shell patterns of the remote directories, without spaces. Missing directories are skipped. */
  readonly from: readonly string[];
  readonly into: string;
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
export async function downloadBackups(runner: Runner, { from, into, signal, onNote }: DownloadOptions): Promise<void> {
  const limits = { timeoutMs: COMMAND_MS, outputBytesMax: LISTING_BYTES_MAX, signal };
  const listing = await runner.run("sh", ["-c", LIST_SCRIPT, "ovnha", ...from], limits);
  if (listing.exitCode !== 0)
    throw new BackupError("IO", `cannot list the backups in ${runner.name}: ${listing.stderr.trim().slice(-500)}`);
  const { backups, problems } = parseListing(listing.stdout);
  for (const problem of problems) onNote?.(`skipping a backup in ${runner.name}: ${problem}`);

  await mkdir(into, { recursive: true, mode: 0o700 });
  for (const backup of restoreCandidates(backups, Date.now())) {
    const name = basename(backup.path);
    const existing = await digestFile(join(into, name), signal).catch(() => undefined);
    if (existing?.sha256 !== backup.manifest.file.sha256)
      await replaceFile(into, name, (fd) => receive(runner, backup, fd, signal));
    for (const companion of backup.companions)
      await replaceFile(into, companion.name, async (fd) => writeFileSync(fd, companion.text));
  }
  await removeSuperseded(into);
}

async function receive(
  runner: Runner,
  { path, bytes }: RemoteBackup,
  fd: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  let received = 0;
  const { exitCode, stderr } = await runner.run("head", ["-c", String(bytes), path], {
    timeoutMs: COMMAND_MS + Math.ceil(bytes / BYTES_PER_MS_MIN),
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

async function removeSuperseded(directory: string): Promise<void> {
  const { backups } = await listBackups(directory);
  const kept = new Set(restoreCandidates(backups, Date.now()));
  for (const { path } of backups.filter((backup) => !kept.has(backup)))
    for (const file of [manifestName(path), verifiedName(path), siteName(path), path]) await rm(file, { force: true });
}
