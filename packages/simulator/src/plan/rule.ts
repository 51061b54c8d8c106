/** The one rule by which restart plans are judged, and the smallest wait that keeps it. */
import { majority } from "@ovnha/raft/internal";
import { runUntilSettled, type Settled } from "./settle.ts";
import { completePlan, type CompletePlan, type RestartPlan, whatIf } from "./what-if.ts";

export type RuleQuestion = Omit<RestartPlan, "outageMs" | "kickGhosts"> & {
  /** The longest acceptable time without writes. Default: two fail-over windows, 2 (election timer + 1 s). */
  readonly targetMs?: number | undefined;
  /** Simulations of each candidate. All of them have to keep the rule. Default: 30. */
  readonly seeds?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Awaited between two simulations, so that the caller can handle events. */
  readonly breathe?: (() => Promise<void>) | undefined;
};

export const SEEDS = 30;

export function targetOf(question: RuleQuestion): number {
  return question.targetMs ?? 2 * (completePlan(question).electionTimerMs + 1000);
}

/** How many members may fail before the first restart. */
export function spareAtFirst({ members, ghosts }: CompletePlan): number {
  return members - majority(members + ghosts);
}

/** Whether the others are a quorum while one member is down. No plan is approved without that, however short the restart. */
export function toleratesRestart({
  members,
  ghosts,
  kickGhosts,
}: Pick<CompletePlan, "members" | "ghosts" | "kickGhosts">): boolean {
  return members > majority(members + (kickGhosts ? 0 : ghosts));
}

/** Returns the refusal of all plans if the cluster has too few members, even without its ghosts. */
export function tooFewMembers({ members, ghosts }: Pick<CompletePlan, "members" | "ghosts">): string | undefined {
  if (toleratesRestart({ members, ghosts, kickGhosts: true })) return undefined;
  const remedy = ghosts > 0 ? "Bring back or replace the unresponsive servers first" : "Add members first";
  return `Do not restart any member now. The cluster tolerates no failure, so every restart stops all writes. ${remedy}.`;
}

/** With a shorter wait, two members are down at the same time. The second is the time that a server takes to start. */
export function leastWaitMs(downMs: number): number {
  return downMs + 1000;
}

/** A wiped member copies the whole database. The simulator is not told how long that takes, so it can vouch for no time. */
export function needsCondition({ wipe, order }: Pick<CompletePlan, "wipe" | "order">): boolean {
  return wipe && order.length > 1;
}

export const UNTIL_JOINED = "wait until each wiped member has rejoined and its old server ID has been removed";
export const NO_FIXED_WAIT = "no fixed wait is safe, because a join takes as long as copying the database";
export const ABOUT_JOINS: string = `${capitalized(UNTIL_JOINED)}. ${capitalized(NO_FIXED_WAIT)}.`;

/** A new ghost counts even if as many members may fail as before, because the next one will take a vote. */
export function endsAsTolerant(plan: CompletePlan, end: Pick<Settled, "spare" | "ghosts">): boolean {
  return end.spare >= spareAtFirst(plan) && end.ghosts <= plan.ghosts;
}

const secondsText = (ms: number): string => `${Number((ms / 1000).toFixed(2))} s`;

export function ruleText(question: RuleQuestion): string {
  return `only one member is down at a time, writes stop for at most ${secondsText(targetOf(question))}, and the cluster keeps its fault tolerance`;
}

export function capitalized(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}

/**
 * Finds the smallest time from one stop to the next, in whole seconds, with which every seed keeps the rule, if all ghosts
 * are kicked. Four times as many seeds that the search has not seen confirm it. Undefined if there is none, if the plan
 * restarts one member or wipes disks, if the cluster is too small, or if the search is interrupted.
 */
export async function smallestWait(question: RuleQuestion): Promise<number | undefined> {
  const given = completePlan(question);
  if (given.order.length < 2 || needsCondition(given) || tooFewMembers(given) !== undefined) return undefined;
  const plan = { ...given, kickGhosts: given.ghosts > 0 };
  const { seeds = SEEDS, signal } = question;
  const targetMs = targetOf(question);
  const keepsRule = async (seconds: number, from = 1, count = seeds): Promise<boolean> => {
    const scenario = whatIf({ ...plan, wait: seconds * 1000 });
    for (let seed = from; seed < from + count; seed++) {
      if (signal?.aborted === true) return false;
      await question.breathe?.();
      const end = runUntilSettled(scenario, seed);
      if (end.word === "permanent" || end.word === "violation") return false;
      if (end.longestOutageMs > targetMs || !endsAsTolerant(plan, end)) return false;
    }
    return true;
  };
  let low = Math.ceil(leastWaitMs(plan.downMs) / 1000);
  const most = Math.ceil((plan.downMs + 20 * (plan.electionTimerMs + 1000)) / 1000);
  // The answer is usually near the down time, and a wait that fails takes few runs, so the search begins there.
  let high = low;
  for (let step = 1; !(await keepsRule(high)); step *= 2) {
    if (high === most) return undefined;
    [low, high] = [high + 1, Math.min(most, high + step)];
  }
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (await keepsRule(middle)) high = middle;
    else low = middle + 1;
  }
  for (let step = 1, isNew = false; high <= most; high += step, step *= 2, isNew = true)
    if ((!isNew || (await keepsRule(high))) && (await keepsRule(high, seeds + 1, 4 * seeds))) return high * 1000;
  return undefined;
}

export type SmallestWaits = {
  /** A text with the waits and the rule. */
  readonly answer: string;
  /** For each down time, what `planWait` returns as `smallestWaitMs`. */
  readonly smallestWaitsMs: readonly (number | undefined)[];
};

/** Finds the smallest wait for each of several down times. */
export async function smallestWaits(question: RuleQuestion, downsMs: readonly number[]): Promise<SmallestWaits> {
  const smallestWaitsMs: (number | undefined)[] = [];
  for (const downMs of downsMs) smallestWaitsMs.push(await smallestWait({ ...question, downMs }));
  const plan = completePlan(question);
  const waits = downsMs.flatMap((downMs, i) => {
    const waitMs = smallestWaitsMs[i];
    return waitMs === undefined ? [] : [{ waitMs, downMs }];
  });
  if (waits.length > 0) return { answer: capitalized(waitAnswer(question, waits)), smallestWaitsMs };
  const refusal = tooFewMembers(plan);
  if (refusal !== undefined) return { answer: refusal, smallestWaitsMs };
  if (plan.order.length < 2) return { answer: "One restart needs no wait.", smallestWaitsMs };
  if (needsCondition(plan)) return { answer: ABOUT_JOINS, smallestWaitsMs };
  if (question.signal?.aborted === true) return { answer: INTERRUPTED, smallestWaitsMs };
  return { answer: `No fixed wait ensures that ${ruleText(question)}.`, smallestWaitsMs };
}

export const INTERRUPTED = "The search was interrupted before it found an answer. Run it again.";

/** The waits, the kicks that `smallestWait` assumes, the rule, and what the down time must include. It begins in lower case. */
export function waitAnswer(
  question: RuleQuestion,
  waits: readonly { readonly waitMs: number; readonly downMs: number }[],
): string {
  const cases = waits.map(
    ({ waitMs, downMs }, i) =>
      `${secondsText(waitMs)} ${i === 0 ? "between stops if each member" : "if each"} is down for ${secondsText(downMs)}`,
  );
  const { ghosts } = completePlan(question);
  const before = ghosts > 0 ? "remove the stale server IDs, then " : "";
  return `${before}wait at least ${cases.join(", or ")}. That way, ${ruleText(question)}. The downtime must include loading the database and catching up.`;
}
