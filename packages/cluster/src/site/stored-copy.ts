/**
 * Reads the copies of a site file that are stored with backups and plans. Up to 0.6.0, a site file could be pasted from a mail
 * or a wiki, and was stored as it was written. Live site files get no such repair.
 */
import { withUnixLines } from "@ovnha/client/util/text";
import { readDocument } from "./document.ts";

const FENCE = /^\s*(?:(?:```+|~~~+)[\w ]*|\{(?:code(?::[^}]*)?|noformat)\})\s*$/;
const QUOTED_MAIL = /^>[> ]*?(?= ?(?:[^> ]|$)| {2})/;
const BLOCK_TEXT = /(?:^|[:-] )[|>][+\-\d]{0,2}(?: +#.*)? *$/;
const WIDE_SPACE = "\\u00A0\\u2000-\\u200A\\u202F\\u205F\\u3000";
const IN_QUOTES = `(?<![^\\s:,[{])(?:"(?:[^"\\\\]|\\\\.)*"|'[^']*')`;
/** A wide space between two letters is part of a value. */
const SPACES = new RegExp(
  `(${IN_QUOTES}|[\\p{L}\\p{N}][${WIDE_SPACE}](?=[\\p{L}\\p{N}]))|([${WIDE_SPACE}])|[\\u200B\\u2060\\uFEFF]`,
  "gu",
);
/** Only quotes around a whole key or value count. */
const CURLY = new RegExp(
  `${IN_QUOTES}|(?<=(?:^|[:,[{]|- )\\s*)(?:[“„”]([^“„”"]*)[”“]|[‘‚’]([^‘‚’']*)[’‘])(?=\\s*(?:[,:\\]}#]|$))`,
  "g",
);
/** No editor has changed a longer line, and the search for quotes is quadratic at worst. */
const LINE_MAX = 2_000;

/** Returns whether a path names the copy of a site file that is stored beside a backup. */
export function isStoredCopy(path: string): boolean {
  return /\.db(?:\.\w+)?\.site\.yaml$/.test(path);
}

/** Returns the text of a stored copy in a form that `parseSite` reads. Valid YAML stays as it is. */
export function repairStoredCopy(text: string): string {
  return readDocument(text).remarks.length === 0 ? text : withoutPasteMarks(text);
}

/**
 * Undoes what copying does to YAML or JSON: code fences, the `>` of a mail, no-break and zero-width spaces, curly quotes.
 * Text in straight quotes and YAML's blocks of text stay as they are. Lines keep their numbers.
 */
function withoutPasteMarks(text: string): string {
  const given = withUnixLines(text.replace(/^\uFEFF/, "")).split("\n");
  const isMail = given.every((line) => line.startsWith(">") || line.trim() === "");
  let blockIndent: number | undefined;
  const lines = given.map((whole) => {
    const unquoted = isMail ? whole.replace(QUOTED_MAIL, (marks) => " ".repeat(marks.length)) : whole;
    const line = unquoted.replace(/^\s+/, (blanks) => blanks.replace(/[^\t]/g, " "));
    const indent = line.search(/\S/);
    if (blockIndent !== undefined && (indent === -1 || indent > blockIndent)) return line;
    if (line.length > LINE_MAX) return line;
    const cleaned = FENCE.test(line) ? "" : withPlainSigns(line);
    blockIndent = BLOCK_TEXT.test(cleaned) ? indent : undefined;
    return cleaned;
  });
  return lines.join("\n");
}

function withPlainSigns(line: string): string {
  if (!/[^ -~]/.test(line)) return line;
  return line
    .replace(SPACES, (_whole, kept?: string, space?: string) => kept ?? (space === undefined ? "" : " "))
    .replace(CURLY, (whole, double?: string, single?: string) =>
      double !== undefined ? `"${double}"` : single !== undefined ? `'${single}'` : whole,
    );
}
