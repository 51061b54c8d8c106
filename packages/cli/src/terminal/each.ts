/** Output that may be too long for memory. */
import type { Terminal } from "./terminal.ts";

/** Prints items as fast as the reader takes them, and stops if the reader has gone. Returns the number of items. */
export async function printEach<T>(
  terminal: Terminal,
  items: AsyncIterable<T> | Iterable<T>,
  text: (item: T, at: number) => string,
): Promise<number> {
  let printed = 0;
  for await (const item of items) {
    terminal.out(text(item, printed++));
    await terminal.drained?.();
    if (terminal.outputClosed.aborted) break;
  }
  return printed;
}
