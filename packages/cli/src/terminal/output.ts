/** Makes control characters visible. Every command prints through {@link writer}; a lint rule enforces it. */

/** What {@link writer} needs of `process.stdout` and `process.stderr`. */
export type Output = { write(text: string): unknown };

/**
 * Returns a function that writes to a stream and makes control characters visible.
 *
 * Text from servers, logs and files can hold escape sequences, which could hide a line, or forge one that says "ok".
 */
export function writer(stream: Output): (text: string) => void {
  return (text) => void stream.write(visible(text));
}

// Bold, dim, inverse and the foreground colours, with their ends: what the commands use. Other codes can hide text (8: concealed).
const COLOUR = /^.\[(?:[0-27]|2[27]|3[0-79]|9[0-7])m/s;
// Characters that control a terminal, reorder text or are not shown. Two joiners stay, which words and emoji need.
const CONTROL = /[[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]--[\t\n\u200C\u200D]]/gv;

/** Replaces control characters by escapes such as `\u001B`, which JSON has too. Newlines and the commands' colours stay. */
export function visible(text: string): string {
  return text.replace(CONTROL, (character, at: number) =>
    character === "\u001B" && COLOUR.test(text.slice(at, at + 5)) ? character : escaped(character),
  );
}

/** Like {@link visible}, for text that must stay on one line: newlines and colours become visible too. */
export function visibleLine(text: string): string {
  return text.replace(CONTROL, escaped).replaceAll("\n", "\\n");
}

/** One line of a terminal that replaces itself. */
export type LiveLine = { readonly show: (text: string) => void; readonly clear: () => void };

export function liveLine(stream: Output & { readonly columns?: number }): LiveLine {
  const erase = "\r\u001B[K";
  return {
    // A line that the terminal breaks could not be erased.
    show: (text) => void stream.write(`${erase}${visibleLine(text).slice(0, (stream.columns || 80) - 1)}`),
    clear: () => void stream.write(erase),
  };
}

/** In UTF-16 code units, as JSON has them. */
function escaped(character: string): string {
  const units = character.split("").map((unit) => unit.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0"));
  return units.map((unit) => `\\u${unit}`).join("");
}
