/** Connects the backup's `isSiteCluster` option to the records on the members and to the saved state. */
import type { TakeOptions } from "@ovnha/backup";
import type { Site } from "@ovnha/cluster/core";
import type { Terminal } from "../terminal/terminal.ts";

/** Returns undefined if the members' hosts cannot be read. The chart's backup pods have no credentials for that. */
export function clusterCheck(site: Site | undefined, { environment, signal }: Terminal): TakeOptions["isSiteCluster"] {
  if (site === undefined || process.env["OVNHA_NO_TUNNEL"] === "1") return undefined;
  if (site.members.every(({ host }) => host.kind === "none")) return undefined;
  return async (_database, clusterId) => {
    const { isSiteCluster, SiteMemory, stateFolder } = await import("@ovnha/operations/site");
    return await isSiteCluster(site, clusterId, signal, new SiteMemory(site, stateFolder(site, environment)));
  };
}
