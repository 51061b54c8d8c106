/** A recovery in a few lines: what is wrong, what is done, what is lost, and how long it takes. */
import { baseName } from "@ovnha/cluster/core";
import type { PlanFinding } from "../../plan/plan.ts";
import { namesOf, type Server } from "../../survey/server.ts";
import type { Decision } from "../../steps/decision.ts";

/** One text for each database, or one for both if they are equal. */
export interface RecoverySummary {
  readonly problems: readonly string[];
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
  const lines = (of: (decision: Decision) => readonly string[]): string[] =>
    merged(decisions, (decision) => (of(decision).length === 0 ? [] : [{ text: of(decision).join("; ") }])).map(
      ({ text }) => text,
    );
  return {
    problems: lines(({ problems }) => problems),
    actions: lines(actionsOf),
    losses: lines(({ losses }) => losses),
    estimatedMs: decisions.reduce((sum, decision) => sum + estimateMs(decision), 0),
    questions: merged(decisions, ({ questions }) => questions),
    warnings: merged(decisions, ({ warnings = [] }) => warnings),
  };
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
      found.set(id, { item, keys: [...(found.get(id)?.keys ?? []), decision.key] });
    }
  return [...found.values()].map(({ item, keys }) => ({ ...item, text: `[${keys.join(", ")}] ${item.text}` }));
}

export function actionsOf({ repair, rebuild, works, servers, proved }: Decision): string[] {
  if (rebuild !== undefined) {
    const { source } = rebuild;
    return ["takenMs" in source ? `restore ${baseName(source.path)}` : `rebuild from the file of ${source.name}`];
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
    ...(ghosts.length === 0 ? [] : [`remove ${ghosts.map(({ id }) => id.slice(0, 4)).join(", ")}`]),
    ...say("replace", renewed),
    ...say(
      "wait for",
      servers.filter((server) => server.isJoining && proved?.includes(server.name) && !renewed.includes(server)),
    ),
  ];
}

/** A server loads or receives about this many bytes of a database in one millisecond. */
const BYTES_PER_MS = 10_000;

function estimateMs(decision: Decision): number {
  const { repair, rebuild, works, servers, timerMs } = decision;
  if (actionsOf(decision).length === 0) return 0;
  const backupBytes = rebuild !== undefined && "takenMs" in rebuild.source ? rebuild.source.contentBytes : 0;
  const loadMs = 1_000 + Math.max(backupBytes, ...servers.map(({ file }) => file?.sizeBytes ?? 0)) / BYTES_PER_MS;
  if (repair === undefined) return 5 * loadMs;
  const { first, later, ghosts, renewals } = repair;
  return (
    (works ? 0 : 2 * timerMs) +
    (first.length + later.length + 2 * renewals.length) * loadMs +
    (ghosts.length + 1) * 1_000
  );
}
