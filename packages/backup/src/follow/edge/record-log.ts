/** Appends records to a file, so that a failed write leaves no part of a record behind. */
import { closeSync, fstatSync, fsync, ftruncateSync, openSync, readSync, statSync, writeSync } from "node:fs";
import { promisify } from "node:util";
import { formatRecord } from "@ovnha/dbfile/core";
import { type JsonObject, stringifyJson } from "@ovnha/client/core";
import { sha1Hex } from "../../take/edge/standalone-writer.ts";

const BUFFER_BYTES = 1024 * 1024;

/** Writes are synchronous, so the socket is never read faster than the disk accepts the changes. */
export class RecordLog implements Disposable {
  readonly #fd: number;
  #writtenBytes: number;
  #buffered: Uint8Array[] = [];
  #bufferedBytes: number = 0;

  /** Opens an existing file (`r+`), or creates one (`wx+`). */
  constructor(path: string, flags: "r+" | "wx+") {
    this.#fd = openSync(path, flags, 0o640);
    this.#writtenBytes = fstatSync(this.#fd).size;
  }

  /** The size of the file, including the records that are still in memory. */
  get sizeBytes(): number {
    return this.#writtenBytes + this.#bufferedBytes;
  }

  /** Returns whether a path still names this file, and no other process has changed its size. */
  isIntactAt(path: string): boolean {
    const { ino, size } = fstatSync(this.#fd);
    return statSync(path, { throwIfNoEntry: false })?.ino === ino && size === this.#writtenBytes;
  }

  /** Adds a record. If this throws, the record was not added, and all earlier ones are kept. */
  append(transaction: JsonObject): void {
    if (this.#bufferedBytes >= BUFFER_BYTES) this.flush();
    const record = formatRecord("JSON", stringifyJson(transaction), sha1Hex);
    this.#buffered.push(record);
    this.#bufferedBytes += record.length;
  }

  /** Adds the records of another log, starting at an offset in it. */
  appendFrom(other: RecordLog, offset: number): void {
    this.flush();
    other.flush();
    const piece = Buffer.allocUnsafe(BUFFER_BYTES);
    for (let position = offset; ;) {
      const count = readSync(other.#fd, piece, 0, piece.length, position);
      if (count === 0) return;
      this.#write(piece.subarray(0, count));
      position += count;
    }
  }

  /** Writes the buffered records. After a failure, such as a full disk, they stay buffered for the next attempt. */
  flush(): void {
    this.#write(Buffer.concat(this.#buffered));
    this.#buffered = [];
    this.#bufferedBytes = 0;
  }

  /** Makes the flushed records durable. */
  sync(): Promise<void> {
    return promisify(fsync)(this.#fd);
  }

  #write(bytes: Uint8Array): void {
    try {
      for (let done = 0; done < bytes.length;)
        done += writeSync(this.#fd, bytes, done, bytes.length - done, this.#writtenBytes + done);
    } catch (error) {
      ftruncateSync(this.#fd, this.#writtenBytes);
      throw error;
    }
    this.#writtenBytes += bytes.length;
  }

  [Symbol.dispose](): void {
    closeSync(this.#fd);
  }
}
