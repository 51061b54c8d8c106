/** Finds the warnings and errors in the logs of live servers and of ovn-northd that the diagnosis does not explain. */
import { QUIET_MS } from "../findings/expiry.ts";
import { FINDINGS } from "../findings/index.ts";
import { wasEverFrequent } from "../findings/rates.ts";
import type { History } from "../history/history.ts";
import type { FoundNotice } from "../notices/types.ts";
import { HOUR_MS, type Line, linesOf, ofLastHour, ofLastProcess } from "../observe/log-lines.ts";
import type { MemberClients } from "../observe/surroundings/types.ts";
import { answered, type Observation } from "../observe/types.ts";
import { DATABASE_OF } from "../site/targets.ts";
import type { Verdict } from "../verdict/types.ts";
import { areHarmlessSyncFailures } from "./failed-sync.ts";
import { isKnownToFindings } from "./log-line.ts";
import { MEANINGS } from "./meanings.ts";
import { hasNote } from "./notes.ts";
import { type Explained, groupUnexplained, type Kind, SOCKET_ERROR, summarize } from "./unexplained.ts";

/** The warnings and errors in one log that the diagnosis does not explain: their number, and the last line of up to ten kinds. */
export type LogErrors = {
  /** For ovn-northd, this is Northbound. */
  readonly database: string;
  readonly member: string;
  /** Absent for a database server. */
  readonly program?: "ovn-northd";
  readonly count: number;
  readonly kinds: readonly {
    readonly text: string;
    readonly count: number;
    /** How long ago the last line was logged, in ms. */
    readonly ageMs?: number;
    /** It is harmless, older than an hour, or familiar and not repeating now. It gives no reason to doubt a healthy site. */
    readonly isMinor?: true;
  }[];
};

export type LogWarnings = {
  readonly logErrors: LogErrors[];
  /** Warnings that healthy sites log all the time, such as those about a client that closes its connection abruptly. */
  readonly routineWarnings: LogErrors[];
};

/** ovn-northd warns about a row only when it processes the row, which an idle site may not need for hours. In ms. */
const NORTHD_MS = 24 * HOUR_MS;

type Log = Pick<LogErrors, "database" | "member" | "program"> &
  Explained & {
    readonly lines: readonly Line[];
    readonly nowMs: number;
    /** Returns whether the server's state shows that these lines have done no harm. */
    readonly areHarmless?: (lines: readonly Line[]) => boolean;
  };

type Diagnosis = { readonly verdict: Verdict; readonly history: History; readonly notices: readonly FoundNotice[] };

/**
 * Returns what each program's last process has logged. For a server, that is the last hour, or lines of any age if it is down.
 * Any network peer can cause such lines, so they are kept out of the verdict.
 */
export function findLogWarnings(
  observation: Observation,
  { verdict, history, notices }: Diagnosis,
  clients: readonly MemberClients[] = [],
): LogWarnings {
  const logs = [...serverLogs(observation, verdict, history), ...northdLogs(clients, verdict, notices)];
  const select = (isWanted: (line: Line) => boolean): LogErrors[] =>
    logs.flatMap(({ lines, nowMs, findings, notices, areHarmless, ...origin }) => {
      const own = lines.filter((line) => line.isQuoted !== true && isWanted(line));
      const found = summarize(groupUnexplained({ findings, notices }, own), (kind) =>
        describe(kind, nowMs, areHarmless?.(kind.lines) === true),
      );
      return found === undefined ? [] : [{ ...origin, ...found }];
    });
  return { logErrors: select((line) => !isRoutine(line)), routineWarnings: select(isRoutine) };
}

function serverLogs({ databases, endedMs }: Observation, verdict: Verdict, history: History): Log[] {
  return databases.flatMap(({ database, members }) => {
    const judged = verdict.databases.find((one) => one.database === database);
    const samples = history.databases[database]?.samples ?? [];
    return members.map((seen) => {
      const { member, logText = "" } = seen;
      const lines = ofLastProcess(linesOf(logText));
      const findings = judged?.findings.filter((one) => one.members.includes(member)) ?? [];
      const voter = judged?.quorum.voters.find((one) => one.member === member);
      return {
        database,
        member,
        findings,
        nowMs: endedMs,
        lines: answered(seen) ? ofLastHour(lines, endedMs) : lines,
        areHarmless: (own) => voter !== undefined && areHarmlessSyncFailures(own, voter.key, samples),
      };
    });
  });
}

function northdLogs(clients: readonly MemberClients[], verdict: Verdict, notices: readonly FoundNotice[]): Log[] {
  const all = verdict.databases.flatMap(({ findings }) => findings);
  return clients.flatMap(({ member, northdLog }): Log[] => {
    if (northdLog === undefined) return [];
    const { text, hostMs: nowMs } = northdLog;
    const lines = ofLastProcess(linesOf(text)).filter(({ atMs = nowMs }) => nowMs - atMs <= NORTHD_MS);
    const findings = all.filter(({ code, members }) => members.includes(member) && FINDINGS[code].log?.isOfOthers);
    return [{ database: DATABASE_OF.nb, member, program: "ovn-northd", findings, notices, lines, nowMs }];
  });
}

function isRoutine({ text }: Line): boolean {
  return MEANINGS.some(({ pattern, normal }) => normal !== undefined && pattern.test(text));
}

function describe(
  { lines, last }: Kind,
  nowMs: number,
  isHarmless: boolean,
): Pick<LogErrors["kinds"][number], "ageMs" | "isMinor"> {
  if (last.atMs === undefined) return {};
  const ageMs = Math.max(0, nowMs - last.atMs);
  const isFamiliar = isKnownToFindings(last.text) || hasNote(last.text) || SOCKET_ERROR.test(last.text);
  const isRepeating = ageMs <= QUIET_MS && wasEverFrequent(lines);
  return { ageMs, ...((isHarmless || ageMs > HOUR_MS || (isFamiliar && !isRepeating)) && { isMinor: true }) };
}
