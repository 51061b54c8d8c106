/** Where `backup take` reads each database: the servers of the site, and files where no server can be used. */
import type { DatabaseSource, TakeOptions } from "@ovnha/backup";
import { tlsOf } from "@ovnha/cluster";
import type { Site } from "@ovnha/cluster/core";
import { inspect } from "@ovnha/dbfile";
import { onFile } from "../file/text.ts";
import type { SiteFlags } from "../site/options.ts";
import { remotesOf } from "../site/remotes.ts";
import { resolveSite } from "../site/site.ts";
import { UsageError } from "../terminal/errors.ts";
import type { RiskFlags } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";

export type TakeFlags = SiteFlags &
  RiskFlags & {
    readonly into?: string;
    readonly file?: readonly string[];
    readonly gzip?: boolean;
    readonly json?: boolean;
  };

type Sources = Pick<TakeOptions, "databases" | "into" | "site" | "tls">;

export async function findSources(flags: TakeFlags, terminal: Terminal): Promise<Sources> {
  const files = await filesByDatabase(flags.file ?? []);
  // With files, a cluster that cannot be described is not an error: it may be lost.
  const site = await resolveSite(flags, terminal, files.size > 0).catch((error: unknown) => {
    if (files.size === 0 || flags.site !== undefined) throw error;
    return undefined;
  });
  const into = flags.into ?? site?.backups;
  if (into === undefined)
    throw new UsageError("--into is missing; name the folder, or write it as backups: into the site file");
  return { databases: sourcesOf(site, files, flags.db), into, site, tls: site === undefined ? undefined : tlsOf(site) };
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
  databases: readonly string[] | undefined,
): DatabaseSource[] {
  const remotes = site === undefined ? new Map<string, string[]>() : remotesOf(site, databases);
  // Files select their databases, because they may be all that is left.
  const names = files.size > 0 ? [...files.keys()] : [...remotes.keys()];
  const sources = names.map((database) => ({
    database,
    remote: remotes.get(database)?.join(",") || undefined,
    file: files.get(database),
  }));
  const unreachable = sources.find(({ remote, file }) => remote === undefined && file === undefined);
  if (unreachable === undefined) return sources;
  throw new UsageError(
    `${unreachable.database}: no member has an address for clients; write address: or ${unreachable.database === "OVN_Southbound" ? "sb" : "nb"}: for each member into ${site?.source ?? "the site file"}`,
  );
}
