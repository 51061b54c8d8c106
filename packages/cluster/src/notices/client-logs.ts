/** What the logs of ovn-northd and ovn-controller say. The checks use it to explain what they have measured. */
import { abridge } from "../input/abridge.ts";
import { type Line, ofLastProcess, recentLines } from "../observe/log-lines.ts";
import type { ClientLog } from "../observe/surroundings/types.ts";

/** A client that is refused has tried every member within this time, and repeats a rate-limited line. In ms. */
export const REPEATS_MS = 75_000;
const QUOTE_CHARACTERS_MAX = 400;

/** Returns the lines that the current process has written within `withinMs`, by the clock of its host. */
export function linesOf(log: ClientLog | undefined, withinMs: number): Line[] {
  if (log === undefined) return [];
  return ofLastProcess(recentLines(log.text, log.hostMs)).filter(({ atMs = 0 }) => log.hostMs - atMs <= withinMs);
}

/** Returns the message of a line, in quotes. */
export function quoteOf({ text }: Line): string {
  return `"${abridge(text.split("|").slice(4).join("|"), QUOTE_CHARACTERS_MAX)}"`;
}

type Reason = "stale" | "schema" | "tls" | "other database" | "follower" | "probe" | "address";

const TLS_ERROR = /\|stream_ssl\|(ERR|WARN)\|(?!.{0,200}(unexpected SSL connection close|system error|unexpected eof))/;
const TLS_ERRORS_LEAST = 3;

/** A client logs several of these while it tries one member after the other, so the most specific one is first. */
const REFUSALS: readonly (readonly [Reason, RegExp])[] = [
  ["stale", /clustered database server has stale data/],
  ["schema", /database needs upgrade|unexpected error response in \w{1,40} state/],
  ["tls", TLS_ERROR],
  ["other database", /server does not have \w{1,40} database/],
  ["follower", /is not cluster leader/],
  ["probe", /no response to inactivity probe/],
  ["address", /connection attempt (failed|timed out)/],
];

export type Refusal = { readonly reason: Reason; readonly line: Line };

/** Returns why a client has not connected lately. */
export function refusalIn(log: ClientLog | undefined): Refusal | undefined {
  const all = linesOf(log, REPEATS_MS);
  const lines = all.slice(all.findLastIndex(({ text }) => /Resetting .{0,20} cluster state/.test(text)) + 1);
  for (const [reason, pattern] of REFUSALS) {
    const line = lines.findLast(({ text }) => pattern.test(text));
    if (line !== undefined) return { reason, line };
  }
  return undefined;
}

/** Returns the last TLS error, if there have been several lately. */
export function repeatedTlsError(log: ClientLog | undefined): Line | undefined {
  const errors = linesOf(log, REPEATS_MS).filter(({ text }) => TLS_ERROR.test(text));
  return errors.length < TLS_ERRORS_LEAST ? undefined : errors.at(-1);
}

/** Returns the addresses to which the current process has connected. */
export function connectedAddresses(log: ClientLog | undefined): string[] {
  return addressesIn(linesOf(log, Number.POSITIVE_INFINITY));
}

/** Returns the addresses of the successful connections in these lines. */
export function addressesIn(lines: readonly Line[]): string[] {
  return lines.flatMap(({ text }) => /\|reconnect\|INFO\|(\S{1,300}): connected$/.exec(text)?.[1] ?? []);
}

/** Returns whether the same follower has sent a client away twice within `withinMs`. It has then tried all its addresses. */
export function hasTriedAll(log: ClientLog | undefined, withinMs: number): boolean {
  const refusals = linesOf(log, withinMs).filter(({ text }) => text.includes("is not cluster leader"));
  return new Set(refusals.map(quoteOf)).size < refusals.length;
}

/** Returns how often ovn-northd lost its lock within `withinMs`. A loss beside a change of its connection is not counted. */
export function lockTheftsIn(log: ClientLog | undefined, withinMs: number): number {
  const lines = linesOf(log, withinMs).filter(({ text }) => !/\|(poll_loop|timeval|coverage|jsonrpc)[|(]/.test(text));
  const isLink = (line: Line | undefined): boolean => /\|(reconnect|ovsdb_cs)\|/.test(line?.text ?? "");
  return lines.filter(({ text }, at) => text.includes("lock lost") && !isLink(lines[at - 1]) && !isLink(lines[at + 1]))
    .length;
}

/** Errors that a second attempt with the same rows meets again. */
const LASTING_ERROR =
  /transaction error: .*"(constraint violation|referential integrity violation|permission error|not allowed|syntax error|unknown column)"/;

/** Returns the last lasting error of a transaction within `withinMs`. */
export function transactionError(log: ClientLog | undefined, withinMs: number): Line | undefined {
  return linesOf(log, withinMs).findLast(({ text }) => LASTING_ERROR.test(text));
}

/** Returns the last line about a failed commit. Unlike the error itself, it is written for every attempt. */
export function lastFailedCommit(log: ClientLog | undefined): Line | undefined {
  return linesOf(log, Number.POSITIVE_INFINITY).findLast(({ text }) => text.includes("commit failed"));
}

/** Returns the recent lines about failed commits. */
export function failedCommits(log: ClientLog | undefined): Line[] {
  return linesOf(log, REPEATS_MS).filter(({ text }) => text.includes("commit failed"));
}

/** Conflicts and leader changes also make commits fail, but not this often. */
const FLOOD_LEAST = 100;

/** Returns whether commits fail so often that the error, which is logged once a minute, can be missing from the end of the log. */
export function hasCommitFlood(log: ClientLog | undefined): boolean {
  return failedCommits(log).length >= FLOOD_LEAST;
}
