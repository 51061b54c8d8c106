/** Warnings and errors that no rule explains. They are recognized by their level, so the next ticket needs no pattern of its own. */
import { abridge } from "../input/abridge.ts";
import { groupBy } from "../findings/group.ts";
import { type FindingCode, FINDINGS } from "../findings/index.ts";
import { TAKEN_ADDRESS } from "../notices/chassis.ts";
import type { Line } from "../observe/log-lines.ts";
import { hasNote } from "./notes.ts";
import type { PastedLog } from "./types.ts";
import { reportsMissingSchema } from "../notices/missing-schema.ts";
import { errorMessageOf } from "../observe/crashes.ts";

function anyOf(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join("|"));
}

/** A crash or a failed start. */
export const FAILURE: RegExp = anyOf(
  // Open vSwitch, and its monitor.
  /\|EMER\||\|daemon_unix[^|]{0,20}\|(?:ERR|WARN)\||^\W{0,9}Starting ov[ns].{1,80} failed/,
  /(?:^(?:[^|]{24}\|)?|\d\]: | std(?:out|err) F )(?:ovsdb-server|ovn-northd|ovn-controller): (?!v?\d+\.\d+\S*$|ovs\||\d{4}-)/,
  // The shell, the kernel and the C library.
  /Segmentation fault|SIGSEGV|segfault at|core dumped|dumped core|[Oo]ut of memory: Kill|[Aa]ssertion .{1,200} failed/,
  /\b(?:free|malloc|realloc)\(\): |double free or|(?:stack smashing|buffer overflow) detected/,
  // A program that cannot be loaded.
  /(?:^|\s)exec \/\S{1,200}: |[Ee]xec format error|error while loading shared libraries/,
  // systemd, Kubernetes and Docker. A container that was told to stop ends with 143.
  /Failed to start |Failed with result|code=(?:dumped|killed, status=(?!15))|\d\/FAILURE|\.service failed|Active: failed/,
  /CrashLoopBackOff|OOMKilled|Back-off restarting failed|\d\/\d+\s+Error\s|(?:Exited|Restarting) \((?!0|143)\d+\)/,
  // Go, and the levels of its loggers.
  /(?:^|\s)(?:panic: |fatal error: |F\d{4} \d\d:|FATA(?:L\s|\[)|CRITICAL\s)|level"?[=:] ?"?(?:fatal|FATAL|panic)/,
);

