/** Collects what the records say about the site's cluster: saved state, the keeper's record, acceptances and plans. */
import type { DatabaseObservation, KnownCluster } from "@ovnha/cluster/core";
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import type { ClusterEvidence, DatabaseEvidence, OperatorDecision } from "@ovnha/cluster/internal";
import { type PlanRecord, type Succession, unfinishedRecords } from "../plan/record.ts";
import { acceptanceOf, presentClusters, siteRecordOf, workedAtMs } from "./identity-records.ts";

export type Records = {
  readonly saved: KnownCluster;
  /** The newest first. */
  readonly plans: readonly PlanRecord[];
  /** Those of the plans that have no claim; see `abandonedPlans`. */
  readonly abandoned: readonly PlanRecord[];
  /** The clusters that an operator has accepted. */
  readonly accepted: readonly string[];
};

/** Returns the evidence in the records of one database. It reads no database file and no backup. */
export function recordedEvidence(key: DatabaseKey, seen: DatabaseObservation, records: Records): DatabaseEvidence {
  const { saved, accepted } = records;
  const present = presentClusters(seen);
  // An acceptance withdraws the verdict of a plan that took the cluster for a wipe bootstrap.
  const plans = records.plans.filter(({ accidental = [] }) => !accidental.some((id) => accepted.includes(id)));
  const [lastPlan] = plans.flatMap((plan) => planDecision(plan, key, present, records) ?? []);
  const keeperId = siteRecordOf(seen)?.clusterId;
  const undos = [saved.clusterId, keeperId].map((id) =>
    present.includes(id ?? "") ? undefined : undoOf(id, key, plans),
  );
  const [, isKeeperOutdated] = undos;
  return {
    clusters: [
      ...known(saved),
      ...(isKeeperOutdated ? [] : keeperRecord(seen, accepted)),
      ...plans.flatMap((plan) => planFindings(plan, key)),
    ],
    rememberedId: saved.clusterId,
    decisions: [acceptance(seen), lastPlan, ...undos].filter((decision) => decision !== undefined),
  };
}

/**
 * Returns the undo of the plan that has created a cluster, as a decision for the former cluster. It counts only for those who have
 * followed that plan, such as a keeper that has seen its result. To all others it says nothing, because an undo can put a wipe
 * bootstrap back.
 */
function undoOf(id: string | undefined, key: DatabaseKey, plans: readonly PlanRecord[]): OperatorDecision | undefined {
  const plan = plans.find((one) => one.stage === "undone" && successionIn(one, key)?.to === id);
  const { from: [clusterId] = [], source } = (plan && successionIn(plan, key)) ?? {};
  if (plan === undefined || id === undefined || clusterId === undefined || source === undefined) return undefined;
  return { clusterId, atMs: plan.updatedMs ?? plan.atMs, replaces: [id] };
}

function known(cluster: KnownCluster): ClusterEvidence[] {
  const { clusterId, ancestors } = cluster;
  return clusterId === undefined ? [] : [{ clusterId, ancestors, lastMs: workedAtMs(cluster) }];
}

/** A keeper that first saw the site after a wipe knows the wrong cluster. So while the members have both, their files decide. */
function keeperRecord(seen: DatabaseObservation, accepted: readonly string[]): ClusterEvidence[] {
  const record = siteRecordOf(seen);
  if (record === undefined || record.others.some((id) => accepted.includes(id))) return [];
  if (presentClusters(seen).includes(record.clusterId)) return known(record);
  return [
    ...known(record).map((cluster) => ({ ...cluster, confirmedMs: cluster.lastMs })),
    ...record.others.map((clusterId) => ({ clusterId, isRejected: true })),
  ];
}

/** An acceptance ends when a keeper has seen its cluster replace a later one, as when an old disk returns. */
function acceptance(seen: DatabaseObservation): OperatorDecision | undefined {
  const record = acceptanceOf(seen);
  if (record === undefined || siteRecordOf(seen)?.others.includes(record.clusterId)) return undefined;
  return { clusterId: record.clusterId, atMs: record.acceptedMs, replaces: record.replaces };
}

/** What a plan has found holds at any stage: the wipe bootstraps, and for a recovery the cluster that it was continuing. */
function planFindings(plan: PlanRecord, key: DatabaseKey): ClusterEvidence[] {
  const succession = successionIn(plan, key);
  if (succession === undefined) return [];
  const { from, to, source } = succession;
  const rejected = from.filter((id) => plan.accidental?.includes(id));
  const isContinuing = plan.kind === "recovery" && plan.stage !== "undone";
  const original = { clusterId: source?.clusterId ?? to, lastMs: isContinuing ? source?.lastWriteMs : undefined };
  return [
    ...(isContinuing || rejected.length > 0 ? [original] : []),
    ...rejected.map((clusterId) => ({ clusterId, isRejected: true })),
  ];
}

/** Returns the cluster that a plan has chosen, if the plan has passed its commit point. */
function planDecision(
  plan: PlanRecord,
  key: DatabaseKey,
  present: readonly string[],
  { plans, abandoned }: Records,
): OperatorDecision | undefined {
  const succession = successionIn(plan, key);
  if (succession === undefined || plan.stage === "undone") return undefined;
  const { from, to, source } = succession;
  const decision = (clusterId: string): OperatorDecision => ({
    clusterId,
    atMs: plan.updatedMs ?? plan.atMs,
    replaces: from.filter((id) => id !== clusterId),
    isUnderWay: unfinishedRecords(plans).includes(plan),
  });
  // A record may have missed its last update, so new files in use also show that they were placed.
  if (source === undefined || ["placed", "done"].includes(plan.stage) || present.includes(to)) return decision(to);
  if (abandoned.includes(plan)) return undefined;
  // Until the new files are in place, the site's cluster is the one that still has files, or else that of the plan's source.
  const [former = ""] = from;
  return decision(present.includes(former) && !plan.accidental?.includes(former) ? former : (source.clusterId ?? to));
}

function successionIn({ successions }: PlanRecord, key: DatabaseKey): Succession | undefined {
  return successions.find(({ database }) => database === key);
}
