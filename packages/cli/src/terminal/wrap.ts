/** Lines that fit the terminal. */
import { stripVTControlCharacters } from "node:util";
import type { Terminal } from "./terminal.ts";

/** Lines that are copied into a shell stay in one piece, however long they are. */
const COMMAND =
  /^\s*(?:\[[^\]]*\] )?(?:run +(?:[^ :]+: )?)?(?:\$ |ovnha |sudo |ovs-appctl |ovn-appctl |kubectl |systemctl )/;
/** A sentence can start with the name of this tool too. */
const SENTENCE = /^\s*ovnha .*[\w`)]\.$/;
/**
 * A word with its leading spaces. A number and its unit count as one word. So does a command that is quoted, or follows a label
 * such as "run:".
 */
const WORD =
  / *(?:\(?\d[\d.]* (?:ms|s|min|h|B|[KMGT]iB)\b[^ ]*|\(?`[a-z][\w-]* [^`]+`[^ ]*|"ovnha [^"]+"[^ ]*|(?<=(?:[Rr]un|Example): )ovnha(?:(?<![.,;]) [^ ]+)+|"?ovnha [a-z]+(?: --[a-z-]+)*[^ ]*|[^ ]+)/g;

/** On a terminal, breaks long lines between words. */
export function wrap({ isTerminal, columns }: Pick<Terminal, "isTerminal" | "columns">, text: string): string {
  if (!isTerminal) return text;
  return text
    .split("\n")
    .map((line) => (isTooLong(line, columns) ? wrapLine(line, columns) : line))
    .join("\n");
}

/** Like {@link wrap}, for help text whose sentences are already broken at 80 columns. */
export function wrapHelp(terminal: Pick<Terminal, "isTerminal" | "columns">, text: string): string {
  if (wrap(terminal, text) === text) return text;
  return wrap(terminal, text.replace(/(?<=^\S.{58,}[^.:\n])\n(?=\S)(?!Example)/gm, " "));
}

function isTooLong(line: string, columns: number): boolean {
  if (line.length <= columns) return false;
  const plain = stripVTControlCharacters(line);
  return plain.length > columns && (!COMMAND.test(plain) || SENTENCE.test(plain));
}

function wrapLine(line: string, columns: number): string {
  const indent = /^ */.exec(line)?.[0] ?? "";
  // Text after a label, such as "Plan   ", goes on in its own column.
  const label = /^[A-Z][a-z]{1,5} {2,}/.exec(stripVTControlCharacters(line))?.[0];
  const hanging = " ".repeat(label?.length ?? indent.length + 2);
  let width = 0;
  return line.replace(WORD, (word) => {
    const length = widthOf(word);
    if (width <= indent.length || width + length <= columns) {
      width += length;
      return word;
    }
    const trimmed = word.trimStart();
    width = hanging.length + widthOf(trimmed);
    return `\n${hanging}${trimmed}`;
  });
}

/** Returns the number of columns that a text takes, without its colours. */
export function widthOf(text: string): number {
  return stripVTControlCharacters(text).length;
}
