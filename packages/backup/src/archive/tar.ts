/** Writes the headers of a tar archive, in the ustar format of POSIX.1-2017. */
import { BackupError } from "../error.ts";

export const BLOCK_BYTES = 512;
const NAME_BYTES_MAX = 100;
/** Eleven octal digits end here. A larger size is a big-endian number behind a byte with the highest bit, as in GNU tar. */
const OCTAL_END = 8 ** 11;

/** Returns the header of a file that belongs to root, and that no one else can read. @throws BackupError `LIMIT` */
export function tarHeader(name: string, sizeBytes: number, modifiedMs: number): Uint8Array {
  const encoder = new TextEncoder();
  if (encoder.encode(name).length > NAME_BYTES_MAX)
    throw new BackupError("LIMIT", `the name ${name} is too long for an archive`, {
      remedy: "back up into a directory",
    });
  const block = new Uint8Array(BLOCK_BYTES);
  const put = (at: number, text: string): void => block.set(encoder.encode(text), at);
  const octal = (at: number, digits: number, value: number): void => put(at, value.toString(8).padStart(digits, "0"));
  put(0, name);
  octal(100, 7, 0o600);
  for (const owner of [108, 116]) octal(owner, 7, 0);
  if (sizeBytes < OCTAL_END) octal(124, 11, sizeBytes);
  else {
    block[124] = 0x80;
    new DataView(block.buffer).setBigUint64(128, BigInt(sizeBytes));
  }
  octal(136, 11, Math.floor(modifiedMs / 1_000));
  put(156, "0");
  put(257, "ustar\u000000");
  // The checksum counts its own field as spaces.
  put(148, " ".repeat(8));
  const sum = block.reduce((all, byte) => all + byte, 0);
  put(148, `${sum.toString(8).padStart(6, "0")}\0`);
  return block;
}
