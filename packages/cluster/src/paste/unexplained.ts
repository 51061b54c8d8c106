/** Error lines that no rule knows. They are recognized by their level, so the next ticket needs no pattern of its own. */
import { FINDINGS } from "../findings/index.ts";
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

const KINDS_MAX = 10;
const QUOTED_MAX = 300;
/** This line precedes each failed listen, with the same error. */
const BIND_ERROR = /\|socket_util\|ERR\|\S{1,300}: bind: /;

/** Returns the last crash or failed start of a log, and the errors that no finding, notice or note explains. */
export function unexplainedIn(
  log: Pick<PastedLog, "findings" | "notices">,
  lines: readonly Line[],
): Pick<PastedLog, "failure" | "unexplained"> {
  const patterns = log.findings.flatMap(({ code }) => FINDINGS[code].log?.pattern ?? []);
  if (log.findings.some(({ code }) => code === "listen-failed")) patterns.push(BIND_ERROR);
  const quoted = log.findings.flatMap(({ evidence }) => evidence.map(({ text }) => text)).join("\n");
  const errors = lines.filter(({ text }) => ERROR.test(text));
  const kinds = new Map<string, { readonly text: string; readonly count: number }>();
  for (const { text } of errors) {
    if (hasNote(text) || hasNotice(log.notices, text) || patterns.some((pattern) => pattern.test(text))) continue;
    // Lines of one kind differ in their times, numbers and ids.
    const key = text.slice(0, QUOTED_MAX).replace(/[\da-f]{4,}|\d+/g, "");
    const count = (kinds.get(key)?.count ?? 0) + 1;
    kinds.delete(key);
    kinds.set(key, { text: messageOf(text), count });
  }
  const all = [...kinds.values()].filter(({ text }) => !quoted.includes(text));
  const failure = errors.findLast(({ text }) => FAILURE.test(text));
  const count = all.reduce((sum, kind) => sum + kind.count, 0);
  return {
    ...(failure && { failure: messageOf(failure.text) }),
    ...(count > 0 && { unexplained: { count, kinds: all.slice(-KINDS_MAX) } }),
  };
}

/** Returns whether a notice covers a line. Most notices contain the line's message, or the address in it. */
function hasNotice(notices: PastedLog["notices"], line: string): boolean {
  return (notices ?? []).some(({ code, text }) => {
    if (code === "schema-mismatch") return reportsMissingSchema(line);
    const part = TAKEN_ADDRESS.exec(line)?.[1] ?? errorMessageOf(line).slice(0, 100);
    return part !== "" && text.includes(part);
  });
}

/** The time is left out, because its year may be invented. */
function messageOf(text: string): string {
  return text.replace(/^(?:\d{4}-[\d:.T-]{18}Z|ovs)\|(?:\d+\|)?/, "").slice(0, QUOTED_MAX);
}
