/** Yields the regular files of tar and zip archives. Nothing is written, and links are not followed. */
import { crc32, createInflateRaw } from "node:zlib";
import type { ReadableFile } from "../../file/edge/file.ts";
import { type Access, BLOCK_BYTES, fieldText, parsePax, parseTarHeader } from "../tar-header.ts";
import { type ByteStream, cannotUnpack, decompress } from "./byte-stream.ts";

export type Entry = {
  readonly name: string;
  readonly modifiedMs: number;
  readonly access?: Access | undefined;
  /** Valid until the next entry is asked for. A text says why the entry cannot be read. */
  readonly content: AsyncIterable<Uint8Array> | string;
};

const CUT_OFF = "the archive is truncated";
const HEADER_DAMAGED = "a header of the archive is damaged";
/** Limit for a long name or a pax header. */
const DESCRIPTION_BYTES_MAX = 1 << 20;

const isZero = (bytes: Uint8Array): boolean => bytes.every((byte) => byte === 0);

/** `count` is called for each header, and throws if there are too many. */
export async function* tarEntries(path: string, bytes: ByteStream, count: () => void): AsyncGenerator<Entry, void> {
  let described: ReturnType<typeof parsePax> = {};
  for (;;) {
    const block = await bytes.take(BLOCK_BYTES);
    if (block.length < BLOCK_BYTES) throw cannotUnpack(path, CUT_OFF);
    if (isZero(block)) {
      // Two such blocks end an archive. One alone is a header that was erased, and it would hide all later entries.
      const second = await bytes.peek(BLOCK_BYTES);
      if (second.length < BLOCK_BYTES || !isZero(second))
        throw cannotUnpack(path, isZero(second) ? CUT_OFF : HEADER_DAMAGED);
      if (await skipToNextArchive(bytes)) continue;
      break;
    }
    count();
    const header = parseTarHeader(block);
    if (header === undefined) throw cannotUnpack(path, HEADER_DAMAGED);
    const isFile = header.type === "0" || header.type === "7";
    const { name, sizeBytes, modifiedMs } = isFile ? { ...header, ...described } : header;
    let left = sizeBytes;
    const next = async (): Promise<Uint8Array> => {
      const piece = await bytes.some(left);
      if (piece.length === 0) throw cannotUnpack(path, CUT_OFF);
      left -= piece.length;
      return piece;
    };
    const content = async function* (): AsyncGenerator<Uint8Array, void> {
      while (left > 0) yield await next();
    };
    if (header.type === "x" || header.type === "L") {
      const body = await bytes.peek(Math.min(sizeBytes, DESCRIPTION_BYTES_MAX));
      described = { ...described, ...(header.type === "x" ? parsePax(body) : { name: fieldText(body) }) };
    } else described = {};
    if (isFile) yield { name, modifiedMs, access: header.access, content: content() };
    while (left > 0) await next();
    await bytes.take((BLOCK_BYTES - (sizeBytes % BLOCK_BYTES)) % BLOCK_BYTES);
  }
  // The checksum of a compressed archive is at its very end.
  while ((await bytes.some()).length > 0);
}

/** An archive that was appended with `>>` has the newer backups, so it is read too, as by `tar --ignore-zeros`. */
async function skipToNextArchive(bytes: ByteStream): Promise<boolean> {
  for (;;) {
    const block = await bytes.peek(BLOCK_BYTES);
    if (block.length < BLOCK_BYTES) return false;
    if (!isZero(block)) return parseTarHeader(block) !== undefined;
    await bytes.take(BLOCK_BYTES);
  }
}

/** Returns the bytes `[from, to)` of a file. */
export type Range = (from: number, to: number) => AsyncIterable<Uint8Array>;

/** In a field of 32 bits, it means that the value is in the ZIP64 field. */
const IN_ZIP64 = 0xffff_ffff;
const END_BYTES = 22;
const CENTRAL_BYTES = 46;
const [STORED, DEFLATED] = [0, 8];

