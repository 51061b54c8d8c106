/** Asks `chooseSiteData` which cluster is the site's own, with everything that a survey has found. */
import { type ClusterChoice, chooseSiteData, type DatabaseEvidence } from "@ovnha/cluster/internal";
import { clustersOf, hasLeader } from "./clusters.ts";
import { type Copy, copyOf, hasRecordedConsent, sourceOf } from "./copies.ts";
import type { FoundDatabase } from "./evidence.ts";
import { savedFiles } from "./file-evidence.ts";
import type { Acceptance } from "./identity-records.ts";
import { unpermittedCopies } from "./permission.ts";
import { STANDALONE } from "./server.ts";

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
export interface SurveyedDatabase extends FoundDatabase {
  readonly evidence: DatabaseEvidence;
  readonly acceptance?: Acceptance | undefined;
}

/** Returns each database with its identity. Northbound must be first. */
export function identify(databases: readonly SurveyedDatabase[], nowMs: number): (SurveyedDatabase & Identity)[] {
  const choices = chooseSiteData(Object.fromEntries(databases.map(({ key, evidence }) => [key, evidence])), nowMs);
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
      isKnown: isNamed(database, choice),
      accidental: discardable.map((copy) => copy.clusterId),
      consented: consented.map(([id]) => id),
      rule,
      alternatives,
      bootstraps,
    };
  });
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
  const source = sourceOf(database, clusterId, nowMs);
  const kept = unpermittedCopies({ source, sourceHasLeader, northbound, leftBehind });
  return leftBehind.filter((copy) => !kept.includes(copy));
}

/** Without a file of the original, nothing could take the place of a discarded cluster. */
function hasFiles({ key, servers, options }: SurveyedDatabase, id: string | undefined): id is string {
  return id !== undefined && (clustersOf(servers).has(id) || savedFiles(key, options).length > 0);
}

function isNamed({ servers, evidence }: SurveyedDatabase, choice: ClusterChoice): boolean {
  if ((evidence.pinnedId ?? evidence.rememberedId) !== undefined) return true;
  const present = [...clustersOf(servers).keys()].filter((id) => !id.startsWith(STANDALONE));
  const isDisplaced = choice.clusterId !== undefined && present.length > 0 && !present.includes(choice.clusterId);
  return isDisplaced || present.some((id) => choice.bootstraps.includes(id));
}
