/** How to restart the members of a cluster: what the plan in question leads to, and what to do instead. */
import { plural } from "@ovnha/client/util/plural";
import type { Duration } from "../scenario/builder.ts";
import { durationMs } from "../scenario/duration.ts";
import { ScenarioError } from "../scenario/error.ts";
import { summarize, type Sweep } from "../search/sweep.ts";
import { completePlan, type CompletePlan, type Wait, whatIf } from "./what-if.ts";
import { blockedAnswer, isBlocked, NEEDS_LEADER, spareOf } from "./live.ts";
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
  toleratesRestart,
  tooFewMembers,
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
  /** How many members count as up, for the explanation. Default: those that are not inactive. */
  readonly active?: number | undefined;
  /** Also finds the smallest fixed wait, which takes most of the time. Default: true. */
  readonly findsWait?: boolean | undefined;
};

export type PlanVariant = Pick<CompletePlan, "how" | "wait" | "order" | "wipe" | "kick" | "kickGhosts"> & {
  readonly word: PlanWord;
  /** Longest time without writes, over all seeds. Infinity if the plan was not simulated because the cluster needs a repair. */
  readonly outageMs: Sweep["outageMs"];
  /** Share of the seeds in which the quorum or an acknowledged write was lost. */
  readonly fatalShare: number;
  /** How many members may fail at the end, and how many ghosts there are then, in the worst seed. */
  readonly end?: Pick<Settled, "spare" | "ghosts"> | undefined;
};

