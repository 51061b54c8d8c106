/** Evaluates the pasted statuses and logs of each database together. */
import { groupBy } from "../findings/group.ts";
import { FINDINGS } from "../findings/index.ts";
import { compareSeverity } from "../findings/types.ts";
import { findingKey } from "../history/history.ts";
import type { DatabaseVerdict, Finding } from "../verdict/types.ts";
import type { AssignedLog } from "./authors.ts";
import { limitClaims } from "./judge.ts";
import { timeText } from "./log-line.ts";
import { assessAt, type Capture } from "./observation.ts";
import { asInformation, forPastedText } from "./remedies.ts";
import type { PastedStatus } from "./types.ts";

/** Groups the logs with the statuses of their database. A rotated log, or one of an unknown database, stays alone. */
export function capturesOf(logs: readonly AssignedLog[], statuses: readonly PastedStatus[]): Capture[] {
  const groups = groupBy(logs, (log) => (log.continuesIn === undefined ? (log.database ?? log) : log));
  return [...groups].map(([key, own]) => ({
    database: own[0].database ?? "",
    statuses: statuses.filter(({ database }) => database === key),
    logs: own,
    timerMs: timerOf(statuses, own[0].database),
  }));
}

/** If the database of a log is unknown, the longest timer raises no false alarm. */
function timerOf(statuses: readonly PastedStatus[], database: string | undefined): number | undefined {
  const own = statuses.filter((one) => one.database === (database ?? one.database));
  return Math.max(0, ...own.map(({ status }) => status.electionTimer?.ms ?? 0)) || undefined;
}

/** Returns whether a log is part of a finding's evidence. */
function quotes({ evidence }: Finding, { author }: AssignedLog): boolean {
  return evidence.some(({ source, member }) => source === "log" && member === author);
}

/** Returns the verdict as of the last line of any log. A log that ends earlier may have been saved earlier, so its end counts too. */
export function judgeCapture(capture: Capture): DatabaseVerdict {
  const lastMs = Math.max(...capture.logs.map(({ endMs = 0 }) => endMs));
  const verdict = assessAt(capture, lastMs);
  const keys = new Set(verdict.findings.map(({ code, members }) => findingKey(code, members)));
  const earlier = capture.logs.flatMap((log) => {
    if (log.endMs === undefined || log.endMs === lastMs) return [];
    const codes = verdict.findings.filter((finding) => quotes(finding, log)).map(({ code }) => code);
    return findingsAt({ ...capture, logs: [log] }, log.endMs).filter(
      ({ code, members }) => !codes.includes(code) && !keys.has(findingKey(code, members)),
    );
  });
  const findings = [...verdict.findings, ...earlier].sort((one, other) =>
    compareSeverity(one.severity, other.severity),
  );
  return limitClaims({ ...verdict, findings }, capture.statuses);
}

function findingsAt(capture: Capture, nowMs: number): Finding[] {
  return assessAt(capture, nowMs).findings.filter((finding) => capture.logs.some((log) => quotes(finding, log)));
}

const NOT_IN_STATUS =
  "The cluster/status output does not confirm this problem, but may be older than the log. Check with new output from every member.";

/**
 * Returns the findings of one log: its share of `current`, which are those of the whole capture. A problem that the statuses do not
 * confirm, or that ended before the log does, is added as information.
 */
export function findingsOfLog(log: AssignedLog, capture: Capture, current: readonly Finding[]): Finding[] {
  const findings = current.filter((finding) => quotes(finding, log));
  const has = (code: string): boolean => findings.some((finding) => finding.code === code);
  const alone = { ...capture, statuses: [], logs: [log] };
  for (const finding of capture.statuses.length === 0 ? [] : findingsAt(alone, log.endMs ?? 0)) {
    if (has(finding.code)) continue;
    const ofDatabase = current.find(({ code, members }) => code === finding.code && members.length === 0);
    findings.push(ofDatabase ?? asInformation(forPastedText(finding), NOT_IN_STATUS));
  }
  for (const { code, log: { pattern } = {} } of Object.values(FINDINGS)) {
    if (pattern === undefined || has(code)) continue;
    const atMs = log.lines.findLast(({ text }) => pattern.test(text))?.atMs;
    if (atMs === undefined || atMs === log.endMs) continue;
    const ended = findingsAt(alone, atMs).find((finding) => finding.code === code);
    const text = `The log does not show this problem after ${timeText(atMs)}. Check whether it has recurred since the log was captured.`;
    if (ended !== undefined) findings.push(asInformation(forPastedText(ended), text));
  }
  return findings;
}
