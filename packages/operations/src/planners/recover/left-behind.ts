/** Lists what an outcome leaves behind, and the data with which it continues. */
import { endsWorking, isSavedFile, type Outcome } from "../../steps/decision.ts";
import { clustersOf } from "../../survey/clusters.ts";
import { type Copies, type Copy, copyOf, type KeptSource, lastWriteOn, sourceOf } from "../../survey/copies.ts";
import { isSameAddress, lastIndexOf, type Server } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import { backupBeyondFiles, backupsLeftBehind } from "./backups-left-behind.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { isAccepted } from "./repair.ts";
import { unusedLeftBehind } from "./unused-left-behind.ts";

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
    ? [...backupsLeftBehind(situation, outcome, source, nowMs), ...unusedLeftBehind(situation, outcome, source, nowMs)]
    : [];
  const others = saved.filter(({ clusterId }) => !inFiles.some((copy) => copy.clusterId === clusterId));
  const later = inFiles.flatMap((copy) => backupBeyondFiles(situation, source, copy, nowMs));
  const leftBehind = [...inFiles, ...later, ...others].map((copy) =>
    isAccepted(situation, flagFor(situation, copy), copy.clusterId) ? { ...copy, isLossAccepted: true } : copy,
  );
  return { source, sourceHasLeader: leader !== undefined, northbound, leftBehind };
}

/** The files of the site's own cluster are compared entry by entry in `guardNewerFile`. */
function filesLeftBehind(situation: Situation, outcome: Outcome, source: KeptSource, nowMs: number): Copy[] {
  const replaced = [
    ...("discard" in outcome ? outcome.discard.servers : []),
    ...(outcome.kind === "rebuild" ? [...outcome.members, ...formerMembers(situation)] : []),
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

/**
 * Returns the members with a file of another cluster that lists more of the site's members. It may have the site's data even if the
 * rebuild leaves it in place, as it does if the file also lists a host that was replaced.
 */
function formerMembers({ servers, clusterId }: Situation): Server[] {
  const listsMember = (server: Server, other: Server): boolean =>
    other !== server && server.listed.some(({ address }) => isSameAddress(address, other.address));
  return servers.filter(
    (server) => server.clusterId !== clusterId && servers.some((other) => listsMember(server, other)),
  );
}

/** Returns the code with which the operator accepts the loss of a copy. */
export function flagFor({ clusterId: own }: Situation, { clusterId, servers }: Copy): "SECOND_CLUSTER" | "NEWER_FILE" {
  return servers.length > 0 && clusterId !== own ? "SECOND_CLUSTER" : "NEWER_FILE";
}

function keptBy(situation: Situation, outcome: Outcome, nowMs: number): KeptSource {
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
    wasSeenServing: source.wasSeenServing,
    decidedMs: family.decidedMs,
    confirmedMs: family.confirmedMs,
    index: file === undefined ? Math.max(0, ...holders.map(lastIndexOf)) : (file.index ?? 0),
    lastWriteMs: file === undefined ? (lastWriteOn(holders) ?? source.lastWriteMs) : file.takenMs,
    size: source.size ?? family.size,
  };
}
