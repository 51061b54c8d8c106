/** Compares what the clients were told with what the cluster has committed. */
import { inspect, isDeepStrictEqual } from "node:util";
import { firstModel, type Model } from "./model.ts";
import { type Call, outcomeOf } from "./writer.ts";

export type Violation =
  | "acknowledged, but not committed"
  | "committed twice"
  | "failed, but committed"
  | "unknown outcome"
  | "failed without a reason"
  | "out of order"
  | "committed on stale rows"
  | "wrong rows at the end";

/** The calls that show each violation. It is empty after a correct run. */
export type Violations = Partial<Record<Violation, string[]>>;

/** `comments` are those in the Raft log, in its order, and `rows` is what the database holds at the end. */
export function findViolations(calls: readonly Call[], comments: readonly string[], rows: Model): Violations {
  const violations: Violations = {};
  const report = (violation: Violation, call: Call): void => {
    violations[violation] ??= [];
    violations[violation].push(`${call.comment} (${call.kind}): ${call.error ?? "ok"}`);
  };

  const byComment = new Map(calls.map((call) => [call.comment, call]));
  const commits = comments.flatMap((comment) => byComment.get(comment) ?? []);
  const commitsByCall = Map.groupBy(commits, (call) => call);
  for (const call of calls) {
    const violation = checkOutcome(call, commitsByCall.get(call)?.length ?? 0);
    if (violation !== undefined) report(violation, call);
  }

  const model = firstModel();
  const lastNumbers = new Map<string, number>();
  for (const call of commits) {
    if (call.number < (lastNumbers.get(call.client) ?? 0)) report("out of order", call);
    lastNumbers.set(call.client, call.number);
    if (call.requires?.(model) === false) report("committed on stale rows", call);
    call.apply(model);
  }
  model.switches.sort();
  if (!isDeepStrictEqual(rows, model))
    violations["wrong rows at the end"] = [`expected ${inspect(model)}`, `found ${inspect(rows)}`];
  return violations;
}

/** Every write with `retryWrites` changes its client's key, so it is in the log even if it changes no other row. */
function checkOutcome(call: Call, commits: number): Violation | undefined {
  const outcome = outcomeOf(call);
  if (commits > 1) return "committed twice";
  if (outcome === "ok") return commits === 0 ? "acknowledged, but not committed" : undefined;
  if (outcome === "OUTCOME_UNKNOWN") return "unknown outcome";
  if (commits > 0) return "failed, but committed";
  return call.mayFailWith?.includes(outcome) || isGivenUp(call) ? undefined : "failed without a reason";
}

/** The client does not send a write again that has met three broken connections, because the write may be their cause. */
function isGivenUp({ error }: Call): boolean {
  return String(error).includes("3 connections have ended during this write");
}
