/** Compares the result of a run with what its scenario expects. */
import type { Expectation } from "../scenario/types.ts";
import type { Run } from "./trace.ts";

/** Returns what differs from the expected result, one sentence each. */
export function disappointments(expected: Expectation, run: Run): string[] {
  const found: string[] = [];
  const { verdict, ackedLost, leader, configured, ghosts, clusters } = expected;
  if (verdict !== undefined && !verdict.includes(run.verdict.word))
    found.push(`the verdict is ${run.verdict.word} (${run.verdict.text}), not ${verdict.join(" or ")}`);
  if (ackedLost === "some") {
    if (run.ackedLost === 0) found.push("no acknowledged write is lost");
  } else if (ackedLost !== undefined && run.ackedLost !== ackedLost)
    found.push(`${run.ackedLost} acknowledged writes are lost, not ${ackedLost}`);
  if (leader !== undefined && (run.leader !== undefined) !== leader)
    found.push(run.leader === undefined ? "there is no leader at the end" : `${run.leader} leads at the end`);
  if (configured !== undefined && run.quorum.configured !== configured)
    found.push(`${run.quorum.configured} servers are configured, not ${configured}`);
  if (ghosts !== undefined && run.quorum.ghosts !== ghosts) found.push(`${run.quorum.ghosts} ghosts, not ${ghosts}`);
  if (clusters !== undefined && run.clusters !== clusters) found.push(`${run.clusters} clusters, not ${clusters}`);
  for (const { failed, atUs, line } of run.checkpoints)
    for (const what of failed) found.push(`at ${atUs / 1e6} s${line === undefined ? "" : ` (line ${line})`}: ${what}`);
  if (run.gaveUp)
    found.push("a condition of the schedule was not met in time, so that the rest of the schedule was left out");
  return found;
}

/** Returns what differs from the expected outages over all seeds of a sweep. */
export function outageDisappointments(expected: Expectation, longestMs: readonly number[]): string[] {
  const { outageMs } = expected;
  if (outageMs === undefined || longestMs.length === 0) return [];
  const found: string[] = [];
  const at = quantile(longestMs, outageMs.quantile);
  if (outageMs.atMost !== undefined && at > outageMs.atMost)
    found.push(`the longest outage is ${at / 1000} s, more than ${outageMs.atMost / 1000} s`);
  const least = Math.min(...longestMs);
  if (outageMs.atLeast !== undefined && least < outageMs.atLeast)
    found.push(`the shortest of the longest outages is ${least / 1000} s, less than ${outageMs.atLeast / 1000} s`);
  return found;
}

/** Returns the value below which a share `q` of the values lies. */
export function quantile(values: readonly number[], q: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(q * sorted.length))] ?? Number.NaN;
}

/** Returns what no schedule may cause: violations of Raft, lost writes, or no leader although a majority is healthy. */
export function broken(run: Run): string[] {
  const found = run.violations.map(({ checker, text }) => `${checker}: ${text}`);
  if (run.ackedLost > 0) found.push(`${run.ackedLost} acknowledged writes are lost`);
  if (violatesLiveness(run)) found.push("liveness: all faults are over, and there is no leader");
  return found;
}

/** Returns whether the run ended without a leader although all faults are over. */
export function violatesLiveness(run: Run): boolean {
  return run.leader === undefined && run.verdict.word === "outage";
}
