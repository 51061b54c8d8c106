/** The file of a cluster member in the format of ovsdb-server: read when it starts, appended to while it runs (ovsdb(5)). */
import {
  closeSync,
  fdatasync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
} from "node:fs";
import { dirname } from "node:path";
import { parseRecordHeader } from "@ovnha/dbfile/internal/core";
import { type Json, parseJsonExact, stringifyJson } from "@ovnha/client/core";
import { decodeHeader, decodeRecord, type DiskImage, encodeHeader, encodeRecord, type LogRecord } from "@ovnha/raft";
import { shellWord } from "@ovnha/client/util/shell-word";
import { lockFile } from "../../file/edge/lock.ts";
import { createAnew, sha1Hex, syncFolder, warnTorn, writeRecord } from "../../file/edge/record.ts";
import type { Disk, OpenFile } from "./disk.ts";

const write = (file: number, json: Json, offset: number): number =>
  writeRecord(file, "CLUSTER", stringifyJson(json), offset);

/** The file at `path`, which ovsdb-server and ovsdb-tool can use while the member is stopped. */
export function fileDisk(path: string): Disk {
  return {
    read: () => readImage(path).image,
    async store(image) {
      using _lock = await lockFile(path, { isOwn: true });
      closeSync(writeImage(path, image).file);
      syncFolder(dirname(path));
    },
    async open() {
      // A compaction must replace the file, not a symbolic link to it.
      const real = realpathSync(path);
      const lock = await lockFile(real);
      try {
        return new MemberFile(real, lock);
      } catch (error) {
        lock[Symbol.dispose]();
        throw error;
      }
    },
  };
}

/** Ignores a last record that was not written to its end, as ovsdb-server does. `end` is the size without that record. */
function readImage(path: string): { readonly image: DiskImage; readonly end: number } {
  const bytes = readFileSync(path);
  const records: Json[] = [];
  let end = 0;
  while (end < bytes.length) {
    const header = parseRecordHeader(bytes.subarray(end));
    const start = end + (header?.headerBytes ?? 0);
    const body = bytes.subarray(start, start + (header?.bodyBytes ?? 0));
    if (header === undefined || body.length < header.bodyBytes || sha1Hex(body) !== header.sha1) {
      // No JSON text of a record has a line feed before its end, so this finds every later record.
      if (records.length > 0 && !bytes.includes("\nOVSDB CLUSTER ", end)) break;
      throw new Error(`${path} is corrupt at byte ${end}; check it with: ovnha file inspect ${shellWord(path)}`);
    }
    if (header.magic !== "CLUSTER")
      throw new Error(`${path} is not a clustered database file; create one with: ovsdb-tool create-cluster`);
    records.push(parseJsonExact(body.toString("utf8")));
    end = start + header.bodyBytes;
  }
  const [first, ...log] = records;
  if (first === undefined) throw new Error(`${path} is empty; create a member's file with: ovsdb-tool join-cluster`);
  return { image: { header: decodeHeader(first), records: log.map((record) => decodeRecord(record)) }, end };
}

/** A new file takes the name of the old one, and stays open. If this throws, the old one is as before. */
function writeImage(path: string, { header, records }: DiskImage): { readonly file: number; readonly end: number } {
  const temporary = `${path}.tmp`;
  const file = createAnew(temporary);
  try {
    let end = write(file, encodeHeader(header), 0);
    for (const record of records) end = write(file, encodeRecord(record), end);
    fsyncSync(file);
    renameSync(temporary, path);
    return { file, end };
  } catch (error) {
    closeSync(file);
    rmSync(temporary, { force: true });
    throw error;
  }
}

class MemberFile implements OpenFile {
  readonly image: DiskImage;
  readonly #path: string;
  readonly #lock: Disposable;
  #descriptor: number;
  /** The descriptor that a sync uses now. It is closed only afterwards, since its number could be given to another file. */
  #syncing: number | undefined;
  #waiting: ((error?: Error) => void)[] = [];
  #isClosed = false;
  /** The bytes of the file that count. */
  #end: number;
  /** Whether an incomplete record follows them. It stays until the first write, so a file that is refused is not changed. */
  #isTorn: boolean;
  /** Why no record can be made durable any more. */
  #broken: Error | undefined;

  constructor(path: string, lock: Disposable) {
    const { image, end } = readImage(path);
    this.image = image;
    this.#path = path;
    this.#lock = lock;
    this.#descriptor = openSync(path, "r+");
    const { size } = fstatSync(this.#descriptor);
    this.#end = end;
    this.#isTorn = size > end;
    if (this.#isTorn) warnTorn(path, size - end);
  }

  write(record: LogRecord): void {
    if (this.#broken !== undefined) throw this.#broken;
    if (this.#isTorn) this.#truncate();
    try {
      this.#end = write(this.#descriptor, encodeRecord(record), this.#end);
    } catch (error) {
      this.#isTorn = true;
      this.#truncate();
      throw error;
    }
  }

  #truncate(): void {
    ftruncateSync(this.#descriptor, this.#end);
    this.#isTorn = false;
  }

  /** One sync runs at a time, and serves all callers that waited for it. */
  sync(done: (error?: Error) => void): void {
    this.#waiting.push(done);
    if (this.#syncing === undefined) this.#syncWaiting();
  }

  #syncWaiting(): void {
    const [descriptor, waiting] = [this.#descriptor, this.#waiting.splice(0)];
    this.#syncing = descriptor;
    fdatasync(descriptor, (error) => {
      this.#syncing = undefined;
      if (this.#isClosed || descriptor !== this.#descriptor) closeSync(descriptor);
      if (this.#isClosed) return;
      if (this.#waiting.length > 0) this.#syncWaiting();
      for (const done of waiting) done(error ?? undefined);
    });
  }

  replace(image: DiskImage): void {
    const { file, end } = writeImage(this.#path, image);
    this.#close();
    [this.#descriptor, this.#end, this.#isTorn] = [file, end, false];
    try {
      syncFolder(dirname(this.#path));
    } catch (error) {
      // A power cut could bring the old file back, so nothing may rest on the new one.
      this.#broken = error as Error;
      throw error;
    }
  }

  #close(): void {
    if (this.#syncing !== this.#descriptor) closeSync(this.#descriptor);
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    this.#close();
    this.#lock[Symbol.dispose]();
  }
}
