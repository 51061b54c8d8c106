/** How to restart the members of a cluster: what the plan in question leads to, and what to do instead. */
import type { Duration } from "../scenario/builder.ts";
import { durationMs } from "../scenario/duration.ts";
import { ScenarioError } from "../scenario/error.ts";
import { summarize, type Sweep } from "../search/sweep.ts";
import { completePlan, type CompletePlan, type Wait, whatIf } from "./what-if.ts";
import { type Inactive, spareOf } from "./live.ts";
import {
  capitalized,
  endsAsTolerant,
  INTERRUPTED,
  leastWaitMs,
  needsCondition,
  NO_FIXED_WAIT,
  type RuleQuestion,
  ruleText,
  SEEDS,
  smallestWait,
  spareAtFirst,
  targetOf,
  UNTIL_JOINED,
  waitAnswer,
} from "./rule.ts";
import { runUntilSettled, type Settled } from "./settle.ts";
import { type PlanStep, stepsOf } from "./steps.ts";
import { type PlanWord, planWordOf } from "./word.ts";

/** The result of `liveCluster` is a question by itself. */
export type PlanQuestion = RuleQuestion & {
  /** The ids that no server has any more, for the commands. */
  readonly ghostIds?: readonly string[] | undefined;
  /** Default: "OVN_Northbound". */
  readonly database?: string | undefined;
  /** What people call the members, for the commands. Default: their names. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** The names of the members in the site file, for the commands of `ovnha`. Default: their names. */
  readonly siteNames?: Readonly<Record<string, string>> | undefined;
  /** The server ids of the members of a real cluster. */
  readonly ids?: Readonly<Record<string, string>> | undefined;
  /** Members that run and do not take part now. While there is one, every plan is blocked. */
  readonly inactive?: readonly Inactive[] | undefined;
  /** Also finds the smallest fixed wait, which takes most of the time. Default: true. */
  readonly findsWait?: boolean | undefined;
};

export type PlanVariant = Pick<CompletePlan, "how" | "wait" | "order" | "wipe" | "kick" | "kickGhosts"> & {
  readonly word: PlanWord;
  /** Longest time without writes, over all seeds. Infinity if the plan was not simulated because a member is inactive. */
  readonly outageMs: Sweep["outageMs"];
  /** Share of the seeds in which the quorum or an acknowledged write was lost. */
  readonly fatalShare: number;
  /** How many members may fail at the end, and how many ghosts there are then, in the worst seed. */
  readonly end?: Pick<Settled, "spare" | "ghosts"> | undefined;
};

