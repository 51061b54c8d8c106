/** Finds a split brain from the client ports alone, so that an alert needs no access to the hosts. */
import { DATABASE_NAMES, databasesOf, serverRowOf } from "@ovnha/cluster/internal/core";
import { clustersOf } from "../survey/clusters.ts";
import type { KeeperContext } from "./context.ts";

/**
 * Describes the members that accept writes for a second cluster while another member has the site's own. A cluster that is known to
 * have no client's rows does not count.
 */
export function describeSecondCluster({ site, facts, recovery }: KeeperContext): string | undefined {
  const members = databasesOf(site).flatMap((key) => {
    const database = DATABASE_NAMES[key];
    const { clusterId, servers = [] } = recovery.find((decision) => decision.key === key) ?? {};
    const ownId = facts.history?.databases[database]?.clusterId ?? clusterId;
    if (ownId === undefined || !clustersOf(servers).has(ownId)) return [];
    const observed = facts.observation.databases.find((one) => one.database === database)?.members ?? [];
    return observed.flatMap((seen) => {
      const { cid = ownId, connected = false } = serverRowOf(seen) ?? {};
      return connected && cid !== ownId && facts.rows?.[key]?.[cid] !== 0 ? seen.member : [];
    });
  });
  if (members.length === 0) return undefined;
  const names = [...new Set(members)].join(", ");
  return `a second cluster on ${names} accepts writes that the site's own cluster does not get (split brain)`;
}
