/** Detects a backup of a cluster that wiped members have bootstrapped. Row counts cannot, because controllers refill it. */
import type { Site } from "@ovnha/cluster";
import { hasCluster } from "../../catalogue/baseline.ts";
import { verifiedManifests } from "../../catalogue/edge/verified.ts";
import { readClusterNotes } from "../../store/edge/cluster-notes.ts";
import type { Taken } from "./from-server.ts";

/** Returns true for the site's own cluster, false for one that has appeared in its place, and undefined if that is unknown. */
export type ClusterCheck = (database: string, clusterId: string) => Promise<boolean | undefined>;

type DoubtOptions = { readonly site?: Site | undefined; readonly isSiteCluster?: ClusterCheck | undefined };

/** Returns the `doubt` for a manifest. The rows have been read already, so a check that fails must not cost the backup. */
export async function findDoubt(
  { database, cluster, source }: Taken,
  into: string,
  { site, isSiteCluster }: DoubtOptions,
): Promise<string | undefined> {
  if (source.kind !== "server" || cluster === undefined) return undefined;
  const { cid } = cluster;
  // A scheduled backup of an unchanged cluster does not wait for the members' hosts.
  if (hasCluster(await verifiedManifests(into).catch(() => []), cid)) return undefined;
  const notes = await readClusterNotes(site?.backups ?? into);
  const isNoted = notes.some(({ clusterId, isUnaccepted }) => clusterId === cid && isUnaccepted);
  const isOwn = (await isSiteCluster?.(database, cid).catch(() => undefined)) ?? !isNoted;
  if (isOwn || site?.expected?.clusterIds?.[database] === cid) return undefined;
  return `this backup may be empty. It comes from cluster ${cid}, which the keeper (ovnha keep) has recorded as not being your original cluster`;
}
