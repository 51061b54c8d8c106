/** Identifies the cluster of a new backup, and checks that the backup continues the earlier ones. */
import { resolve } from "node:path";
import { observe, type Site } from "@ovnha/cluster";
import { diskOf } from "@ovnha/cluster/internal/core";
import { labelFor } from "../../catalogue/identity.ts";
import { hasClientRows } from "../../catalogue/row-loss.ts";
import {
  hasBucketKeys,
  type IdentifyOptions,
  identifyCluster,
  siteBucket,
} from "../../identify/edge/identify-cluster.ts";
import type { ContinuityLabel, IdentityLabel } from "../../store/label.ts";
import type { Servers } from "./ask.ts";
import type { Taken } from "./from-server.ts";
import { hasNamedRowsOf } from "./live-names.ts";
import { readContinuity } from "./read-continuity.ts";

type LabelOptions = Partial<Pick<IdentifyOptions, "site" | "isSiteCluster" | "signal">> & {
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  readonly acceptLoss?: boolean | undefined;
};

/** The first backup of a cluster waits this long for the bucket, and is then stored with a doubt. In ms. */
const BUCKET_MS = 60_000;

/** Returns the label for a manifest. A file needs none, because the caller has chosen it. */
export async function findLabel(
  taken: Taken,
  servers: Servers | undefined,
  into: string,
  options: LabelOptions,
): Promise<IdentityLabel & ContinuityLabel> {
  const { database, cluster, source } = taken;
  if (source.kind !== "server" || servers === undefined) return {};
  const { site, env, signal } = options;
  const { backups = into, offsite } = site ?? {};
  const directories = [backups, into];
  // A program may upload with keys that are not in its environment.
  const openBucket = env !== undefined || hasBucketKeys(offsite) ? siteBucket(offsite, env) : undefined;
  // Only the site's own directory is uploaded, so a backup elsewhere is not doubted for a bucket that cannot be read.
  const isUploaded = resolve(backups) === resolve(into);
  const label = await identify(taken, servers, {
    ...options,
    directories,
    openBucket: isUploaded ? openBucket : undefined,
  });
  if (label.doubt !== undefined) return label;
  if (options.acceptLoss === true) return hasClientRows(database, taken) ? label : { ...label, acceptedMs: Date.now() };

  const running = { database, clusterId: cluster?.cid, counted: taken, isChosen: label.identity === "accepted" };
  const continuity = await readContinuity(running, { servers, site, directories, openBucket, signal });
  const { acceptedMs } = continuity;
  if (continuity.answer === "yes") return { ...label, acceptedMs };
  const { kind, reason, backup } = continuity;
  return { ...label, acceptedMs, loss: { kind, reason, sinceMs: backup.endMs } };
}

/** A standalone database has no cluster to identify. */
async function identify(
  { database, cluster, globalRow, otherClusterIds = [] }: Taken,
  servers: Servers,
  options: LabelOptions & Pick<IdentifyOptions, "directories" | "openBucket">,
): Promise<IdentityLabel> {
  if (cluster === undefined) return {};
  const { site, signal } = options;
  const running = { database, clusterId: cluster.cid, globalRow, index: cluster.index };
  const identity = await identifyCluster(running, {
    ...options,
    site,
    bucketMs: BUCKET_MS,
    hasNamedRowsOf: (path) => hasNamedRowsOf(path, servers, running, signal),
  });
  if (identity.evidence !== "first" && identity.evidence !== "same-rows") return labelFor(cluster.cid, identity);
  // The backups do not show that this cluster was bootstrapped on wiped disks, but another member's file may.
  const ids = otherClusterIds.length > 0 ? otherClusterIds : await clustersInFiles(site, database, signal);
  const isContested = ids.some((id) => id !== cluster.cid);
  return labelFor(cluster.cid, isContested ? { answer: "unknown", evidence: "contested" } : identity);
}

async function clustersInFiles(site: Site | undefined, database: string, signal?: AbortSignal): Promise<string[]> {
  if (site === undefined || process.env["OVNHA_NO_TUNNEL"] === "1") return [];
  const seen = await observe(site, { databases: [database], extras: ["disk"], signal }).catch(() => undefined);
  return (seen?.databases[0]?.members ?? []).flatMap((member) => {
    const file = diskOf(member)?.file;
    return file?.hasJoined === false ? [] : (file?.clusterId ?? []);
  });
}
