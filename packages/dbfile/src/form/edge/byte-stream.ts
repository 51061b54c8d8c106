/** Bytes that are read once, from the beginning, in little memory. */
import type { Transform } from "node:stream";
import { DbFileError } from "../../error.ts";

export class ByteStream implements AsyncDisposable {
  readonly #source: AsyncIterator<Uint8Array>;
  #held: Uint8Array = new Uint8Array();
  /** A generator throws only once. Every later reader must see the cause too, and not an early end. */
  #failure: { readonly error: unknown } | undefined;

  constructor(source: AsyncIterable<Uint8Array>) {
    this.#source = source[Symbol.asyncIterator]();
  }

  /** Returns the next bytes without consuming them; fewer only at the end. */
  async peek(length: number): Promise<Uint8Array> {
    while (this.#held.length < length && (await this.#fill()));
    return this.#held.subarray(0, length);
  }

  /** Like `peek`, but returns the bytes before a damaged place, if there are any. Reading past them still throws. */
  async peekIntact(length: number): Promise<Uint8Array> {
    return this.peek(length).catch(() => this.peek(Math.max(1, this.#held.length)));
  }

  /** Returns and consumes the next bytes; fewer only at the end. */
  async take(length: number): Promise<Uint8Array> {
    const bytes = await this.peek(length);
    this.#held = this.#held.subarray(bytes.length);
    return bytes;
  }

  /** Returns and consumes at least one byte, and at most `lengthMax`; none at the end. */
  async some(lengthMax: number = Number.POSITIVE_INFINITY): Promise<Uint8Array> {
    await this.peek(1);
    return this.take(Math.min(lengthMax, this.#held.length));
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array, void> {
    for (let piece = await this.some(); piece.length > 0; piece = await this.some()) yield piece;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#source.return?.();
  }

  async #fill(): Promise<boolean> {
    if (this.#failure !== undefined) throw this.#failure.error;
    const next = await this.#source.next().catch((error: unknown) => {
      this.#failure = { error };
      throw error;
    });
    if (next.done === true) return false;
    this.#held = this.#held.length === 0 ? next.value : Buffer.concat([this.#held, next.value]);
    return true;
  }
}

export function cannotUnpack(path: string, reason: string, cause?: unknown): DbFileError {
  return new DbFileError("DAMAGED", `${path} cannot be unpacked: ${reason}`, { path, cause });
}

/**
 * Yields what a decompressor makes of `source`. Unlike `pipeline`, it has stopped reading when it ends, so the archive around
 * `source` can go on to its next entry.
 */
export async function* decompress(
  path: string,
  source: AsyncIterable<Uint8Array>,
  engine: Transform,
): AsyncGenerator<Uint8Array, void> {
  let wake = (): void => {};
  engine.on("close", () => wake()).on("error", () => wake());
  const feed = async (): Promise<void> => {
    for await (const piece of source) {
      if (engine.destroyed) return;
      await new Promise<void>((resolve) => {
        wake = resolve;
        engine.write(piece, () => resolve());
      });
    }
    engine.end();
  };
  const feeding = feed().catch((error: Error) => void engine.destroy(error));
  try {
    yield* engine;
  } catch (cause) {
    throw cause instanceof DbFileError ? cause : cannotUnpack(path, (cause as Error).message, cause);
  } finally {
    engine.destroy();
    await feeding;
  }
}
