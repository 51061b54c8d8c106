/** The results of many seeds of one scenario. */
import type { Agent } from "../agent/agent.ts";
import { disappointments, outageDisappointments, quantile } from "../run/expectation.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { VerdictWord } from "../scenario/types.ts";
import { simulate } from "../run/simulate.ts";
import type { Run } from "../run/trace.ts";

/** The result of one seed. */
export type SeedResult = {
  readonly seed: number;
  readonly word: VerdictWord;
  readonly text: string;
  readonly recovery: string;
  readonly longestOutageMs: number;
  readonly unavailableMs: number;
  readonly elections: number;
  readonly leaderChanges: number;
  readonly acked: number;
  readonly ackedLost: number;
  readonly unknown: number;
  readonly duplicates: number;
  readonly events: number;
  readonly traceHash: string;
  /** A condition of the schedule was not met in time, so that the rest was left out. */
  readonly gaveUp: boolean;
  readonly failures: readonly string[];
};

export type Sweep = {
  readonly scenario: string;
  /** The Open vSwitch version. */
  readonly profile: string;
  /** The number of runs. */
  readonly seeds: number;
  /** The number of runs with each verdict. */
  readonly words: Readonly<Record<VerdictWord, number>>;
  /** Statistics of the longest write outage in each run. */
  readonly outageMs: { readonly p50: number; readonly p90: number; readonly p99: number; readonly max: number };
  /** Statistics of the total time without writes in each run. */
  readonly unavailableMs: { readonly mean: number; readonly max: number };
  /** The total number of acknowledged writes that were lost. */
  readonly ackedLost: number;
  /** The total number of writes that were applied twice. */
  readonly duplicates: number;
  /** Number of seeds in which a condition of the schedule was not met in time. */
  readonly gaveUp: number;
  /** The seed with the longest outage. */
  readonly worstSeed: number;
  /** The first 20 failed runs. */
  readonly failed: readonly { readonly seed: number; readonly failures: readonly string[] }[];
  /** The number of runs that had a `.when` timeout, or failed an `.ends` or `.expect` check. */
  readonly failedCount: number;
  /** Expectations that the outages of all seeds did not meet. */
  readonly failures: readonly string[];
};

/** Runs one seed without a trace. */
export function runSeed(scenario: Scenario, seed: number, profile?: string, agents?: readonly Agent[]): SeedResult {
  return resultOf(scenario, simulate(scenario, { seed, profile, agents, trace: "none" }));
}

/** Returns what a sweep keeps of a run. */
export function resultOf(scenario: Scenario, run: Run): SeedResult {
  return {
    seed: run.seed,
    word: run.verdict.word,
    text: run.verdict.text,
    recovery: run.verdict.recovery,
    longestOutageMs: run.longestOutageUs / 1000,
    unavailableMs: run.unavailableUs / 1000,
    elections: run.elections,
    leaderChanges: run.leaderChanges,
    acked: run.acked,
    ackedLost: run.ackedLost,
    unknown: run.unknown,
    duplicates: run.duplicates,
    events: run.events,
    traceHash: run.traceHash,
    gaveUp: run.gaveUp,
    failures: disappointments(scenario.expect, run),
  };
}

/** Summarizes the results of many seeds, in any order. */
export function summarize(scenario: Scenario, results: readonly SeedResult[], profile?: string): Sweep {
  const sorted = [...results].sort((a, b) => a.seed - b.seed);
  const longest = sorted.map(({ longestOutageMs }) => longestOutageMs);
  const down = sorted.map(({ unavailableMs }) => unavailableMs);
  const words = { safe: 0, brief: 0, outage: 0, permanent: 0, violation: 0 };
  for (const { word } of sorted) words[word]++;
  const failed = sorted.filter(({ failures }) => failures.length > 0);
  const worst = sorted.reduce<SeedResult | undefined>(
    (a, b) => (a === undefined || b.longestOutageMs > a.longestOutageMs ? b : a),
    undefined,
  );
  return {
    scenario: scenario.name,
    profile: profile ?? scenario.cluster.profile,
    seeds: sorted.length,
    words,
    outageMs: {
      p50: quantile(longest, 0.5),
      p90: quantile(longest, 0.9),
      p99: quantile(longest, 0.99),
      max: Math.max(0, ...longest),
    },
    unavailableMs: { mean: down.reduce((a, b) => a + b, 0) / Math.max(1, down.length), max: Math.max(0, ...down) },
    ackedLost: sorted.reduce((sum, { ackedLost }) => sum + ackedLost, 0),
    duplicates: sorted.reduce((sum, { duplicates }) => sum + duplicates, 0),
    gaveUp: sorted.filter(({ gaveUp }) => gaveUp).length,
    worstSeed: worst?.seed ?? 0,
    failed: failed.slice(0, 20).map(({ seed, failures }) => ({ seed, failures })),
    failedCount: failed.length,
    failures: outageDisappointments(scenario.expect, longest),
  };
}
