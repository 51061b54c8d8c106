/** Derives the context of one decision from the keeper's facts. */
import type { Observation } from "@ovnha/cluster/core";
import { diskOf, hostOf, type Site, statusOf } from "@ovnha/cluster/internal/core";
import { unfinishedRecords } from "../plan/record.ts";
import { decide } from "../planners/recover/decide.ts";
import { type Decision, isInDoubt } from "../steps/decision.ts";
import { type RestoreFacts, uuidsFor } from "../survey/facts.ts";
import { strangersOf } from "../survey/situation.ts";
import type { KeeperContext } from "./context.ts";
import { mayDo } from "./limits.ts";
import { replacedCluster } from "./past-actions.ts";
import { unreadServers } from "./preconditions/absent-hosts.ts";
import { replacementOf } from "./replacement.ts";
import type { KeeperFacts, PastAction } from "./types.ts";

/** Runs the recovery planner on the facts. */
export function contextOf(site: Site, given: KeeperFacts): KeeperContext {
  const facts = { ...given, hosts: given.hosts ?? unsurveyed(site) };
  const { observation, history, rows, hosts, backups, actions, halfDone = [] } = facts;
  const retired = retiredAddresses(site, observation);
  // The planner discards a cluster with rows only if it knows the cluster's age. Only `contain` allows that in a repair.
  const evidence = mayDo(site, "contain") ? facts : { history, rows, hosts, backups };
  const repairs = decide(site, observation, { ...evidence, stopped: retired });
  const hasSameInput = evidence === facts && retired.length === 0;
  const recovery = hasSameInput ? repairs : decide(site, observation, facts);
  const replacement = replacementOf(site, facts);
  const stopped = [...recovery.flatMap(absentHosts), ...(replacement?.retired ?? [])];
  const isBlocked = stopped.length > 0 && recovery.some(isInDoubt);
  const containment = isBlocked ? decide(withoutMasters(site), observation, { ...facts, stopped }) : recovery;

  const unfinished = [...halfDone, ...unfinishedRecords(hosts.records ?? []).map(({ plan }) => plan)];
  const interruptedRebuilds = actions
    .filter(replacedCluster)
    .flatMap(({ id = "" }) => (unfinished.includes(id) ? id : []));
  const attempts = actions.map(
    (past): PastAction =>
      past.outcome === "failed" && interruptedRebuilds.includes(past.id ?? "") ? { ...past, outcome: "begun" } : past,
  );
  return { site, facts, recovery, repairs, containment, retired, replacement, interruptedRebuilds, attempts };
}

/** The planner leaves a retired master to the operator, and that open question must not prevent a containment. */
function withoutMasters(site: Site): Site {
  return { ...site, platform: site.platform && { ...site.platform, masters: undefined } };
}

/** Returns the names of the members that cannot be read, and the listed Raft addresses that no member has. */
function absentHosts(decision: Decision): string[] {
  const { servers } = decision;
  const outside = strangersOf({ servers, listed: servers.flatMap(({ listed }) => listed) });
  return [...unreadServers(decision).map(({ name }) => name), ...outside.map(({ address }) => address)];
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
export function unsurveyed(site: Site): RestoreFacts {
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
