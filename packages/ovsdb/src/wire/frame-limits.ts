/** Limits of the frame reader. They bound the memory and time that a hostile or broken server can cost. */
import { LimitError } from "../error/index.ts";
import { formatBytes } from "../util/format-bytes.ts";

/** Limits of one incoming message. Exceeding one ends the connection with a `LimitError` that names the option. */
export type ReaderLimits = {
  /**
   * Memory that one message may take, in bytes. It is estimated from the text, because a few bytes such as `{},{}` grow
   * to many times their size. A full replica of 200,000 logical flows arrives as one message of 84 MB. Its rows count
   * with their text only, since they do not stay in the message; each row of a large update counts 160 bytes more.
   * Default: 1 GiB here; half of the heap limit of Node.js for connections.
   */
  readonly memoryMax?: number | undefined;
  /** Arrays and objects inside one another. Default: 1000, as in ovsdb-server's own parser. */
  readonly depthMax?: number | undefined;
  /**
   * Messages, rows and values beyond this many bytes are parsed piece by piece as they arrive; smaller ones in one
   * piece. Not a limit, but it decides the longest stall. Default: 32 KiB.
   */
  readonly splitBytes?: number | undefined;
};

/** {@link ReaderLimits} with every default filled in. */
export type ResolvedLimits = { readonly [name in keyof ReaderLimits]-?: number };

export const DEFAULT_LIMITS: ResolvedLimits = {
  memoryMax: 1024 * 1024 * 1024,
  depthMax: 1000,
  splitBytes: 32 * 1024,
};

/** What a value takes on V8's heap beside its text, in bytes. Real figures are between half and twice the estimate. */
export const HEAP_COST = { container: 56, element: 8, string: 16 } as const;

/** White space in a row, between two messages or inside one. ovsdb-server sends none. */
export const SPACE_BYTES_MAX: number = 64 * 1024;

/** @throws LimitError if a limit is not a positive number. */
export function resolveLimits(limits: ReaderLimits = {}): ResolvedLimits {
  const resolved = { ...DEFAULT_LIMITS };
  for (const name of Object.keys(DEFAULT_LIMITS) as (keyof ReaderLimits)[]) {
    const value = limits[name];
    if (value === undefined) continue;
    if (!(value >= 1)) throw new LimitError(name, `${name} must be a number of at least 1, not ${String(value)}`);
    resolved[name] = value;
  }
  return resolved;
}

/** The error for a message that exceeds a limit. */
export function beyondLimit(name: keyof ReaderLimits, limits: ResolvedLimits, what: string): LimitError {
  const limit = name === "depthMax" ? limits[name] : formatBytes(limits[name]);
  return new LimitError(
    name,
    `the server sent a message ${what} ${limit}; raise the limit ${name} if such messages are expected`,
    { origin: "remote" },
  );
}
