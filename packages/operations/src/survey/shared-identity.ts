/** Updates a machine's saved state from the records on the members, so that all machines agree on the site's own cluster. */
import type { DatabaseObservation, History, KnownCluster, Observation } from "@ovnha/cluster/core";
import {
  DATABASE_KEYS,
  DATABASE_NAMES,
  type DatabaseKey,
  diskOf,
  EMPTY_DATABASE,
  serverRowOf,
} from "@ovnha/cluster/internal/core";
import { type ClusterEvidence, chooseSiteData } from "@ovnha/cluster/internal";
import type { PlanRecord } from "../plan/record.ts";
import {
  acceptanceOf,
  clusterIdOf,
  isReplacedByStandalone,
  presentClusters,
  siteRecordOf,
} from "./identity-records.ts";
import { Lineage } from "./lineage.ts";
import { type Records, recordedEvidence } from "./recorded-evidence.ts";

const ANCESTORS_MAX = 10;

/**
 * Returns the history updated with the keeper's record, the operator's acceptance and the rebuilds in `plans`.
 * `accepted`: the clusters that an operator has accepted on this machine. A keeper's record does not override those.
 */
export function withSharedIdentity(
  history: History,
  observation: Observation,
  plans: readonly PlanRecord[] = [],
  accepted: readonly string[] = [],
): History {
  const databases = { ...history.databases };
  // Without a survey of the hosts, only a plan's stage can show that it has passed its commit point.
  const abandoned = plans.filter(({ stage }) => stage !== "placed" && stage !== "done");
  for (const key of DATABASE_KEYS) {
    const seen = observation.databases.find(({ database }) => database === DATABASE_NAMES[key]);
    if (seen === undefined) continue;
    const saved = databases[seen.database] ?? EMPTY_DATABASE;
    if (isReplacedByStandalone(saved, seen)) {
      if (saved.clusterId !== undefined) databases[seen.database] = EMPTY_DATABASE;
      continue;
    }
    const recorded = recordedCluster(key, seen, { saved, plans, abandoned, accepted }, observation.endedMs);
    const known = afterAcceptance(recorded, seen);
    if (known === saved) continue;
    databases[seen.database] = { ...(known.clusterId === saved.clusterId ? saved : EMPTY_DATABASE), ...known };
  }
  return { ...history, databases };
}

/** Returns the chosen cluster if a record names it, and otherwise the saved state. Any other cluster is for `track` to learn. */
function recordedCluster(key: DatabaseKey, seen: DatabaseObservation, records: Records, nowMs: number): KnownCluster {
  const { saved, plans } = records;
  const evidence = recordedEvidence(key, seen, records);
  const clusters = [...evidence.clusters, ...observedClusters(seen)];
  const { clusterId, rule } = chooseSiteData({ [key]: { ...evidence, clusters } }, nowMs)[key];
  if (clusterId === undefined || clusterId === saved.clusterId) return saved;

  const siteRecord = siteRecordOf(seen);
  if (siteRecord?.clusterId === clusterId)
    return { clusterId, ancestors: siteRecord.ancestors, content: siteRecord.content };
  const isDecided = evidence.decisions?.some((decision) => decision.clusterId === clusterId) === true;
  if (!isDecided || (rule === "question" && saved.clusterId === undefined)) return saved;
  const lineage = new Lineage(plans, key, saved.clusterId === undefined ? siteRecord : saved);
  const ancestors = lineage.ancestorsOf(clusterId).slice(-ANCESTORS_MAX);
  return { clusterId, ...(ancestors.length > 0 && { ancestors }) };
}

/** Returns what an observation alone shows about the clusters on the members. */
export function observedClusters(seen: DatabaseObservation): ClusterEvidence[] {
  return presentClusters(seen).flatMap((clusterId) =>
    seen.members
      .filter((member) => clusterIdOf(member) === clusterId)
      .map((member) => ({
        clusterId,
        members: [member.member],
        lastMs: diskOf(member)?.file?.lastWriteMs,
        hasLeader: serverRowOf(member)?.leader,
      })),
  );
}

/** An acceptance also covers lost rows and a truncated log. Each is applied once, so that it never hides a later loss. */
function afterAcceptance(known: KnownCluster, seen: DatabaseObservation): KnownCluster {
  const acceptance = acceptanceOf(seen);
  if (acceptance === undefined) return known;
  const { clusterId, acceptedMs, content, committed } = acceptance;
  if (clusterId !== known.clusterId || acceptedMs <= (known.acceptedMs ?? 0)) return known;
  const hasShrunk =
    (content?.cells ?? 0) < (known.content?.cells ?? 0) ||
    (content?.networkRows ?? 0) < (known.content?.networkRows ?? 0);
  return { ...known, acceptedMs, committed, content: hasShrunk ? content : known.content };
}
