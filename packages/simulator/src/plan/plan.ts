/** How to restart the members of a cluster: what the plan in question leads to, and what to do instead. */
import { summarize, type Sweep } from "../search/sweep.ts";
import { completePlan, type CompletePlan, type RestartPlan, whatIf } from "./what-if.ts";
import { type Inactive, spareOf } from "./live.ts";
import { runUntilSettled } from "./settle.ts";
import { type PlanStep, stepsOf } from "./steps.ts";
import { type PlanWord, planWordOf } from "./word.ts";

/** The result of `liveCluster` is a question by itself. */
export type PlanQuestion = Omit<RestartPlan, "outageMs" | "kickGhosts"> & {
  /** The ids that no server has any more, for the commands. */
  readonly ghostIds?: readonly string[] | undefined;
  /** Default: "OVN_Northbound". */
  readonly database?: string | undefined;
  /** What people call the members, for the commands. Default: their names. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** Members that run and do not take part now. While there is one, every plan is blocked. */
  readonly inactive?: readonly Inactive[] | undefined;
  /** The longest acceptable time without writes. Default: two fail-over windows, 2 (election timer + 1 s). */
  readonly targetMs?: number | undefined;
  /** Also finds the smallest fixed wait, which takes most of the time. Default: true. */
  readonly findsWait?: boolean | undefined;
  /** Simulations of each candidate. All of them have to meet the target. Default: 30. */
  readonly seeds?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Awaited between two simulations, so that the caller can handle events. */
  readonly breathe?: (() => Promise<void>) | undefined;
};

const SEEDS = 30;

export type PlanVariant = Pick<CompletePlan, "how" | "wait" | "order" | "wipe" | "kick" | "kickGhosts"> & {
  readonly word: PlanWord;
  /** Longest time without writes, over all seeds. Infinity if the plan was not simulated because a member is inactive. */
  readonly outageMs: Sweep["outageMs"];
  /** Share of the seeds in which the quorum or an acknowledged write was lost. */
  readonly fatalShare: number;
};

export type RestartAdvice = {
  /** The plan in question. */
  readonly asked: PlanVariant;
  readonly targetMs: number;
  readonly meetsTarget: boolean;
  /** For a fatal plan: the number of the restart after which the cluster does not recover. Counts from 1. */
  readonly fatalStep: number | undefined;
  readonly why: string;
  /**
   * The smallest fixed wait between two stops, in milliseconds, that met the target with every seed. Undefined if none did,
   * if the plan restarts one member, or without `findsWait`.
   */
  readonly smallestWaitMs: number | undefined;
  /** The plan to follow: the one in question if it meets the target, else the smallest change that does. */
  readonly instead: PlanVariant | undefined;
  /** The same plan with a graceful exit, if that shortens the longest outage by more than half. */
  readonly better: PlanVariant | undefined;
  /** The steps of `instead`. */
  readonly steps: readonly PlanStep[];
};

type Plan = PlanQuestion & CompletePlan;

/**
 * Judges a rolling restart and finds the smallest change that makes it safe. Runs some hundreds of simulations.
 *
 * Throws `ScenarioError` for a plan that cannot be simulated, such as one with unknown members.
 */
export async function planWait(given: PlanQuestion): Promise<RestartAdvice> {
  const question: Plan = { ...given, ...completePlan(given) };
  const { how, wait, order, wipe, kick, ghosts, electionTimerMs, inactive = [] } = question;
  const targetMs = question.targetMs ?? 2 * (electionTimerMs + 1000);
  const base = { how, wait, order, wipe, kick, kickGhosts: false };
  if (inactive.length > 0) return blocked(question, base, targetMs);
  const asked = await variant(question, base);
  const isGood = (each: PlanVariant): boolean =>
    each.word !== "fatal" && each.word !== "blocked" && each.outageMs.max <= targetMs;
  const meetsTarget = isGood(asked);
  const fatalStep = asked.word === "fatal" ? await firstFatal(question, base) : undefined;
  let instead = meetsTarget ? asked : undefined;
  for (const changed of alternatives(base, ghosts)) {
    if (instead !== undefined || question.signal?.aborted === true) break;
    const tried = await variant(question, changed);
    if (isGood(tried)) instead = tried;
  }
  const better = instead === undefined ? undefined : await gracefully(question, instead);
  return {
    asked,
    targetMs,
    meetsTarget,
    fatalStep,
    why: whyOf(question, asked, meetsTarget, fatalStep),
    smallestWaitMs:
      order.length < 2 || question.findsWait === false
        ? undefined
        : await smallestWait(question, { ...base, kick: wipe, kickGhosts: ghosts > 0 }, targetMs),
    instead,
    better,
    steps: instead === undefined ? [] : stepsOf(instead, question),
  };
}

/** An inactive member is already the one that may be missing: a restart of another member could stop all writes. */
function blocked(question: Plan, base: Base, targetMs: number): RestartAdvice {
  const { inactive = [], labels = {} } = question;
  const each = inactive.map(({ member, why }) => `${labels[member] ?? member} does not take part: ${why}`);
  const never = Number.POSITIVE_INFINITY;
  return {
    asked: { ...base, word: "blocked", outageMs: { p50: never, p90: never, p99: never, max: never }, fatalShare: 0 },
    targetMs,
    meetsTarget: false,
    fatalStep: undefined,
    why: `${each.join("; ")}. ${spareOf({ ...question, inactive })}. Repair this first, and restart no other member`,
    smallestWaitMs: undefined,
    instead: undefined,
    better: undefined,
    steps: [],
  };
}

