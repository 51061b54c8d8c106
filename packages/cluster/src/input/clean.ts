/** Undoes what terminals, mail, tickets and web pages do to text. */
import { panesOf, withoutMailEncoding, withoutRecord } from "./envelopes.ts";
import { withoutEscapes, withoutRawEscapes } from "./escapes.ts";

export type CleanLine = {
  /** From 1. Several lines have the same number if their line breaks were written as `\n` or `<br>`. */
  readonly number: number;
  readonly text: string;
  /** A block of code began or ended in it. */
  readonly hasFence: boolean;
};

/** Longer than a whole status on one line. With it, the time for all searches grows linearly with the text. */
const LINE_CHARACTERS_MAX = 8_192;

const WRITTEN_BREAK = /<br ?\/?>|(?:\\r)?\\n/;
/** A status or a log on one line. In other lines, `\n` is part of a message. */
const HAS_WRITTEN_BREAKS = /Server ID:.{0,80}\\n|<br|\\n\d{4}-\d\d-\d\dT/;
const FENCE = /`{3,}|~{3,}|\{(?:code|noformat|quote)(?::[^}]{0,80})?\}|<\/?(?:pre|code)(?: [^>]{0,200})?>|\[\/?code\]/g;
/** Emphasis, tags, and the links that mail programs add to what looks like an address. */
const MARKUP = /`|\*\*|<\/?(?:p|div|span|b|tt)(?: [^>]{0,200})?>| ?<https?:\/\/[^>\s]{1,200}>/g;
const ENTITY = /&(?:amp;){0,2}(?:(lt|gt|quot|apos|nbsp|amp)|#(\d{1,6})|#x([0-9a-fA-F]{1,5}));|\\u00(3[ce]|26)/g;
const NAMED: Readonly<Record<string, string>> = { lt: "<", gt: ">", quot: '"', apos: "'", nbsp: " ", amp: "&" };
/** One element of a list in JSON or YAML, as Ansible prints `stdout_lines`. */
const LISTED_STRING = /^\s*(?:- )?(["'])(.*)\1,?\s*$/;

/**
 * Returns the lines of a text. Control characters are written as `\u001B`, so the lines are safe to print. `limit` shortens a
 * line that is too long; by default, such a line becomes empty.
 */
export function cleanLines(
  text: string,
  limit: (line: string, charactersMax: number) => string = dropLong,
): CleanLine[] {
  // UTF-16 that was decoded as UTF-8 has a NUL beside each ASCII character.
  const lines = splitLines(withoutRawEscapes(text.replaceAll("\0", "")));
  return withoutMailEncoding(lines).flatMap((line, index) => {
    if (line === undefined) return [];
    const whole = withoutEscapes(withoutRecord(line));
    const parts = HAS_WRITTEN_BREAKS.test(whole) ? whole.split(WRITTEN_BREAK) : panesOf(whole);
    return parts.map((part) => cleanLine(limit(part, LINE_CHARACTERS_MAX), index + 1));
  });
}

function dropLong(line: string, charactersMax: number): string {
  return line.length > charactersMax ? "" : line;
}

/** Splits a text at any kind of line break. */
export function splitLines(text: string): string[] {
  return text.split(/\r{0,2}\n|[\r\u2028]/);
}

function cleanLine(raw: string, number: number): CleanLine {
  const plain = raw.replace(/\^M$/, "");
  const unfenced = plain.replace(FENCE, " ");
  const text = unfenced
    .replace(MARKUP, "")
    .replace(ENTITY, decode)
    .replace(/\\([_[\]()<>*|-])/g, "$1")
    .replace(/[\u200B-\u200D\u2060\uFEFF\u00AD]/g, "")
    // A no-break space of Latin-1 is not valid UTF-8, so it was decoded as U+FFFD.
    .replace(/[\s\uFFFD]+/g, " ")
    // Editors correct the arrows before the ids of links, and quotation marks.
    .replace(/(?:[→⟶➔]|[–—]>)(?=[0-9a-f]{4}\b)/g, "->")
    .replace(/(?:[←⟵]|<[–—])(?=[0-9a-f]{4}\b)/g, "<-")
    .replace(/[“”]/g, '"')
    .replace(LISTED_STRING, (_whole, mark: string, inner: string) =>
      inner.replaceAll(mark === "'" ? "''" : '\\"', mark),
    )
    .replace(
      /[\p{Cc}\p{Cf}]/gu,
      (one) => `\\u${(one.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0")}`,
    );
  return { number, text, hasFence: unfenced !== plain };
}

function decode(_whole: string, name?: string, decimal?: string, hex?: string, escaped?: string): string {
  if (name !== undefined) return NAMED[name] ?? "";
  return String.fromCodePoint(decimal === undefined ? Number.parseInt(hex ?? escaped ?? "", 16) : Number(decimal));
}

const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
const ISO_TIME = /(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d(?:\.\d{1,9})?)(Z|[+-]\d\d:?\d\d)?/;
const SYSLOG_TIME = new RegExp(`(${MONTHS.join("|")}) (\\d\\d?) (\\d\\d:\\d\\d:\\d\\d(?:\\.\\d{1,9})?)`);

/** Programs in Go and Python quote the lines of their tools. From their own level on, the words differ from line to line. */
const OTHER_MESSAGE = /\b(?:[IWEF]\d{4} \d\d:|(?:DEBUG|INFO|WARN(?:ING)?|ERROR) |level"?[=:]).*/;

/** The year of times that have none. It is a leap year, and older than any log of Open vSwitch. */
export const NO_YEAR = "2000";

/** Returns the time that journalctl, syslog, kubectl or a container runtime has put before a line (Unix time, ms). */
export function timeIn(prefix: string): number | undefined {
  const [, date, time, zone = "Z"] = ISO_TIME.exec(prefix) ?? [];
  const [, month = "", day = "", clock] = date === undefined ? (SYSLOG_TIME.exec(prefix) ?? []) : [];
  if (date === undefined && clock === undefined) return undefined;
  const ms = Date.parse(
    date === undefined
      ? `${NO_YEAR}-${String(MONTHS.indexOf(month) + 1).padStart(2, "0")}-${day.padStart(2, "0")}T${clock}Z`
      : `${date}T${time}${zone.replace(/(\d\d)(\d\d)$/, "$1:$2")}`,
  );
  return Number.isNaN(ms) ? undefined : ms;
}

/**
 * Returns the part of a prefix that is the same for all lines of one origin: a host, a pod or a file. pdsh and
 * `kubectl logs --prefix` mix the lines of several origins.
 */
export function originIn(prefix: string): string {
  return prefix
    .replace(OTHER_MESSAGE, "")
    .slice(-300)
    .replace(ISO_TIME, " ")
    .replace(SYSLOG_TIME, " ")
    .replace(/(?<![\w:.])\d\d?:\d\d(?::\d\d)?(?![\w:])/, " ")
    .replace(/^[> ]*\d+(?:[ :|-]|$)|:\d+: ?$|-\d+- ?$|\[\d+\]|\[ ?\d+\.\d+\]|\bstd(?:out|err) [FP] /g, " ")
    .split(/[\s>:|"[\]{}]+/)
    .map((word) => word.replace(/-$/, ""))
    .filter((word) => /\w/.test(word))
    .join(" ");
}

/**
 * Joins a line with the following ones if a mail program or a terminal has broken it, which shows in a result that is
 * right. Returns the joined text and how many lines were added.
 */
export function unwrap(
  text: string,
  following: readonly string[],
  isRight: (text: string) => boolean,
): { readonly text: string; readonly added: number } | undefined {
  for (let added = following.length; added > 0; added--) {
    const parts = following.slice(0, added);
    // Mail is broken between words and quoted again. A terminal breaks anywhere, and a blank at the break may be lost.
    const words = parts.map((part) => part.replace(/^[> ]+/, "").trimEnd());
    const joined = [
      [text.trimEnd(), ...words].join(" "),
      text + parts.join(""),
      `${text} ${parts.join("")}`,
      text + words.join(""),
    ];
    const right = joined.map((one) => one.replace(/ +/g, " ").trimEnd()).find(isRight);
    if (right !== undefined) return { text: right, added };
  }
  return undefined;
}
