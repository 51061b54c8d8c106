/** Reads the lines around each election that a server has started, to find out what preceded it. */
import { isFirstLine, numberOf } from "../quoted-text.ts";
import { ELECTION, LEADER, type Line, runsOf, UNOPPOSED } from "../log-lines.ts";

/**
 * `start`: the server had just started, and knew no leader yet. `own-stall`: its main loop had stalled. `peer-closed`: a Raft
 * connection was closed or refused, as it is when a peer stops. `unknown`: the log shows none of these.
 */
export type ElectionCause = "start" | "own-stall" | "peer-closed" | "unknown";

/** How many elections had each cause. Repeated attempts before a leader is known count as one election. */
export type ElectionCauses = Readonly<Record<ElectionCause, number>>;

/** An event this long before an election can still be its cause, in ms. It covers two timeouts of a 10 s election timer. */
const CAUSE_MS = 20_000;
/** A stalled server logs the stall and starts the election in the same turn of its main loop, in either order. In ms. */
const SAME_TURN_MS = 500;
/** How many lines on each side of an election are read. */
const LINES_MAX = 200;
/** A log without its first line still begins with a start if the line numbers are this low. */
const FIRST_NUMBERS_MAX = 5;

const STALL = /\|timeval\|WARN\|Unreasonably long/;
const PEER_CLOSED =
  /\|reconnect\|\w{4}\|(?:tcp|ssl):\S{1,300}: (?:connection closed by peer|connection attempt failed \(Connection refused)/;

/** Counts the causes of the elections in one server's log. */
export function lookUpElections(log: readonly Line[]): ElectionCauses {
  const causes = { start: 0, "own-stall": 0, "peer-closed": 0, unknown: 0 };
  for (const run of runsOf(log)) {
    let isStarting = beginsWithStart(run);
    let isElecting = false;
    for (const [index, { text }] of run.entries()) {
      if (LEADER.test(text)) [isStarting, isElecting] = [false, false];
      if (isElecting || !ELECTION.test(text)) continue;
      isElecting = true;
      causes[isStarting ? "start" : causeAt(run, index)]++;
    }
  }
  return causes;
}

function beginsWithStart([first]: readonly Line[]): boolean {
  // A rotated log also begins with "opened log file", but continues the numbers.
  return first !== undefined && (isFirstLine(first) || (numberOf(first) ?? Number.NaN) <= FIRST_NUMBERS_MAX);
}

function causeAt(run: readonly Line[], index: number): ElectionCause {
  const electionMs = run[index]?.atMs ?? 0;
  const before = run.slice(Math.max(0, index - LINES_MAX), index);
  const after = run.slice(index + 1, index + LINES_MAX);
  const has = (lines: readonly Line[], pattern: RegExp, withinMs: number): boolean =>
    lines.some(({ text, atMs = 0 }) => Math.abs(atMs - electionMs) <= withinMs && pattern.test(text));
  // The only member of a cluster holds an election only when it starts.
  if (UNOPPOSED.test(after.find(({ text }) => LEADER.test(text))?.text ?? "")) return "start";
  if (has([...before, ...after], STALL, SAME_TURN_MS)) return "own-stall";
  const sinceLeader = before.slice(before.findLastIndex(({ text }) => LEADER.test(text)) + 1);
  return has(sinceLeader, PEER_CLOSED, CAUSE_MS) ? "peer-closed" : "unknown";
}
