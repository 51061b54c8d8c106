/** The headers of tar archives: ustar and pax (POSIX.1-2017, "pax"), and the long names and large sizes of GNU tar. */

export const BLOCK_BYTES = 512;

/** The owner and the mode that an entry would have if root unpacked it. */
export type Access = { readonly mode: number; readonly uid: number; readonly gid: number };

export type TarHeader = {
  readonly access: Access;
  readonly name: string;
  /** `0` is a file. `x` and `L` describe the next entry. */
  readonly type: string;
  readonly sizeBytes: number;
  readonly modifiedMs: number;
};

const DECODER = new TextDecoder();

/** Returns the text up to the first zero byte. */
export function fieldText(bytes: Uint8Array): string {
  const end = bytes.indexOf(0);
  return DECODER.decode(end === -1 ? bytes : bytes.subarray(0, end));
}

/** Octal digits, or a big-endian number behind a byte with the highest bit. */
function fieldNumber(bytes: Uint8Array): number {
  if (bytes[0] === 0x80) return bytes.subarray(1).reduce((sum, byte) => sum * 256 + byte, 0);
  const digits = fieldText(bytes).trim();
  return /^[0-7]+$/.test(digits) ? Number.parseInt(digits, 8) : Number.NaN;
}

/** The oldest format has no signature, so the checksum decides. */
export function isTarHeader(block: Uint8Array): boolean {
  if (block.length < BLOCK_BYTES) return false;
  const sum = block.subarray(0, BLOCK_BYTES).reduce((all, byte, at) => all + (at >= 148 && at < 156 ? 0x20 : byte), 0);
  return sum === fieldNumber(block.subarray(148, 156));
}

/** Returns undefined if the block is not a valid header. */
export function parseTarHeader(block: Uint8Array): TarHeader | undefined {
  const sizeBytes = fieldNumber(block.subarray(124, 136));
  if (!isTarHeader(block) || !Number.isSafeInteger(sizeBytes)) return undefined;
  const name = fieldText(block.subarray(0, 100));
  const prefix = fieldText(block.subarray(257, 263)) === "ustar" ? fieldText(block.subarray(345, 500)) : "";
  const [mode = 0, uid = 0, gid = 0] = [100, 108, 116].map((at) => fieldNumber(block.subarray(at, at + 8)));
  return {
    access: { mode, uid, gid },
    name: prefix === "" ? name : `${prefix}/${name}`,
    type: fieldText(block.subarray(156, 157)) || "0",
    sizeBytes,
    modifiedMs: fieldNumber(block.subarray(136, 148)) * 1000,
  };
}

/** Returns what a pax header says about the next entry. */
export function parsePax(body: Uint8Array): { readonly name?: string; readonly sizeBytes?: number } {
  const text = DECODER.decode(body);
  const name = /^\d+ path=(.*)$/m.exec(text)?.[1];
  const size = /^\d+ size=(\d{1,15})$/m.exec(text)?.[1];
  return { ...(name !== undefined && { name }), ...(size !== undefined && { sizeBytes: Number(size) }) };
}
