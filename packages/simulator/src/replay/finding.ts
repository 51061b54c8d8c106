/** What went wrong in a run, by names that stay the same when the schedule is shortened or the simulator changes. */
import { disappointments, violatesLiveness } from "../run/expectation.ts";
import type { SavedFailure, Scenario } from "../scenario/scenario.ts";
import type { Expectation } from "../scenario/types.ts";
import { simulate } from "../run/simulate.ts";
import type { Run } from "../run/trace.ts";

/**
 * Returns the names of the checkers that reported violations, `lost-writes`, `liveness`, and for other expectations
 * `verdict-…`, `gave-up` or `expectation`. Sorted, and empty if nothing went wrong.
 */
export function failuresOf(run: Run, expected: Expectation = {}): string[] {
  const kinds = new Set(run.violations.map(({ checker }) => checker));
  const { verdict } = expected;
  const mayBreak = verdict?.includes("violation") === true;
  if (mayBreak) kinds.clear();
  if (run.ackedLost > 0 && !mayBreak && expected.ackedLost !== "some") kinds.add("lost-writes");
  if (expected.leader !== false && violatesLiveness(run)) kinds.add("liveness");
  if (verdict !== undefined && !verdict.includes(run.verdict.word)) kinds.add(`verdict-${run.verdict.word}`);
  if (run.gaveUp) kinds.add("gave-up");
  if (kinds.size === 0 && disappointments(expected, run).length > 0) kinds.add("expectation");
  return [...kinds].sort();
}

/** Returns what `replay` needs to find the failure again. */
export function findingOf(run: Run, failures: readonly string[]): SavedFailure {
  return { seed: run.seed, traceHash: run.traceHash, failures };
}

export type Replay = {
  /**
   * `same`: the trace is the one that was saved · `moved`: the code has changed since, and the seed fails as it did ·
   * `other-seed`: another seed of the same schedule does · `gone`: none that was tried does.
   */
  readonly outcome: "same" | "moved" | "other-seed" | "gone";
  readonly run: Run;
  readonly failures: readonly string[];
  readonly tried: number;
};

export type ReplayOptions = {
  /** Number of other seeds to try. Default: 1000. */
  readonly seeds?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Awaited between two runs, so that the caller can handle events. */
  readonly breathe?: (() => Promise<void>) | undefined;
};

/**
 * Runs a saved failure again. Latencies depend on the seed and on the version of the simulator, so that other seeds are tried
 * if the saved one does not fail any more.
 */
export async function replayFinding(scenario: Scenario, options: ReplayOptions = {}): Promise<Replay> {
  const { seeds = 1000, signal, breathe } = options;
  const found = scenario.found ?? { seed: 1, traceHash: "", failures: [] };
  const { expect } = scenario;
  const first = simulate(scenario, { seed: found.seed });
  const failures = failuresOf(first, expect);
  const isSame = (list: readonly string[]): boolean =>
    found.failures.length === 0 ? list.length > 0 : found.failures.every((each) => list.includes(each));
  if (first.traceHash === found.traceHash) return { outcome: "same", run: first, failures, tried: 1 };
  if (isSame(failures)) return { outcome: "moved", run: first, failures, tried: 1 };
  let tried = 1;
  for (let seed = 1; seed <= seeds && signal?.aborted !== true; seed++) {
    if (seed === found.seed) continue;
    tried++;
    await breathe?.();
    const run = simulate(scenario, { seed, trace: "none" });
    if (!isSame(failuresOf(run, expect))) continue;
    const told = simulate(scenario, { seed });
    return { outcome: "other-seed", run: told, failures: failuresOf(told, expect), tried };
  }
  return { outcome: "gone", run: first, failures, tried };
}
