/** Reads the lines around each election that a server has started, to find out what preceded it. */
import { isFirstLine, numberOf } from "../quoted-text.ts";
import { ELECTION, LEADER, type Line, runsOf, UNOPPOSED } from "../log-lines.ts";

/**
 * `start`: the server had just started, and knew no leader yet. `stall`: the main loop of a member was stalled. `peer-closed`: a Raft
 * connection was closed or refused, as it is when a peer stops. `unknown`: the log shows none of these.
 */
export type ElectionCause = "start" | "stall" | "peer-closed" | "unknown";

/** How many elections had each cause. Repeated attempts before a leader is known count as one election. */
export type ElectionCauses = Readonly<Record<ElectionCause, number>>;

/** An event this long before an election can still be its cause, in ms. It covers two timeouts of a 10 s election timer. */
const CAUSE_MS = 20_000;
/** A stall is logged when it ends. A stalled server starts its own election at about that time, and clocks differ. In ms. */
const MARGIN_MS = 500;
/** How many lines on each side of an election are read. */
const LINES_MAX = 200;
/** A log without its first line still begins with a start if the line numbers are this low. */
const FIRST_NUMBERS_MAX = 5;

const STALL = /\|timeval\|WARN\|Unreasonably long (\d{1,12})ms/;
/** Only this many of the last stalls of each log are compared. */
const STALLS_MAX = 500;
const PEER_CLOSED =
  /\|reconnect\|\w{4}\|(?:tcp|ssl):\S{1,300}: (?:connection closed by peer|connection attempt failed \(Connection refused)/;

type Stall = { readonly fromMs: number; readonly toMs: number };

/** Counts the causes of the elections in each log of a database. A stall in any of the logs can explain an election. */
export function lookUpElections(logs: readonly (readonly Line[])[]): ElectionCauses[] {
  const stalls = logs.flatMap((log) => stallsIn(log).slice(-STALLS_MAX));
  return logs.map((log) => causesIn(log, stalls));
}

function stallsIn(log: readonly Line[]): Stall[] {
  return log.flatMap(({ text, atMs }) => {
    const ms = STALL.exec(text)?.[1];
    return ms === undefined || atMs === undefined ? [] : { fromMs: atMs - Number(ms), toMs: atMs + MARGIN_MS };
  });
}

function causesIn(log: readonly Line[], stalls: readonly Stall[]): ElectionCauses {
  const causes = { start: 0, stall: 0, "peer-closed": 0, unknown: 0 };
  for (const run of runsOf(log)) {
    let isStarting = beginsWithStart(run);
    let isElecting = false;
    for (const [index, { text }] of run.entries()) {
      if (LEADER.test(text)) [isStarting, isElecting] = [false, false];
      if (isElecting || !ELECTION.test(text)) continue;
      isElecting = true;
      causes[isStarting ? "start" : causeAt(run, index, stalls)]++;
    }
  }
  return causes;
}

function beginsWithStart([first]: readonly Line[]): boolean {
  // A rotated log also begins with "opened log file", but continues the numbers.
  return first !== undefined && (isFirstLine(first) || (numberOf(first) ?? Number.NaN) <= FIRST_NUMBERS_MAX);
}

function causeAt(run: readonly Line[], index: number, stalls: readonly Stall[]): ElectionCause {
  const electionMs = run[index]?.atMs ?? 0;
  const before = run.slice(Math.max(0, index - LINES_MAX), index);
  const after = run.slice(index + 1, index + LINES_MAX);
  // The only member of a cluster holds an election only when it starts.
  if (UNOPPOSED.test(after.find(({ text }) => LEADER.test(text))?.text ?? "")) return "start";
  if (stalls.some(({ fromMs, toMs }) => fromMs <= electionMs && electionMs <= toMs)) return "stall";
  const sinceLeader = before.slice(before.findLastIndex(({ text }) => LEADER.test(text)) + 1);
  const wasClosed = sinceLeader.some(({ text, atMs = 0 }) => electionMs - atMs <= CAUSE_MS && PEER_CLOSED.test(text));
  return wasClosed ? "peer-closed" : "unknown";
}
