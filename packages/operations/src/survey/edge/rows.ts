/** Counts the rows that a restore would replace, and those of the newest verified backup beside the source. */
import { basename } from "node:path";
import { withoutKeyRows } from "@ovnha/client/internal/core";
import { backupDirectoryOf, type Host, readableEntries, SiteCatalogue } from "@ovnha/backup/internal";
import { DATABASE_NAMES, HERE, type Site } from "@ovnha/cluster/internal/core";
import { DbFileError } from "@ovnha/dbfile";
import { countDataRows } from "@ovnha/dbfile/internal";
import type { MemberFacts, RowReference, SourceFacts } from "../facts.ts";
import { withMemberFile } from "./member-file.ts";

/**
 * Of each database that has a source: one member's file, and one backup. What cannot be read is left out. A source of Southbound
 * alone is also compared with the members' Northbound, from which ovn-northd will derive it.
 */
export async function rowReferences(
  site: Site,
  members: readonly MemberFacts[],
  sources: readonly SourceFacts[],
  hosts: ReadonlyMap<string, Host>,
  signal: AbortSignal | undefined,
): Promise<RowReference[]> {
  const found: (RowReference | undefined)[] = [];
  for (const source of sources) {
    found.push(await ofMembers(site, members, source, hosts, signal));
    if (source.at === HERE) found.push(await ofBackups(source));
  }
  if (sources.length > 0 && sources.every(({ database }) => database === "sb"))
    found.push(await ofMembers(site, members, { database: "nb", path: "", at: HERE }, hosts, signal));
  return found.filter((reference) => reference !== undefined);
}

/** The largest file that can be read: all members of a cluster have the same rows, but one may have lost them. */
async function ofMembers(
  { members: described }: Site,
  members: readonly MemberFacts[],
  { database, path, at }: Pick<SourceFacts, "database" | "path" | "at">,
  hosts: ReadonlyMap<string, Host>,
  signal: AbortSignal | undefined,
): Promise<RowReference | undefined> {
  const files = described.flatMap(({ name, databases }) => {
    const facts = members.find((member) => member.name === name);
    const found = facts?.reachable === true ? facts.databases[database] : undefined;
    const sizeBytes = found?.file?.sizeBytes;
    const { file } = databases[database];
    // Members on other hosts have files with the same path.
    const isSource = file === path && (at === name || (at === HERE && hosts.get(name)?.runner.name === "local"));
    return sizeBytes === undefined || isSource ? [] : [{ name, file, sizeBytes, cid: found?.fileCid }];
  });
  for (const { name, file, sizeBytes, cid } of files.sort((a, b) => b.sizeBytes - a.sizeBytes)) {
    const host = hosts.get(name);
    if (host === undefined || signal?.aborted === true) break;
    const counted = await countRows(host, file, sizeBytes).catch(() => undefined);
    if (counted !== undefined) return { database, member: name, what: `${name}'s file ${file}`, cid, ...counted };
  }
  return undefined;
}

/** Counts the rows in the file of a member. Undefined if this machine has no room for a copy. */
export function countRows(
  host: Host,
  path: string,
  sizeBytes: number,
): Promise<Pick<RowReference, "rows" | "index" | "schemaVersion"> | undefined> {
  const { signal } = host;
  return withMemberFile(host, path, sizeBytes, async (file) => {
    try {
      let schemaVersion: string | undefined;
      const { rows, index } = await countDataRows(file, {
        signal,
        includeUncommitted: true,
        untilBad: true,
        onSchema: ({ version }) => {
          schemaVersion = version;
        },
      });
      return { rows, index, schemaVersion };
    } catch (error) {
      if (error instanceof DbFileError && error.code === "JOINING") return { rows: {} };
      throw error;
    }
  });
}

/**
 * Returns the newest verified backup, of the same cluster if there is one. Backups of a cluster that lost its rows are not
 * verified, so they are never what the source is compared with.
 */
async function ofBackups({ database, path, kind, cid, isContinuous }: SourceFacts): Promise<RowReference | undefined> {
  if (kind !== "backup" && isContinuous !== true) return undefined;
  const entries = await readableEntries([backupDirectoryOf(path)], DATABASE_NAMES[database]);
  const newest = new SiteCatalogue(entries, {}, Date.now()).baselineFor({ path, clusterId: cid });
  if (newest === undefined) return undefined;
  const [{ createdAt }, rows] = [newest.manifest, withoutKeyRows(newest.manifest)];
  return { database, what: `the backup ${basename(newest.path)} from ${createdAt}`, rows };
}
