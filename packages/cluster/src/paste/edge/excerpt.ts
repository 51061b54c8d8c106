/** Keeps what matters of a text of any length: its end, and the statuses, errors and warnings before that. */
import { textOfBytes } from "@ovnha/client/util/text";
import { limitLine } from "../../observe/log-lines.ts";
import type { PastedText } from "../types.ts";
import { ERROR, FAILURE, WARNING } from "../unexplained.ts";
import { withoutEscapes } from "../../input/escapes.ts";

/** How many lines are kept from the start of a status on. */
const STATUS_LINES = 50;
const NEWLINE = 10;

type Kept = { readonly number: number; readonly bytes: Uint8Array };

export class Excerpt {
  readonly #name: string;
  #end: Uint8Array[] = [];
  #endBytes = 0;
  /** Statuses and crashes, errors, and warnings each have a list, so that a flood of the lesser kind displaces no other. */
  #earlier: readonly [Kept[], Kept[], Kept[]] = [[], [], []];
  #linesBefore = 0;
  #statusUntil = 0;

  constructor(name: string) {
    this.#name = name;
  }

  get sizeBytes(): number {
    return this.#endBytes + this.#earlier.flat().reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  /** Appends a piece. What exceeds `endBytesMax` is sifted only from time to time, which keeps the work linear. */
  add(piece: Uint8Array, endBytesMax: number): void {
    this.#end.push(new Uint8Array(piece));
    this.#endBytes += piece.length;
    if (this.#endBytes > 2 * endBytesMax) this.shorten(endBytesMax);
  }

  /** Keeps `endBytesMax` of the end, and a quarter as much for each list of the lines before it. */
  shorten(endBytesMax: number): void {
    if (this.#endBytes > endBytesMax) {
      const all = Buffer.concat(this.#end);
      const cut = all.indexOf(NEWLINE, all.length - endBytesMax) + 1 || all.length - endBytesMax;
      this.#sift(all.subarray(0, cut));
      this.#end = [new Uint8Array(all.subarray(cut))];
      this.#endBytes = all.length - cut;
    }
    for (const lines of this.#earlier) {
      let bytes = 0;
      const excess = lines.findLastIndex((line) => {
        bytes += line.bytes.length;
        return bytes > endBytesMax / 4;
      });
      lines.splice(0, excess + 1);
    }
  }

  toText(): PastedText {
    const earlier = this.#earlier.flat().sort((one, other) => one.number - other.number);
    const text = textOfBytes(Buffer.concat([...earlier.map(({ bytes }) => bytes), ...this.#end]));
    if (this.#linesBefore === 0) return { name: this.#name, text };
    const excerpt = { earlierLines: earlier.map(({ number }) => number), wholeFrom: this.#linesBefore + 1 };
    return { name: this.#name, text, excerpt };
  }

  #sift(bytes: Uint8Array): void {
    for (const whole of new TextDecoder().decode(bytes).replaceAll("\0", "").split("\n").slice(0, -1)) {
      const number = ++this.#linesBefore;
      const line = withoutEscapes(limitLine(whole));
      if (line.includes("Name: OVN_")) this.#statusUntil = number + STATUS_LINES;
      const isStatus = number < this.#statusUntil;
      const isError = isStatus || ERROR.test(line);
      if (!isError && !WARNING.test(line)) continue;
      // A part of a string would keep the whole piece in memory, so the line is copied.
      const kept = { number, bytes: Buffer.from(`${line.replace(/[\r\u2028]/g, "")}\n`) };
      this.#earlier[!isError ? 2 : isStatus || FAILURE.test(line) ? 0 : 1].push(kept);
    }
  }
}
