/** Turns the bytes of a file that a person has saved into text. Database files and protocol messages are always UTF-8. */

/** Decodes UTF-16 if a byte order mark says so, and UTF-8 otherwise. Invalid bytes become U+FFFD. */
export function textOfBytes(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
}

/** Returns the text with `\n` for each line ending. */
export function withUnixLines(text: string): string {
  // A file that was converted to CR LF twice has two CRs in each line.
  return text.replace(/\r\r?\n|\r/g, "\n");
}
