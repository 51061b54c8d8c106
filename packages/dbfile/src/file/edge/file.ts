/** Files of the operating system: read in windows, never held whole. */
import { hash } from "node:crypto";
import { channel } from "node:diagnostics_channel";
import { closeSync, constants, fstatSync, openSync, readSync } from "node:fs";
import { DbFileError } from "../../error.ts";

/** Bytes that one read asks for. */
export const WINDOW_BYTES: number = 1 << 20;

/** Reports how far the work on a file has come; see docs/reference/commands.md#progress. */
const progress = channel("ovnha:progress");

/** A file that is open for reading. It stays the same file if another one gets its name. */
export interface ReadableFile extends Disposable {
  readonly path: string;
  /** The size when the file was opened. What is appended later is ignored. */
  readonly sizeBytes: number;
  /** Modification time, milliseconds since 1970. */
  readonly modifiedMs: number;
  /** Only of an unpacked copy: the layers that were removed, the outermost first, such as `gzip` and `tar`. */
  readonly packing?: readonly string[] | undefined;
  /**
   * Up to `into.length` bytes from `offset`; fewer only at the end of the file. Synchronous: a window is read faster than
   * a promise is kept, and callers give way to others between windows.
   */
  readAt(offset: number, into: Uint8Array): number;
  /** Reports that a walk over the log has reached one of its entries, counted from 1. */
  reachEntry?(entry: number, entries: number, offset: number): void;
  close(): void;
}

/** @throws DbFileError `NOT_FOUND` or `IO`. */
export function openReadableFile(path: string): ReadableFile {
  // Without O_NONBLOCK, opening a named pipe without a writer blocks the whole process.
  const fd = attempt(path, "open", () => openSync(path, constants.O_RDONLY | constants.O_NONBLOCK));
  const stat = attempt(path, "read the size of", () => fstatSync(fd));
  if (!stat.isFile()) {
    closeSync(fd);
    throw new DbFileError(
      "IO",
      `${path} is not a regular file. If it is a pipe or a device, save its content to a file first`,
      { path },
    );
  }
  return readableOf(fd, { path, sizeBytes: stat.size, modifiedMs: stat.mtimeMs });
}

/** The result owns the descriptor. */
export function readableOf(
  fd: number,
  facts: Pick<ReadableFile, "path" | "sizeBytes" | "modifiedMs" | "packing">,
): ReadableFile {
  const { path, sizeBytes } = facts;
  let open = true;
  const close = (): void => {
    if (open) closeSync(fd);
    open = false;
  };
  return {
    ...facts,
    readAt(offset, into) {
      if (!open) throw new DbFileError("ARGUMENT", `${path} was closed`, { path });
      const wanted = Math.max(0, Math.min(into.length, sizeBytes - offset));
      let got = 0;
      while (got < wanted) {
        const read = attempt(path, "read", () => readSync(fd, into, got, wanted - got, offset + got));
        if (read === 0) break;
        got += read;
      }
      progress.publish({ work: "read", path, doneBytes: offset + got, totalBytes: sizeBytes });
      return got;
    },
    reachEntry(entry, entries, offset) {
      const doneBytes = entry === entries ? sizeBytes : offset;
      progress.publish({ work: "replay", path, doneBytes, totalBytes: sizeBytes, entry, entries });
    },
    close,
    [Symbol.dispose]: close,
  };
}

/** 40 hexadecimal digits, in lower case. */
export function sha1Hex(bytes: Uint8Array): string {
  return hash("sha1", bytes, "hex");
}

/** Returns one character for each byte of `[from, to)`. */
export function latin1Text(bytes: Uint8Array, from: number, to: number): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset + from, to - from).toString("latin1");
}

function attempt<T>(path: string, what: string, act: () => T): T {
  try {
    return act();
  } catch (cause) {
    const code = (cause as NodeJS.ErrnoException).code === "ENOENT" ? "NOT_FOUND" : "IO";
    throw new DbFileError(code, `cannot ${what} ${path}: ${(cause as Error).message}`, { path, cause });
  }
}
