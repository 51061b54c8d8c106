/** Monte Carlo estimates with which the closed forms must agree. */
import type { Stream } from "../../src/kernel/random.ts";
import { type FailoverQuestion, needed, RANGE_MS } from "../../src/odds/closed.ts";
import type { RepairQuestion } from "../../src/odds/repair.ts";
import { type Sampled, sample } from "../../src/odds/sampled.ts";
import type { Delay } from "../../src/scenario/types.ts";

/** P(the k-th round of a heal wins): a coin toss each, from 3.3 on, when terms are unequal. */
export function healRound(k: number): number {
  return 2 ** -k;
}

/** Servers that fail and are repaired in time: one sample is the time from all running to the first loss of quorum, in hours. */
export function sampledFirstLoss(question: RepairQuestion, samples: number, seed: number): Sampled {
  const { members, ghosts = 0, mtbfHours, mttrHours } = question;
  const quorum = needed(members, ghosts);
  return sample(seed, 2, samples, (chance) => {
    const wait = (meanHours: number): number => -Math.log(1 - chance.unit()) * meanHours;
    const next = Array.from({ length: members }, () => wait(mtbfHours));
    const isUp = next.map(() => true);
    let running = members;
    for (let steps = 0; steps < 10_000_000; steps++) {
      let first = 0;
      for (let i = 1; i < members; i++) if (next[i]! < next[first]!) first = i;
      const atHours = next[first]!;
      isUp[first] = !isUp[first];
      running += isUp[first] ? 1 : -1;
      if (running < quorum) return atHours;
      next[first] = atHours + wait(isUp[first] ? mtbfHours : mttrHours);
    }
    return Number.NaN;
  });
}

/** Whether a vote splits: timeouts are drawn, and counted within the gap behind the first. */
export function sampledSplit(members: number, up: number, gapMs: number, samples: number, seed: number): Sampled {
  return sample(seed, 3, samples, (chance) => (splits(members, timeouts(up, chance), gapMs) ? 1 : 0));
}

export function sampledFirstTimeout(up: number, samples: number, seed: number): Sampled {
  return sample(seed, 4, samples, (chance) => Math.min(...timeouts(up, chance)));
}

export function sampledFailover(question: FailoverQuestion, samples: number, seed: number): Sampled {
  const { members, up, electionTimerMs, latencyMs, fsyncMs, prevote } = question;
  const gapMs = latencyMs + (prevote ? 0 : fsyncMs);
  const talkMs = (prevote ? 4 : 2) * latencyMs + 2 * fsyncMs;
  return sample(seed, 5, samples, (chance) => {
    let ms = talkMs - (chance.unit() * electionTimerMs) / 3;
    for (let round = 0; round < 1000; round++) {
      const drawn = timeouts(up, chance);
      ms += electionTimerMs + Math.min(...drawn);
      if (!splits(members, drawn, gapMs)) break;
    }
    return ms;
  });
}

export function sampledOverlap(down: Delay, waitMs: number, restarts: number, samples: number, seed: number): Sampled {
  return sample(seed, 6, samples, (chance) => {
    for (let i = 1; i < restarts; i++) if (chance.delayUs(down) > waitMs * 1000) return 1;
    return 0;
  });
}

function timeouts(servers: number, chance: Stream): number[] {
  const drawn: number[] = [];
  for (let i = 0; i < servers; i++) drawn.push(chance.unit() * RANGE_MS);
  return drawn;
}

/** Only servers that are not candidates when the first one asks can vote for it. */
function splits(members: number, timeoutsMs: readonly number[], gapMs: number): boolean {
  const firstMs = Math.min(...timeoutsMs);
  const candidates = timeoutsMs.filter((ms) => ms - firstMs <= gapMs).length;
  return timeoutsMs.length - candidates + 1 < needed(members);
}