export type RestartAdvice = {
  /** What to do, in one sentence with the rule behind it. */
  readonly answer?: string | undefined;
  /** The plan in question. */
  readonly asked: PlanVariant;
  readonly targetMs: number;
  /**
   * Whether the plan keeps the rule: only one member is down at a time, writes stop for at most `targetMs`, and the cluster
   * ends as tolerant as it began.
   */
  readonly meetsTarget: boolean;
  /** For a fatal plan: the number of the restart after which the cluster does not recover. Counts from 1. */
  readonly fatalStep: number | undefined;
  readonly why: string;
  /**
   * The smallest fixed wait between two stops, in milliseconds, that kept the rule with every seed. Undefined if none did,
   * if the plan restarts one member or wipes disks, or without `findsWait`.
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

/** A question whose times may have units, as in a scenario. Each wins over its key in milliseconds. */
type WrittenQuestion = Omit<PlanQuestion, "wait"> & {
  readonly down?: Duration | undefined;
  readonly timer?: Duration | undefined;
  readonly target?: Duration | undefined;
  readonly wait?: Wait | Duration | undefined;
};

function msOf(key: string, text: string): number {
  const ms = durationMs(String(text));
  if (ms === undefined) throw new ScenarioError(`${key}: "${text}" is not a duration; write it like "30s" or "500ms"`);
  return ms;
}

function inMilliseconds({ down, timer, target, wait, ...rest }: WrittenQuestion): PlanQuestion {
  return {
    ...rest,
    downMs: down === undefined ? rest.downMs : msOf("down", down),
    electionTimerMs: timer === undefined ? rest.electionTimerMs : msOf("timer", timer),
    targetMs: target === undefined ? rest.targetMs : msOf("target", target),
    wait: typeof wait !== "string" || wait === "healthy" || wait === "joined" ? wait : msOf("wait", wait),
  };
}

/**
 * Judges a rolling restart and finds the smallest change that makes it safe. Runs some hundreds of simulations.
 * Throws `ScenarioError` for a plan that cannot be simulated, such as one with unknown members.
 */
export function planWait(question: WrittenQuestion): Promise<RestartAdvice>;
/** The same in milliseconds. `Parameters<typeof planWait>` gives this form, which also fits `whatIf`. */
export function planWait(question: PlanQuestion): Promise<RestartAdvice>;
export async function planWait(written: WrittenQuestion): Promise<RestartAdvice> {
  const given = inMilliseconds(written);
  const question: Plan = { ...given, ...completePlan(given) };
  const { how, wait, order, wipe, kick, ghosts, inactive = [] } = question;
  const targetMs = targetOf(question);
  const base = { how, wait, order, wipe, kick, kickGhosts: false };
  if (inactive.length > 0) return blocked(question, base, targetMs);
  const asked = await variant(question, base);
  const smallestWaitMs = question.findsWait === false ? undefined : await smallestWait(question);
  // The smallest wait has passed more seeds than the plan in question, so it decides between the two.
  const isTooSoon = typeof wait === "number" && wait < (smallestWaitMs ?? 0);
  const meetsTarget = keepsRule(question, asked) && !isTooSoon;
  const fatalStep = asked.word === "fatal" ? await firstFatal(question, base) : undefined;
  let instead = meetsTarget ? asked : undefined;
  for (const changed of alternatives(base, ghosts)) {
    if (instead !== undefined || question.signal?.aborted === true) break;
    const tried = await variant(question, changed);
    if (keepsRule(question, tried)) instead = tried;
  }
  const better = instead === undefined ? undefined : await gracefully(question, instead);
  return {
    answer: answerOf(question, { meetsTarget, smallestWaitMs, instead }),
    asked,
    targetMs,
    meetsTarget,
    fatalStep,
    why: whyOf(question, { asked, meetsTarget, fatalStep, smallestWaitMs }),
    smallestWaitMs,
    instead,
    better,
    steps: instead === undefined ? [] : stepsOf(instead, question),
  };
}

function overlaps({ downMs }: Plan, { wait, order }: Base): boolean {
  return order.length > 1 && typeof wait === "number" && wait < leastWaitMs(downMs);
}

function guessesJoin(base: Base): boolean {
  return needsCondition(base) && typeof base.wait === "number";
}

function keepsRule(question: Plan, tried: PlanVariant): boolean {
  const { word, outageMs, end } = tried;
  if (guessesJoin(tried)) return false;
  if (word === "fatal" || word === "blocked" || end === undefined || overlaps(question, tried)) return false;
  return outageMs.max <= targetOf(question) && endsAsTolerant(question, end);
}

function answerOf(question: Plan, found: Pick<RestartAdvice, "meetsTarget" | "smallestWaitMs" | "instead">): string {
  const { meetsTarget, smallestWaitMs, instead } = found;
  const rule = ruleText(question);
  if (question.signal?.aborted === true) return INTERRUPTED;
  if (smallestWaitMs !== undefined) {
    const answer = waitAnswer(question, [{ waitMs: smallestWaitMs, downMs: question.downMs }]);
    return meetsTarget ? capitalized(answer) : `Do not follow this plan; ${answer}`;
  }
  if (meetsTarget) return `Follow this plan${needsCondition(question) ? `, and ${UNTIL_JOINED}` : ""}: ${rule}.`;
  if (instead === undefined) return `Do not follow this plan: no plan that was tried ensures that ${rule}.`;
  const joins = needsCondition(instead);
  const gate = joins ? UNTIL_JOINED : "wait for a healthy cluster before each restart";
  const changes = [
    instead.kickGhosts && "kick the ids that no server has",
    (joins || (instead.wait !== question.wait && instead.order.length > 1)) && gate,
    !joins && instead.kick && !question.kick && "kick the old id of each wiped member",
    instead.how !== question.how && "stop each server with a graceful exit",
    instead.order[0] !== question.order[0] && "restart in another order",
    instead.wipe !== question.wipe && "keep the disks",
  ].filter((change) => change !== false);
  return `Do not follow this plan; ${changes.join(", and ") || "wait for a healthy cluster first"}: then ${rule}.`;
}

/** An inactive member is already the one that may be missing: a restart of another member could stop all writes. */
function blocked(question: Plan, base: Base, targetMs: number): RestartAdvice {
  const { inactive = [], labels = {} } = question;
  const each = inactive.map(({ member, why }) => `${labels[member] ?? member} does not take part: ${why}`);
  const never = Number.POSITIVE_INFINITY;
  return {
    answer:
      "Restart no member now: one that runs does not take part in the cluster, so a restart could stop all writes.",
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
  return keepsRule(question, tried) && tried.outageMs.max < found.outageMs.max / 2 ? tried : undefined;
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
  const { words, seeds, outageMs, end } = result;
  const fatal = words.permanent + words.violation;
  return { ...base, word: planWordOf(result) ?? "safe", outageMs, fatalShare: fatal / Math.max(1, seeds), end };
}

async function trySeeds(
  question: Plan,
  base: Base,
  seeds: number = question.seeds ?? SEEDS,
): Promise<Sweep & Pick<PlanVariant, "end">> {
  const scenario = whatIf({ ...question, ...base });
  const results: Settled[] = [];
  for (let seed = 1; seed <= seeds && (seed === 1 || question.signal?.aborted !== true); seed++) {
    results.push(runUntilSettled(scenario, seed));
    await question.breathe?.();
  }
  const spare = Math.min(...results.map((each) => each.spare));
  const ghosts = Math.max(...results.map((each) => each.ghosts));
  return { ...summarize(scenario, results), end: { spare, ghosts } };
}

/** Returns the number of the restart after which the cluster does not recover. */
async function firstFatal(question: Plan, base: Base): Promise<number | undefined> {
  for (let count = 1; count <= base.order.length; count++) {
    const { words } = await trySeeds(question, { ...base, order: base.order.slice(0, count) }, 10);
    if (words.permanent + words.violation > 0) return count;
  }
  return base.order.length;
}

function whyOf(
  question: Plan,
  found: Pick<RestartAdvice, "asked" | "meetsTarget" | "fatalStep" | "smallestWaitMs">,
): string {
  const { asked, meetsTarget, fatalStep, smallestWaitMs } = found;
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
      ? `the plan waits for all configured servers, but ${ghosts === 1 ? "one id is silent; if its server is gone for good, kick it" : `${ghosts} ids are silent; if their servers are gone for good, kick them`} first`
      : "the plan waits for a healthy cluster, and the cluster does not become healthy in time";
  if (spareAtFirst(question) < 1)
    return `each restart stops all writes: ${members - 1} of ${configured} configured servers can vote while one is down, which is no majority`;
  if (meetsTarget) return asked.word === "safe" ? "writes never stop" : "only fail-overs, each within the target";
  const { end } = asked;
  if (end !== undefined && !endsAsTolerant(question, end)) {
    const spare = `members that may fail: ${spareAtFirst(question)} before the plan, ${Math.max(0, end.spare)} after it`;
    return end.ghosts > ghosts
      ? `the old id of a wiped server stays configured, counts for the majority and never votes; ${spare}`
      : `not every server is back at the end; ${spare}`;
  }
  if (guessesJoin(asked)) return `${NO_FIXED_WAIT}; a stop before its end can lose the quorum for good`;
  if (overlaps(question, asked))
    return asked.outageMs.max > targetOf(question)
      ? "the next server stops before the last one is back, so that fewer than a majority run"
      : "the next server stops before the last one is back, so that two are down at a time";
  if (keepsRule(question, asked))
    return "it kept the rule with these seeds, but a wait this short did not with further ones";
  if (
    typeof asked.wait === "number" &&
    asked.order.length > 1 &&
    asked.wait < (smallestWaitMs ?? Number.POSITIVE_INFINITY)
  )
    return "the next server stops before the last one can vote again";
  return "the other members notice a stopped leader only after its election timer; a graceful exit transfers the leadership first";
}
