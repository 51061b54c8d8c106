/** Asks the members whether a keeper has found that their cluster is not the site's own. */
import { observe } from "@ovnha/cluster";
import { emptyHistory, type Site } from "@ovnha/cluster/core";
import { followClusters } from "../../survey/edge/records.ts";
import { siteRecordOf } from "../../survey/shared-identity.ts";

/**
 * Returns the IDs of the clusters that a keeper has found in place of the site's own, and that no operator or plan has accepted.
 * A backup of such a cluster may be empty. Members whose disks cannot be read add nothing.
 */
export async function findUnacceptedClusters(site: Site, signal?: AbortSignal): Promise<string[]> {
  const observation = await observe(site, { extras: ["disk"], fileBytesMax: 0, signal });
  const { databases } = await followClusters(site, emptyHistory(), observation, signal);
  return observation.databases.flatMap((seen) => {
    const valid = [databases[seen.database]?.clusterId, site.expected?.clusterIds?.[seen.database]];
    return (siteRecordOf(seen)?.others ?? []).filter((id) => !valid.includes(id));
  });
}
