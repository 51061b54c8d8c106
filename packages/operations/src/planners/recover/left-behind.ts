/** Lists what an outcome leaves behind, and the data with which it continues. */
import { checkContinuity } from "@ovnha/backup/internal";
import { isSavedFile, type Outcome } from "../../steps/decision.ts";
import { clientRows } from "../../survey/client-rows.ts";
import { clustersOf } from "../../survey/clusters.ts";
import { type Copies, type Copy, copyOf, lastWriteOn, sizeOfData } from "../../survey/copies.ts";
import { rollbackOf } from "../../survey/lost-entries.ts";
import { lastIndexOf, type Server } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import type { Diagnosis } from "./diagnosis.ts";

/** `index`: the last log index that the plan keeps. */
type Source = Copies["source"] & { readonly index: number };

/** Returns the copies for an outcome. `northbound`: for Southbound, what the plan leaves behind of Northbound. */
export function copiesOf(
  situation: Diagnosis,
  outcome: Outcome,
  nowMs: number,
  northbound: Copies["northbound"],
): Copies {
  const { options, leader } = situation;
  const source = sourceOf(situation, outcome);
  const inFiles = filesLeftBehind(situation, outcome, source, nowMs);
  const inBackups = backupsLeftBehind(situation, outcome, source, nowMs).filter(
    ({ clusterId }) => !inFiles.some((copy) => copy.clusterId === clusterId),
  );
  const leftBehind = [...inFiles, ...inBackups].map((copy) =>
    options.accept?.includes(flagFor(situation, copy)) ? { ...copy, isLossAccepted: true } : copy,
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
    const copy = copyOf(situation, source.clusterId, id, servers, nowMs);
    if (id !== source.clusterId) return copy;
    const isAhead = id !== situation.clusterId && servers.some(({ committed }) => committed > source.index);
    return isAhead ? { ...copy, isDisputed: true } : [];
  });
}

/**
 * Every plan that keeps the site in service passes over the backups of clusters that the choice could not rule out, and the later
 * backups of wipe bootstraps. A rebuild passes over all later backups.
 */
function backupsLeftBehind(situation: Diagnosis, { kind }: Outcome, source: Source, nowMs: number): Copy[] {
  const { key, options, servers, alternatives, bootstraps, lineage, clusterId: own = "" } = situation;
  if (kind !== "healthy" && kind !== "repair" && kind !== "rebuild") return [];
  const all = options.clusterBackups?.[key] ?? [];
  const { lastWriteMs = Number.POSITIVE_INFINITY } = source;
  // A quiet cluster has no recent write, but its backups and the operator's decisions also show that it has been the site's.
  const keptMs = Math.max(
    lastWriteMs,
    decidedMs(situation),
    all.find((one) => one.clusterId === own)?.confirmedMs ?? 0,
  );
  const copies = all.flatMap(({ clusterId, lastMs, isRejected }) => {
    if (clusterId === source.clusterId || lineage.wasUndone(clusterId)) return [];
    const isAbsent = !clustersOf(servers).has(clusterId);
    const isAlternative = isAbsent && alternatives.includes(clusterId);
    const isLater =
      kind === "rebuild"
        ? lastMs > lastWriteMs
        : isAbsent && (isRejected === true || bootstraps.includes(clusterId)) && lastMs > keptMs;
    return isAlternative || isLater
      ? { ...copyOf(situation, source.clusterId, clusterId, [], nowMs), isDisputed: isAlternative }
      : [];
  });
  return [...copies, ...backupAheadOfSource(situation, kind === "rebuild", source, nowMs)];
}

function decidedMs({ key, database, clusterId, options: { history, hosts } }: Situation): number {
  const plans = (hosts?.records ?? []).filter(
    ({ stage, successions }) =>
      stage === "done" && successions.some((one) => one.database === key && one.to === clusterId),
  );
  return Math.max(history?.databases[database]?.acceptedMs ?? 0, ...plans.map(({ atMs }) => atMs));
}

/**
 * Returns the backup whose data the source does not continue. If saved state or a member's file shows the loss, it has its own question.
 * A rebuild takes the furthest backup that is intact, so there only one that the cluster has since abandoned is left behind.
 */
function backupAheadOfSource(situation: Diagnosis, isRebuild: boolean, source: Source, nowMs: number): Copy[] {
  const { key, database, options, lostRows } = situation;
  if (lostRows.length > 0 || rollbackOf(situation) !== undefined) return [];
  const { clusterId } = source;
  const { acceptedMs } = options.history?.databases[database] ?? {};
  const ofServer = isRebuild ? undefined : options.continuity?.[key];
  const ofFiles = checkContinuity({
    served: { database, clusterId, atMs: nowMs, index: isRebuild ? undefined : source.index },
    backups: options.clusterBackups?.[key]?.find((one) => one.clusterId === clusterId)?.recent ?? [],
    acceptance: acceptedMs === undefined ? undefined : { atMs: acceptedMs },
  });
  const continuity = ofServer?.answer === "no" ? ofServer : ofFiles;
  if (continuity.answer !== "no") return [];
  const { path, endMs: lastWriteMs, manifest } = continuity.backup;
  // Whatever the counts say, the backup has data that the source lacks.
  const rows = (manifest && clientRows(key, manifest.rows)) || undefined;
  const copy = copyOf(situation, clusterId, clusterId, [], nowMs);
  return [{ ...copy, path, lastWriteMs, clientRows: rows, isDisputed: true, isLossAccepted: false }];
}

/** Returns the code with which the operator accepts the loss of a copy. */
export function flagFor({ clusterId: own }: Situation, { clusterId, servers }: Copy): "SECOND_CLUSTER" | "NEWER_FILE" {
  return servers.length > 0 && clusterId !== own ? "SECOND_CLUSTER" : "NEWER_FILE";
}

function sourceOf(situation: Situation, outcome: Outcome): Source {
  const { servers, clusterId: own = "" } = situation;
  const chosen = outcome.kind === "rebuild" ? outcome.source : undefined;
  const file = chosen !== undefined && isSavedFile(chosen) ? chosen : undefined;
  const clusterId = file?.cid ?? (chosen as Server | undefined)?.clusterId ?? own;
  const holders = chosen === undefined ? (clustersOf(servers).get(own) ?? []) : [chosen as Server];
  return {
    clusterId,
    index: file === undefined ? Math.max(0, ...holders.map(lastIndexOf)) : (file.index ?? 0),
    lastWriteMs: file === undefined ? lastWriteOn(holders) : file.takenMs,
    size: sizeOfData(situation, clusterId) ?? sizeOfData(situation, own),
  };
}
