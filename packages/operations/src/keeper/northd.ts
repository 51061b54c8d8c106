/** How the keeper's plans treat ovn-northd. */
import type { SiteMember } from "@ovnha/cluster/core";
import { northdNeeds } from "../planners/recover/northd.ts";
import type { Decision } from "../steps/decision.ts";
import type { KeeperContext } from "./context.ts";
import { mayDo } from "./limits.ts";

/** Returns whether the member's ovn-northd may be running, but did not answer the survey, as during a long computation. */
export function isUnresponsive({ facts }: KeeperContext, member: string): boolean {
  const state = facts.hosts.northd?.[member];
  return state === "silent" || state === "unknown";
}

/** Returns whether the site's own Northbound cluster has a leader. */
export function northboundWorks({ recovery }: KeeperContext): boolean {
  return recovery.some(({ key, works }) => key === "nb" && works);
}

/** Returns the members whose stopped ovn-northd is started together with a repair. `part` is what that repair does. */
export function northdToStart({ site, facts, repairs }: KeeperContext, part: readonly Decision[]): SiteMember[] {
  const countDiscarded = (all: readonly Decision[]): number => all.flatMap(({ givenUp = [] }) => givenUp).length;
  // A new instance would connect to a second cluster as readily as to the real one.
  if (!mayDo(site, "start") || countDiscarded(part) < countDiscarded(repairs)) return [];
  const wasStopped = (name: string): boolean =>
    repairs.some(({ servers }) => servers.some((server) => server.name === name && server.state === "stopped"));
  // The unit of ovn-northd can start both databases of its host, so both must be running by then.
  return northdNeeds(site, facts, part).stopped.filter(
    ({ name }) => wasStopped(name) && part.every(({ proved = [] }) => proved.includes(name)),
  );
}
