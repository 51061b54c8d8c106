/** A recovery in a few lines: what is wrong, what is done, what is lost, and how long it takes. */
import { baseName } from "@ovnha/cluster/internal/core";
import type { PlanFinding } from "../../plan/plan.ts";
import { namesOf, type Server } from "../../survey/server.ts";
import {
  changesOf,
  type DataChoice,
  type Decision,
  isRebuilt,
  isSavedFile,
  type Question,
} from "../../steps/decision.ts";
import { aboutMembers } from "./repair.ts";

/** One text for each database, or one for both if they are equal. */
export interface RecoverySummary {
  readonly problems: readonly string[];
  /** The lines of a table that shows rival clusters side by side. */
  readonly comparison?: readonly string[];
  /** Set if the operator must choose which data is the site's. */
  readonly choice?: DataChoice | undefined;
  readonly actions: readonly string[];
  /** Empty: nothing is lost that a disk still has. */
  readonly losses: readonly string[];
  /** A rough guess from the sizes of the files, their log entries and the election timers. */
  readonly estimatedMs: number;
  /** What is left for a person to repair or to decide. */
  readonly questions: readonly PlanFinding[];
  readonly warnings: readonly PlanFinding[];
}

export function summarize(decisions: readonly Decision[]): RecoverySummary {
  const lines = (of: (decision: Decision) => readonly string[], separator = "; "): string[] =>
    merged(decisions, (decision) => (of(decision).length === 0 ? [] : [{ text: of(decision).join(separator) }])).map(
      ({ text }) => text,
    );
  const [choice] = decisions.flatMap(({ report }) => report.choice ?? []);
  return {
    problems: lines(({ report }) => report.problems),
    comparison: [...new Set(decisions.flatMap(({ report }) => report.comparison))],
    ...(choice && { choice }),
    actions: lines(actionsOf),
    losses: lines(({ outcome }) => ("losses" in outcome ? outcome.losses : []), ". Also lost: "),
    estimatedMs: estimateMs(decisions) + (decisions.some(replacesPods) ? PODS_MS : 0),
    questions: merged(decisions, ({ outcome }) => byCause(outcome.questions)),
    warnings: merged(decisions, ({ report }) =>
      report.warnings.map(({ subject: _subject, rivals: _rivals, ...warning }) => warning),
    ),
  };
}

/** Returns the findings about databases that work, but that no network client can reach. */
export function clientOutagesOf(decisions: readonly Decision[]): PlanFinding[] {
  return merged(decisions, ({ report }) => byCause(report.clientOutages));
}

/** Makes one question of those that differ only in their member: `m1, m2: disk full`. */
function byCause(questions: readonly Question[]): PlanFinding[] {
  const causes = new Map<
    string,
    { readonly question: PlanFinding; readonly cause: string; readonly members: Set<string> }
  >();
  for (const { subject, rivals: _rivals, ...question } of questions) {
    const { member, cause = question.text } = subject ?? {};
    const id = JSON.stringify({ ...question, text: cause });
    const known = causes.get(id) ?? { question, cause, members: new Set<string>() };
    if (member !== undefined) known.members.add(member);
    causes.set(id, known);
  }
  return [...causes.values()].map(({ question, cause, members }) => ({
    ...question,
    text: aboutMembers([...members], cause).text,
  }));
}

/** Puts `[nb]`, `[sb]` or `[nb, sb]` before each text. */
function merged<T extends { readonly text: string }>(
  decisions: readonly Decision[],
  of: (decision: Decision) => readonly T[],
): T[] {
  const found = new Map<string, { readonly item: T; readonly keys: readonly string[] }>();
  for (const decision of decisions)
    for (const item of of(decision)) {
      const id = JSON.stringify(item);
      found.set(id, { item, keys: [...new Set([...(found.get(id)?.keys ?? []), decision.key])] });
    }
  return [...found.values()].map(({ item, keys }) => ({ ...item, text: `[${keys.join(", ")}] ${item.text}` }));
}

