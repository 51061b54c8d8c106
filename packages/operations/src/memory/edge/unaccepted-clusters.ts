/** Asks the members what keepers, operators and plans have recorded about their clusters. */
import { observe } from "@ovnha/cluster";
import type { Observation } from "@ovnha/cluster/core";
import { DATABASE_KEYS, emptyHistory, type Site } from "@ovnha/cluster/internal/core";
import { placesOf } from "../../survey/edge/places.ts";
import { followClusters, readRecords } from "../../survey/edge/records.ts";
import { Lineage } from "../../survey/lineage.ts";
import { acceptedClusters, siteRecordOf } from "../../survey/identity-records.ts";

/**
 * Returns true if an operator or a plan has chosen this cluster, and false if a keeper has found it in place of the site's own.
 * Returns undefined if the members have no such record. Pass this check to `followBackup`.
 */
export async function isSiteCluster(site: Site, clusterId: string, signal?: AbortSignal): Promise<boolean | undefined> {
  const observation = await observe(site, { extras: ["disk"], fileBytesMax: 0, signal });
  if ((await unacceptedIn(site, observation, signal)).includes(clusterId)) return false;
  if (acceptedClusters(observation).includes(clusterId)) return true;
  const records = await readRecords(placesOf(site, undefined, signal));
  return DATABASE_KEYS.some((key) => new Lineage(records, key).wasChosen(clusterId)) ? true : undefined;
}

/** Returns the IDs of the clusters that a keeper has found in place of the site's own, and that no operator or plan has accepted. */
async function unacceptedIn(site: Site, observation: Observation, signal: AbortSignal | undefined): Promise<string[]> {
  const { databases } = await followClusters(site, emptyHistory(), observation, signal);
  return observation.databases.flatMap((seen) => {
    const valid = [databases[seen.database]?.clusterId, site.expected?.clusterIds?.[seen.database]];
    return (siteRecordOf(seen)?.others ?? []).filter((id) => !valid.includes(id));
  });
}
