/** Text for people: lines that fit the terminal, and tables. */
import { alignColumns } from "./columns.ts";
import { colours, type Terminal } from "./terminal.ts";
import { widthOf, wrap } from "./wrap.ts";

export { formatDuration as duration } from "@ovnha/client/util/quantities";
export { size } from "./units.ts";

/** Prints text for people. On a terminal, long lines are broken between words. */
export function print(terminal: Terminal, text: string): void {
  terminal.out(wrap(terminal, terminal.shown?.(text) ?? text));
}

export type TableOptions<Column extends string> = {
  /** Put before each line. */
  readonly indent?: string;
  /** Columns that a narrow terminal can do without; the first one is left out first. */
  readonly dispensable?: readonly Column[];
  /** A line under the table that explains a column. It is left out with that column. */
  readonly note?: { readonly column: Column; readonly text: string } | undefined;
  /** In a pipe or a file, the dispensable columns that do not fit go into a second table. Default: one wide table. */
  readonly isSplit?: boolean;
};

/** Returns columns without lines between them. Output that is not a terminal gets every column. */
export function table<const Column extends string>(
  terminal: Terminal,
  head: readonly Column[],
  rows: readonly (readonly string[])[],
  { indent = "", dispensable = [], isSplit = false, note }: TableOptions<NoInfer<Column>> = {},
): string {
  const { dim } = colours(terminal);
  const draw = (columns: readonly number[]): string =>
    drawTable(
      columns.map((column) => dim(head[column] ?? "")),
      rows.map((row) => columns.map((column) => row[column] ?? "")),
      indent,
    );
  const noteFor = (columns: readonly number[]): string =>
    note !== undefined && columns.includes(head.indexOf(note.column))
      ? dim(`${indent}${note.column}: ${note.text}\n`)
      : "";
  const all = [...head.keys()];
  if (!terminal.isTerminal && !isSplit) return draw(all) + noteFor(all);
  let kept = all;
  for (let left = 0; ; left++) {
    const text = draw(kept);
    const next = dispensable[left];
    const isNarrowEnough = text.split("\n").every((line) => widthOf(line) <= terminal.columns);
    if (isNarrowEnough || next === undefined) {
      const others = terminal.isTerminal ? [] : all.filter((column) => !kept.includes(column));
      return (others.length === 0 ? text : text + draw([0, ...others])) + noteFor([...kept, ...others]);
    }
    kept = kept.filter((column) => head[column] !== next);
  }
}

function drawTable(head: readonly string[], rows: readonly (readonly string[])[], indent: string): string {
  return alignColumns([head, ...rows])
    .map((line) => `${`${indent}${line}`.trimEnd()}\n`)
    .join("");
}

/** Returns `1 member` or `3 members`. */
export function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}

/** Prints a note on standard error, in place of the progress line. */
export function printNote(terminal: Terminal, text: string): void {
  terminal.progress.clear();
  print({ ...terminal, out: terminal.err }, `note: ${text}\n`);
}
