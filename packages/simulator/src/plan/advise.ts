/**
 * Recommends an election timer. A small one causes needless elections when the leader is busy, and a large one causes long
 * outages when the leader fails.
 */
import { ScenarioError } from "../scenario/error.ts";
import { failoverMs, healMs, normalTail, RANGE_MS, splitVote, staleLeaderMs } from "../odds/closed.ts";

/** Times in which a leader does not run: long transactions, a busy disk, a paused virtual machine. */
export type Stalls = {
  /** Half of them are shorter. */
  readonly p50Ms: number;
  /** One in a hundred is longer; they are taken for lognormal. */
  readonly p99Ms: number;
  readonly perDay: number;
};

export type TimerQuestion = {
  /** Default 3. */
  readonly members?: number | undefined;
  /** Between two members, there and back; default 1. */
  readonly rttMs?: number | undefined;
  /** Default 2. */
  readonly fsyncMs?: number | undefined;
  readonly stalls: Stalls;
  /** The longest piece of work that does not let raft run: before 3.3 a snapshot or a large conversion. Default 0. */
  readonly longestJobMs?: number | undefined;
  /** Acceptable number of needless elections per day. Default: 0.01, one in a hundred days. */
  readonly falsePerDay?: number | undefined;
  /** The timer now; default 1000. */
  readonly currentMs?: number | undefined;
};

export type TimerAdvice = {
  readonly electionTimerMs: number;
  readonly falsePerDay: number;
  /** The same with the current timer. */
  readonly falsePerDayNow: number;
  readonly failoverMs: number;
  readonly staleLeaderMs: number;
  readonly splitVote: number;
  /** Mean time to a leader after restarts with unequal terms, from 3.3 on. */
  readonly healMs: number;
  /** Values for cluster/change-election-timer, one after the other: at most doubled or halved in a step. */
  readonly ladderMs: readonly number[];
  readonly notes: readonly string[];
};

const LEAST_MS = 100;
const MOST_MS = 600_000;
const GRID_MS = 100;

/** Returns the smallest election timer that is long enough. Throws `ScenarioError` if not even the longest one is. */
export function advise(question: TimerQuestion): TimerAdvice {
  const { members = 3, rttMs = 1, fsyncMs = 2, longestJobMs = 0, falsePerDay = 0.01, currentMs = 1000 } = question;
  const { stalls } = question;
  if (!(stalls.p50Ms > 0) || stalls.p99Ms < stalls.p50Ms || stalls.perDay < 0 || !(falsePerDay > 0))
    throw new ScenarioError(
      "invalid stall settings: the median must be above 0 and at most the 99th percentile, perDay must be 0 or more, and falsePerDay must be above 0",
    );
  if (!Number.isInteger(members) || members < 1 || members > 99)
    throw new ScenarioError(`members must be an integer from 1 to 99, not ${members}`);
  if (currentMs < LEAST_MS || currentMs > MOST_MS)
    throw new ScenarioError(`the election timer must be between 100ms and 600s, not ${currentMs}ms`);
  const rate = (timerMs: number): number => falseElectionsPerDay(timerMs, members, rttMs / 2, stalls);
  // The last heartbeat may be a third of the timer old when the job begins.
  const forJobMs = 1.5 * longestJobMs;
  if (forJobMs > MOST_MS)
    throw new ScenarioError(
      "no election timer is long enough for a job that blocks Raft for over 400 s; shorten the job",
    );
  const isEnough = (timerMs: number): boolean => timerMs >= forJobMs && rate(timerMs) <= falsePerDay;
  if (!isEnough(MOST_MS))
    throw new ScenarioError(
      `even the maximum election timer (10 min) allows ${rate(MOST_MS).toPrecision(2)} spurious elections per day; reduce the leader's stalls`,
    );
  let [low, high] = [LEAST_MS / GRID_MS, MOST_MS / GRID_MS];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (isEnough(middle * GRID_MS)) high = middle;
    else low = middle + 1;
  }
  const timerMs = high * GRID_MS;
  const up = members - 1;
  const notes: string[] = [];
  if (members < 3)
    notes.push("a cluster of fewer than three members cannot tolerate a failure with any election timer");
  const split = members < 3 ? 0 : splitVote(members, up, rttMs / 2);
  if (split > 0.05)
    notes.push(
      `one election in ${Math.round(1 / split)} has a split vote. A longer timer does not help, because the timeout's random jitter is fixed at 1 s`,
    );
  if (currentMs < forJobMs) notes.push("with the current timer, each run of the longest job can cause an election too");
  if (timerMs > 16_000)
    notes.push("a timer above 16 s makes every failover slow; look for the cause of the stalls first");
  if (timerMs <= 2 * rttMs) notes.push("the timer is not much longer than a round trip, so heartbeats arrive too late");
  return {
    electionTimerMs: timerMs,
    falsePerDay: rate(timerMs),
    falsePerDayNow: rate(currentMs),
    failoverMs:
      members < 3
        ? Number.POSITIVE_INFINITY
        : failoverMs({ members, up, electionTimerMs: timerMs, latencyMs: rttMs / 2, fsyncMs, prevote: true }),
    staleLeaderMs: staleLeaderMs(timerMs),
    splitVote: split,
    healMs: healMs(timerMs),
    ladderMs: timerLadder(currentMs, timerMs),
    notes,
  };
}

