/** Fits the output of `ovnha` into 80 columns. The command itself wraps lines only on a terminal. */

const COLUMNS = 80;
/** An indent, or a label such as "Plan   " or "[1/13] ", under which the text continues. */
const MARGIN = /^(?:[A-Z][a-z]+ {2,}|\[\d+\/\d+\] )/;

/** Breaks a long line between words. A word that is too long by itself, such as a path, stays intact. */
export function wrapLine(line: string): string {
  const indent = " ".repeat(MARGIN.exec(line)?.[0].length ?? line.search(/\S|$/) + 2);
  const lines = [""];
  for (const word of line.match(/ *\S+/g) ?? []) {
    const last = lines.pop() ?? "";
    if (last === "" || last.length + word.length <= COLUMNS) lines.push(last + word);
    else lines.push(last, indent + word.trimStart());
  }
  return lines.join("\n");
}
