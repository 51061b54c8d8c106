/** Aligns text in columns. */
import { stripVTControlCharacters } from "node:util";
import { eastAsianWidth } from "get-east-asian-width";

const PRINTABLE_ASCII = /^[ -~]*$/;
/** A flag, or an emoji with its modifiers and with the emoji that are joined to it. */
const EMOJI = /\p{RI}{2}|(?:\p{Emoji}\uFE0F|\p{Emoji_Presentation})(?:\p{Emoji_Modifier}|\u200D\p{Emoji}\uFE0F?)*/gu;
const ZERO_WIDTH = /[\p{Control}\p{Format}\p{Nonspacing_Mark}\p{Enclosing_Mark}]/gu;
const GAP = "  ";

/** Returns the lines of a table whose columns are as wide as their widest cell. A cell can have several lines. */
export function alignColumns(rows: readonly (readonly string[])[]): string[] {
  const lines = rows.flatMap(splitLines);
  const widths: number[] = [];
  for (const cells of lines)
    for (const [column, cell] of cells.entries()) widths[column] = Math.max(widths[column] ?? 1, displayWidth(cell));
  const pad = (cell: string, column: number): string => cell + " ".repeat((widths[column] ?? 0) - displayWidth(cell));
  return lines.map((cells) => cells.map(pad).join(GAP));
}

/** Turns a row into one row for each line of its tallest cell. */
function splitLines(row: readonly string[]): string[][] {
  const cells = row.map((cell) => cell.split("\n"));
  const height = Math.max(...cells.map(({ length }) => length));
  return Array.from({ length: height }, (_, line) => cells.map((cell) => cell[line] ?? ""));
}

/** Returns the number of terminal columns that a line takes. Emoji and most East Asian characters take two. */
function displayWidth(line: string): number {
  if (PRINTABLE_ASCII.test(line)) return line.length;
  const visible = stripVTControlCharacters(line).replace(EMOJI, "  ").replace(ZERO_WIDTH, "");
  let width = 0;
  for (const character of visible) width += eastAsianWidth(character.codePointAt(0) ?? 0);
  return width;
}
