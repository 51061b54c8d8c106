/** Where `backup take` reads each database: the servers of the site, and files where no server can be used. */
import type { DatabaseSource, TakeOptions } from "@ovnha/backup";
import { isBucketAddress } from "@ovnha/backup/internal";
import { clientRemotesOf, tlsOf } from "@ovnha/cluster/internal";
import { DATABASE_OF, databaseName, type Site } from "@ovnha/cluster/internal/core";
import { inspect } from "@ovnha/dbfile";
import { parseRemotes } from "@ovnha/client/core";
import { onFile } from "./on-file.ts";
import type { SiteFlags } from "../site/options.ts";
import { resolveSite } from "../site/site.ts";
import { UsageError } from "../terminal/errors.ts";
import type { RiskFlags } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";

export type TakeFlags = SiteFlags &
  RiskFlags & {
    readonly into?: string;
    readonly file?: readonly string[];
    readonly gzip?: boolean;
    readonly adopt?: boolean;
    readonly follow?: boolean;
    /** In bytes. */
    readonly keepSize?: number;
    readonly json?: boolean;
  };

export type Sources = Pick<TakeOptions, "databases" | "tls"> & {
  readonly into: string;
  readonly site: Site | undefined;
};

export async function findSources(flags: TakeFlags, terminal: Terminal): Promise<Sources> {
  const files = await filesByDatabase(flags.file ?? []);
  // With files, a cluster that cannot be described is not an error: it may be lost.
  const site = await resolveSite(flags, terminal, files.size > 0).catch((error: unknown) => {
    if (files.size === 0 || flags.site !== undefined) throw error;
    return undefined;
  });
  const into = flags.into ?? site?.backups;
  if (into === undefined)
    throw new UsageError('no backup directory was given. Pass --into DIR, or set "backups" in the site file');
  if (isBucketAddress(into))
    throw new UsageError(
      `the backup directory must be local. To copy its backups to a bucket, add "offsite: ${into}" to the site file`,
    );
  // scp, rsync, rclone and restic write places on other machines in this way. A time of day, as in daily-02:30, is none.
  if (/^[^/:]*:(?!\d\d)/.test(into))
    throw new UsageError(
      `${into} looks like a remote location, but the backup directory must be local. To store the backup remotely, pipe --into - to ssh, restic or rclone. If you mean a local directory, use ./${into}`,
    );
  const databases = sourcesOf(site, files, flags);
  return { databases, into, site, tls: site === undefined ? undefined : tlsOf(site) };
}

async function filesByDatabase(paths: readonly string[]): Promise<Map<string, string[]>> {
  const files = new Map<string, string[]>();
  for (const path of paths) {
    const { name } = await onFile(path, () => inspect(path));
    files.set(name, [...(files.get(name) ?? []), path]);
  }
  return files;
}

function sourcesOf(
  site: Site | undefined,
  files: ReadonlyMap<string, readonly string[]>,
  { db: databases, nb, sb }: TakeFlags,
): DatabaseSource[] {
  const remotes = site === undefined ? new Map<string, string[]>() : clientRemotesOf(site, databases);
  // Files select their databases, because they may be all that is left.
  const names = files.size === 0 ? remotes.keys() : files.keys();
  // A site has no place for the `cid:` of a list of addresses.
  const lists = new Map<string, string | undefined>([
    [DATABASE_OF.nb, nb],
    [DATABASE_OF.sb, sb],
    [databaseName("ic-nb"), nb],
    [databaseName("ic-sb"), sb],
  ]);
  const sources = [...names].map((database) => ({
    database,
    remote: withCid(remotes.get(database) ?? [], lists.get(database)),
    file: files.get(database),
  }));
  const unreachable = sources.find(({ remote, file }) => remote === undefined && file === undefined);
  if (unreachable === undefined) return sources;
  throw new UsageError(
    `no member has a client address for ${unreachable.database}. Set "address" or "${unreachable.database === "OVN_Southbound" ? "sb" : "nb"}" for each member in ${site?.source ?? "the site file"}`,
  );
}

function withCid(remotes: readonly string[], given: string | undefined): string | undefined {
  const cid = given === undefined ? undefined : parseRemotes(given).cid;
  return remotes.length === 0 ? undefined : [...remotes, ...(cid === undefined ? [] : [`cid:${cid}`])].join(",");
}
