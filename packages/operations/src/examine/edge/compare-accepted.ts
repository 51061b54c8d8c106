/** Compares the cluster that an operator wants to accept with the other clusters on the members, and with the last backups. */
import { readableEntries, rowsIn, SiteCatalogue } from "@ovnha/backup/internal";
import type { DatabaseObservation, FileFacts } from "@ovnha/cluster/core";
import { DATABASE_NAMES, serverRowOf, type Site } from "@ovnha/cluster/internal/core";
import { countDataRows } from "@ovnha/dbfile/internal";
import type { PresentCluster, Selection } from "../../memory/acceptance.ts";
import { withNewestFile } from "../../memory/edge/newest-file.ts";
import { keyOfDatabase, memberOf } from "../../plan/site.ts";
import { commandText } from "../../plan/text.ts";
import { difference } from "../../survey/edge/unique-rows.ts";
import { raftMembersOf } from "../../survey/raft-members.ts";
import type { AcceptedDatabase, ComparedData } from "../acceptance-plan.ts";

type Content = {
  readonly rows: number | undefined;
  readonly dateMs: number | undefined;
  readonly names: Set<string> | undefined;
};
type Read = { readonly data: ComparedData; readonly names: Set<string> | undefined };

/** Reads one file of each side. A file that cannot be read is still listed. */
export async function compareAccepted(
  site: Site,
  seen: DatabaseObservation,
  { database, kept, others, unread }: Selection,
  signal: AbortSignal | undefined,
): Promise<AcceptedDatabase> {
  const own = await readPresent(site, seen, kept, signal);
  const sides: Read[] = [];
  for (const other of others) sides.push(await readPresent(site, seen, other, signal));
  for (const { clusterId, path, endMs } of await lastBackups(site, database, kept)) {
    const { rows, names } = (await readContent(database, path, signal).catch(() => undefined)) ?? {};
    sides.push({ data: { clusterId, members: [], backup: path, rows, lastWriteMs: endMs }, names });
  }
  signal?.throwIfAborted();

  const givenUp = sides
    .map(({ data, names }) => ({ ...data, missingRows: names && own.names && difference(names, own.names) }))
    .filter((side) => side.backup === undefined || side.clusterId !== kept.clusterId || hasMore(side, own.data));
  const unserved = raftMembersOf(seen)
    .filter((member) => !kept.members.includes(member.member) || serverRowOf(member)?.connected !== true)
    .map(({ member }) => member);
  const isClustered = kept.clusterId !== undefined;
  const stopped = isClustered ? [] : unserved.filter((name) => kept.members.includes(name));
  const starts = stopped.flatMap((name) => startCommands(site, database, name));
  return { database, kept: own.data, givenUp, unread, needsRecovery: isClustered && unserved.length > 0, starts };
}

/** Returns the shell commands that start a member's server of a database. */
export function startCommands(site: Site, database: string, name: string): AcceptedDatabase["starts"] {
  const key = keyOfDatabase(database);
  const commands = (key && memberOf(site, name)?.databases[key].start) ?? [];
  const at = site.profile.commandsAt === "member" ? name : "this machine";
  return commands.map((command) => ({ at, command: commandText(command) }));
}

/** A cluster's own backup is worth showing only if the cluster has lost something since. */
function hasMore({ missingRows, rows = 0 }: ComparedData, kept: ComparedData): boolean {
  return (missingRows?.count ?? 0) > 0 || rows > (kept.rows ?? 0);
}

async function readPresent(
  site: Site,
  seen: DatabaseObservation,
  cluster: PresentCluster,
  signal: AbortSignal | undefined,
): Promise<Read> {
  const read = async (path: string, { lastWriteMs }: FileFacts): Promise<Read> => {
    const { rows, dateMs, names } = await readContent(seen.database, path, signal);
    return { data: { ...cluster, rows, lastWriteMs: lastWriteMs ?? dateMs }, names };
  };
  const unknown = { data: { ...cluster, rows: undefined, lastWriteMs: undefined }, names: undefined };
  return (await withNewestFile(site, seen, cluster, read, signal)) ?? unknown;
}

async function readContent(database: string, file: string, signal: AbortSignal | undefined): Promise<Content> {
  const { rows, dateMs, stoppedBy } = await countDataRows(file, { signal, includeUncommitted: true, untilBad: true });
  const names = database === DATABASE_NAMES.nb ? await rowsIn(file, signal) : undefined;
  const total = Object.values(rows).reduce((sum, count) => sum + count, 0);
  return { rows: stoppedBy === undefined ? total : undefined, dateMs, names };
}

type LastBackup = { readonly clusterId: string | undefined; readonly path: string; readonly endMs: number };

/** Returns the last good backup, and the last backup of each other cluster that was backed up after it. */
async function lastBackups({ backups }: Site, database: string, kept: PresentCluster): Promise<LastBackup[]> {
  if (backups === undefined) return [];
  const catalogue = new SiteCatalogue(await readableEntries([backups], database), {}, Date.now());
  const [good] = catalogue.good();
  const later = catalogue.clustersHere().flatMap(({ clusterId, path, lastMs }) => {
    const isOther = clusterId !== kept.clusterId && clusterId !== good?.clusterId;
    return isOther && path !== undefined && lastMs > (good?.endMs ?? 0) ? [{ clusterId, path, endMs: lastMs }] : [];
  });
  return good === undefined ? later : [good, ...later];
}
