/** Keeps a new keeper from establishing an empty cluster as the site's own. The record of its plan would count as a choice. */
import { doubtText } from "@ovnha/cluster/internal";
import { type Decision, discardOf, isRebuilt } from "../../steps/decision.ts";
import { clustersOf } from "../../survey/clusters.ts";
import { DAY_MS } from "../attempts.ts";
import type { KeeperContext } from "../context.ts";
import type { Precondition } from "./precondition.ts";

export const identityConfirmed: Precondition<unknown> = {
  code: "identity-confirmed",
  rule: "A keeper that began without saved state has confirmed a cluster against the off-site copy before it rebuilds that cluster. The same applies before it prefers a cluster that is less than a day old to another one.",
  violations(context) {
    const { site, facts, recovery, containment, interruptedRebuilds } = context;
    if (facts.isNew !== true || site.offsite === undefined || interruptedRebuilds.length > 0) return [];
    return [...recovery, ...containment].flatMap((decision) => unconfirmedChoice(decision, context));
  },
};

function unconfirmedChoice(decision: Decision, { facts }: KeeperContext): string[] {
  const { key, database, servers, clusterId = "" } = decision;
  const discarded = discardOf(decision).servers;
  if (!clustersOf(servers).has(clusterId)) return [];
  const { began, bornMs } = facts.clusters?.[key]?.[clusterId] ?? {};
  if (discarded.length > 0 && (began === "with rows" || facts.observation.endedMs - (bornMs ?? Infinity) > DAY_MS))
    return [];
  // Without an observed commit, another precondition refuses the rebuild.
  if (isRebuilt(decision) && facts.history?.databases[database]?.committed !== undefined)
    return [`this keeper has not confirmed that the surviving ${database} file has the site's data`];
  return discarded.length === 0
    ? []
    : (facts.doubts ?? []).filter((doubt) => doubt.clusterId === clusterId).map(doubtText);
}
