/** Backs up databases continuously. */
import { setMaxListeners } from "node:events";
import { join } from "node:path";
import { BackupError } from "../../error.ts";
import { type Members, membersOf, type Servers } from "../../take/edge/ask.ts";
import { CONNECT_MS } from "../../take/edge/row-session.ts";
import { copyOf, type DatabaseSource, folderOf, sourcesOf, type TakeOptions } from "../../take/edge/take-backup.ts";
import type { FollowEvent } from "../events.ts";
import { STREAM_DIRECTORY } from "../../store/stream-state.ts";
import { createStreamDirectory, Follower } from "./follower.ts";

export type FollowOptions = Pick<TakeOptions, "site" | "into" | "createFolder" | "tls" | "connectMs"> & {
  /** Default: the databases that the members of the site serve. */
  readonly databases?: readonly Pick<DatabaseSource, "database" | "remote">[] | undefined;
  /** The oldest files of a database are deleted when all of them together are larger than this. Default: 1 GiB. */
  readonly keepBytes?: number | undefined;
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

const KEEP_BYTES = 2 ** 30;
const LOG_BYTES_MIN = 4 * 2 ** 20;

/**
 * Monitors clustered databases, and appends every change to standalone database files in the subdirectory `continuous` of the
 * backup directory. The files are synced twice a second. Outages and disk errors are reported through `onEvent`, and retried.
 *
 * The promise resolves after `signal` is aborted and the files are synced.
 *
 * @throws BackupError `ARGUMENT`, `NOT_FOUND` or `IO` if the backup cannot start, and `IO` if the last sync fails.
 */
export async function followBackup(options: FollowOptions): Promise<void> {
  const { keepBytes = KEEP_BYTES, logBytesMin = LOG_BYTES_MIN, connectMs = CONNECT_MS, isSiteCluster } = options;
  for (const [name, value] of Object.entries({ keepBytes, logBytesMin, connectMs }))
    if (typeof value !== "number" || !(value >= 0))
      throw new BackupError("ARGUMENT", `${name} is ${value}`, { remedy: "pass a number that is not negative" });
  const sources = sourcesOf(options).map(({ database, servers }) => ({
    database,
    members: reachableMembers(servers, database, connectMs),
  }));
  const { into: backups } = await folderOf(options);
  const directory = join(backups, STREAM_DIRECTORY);
  await createStreamDirectory({ backups, directory });

  const failure = new AbortController();
  const signal = AbortSignal.any([failure.signal, ...(options.signal === undefined ? [] : [options.signal])]);
  // Each member's connection and each timer listens to the signal.
  setMaxListeners(0, signal);
  const emit = (event: FollowEvent): void => {
    try {
      options.onEvent?.(event);
    } catch (error) {
      failure.abort(error);
    }
  };
  const siteCopy = await copyOf(options.site);
  const shared = { backups, directory, siteCopy, keepBytes, logBytesMin, isSiteCluster, signal, emit };
  const runs = sources.map((source) => new Follower({ ...shared, ...source }).run());
  await Promise.all(runs.map((run) => run.catch((error: unknown) => failure.abort(error))));
  failure.signal.throwIfAborted();
}

function reachableMembers(servers: Servers | undefined, database: string, connectMs: number): Members {
  const members = servers && membersOf(servers, database, { connectMs });
  if (members !== undefined && members.remotes.length > 0) return members;
  throw new BackupError("ARGUMENT", `no member has a client address for ${database}`, {
    remedy: 'add "address" to each member in the site file, or pass a remote',
  });
}
