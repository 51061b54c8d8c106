/** Everything that one decision of the keeper is based on: the facts, and what the recovery planner concludes from them. */
import { diskOf, hostOf, type Observation, type Site, statusOf } from "@ovnha/cluster/core";
import { unfinishedRecords } from "../plan/record.ts";
import { decide } from "../planners/recover/decide.ts";
import type { RecoveryFacts } from "../planners/recover/plan.ts";
import type { Decision } from "../steps/decision.ts";
import { type RestoreFacts, uuidsFor } from "../survey/facts.ts";
import { KEYS } from "./attempts.ts";
import { mayDo } from "./limits.ts";
import type { KeeperFacts, PastAction } from "./types.ts";

export interface KeeperContext {
  readonly site: Site;
  readonly facts: RecoveryFacts & KeeperFacts;
  /** What `ovnha recover` would do to each database without any flag. Containment and rebuilds are based on this. */
  readonly recovery: readonly Decision[];
  /** The same for repairs that keep the cluster. Here, retired hosts count as stopped for good. */
  readonly repairs: readonly Decision[];
  /** The Raft addresses of the hosts in `keeper.retired`. */
  readonly retired: readonly string[];
  /** The plan IDs of rebuilds and restores that a keeper has begun and not finished. */
  readonly interruptedRebuilds: readonly string[];
  /** The ledger. A rebuild that failed halfway has left no server running, so it appears as interrupted. */
  readonly attempts: readonly PastAction[];
}

/** Runs the recovery planner on the facts. */
export function contextOf(site: Site, given: KeeperFacts): KeeperContext {
  const facts = { ...given, hosts: given.hosts ?? unsurveyed(site) };
  const { observation, history, rows, hosts, actions, halfDone = [] } = facts;
  const retired = retiredAddresses(site, observation);
  // The planner discards a cluster with rows only if it knows the cluster's age. Only `contain` allows that in a repair.
  const evidence = mayDo(site, "contain") ? facts : { history, rows, hosts };
  const repairs = decide(site, observation, { ...evidence, stopped: retired });
  const hasSameInput = evidence === facts && retired.length === 0;
  const recovery =
    hasSameInput || !mayDo(site, "contain", "rebuild", "restore") ? repairs : decide(site, observation, facts);

  const unfinished = [...halfDone, ...unfinishedRecords(hosts.records ?? []).map(({ plan }) => plan)];
  const interruptedRebuilds = actions.flatMap(({ key, id = "" }) =>
    key === KEYS.rebuild && unfinished.includes(id) ? id : [],
  );
  const attempts = actions.map(
    (past): PastAction =>
      past.outcome === "failed" && interruptedRebuilds.includes(past.id ?? "") ? { ...past, outcome: "begun" } : past,
  );
  return { site, facts, recovery, repairs, retired, interruptedRebuilds, attempts };
}

/** Returns the listed Raft addresses whose hosts the site file declares as gone for good. */
export function retiredAddresses({ keeper }: Site, { databases }: Observation): string[] {
  const retired = keeper?.retired?.map((host) => host.toLowerCase()) ?? [];
  const listed = databases
    .flatMap(({ members }) => members)
    .flatMap((seen) => [
      ...(statusOf(seen)?.servers ?? []).map(({ address }) => address),
      ...Object.values(diskOf(seen)?.file?.servers ?? {}),
    ]);
  return [...new Set(listed)].filter((address) => retired.includes(hostOf(address) ?? address));
}

/** Returns placeholder host facts. Plans that are made with them have the right steps, but dummy IDs and directories. */
function unsurveyed(site: Site): RestoreFacts {
  const uuids = Array.from({ length: uuidsFor(site) }, () => "00000000-0000-0000-0000-000000000000");
  return {
    id: "00000000",
    atMs: 0,
    uuids,
    workFolder: "/nonexistent",
    databases: [],
    members: [],
    sources: [],
    workFreeBytes: 0,
  };
}
