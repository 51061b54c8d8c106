/**
 * The start of a standalone file whose one transaction is written later (ovsdb(5), "Standalone Format").
 *
 * The header line of a record has the length and the SHA-1 of its body, and both are known only after the last row. So the writer
 * leaves room at the start of the file, writes the rows after it, and fills the room at the end. The size matches exactly, because
 * the body of the schema record can end with spaces, which JSON allows.
 */

const MAGIC = "OVSDB JSON ";
/** A space, 40 digits of the hash, a line feed. */
const HASH_BYTES = 42;
/** Digits of the longest length that a JavaScript number counts exactly. */
const DIGITS_MAX = 16;
const HEADER_BYTES_MAX = MAGIC.length + DIGITS_MAX + HASH_BYTES;

export type Sha1Hex = (bytes: Uint8Array) => string;

/** Returns how many bytes to leave before the body of the transaction, for a schema with this JSON text. */
export function headRoom(schemaJson: string): number {
  const least = new TextEncoder().encode(schemaJson).length + 1;
  const most = least + DIGITS_MAX;
  // Where the length gets one more digit, some sums of header line and body do not exist.
  const body = String(least).length === String(most).length ? least : 10 ** String(least).length;
  return MAGIC.length + String(body).length + HASH_BYTES + body + HEADER_BYTES_MAX;
}

/**
 * Returns exactly `roomBytes` bytes: the schema record, and the header line of the transaction. `bodyBytes` and `bodySha1`
 * describe the body of the transaction, which follows.
 */
export function standaloneHead(
  schemaJson: string,
  roomBytes: number,
  bodyBytes: number,
  bodySha1: string,
  sha1Hex: Sha1Hex,
): Uint8Array {
  const transactionLine = `${MAGIC}${bodyBytes} ${bodySha1}\n`;
  const left = roomBytes - transactionLine.length - MAGIC.length - HASH_BYTES;
  const schemaBytes = solve(left);
  const encoder = new TextEncoder();
  const json = encoder.encode(schemaJson);
  const body = new Uint8Array(schemaBytes).fill(0x20);
  body.set(json);
  body[schemaBytes - 1] = 0x0a;
  const line = encoder.encode(`${MAGIC}${schemaBytes} ${sha1Hex(body)}\n`);
  const head = new Uint8Array(roomBytes);
  head.set(line);
  head.set(body, line.length);
  head.set(encoder.encode(transactionLine), line.length + body.length);
  return head;
}

/** Returns the length for which the length itself and its digits make `bytes`. */
function solve(bytes: number): number {
  for (let digits = 1; digits <= DIGITS_MAX; digits++)
    if (String(bytes - digits).length === digits) return bytes - digits;
  throw new RangeError(`internal error: headRoom() reserved ${bytes} bytes, which no schema record can fill exactly`);
}
