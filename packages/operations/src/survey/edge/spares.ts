/** The files that no server uses, and that may have a database's rows: those that plans have set aside, and backups. */
import { basename, dirname } from "node:path";
import { type CatalogueEntry, listBackups, listHandMade } from "@ovnha/backup";
import { brokenSince } from "@ovnha/backup/internal";
import type { Site } from "@ovnha/cluster/internal/core";
import { type Inspection, inspect } from "@ovnha/dbfile";
import { type AsideFile, hostFacts, type RestoreFacts, type SourceFacts } from "../facts.ts";
import { isListed, type Situation, validUntil } from "../situation.ts";
import type { HandMadeFile, UnreadFile } from "../survey.ts";
import { withMemberFile } from "./member-file.ts";
import type { Places } from "./places.ts";
import { readSource } from "./source.ts";

/** How many backups of one cluster are verified before the search is given up. */
const BACKUPS_MAX = 3;
/** How many files that were set aside are read, for each database. The newest come first. */
const ASIDE_MAX = 15;

/**
 * Lists the backups without a manifest that may be of a database, if no member has a usable file. They are only named to the
 * operator and never chosen, because their age and their cluster are not known.
 */
export async function handMadeOf(
  { backups }: Site,
  situation: Situation,
  signal: AbortSignal | undefined,
): Promise<HandMadeFile[]> {
  const { key, database, servers } = situation;
  const hasFile = servers.some((server) => isListed(situation, server) && server.flaw === undefined);
  if (backups === undefined || hasFile) return [];
  const found = await listHandMade(backups, { signal }).catch(() => []);
  signal?.throwIfAborted();
  return found
    .filter((file) => (file.database ?? database) === database)
    .map(({ path, modifiedMs }) => ({ database: key, path, modifiedMs }));
}

/** Returns the newest sound backup of the cluster or of its family, unless a member's file has all that it has. */
export async function ownBackup(
  backups: readonly CatalogueEntry[],
  situation: Situation,
  signal: AbortSignal | undefined,
): Promise<SourceFacts | undefined> {
  const { clusterId, lineage } = situation;
  const cidOf = (backup: CatalogueEntry): string => backup.clusterId ?? "";
  const all = [...new Set(backups.map(cidOf))];
  const family = clusterId === undefined ? lineage.generations(all[0] ?? "") : lineage.upTo(clusterId);
  if (clusterId === undefined && all.some((cid) => !family.includes(cid))) return undefined;
  const newer = backups
    .filter((backup) => family.includes(cidOf(backup)))
    .filter((backup) => isAheadOfMembers(situation, family, cidOf(backup), backup.index ?? 0));
  const failed: string[] = [];
  for (const backup of newer.slice(0, BACKUPS_MAX)) {
    const source = await readBackup(backup, signal);
    if (source?.problems.length === 0) {
      const { broken } = await listBackups(dirname(backup.path));
      const own = broken.filter(({ path }) => basename(path).startsWith(situation.database));
      return { ...source, passedOver: [...brokenSince(own, [backup]), ...failed] };
    }
    failed.push(`${backup.path}: ${source?.problems[0] ?? "cannot read the file"}`);
  }
  return undefined;
}

/** Returns whether a log index of a cluster in `family` is more recent than every usable member file. */
export function isAheadOfMembers(situation: Situation, family: readonly string[], cid: string, index: number): boolean {
  const later = family.indexOf(cid) - family.indexOf(situation.clusterId ?? "");
  return situation.servers
    .filter((server) => isListed(situation, server) && server.flaw === undefined)
    .every(({ log }) => (later || index - validUntil(situation, log)) > 0);
}

export async function readBackup(
  { path }: Pick<CatalogueEntry, "path">,
  signal: AbortSignal | undefined,
): Promise<SourceFacts | undefined> {
  const source = await readSource(path, { signal }).catch(() => undefined);
  signal?.throwIfAborted();
  return source;
}

/** Returns the files of a database that plans have left on the members, the newest first. */
export function asideFiles({ servers, key }: Situation, hosts: RestoreFacts): (AsideFile & { readonly at: string })[] {
  return servers
    .flatMap(({ name: at }) => (hostFacts(hosts, at, key)?.aside ?? []).map((file) => ({ ...file, at })))
    .sort((a, b) => b.modifiedMs - a.modifiedMs);
}

export type SetAside = { readonly sources: readonly SourceFacts[]; readonly unread: readonly UnreadFile[] };

/** Reads the files that plans have left. Those that a server could not use are left out. */
export async function readSetAside(places: Places, situation: Situation, hosts: RestoreFacts): Promise<SetAside> {
  const { key, database } = situation;
  const sources: SourceFacts[] = [];
  const unread: UnreadFile[] = [];
  for (const { at, path, plan, sizeBytes, modifiedMs } of asideFiles(situation, hosts).slice(0, ASIDE_MAX)) {
    const host = places.host(at);
    const { signal } = host;
    const read = (file: string): Promise<Inspection | null> =>
      inspect(file, { signal, unpack: false }).catch(() => null);
    const found = await withMemberFile(host, path, sizeBytes, read).catch(() => undefined);
    signal?.throwIfAborted();
    if (found === undefined) unread.push({ database: key, at, path, plan });
    if (found?.format !== "clustered" || found.name !== database || found.damage?.isTorn === false) continue;
    sources.push({
      database: key,
      databaseName: database,
      at,
      path,
      kind: "clustered file",
      schemaVersion: found.schemaVersion,
      sizeBytes,
      contentBytes: sizeBytes,
      sha256: undefined,
      electionTimerMs: found.electionTimerMs,
      takenMs: found.lastDateMs ?? modifiedMs,
      rows: undefined,
      verifiedMs: undefined,
      problems: [],
      cid: found.clusterId,
      index: found.logEnd - 1,
      term: found.lastTerm,
      uncommitted: found.uncommitted,
      left: found.left,
      addresses: Object.values(found.members),
      setId: undefined,
    });
  }
  return { sources, unread };
}
