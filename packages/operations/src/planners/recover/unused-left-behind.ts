/** Lists the files that earlier plans have left on the members, and whose data an outcome does not continue. */
import { HERE } from "@ovnha/cluster/internal/core";
import { isSavedFile, type Outcome } from "../../steps/decision.ts";
import { clustersOf } from "../../survey/clusters.ts";
import { type Copy, copyOf, type KeptSource } from "../../survey/copies.ts";
import { sidesOf } from "../../survey/sides.ts";
import { preparedAhead, type Situation } from "../../survey/situation.ts";
import { contendingFiles } from "./unused-files.ts";

/** Only Northbound's files count, because ovn-northd and the chassis fill Southbound again. */
export function unusedLeftBehind(situation: Situation, outcome: Outcome, source: KeptSource, nowMs: number): Copy[] {
  if (situation.key !== "nb") return [];
  return [
    ...setAsideLeftBehind(situation, source, nowMs),
    ...refillsLeftBehind(situation, outcome, source, nowMs),
    ...preparedLeftBehind(situation, source, nowMs),
  ];
}

/** A Northbound that the choice could not eliminate may have left nothing but the files that a plan has set aside. */
function setAsideLeftBehind(situation: Situation, source: KeptSource, nowMs: number): Copy[] {
  const { key, alternatives, servers: members, options } = situation;
  const absent = alternatives.filter((id) => !clustersOf(members).has(id));
  if (absent.length === 0) return [];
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
 * A finished plan has discarded these wipe bootstraps in favour of the members' data. If only an older backup of that data is left,
 * a controller's refill in their set-aside files can be the last copy of the later rows.
 */
function refillsLeftBehind(situation: Situation, outcome: Outcome, source: KeptSource, nowMs: number): Copy[] {
  const { options } = situation;
  if (outcome.kind !== "rebuild" || !isSavedFile(outcome.source) || outcome.source.at !== HERE) return [];
  const discarded = (options.hosts?.records ?? [])
    .filter(({ stage, atMs }) => stage === "done" && atMs > (source.lastWriteMs ?? 0))
    .flatMap(({ accidental = [] }) => accidental);
  return sidesOf(situation, discarded)
    .filter(({ servers, at, rows }) => servers.length === 0 && at !== HERE && rows !== 0)
    .map(({ id, path }) => ({
      ...copyOf(situation, source.clusterId, id, [], nowMs),
      path,
      isDisputed: true,
      isLossAccepted: false,
    }))
    .filter(({ ownRows }) => ownRows !== 0);
}

/**
 * No client has used such a file, so it counts as of the time of its plan. It is dispensable if the source has all its rows, if the
 * source is on its line and was written later, or after a later decision.
 */
function preparedLeftBehind(situation: Situation, source: KeptSource, nowMs: number): Copy[] {
  return contendingFiles(situation).flatMap(({ cid = "", path }) => {
    if (cid === source.clusterId) return [];
    const copy = copyOf(situation, source.clusterId, cid, [], nowMs);
    const plan = situation.abandoned.find(({ successions }) => successions.some(({ to }) => to === cid));
    const lastWriteMs = copy.ownRows === 0 ? Number.NEGATIVE_INFINITY : plan?.atMs;
    // A cluster that lacks the entries of its own earlier file was rolled back, however recent its writes are.
    const origin = situation.lineage.originOf(cid)?.source;
    const isAhead =
      origin?.clusterId === source.clusterId &&
      ((origin.index ?? 0) > source.index || preparedAhead(situation).includes(cid));
    const isDisputed = isAhead && (lastWriteMs ?? Number.POSITIVE_INFINITY) > (source.decidedMs ?? 0);
    return { ...copy, path, lastWriteMs, beganWithRows: true, isPrepared: true, isDisputed };
  });
}
