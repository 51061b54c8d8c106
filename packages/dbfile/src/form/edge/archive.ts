/** An archive as a folder: the names of its entries, and their bytes as they are stored. */
import { type Stats, statfsSync, statSync } from "node:fs";
import { stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, normalize } from "node:path";
import { DbFileError } from "../../error.ts";
import { openReadableFile, type ReadableFile } from "../../file/edge/file.ts";
import { copyOf, type ScratchOptions } from "./scratch.ts";
import { type Inside, outerPath, piecesOf, type Place, walk } from "./walk.ts";

/** `offset` counts the bytes of all entries before it. `held`: its bytes, or why they cannot be read. */
type Entry = Place & { readonly offset: number; readonly sizeBytes: number; readonly held?: Uint8Array | DbFileError };

/** Small entries stay in memory, so that manifests cost no further pass. */
const SMALL_BYTES = 1 << 16;
const HELD_BYTES_MAX = 1 << 25;
/** A packed archive can be read only from its beginning. After this many passes, one copy of all entries is cheaper. */
const PASSES_MAX = 10;
const IDLE_MS = 60_000;

let last: { readonly archive: Archive; readonly timer: NodeJS.Timeout } | undefined;

/**
 * Returns the archive that `path` leads into, if any; `ARCHIVE/` leads to its top. The last one is remembered for a minute,
 * unless it changes. @throws DbFileError `IO`, `LIMIT`, `ABORTED`
 */
export async function archiveOf(path: string, signal?: AbortSignal): Promise<Archive | undefined> {
  // Most paths lead into no archive, and for those a file server that hangs must not stop the whole process.
  if ((await stat(path).catch(({ code }: NodeJS.ErrnoException) => code)) !== "ENOTDIR") return undefined;
  const outer = normalize(outerPath(path));
  if (last?.archive.path !== outer || !last.archive.isCurrent()) {
    const archive = new Archive(outer);
    await archive.index(signal);
    if (archive.entries.size === 0) return undefined;
    forget();
    last = { archive, timer: setTimeout(forget, IDLE_MS).unref() };
  }
  last.timer.refresh();
  return last.archive;
}

function forget(): void {
  clearTimeout(last?.timer);
  last?.archive.release();
  last = undefined;
}

export class Archive {
  readonly path: string;
  readonly stats: Stats;
  /** By their normalized paths. As in tar, a later entry replaces an earlier one of the same name. */
  readonly entries: Map<string, Entry> = new Map();
  /** The paths in each folder. */
  readonly folders: Map<string, Set<string>> = new Map();
  /** Those of the folders that are archives themselves. */
  readonly inner: Set<string> = new Set();
  /** Why the archive, or one within it, cannot be read to its end. */
  damage: DbFileError | undefined;
  #copy: ReadableFile | undefined;
  #passes = 0;
  #users = 1;

  constructor(path: string) {
    this.path = path;
    this.stats = statSync(path);
  }

  isCurrent(): boolean {
    const now = statSync(this.path, { throwIfNoEntry: false });
    return (["dev", "ino", "size", "ctimeMs"] as const).every((key) => now?.[key] === this.stats[key]);
  }

  async index(signal: AbortSignal | undefined): Promise<void> {
    let [offset, heldBytes] = [0, 0];
    for await (const { bytes, ...place } of this.#stored(signal)) {
      const pieces: Uint8Array[] = [];
      let sizeBytes = 0;
      let held: Entry["held"];
      try {
        if (bytes instanceof DbFileError) throw bytes;
        for await (const piece of bytes) {
          sizeBytes += piece.length;
          if (sizeBytes <= SMALL_BYTES) pieces.push(piece);
        }
        if (sizeBytes <= SMALL_BYTES) heldBytes += sizeBytes;
        if (sizeBytes <= SMALL_BYTES && heldBytes <= HELD_BYTES_MAX) held = Buffer.concat(pieces);
      } catch (cause) {
        held = damageOf(cause);
      }
      this.entries.set(place.path, { ...place, offset, sizeBytes, ...(held && { held }) });
      offset += sizeBytes;
      if (place.archive !== this.path) this.inner.add(place.archive ?? "");
      for (let at = place.path; at !== this.path; at = dirname(at))
        this.folders.set(dirname(at), (this.folders.get(dirname(at)) ?? new Set<string>()).add(at));
    }
  }

  /** Yields the bytes of an entry as they are stored. @throws DbFileError `DAMAGED`, `FORMAT`, `IO`, `ABORTED` */
  async *pieces(entry: Entry, { signal, scratch }: ScratchOptions = {}): AsyncGenerator<Uint8Array, void> {
    const { held, offset, sizeBytes, ordinal } = entry;
    if (held instanceof DbFileError) throw held;
    if (held !== undefined) return yield held;
    this.#users++;
    try {
      // The copy only saves time, so reading goes on without it.
      if (++this.#passes === PASSES_MAX) this.#copy = await this.#copyAll({ signal, scratch }).catch(() => undefined);
      if (this.#copy !== undefined && offset + sizeBytes <= this.#copy.sizeBytes)
        return yield* piecesOf(this.#copy, offset, offset + sizeBytes, signal);
      for await (const { bytes, ...place } of this.#stored(signal))
        if (place.ordinal === ordinal && !(bytes instanceof DbFileError)) return yield* bytes;
    } finally {
      this.release();
    }
  }

  /** Frees the copy, once it is forgotten and no one reads it. */
  release(): void {
    if (--this.#users > 0) return;
    this.#copy?.close();
    this.#copy = undefined;
  }

  /** Copies the entries up to the first damage, into at most half of the free space. */
  async #copyAll({ signal, scratch = tmpdir() }: ScratchOptions): Promise<ReadableFile> {
    const stored = this.#stored(signal);
    const pieces = async function* (): AsyncGenerator<Uint8Array, void> {
      const { bavail, bsize } = statfsSync(scratch);
      let roomBytes = (bavail * bsize) / 2;
      try {
        for await (const { bytes } of stored)
          for await (const piece of bytes instanceof DbFileError ? [] : bytes) {
            roomBytes -= piece.length;
            if (roomBytes < 0) return;
            yield piece;
          }
      } catch (cause) {
        damageOf(cause);
      }
    };
    return copyOf(this.path, { layers: [], modifiedMs: 0 }, pieces(), scratch);
  }

  async *#stored(signal: AbortSignal | undefined): AsyncGenerator<Inside, void> {
    using file = openReadableFile(this.path);
    if (!this.isCurrent()) throw new DbFileError("IO", `${this.path} changed while it was read`, { path: this.path });
    try {
      for await (const inside of walk(file, this.path, { signal, isStored: true }))
        if (inside.path !== this.path) yield inside;
    } catch (cause) {
      this.damage = damageOf(cause);
    }
  }
}

function damageOf(cause: unknown): DbFileError {
  if (cause instanceof DbFileError && ["DAMAGED", "FORMAT"].includes(cause.code)) return cause;
  throw cause;
}

/** Does what `walk` does, without a pass through the archive if `wanted` is a readable entry. */
export async function* walkTo(
  outer: ReadableFile,
  wanted: string,
  options: ScratchOptions,
): AsyncGenerator<Inside, void> {
  const archive = await archiveOf(wanted, options.signal);
  const entry = archive?.entries.get(normalize(wanted));
  if (archive === undefined || entry === undefined || entry.held instanceof DbFileError)
    yield* walk(outer, wanted, options);
  else yield* walk(outer, wanted, options, { ...entry, path: wanted }, archive.pieces(entry, options));
}
