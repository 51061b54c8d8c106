/** Lists what an outcome leaves behind, and the data with which it continues. */
import { isSavedFile, type Outcome } from "../../steps/decision.ts";
import { clustersOf } from "../../survey/clusters.ts";
import { type Copies, type Copy, copyOf, lastWriteOn, sizeOfData } from "../../survey/copies.ts";
import { isAheadOfLog } from "../../survey/rollback.ts";
import { lastIndexOf, type Server } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import type { Diagnosis } from "./diagnosis.ts";

/** Returns the copies for an outcome. `isNorthboundWiped`: the plan also leaves another Northbound behind. */
export function copiesOf(situation: Diagnosis, outcome: Outcome, nowMs: number, isNorthboundWiped: boolean): Copies {
  const { key, options, leader } = situation;
  const source = sourceOf(situation, outcome);
  const replaced = [
    ...("discard" in outcome ? outcome.discard.servers : []),
    ...(outcome.kind === "rebuild" ? outcome.members : []),
  ];
  const inFiles = [...clustersOf([...new Set(replaced)])]
    .filter(([id]) => id !== source.clusterId)
    .map(([id, servers]) => copyOf(situation, source.clusterId, id, servers, nowMs));
  const inBackups = backupsLeftBehind(situation, outcome, source, nowMs).filter(
    ({ clusterId }) => !inFiles.some((copy) => copy.clusterId === clusterId),
  );
  const leftBehind = [...inFiles, ...inBackups].map((copy) =>
    options.accept?.includes(flagFor(situation, copy)) ? { ...copy, isLossAccepted: true } : copy,
  );
  const sourceHasLeader = leader !== undefined;
  const ignoresSize = key === "sb" && (sourceHasLeader || isNorthboundWiped);
  return { source, sourceHasLeader, ignoresSize, leftBehind };
}

/** A plan that keeps the site in service passes over the backups of the choice's rivals. A rebuild also passes over all later ones. */
function backupsLeftBehind(situation: Diagnosis, { kind }: Outcome, source: Copies["source"], nowMs: number): Copy[] {
  const { key, options, servers, rivals = [] } = situation;
  if (kind !== "healthy" && kind !== "repair" && kind !== "rebuild") return [];
  const copies = (options.clusterBackups?.[key] ?? []).flatMap(({ clusterId, lastMs }) => {
    const isRival = rivals.includes(clusterId) && !clustersOf(servers).has(clusterId);
    const isLater = kind === "rebuild" && lastMs > (source.lastWriteMs ?? Number.POSITIVE_INFINITY);
    if (clusterId === source.clusterId || !(isRival || isLater)) return [];
    return { ...copyOf(situation, source.clusterId, clusterId, [], nowMs), isDisputed: isRival };
  });
  return kind === "rebuild" ? copies : [...copies, ...backupAheadOfLog(situation, nowMs)];
}

/** Returns the backup that shows a rollback. A machine that has seen the loss itself reports it with more detail. */
function backupAheadOfLog(situation: Diagnosis, nowMs: number): Copy[] {
  const { key, database, clusterId = "", servers, options, lostRows } = situation;
  const backups = options.clusterBackups?.[key]?.find((one) => one.clusterId === clusterId);
  const logIndex = Math.max(0, ...(clustersOf(servers).get(clusterId) ?? []).map(lastIndexOf));
  const { furthest } = backups ?? {};
  if (furthest === undefined || lostRows.length > 0) return [];
  if (!isAheadOfLog(furthest, logIndex, options.history?.databases[database]?.acceptedMs)) return [];
  const { path, endMs: lastWriteMs } = furthest;
  const clientRows = path === backups?.path ? backups.clientRows : undefined;
  const copy = copyOf(situation, clusterId, clusterId, [], nowMs);
  return [{ ...copy, path, lastWriteMs, clientRows, isDisputed: true, isLossAccepted: false }];
}

/** Returns the code with which the operator accepts the loss of a copy. */
export function flagFor({ clusterId: own }: Situation, { clusterId, servers }: Copy): "SECOND_CLUSTER" | "NEWER_FILE" {
  return servers.length > 0 && clusterId !== own ? "SECOND_CLUSTER" : "NEWER_FILE";
}

function sourceOf(situation: Situation, outcome: Outcome): Copies["source"] {
  const { servers, clusterId: own = "" } = situation;
  const chosen = outcome.kind === "rebuild" ? outcome.source : undefined;
  const file = chosen !== undefined && isSavedFile(chosen) ? chosen : undefined;
  const clusterId = file?.cid ?? (chosen as Server | undefined)?.clusterId ?? own;
  const holders = chosen === undefined ? (clustersOf(servers).get(own) ?? []) : [chosen as Server];
  return {
    clusterId,
    lastWriteMs: file === undefined ? lastWriteOn(holders) : file.takenMs,
    size: sizeOfData(situation, clusterId) ?? sizeOfData(situation, own),
  };
}
