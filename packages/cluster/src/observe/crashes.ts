/** How the processes in a log have ended. It fits every daemon of Open vSwitch and OVN. */
import { formatDuration } from "@ovnha/client/util/quantities";
import { type Line, linesOf, OF_PARENT, ofPresentServer, runsOf } from "./log-lines.ts";
import { ownWords } from "./quoted-text.ts";

/** The error with which a process has ended. */
export type LastError = {
  /** The line of the log. */
  readonly text: string;
  /** The line without its time, number, module and level. */
  readonly message: string;
  readonly atMs: number | undefined;
  /** The process aborted or crashed. False: it only logged an error last, and may have been killed later. */
  readonly isFatal: boolean;
};

/** Short runs in a row that no orderly stop has ended. */
export type CrashLoop = {
  /** How many runs have ended so. At least 2. */
  readonly ends: number;
  /** The last fatal error of these runs. Without one, they may also have been killed, or stopped with `ovs-appctl exit`. */
  readonly error: LastError | undefined;
  /** Completes a sentence about the program: "has ended 3 times in 25 s, and must stay up for 30 s". */
  readonly text: string;
};

/**
 * An error of the daemon itself, or its monitor's report of a crash. A line that a client can cause has no text left.
 * Since 3.3, ovsdb-server logs only a warning before it exits because it cannot open a file.
 */
const ERROR =
  /^[^|]{0,40}\|\d{1,15}\|(?!ovsdb_tool)[^|]{1,80}\|(?:(?:EMER|ERR)\||WARN\|(?=\d{1,9} crashes: |failed to open database ))(.+)/;
const FATAL = /\|EMER\||\|daemon_unix[|(]/;
/** The process was told to stop, or it gave way to one that already runs. */
const STOPPED = /terminating with signal (?:2|15) |died, exit status 0|already running as pid|: cannot lock file/;
/** An error explains an end if the process went on for at most this long, in ms. */
const END_MS = 5_000;

type Run = { readonly startMs: number; readonly isStopped: boolean; readonly error: LastError | undefined };

function runsIn(logText: string): Run[] {
  return runsOf(ofPresentServer(ownWords(linesOf(logText)))).map((lines) => {
    const isStopped = lines.some(({ text }) => STOPPED.test(text));
    return { startMs: lines[0]?.atMs ?? Number.NaN, isStopped, error: isStopped ? undefined : errorOf(lines) };
  });
}

/** Returns a line's message without its header. Of a monitor's crash report, returns only the cause. */
export function errorMessageOf(line: string): string {
  return line.replace(/^(?:[^|]{0,80}\|){4}/, "").replace(/^\d+ crashes: pid \d+ died, (.*), [^,]*$/, "$1");
}

/** The parent only reports that the process has died, so the last words of the process come first. */
function errorOf(lines: readonly Line[]): LastError | undefined {
  const errors = lines.filter(({ text }) => ERROR.test(text));
  const death = errors.find(({ text }) => OF_PARENT.test(text));
  const endMs = (death ?? lines.findLast(({ atMs }) => atMs !== undefined))?.atMs ?? 0;
  const own = errors.filter(({ text, atMs = endMs }) => !OF_PARENT.test(text) && endMs - atMs <= END_MS);
  const line = own.at(-1) ?? death;
  if (line === undefined) return undefined;
  const { text, atMs } = line;
  const message = errorMessageOf(text);
  return { text, message, atMs, isFatal: death !== undefined || FATAL.test(text) };
}

/**
 * Returns the error with which the last process in a log has ended; ask only about a program that is down. Returns undefined
 * if the process was stopped, if it went on working after its last error, or if only an earlier process had one.
 */
export function lastErrorOf(logText: string): LastError | undefined {
  return runsIn(logText).at(-1)?.error;
}

/** The longest time between two starts that counts as a loop, in ms. Kubernetes waits up to 5 minutes after a crash. */
const LOOP_MS = { silent: 120_000, fatal: 600_000 };
/** After fatal errors, a run must last at least this long to end the loop, in ms. */
const PROOF_MS = 30_000;

/**
 * Returns the crash loop that a log shows at `nowMs` (Unix time), whether or not the program runs at this moment. A loop is
 * over when a run has lasted twice as long as the two before it.
 */
export function crashLoopOf(logText: string, nowMs: number): CrashLoop | undefined {
  const runs = runsIn(logText);
  const ended = runs.map(({ startMs, isStopped, error }, index) => {
    const fatal = error?.isFatal === true ? error : undefined;
    const nextMs = runs[index + 1]?.startMs ?? nowMs;
    const isShort = !isStopped && nextMs - startMs <= (fatal === undefined ? LOOP_MS.silent : LOOP_MS.fatal);
    return { startMs, endMs: fatal?.atMs ?? nextMs, fatal, isShort };
  });
  const present = ended.at(-1)?.fatal === undefined ? ended.pop() : undefined;
  const loop = ended.slice(ended.findLastIndex(({ isShort }) => !isShort) + 1);
  if (loop.length < 2 || runs.at(-1)?.isStopped === true) return undefined;
  const error = loop.findLast(({ fatal }) => fatal !== undefined)?.fatal;
  const lives = loop.slice(-2).map(({ startMs, endMs }) => endMs - startMs);
  const proofMs = Math.max(2 * Math.max(...lives), error === undefined ? 0 : PROOF_MS);
  if (present !== undefined && nowMs - present.startMs >= proofMs) return undefined;
  const elapsed = (ms: number): string => (ms < 120_000 ? `${Math.ceil(ms / 1_000)} s` : formatDuration(ms));
  const spanMs = (loop.at(-1)?.endMs ?? 0) - (loop[0]?.startMs ?? 0);
  const text = `has exited ${loop.length} times in ${elapsed(spanMs)}, and must stay up for ${elapsed(proofMs)} to count as stable`;
  return { ends: loop.length, error, text };
}
