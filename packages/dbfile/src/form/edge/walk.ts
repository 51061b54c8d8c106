/** Removes the layers of compression and archives from a file, and yields what is inside. */
import { statSync } from "node:fs";
import { dirname } from "node:path";
import type { Transform } from "node:stream";
import { setImmediate } from "node:timers/promises";
import * as zlib from "node:zlib";
import { DbFileError } from "../../error.ts";
import { openReadableFile, type ReadableFile } from "../../file/edge/file.ts";
import { type Compression, type Form, HEAD_BYTES, recognize, ZSTD_UNREAD } from "../form.ts";
import { entryName, type Layer, unpackCommand } from "../layers.ts";
import { type Access, isTarHeader } from "../tar-header.ts";
import { type Entry, tarEntries, zipEntries } from "./archives.ts";
import { ByteStream, decompress } from "./byte-stream.ts";

export type FormOptions = {
  /** Limit for all that is decompressed from one file, in bytes. Default: 16 GiB. */
  readonly bytesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** `isStored`: yields the entries of archives as they are stored, whatever they hold. `isAny`: yields text too. */
type WalkOptions = FormOptions & { readonly isStored?: boolean; readonly isAny?: boolean; readonly isPipe?: boolean };

/** `path` is that of the file, followed by the names within archives. `ordinal` tells entries of the same name apart. */
export type Place = {
  readonly path: string;
  readonly modifiedMs: number;
  /** Of the entries around it, and of itself. */
  readonly accesses?: readonly Access[];
  readonly layers: readonly Layer[];
  readonly ordinal?: number;
  /** The innermost archive around it. */
  readonly archive?: string;
};

/** `bytes` is a database, and is valid until the next result is asked for. */
export type Inside = Place & { readonly bytes: ByteStream | DbFileError };

const BYTES_MAX = 16 * 2 ** 30;
const LAYERS_MAX = 6;
const ENTRIES_MAX = 100_000;
const PIECE_BYTES = 1 << 18;
const TAR_HEAD_BYTES = 1024;

type Engine = Transform & zlib.Zlib;

const ENGINES: { readonly [method in Compression]: () => Engine } = {
  gzip: () => zlib.createGunzip({ chunkSize: PIECE_BYTES }),
  brotli: () => zlib.createBrotliDecompress({ chunkSize: PIECE_BYTES }),
  zstd: () => zlib.createZstdDecompress({ chunkSize: PIECE_BYTES }),
};

/** Opens the file on the disk, which is a part of `path` if that leads into an archive. @throws DbFileError `NOT_FOUND`, `IO` */
export function openOuterFile(path: string): ReadableFile {
  return openReadableFile(outerPath(path));
}

export function outerPath(path: string): string {
  return leadsThroughFile(path) ? outerPath(dirname(`${path}_`)) : path;
}

function leadsThroughFile(path: string): boolean {
  try {
    statSync(path);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOTDIR";
  }
}

/** Yields the bytes `[from, to)` of a file, and lets other work run between the pieces. */
export async function* piecesOf(
  file: ReadableFile,
  from: number,
  to: number,
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array, void> {
  for (let at = from; at < to;) {
    stopIfAborted(file, signal);
    const piece = Buffer.allocUnsafe(Math.min(PIECE_BYTES, to - at));
    const length = file.readAt(at, piece);
    if (length === 0) return;
    at += length;
    yield piece.subarray(0, length);
    await setImmediate();
  }
}

function stopIfAborted({ path }: ReadableFile, signal: AbortSignal | undefined): void {
  if (signal?.aborted === true)
    throw new DbFileError("ABORTED", `reading ${path} was canceled`, { path, cause: signal.reason });
}

/**
 * Yields what `file` has at or below `wanted`, in the order of the archive.
 * @throws DbFileError `DAMAGED` if the outermost layer is damaged, `LIMIT`, `IO`, `ABORTED`
 */
export function walk(
  file: ReadableFile,
  wanted: string,
  options: WalkOptions,
  from: Place = { path: file.path, layers: [], modifiedMs: file.modifiedMs },
  content: AsyncIterable<Uint8Array> = piecesOf(file, 0, file.sizeBytes, options.signal),
): AsyncGenerator<Inside, void> {
  return new Walk(file, wanted, options).open(from, content);
}

/**
 * Yields every file within a file, whatever it holds. `content` is read in place of the file; it cannot be a zip archive.
 * @throws DbFileError `NOT_FOUND`, `DAMAGED` if the outermost layer is damaged, `LIMIT`, `IO`, `ABORTED`
 */
export async function* contentsOf(
  path: string,
  options: FormOptions,
  content?: AsyncIterable<Uint8Array>,
): AsyncGenerator<Inside, void> {
  const close = (): void => {};
  // Only the reader of zip archives jumps to a place in the file.
  const readAt = (): never => {
    throw new DbFileError("FORMAT", `${path} is a zip archive, which cannot be read from a pipe; pass its path`, {
      path,
    });
  };
  const stream = { path, sizeBytes: Number.MAX_SAFE_INTEGER, modifiedMs: 0, readAt, close, [Symbol.dispose]: close };
  using file = content === undefined ? openReadableFile(path) : stream;
  yield* walk(file, path, { ...options, isAny: true, isPipe: content !== undefined }, undefined, content);
}

export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`);
}

class Walk {
  readonly #file: ReadableFile;
  readonly #wanted: string;
  readonly #options: WalkOptions;
  #bytes = 0;
  #entries = 0;

  constructor(file: ReadableFile, wanted: string, options: WalkOptions) {
    this.#file = file;
    this.#wanted = wanted;
    this.#options = options;
  }

  async *open(place: Place, content: AsyncIterable<Uint8Array>): AsyncGenerator<Inside, void> {
    const { path, layers } = place;
    if (layers.length > LAYERS_MAX) throw this.#limit(`has more than ${LAYERS_MAX} layers of archives and compression`);
    await using bytes = new ByteStream(content);
    const isEntry = this.#options.isStored === true && "entry" in (layers.at(-1) ?? {});
    if (isEntry && !holdsTar(await bytes.peek(TAR_HEAD_BYTES).catch(() => new Uint8Array())))
      return yield { ...place, bytes };
    const form = await formOf(
      await (this.#options.isAny === true ? bytes.peekIntact(HEAD_BYTES) : bytes.peek(HEAD_BYTES)),
    );
    const count = (): void => {
      if (++this.#entries > ENTRIES_MAX) throw this.#limit(`has more than ${ENTRIES_MAX} entries`);
    };
    if (form.kind === "compressed") {
      const inner = { ...place, layers: [...layers, { form: form.method }] };
      yield* this.open(inner, this.#counted(this.#decompressed(place, form.method, bytes, ENGINES[form.method]())));
    } else if (form.kind === "tar")
      for await (const entry of tarEntries(path, bytes, count)) yield* this.#enter(place, "tar", entry);
    else if (form.kind === "zip" && layers.length === 0) {
      const range = (from: number, to: number) => piecesOf(this.#file, from, to, this.#options.signal);
      for (const entry of zipEntries(this.#file, range, count)) yield* this.#enter(place, "zip", entry);
    } else if (form.kind === "zip")
      yield this.#refused(place, { kind: "unopened", what: "is a zip archive within another file", filter: undefined });
    else if (this.#options.isAny === true && !(form.kind === "unopened" && form.isOpaque === true))
      yield { ...place, bytes };
    else yield form.kind === "database" ? { ...place, bytes } : this.#refused(place, form);
  }

  async *#enter(
    archive: Place,
    form: "tar" | "zip",
    { name, modifiedMs, access, content }: Entry,
  ): AsyncGenerator<Inside, void> {
    const path = `${archive.path}/${entryName(name)}`;
    if (!isWithin(path, this.#wanted) && !isWithin(this.#wanted, path)) return;
    const layers = [...archive.layers, { form, entry: name }];
    if (!Number.isFinite(modifiedMs)) modifiedMs = archive.modifiedMs;
    const accesses = [...(archive.accesses ?? []), ...(access === undefined ? [] : [access])];
    const place = { path, layers, modifiedMs, accesses, ordinal: this.#entries, archive: archive.path };
    try {
      if (typeof content === "string")
        yield this.#refused(place, { kind: "unopened", what: content, filter: undefined });
      else yield* this.open(place, form === "zip" ? this.#counted(content) : content);
    } catch (error) {
      // The other entries may be whole. If the archive itself is damaged, reading the next one fails too.
      if (!(error instanceof DbFileError) || error.code !== "DAMAGED") throw error;
      yield { ...place, bytes: error };
    }
  }

  /** zlib ends without an error before a zstd frame with a damaged header, and Deno after the first frame. Records would be lost. */
  async *#decompressed(
    place: Place,
    method: Compression,
    bytes: ByteStream,
    engine: Engine,
  ): AsyncGenerator<Uint8Array, void> {
    let fedBytes = 0;
    const fed = async function* (): AsyncGenerator<Uint8Array, void> {
      for await (const piece of bytes) {
        fedBytes += piece.length;
        yield piece;
      }
    };
    yield* decompress(place.path, fed(), engine);
    if (method === "zstd" && engine.bytesWritten < fedBytes) throw this.#refused(place, ZSTD_UNREAD).bytes;
  }

  async *#counted(content: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
    const { bytesMax = BYTES_MAX, signal } = this.#options;
    for await (const piece of content) {
      stopIfAborted(this.#file, signal);
      this.#bytes += piece.length;
      if (this.#bytes > bytesMax) throw this.#limit(`unpacks to more than ${bytesMax} bytes`);
      yield piece;
    }
  }

  #limit(what: string): DbFileError {
    const { path } = this.#file;
    return new DbFileError("LIMIT", `${path} ${what}. If you trust the file, unpack it manually`, { path });
  }

  #refused(place: Place, form: Form): Inside {
    const { path, layers } = place;
    const within = layers.length > 0 && layers.every((layer) => !("entry" in layer)) ? "the content of " : "";
    const what = `${within}${path} ${"what" in form ? form.what : ""}`;
    const isOpenable = form.kind === "unopened" && this.#options.isPipe !== true;
    const command = isOpenable ? unpackCommand(this.#file.path, path, layers, form) : undefined;
    const filter = form.kind === "unopened" && form.filter !== undefined ? `; pass it through "${form.filter}"` : "";
    const message =
      what + (command === undefined ? filter : `. Run this command, and use the resulting file:\n  ${command}`);
    const found = form.kind === "unopened" || form.kind === "damaged" ? form.kind : "other";
    return { ...place, bytes: new DbFileError("FORMAT", message, { path, offset: 0, found, command }) };
  }
}

/** Whether an entry is a tar archive itself, plain or compressed with gzip. */
function holdsTar(head: Uint8Array): boolean {
  // A failed attempt to decompress costs more than everything else that is done for an entry.
  if (head[0] !== 0x1f || head[1] !== 0x8b) return isTarHeader(head);
  try {
    return isTarHeader(zlib.gunzipSync(head, { finishFlush: zlib.constants.Z_SYNC_FLUSH }));
  } catch {
    return false;
  }
}

/** Brotli has no signature, so it is recognized by what it decompresses to. */
async function formOf(head: Uint8Array): Promise<Form> {
  const form = recognize(head);
  if ((form.kind !== "other" && form.kind !== "damaged") || head.length === 0) return form;
  const engine = zlib.createBrotliDecompress();
  const first = await new Promise<Uint8Array | undefined>((resolve) => {
    const none = (): void => resolve(undefined);
    engine.once("data", resolve).on("error", none).once("end", none).end(head);
  });
  engine.destroy();
  const isBrotli = first !== undefined && ["database", "tar"].includes(recognize(first).kind);
  return isBrotli ? { kind: "compressed", method: "brotli" } : form;
}
