/** Keeps a continuous backup's member lists up to date. */
import { type ServerNames, SiteSource } from "@ovnha/cluster/internal";
import { BackupError } from "../../error.ts";
import { expandNames, membersOf } from "../../take/edge/ask.ts";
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
export async function findSources(
  options: FollowServers,
  connectMs: number,
  names: ServerNames,
): Promise<Map<string, FollowSource>> {
  const siteCopy = await copyOf(options.site);
  const sources = new Map<string, FollowSource>();
  for (const { database, servers } of sourcesOf(options)) {
    const members = servers && membersOf(await expandNames(servers, names), database, { connectMs });
    if (servers === undefined || members === undefined || members.remotes.length === 0)
      throw new BackupError("ARGUMENT", `no member has a client address for ${database}`, {
        remedy: 'add "address" to each member in the site file, or pass a remote',
      });
    sources.set(database, { site: options.site, servers, members, siteCopy });
  }
  return sources;
}

type ReloadOptions = FollowServers & {
  readonly onSiteChange?: (() => Promise<FollowServers>) | undefined;
  readonly onWarning: (message: string) => void;
  readonly connectMs: number;
  readonly names: ServerNames;
  readonly signal: AbortSignal;
};

/** Updates `sources` whenever the site or a host name's servers change, until the signal is aborted. */
export async function reloadSources(sources: Map<string, FollowSource>, options: ReloadOptions): Promise<void> {
  const { onSiteChange, onWarning, connectMs, names, signal } = options;
  const siteSource = options.site && new SiteSource(options.site, { onProblem: ({ text }) => onWarning(text), signal });
  let applied = options.site;
  let reported = options.site;
  while (!signal.aborted) {
    await pause(RELOAD_MS, signal);
    const site = await siteSource?.read();
    if (site === applied && !(await names.refresh())) continue;
    try {
      const servers = (site === applied ? undefined : await onSiteChange?.()) ?? { ...options, site };
      for (const [database, source] of await findSources(servers, connectMs, names)) sources.set(database, source);
      applied = site;
    } catch (error) {
      if (site !== reported) onWarning(`using the last known members: ${(error as Error).message}`);
      reported = site;
    }
  }
}