export type RestartAdvice = {
  /** What to do, and the rule behind it. */
  readonly answer: string;
  /** The plan in question. */
  readonly asked: PlanVariant;
  readonly targetMs: number;
  /**
   * Whether the plan keeps the rule: only one member is down at a time, the others are a quorum, writes stop for at most
   * `targetMs`, and the cluster ends as tolerant as it began.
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
  const { how, wait, order, wipe, kick, ghosts } = question;
  const targetMs = targetOf(question);
  const base = { how, wait, order, wipe, kick, kickGhosts: false };
  if (isBlocked(question)) return blocked(question, base, targetMs);
  const asked = await variant(question, base);
  const smallestWaitMs = question.findsWait === false ? undefined : await smallestWait(question);
  // The smallest wait has passed more seeds than the plan in question, so it decides between the two.
  const isTooSoon = typeof wait === "number" && wait < (smallestWaitMs ?? 0);
  const meetsTarget = keepsRule(question, asked) && !isTooSoon;
  const fatalStep = asked.word === "fatal" ? await firstFatal(question, base) : undefined;
  let instead = meetsTarget ? asked : undefined;
  for (const changed of alternatives(base, ghosts)) {
    if (instead !== undefined || tooFewMembers(question) !== undefined || question.signal?.aborted === true) break;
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
  if (guessesJoin(tried) || !toleratesRestart({ ...question, ...tried })) return false;
  if (word === "fatal" || word === "blocked" || end === undefined || overlaps(question, tried)) return false;
  return outageMs.max <= targetOf(question) && endsAsTolerant(question, end);
}

function answerOf(question: Plan, found: Pick<RestartAdvice, "meetsTarget" | "smallestWaitMs" | "instead">): string {
  const { meetsTarget, smallestWaitMs, instead } = found;
  const rule = ruleText(question);
  if (question.signal?.aborted === true) return INTERRUPTED;
  const refusal = tooFewMembers(question);
  if (refusal !== undefined) return refusal;
  if (smallestWaitMs !== undefined) {
    const answer = waitAnswer(question, [{ waitMs: smallestWaitMs, downMs: question.downMs }]);
    return meetsTarget ? capitalized(answer) : `Do not follow this plan. ${capitalized(answer)}`;
  }
  if (meetsTarget)
    return `Follow this plan${needsCondition(question) ? `, and ${UNTIL_JOINED}` : ""}. ${capitalized(rule)}.`;
  if (instead === undefined)
    return `Do not follow this plan. Neither this plan nor any simulated alternative ensures that ${rule}.`;
  const joins = needsCondition(instead);
  const gate = joins ? UNTIL_JOINED : "wait for a healthy cluster before each restart";
  const changes = [
    instead.kickGhosts && "remove the stale server IDs",
    (joins || (instead.wait !== question.wait && instead.order.length > 1)) && gate,
    !joins && instead.kick && !question.kick && "remove each wiped member's old server ID",
    instead.how !== question.how && "stop each server with a graceful exit",
    instead.order[0] !== question.order[0] && "restart in another order",
    instead.wipe !== question.wipe && "keep the disks",
  ].filter((change) => change !== false);
  return `Do not follow this plan. Instead, ${changes.join(", and ") || "wait for a healthy cluster first"}. That way, ${rule}.`;
}

/** Returns why a cluster must be repaired before any restart, in sentences without the last full stop. */
function whyBlocked(question: Plan): string {
  const { inactive = [], blockers = [], labels = {}, active = question.members - inactive.length } = question;
  if (blockers.includes(NEEDS_LEADER)) return NEEDS_LEADER;
  const each = inactive.map(
    ({ member, why }) => `${labels[member] ?? member} is not participating in the cluster: ${why}`,
  );
  const faults = [...each, ...blockers].join("; ");
  return `${faults}. ${spareOf({ ...question, active, inactive, blockers })}. Fix this before you restart any member`;
}

/** A faulty member is already the one that may be missing: a restart of another member could stop all writes. */
function blocked(question: Plan, base: Base, targetMs: number): RestartAdvice {
  const never = Number.POSITIVE_INFINITY;
  return {
    answer: blockedAnswer(question.blockers),
    asked: { ...base, word: "blocked", outageMs: { p50: never, p90: never, p99: never, max: never }, fatalShare: 0 },
    targetMs,
    meetsTarget: false,
    fatalStep: undefined,
    why: whyBlocked(question),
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
    return `a wiped member rejoins under a new server ID, and its old ID still counts toward the quorum. After restart ${fatalStep ?? "?"}, too few servers can vote`;
  if (asked.word === "fatal")
    return ghosts > 0
      ? `only ${members} of ${configured} configured servers can vote, and this plan leaves fewer than the quorum of ${Math.floor(configured / 2) + 1}`
      : "the quorum or acknowledged writes are lost in at least one simulated run";
  if (asked.word === "blocked" && asked.wipe && !asked.kick)
    return "the plan waits for all configured servers, but a wiped member's old server ID never reconnects. Remove the old ID";
  if (asked.word === "blocked" && tooFewMembers(question) === undefined)
    return ghosts > 0
      ? `the plan waits for all configured servers, but ${ghosts === 1 ? "one is not responding. If that server is permanently gone, remove its server ID" : `${ghosts} are not responding. If those servers are permanently gone, remove their server IDs`} first`
      : "the plan waits for a healthy cluster, but the cluster does not become healthy in time";
  if (spareAtFirst(question) < 1)
    return `each restart stops all writes, because the remaining servers (${members - 1} of ${configured}) are not a quorum`;
  if (meetsTarget)
    return asked.word === "safe"
      ? "writes never stop"
      : "writes stop only during failovers, and never for longer than the target";
  const { end } = asked;
  if (end !== undefined && !endsAsTolerant(question, end)) {
    const spare = `The cluster tolerates ${plural(spareAtFirst(question), "failure")} before the restarts and ${Math.max(0, end.spare)} afterwards`;
    return end.ghosts > ghosts
      ? `a wiped member's old server ID still counts toward the quorum, but never votes. ${spare}`
      : `not every server is running again at the end. ${spare}`;
  }
  if (guessesJoin(asked))
    return `${NO_FIXED_WAIT}. Stopping the next member during a join can lose the quorum permanently`;
  if (overlaps(question, asked))
    return asked.outageMs.max > targetOf(question)
      ? "the next server stops before the previous one is back, so the cluster loses its quorum"
      : "the next server stops before the previous one is back, so two are down at once";
  if (keepsRule(question, asked))
    return "this wait is borderline. It passed the first simulated runs, but a wait this short failed in additional runs";
  if (
    typeof asked.wait === "number" &&
    asked.order.length > 1 &&
    asked.wait < (smallestWaitMs ?? Number.POSITIVE_INFINITY)
  )
    return "the next server stops before the previous one can vote again";
  return "the other members notice a stopped leader only after the election timer expires. A graceful exit avoids this delay by transferring leadership first";
}
