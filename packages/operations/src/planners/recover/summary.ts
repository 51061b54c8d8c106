/** A recovery in a few lines: what is wrong, what is done, what is lost, and how long it takes. */
import { baseName } from "@ovnha/cluster/core";
import type { PlanFinding } from "../../plan/plan.ts";
import { namesOf, type Server } from "../../survey/server.ts";
import type { Decision, Question } from "../../steps/decision.ts";
import { aboutMembers } from "./repair.ts";

/** One text for each database, or one for both if they are equal. */
export interface RecoverySummary {
  readonly problems: readonly string[];
  /** The lines of a table that shows rival clusters side by side. */
  readonly comparison?: readonly string[];
  readonly actions: readonly string[];
  /** Empty: nothing is lost that a disk still has. */
  readonly losses: readonly string[];
  /** A rough guess from the sizes of the files and the election timers. */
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
  return {
    problems: lines(({ problems }) => problems),
    comparison: [...new Set(decisions.flatMap(({ comparison = [] }) => comparison))],
    actions: lines(actionsOf),
    losses: lines(({ losses }) => losses, ". Also lost: "),
    estimatedMs: estimateMs(decisions) + (decisions.some(replacesPods) ? PODS_MS : 0),
    questions: merged(decisions, ({ questions }) => byCause(questions)),
    warnings: merged(decisions, ({ warnings = [] }) => warnings.map(({ subject: _subject, ...warning }) => warning)),
  };
}

/** Makes one question of those that differ only in their member: `m1, m2: disk full`. */
function byCause(questions: readonly Question[]): PlanFinding[] {
  const causes = new Map<
    string,
    { readonly question: PlanFinding; readonly cause: string; readonly members: Set<string> }
  >();
  for (const { subject, ...question } of questions) {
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

export function actionsOf({ repair, rebuild, works, servers, proved }: Decision): string[] {
  if (rebuild !== undefined) {
    const { source } = rebuild;
    if (!("takenMs" in source)) return [`rebuild the cluster from the database file on ${source.name}`];
    if (source.isContinuous === true) return [`restore the continuous backup ${baseName(source.path)}`];
    if (source.kind === "backup") return [`restore ${baseName(source.path)}`];
    return [
      `rebuild the cluster from the database file in ${source.path.split("/").slice(-3, -1).join("/")} on ${source.at}`,
    ];
  }
  if (repair === undefined) return [];
  const { first, later, ghosts, renewals } = repair;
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
  const renewed = renewals.map(({ server }) => server);
  return [
    ...wake(first),
    ...(works || (first.length > 0 && later.length === 0) ? [] : ["wait for a leader"]),
    ...wake(later),
    ...(ghosts.length === 0
      ? []
      : [
          `remove stale server ${ghosts.length === 1 ? "ID" : "IDs"} ${ghosts.map(({ id }) => id.slice(0, 4)).join(", ")}`,
        ]),
    ...say("replace", renewed),
    ...say(
      "wait for",
      servers.filter((server) => server.isJoining && proved?.includes(server.name) && !renewed.includes(server)),
    ),
  ];
}

/** A server loads or receives about this many bytes of a database in one millisecond. */
const BYTES_PER_MS = 10_000;

/** A pod needs about this long to end, and its successor to start its servers. */
const PODS_MS = 40_000;

function replacesPods({ repair, rebuild, servers }: Decision): boolean {
  const starts = rebuild !== undefined || (repair !== undefined && repair.first.length + repair.renewals.length > 0);
  return starts && servers.some(({ member }) => member.tools.kind === "pod");
}

export function estimateMs(decisions: readonly Decision[]): number {
  return decisions.reduce((sum, decision) => sum + databaseMs(decision), 0);
}

function databaseMs(decision: Decision): number {
  const { repair, rebuild, works, servers, timerMs } = decision;
  if (actionsOf(decision).length === 0) return 0;
  const backupBytes = rebuild !== undefined && "takenMs" in rebuild.source ? rebuild.source.contentBytes : 0;
  const loadMs = 1_000 + Math.max(backupBytes, ...servers.map(({ file }) => file?.sizeBytes ?? 0)) / BYTES_PER_MS;
  if (repair === undefined) return 2 * timerMs + 4 * loadMs;
  const { first, later, ghosts, renewals } = repair;
  return (
    (works ? 0 : 2 * timerMs) +
    (first.length + later.length + 2 * renewals.length) * loadMs +
    (ghosts.length + 1) * 1_000
  );
}