/**
 * Returns the values for `cluster/change-election-timer`, one after another. A leader accepts at most the double of its value.
 * It accepts any smaller one, but its next heartbeat may still be a third of the old value away, so each step at most halves it.
 */
export function timerLadder(fromMs: number, toMs: number): number[] {
  const steps: number[] = [];
  for (let ms = fromMs; ms !== toMs;) {
    ms = toMs > ms ? Math.min(toMs, ms * 2) : Math.max(toMs, Math.ceil(ms / 2));
    steps.push(ms);
  }
  return steps;
}

/** Number of needless elections per day. */
export function falseElectionsPerDay(timerMs: number, members: number, latencyMs: number, stalls: Stalls): number {
  if (members < 2) return 0;
  const sigma = Math.log(Math.max(1, stalls.p99Ms / stalls.p50Ms)) / 2.3263;
  if (sigma === 0) return stalls.perDay * falseElection(timerMs, members, latencyMs, stalls.p50Ms);
  // Midpoints over the normal distribution, far into the tail: rare long stalls are what matters.
  const [from, to, cells] = [-4, 9, 2600];
  const width = (to - from) / cells;
  let total = 0;
  for (let i = 0; i < cells; i++) {
    const z = from + i * width;
    const weight = normalTail(z) - normalTail(z + width);
    total += weight * falseElection(timerMs, members, latencyMs, stalls.p50Ms * Math.exp(sigma * (z + width / 2)));
  }
  return stalls.perDay * total;
}

/**
 * P(a stall of the leader makes a follower a candidate). Followers hear nothing for the stall and for as long as the last
 * heartbeat was old when it began, up to a third of the timer; the first of their timeouts is the least of `members - 1`
 * draws from one second.
 */
export function falseElection(timerMs: number, members: number, latencyMs: number, stallMs: number): number {
  const followers = members - 1;
  const beatMs = timerMs / 3;
  // Most stalls are too short for any follower, or too long for all.
  if (beatMs + stallMs + latencyMs <= timerMs) return 0;
  if (followers > 0 && stallMs + latencyMs >= timerMs + RANGE_MS) return 1;
  const cells = 64;
  let total = 0;
  for (let i = 0; i < cells; i++) {
    const silenceMs = ((i + 0.5) / cells) * beatMs + stallMs + latencyMs;
    const share = Math.min(1, Math.max(0, (silenceMs - timerMs) / RANGE_MS));
    total += 1 - (1 - share) ** followers;
  }
  return total / cells;
}
