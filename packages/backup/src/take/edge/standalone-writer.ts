/** Writes a standalone database file row by row, in memory that does not grow with it. */
import { transactionEnd } from "@ovnha/dbfile/internal/core";
import { createHash, type Hash } from "node:crypto";
import { closeSync, fchmodSync, fsync, openSync, writeSync } from "node:fs";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { BackupError } from "../../error.ts";
import { headRoom, standaloneHead } from "../head.ts";
import { ioError } from "../../store/edge/io-error.ts";

export type WriterOptions = {
  /** Level 1 to 9; undefined for no compression. */
  readonly gzipLevel?: number | undefined;
  /** Limit for the uncompressed size, in bytes. */
  readonly bytesMax: number;
};

export type Written = {
  /** Size of the file, and of the uncompressed database in it. */
  readonly bytes: number;
  readonly contentBytes: number;
};

/** How much is collected before it is written. Compressing one block stops the event loop for about 5 ms. */
const BLOCK_BYTES = 256 * 1024;
const BLOCK_BYTES_PLAIN = 1024 * 1024;

/** Returns the SHA-1 in hexadecimal digits. */
export const sha1Hex = (bytes: Uint8Array): string => createHash("sha1").update(bytes).digest("hex");

/**
 * It writes synchronously on purpose: then the socket is not read faster than the disk writes, and no data collects in memory.
 *
 * A compressed file is a sequence of gzip members, one for each block; gunzip reads them as one. The first three are the head,
 * whose size must be known before its content (see `take/head.ts`). The schema is known and is compressed. The lines around it,
 * about 200 bytes, are stored uncompressed.
 */
export class StandaloneWriter {
  readonly #path: string;
  readonly #schemaJson: string;
  /** The schema as a gzip member. Undefined: no compression. */
  readonly #packedSchema: Buffer | undefined;
  readonly #options: WriterOptions;
  readonly #room: number;
  readonly #headBytes: number;
  readonly #block: Buffer;
  readonly #hash: Hash = createHash("sha1");
  #fd: number | undefined;
  #used = 0;
  #bodyBytes = 0;
  #position: number;
  #table: string | undefined;
  readonly #tables = new Set<string>();
  #rows = 0;

  /** Creates the file, mode 0640. @throws BackupError `EXISTS`, `IO` */
  constructor(path: string, schemaJson: string, options: WriterOptions) {
    this.#path = path;
    this.#schemaJson = schemaJson;
    this.#options = options;
    this.#room = headRoom(schemaJson);
    const { gzipLevel } = options;
    this.#packedSchema = gzipLevel === undefined ? undefined : gzipSync(schemaJson, { level: gzipLevel });
    this.#headBytes = this.#pack(standaloneHead(schemaJson, this.#room, 0, sha1Hex(Buffer.of()), sha1Hex)).length;
    this.#position = this.#headBytes;
    this.#block = Buffer.allocUnsafe(options.gzipLevel === undefined ? BLOCK_BYTES_PLAIN : BLOCK_BYTES);
    try {
      this.#fd = openSync(path, "wx", 0o640);
      fchmodSync(this.#fd, 0o640);
    } catch (cause) {
      this.close();
      throw ioError(cause, path);
    }
    this.#put("{");
  }

  /** The uncompressed size so far. */
  get contentBytes(): number {
    return this.#room + this.#bodyBytes + this.#used;
  }

  /** Adds a row. All rows of a table must follow each other. `json`: the row's object as JSON text. */
  row(table: string, uuid: string, json: string): void {
    if (table !== this.#table) this.#startTable(table);
    this.#put(this.#rows++ === 0 ? `"${uuid}":` : `,"${uuid}":`);
    this.#put(json);
  }

  /** Ends the transaction, fills the room at the start, and syncs the file. */
  async finish(dateMs: number, comment: string): Promise<Written> {
    const annotations = `${transactionEnd({ dateMs, comment })}\n`;
    this.#put(this.#table === undefined ? annotations : `},${annotations}`);
    this.#flush();
    const sha1 = this.#hash.digest("hex");
    const head = this.#pack(standaloneHead(this.#schemaJson, this.#room, this.#bodyBytes, sha1, sha1Hex));
    if (head.length !== this.#headBytes)
      throw new BackupError(
        "IO",
        `${this.#path}: internal error: the file header has ${head.length} bytes, but there is room for ${this.#headBytes}`,
      );
    this.#write(head, 0);
    try {
      await promisify(fsync)(this.#fd as number);
      closeSync(this.#fd as number);
      this.#fd = undefined;
    } catch (cause) {
      throw ioError(cause, this.#path);
    }
    return { bytes: this.#position, contentBytes: this.#room + this.#bodyBytes };
  }

  close(): void {
    if (this.#fd === undefined) return;
    const fd = this.#fd;
    this.#fd = undefined;
    try {
      closeSync(fd);
    } catch {
      // The caller deletes the incomplete file.
    }
  }

  #startTable(table: string): void {
    if (this.#tables.has(table))
      throw new BackupError(
        "INCONSISTENT",
        `the server sent table ${table} in two parts, so the backup may not be a consistent snapshot`,
      );
    this.#put(this.#table === undefined ? `"${table}":{` : `},"${table}":{`);
    this.#table = table;
    this.#tables.add(table);
    this.#rows = 0;
  }

  #put(text: string): void {
    // One UTF-16 unit needs at most three bytes of UTF-8.
    if (text.length * 3 > this.#block.length - this.#used) {
      this.#flush();
      if (text.length * 3 > this.#block.length) return this.#append(Buffer.from(text));
    }
    this.#used += this.#block.write(text, this.#used, "utf8");
  }

  #flush(): void {
    const used = this.#used;
    this.#used = 0;
    if (used > 0) this.#append(this.#block.subarray(0, used));
  }

  #append(bytes: Uint8Array): void {
    this.#hash.update(bytes);
    this.#bodyBytes += bytes.length;
    if (this.contentBytes > this.#options.bytesMax)
      throw new BackupError(
        "LIMIT",
        `the database is larger than the limit of ${formatBytes(this.#options.bytesMax)}`,
        {
          path: this.#path,
          remedy: "raise bytesMax",
        },
      );
    const { gzipLevel } = this.#options;
    const packed = gzipLevel === undefined ? bytes : gzipSync(bytes, { level: gzipLevel });
    this.#write(packed, this.#position);
    this.#position += packed.length;
  }

  #pack(head: Uint8Array): Uint8Array {
    if (this.#packedSchema === undefined) return head;
    const schemaStart = head.indexOf(0x0a) + 1;
    const schemaEnd = schemaStart + Buffer.byteLength(this.#schemaJson);
    // An uncompressed gzip member has a fixed overhead, so the sum does not depend on where the parts meet.
    return Buffer.concat([
      gzipSync(head.subarray(0, schemaStart), { level: 0 }),
      this.#packedSchema,
      gzipSync(head.subarray(schemaEnd), { level: 0 }),
    ]);
  }

  #write(bytes: Uint8Array, position: number): void {
    let done = 0;
    try {
      while (done < bytes.length)
        done += writeSync(this.#fd as number, bytes, done, bytes.length - done, position + done);
    } catch (cause) {
      throw ioError(cause, this.#path);
    }
  }
}
