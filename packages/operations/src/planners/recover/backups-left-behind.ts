/** Lists the backups whose data an outcome does not continue. */
import type { CatalogueEntry } from "@ovnha/backup";
import { beginsLower, checkContinuity, type Continuity, type ServedData } from "@ovnha/backup/internal";
import type { Outcome } from "../../steps/decision.ts";
import { clustersOf } from "../../survey/clusters.ts";
import { type Copy, copyOf, type KeptSource } from "../../survey/copies.ts";
import { lastIndexOf } from "../../survey/server.ts";
import { checkedLeader, type Situation } from "../../survey/situation.ts";
import type { LogComparison, UniqueRows } from "../../survey/survey.ts";
import type { Diagnosis } from "./diagnosis.ts";

/** A discarded cluster's files stand for its backups too, unless it was rolled back, and a backup has more log entries. */
export function backupBeyondFiles(
  situation: Situation,
  source: KeptSource,
  { clusterId, servers }: Copy,
  nowMs: number,
): Copy[] {
  const { key, options } = situation;
  const backups = options.clusterBackups?.[key]?.find((one) => one.clusterId === clusterId);
  const lastIndex = Math.max(...servers.map(lastIndexOf));
  const furthest = backups?.recent?.find(({ index, state }) => (state?.index ?? index ?? 0) > lastIndex);
  if (key !== "nb" || backups === undefined || furthest === undefined) return [];
  const { clientRows, isRejected } = backups;
  const counts = { clientRows, size: clientRows ?? (isRejected === true ? 0 : undefined) };
  const ownRows = options.uniqueRows?.[furthest.path]?.[source.clusterId]?.count;
  const copy = copyOf(situation, source.clusterId, clusterId, [], nowMs);
  return [{ ...copy, ...counts, ownRows, path: furthest.path, isAheadOfCluster: true }];
}

/** Every plan that settles the site's data passes over the backups of all other clusters, whatever the choice has made of them. */
export function backupsLeftBehind(situation: Diagnosis, { kind }: Outcome, source: KeptSource, nowMs: number): Copy[] {
  const { key, options, servers, alternatives, lineage } = situation;
  const present = clustersOf(servers);
  const origin = present.has(source.clusterId) ? undefined : lineage.originOf(source.clusterId)?.source;
  const others = (options.clusterBackups?.[key] ?? []).flatMap(({ clusterId, recent = [] }) => {
    if (clusterId === source.clusterId || lineage.wasUndone(clusterId)) return [];
    // The source is a file that a plan has prepared from this cluster, and it has all log entries of these backups.
    const isCovered = recent.length > 0 && recent.every((backup) => lastIndexIn(backup) <= (origin?.index ?? 0));
    if (clusterId === origin?.clusterId && clusterId === situation.clusterId && isCovered) return [];
    // A cluster that stays on its members is not left behind yet.
    if (kind !== "rebuild" && present.has(clusterId)) return [];
    const isDisputed = alternatives.includes(clusterId) && !present.has(clusterId);
    const copy = { ...copyOf(situation, source.clusterId, clusterId, [], nowMs), isDisputed };
    return [copy, ...lostBranchOf(situation, source, copy, recent)];
  });
  // A rebuild takes the furthest backup that is intact, so it leaves behind only one that the cluster has since abandoned.
  const index = kind === "rebuild" || !present.has(source.clusterId) ? undefined : source.index;
  // While it is open which cluster is the site's, each of them may have been rolled back.
  const rivals = kind === "undecided" ? [...present].filter(([id]) => id !== source.clusterId) : [];
  return [
    ...others,
    ...backupAhead(situation, source.clusterId, index, nowMs),
    ...rivals.flatMap(([id, own]) => backupAhead(situation, id, Math.max(...own.map(lastIndexOf)), nowMs)),
  ];
}

