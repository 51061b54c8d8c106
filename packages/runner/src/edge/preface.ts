/** What a program prints before a mark, such as the greeting of a login script. */

/** Enough for a mark that arrives in pieces, and for a message. */
const KEPT_BYTES = 1_000;

export class Preface {
  /** The end of what was skipped, while the mark has not come. */
  unfinished: Buffer | undefined = Buffer.alloc(0);
  readonly #mark: string;

  constructor(mark: string) {
    this.#mark = mark;
  }

  /** Returns the part of a chunk that follows the mark. */
  skip(chunk: Buffer): Buffer {
    if (this.unfinished === undefined) return chunk;
    const seen = Buffer.concat([this.unfinished, chunk]);
    const at = seen.indexOf(this.#mark);
    this.unfinished = at < 0 ? seen.subarray(-KEPT_BYTES) : undefined;
    return seen.subarray(at < 0 ? seen.length : at + Buffer.byteLength(this.#mark));
  }
}
