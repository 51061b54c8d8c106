/** The lines of a log with their times. They look like `2026-11-25T20:03:03.283Z|00012|raft|INFO|text`. */
import { abridge } from "../input/abridge.ts";
import { isFirstLine, type Line, markQuoted, numberOf } from "./quoted-text.ts";

export const HOUR_MS = 3_600_000;

/** How much of the end of a log is read, in characters. */
const LOG_CHARACTERS_MAX = 1_000_000;

/** How much of each line is read, in characters. With it, the time for a search grows linearly with the log. */
export const LINE_CHARACTERS_MAX = 2_048;

/** How much of that is taken from the end of a longer line, where an error has its reason. */
const LINE_END_MAX = 256;

/** Returns a line that is short enough to be searched. */
export function limitLine(text: string, charactersMax: number = LINE_CHARACTERS_MAX): string {
  return abridge(text, charactersMax, LINE_END_MAX);
}

export type { Line };

const STAMP = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)\|/;

/** After a restart by its monitor, a program adds its name to the module of every line. No pattern expects it there. */
const OWN_NAME = /^([^|]{0,40}\|\d{1,15}\|\w{1,80})\((?:ovsdb-server|ovn-northd)\)/;

/** Returns all lines of a log. */
export function linesOf(logText: string): readonly Line[] {
  const lines: Line[] = [];
  for (const whole of logText.slice(-LOG_CHARACTERS_MAX).split("\n")) {
    if (whole === "") continue;
    const text = limitLine(whole).replace(OWN_NAME, "$1");
    const stamp = STAMP.exec(text)?.[1];
    lines.push({ atMs: stamp === undefined ? undefined : Date.parse(stamp), text });
  }
  return markQuoted(lines);
}

/** Returns the lines of the hour before `nowMs`, and those without a time. */
export function recentLines(logText: string, nowMs: number): Line[] {
  return ofLastHour(linesOf(logText), nowMs);
}

/** Like {@link recentLines}, for lines that are already read. */
export function ofLastHour(lines: readonly Line[], nowMs: number): Line[] {
  return lines.filter(({ atMs }) => atMs === undefined || atMs > nowMs - HOUR_MS);
}

/** The process that starts a daemon writes these lines, with numbers of its own. */
export const OF_PARENT: RegExp = /^[^|]{0,40}\|\d{1,15}\|daemon_unix[|(]/;

function isRestartByMonitor({ text }: Line): boolean {
  return OF_PARENT.test(text) && text.endsWith(", restarting");
}

/**
 * Returns the lines of each process. Each counts its lines from 1, so a new one starts where the number falls, or where a
 * monitor restarts it. This also works if the first lines were rotated away.
 */
export function runsOf(lines: readonly Line[]): Line[][] {
  const runs: Line[][] = [];
  let last = Number.POSITIVE_INFINITY;
  for (const line of lines) {
    const isOwn = line.isQuoted !== true;
    const isOfParent = isOwn && OF_PARENT.test(line.text);
    const number = isOwn && !isOfParent ? numberOf(line) : undefined;
    if (runs.length === 0 || (number !== undefined && (number < last || isFirstLine(line)))) {
      runs.push([]);
      last = 0;
    }
    runs.at(-1)?.push(line);
    last = isOwn && isRestartByMonitor(line) ? Number.POSITIVE_INFINITY : (number ?? last);
  }
  return runs;
}

/** Returns whether the line numbers skip, or fall without a restart. Then lines were removed, or come from several logs. */
export function hasGaps(lines: readonly Line[]): boolean {
  let expected: number | undefined;
  for (const line of lines) {
    if (line.isQuoted === true) continue;
    if (isRestartByMonitor(line)) expected = undefined;
    const number = OF_PARENT.test(line.text) ? undefined : numberOf(line);
    if (number === undefined) continue;
    if (number !== 1 && number !== (expected ?? number)) return true;
    expected = number + 1;
  }
  return false;
}

/** Returns the lines of the process that wrote last. */
export function ofLastProcess(lines: readonly Line[]): readonly Line[] {
  return runsOf(lines).at(-1) ?? [];
}

/** Matches the line in which a starting server gives its ID. */
export const SERVER_ID: RegExp = /^[^|]{0,40}\|\d{1,15}\|raft\|INFO\|local server ID is (\w{4})$/;
const TERM = /^[^|]{0,40}\|\d{1,15}\|raft\|INFO\|(?:server \w{4} is leader for )?term (\d{1,20})(?::|$)/;

/**
 * Leaves out what earlier servers wrote: the log of a host outlives its clusters. A new server has another id. If the line
 * with the old id is no longer in the log, a term that falls shows the change.
 */
export function ofPresentServer(lines: readonly Line[]): Line[] {
  const runs = runsOf(lines);
  let start = 0;
  let id: string | undefined;
  let term = 0;
  for (const [index, run] of runs.entries()) {
    const all = (pattern: RegExp): string[] =>
      run.flatMap(({ text, isQuoted }) => (isQuoted === true ? [] : (pattern.exec(text)?.[1] ?? [])));
    const [ownId = id] = all(SERVER_ID);
    const terms = all(TERM).map(Number);
    if (ownId !== (id ?? ownId) || (terms[0] ?? term) < term) [start, term] = [index, 0];
    [id, term] = [ownId, terms.at(-1) ?? term];
  }
  return runs.slice(start).flat();
}

/** Matches the line with which a server starts an election. */
export const ELECTION: RegExp = /timeout expired, starting election/;
/** Matches the line that names the winner of an election. */
export const LEADER: RegExp = /elected leader by \d|is leader for term \d/;

/** Returns the Raft term in a line about an election. */
export function termIn({ text }: Line): number | undefined {
  const digits = /\|(?:server \S{1,40} is leader for )?term (\d{1,15})(?::|$)/.exec(text)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** Returns whether the leader of `term` was elected after the last election in these lines began. A pre-vote starts no new term. */
export function isElectedAfter(term: number | undefined, lines: readonly Line[]): boolean {
  const last = lines.findLast((line) => termIn(line) !== undefined);
  if (term === undefined || last === undefined) return false;
  const lastTerm = termIn(last) ?? 0;
  return LEADER.test(last.text) || last.text.endsWith("(pre-vote)") ? term > lastTerm : term >= lastTerm;
}

/** The only member of a cluster elects itself at every start. */
export const UNOPPOSED: RegExp = /elected leader by 1\+ of 1 /;

/**
 * Returns the line that names the winner of each election that a server started after a timeout. Without a majority, a candidate
 * starts many elections, which count as one.
 */
export function decidedElections(lines: readonly Line[]): Line[] {
  const decided: Line[] = [];
  let hasStarted = false;
  for (const line of lines) {
    if (ELECTION.test(line.text)) hasStarted = true;
    else if (hasStarted && LEADER.test(line.text)) {
      if (!UNOPPOSED.test(line.text)) decided.push(line);
      hasStarted = false;
    }
  }
  return decided;
}

/** Returns the elections that a server has started since it last knew a leader. */
export function undecidedElections(lines: readonly Line[]): Line[] {
  const sinceLeader = lines.slice(lines.findLastIndex(({ text }) => LEADER.test(text)) + 1);
  return sinceLeader.filter(({ text }) => ELECTION.test(text));
}