async function gracefully(question: Plan, found: PlanVariant): Promise<PlanVariant | undefined> {
  if (found.how === "exit" || found.outageMs.max === 0 || question.signal?.aborted === true) return undefined;
  const { wait, order, wipe, kick, kickGhosts } = found;
  const tried = await variant(question, { how: "exit", wait, order, wipe, kick, kickGhosts });
  const isWhole = tried.word !== "fatal" && tried.word !== "blocked";
  return isWhole && tried.outageMs.max < found.outageMs.max / 2 ? tried : undefined;
}

type Base = Pick<PlanVariant, "how" | "wait" | "order" | "wipe" | "kick" | "kickGhosts">;

/** Changes to a plan, the smallest first: the gate, the kick, the way to stop, the order, and at last the disks are kept. */
function alternatives(base: Base, ghosts: number): Base[] {
  const gated: Base = { ...base, wait: "healthy", kickGhosts: ghosts > 0 };
  const kicked: Base = base.wipe ? { ...gated, kick: true } : gated;
  const graceful: Base = { ...kicked, how: "exit" };
  const [first, ...rest] = base.order;
  const leaderLast: Base = { ...graceful, order: first === undefined ? [] : [...rest, first] };
  const kept: Base = { ...leaderLast, wipe: false, kick: false };
  return [gated, kicked, graceful, leaderLast, ...(base.wipe ? [kept] : [])];
}

async function variant(question: Plan, base: Base): Promise<PlanVariant> {
  const result = await trySeeds(question, base);
  const { words, seeds, outageMs } = result;
  const fatal = words.permanent + words.violation;
  return { ...base, word: planWordOf(result) ?? "safe", outageMs, fatalShare: fatal / Math.max(1, seeds) };
}

async function trySeeds(question: Plan, base: Base, seeds: number = question.seeds ?? SEEDS): Promise<Sweep> {
  const scenario = whatIf({ ...question, ...base });
  const results = [];
  for (let seed = 1; seed <= seeds && (seed === 1 || question.signal?.aborted !== true); seed++) {
    results.push(runUntilSettled(scenario, seed));
    await question.breathe?.();
  }
  return summarize(scenario, results);
}

/** Returns the number of the restart after which the cluster does not recover. */
async function firstFatal(question: Plan, base: Base): Promise<number | undefined> {
  for (let count = 1; count <= base.order.length; count++) {
    const { words } = await trySeeds(question, { ...base, order: base.order.slice(0, count) }, 10);
    if (words.permanent + words.violation > 0) return count;
  }
  return base.order.length;
}

/**
 * Finds the smallest wait with which every seed meets the target, in whole seconds (coarser for long waits). Four times as
 * many seeds that the bisection has not seen confirm it. The result is never less than the down time plus a second, so that
 * only one member is down at a time.
 */
async function smallestWait(question: Plan, base: Base, targetMs: number): Promise<number | undefined> {
  const { downMs, electionTimerMs, seeds = SEEDS } = question;
  const mostMs = downMs + 20 * (electionTimerMs + 1000);
  const test = async (wait: number, from = 1, count = seeds): Promise<boolean> => {
    const scenario = whatIf({ ...question, ...base, wait });
    for (let seed = from; seed < from + count; seed++) {
      if (question.signal?.aborted === true) return false;
      await question.breathe?.();
      const { word, longestOutageMs } = runUntilSettled(scenario, seed);
      if (word === "permanent" || word === "violation" || longestOutageMs > targetMs) return false;
    }
    return true;
  };
  if (!(await test(mostMs))) return undefined;
  const gridMs = Math.max(1000, Math.ceil(mostMs / 128 / 1000) * 1000);
  let [low, high] = [Math.ceil((downMs + 1000) / gridMs), Math.ceil(mostMs / gridMs)];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (await test(middle * gridMs)) high = middle;
    else low = middle + 1;
  }
  while (high * gridMs < mostMs && !(await test(high * gridMs, seeds + 1, 4 * seeds))) high++;
  return question.signal?.aborted === true ? undefined : high * gridMs;
}

function whyOf(question: Plan, asked: PlanVariant, meetsTarget: boolean, fatalStep: number | undefined): string {
  const { members, ghosts } = question;
  const configured = members + ghosts;
  if (asked.word === "fatal" && asked.wipe && !asked.kick)
    return `each wiped server joins with a new id and its old id stays configured; after restart ${fatalStep ?? "?"} too few of the configured ids belong to a server that can vote`;
  if (asked.word === "fatal")
    return ghosts > 0
      ? `${configured} ids are configured, ${Math.floor(configured / 2) + 1} votes are needed, and only ${members} servers can vote: this plan takes one vote too many`
      : "the quorum or acknowledged writes are lost; the story of the worst seed shows how";
  if (asked.word === "blocked" && asked.wipe && !asked.kick)
    return "the plan waits for all configured servers, but the old id of a wiped server never connects; kick it";
  if (asked.word === "blocked")
    return ghosts > 0
      ? `the plan waits for all configured servers, but ${ghosts} configured ids belong to no server; kick them first`
      : "the plan waits for a healthy cluster, and the cluster does not become healthy in time";
  if (meetsTarget) return asked.word === "safe" ? "writes never stop" : "only fail-overs, each within the target";
  if (typeof asked.wait === "number" && asked.wait <= question.downMs)
    return "the next server stops before the last one is back, so that fewer than a majority run";
  if (typeof asked.wait === "number") return "the next server stops before the last one can vote again";
  return "the other members notice a stopped leader only after its election timer; a graceful exit transfers the leadership first";
}
