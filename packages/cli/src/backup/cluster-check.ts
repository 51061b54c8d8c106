/** Connects the backup's `isSiteCluster` option to the records on the members. */
import type { TakeOptions } from "@ovnha/backup";
import type { Site } from "@ovnha/cluster/internal/core";

/** Returns undefined if the members' hosts cannot be read. The chart's backup pods have no credentials for that. */
export function clusterCheck(site: Site | undefined, signal: AbortSignal): TakeOptions["isSiteCluster"] {
  if (site === undefined || process.env["OVNHA_NO_TUNNEL"] === "1") return undefined;
  if (site.members.every(({ host }) => host.kind === "none")) return undefined;
  return async (_database, clusterId) => {
    const { isSiteCluster } = await import("@ovnha/operations");
    return await isSiteCluster(site, clusterId, signal);
  };
}
