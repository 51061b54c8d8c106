/** Asks `chooseSiteData` which cluster is the site's own, with everything that a survey has found. */
import type { DatabaseObservation, KnownCluster } from "@ovnha/cluster/core";
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import {
  type ClusterChoice,
  type ClusterEvidence,
  chooseSiteData,
  type DatabaseEvidence,
} from "@ovnha/cluster/internal";
import type { PlanRecord } from "../plan/record.ts";
import { clustersOf } from "./clusters.ts";
import { type Copy, copyOf, hasLeader, hasRecordedConsent, sizeOfData } from "./copies.ts";
import { fileEvidence, savedFiles } from "./file-evidence.ts";
import { type Acceptance, standaloneAcceptedMs } from "./identity-records.ts";
import type { Lineage } from "./lineage.ts";
import { unpermittedCopies } from "./permission.ts";
import { recordedEvidence } from "./recorded-evidence.ts";
import { type Server, STANDALONE } from "./server.ts";
import type { Evidence } from "./survey.ts";

export interface Identity {
  /** Undefined if no cluster is known, or several of which none is likelier. */
  readonly clusterId: string | undefined;
  /** The site file, an earlier observation or the evidence of a wipe names the cluster. Otherwise it is just the one that was found. */
  readonly isKnown: boolean;
  /** The wipe bootstraps on the members that a plan may discard without a flag. */
  readonly accidental: readonly string[];
  /** The rule that has chosen the cluster. */
  readonly rule: ClusterChoice["rule"];
  /** The clusters on the members whose loss an operator has accepted in an earlier plan. */
  readonly consented: readonly string[];
  /** If the choice is a question for the operator: the other clusters that may have the site's data. */
  readonly alternatives: readonly string[];
  /** All clusters that start scripts have created on wiped disks, however large they have grown. */
  readonly bootstraps: readonly string[];
}

/** One database, before its cluster is chosen. */
export interface SurveyedDatabase {
  readonly key: DatabaseKey;
  readonly seen: DatabaseObservation;
  readonly servers: readonly Server[];
  readonly lineage: Lineage;
  readonly options: Evidence;
  readonly abandoned: readonly PlanRecord[];
  readonly acceptance?: Acceptance | undefined;
}

/** Returns each database with its identity. Northbound must be first. */
export function identify(databases: readonly SurveyedDatabase[], nowMs: number): (SurveyedDatabase & Identity)[] {
  const evidence = Object.fromEntries(databases.map((database) => [database.key, evidenceOf(database)]));
  const choices = chooseSiteData(evidence, nowMs);
  let northbound: readonly Copy[] = [];
  return databases.map((database) => {
    const { key, servers } = database;
    const choice = choices[key];
    const { clusterId, rule, alternatives, bootstraps } = choice;
    const discardable = discardableBootstraps(database, choice, key === "sb" ? northbound : undefined, nowMs);
    northbound = discardable;
    const consented = [...clustersOf(servers)].filter(
      ([id, own]) => hasFiles(database, clusterId) && hasRecordedConsent(database, clusterId, id, own, nowMs),
    );
    return {
      ...database,
      clusterId,
      isKnown: isNamed(database, evidence[key], choice),
      accidental: discardable.map((copy) => copy.clusterId),
      consented: consented.map(([id]) => id),
      rule,
      alternatives,
      bootstraps,
    };
  });
}

function evidenceOf({ key, seen, servers, lineage, options, abandoned }: SurveyedDatabase): DatabaseEvidence {
  // An operator has chosen the standalone database over every cluster that the backups and records know.
  if (standaloneAcceptedMs(seen) !== undefined) return { clusters: [] };
  const { expected, history, hosts, accepted = [] } = options;
  const present = new Set(clustersOf(servers).keys());
  const known: KnownCluster = history?.databases[DATABASE_NAMES[key]] ?? {};
  // The survey itself has just seen a cluster with a leader working, so only its files can show when it was last used.
  const isWorking = hasLeader(servers.filter(({ clusterId }) => clusterId === known.clusterId));
  const saved = isWorking ? { clusterId: known.clusterId, ancestors: known.ancestors } : known;
  const recorded = recordedEvidence(key, seen, { saved, plans: hosts?.records ?? [], abandoned, accepted });
  const pinned = expected?.clusterIds?.[DATABASE_NAMES[key]];
  const pinnedId = pinned === undefined ? undefined : lineage.follow(pinned, present);

  // An undo is the operator's decision against the cluster that the plan had made, whose backups remain.
  const inFiles = fileEvidence(key, servers, options).filter(
    ({ clusterId }) => present.has(clusterId) || !lineage.wasUndone(clusterId),
  );
  const named = [...recorded.clusters, ...(recorded.decisions ?? [])].map(({ clusterId }) => clusterId);
  // A record is about this site, so its cluster has run on these members, unless a file shows where it has.
  const placed = [...named, ...(pinnedId === undefined ? [] : [pinnedId])]
    .filter((id) => !inFiles.some(({ clusterId, places }) => clusterId === id && places !== undefined))
    .map((clusterId): ClusterEvidence => ({ clusterId, places: servers.map(({ name }) => name) }));
  const clusters = [...recorded.clusters, ...inFiles, ...placed].map((cluster) => {
    const { clusterId, ancestors = [], firstMs } = cluster;
    const isAccepted = accepted.includes(clusterId) && present.has(clusterId) && firstMs !== undefined;
    return {
      ...cluster,
      ancestors: [...ancestors, ...lineage.ancestorsOf(clusterId)],
      ...(isAccepted && { confirmedMs: Math.max(firstMs, cluster.confirmedMs ?? firstMs), isOnlyFirst: false }),
    };
  });
  return { ...recorded, clusters, pinnedId };
}

/** The permission decides, so that `recover`, `restore` and the keeper agree on what may be lost. */
function discardableBootstraps(
  database: SurveyedDatabase,
  { clusterId, bootstraps }: ClusterChoice,
  northbound: readonly Copy[] | undefined,
  nowMs: number,
): Copy[] {
  if (!hasFiles(database, clusterId)) return [];
  const present = clustersOf(database.servers);
  const leftBehind = [...present]
    .filter(([id]) => bootstraps.includes(id))
    .map(([id, own]) => copyOf(database, clusterId, id, own, nowMs));
  const sourceHasLeader = hasLeader(present.get(clusterId) ?? []);
  const source = { clusterId, lastWriteMs: undefined, size: sizeOfData(database, clusterId) };
  const kept = unpermittedCopies({ source, sourceHasLeader, northbound, leftBehind });
  return leftBehind.filter((copy) => !kept.includes(copy));
}

/** Without a file of the original, nothing could take the place of a discarded cluster. */
function hasFiles({ key, servers, options }: SurveyedDatabase, id: string | undefined): id is string {
  return id !== undefined && (clustersOf(servers).has(id) || savedFiles(key, options).length > 0);
}

function isNamed(
  { servers }: SurveyedDatabase,
  evidence: DatabaseEvidence | undefined,
  choice: ClusterChoice,
): boolean {
  if ((evidence?.pinnedId ?? evidence?.rememberedId) !== undefined) return true;
  const present = [...clustersOf(servers).keys()].filter((id) => !id.startsWith(STANDALONE));
  const isDisplaced = choice.clusterId !== undefined && present.length > 0 && !present.includes(choice.clusterId);
  return isDisplaced || present.some((id) => choice.bootstraps.includes(id));
}
