/** The sides of the question of which data is the site's. Each is the best file of a cluster, or one file that is ahead of its own. */
import type { CatalogueEntry } from "@ovnha/backup";
import { beginsLower } from "@ovnha/backup/internal";
import { HERE, majorityOf } from "@ovnha/cluster/internal/core";
import { clientRows } from "./client-rows.ts";
import { clustersOf, hasLeader } from "./clusters.ts";
import type { SourceFacts } from "./facts.ts";
import { savedFiles } from "./file-evidence.ts";
import { lastIndexOf, newestFirst, type Server, STANDALONE } from "./server.ts";
import type { Situation } from "./situation.ts";
import type { KeptData } from "./survey.ts";

export type Side = {
  /** A cluster ID, a backup's path, or a member's file such as `nb:m3`. */
  readonly id: string;
  readonly kept: KeptData;
  /** The members whose database files have this data. */
  readonly servers: readonly Server[];
  /** The member that has the best file, or `HERE` for a backup. */
  readonly at: string;
  readonly path: string;
  readonly sizeBytes: number;
  /** It is a backup that has more log entries than the files which the members have of its cluster. */
  readonly isOutrunning?: boolean | undefined;
  /** The rows that clients have stored. */
  readonly rows: number | undefined;
  /** For a backup, the time at which it was taken. In ms since 1970. */
  readonly lastWriteMs: number | undefined;
};

/** Returns the ID of the side that consists of one member's file. */
export function memberSide({ key }: Situation, { name }: Server): string {
  return `${key}:${name}`;
}

/** Returns the sides with these IDs. Those without a usable file are left out, and so are repetitions. */
export function sidesOf(situation: Situation, ids: readonly string[]): Side[] {
  const sides = ids.flatMap(
    (id) => memberFile(situation, id) ?? singleBackup(situation, id) ?? bestOfCluster(situation, id, ids) ?? [],
  );
  return [...Map.groupBy(sides, ({ at, path }) => `${at}:${path}`).values()].flatMap(([side, ...repetitions]) => {
    if (side === undefined) return [];
    const isOutrunning = [side, ...repetitions].some((one) => one.isOutrunning === true);
    return { ...side, isOutrunning, rows: situation.options.comparedRows?.[side.id] ?? side.rows };
  });
}

/**
 * Returns the path of the furthest backup whose writes a side has lost in a rollback, if there is one. The members' files end before
 * such a backup. For a side that is a backup itself, one of the two began at a lower log index than the other had reached before.
 */
export function otherBranchOf({ key, options }: Situation, { kept, servers, path }: Side): string[] {
  const { recent = [] } = options.clusterBackups?.[key]?.find(({ clusterId }) => clusterId === kept.clusterId) ?? {};
  const own = recent.find((backup) => backup.path === path);
  const isLost = (backup: CatalogueEntry): boolean =>
    own === undefined
      ? servers.length > 0 && servers.every((server) => lastIndexOf(server) < (backup.index ?? 0))
      : beginsLower(own, backup) || beginsLower(backup, own);
  const [furthest] = recent.filter(isLost).toSorted((a, b) => (b.index ?? 0) - (a.index ?? 0));
  return furthest === undefined ? [] : [furthest.path];
}

/** Returns the sides of the stopped members whose files have more committed entries than the leader of their cluster. */
export function membersAhead(situation: Situation, { servers }: Side): string[] {
  const leader = servers.find((server) => hasLeader([server]));
  if (leader === undefined) return [];
  return servers
    .filter(({ state, committed }) => state === "stopped" && committed > lastIndexOf(leader))
    .map((server) => memberSide(situation, server));
}

function memberFile(situation: Situation, id: string): Side | undefined {
  const server = situation.servers.find((one) => memberSide(situation, one) === id && isUsable(one));
  // While a cluster commits, a running server may have its last entries only in its memory.
  if (server?.clusterId === undefined || (server.state === "answers" && situation.leader !== undefined))
    return undefined;
  return { ...onMembers([server]), id, kept: { clusterId: server.clusterId, source: server.name }, rows: undefined };
}

function singleBackup({ key, options }: Situation, path: string): Side | undefined {
  const read = options.backups?.find((backup) => backup.path === path);
  const continuity = options.continuity?.[key];
  const recent = (options.clusterBackups?.[key] ?? []).flatMap((summary) => summary.recent ?? []);
  const listed = [...recent, ...(continuity?.answer === "no" ? [continuity.backup] : [])].find(
    (one) => one.path === path,
  );
  const clusterId = read?.cid ?? listed?.clusterId;
  if (clusterId === undefined) return undefined;
  const file = { at: HERE, path, sizeBytes: 0, lastWriteMs: read?.takenMs ?? listed?.endMs };
  return { ...file, id: path, kept: { clusterId, backup: path, source: path }, servers: [], rows: undefined };
}

/** `others` are the IDs of all sides. A member whose file is a side of its own does not speak for its cluster. */
function bestOfCluster(situation: Situation, id: string, others: readonly string[]): Side | undefined {
  const { key, options, servers, lineage } = situation;
  if (id.startsWith(STANDALONE)) return undefined;
  const usable = (clustersOf(servers).get(id) ?? []).filter(
    (server) => isUsable(server) && !others.includes(memberSide(situation, server)),
  );
  if (usable.length > 0 && !isOutrun(situation, id, usable)) {
    const rows = options.clusters?.[key]?.[id]?.isOfBackup === true ? undefined : options.rows?.[key]?.[id];
    return { ...onMembers(usable), id, kept: { clusterId: id }, rows };
  }
  // A rebuilt cluster may have been lost before its first backup.
  const [saved] = lineage
    .upTo(id)
    .toReversed()
    .flatMap((each) => bestSavedFile(situation, each) ?? []);
  // A comparison with that file says nothing about the cluster's damaged files, so it must not run under the cluster's ID.
  const isDamaged = usable.length === 0 && clustersOf(servers).has(id);
  return (
    saved && {
      ...saved,
      id: isDamaged ? saved.path : id,
      isOutrunning: usable.length > 0,
      kept: { clusterId: id, ...(saved.at === HERE && { backup: saved.path }) },
    }
  );
}

