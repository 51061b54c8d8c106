/** Which Northbounds an ovn-northd can reach besides the site's own, and which one it has read. */
import type { Server } from "./server.ts";
import { idsAt, isHeard, type Situation } from "./situation.ts";
import { isNamedStopped, mayBeStopped } from "./stopped.ts";

/** Returns the running servers of other clusters than the site's. */
export function otherClusterServers({ servers, clusterId }: Pick<Situation, "servers" | "clusterId">): Server[] {
  const running = servers.filter((server) => server.state !== "stopped" && server.clusterId !== undefined);
  const isOneCluster = running.every((server) => server.clusterId === running[0]?.clusterId);
  return clusterId === undefined && isOneCluster ? [] : running.filter((server) => server.clusterId !== clusterId);
}

/** Returns the servers that ovnha cannot inspect, and that are not known to be in the site's cluster or to be stopped. */
export function unverifiedServers(situation: Situation): Server[] {
  const isInCluster = (server: Server): boolean =>
    server.clusterId === situation.clusterId || idsAt(situation, server).some((line) => isHeard(situation, line));
  const isOff = (server: Server): boolean => isNamedStopped(situation, server) && mayBeStopped(situation, server);
  return situation.servers.filter((server) => server.state === "unknown" && !isInCluster(server) && !isOff(server));
}

/** What an ovn-northd reports about its copy of Northbound. */
export interface CacheReading {
  /** Rows times columns. Undefined before Open vSwitch 3.1. */
  readonly cells: number | undefined;
  readonly isConnected: boolean;
}

/** A server also counts the cells of `_Server` and `Local_Config`. */
const SERVER_OVERHEAD_CELLS = 40;
/** A server counts two more columns for each row, so a complete copy has at least half of its cells. */
const COMPLETE_SHARE = 0.45;

/**
 * Compares an instance's copy with the size of the site's Northbound. A connection does not show which rows an instance has: they may
 * still be on their way, or the server may have lost power.
 */
export function judgeCache(
  { cells, isConnected }: CacheReading,
  { servers, clusterId }: Situation,
): "own" | "other" | undefined {
  const sizes = servers
    .filter((server) => server.clusterId === clusterId && !server.isJoining)
    .flatMap(({ view: { seen } }) => (seen.memory?.ok === true ? (seen.memory.value["cells"] ?? []) : []));
  if (cells === undefined || cells === 0 || sizes.length === 0) return undefined;
  if (cells >= COMPLETE_SHARE * (Math.max(...sizes) - SERVER_OVERHEAD_CELLS)) return "own";
  return isConnected ? "other" : undefined;
}
