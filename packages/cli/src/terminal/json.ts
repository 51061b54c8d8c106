/** `--json`: one object with a version. */
import { printEach } from "./each.ts";
import type { Terminal } from "./terminal.ts";

/** Raised when a key goes away or changes its meaning. New keys do not change it. */
export const JSON_VERSION = 1;

/** Prints the answer of a command for programs. */
export function printJson(terminal: Pick<Terminal, "out">, answer: object): void {
  terminal.out(`${JSON.stringify({ version: JSON_VERSION, ...answer }, replace, 2)}\n`);
}

/** The same on one line, for commands that print one object for each event. */
export function printJsonLine(terminal: Pick<Terminal, "out">, answer: object): void {
  terminal.out(`${JSON.stringify({ version: JSON_VERSION, ...answer }, replace)}\n`);
}

/** Prints an answer with `rows` that may be too many for memory. Returns their number. */
export async function printJsonRows<T>(
  terminal: Terminal,
  rows: AsyncIterable<T>,
  plain: (row: T) => object,
  answer: object,
): Promise<number> {
  // Nothing is printed before the first row, so that an early error is the only object.
  const head = `${JSON.stringify({ version: JSON_VERSION, ...answer }, replace).slice(0, -1)},"rows":[`;
  const line = (row: T, at: number): string => `${at === 0 ? head : ","}\n${JSON.stringify(plain(row), replace)}`;
  const printed = await printEach(terminal, rows, line);
  terminal.out(`${printed === 0 ? head : "\n"}]}\n`);
  return printed;
}

/** Integers beyond 2^53 become text, because most programs that read JSON would round them. */
function replace(_key: string, value: unknown): unknown {
  return typeof value === "bigint" ? value.toString() : value;
}
