/** Backs up databases continuously. */
import { join } from "node:path";
import { ServerNames } from "@ovnha/cluster/internal";
import { ramWarnings } from "../../directories/edge/ram.ts";
import { BackupError } from "../../error.ts";
import type { Bucket } from "../../offsite/bucket.ts";
import { siteBucket } from "../../identify/edge/identify-cluster.ts";
import { checkOptions } from "../../safety.ts";
import { CONNECT_MS } from "../../take/edge/row-session.ts";
import { folderOf, type TakeOptions } from "../../take/edge/take-backup.ts";
import type { FollowEvent } from "../events.ts";
import type { RetentionRequest } from "../policy.ts";
import { STREAM_DIRECTORY } from "../../store/stream-state.ts";
import { createStreamDirectory } from "./follower.ts";
import { type FollowServers, findSources, reloadSources } from "./sources.ts";
import { runWriter } from "./writer.ts";

export type FollowOptions = FollowServers &
  Pick<TakeOptions, "into" | "createFolder" | "connectMs"> & {
    /**
     * The size limit for the files of one database. It is stored with them. Default: `retention` in the site file, or else the
     * stored limit, or else 1 GiB.
     */
    readonly keepBytes?: number | undefined;
    /** Receives a copy of the files. Default: the site's `offsite`, with the keys in the `AWS_*` variables. */
    readonly bucket?: Bucket | undefined;
    /** Called after the site file or the members in Kubernetes have changed, and returns the new servers. Default: only `site` is read again. */
    readonly onSiteChange?: (() => Promise<FollowServers>) | undefined;
    /** A new file starts when the appended changes are larger than both the snapshot and this. Default: 4 MiB. */
    readonly logBytesMin?: number | undefined;
    /**
     * Called for a cluster that the backup cannot trace to the site's earlier data. Return true to follow it, and false to refuse
     * it. With undefined, the cluster is followed only if no other cluster is known.
     */
    readonly isSiteCluster?: ((database: string, clusterId: string) => Promise<boolean | undefined>) | undefined;
    /** An error that this throws stops the backup. */
    readonly onEvent?: ((event: FollowEvent) => void) | undefined;
    /** Stops the backup. */
    readonly signal?: AbortSignal | undefined;
  };

const DAY_MS = 86_400_000;
const LOG_BYTES_MIN = 4 * 2 ** 20;

/**
 * Monitors clusters or single standalone servers, and appends every change to standalone database files in the subdirectory
 * `continuous` of the backup directory. The files are synced twice a second. Outages and disk errors are reported through `onEvent`,
 * and retried.
 * While another process writes the same database to that directory, this one reports `BUSY` and waits as a standby.
 *
 * The promise resolves after `signal` is aborted and the files are synced. A last upload can add 3 s.
 *
 * @throws BackupError `ARGUMENT`, `NOT_FOUND` or `IO` if the backup cannot start, and `IO` if the last sync fails.
 */
export async function followBackup(options: FollowOptions): Promise<void> {
  checkOptions("followBackup", options);
  const { keepBytes = 0, logBytesMin = LOG_BYTES_MIN, connectMs = CONNECT_MS, isSiteCluster } = options;
  for (const [name, value] of Object.entries({ keepBytes, logBytesMin, connectMs }))
    if (typeof value !== "number" || !(value >= 0))
      throw new BackupError("ARGUMENT", `${name} is ${value}`, { remedy: "pass a number that is not negative" });
  const names = new ServerNames(options.signal);
  const sources = await findSources(options, connectMs, names);
  const { into: backups } = await folderOf(options);
  const directory = join(backups, STREAM_DIRECTORY);
  await createStreamDirectory({ backups, directory });

  const failure = new AbortController();
  const signal = AbortSignal.any([failure.signal, ...(options.signal === undefined ? [] : [options.signal])]);
  const emit = (event: FollowEvent): void => {
    try {
      options.onEvent?.(event);
    } catch (error) {
      failure.abort(error);
    }
  };
  const shared = {
    backups,
    directory,
    retention: retentionOf(options),
    openBucket: bucketOpener(options),
    logBytesMin,
    isSiteCluster,
    signal,
    emit,
  };
  const onWarning = (message: string): void => {
    for (const database of sources.keys()) emit({ type: "warning", database, message });
  };
  for (const message of await ramWarnings(directory)) onWarning(message);
  const runs = [
    ...[...sources].map(([database, first]) =>
      runWriter({ ...shared, database, source: () => sources.get(database) ?? first }),
    ),
    reloadSources(sources, { ...options, onWarning, connectMs, names, signal }),
  ];
  await Promise.all(runs.map((run) => run.catch((error: unknown) => failure.abort(error))));
  failure.signal.throwIfAborted();
}

function bucketOpener({ site, bucket }: FollowOptions): (() => Bucket) | undefined {
  if (bucket !== undefined) return () => bucket;
  return siteBucket(site?.offsite);
}

function retentionOf({ site, keepBytes }: FollowOptions): RetentionRequest {
  if (site?.retention === undefined) return { bytesMax: keepBytes };
  const { days = Number.POSITIVE_INFINITY, sizeGiB } = site.retention;
  return { bytesMax: keepBytes ?? (sizeGiB && sizeGiB * 2 ** 30), ageMsMax: days * DAY_MS };
}