/** A cluster's last backup does not stand for one from before a rollback, and neither does data that continues that cluster. */
function lostBranchOf(
  { key, options }: Situation,
  source: KeptSource,
  copy: Copy,
  recent: readonly CatalogueEntry[],
): Copy[] {
  const lost = recent.find((backup) => recent.some((later) => hasLostWritesOf(later, backup)));
  if (key !== "nb" || lost === undefined) return [];
  const unknown = { clientRows: undefined, size: undefined, isOnSourceLine: false };
  const ownRows = options.uniqueRows?.[lost.path]?.[source.clusterId]?.count;
  const isDisputed = ownRows !== 0 && lost.endMs > (source.decidedMs ?? 0);
  return [
    { ...copy, ...unknown, ownRows, isDisputed, path: lost.path, lastWriteMs: lost.endMs, isAheadOfCluster: true },
  ];
}

function hasLostWritesOf(later: CatalogueEntry, backup: CatalogueEntry): boolean {
  const { loss } = later.manifest ?? later.state ?? {};
  return beginsLower(later, backup) || (loss?.kind === "rolled-back" && loss.sinceMs === backup.endMs);
}

/** Returns the backup whose data a cluster does not continue. `index` is the end of its log, if that counts. */
function backupAhead(situation: Diagnosis, clusterId: string, index: number | undefined, nowMs: number): Copy[] {
  const { key, database, options, acceptance } = situation;
  const saved = options.history?.databases[database];
  const acceptedMs = saved?.clusterId === clusterId ? saved.acceptedMs : undefined;
  const acceptedIndex = acceptance?.acceptedMs === acceptedMs ? acceptance?.index : undefined;
  const isChecked = index !== undefined && checkedLeader(situation)?.clusterId === clusterId;
  const ofServer = isChecked ? options.continuity?.[key] : undefined;
  const { recent = [] } = options.clusterBackups?.[key]?.find((one) => one.clusterId === clusterId) ?? {};
  const check = (log: Pick<ServedData, "index" | "history">, backups: readonly CatalogueEntry[]): Continuity =>
    checkContinuity({
      served: { database, clusterId, atMs: nowMs, ...log },
      backups,
      acceptance: acceptedMs === undefined ? undefined : { atMs: acceptedMs, index: acceptedIndex },
    });
  const log = options.logs?.[key];
  const passed = log?.clusterId === clusterId ? passedBackups(log, recent, options.uniqueRows) : [];
  const answers = [ofServer, check({ index }, recent), log && check(log, passed)];
  const continuity = answers.find((one) => one?.answer === "no");
  if (continuity?.answer !== "no") return [];
  const { path, endMs: lastWriteMs } = continuity.backup;
  const copy = { ...copyOf(situation, clusterId, clusterId, [], nowMs), path, lastWriteMs, clientRows: undefined };
  return [{ ...copy, isDisputed: true, isAheadOfCluster: true, isLossAccepted: false }];
}

/** Returns the backups about which a member's log can speak. That log may well end before the others do. */
function passedBackups(
  log: LogComparison,
  recent: readonly CatalogueEntry[],
  uniqueRows: UniqueRows = {},
): CatalogueEntry[] {
  const snapshotIndex = log.index + 1 - (log.history?.length ?? 0);
  // A continuous backup misses transactions that cancel each other out, and a compaction may have ended with one of those.
  const isExplained = ({ path, state }: CatalogueEntry): boolean =>
    state !== undefined && snapshotIndex > (state.snapshotIndex ?? 0) && uniqueRows[path]?.[log.clusterId]?.count === 0;
  return recent
    .map((backup) => ({ ...backup, index: backup.state?.index ?? backup.manifest?.cluster?.index }))
    .filter((backup) => lastIndexIn(backup) <= log.index && !isExplained(backup));
}

/** Returns the highest log index that a backup may have, or NaN if that is not known. */
function lastIndexIn({ index, manifest }: CatalogueEntry): number {
  return index === undefined ? Number.NaN : (manifest?.cluster?.indexMax ?? index);
}
