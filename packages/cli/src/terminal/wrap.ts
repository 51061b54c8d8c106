/** Lines that fit the terminal. */
import { stripVTControlCharacters } from "node:util";
import type { Terminal } from "./terminal.ts";

/** Lines that are copied into a shell stay in one piece, however long they are. */
const COMMAND =
  /^\s*(?:\[[^\]]*\] )?(?:run +(?:[^ :]+: )?)?(?:\$ |ovnha |sudo |ovs-appctl |ovn-appctl |kubectl |systemctl )/;

/** On a terminal, breaks long lines between words. */
export function wrap({ isTerminal, columns }: Pick<Terminal, "isTerminal" | "columns">, text: string): string {
  if (!isTerminal) return text;
  return text
    .split("\n")
    .map((line) => (isTooLong(line, columns) ? wrapLine(line, columns) : line))
    .join("\n");
}

function isTooLong(line: string, columns: number): boolean {
  return line.length > columns && widthOf(line) > columns && !COMMAND.test(stripVTControlCharacters(line));
}

function wrapLine(line: string, columns: number): string {
  const indent = /^ */.exec(line)?.[0] ?? "";
  // Text after a label, such as "Plan   ", goes on in its own column.
  const label = /^[A-Z][a-z]{1,5} {2,}/.exec(stripVTControlCharacters(line))?.[0];
  const hanging = " ".repeat(label?.length ?? indent.length + 2);
  let width = 0;
  // A command within a sentence counts as one word.
  return line.replace(
    / *(?:\(?`(?:ovnha|neutron-ovn-db-sync-util) [^`]+`[^ ]*|"?ovnha [a-z]+(?: --[a-z-]+)*[^ ]*|[^ ]+)/g,
    (word) => {
      const length = widthOf(word);
      if (width <= indent.length || width + length <= columns) {
        width += length;
        return word;
      }
      const trimmed = word.trimStart();
      width = hanging.length + widthOf(trimmed);
      return `\n${hanging}${trimmed}`;
    },
  );
}

/** Returns the number of columns that a text takes, without its colours. */
export function widthOf(text: string): number {
  return stripVTControlCharacters(text).length;
}