/** Reads the central directory (APPNOTE.TXT §4.3), because the header before an entry may lack its size. */
export function* zipEntries(file: ReadableFile, range: Range, count: () => void): Generator<Entry, void> {
  const { path } = file;
  const read = (offset: number, length: number, signature = ""): Buffer => {
    const bytes = Buffer.alloc(length);
    const isThere = offset >= 0 && offset + length <= file.sizeBytes && file.readAt(offset, bytes) === length;
    if (isThere && bytes.toString("latin1", 0, signature.length) === signature) return bytes;
    throw cannotUnpack(path, "the directory of the archive is damaged");
  };
  const directory = findDirectory(file, read);
  for (let at = directory.offset, left = directory.entries; left > 0; left--) {
    count();
    const header = read(at, CENTRAL_BYTES, "PK\x01\x02");
    const [nameBytes, extraBytes] = [header.readUInt16LE(28), header.readUInt16LE(30)];
    const name = read(at + CENTRAL_BYTES, nameBytes).toString();
    const extra = read(at + CENTRAL_BYTES + nameBytes, extraBytes);
    at += CENTRAL_BYTES + nameBytes + extraBytes + header.readUInt16LE(32);
    if (name.endsWith("/")) continue;
    const [, packedBytes = 0, offset = 0] = widen(
      [24, 20, 42].map((field) => header.readUInt32LE(field)),
      extraField(extra, 0x0001),
    );
    const method = header.readUInt16LE(10);
    const content = async function* (): AsyncGenerator<Uint8Array, void> {
      const local = read(offset, 30, "PK\x03\x04");
      const start = offset + local.length + local.readUInt16LE(26) + local.readUInt16LE(28);
      const packed = range(start, start + packedBytes);
      let sum = 0;
      for await (const piece of method === STORED ? packed : decompress(path, packed, createInflateRaw())) {
        sum = crc32(piece, sum);
        yield piece;
      }
      if (sum !== header.readUInt32LE(16)) throw cannotUnpack(path, "the checksum of an entry is wrong");
    };
    const modifiedMs = zipTime(header, extraField(extra, 0x5455));
    const access = { mode: header.readUInt16LE(40), uid: 0, gid: 0 };
    if ((header.readUInt16LE(8) & 1) === 1) yield { name, modifiedMs, content: "is encrypted" };
    else if (method === STORED || method === DEFLATED) yield { name, modifiedMs, access, content: content() };
    else yield { name, modifiedMs, content: `uses the unsupported zip compression method ${method}` };
  }
}

function findDirectory(
  { path, sizeBytes }: ReadableFile,
  read: (offset: number, length: number, signature?: string) => Buffer,
): { readonly offset: number; readonly entries: number } {
  // A comment of up to 65,535 bytes can follow the last record.
  const from = Math.max(0, sizeBytes - END_BYTES - 0xffff);
  const found = read(from, sizeBytes - from).lastIndexOf("PK\x05\x06", -END_BYTES, "latin1");
  if (found === -1) throw cannotUnpack(path, CUT_OFF);
  const end = read(from + found, END_BYTES);
  const [entries, offset] = [end.readUInt16LE(10), end.readUInt32LE(16)];
  if (entries !== 0xffff && offset !== IN_ZIP64) return { entries, offset };
  const end64 = read(Number(read(from + found - 20, 20, "PK\x06\x07").readBigUInt64LE(8)), 56, "PK\x06\x06");
  return { entries: Number(end64.readBigUInt64LE(32)), offset: Number(end64.readBigUInt64LE(48)) };
}

function extraField(extra: Buffer, id: number): Buffer {
  for (let at = 0; at + 4 <= extra.length; at += 4 + extra.readUInt16LE(at + 2))
    if (extra.readUInt16LE(at) === id) return extra.subarray(at + 4, at + 4 + extra.readUInt16LE(at + 2));
  return Buffer.alloc(0);
}

/** The ZIP64 field has only the values that did not fit, in this order. */
function widen(values: readonly number[], zip64: Buffer): number[] {
  let at = 0;
  return values.map((value) => {
    if (value !== IN_ZIP64 || at + 8 > zip64.length) return value;
    at += 8;
    return Number(zip64.readBigUInt64LE(at - 8));
  });
}

/** Without the extended timestamp, an entry has only a local time of an unknown zone. */
function zipTime(header: Buffer, extended: Buffer): number {
  if (extended.length >= 5 && (extended.readUInt8(0) & 1) === 1) return extended.readUInt32LE(1) * 1000;
  const [time, date] = [header.readUInt16LE(12), header.readUInt16LE(14)];
  const [year, month] = [1980 + (date >> 9), ((date >> 5) & 15) - 1];
  return new Date(year, month, date & 31, time >> 11, (time >> 5) & 63, (time & 31) * 2).getTime();
}