function actionsOf({ outcome, works, servers }: Decision): string[] {
  if (outcome.kind === "rebuild") {
    const { source } = outcome;
    if (!isSavedFile(source)) return [`rebuild the cluster from the database file on ${source.name}`];
    if (source.kind === "schema") return ["create an empty database, and keep any old files"];
    if (source.isContinuous === true) return [`restore the continuous backup ${baseName(source.path)}`];
    if (source.kind === "backup") return [`restore ${baseName(source.path)}`];
    return [
      `rebuild the cluster from the database file in ${source.path.split("/").slice(-3, -1).join("/")} on ${source.at}`,
    ];
  }
  if (outcome.kind !== "repair") return [];
  const { startFirst, startLater, staleIds, rejoins, connected } = outcome;
  const say = (verb: string, of: readonly Server[]): string[] => (of.length === 0 ? [] : [`${verb} ${namesOf(of)}`]);
  const wake = (of: readonly Server[]): string[] => [
    ...say(
      "restart",
      of.filter(({ state }) => state !== "stopped"),
    ),
    ...say(
      "start",
      of.filter(({ state }) => state === "stopped"),
    ),
  ];
  const rejoining = rejoins.map(({ server }) => server);
  return [
    ...wake(startFirst),
    ...(works || (startFirst.length > 0 && startLater.length === 0) ? [] : ["wait for a leader"]),
    ...wake(startLater),
    ...(staleIds.length === 0
      ? []
      : [
          `remove stale server ${staleIds.length === 1 ? "ID" : "IDs"} ${staleIds.map(({ id }) => id.slice(0, 4)).join(", ")}`,
        ]),
    ...say("replace", rejoining),
    ...say(
      "wait for",
      servers.filter((server) => server.isJoining && connected.includes(server.name) && !rejoining.includes(server)),
    ),
  ];
}

/** A server loads or receives about this many bytes of a database in one millisecond. */
const BYTES_PER_MS = 10_000;
/** The time to apply one log entry that changes a few large rows, in ms. A server merges each such row anew. */
const ENTRY_MS = { ovnha: 0.3, server: 1 };
/** The usual size of such an entry in a continuous backup. */
const ENTRY_BYTES = 600;

/** A pod needs about this long to end, and its successor to start its servers. */
const PODS_MS = 40_000;

function replacesPods(decision: Decision): boolean {
  const { startFirst, rejoins } = changesOf(decision);
  const starts = isRebuilt(decision) || startFirst.length + rejoins.length > 0;
  return starts && decision.servers.some(({ member }) => member.tools.kind === "pod");
}

export function estimateMs(decisions: readonly Decision[]): number {
  return decisions.reduce((sum, decision) => sum + databaseMs(decision), 0);
}

function databaseMs(decision: Decision): number {
  const { outcome, works, servers, timerMs } = decision;
  if (actionsOf(decision).length === 0) return 0;
  const saved = outcome.kind === "rebuild" && isSavedFile(outcome.source) ? outcome.source : undefined;
  const { contentBytes: backupBytes = 0, sizeBytes = 0 } = saved ?? {};
  const entries = Math.max(
    (sizeBytes - backupBytes) / ENTRY_BYTES,
    ...servers.map(({ file }) => file?.logEntries ?? 0),
  );
  const loadMs = 1_000 + Math.max(backupBytes, ...servers.map(({ file }) => file?.sizeBytes ?? 0)) / BYTES_PER_MS;
  if (outcome.kind !== "repair") return 2 * timerMs + 4 * loadMs + entries * ENTRY_MS.ovnha;
  const { startFirst, startLater, staleIds, rejoins } = outcome;
  return (
    (works ? 0 : 2 * timerMs) +
    (startFirst.length + startLater.length + 2 * rejoins.length) * (loadMs + entries * ENTRY_MS.server) +
    (staleIds.length + 1) * 1_000
  );
}
