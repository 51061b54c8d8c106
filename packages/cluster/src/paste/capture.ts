/** Evaluates the pasted statuses and logs of each database together. */
import { adviceOf } from "../advice/advice.ts";
import { type FindingDefinition, withRemedyOf } from "../findings/definition.ts";
import { QUIET_MS } from "../findings/expiry.ts";
import { groupBy } from "../findings/group.ts";
import { FINDINGS } from "../findings/index.ts";
import { isCutOff } from "../findings/outage.ts";
import { timesOf } from "../findings/rates.ts";
import { compareSeverity } from "../findings/types.ts";
import { findingKey } from "../history/history.ts";
import { HOUR_MS, isElectedAfter } from "../observe/log-lines.ts";
import type { DatabaseVerdict, Finding } from "../verdict/types.ts";
import type { AssignedLog } from "./authors.ts";
import { limitClaims } from "./judge.ts";
import { timeText } from "./log-line.ts";
import { assessAt, type Capture } from "./observation.ts";
import { asInformation, forPastedText } from "./remedies.ts";
import type { PastedStatus } from "./types.ts";

const DEFINITIONS = Object.values(FINDINGS);
const CLUSTER_EVENTS = DEFINITIONS.filter(({ log }) => log?.eventKeys !== undefined);

/** Groups the logs with the statuses of their database. A log stays alone if it is rotated, from another time or of no known database. */
export function capturesOf(logs: readonly AssignedLog[], statuses: readonly PastedStatus[]): Capture[] {
  const groups = groupBy(logs, (log) => {
    const captureMs = captureTime(logs.filter(({ database }) => database === log.database));
    const isFromAnotherTime = Math.abs((log.endMs ?? captureMs) - captureMs) > HOUR_MS;
    return log.continuesIn !== undefined || isFromAnotherTime ? log : (log.database ?? log);
  });
  return [...groups].map(([key, own]) => ({
    database: own[0].database ?? "",
    statuses: statuses.filter(({ database }) => database === key),
    logs: own,
    timerMs: timerOf(statuses, own[0].database),
  }));
}

/** Returns the time of the last line in the servers' logs, or else in any log. */
function captureTime(logs: readonly AssignedLog[]): number {
  const lastMs = (some: readonly AssignedLog[]): number => Math.max(0, ...some.map(({ endMs = 0 }) => endMs));
  return lastMs(logs.filter(({ writer }) => writer === "server")) || lastMs(logs);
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

/** Returns the verdict at the time of the capture. Each log may have been saved at another time, so its own end counts too. */
export function judgeCapture(capture: Capture): DatabaseVerdict {
  const captureMs = captureTime(capture.logs);
  const verdict = assessAt(capture, captureMs);
  const keys = new Set(verdict.findings.map(({ code, members }) => findingKey(code, members)));
  const atOwnEnds = capture.logs.flatMap((log) => {
    if (log.endMs === undefined || log.endMs === captureMs) return [];
    const codes = verdict.findings.filter((finding) => quotes(finding, log)).map(({ code }) => code);
    return findingsAt({ ...capture, logs: [log] }, log.endMs).filter(
      ({ code, members }) => !codes.includes(code) && !keys.has(findingKey(code, members)),
    );
  });
  const findings = [...verdict.findings, ...atOwnEnds];
  findings.push(...endedFindings(capture, CLUSTER_EVENTS, findings));
  findings.sort((one, other) => compareSeverity(one.severity, other.severity));
  return limitClaims({ ...verdict, findings }, capture.statuses);
}

function findingsAt(capture: Capture, nowMs: number): Finding[] {
  return assessAt(capture, nowMs).findings.filter((finding) => capture.logs.some((log) => quotes(finding, log)));
}

/** Returns the time of the last line that matches a finding's pattern. */
function lastLineMs({ log }: FindingDefinition, logs: readonly AssignedLog[]): number | undefined {
  if (log === undefined) return undefined;
  return timesOf(logs.flatMap(({ lines }) => lines.findLast(({ text }) => log.pattern.test(text)) ?? [])).at(-1);
}

/** Returns, as information, the problems that are not among `current`, but that the logs showed at an earlier time. */
function endedFindings(
  capture: Capture,
  definitions: readonly FindingDefinition[],
  current: readonly Finding[],
): Finding[] {
  return definitions.flatMap((definition) => {
    if (current.some(({ code }) => code === definition.code)) return [];
    const atMs = lastLineMs(definition, capture.logs);
    if (atMs === undefined || atMs === captureTime(capture.logs)) return [];
    const ended = findingsAt({ ...capture, statuses: [] }, atMs).find(({ code }) => code === definition.code);
    const text = `The log does not show this problem after ${timeText(atMs)}. Check whether it has recurred since the log was captured.`;
    return ended === undefined ? [] : [asInformation(forPastedText(ended), text)];
  });
}

/** Returns the findings of one log: its share of those of the capture, those that the statuses do not confirm, and past ones. */
export function findingsOfLog(log: AssignedLog, capture: Capture, verdict: DatabaseVerdict): Finding[] {
  const findings = verdict.findings.filter((finding) => quotes(finding, log));
  const alone = { ...capture, statuses: [], logs: [log] };
  for (const finding of capture.statuses.length === 0 ? [] : findingsAt(alone, log.endMs ?? 0)) {
    if (finding.code === "no-leader" && isCutOff(log.author, verdict.quorum)) continue;
    const isCovered = ({ code, severity }: Finding): boolean =>
      code === finding.code && (severity !== "info" || finding.severity === "info");
    if (findings.some(isCovered)) continue;
    const ofDatabase = verdict.findings.find((other) => isCovered(other) && other.members.length === 0);
    findings.push(ofDatabase ?? asUnconfirmed(forPastedText(finding), log, verdict));
  }
  return [...findings, ...endedFindings(alone, DEFINITIONS, findings)];
}

/** A status has no timestamp, so it overrules a log only if its leader was elected later, or the log continues without the problem. */
function asUnconfirmed(finding: Finding, log: AssignedLog, { leader }: DatabaseVerdict): Finding {
  const { lines, endMs = 0 } = log;
  const quietMs = endMs - (lastLineMs(FINDINGS[finding.code], [log]) ?? endMs);
  if (isElectedAfter(leader?.term, lines) || quietMs > QUIET_MS)
    return asInformation(
      finding,
      "The cluster/status output does not show this problem. Check whether the current log still does.",
    );
  const doubt = "The cluster/status output does not show this problem, but may be older than the log.";
  return withRemedyOf(finding, [doubt, adviceOf(finding)]);
}