/** Too few files for a quorum are rebuilt, and a rebuild prefers a saved file that has more log entries. */
function isOutrun({ key, options, prepared, lineage }: Situation, id: string, servers: readonly Server[]): boolean {
  const { recent = [] } = options.clusterBackups?.[key]?.find(({ clusterId }) => clusterId === id) ?? {};
  const read = savedFiles(key, options).filter(({ cid, problems }) => cid === id && problems.length === 0);
  const indexes = [
    ...recent.map(({ state, manifest }) => state?.index ?? manifest?.cluster?.index),
    ...read.map(({ index }) => index),
    ...prepared
      .map((file) => lineage.sourceOfUnused(file))
      .flatMap((origin) => (origin?.clusterId === id ? origin.index : [])),
  ];
  const lastIndex = Math.max(...servers.map(({ log }) => log.index));
  const isMinority = servers.length < majorityOf(Math.max(...servers.map(({ listed }) => listed.length)));
  return isMinority && indexes.some((index = 0) => index > lastIndex);
}

type SideFile = Pick<Side, "servers" | "at" | "path" | "sizeBytes" | "lastWriteMs">;

function onMembers(servers: readonly Server[]): SideFile {
  const [newest] = servers.toSorted((a, b) => Number(hasLeader([b])) - Number(hasLeader([a])) || newestFirst(a, b));
  const { path = "", sizeBytes = 0, lastWriteMs } = newest?.file ?? {};
  return { servers, at: newest?.name ?? "", path, sizeBytes, lastWriteMs };
}

type SavedFile = Pick<SourceFacts, "at" | "path" | "sizeBytes" | "takenMs" | "index"> & Pick<Side, "rows">;

function bestSavedFile(situation: Situation, id: string): (SideFile & Pick<Side, "rows">) | undefined {
  const { key, options, prepared, lineage } = situation;
  const read = [...savedFiles(key, options), ...prepared].filter(
    (file) => file.cid === id || (file.at !== HERE && lineage.sourceOfUnused(file)?.clusterId === id),
  );
  const isRuledOut = (path: string): boolean =>
    read.some((file) => file.path === path || file.passedOver?.some((text) => text.startsWith(path)));
  const intact = read
    .filter(({ problems }) => problems.length === 0)
    .map((file) => ({ ...file, rows: rowsIn(situation, file) }));
  const [backup] = [
    ...intact.filter(({ at }) => at === HERE),
    ...listedBackups(situation, id).filter(({ path }) => !isRuledOut(path)),
  ].sort((a, b) => b.takenMs - a.takenMs);
  // The members' clocks have dated their files, so those compete by their logs, as they do in a rebuild.
  const onMember = intact.filter(({ at }) => at !== HERE);
  const [log] = onMember
    .filter(({ cid }) => cid === id)
    .sort((a, b) => (b.term ?? 0) - (a.term ?? 0) || (b.index ?? 0) - (a.index ?? 0));
  const copies = onMember
    .filter(({ cid }) => cid !== id)
    .map((file) => ({ ...file, index: lineage.sourceOfUnused(file)?.index }));
  // The catalogue has no index for a cluster's latest backup if that is not among the recent ones.
  const [best] = [log, backup, ...copies]
    .filter((file) => file !== undefined)
    .sort((a, b) => (a.index === undefined || b.index === undefined ? b.takenMs - a.takenMs : b.index - a.index));
  if (best === undefined) return undefined;
  const { at, path, sizeBytes, takenMs, rows } = best;
  return { servers: [], at, path, sizeBytes, lastWriteMs: takenMs, rows };
}

function rowsIn({ key, servers, options }: Situation, { cid = "", at, rows }: SourceFacts): number | undefined {
  if (rows !== undefined) return clientRows(key, rows);
  // A cluster's rows are counted in only one of its files.
  const isOfOtherFile =
    at === HERE || clustersOf(servers).has(cid) || options.clusters?.[key]?.[cid]?.isOfBackup === true;
  return isOfOtherFile ? undefined : options.rows?.[key]?.[cid];
}

/** Returns a cluster's latest backups as the catalogue knows them. Only a full backup's manifest has row counts. */
function listedBackups({ key, options }: Situation, id: string): SavedFile[] {
  const summary = options.clusterBackups?.[key]?.find(({ clusterId }) => clusterId === id);
  if (summary === undefined) return [];
  const { recent = [], path, lastMs, clientRows: rows } = summary;
  const entries = recent.map(({ path, endMs, manifest, state }) => ({
    path,
    index: state?.index ?? manifest?.cluster?.index,
    takenMs: endMs,
    rows: manifest && clientRows(key, manifest.rows),
  }));
  const latest = entries.some((entry) => entry.path === path)
    ? []
    : [{ path, index: undefined, takenMs: lastMs, rows }];
  return [...entries, ...latest].map((entry) => ({ ...entry, at: HERE, sizeBytes: 0 }));
}

function isUsable({ file, flaw }: Server): boolean {
  return flaw === undefined && file?.format === "clustered";
}
