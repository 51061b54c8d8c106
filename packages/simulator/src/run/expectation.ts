/** Compares the result of a run with what its scenario expects. */
import { plural } from "@ovnha/client/util/plural";
import type { Expectation } from "../scenario/types.ts";
import type { Run } from "./trace.ts";

/** Returns what differs from the expected result, one sentence each. */
export function disappointments(expected: Expectation, run: Run): string[] {
  const found: string[] = [];
  const { verdict, ackedLost, leader, configured, ghosts, clusters } = expected;
  if (verdict !== undefined && !verdict.includes(run.verdict.word))
    found.push(`the result is ${run.verdict.word} (${run.verdict.text}), expected ${verdict.join(" or ")}`);
  if (ackedLost === "some") {
    if (run.ackedLost === 0) found.push("expected acknowledged writes to be lost, but none were");
  } else if (ackedLost !== undefined && run.ackedLost !== ackedLost)
    found.push(
      `${plural(run.ackedLost, "acknowledged write is", "acknowledged writes are")} lost, expected ${ackedLost}`,
    );
  if (leader !== undefined && (run.leader !== undefined) !== leader)
    found.push(
      run.leader === undefined
        ? "there is no leader at the end"
        : `${run.leader} is the leader at the end, expected no leader`,
    );
  if (configured !== undefined && run.quorum.configured !== configured)
    found.push(`${plural(run.quorum.configured, "server is", "servers are")} configured, expected ${configured}`);
  if (ghosts !== undefined && run.quorum.ghosts !== ghosts)
    found.push(`${plural(run.quorum.ghosts, "stale server ID")}, expected ${ghosts}`);
  if (clusters !== undefined && run.clusters !== clusters)
    found.push(`${plural(run.clusters, "cluster")}, expected ${clusters}`);
  for (const { failed, atUs, line } of run.checkpoints)
    for (const what of failed) found.push(`at ${atUs / 1e6} s${line === undefined ? "" : ` (line ${line})`}: ${what}`);
  if (run.gaveUp) found.push("a step's condition was not met in time, so the rest of the schedule was skipped");
  return found;
}

/** Returns what differs from the expected outages over all seeds of a sweep. */
export function outageDisappointments(expected: Expectation, longestMs: readonly number[]): string[] {
  const { outageMs } = expected;
  if (outageMs === undefined || longestMs.length === 0) return [];
  const found: string[] = [];
  const at = quantile(longestMs, outageMs.quantile);
  if (outageMs.atMost !== undefined && at > outageMs.atMost)
    found.push(`the longest outage is ${at / 1000} s, expected at most ${outageMs.atMost / 1000} s`);
  const least = Math.min(...longestMs);
  if (outageMs.atLeast !== undefined && least < outageMs.atLeast)
    found.push(
      `in one run, the longest outage is only ${least / 1000} s, expected at least ${outageMs.atLeast / 1000} s`,
    );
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
  if (run.ackedLost > 0)
    found.push(`${plural(run.ackedLost, "acknowledged write is", "acknowledged writes are")} lost`);
  if (violatesLiveness(run)) found.push("liveness: no leader was elected after all faults ended");
  return found;
}

/** Returns whether the run ended without a leader although all faults are over. */
export function violatesLiveness(run: Run): boolean {
  return run.leader === undefined && run.verdict.word === "outage";
}
