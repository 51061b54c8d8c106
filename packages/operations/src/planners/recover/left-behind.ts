/** Lists what an outcome leaves behind, and the data with which it continues. */
import type { CatalogueEntry } from "@ovnha/backup";
import { checkContinuity, type Continuity, type ServedData } from "@ovnha/backup/internal";
import { HERE } from "@ovnha/cluster/internal/core";
import { endsWorking, isSavedFile, type Outcome } from "../../steps/decision.ts";
import { clustersOf } from "../../survey/clusters.ts";
import { type Copies, type Copy, copyOf, lastWriteOn, sourceOf } from "../../survey/copies.ts";
import { lastIndexOf, type Server } from "../../survey/server.ts";
import { sidesOf } from "../../survey/sides.ts";
import { checkedLeader, type Situation } from "../../survey/situation.ts";
import type { LogComparison, UniqueRows } from "../../survey/survey.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { isAccepted } from "./repair.ts";
import { contendingFiles } from "./unused-files.ts";

/** `index`: the last log index that the plan keeps. */
type Source = Copies["source"] & { readonly index: number };

/** Returns the copies for an outcome. `northbound`: for Southbound, what the plan leaves behind of Northbound. */
export function copiesOf(
  situation: Diagnosis,
  outcome: Outcome,
  nowMs: number,
  northbound: Copies["northbound"],
): Copies {
  const { leader } = situation;
  const source = keptBy(situation, outcome, nowMs);
  const inFiles = filesLeftBehind(situation, outcome, source, nowMs);
  // A question about the site's data must show every side, so it looks at the same files as a plan that settles it.
  const settles = endsWorking({ outcome }) || outcome.questions.some(({ rivals }) => rivals !== undefined);
  const saved = settles
    ? [
        ...backupsLeftBehind(situation, outcome, source, nowMs),
        ...setAsideLeftBehind(situation, source, nowMs),
        ...preparedLeftBehind(situation, source, nowMs),
      ]
    : [];
  const others = saved.filter(({ clusterId }) => !inFiles.some((copy) => copy.clusterId === clusterId));
  const later = inFiles.flatMap((copy) => backupBeyondFiles(situation, source, copy, nowMs));
  const leftBehind = [...inFiles, ...later, ...others].map((copy) =>
    isAccepted(situation, flagFor(situation, copy), copy.clusterId) ? { ...copy, isLossAccepted: true } : copy,
  );
  return { source, sourceHasLeader: leader !== undefined, northbound, leftBehind };
}

/** The files of the site's own cluster are compared entry by entry in `guardNewerFile`. */
function filesLeftBehind(situation: Situation, outcome: Outcome, source: Source, nowMs: number): Copy[] {
  const replaced = [
    ...("discard" in outcome ? outcome.discard.servers : []),
    ...(outcome.kind === "rebuild" ? outcome.members : []),
  ];
  return [...clustersOf([...new Set(replaced)])].flatMap(([id, servers]) => {
    // Their log indexes prove that a rebuild has carried them over.
    if ("discard" in outcome && servers.every((server) => outcome.discard.superseded.includes(server))) return [];
    const copy = copyOf(situation, source.clusterId, id, servers, nowMs);
    if (id !== source.clusterId) return copy;
    const isAhead = id !== situation.clusterId && servers.some(({ committed }) => committed > source.index);
    return isAhead ? { ...copy, isDisputed: true } : [];
  });
}

/** A discarded cluster's files stand for its backups too, unless it was rolled back, and a backup has more log entries. */
function backupBeyondFiles(situation: Situation, source: Source, { clusterId, servers }: Copy, nowMs: number): Copy[] {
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
function backupsLeftBehind(situation: Diagnosis, { kind }: Outcome, source: Source, nowMs: number): Copy[] {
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
    return { ...copyOf(situation, source.clusterId, clusterId, [], nowMs), isDisputed };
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

/** A Northbound that the choice could not eliminate may have left nothing but the files that a plan has set aside. */
function setAsideLeftBehind(situation: Situation, source: Source, nowMs: number): Copy[] {
  const { key, alternatives, servers: members, options } = situation;
  const absent = alternatives.filter((id) => !clustersOf(members).has(id));
  if (key !== "nb" || absent.length === 0) return [];
  const setAside = (options.setAside ?? []).flatMap(({ database, cid }) => (database === key ? (cid ?? []) : []));
  return sidesOf(situation, [...absent, ...setAside.filter((id) => id !== source.clusterId)])
    .filter(({ servers, at, rows }) => servers.length === 0 && at !== HERE && rows !== 0)
    .map(({ kept, path }) => ({
      ...copyOf(situation, source.clusterId, kept.clusterId, [], nowMs),
      path,
      isDisputed: true,
    }));
}

/**
 * No client has used such a file, so it counts as of the time of its plan. It is dispensable if the source has all its rows, if the
 * source is on its line and was written later, or after a later decision.
 */
function preparedLeftBehind(situation: Situation, source: Source, nowMs: number): Copy[] {
  const files = situation.key === "nb" ? contendingFiles(situation) : [];
  return files.flatMap(({ cid = "", path }) => {
    if (cid === source.clusterId) return [];
    const copy = copyOf(situation, source.clusterId, cid, [], nowMs);
    const plan = situation.abandoned.find(({ successions }) => successions.some(({ to }) => to === cid));
    const lastWriteMs = copy.ownRows === 0 ? Number.NEGATIVE_INFINITY : plan?.atMs;
    // A cluster that lacks the entries of its own earlier file was rolled back, however recent its writes are.
    const origin = situation.lineage.originOf(cid)?.source;
    const isAhead = origin?.clusterId === source.clusterId && (origin.index ?? 0) > source.index;
    const isDisputed = isAhead && (lastWriteMs ?? Number.POSITIVE_INFINITY) > (source.decidedMs ?? 0);
    return { ...copy, path, lastWriteMs, beganWithRows: true, isDisputed };
  });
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

/** Returns the code with which the operator accepts the loss of a copy. */
export function flagFor({ clusterId: own }: Situation, { clusterId, servers }: Copy): "SECOND_CLUSTER" | "NEWER_FILE" {
  return servers.length > 0 && clusterId !== own ? "SECOND_CLUSTER" : "NEWER_FILE";
}

function keptBy(situation: Situation, outcome: Outcome, nowMs: number): Source {
  const { servers, clusterId: own = "" } = situation;
  const chosen = outcome.kind === "rebuild" ? outcome.source : undefined;
  const file = chosen !== undefined && isSavedFile(chosen) ? chosen : undefined;
  const clusterId = file?.cid ?? (chosen as Server | undefined)?.clusterId ?? own;
  const holders = chosen === undefined ? (clustersOf(servers).get(own) ?? []) : [chosen as Server];
  const [source, family] = [sourceOf(situation, clusterId, nowMs), sourceOf(situation, own, nowMs)];
  return {
    clusterId,
    members: source.members,
    firstMs: source.firstMs,
    decidedMs: family.decidedMs,
    confirmedMs: family.confirmedMs,
    index: file === undefined ? Math.max(0, ...holders.map(lastIndexOf)) : (file.index ?? 0),
    lastWriteMs: file === undefined ? (lastWriteOn(holders) ?? source.lastWriteMs) : file.takenMs,
    size: source.size ?? family.size,
  };
}