/** Any line that reports an error. */
export const ERROR: RegExp = anyOf(
  FAILURE,
  /\|ERR\||\|WARN\|.{0,300}(?:[Ee]rror|[Ff]ail)|(?:^|[\s|])(?:ovsdb-(?:tool|client)|ov[ns]-\w{1,5}ctl): /,
  /(?:^|[\s[])(?:E\d{4} \d\d:|ERRO(?:R\b|\[)|[Ee]rror: |Traceback \()|level"?[=:] ?"?(?:error|ERROR)/,
  /^ovnha: [a-z]/,
  // The last line of a traceback.
  /(?:[a-z]Error|Exception): /,
);

/** A warning of a program of Open vSwitch or OVN. */
export const WARNING: RegExp = /\|WARN\|/;

/** This line precedes a failed listen or connect, and has the same error. */
export const SOCKET_ERROR: RegExp =
  /\|(?:socket_util|stream_tcp|stream_ssl)\|ERR\|\S{1,300}: (?:bind: |connect: |bad IP address|bad port number)/;
const OF_SOCKETS: readonly FindingCode[] = ["listen-failed", "connect-failed", "name-unresolved"];

/** These lines only accompany another one: they give the details of a long poll interval, or report a rate limit. */
const COMPANION = anyOf(
  /\|timeval[^|]{0,40}\|WARN\|(?:faults|disk|context switches): /,
  /\|Dropped \d{1,15} log messages/,
);

const KINDS_MAX = 10;
const QUOTED_MAX = 400;
/** A notice quotes at least this much of a message. It includes the value in an error about a duplicate. */
const NOTICE_START = 140;

/** What the diagnosis says about one log. */
export type Explained = Pick<PastedLog, "findings"> & { readonly notices?: PastedLog["notices"] | undefined };

/** Lines that differ only in their times, numbers and IDs. */
export type Kind = { readonly lines: readonly Line[]; readonly last: Line };

/** Returns the last crash or failed start of a pasted log, and the warnings and errors that no finding, notice or note explains. */
export function unexplainedIn(log: Explained, lines: readonly Line[]): Pick<PastedLog, "failure" | "unexplained"> {
  const failure = lines.findLast(({ text }) => FAILURE.test(text));
  const reported = lines.filter(({ text }) => isReported(text) && !hasNote(text));
  const unexplained = summarize(groupUnexplained(log, reported), () => ({}));
  return { ...(failure && { failure: messageOf(failure.text) }), ...(unexplained && { unexplained }) };
}

function isReported(text: string): boolean {
  return WARNING.test(text) || ERROR.test(text);
}

/**
 * Returns the warnings and errors that no finding or notice explains, by kind. The kind that was logged last comes last.
 *
 * Only a finding that has fired explains a line. For example, two timeouts of an inactivity probe are too few for a finding, so they
 * are listed here.
 */
export function groupUnexplained({ findings, notices }: Explained, lines: readonly Line[]): Kind[] {
  const patterns = findings.flatMap(({ code }) => FINDINGS[code].log?.pattern ?? []);
  if (findings.some(({ code }) => OF_SOCKETS.includes(code))) patterns.push(SOCKET_ERROR);
  const quoted = findings.flatMap(({ evidence }) => evidence.map(({ text }) => text)).join("\n");
  const others = lines.filter(
    ({ text }) => isReported(text) && !hasNotice(notices, text) && !patterns.some((pattern) => pattern.test(text)),
  );
  const keyed = others.map((line) => ({ line, key: kindOfMessage(messageOf(line.text)) }));
  const floods = floodsIn([...new Set(keyed.map(({ key }) => key))]);
  return [...groupBy(keyed.reverse(), ({ key }) => (floods.has(familyOf(key)) ? familyOf(key) : key)).values()]
    .map((newestFirst) => ({ lines: newestFirst.map(({ line }) => line).reverse(), last: newestFirst[0].line }))
    .filter(({ last }) => !COMPANION.test(last.text) && !quoted.includes(messageOf(last.text)))
    .reverse();
}

/** Returns the module, the level and the first words of a message. */
function familyOf(message: string): string {
  return message.split(" ", 2).join(" ");
}

/** Returns the largest families, which are merged so that one warning about many named rows does not displace all the others. */
function floodsIn(kinds: readonly string[]): Set<string> {
  const floods = new Set<string>();
  let left = kinds.length;
  for (const [family, { length }] of [...groupBy(kinds, familyOf)].sort(
    ([, one], [, other]) => other.length - one.length,
  )) {
    if (left <= KINDS_MAX) break;
    floods.add(family);
    left -= length - 1;
  }
  return floods;
}

/** Returns the text that all messages of one kind share. */
export function kindOfMessage(message: string): string {
  return message.replace(/[\da-f]{4,}|\d+/g, "");
}

/** Returns the number of all lines, and the last line of each of the last kinds. Returns undefined if there is none. */
export function summarize<More extends object>(
  kinds: readonly Kind[],
  describe: (kind: Kind) => More,
): { count: number; kinds: (More & { text: string; count: number })[] } | undefined {
  if (kinds.length === 0) return undefined;
  return {
    count: kinds.reduce((sum, { lines }) => sum + lines.length, 0),
    kinds: kinds
      .slice(-KINDS_MAX)
      .map((kind) => ({ text: messageOf(kind.last.text), count: kind.lines.length, ...describe(kind) })),
  };
}

/** Returns whether a notice covers a line. Most notices contain the line's message, or the address in it. */
function hasNotice(notices: Explained["notices"], line: string): boolean {
  return (notices ?? []).some(({ code, text }) => {
    if (code === "schema-mismatch") return reportsMissingSchema(line);
    const address = TAKEN_ADDRESS.exec(line)?.[1];
    if (address !== undefined) return text.includes(address);
    const start = kindOfMessage(errorMessageOf(line)).slice(0, NOTICE_START);
    return start !== "" && kindOfMessage(text).includes(start);
  });
}

/** The time is left out, because its year may be invented. */
function messageOf(text: string): string {
  return abridge(text.replace(/^(?:\d{4}-[\d:.T-]{18}Z|ovs)\|(?:\d+\|)?/, ""), QUOTED_MAX);
}
