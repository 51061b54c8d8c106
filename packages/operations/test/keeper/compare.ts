/** Runs schedules with an agent and without one, and counts what the agent has made better and worse. */
import { keeperAgent } from "./agent.ts";
import { type Contender, type Fate, play } from "./play.ts";
import { countChecker, leaderChecker } from "./rivals.ts";
import { scheduleOf } from "./schedules.ts";

export const CONTENDERS = {
  keeper: (schedule, witness) => [keeperAgent(schedule, witness)],
  count: ({ members }) => countChecker(members),
  leader: ({ members }) => leaderChecker(members),
} as const satisfies Record<string, Contender>;

/** More than an unlucky election takes, in seconds. */
const NOTABLE = 10;

const hasMore = (of: "lostMembers" | "dismissed", fate: Fate, idle: Fate): boolean =>
  fate[of].some((name) => !idle[of].includes(name));

/**
 * Whether a lost write would have survived. Before the agent's first action, both runs have the same writes. After it, the next one
 * that is acknowledged without the agent stands for it.
 */
function losesWrites({ writes, sharedWrites }: Fate, idle: Fate): boolean {
  return writes.some(({ cluster, second, isKept }, place) => {
    if (isKept) return false;
    if (place < sharedWrites) return idle.writes[place]?.isKept === true;
    return idle.writes.find((other) => other.cluster === cluster && other.second >= second)?.isKept === true;
  });
}

const hasLost = ({ writes }: Fate): boolean => writes.some(({ cluster, isKept }) => cluster === "own" && !isKept);

/** `idle`: the same schedule without an agent. */
const MEASURES = {
  destroyed: (fate, idle) => fate.isDestroyed && !idle.isDestroyed && !hasMore("dismissed", fate, idle),
  destroyedByOperator: (fate, idle) => fate.isDestroyed && !idle.isDestroyed && hasMore("dismissed", fate, idle),
  lostWrites: losesWrites,
  lostMember: (fate, idle) => hasMore("lostMembers", fate, idle),
  wrongRebuild: ({ deeds }) => deeds.has("wrong rebuild"),
  lostNewWrites: (fate, idle) => hasLost(fate) && !hasLost(idle) && !losesWrites(fate, idle),
  longerOutage: (fate, idle) => fate.secondsWithoutLeader > idle.secondsWithoutLeader + NOTABLE,
  saved: (fate, idle) => !fate.isDestroyed && idle.isDestroyed,
  shorterOutage: (fate, idle) => fate.secondsWithoutLeader < idle.secondsWithoutLeader - NOTABLE,
  madeWhole: (fate, idle) => fate.isWhole && !idle.isWhole,
  contained: ({ deeds }) => deeds.has("contained"),
  containedWrites: ({ deeds, writes }) => deeds.has("contained") && writes.some(({ cluster }) => cluster === "second"),
  rebuilt: ({ deeds }) => deeds.has("rebuilt"),
  restored: ({ deeds }) => deeds.has("restored"),
  removedRetired: ({ deeds }) => deeds.has("removed retired"),
  interrupted: ({ deeds }) => deeds.has("interrupted"),
  interruptedRebuild: ({ deeds }) => deeds.has("interrupted rebuild"),
  finishedRebuild: ({ deeds, isWhole }) => deeds.has("interrupted rebuild") && isWhole,
} as const satisfies Record<string, (fate: Fate, idle: Fate) => boolean>;

/** The seeds to which each measure applies. */
export type Tally = Record<keyof typeof MEASURES, number[]>;

export function compare<Name extends string>(
  seeds: Iterable<number>,
  contenders: Readonly<Record<Name, Contender>>,
): Record<Name, Tally> {
  const measures = Object.keys(MEASURES) as (keyof Tally)[];
  const names = Object.keys(contenders) as Name[];
  const empty = (): Tally => Object.fromEntries(measures.map((measure) => [measure, [] as number[]])) as Tally;
  const tallies = Object.fromEntries(names.map((name) => [name, empty()])) as Record<Name, Tally>;
  for (const seed of seeds) {
    const schedule = scheduleOf(seed);
    const idle = play(schedule, () => []);
    for (const name of names) {
      const fate = play(schedule, contenders[name]);
      for (const measure of measures) if (MEASURES[measure](fate, idle)) tallies[name][measure].push(seed);
    }
  }
  return tallies;
}

/**
 * The schedules that end worse with the keeper. README.md explains the causes:
 * - 513, 5539, 5846, 6632, 8149: further faults interrupt a rebuild.
 * - 2693, 3992, 7572, 8116, 9766, 100558: the client moves to a second new cluster, which is wiped later.
 * - 5426, 5915: a wiped member rejoins under its old server ID.
 * - 200254: another leader is elected, so a new master gets no copy of the data before the other members are wiped.
 * - 200270, 200328, 200386, 200692: a deleted Node returns after its voter was removed, and other members are wiped soon after.
 */
export const EXPLAINED: readonly number[] = [
  513, 2693, 3992, 5426, 5539, 5846, 5915, 6632, 7572, 8116, 8149, 9766, 100_558, 200_254, 200_270, 200_328, 200_386,
  200_692,
];

export function harmedIn({ destroyed, destroyedByOperator, lostWrites, lostMember, wrongRebuild }: Tally): number[] {
  const seeds = [...destroyed, ...destroyedByOperator, ...lostWrites, ...lostMember, ...wrongRebuild];
  return [...new Set(seeds)].sort((a, b) => a - b);
}

export const seedsFrom = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, at) => first + at);
