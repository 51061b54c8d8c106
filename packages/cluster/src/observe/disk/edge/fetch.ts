/** Gets the bytes of a database file from its host. */
import { randomUUID } from "node:crypto";
import { channel } from "node:diagnostics_channel";
import { closeSync, openSync, readSync, unlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DbFile } from "@ovnha/dbfile/internal";
import type { Runner } from "@ovnha/runner";
import { USE_SUDO } from "../../../control/tool-failure.ts";
import { ClusterError } from "../../../error.ts";
import type { FileStat } from "../host-report.ts";
import { REPLACED, SEND_SCRIPT } from "../host-script.ts";
import type { News } from "./readings.ts";

/** A file on a host, as it was a moment ago. */
export type Source = {
  readonly runner: Runner;
  readonly path: string;
  readonly stat: FileStat;
  /** Bytes of the file with this `stat` that have arrived already. */
  readonly news?: News | undefined;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
};

/** A larger copy is stored in a temporary file. */
export const MEMORY_BYTES_MAX: number = 32 << 20;
/** The time limit of a transfer allows for 1 MB/s. */
const BYTES_PER_MS = 1_000;
/** Reports how far the work on a file has come; see docs/reference/commands.md#progress. */
const progress = channel("ovnha:progress");

/** @throws ClusterError `PRECONDITION` if the file was replaced or cut in the meantime, `RUNNER` */
async function send(source: Source, offset: number, take: (chunk: Uint8Array, at: number) => void): Promise<void> {
  const { runner, path, stat, signal } = source;
  const length = stat.sizeBytes - offset;
  let received = 0;
  let failure: unknown;
  const args = ["-c", SEND_SCRIPT, "ovnha", path, stat.id, `${offset}`, `${length}`];
  const { exitCode, stderr } = await runner.run("sh", args, {
    timeoutMs: source.timeoutMs + Math.ceil(length / BYTES_PER_MS),
    signal,
    onStdout(chunk) {
      try {
        if (failure === undefined && received + chunk.length <= length) take(chunk, received);
      } catch (error) {
        failure = error;
      }
      received += chunk.length;
      progress.publish({ work: "fetch", path, host: runner.name, doneBytes: received, totalBytes: length });
    },
  });
  if (failure !== undefined) throw failure;
  if (exitCode === 0 && received === length) return;
  if (exitCode === REPLACED || (exitCode === 0 && stderr === ""))
    throw new ClusterError("PRECONDITION", `${path} changed while it was being read; try again`);
  throw new ClusterError("RUNNER", `cannot read ${path}: ${stderr.trim().slice(-500)}; ${USE_SUDO}`);
}

/** Returns the bytes from an offset to the end. */
export async function fetchEnd(source: Source, offset: number): Promise<Buffer> {
  const { news } = source;
  if (news !== undefined && news.offset <= offset) return news.bytes.subarray(offset - news.offset);
  const bytes = Buffer.alloc(source.stat.sizeBytes - offset);
  await send(source, offset, (chunk, at) => bytes.set(chunk, at));
  return bytes;
}

/** Returns a copy of the whole file. It has no name on this machine, so that nothing remains if this process is killed. */
export async function fetchFile(source: Source): Promise<DbFile> {
  const { path, stat } = source;
  const copy = (readAt: DbFile["file"]["readAt"], close = (): void => {}): DbFile =>
    new DbFile({ ...stat, path, readAt, close, [Symbol.dispose]: close });
  if (stat.sizeBytes <= MEMORY_BYTES_MAX) {
    const bytes = await fetchEnd(source, 0);
    return copy((offset, into) => bytes.subarray(offset).copy(into));
  }
  const name = join(tmpdir(), `ovnha-${randomUUID()}`);
  let opened: number | undefined;
  try {
    const fd = openSync(name, "wx+", 0o600);
    opened = fd;
    unlinkSync(name);
    await send(source, 0, (chunk) => writeFileSync(fd, chunk));
    return copy(
      (offset, into) => {
        const read = readSync(fd, into, 0, into.length, offset);
        const host = source.runner.name;
        progress.publish({ work: "read", path, host, doneBytes: offset + read, totalBytes: stat.sizeBytes });
        return read;
      },
      () => closeSync(fd),
    );
  } catch (cause) {
    if (opened !== undefined) closeSync(opened);
    const { syscall, message } = cause as NodeJS.ErrnoException;
    if (syscall === undefined) throw cause;
    const remedy = `set TMPDIR to a directory with at least ${Math.ceil(stat.sizeBytes / 2 ** 20)} MiB free`;
    throw new ClusterError("LIMIT", `cannot copy ${path} to ${tmpdir()}: ${message}; ${remedy}`, { cause });
  }
}
