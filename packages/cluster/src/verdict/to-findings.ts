/** Turns what the checks found into findings: one for each code and set of members, with a remedy that is safe now. */
import { remedyText } from "../advice/advice.ts";
import { advice, type Context, type FindingDefinition, type Subject } from "../findings/definition.ts";
import { isIdentityCertain } from "../findings/identity.ts";
import { FINDINGS, type FindingCode } from "../findings/index.ts";
import { weighHint } from "../findings/log-evidence.ts";
import { findInLogs } from "../findings/logs.ts";
import { compareSeverity, type Evidence, type Remedy, type Severity } from "../findings/types.ts";
import { BETWEEN_SIGHTINGS_MS, findingKey, findingKeys, seenBefore } from "../history/history.ts";
import { withoutHarmfulStarts } from "./harmful-starts.ts";
import type { Finding } from "./types.ts";
import { evidenceMs } from "../findings/times.ts";
import { findInRelayLogs, relayContextOf } from "../findings/relay-logs.ts";
import { remedyIfUpgraded } from "./upgrade-advice.ts";

const DEFINITIONS = Object.values(FINDINGS);

/** Returns all findings, the worst first. */
export function findAll(context: Context): Finding[] {
  const found: Finding[] = [];
  const relays = relayContextOf(context);
  for (const definition of DEFINITIONS) for (const finding of findOne(definition, context, relays)) found.push(finding);
  const weighed = found.map((finding) =>
    finding.isHint === true ? weighHint(context, finding, FINDINGS[finding.code].log ?? {}, found) : finding,
  );
  return withoutHarmfulStarts(weighed).sort(
    (one, other) => compareSeverity(weightOf(one), weightOf(other)) || rankOf(one.code) - rankOf(other.code),
  );
}

function rankOf(code: FindingCode): number {
  return isAboutSize(code) ? 3 : ["cause", undefined, "consequence"].indexOf(FINDINGS[code].order);
}

function isAboutSize(code: FindingCode): boolean {
  return FINDINGS[code].isAboutSize === true;
}

function findOne(definition: FindingDefinition<FindingCode>, context: Context, relays: Context | undefined): Finding[] {
  const logged = findInLogs(definition, context).concat(findInRelayLogs(definition, relays));
  const checked = definition.check?.(context) ?? [];
  if (logged.length === 0 && checked.length === 0) return [];
  const subjects = new Map<string, Subject>();
  for (const subject of [...logged, ...checked]) {
    const key = findingKey(definition.code, subject.members);
    const before = subjects.get(key);
    subjects.set(key, before === undefined ? subject : merged(before, subject));
  }
  return [...subjects.values()].map((subject) => toFinding(definition, subject, context));
}

/** What several members report about the same members is one finding with all their evidence. */
function merged(before: Subject, subject: Subject): Subject {
  return {
    // A hint adds its lines to a measurement, and nothing else.
    ...(before.isHint === true ? subject : before),
    evidence: [...before.evidence, ...subject.evidence],
    witnesses: [...(before.witnesses ?? []), ...(subject.witnesses ?? [])],
    servers: [...new Set([...(before.servers ?? []), ...(subject.servers ?? [])])],
  };
}

function toFinding(definition: FindingDefinition<FindingCode>, subject: Subject, context: Context): Finding {
  const { code, severity, title, sightings: sightingsNeeded, isBetweenMembers = false } = definition;
  const { view, history, nowMs } = context;
  const keys = findingKeys(code, subject.members, isBetweenMembers);
  const before = history === undefined ? undefined : seenBefore(history.findings, keys);
  const sinceMs = before?.firstMs ?? nowMs;
  // An answer that was counted before is not another sighting.
  const isNew = before === undefined || evidenceMs(context, subject) > before.lastMs;
  const sightings = (before?.sightings ?? 0) + Number(isNew);
  const lastMs = isNew ? nowMs : before.lastMs;
  const needed = history === undefined ? 1 : sightingsNeeded;
  const leastMs = Math.min(BETWEEN_SIGHTINGS_MS, view.timerMs);
  const isConfirmed = sightings >= needed && lastMs - sinceMs >= (needed - 1) * leastMs;
  const witnesses = [...new Set([...sourcesOf(subject.evidence), ...(subject.witnesses ?? [])])];
  // A destructive remedy needs two independent sources. Without a history, nothing shows that the finding lasts.
  const isSeenEnough = history === undefined ? sightingsNeeded === 1 : isConfirmed;
  const isHint = subject.isHint === true;
  const isAgreed =
    !isHint &&
    witnesses.length >= 2 &&
    subject.isAgreed !== false &&
    isSeenEnough &&
    isIdentityCertain(context, subject.members);
  const isSplit = view.foreign.length > 0 && isAboutSize(code);
  return {
    code,
    severity: subject.severity ?? severity,
    database: view.database,
    title: subject.title ?? title,
    members: subject.members,
    servers: subject.servers ?? [],
    evidence: subject.evidence,
    witnesses,
    sinceMs,
    sightings,
    sightingsNeeded: needed,
    isConfirmed,
    ...(isHint ? { isHint } : {}),
    remedy: isSplit
      ? SETTLE_FIRST
      : (subject.remedy ?? remedyIfUpgraded(definition, subject, context) ?? remedyOf(definition.remedy, isAgreed)),
  };
}

function remedyOf(remedy: FindingDefinition["remedy"], isAgreed: boolean): Remedy {
  const { kind, untilConfirmed, adviceUntilConfirmed } = remedy;
  if (untilConfirmed !== undefined && !isAgreed) return advice("inspect", adviceUntilConfirmed ?? untilConfirmed);
  const isDestructive = untilConfirmed !== undefined;
  // A server that joins again gets a new id, and its old one is removed.
  return {
    kind,
    ...remedyText(remedy.advice ?? remedy.text),
    isDestructive,
    isIrreversible: isDestructive && kind !== "stop",
  };
}

/** Instead of changing the number of members while some belong to another cluster, whose files may be the valid ones. */
const SETTLE_FIRST: Remedy = {
  kind: "wait",
  text: "Do not add or rejoin any member while there are two clusters. Resolve the cluster-id-mismatch finding first.",
  isDestructive: false,
  isIrreversible: false,
};

/** Each member is one source, with its status, its log and its file. */
function sourcesOf(evidence: readonly Evidence[]): string[] {
  return evidence
    .filter(({ source }) => source !== "expected" && source !== "history")
    .map(({ member }) => member ?? "observer");
}

/** Returns the severity that a finding has now: until it is confirmed, it is only information. */
export function weightOf({ severity, isConfirmed }: Pick<Finding, "severity" | "isConfirmed">): Severity {
  return isConfirmed ? severity : "info";
}

/**
 * Returns whether a finding is a reason to postpone maintenance. A hint is not, because outsiders can cause it. Neither is load
 * alone: it costs no vote, and each step of a rolling restart causes some when the clients reconnect.
 */
export function isObjection({ code, severity, isHint }: Finding): boolean {
  return severity !== "info" && isHint !== true && code !== "server-busy";
}
