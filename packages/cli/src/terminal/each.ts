/** Output that may be too long for memory. */
import type { Terminal } from "./terminal.ts";

/** One write for each item would cost more than formatting it. In characters. */
const BATCH_LENGTH = 32 * 1024;

/**
 * Prints items as fast as the reader takes them, and stops if the reader has gone. Returns the number of items.
 * Items are written in batches, and whenever the next item is not ready.
 */
export async function printEach<T>(
  terminal: Terminal,
  items: AsyncIterable<T> | Iterable<T>,
  text: (item: T, at: number) => string,
): Promise<number> {
  let printed = 0;
  let batch = "";
  let idle: NodeJS.Immediate | undefined;
  const flush = (): void => {
    clearImmediate(idle);
    if (batch !== "") terminal.out(batch);
    [batch, idle] = ["", undefined];
  };
  try {
    for await (const item of items) {
      batch += text(item, printed++);
      idle ??= setImmediate(flush);
      if (batch.length >= BATCH_LENGTH) flush();
      await terminal.drained?.();
      if (terminal.outputClosed.aborted) break;
    }
  } finally {
    flush();
  }
  return printed;
}
