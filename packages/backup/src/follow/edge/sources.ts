/** Keeps a continuous backup's member lists up to date with the site file. */
import { stat } from "node:fs/promises";
import { readSite } from "@ovnha/cluster";
import { BackupError } from "../../error.ts";
import { readSmallFile } from "../../store/edge/read-small.ts";
import { membersOf } from "../../take/edge/ask.ts";
import { copyOf, type DatabaseSource, sourcesOf, type TakeOptions } from "../../take/edge/take-backup.ts";
import type { FollowSource } from "./job.ts";
import { pause } from "./problems.ts";

const RELOAD_MS = 2_000;

/** The options of `followBackup` that say where the servers are. */
export type FollowServers = Pick<TakeOptions, "site" | "tls"> & {
  /** Default: the databases that the members of the site serve. */
  readonly databases?: readonly Pick<DatabaseSource, "database" | "remote">[] | undefined;
};

/** Returns the source of each database. @throws BackupError `ARGUMENT` or `NOT_FOUND` if one has no reachable members */
export async function findSources(options: FollowServers, connectMs: number): Promise<Map<string, FollowSource>> {
  const siteCopy = await copyOf(options.site);
  const sources = new Map<string, FollowSource>();
  for (const { database, servers } of sourcesOf(options)) {
    const members = servers && membersOf(servers, database, { connectMs });
    if (members === undefined || members.remotes.length === 0)
      throw new BackupError("ARGUMENT", `no member has a client address for ${database}`, {
        remedy: 'add "address" to each member in the site file, or pass a remote',
      });
    sources.set(database, { site: options.site, members, siteCopy });
  }
  return sources;
}

type ReloadOptions = FollowServers & {
  readonly onSiteChange?: (() => Promise<FollowServers>) | undefined;
  readonly connectMs: number;
  readonly signal: AbortSignal;
};

/** Updates `sources` whenever the site file changes, until the signal is aborted. */
export async function reloadSources(sources: Map<string, FollowSource>, options: ReloadOptions): Promise<void> {
  const { site, onSiteChange, connectMs, signal } = options;
  const path = site?.path;
  let lastText = site?.text;
  while (path !== undefined && !signal.aborted) {
    await pause(RELOAD_MS, signal);
    try {
      // A pipe, such as /dev/stdin, can be read only once.
      const text = (await stat(path)).isFile() ? await readSmallFile(path) : lastText;
      if (text === lastText) continue;
      const servers = (await onSiteChange?.()) ?? { ...options, site: await readSite(path) };
      for (const [database, source] of await findSources(servers, connectMs)) sources.set(database, source);
      lastText = text;
    } catch {
      // The last valid site file counts. If its members are no longer enough, the backup reports that it has stalled.
    }
  }
}
