/** The memory that one operation may use. */
import { DbFileError } from "./error.ts";

const MIB = 2 ** 20;

/**
 * Everything that grows with a file takes its memory from a budget, so that a very large or hostile file ends with an error
 * and not with the process.
 */
export class Budget {
  readonly bytesMax: number;
  #bytes = 0;

  /** Without `bytesMax` there is no limit. */
  constructor(bytesMax: number = Number.POSITIVE_INFINITY) {
    this.bytesMax = bytesMax;
  }

  /** Returns true if this many bytes are left. */
  has(bytes: number): boolean {
    return this.#bytes + bytes <= this.bytesMax;
  }

  /** Throws an error if fewer bytes are left. `what` begins the message: "the rows". @throws DbFileError `LIMIT` */
  check(bytes: number, what: string, offset?: number): void {
    if (this.has(bytes)) return;
    const limit = `the limit of ${Math.floor(this.bytesMax / MIB)} MiB (half of the Node.js heap)`;
    const remedy = "raise the limit with NODE_OPTIONS=--max-old-space-size=MIB";
    throw new DbFileError("LIMIT", `${what} would need more memory than ${limit}; ${remedy}`, { offset });
  }

  /** Takes memory. @throws DbFileError `LIMIT` */
  take(bytes: number, what: string, offset?: number): void {
    this.check(bytes, what, offset);
    this.#bytes += bytes;
  }

  /** Returns memory. */
  give(bytes: number): void {
    this.#bytes -= bytes;
  }
}
