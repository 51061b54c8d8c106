/** Identifies the cluster of a new backup. */
import { resolve } from "node:path";
import { labelFor } from "../../catalogue/identity.ts";
import {
  hasBucketKeys,
  type IdentifyOptions,
  identifyCluster,
  siteBucket,
} from "../../identify/edge/identify-cluster.ts";
import type { IdentityLabel } from "../../store/label.ts";
import type { Taken } from "./from-server.ts";

type LabelOptions = Partial<Pick<IdentifyOptions, "site" | "isSiteCluster" | "signal">> & {
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
};

/** The first backup of a cluster waits this long for the bucket, and is then stored with a doubt. In ms. */
const BUCKET_MS = 60_000;

/** Returns the label for a manifest. A file needs none, because the caller has chosen it, and nor does a standalone database. */
export async function findLabel(
  { database, cluster, globalRow, source }: Taken,
  into: string,
  { site, isSiteCluster, env, signal }: LabelOptions,
): Promise<IdentityLabel> {
  if (source.kind !== "server" || cluster === undefined) return {};
  const { backups = into, offsite } = site ?? {};
  // Only the site's own directory is uploaded, and a program may do that with keys that are not in its environment.
  const usesBucket = resolve(backups) === resolve(into) && (env !== undefined || hasBucketKeys(offsite));
  const openBucket = usesBucket ? siteBucket(offsite, env) : undefined;
  const identity = await identifyCluster(
    { database, clusterId: cluster.cid, globalRow, index: cluster.index },
    { site, directories: [backups, into], openBucket, isSiteCluster, bucketMs: BUCKET_MS, signal },
  );
  return labelFor(cluster.cid, identity);
}
