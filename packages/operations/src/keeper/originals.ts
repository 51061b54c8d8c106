/** Where the original clusters survive. That decides whether a cluster that wiped members have bootstrapped does any harm. */
import type { Decision } from "../steps/decision.ts";
import { clustersOf } from "../survey/clusters.ts";
import type { Server } from "../survey/server.ts";
import type { KeeperContext } from "./context.ts";
import { unreadServers } from "./preconditions/absent-hosts.ts";

/** Returns the servers that have a file of the original cluster, or that cannot be read and so may have one. */
export function possibleOriginals(decision: Decision, { facts }: KeeperContext): Server[] {
  const clusters = clustersOf(decision.servers);
  const ids = new Set([decision.clusterId, facts.history?.databases[decision.database]?.clusterId]);
  return [...[...ids].flatMap((id = "") => clusters.get(id) ?? []), ...unreadServers(decision)];
}

/**
 * Returns whether a new cluster of this database endangers data that a member still has. Clients may split their writes between
 * it and the original, and ovn-northd copies an empty Northbound into the original Southbound.
 */
export function endangersOriginal({ key }: Decision, context: KeeperContext): boolean {
  return context.recovery
    .filter((decision) => decision.key === key || decision.key === "sb")
    .some((decision) => possibleOriginals(decision, context).length > 0);
}
