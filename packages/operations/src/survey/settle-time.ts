/** The time for which a cluster is watched before it counts as healthy. */
import type { Observation } from "@ovnha/cluster/core";
import { SETTLE_TIMERS, statusOf } from "@ovnha/cluster/internal/core";

/** The election timer of ovsdb-server if a member reports none, in ms. */
const TIMER_MS = 1_000;

/** How long everything must have been healthy before a member may go down: two of the longest election timer, in ms. */
export function settleTimeOf(observation: Observation): number {
  const timers = observation.databases.flatMap(({ members }) =>
    members.map((member) => statusOf(member)?.electionTimer?.ms ?? TIMER_MS),
  );
  return SETTLE_TIMERS * Math.max(TIMER_MS, ...timers);
}
