/** Finds a line of a log behind whatever precedes it, and writes it as a log file of Open vSwitch has it. */
import { FINDINGS } from "../findings/index.ts";
import { LINE_CHARACTERS_MAX, limitLine } from "../observe/log-lines.ts";
import { NO_YEAR, timeIn } from "../input/clean.ts";

export type LogLine = { readonly prefix: string; readonly text: string; readonly atMs: number | undefined };

/** A file and the console have the time before the number of the line. Syslog has "ovs" there, and a time of its own. */
const RECORD =
  /(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?Z|ovs)?(\|\d{5,15}\|[\w()-]{1,80}\|(?:EMER|ERR|WARN|INFO|DBG)\|)/;
/** What a program prints when it ends with an error. */
const FATAL = /(?<![\w/-])(?:ovsdb-(?:server|tool|client)|ovn-[ns]bctl): /;
/** Other programs pass these on in their own format: a refusal by the Python client, and a complaint about a file. */
const PASSED_ON =
  /\b(?:tcp|ssl|unix):\S{1,300}: clustered database server |(?<![^\s"'])[^\s"']{1,200}\.db: record \d+ /;

const PATTERNS = Object.values(FINDINGS).flatMap(({ log }) => log ?? []);

/** Returns whether a finding looks for this line. */
export function isKnownToFindings(text: string): boolean {
  const start = text.slice(0, LINE_CHARACTERS_MAX);
  return PATTERNS.some(({ pattern }) => pattern.test(start));
}

/** Returns the part of a line that a server, a client or a start script has logged, or undefined. */
export function findLogLine(line: string): LogLine | undefined {
  const record = RECORD.exec(line);
  if (record !== null) {
    const [, stamp = ""] = record;
    const prefix = line.slice(0, record.index);
    const atMs = timeIn(stamp) ?? timeIn(prefix);
    const rest = limitLine(line.slice(record.index)).slice(stamp.length);
    return { prefix, atMs, text: (atMs === undefined ? "ovs" : new Date(atMs).toISOString()) + rest };
  }
  const start = limitLine(line);
  const fatal = start.search(FATAL);
  const at = fatal >= 0 ? fatal : startOfOthers(start);
  if (at < 0) return undefined;
  const prefix = start.slice(0, at);
  const atMs = timeIn(prefix);
  const text = (atMs === undefined ? "" : `${new Date(atMs).toISOString()}|`) + start.slice(at);
  // Without a known start, the prefix also has words of the message, so it names no origin.
  return { prefix: fatal >= 0 ? prefix : "", atMs, text };
}

/** Scripts and the clients that are not written in C have no common format, so only their words identify their lines. */
function startOfOthers(line: string): number {
  if (line.length < 20) return -1;
  const passedOn = line.search(PASSED_ON);
  if (passedOn >= 0) return passedOn;
  const starts = PATTERNS.map(({ pattern, isOfOthers }) => (isOfOthers ? line.search(pattern) : -1));
  return starts.find((at) => at >= 0) ?? -1;
}

/** Returns the file or pod that a command or a heading names, such as `tail nb.log` or `==> nb.log <==`. */
export function logNamedIn(line: string): string | undefined {
  const start = line.slice(0, 500);
  const file = /(?<![\w.-])[\w.-]{1,80}\.log(?:\.\d)?\b/.exec(start)?.[0];
  const other = /\b(?:logs|journalctl)\b.{0,200}?(?<![\w-])(ov[ns][\w.@-]{1,80})/.exec(start)?.[1];
  return file ?? other;
}

/** Returns the lines as the text of a log file. */
export function textOf(lines: readonly LogLine[]): string {
  return lines.map(({ text }) => text).join("\n");
}

/** Formats a timestamp to the second. */
export function timeText(atMs: number | undefined): string | undefined {
  return atMs === undefined ? undefined : withoutYear(new Date(atMs).toISOString().replace(/\.\d+Z/, "Z"));
}

/** Syslog prints neither the year nor the time zone, so none is shown. */
export function withoutYear(text: string): string {
  return text.replace(new RegExp(`\\b${NO_YEAR}-(\\d\\d-\\d\\d)T([\\d:]{8})[.\\d]*Z`), "$1 $2");
}
