/** The lines of a log with their times. They look like `2026-11-25T20:03:03.283Z|00012|raft|INFO|text`. */
import { isFirstLine, type Line, markQuoted, numberOf } from "./quoted-text.ts";

export const HOUR_MS = 3_600_000;

/** How much of the end of a log is read, in characters. */
const LOG_CHARACTERS_MAX = 1_000_000;

/** How much of each line is read, in characters. With it, the time for a search grows linearly with the log. */
export const LINE_CHARACTERS_MAX = 2_048;

export type { Line };

const STAMP = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)\|/;

/** Returns the lines of the hour before `nowMs`, and those without a time. */
export function recentLines(logText: string, nowMs: number): Line[] {
  const lines: Line[] = [];
  for (const whole of logText.slice(-LOG_CHARACTERS_MAX).split("\n")) {
    if (whole === "") continue;
    const text = whole.slice(0, LINE_CHARACTERS_MAX);
    const stamp = STAMP.exec(text)?.[1];
    lines.push({ atMs: stamp === undefined ? undefined : Date.parse(stamp), text });
  }
  return markQuoted(lines).filter(({ atMs }) => atMs === undefined || atMs > nowMs - HOUR_MS);
}

/**
 * Returns the lines of the process that wrote last. Each process counts its lines from 1, so a new one starts where the number
 * falls. This also works if the first lines were rotated away.
 */
export function ofLastProcess(lines: readonly Line[]): readonly Line[] {
  let start = 0;
  let last = 0;
  for (const [index, line] of lines.entries()) {
    if (line.isQuoted === true) continue;
    const number = numberOf(line) ?? last;
    if (isFirstLine(line) || number < last) start = index;
    last = number;
  }
  return lines.slice(start);
}

const ELECTION = /timeout expired, starting election/;
/** Matches the line that names the winner of an election. */
export const LEADER: RegExp = /elected leader by \d|is leader for term \d/;

/**
 * Returns one line for each election that a server started and that was decided. Without a majority a candidate starts many
 * elections, which are not the fault of the timer.
 */
export function decidedElections(lines: readonly Line[]): Line[] {
  const decided: Line[] = [];
  let started: Line | undefined;
  for (const line of lines) {
    if (ELECTION.test(line.text)) started = line;
    else if (started !== undefined && LEADER.test(line.text)) {
      decided.push(started);
      started = undefined;
    }
  }
  return decided;
}
