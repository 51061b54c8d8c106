/** Decides what a restore replaces. The checks and the steps both follow from this decision, and neither changes it. */
import type { AdvisedCommand } from "@ovnha/cluster/core";
import { ovnha } from "@ovnha/cluster/internal";
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey, databasesOf, type Site } from "@ovnha/cluster/internal/core";
import { openRecords, type PlanRecord } from "../../plan/record.ts";
import { type ModelEvidence, standaloneDatabases } from "../../steps/storage-model.ts";
import { hostFacts, type RestoreFacts, type SourceFacts } from "../../survey/facts.ts";
import { Lineage } from "../../survey/lineage.ts";
import { withProtocolInUse } from "../../survey/protocol.ts";
import { hasSouthboundRelays } from "../../survey/relays.ts";
import { STANDALONE } from "../../survey/server.ts";
import { type CurrentDatabase, currentDatabase, presentModels } from "./current.ts";
import type { RestoreOptions } from "./options.ts";

export interface Restore {
  /** The members and Raft addresses of the new clusters. */
  readonly site: Site;
  /** The survey, with only the sources of this stage. */
  readonly facts: RestoreFacts;
  readonly options: RestoreOptions;
  /** `nb` and `sb` are the stages of `--northbound-first`. Both are given the same sources, and each uses only its own. */
  readonly stage: DatabaseKey | "all";
  readonly current: Readonly<Record<DatabaseKey, CurrentDatabase>>;
  /** The clusters that the site is known to have had, by schema name. */
  readonly knownIds: Readonly<Record<string, string | undefined>>;
  /** One source for each restored database, Northbound first. */
  readonly sources: readonly SourceFacts[];
  /** The databases that the start script creates again without rows. */
  readonly cleared: readonly DatabaseKey[];
  /** The restored and the cleared databases. */
  readonly databases: readonly DatabaseKey[];
  /** Those of `databases` that stay standalone. */
  readonly standalone: readonly DatabaseKey[];
  /** The start script creates a cluster, whose log index starts over, so that clients reject it until they are reset. */
  readonly needsClientReset: boolean;
  /** The start script creates a database that has no file. */
  readonly canClear: boolean;
  /** The interrupted plans that this restore finishes. */
  readonly finished: readonly PlanRecord[];
  /** The site has Southbound relays, and a newly bootstrapped Southbound is running. */
  readonly relaysEmptySouthbound: boolean;
}

/** Applies the operator's options to the survey of a site without relays. */
export function decideRestore(given: Site, surveyed: RestoreFacts, options: RestoreOptions): Restore {
  const stage = options.northboundFirst === true ? "nb" : options.resynchronized === true ? "sb" : "all";
  const inStage = surveyed.sources.filter(({ database }) => stage === "all" || stage === database);
  const facts = { ...surveyed, sources: inStage };
  const sources = DATABASE_KEYS.flatMap((key) => inStage.find(({ database }) => database === key) ?? []);
  const restored = sources.map(({ database }) => database);
  const cleared: DatabaseKey[] = options.rebuildSouthbound === true && !restored.includes("sb") ? ["sb"] : [];
  const databases = [...restored, ...cleared];

  const knownIds = options.clusterIds ?? { ...given.expected?.clusterIds, ...facts.clusterIds };
  const standalone = standaloneDatabases(given, databases, (key) => modelEvidence({ facts, knownIds }, key));
  const form = usesStartScript(given, cleared, standalone) ? given.profile.form : "cluster";
  const site = { ...withSchemesInUse(given, surveyed), profile: { ...given.profile, form } };
  const current = { nb: currentDatabase(site, facts, "nb"), sb: currentDatabase(site, facts, "sb") };

  // While another database needs a recovery, the records stay open for it, and ovn-northd stays as those plans left it.
  const open = openRecords(facts.records ?? []);
  const repairsSite = databasesOf(site).every((key) => databases.includes(key) || isSettled(current[key], key, open));
  const finished = stage !== "nb" && repairsSite ? open : [];
  const relaysEmptySouthbound =
    hasSouthboundRelays(facts) && current.sb.servers.some(({ cid = "" }) => facts.accidental?.includes(cid));
  return {
    site,
    facts,
    options,
    stage,
    current,
    knownIds,
    sources,
    cleared,
    databases,
    standalone,
    needsClientReset: form !== "cluster" || cleared.some((key) => !standalone.includes(key)),
    canClear: given.profile.form === "standalone",
    finished,
    relaysEmptySouthbound,
  };
}

/** Returns a command that restores other sources, and treats Southbound as this restore does. */
export function restoreCommand({ cleared }: Restore, ...sources: readonly string[]): AdvisedCommand {
  return ovnha("restore", ...sources, ...(cleared.length > 0 ? ["--rebuild-sb"] : []));
}

/** Returns what the survey shows about the storage model of a database. */
export function modelEvidence(
  { facts, knownIds }: Pick<Restore, "facts" | "knownIds">,
  key: DatabaseKey,
): ModelEvidence {
  const known = knownIds[DATABASE_NAMES[key]];
  return {
    present: presentModels(facts, key),
    hasKnownCluster: known !== undefined && !known.startsWith(STANDALONE),
    source: facts.sources.find(({ database }) => database === key),
  };
}

/**
 * Kube-OVN's start script creates a cluster from a standalone file only on the first node, so it is used only together with a new,
 * empty Southbound. On a single master, recent versions would serve that file as it is.
 */
function usesStartScript(site: Site, cleared: readonly DatabaseKey[], standalone: readonly DatabaseKey[]): boolean {
  if (standalone.length > 0) return false;
  if (site.profile.pods === undefined) return true;
  return cleared.length > 0 && (site.members.length > 1 || site.platform?.masters?.onEmptyDisk === "cluster");
}

/** A Raft address that the site file spells out stays, because a restore is also a way to move a cluster to TLS. */
function withSchemesInUse(site: Site, facts: RestoreFacts): Site {
  const listed = (key: DatabaseKey): readonly { readonly address: string }[] => {
    const live = facts.members.flatMap(({ name }) => hostFacts(facts, name, key)?.configured ?? []);
    const { addresses = [] } = facts.sources.find(({ database }) => database === key) ?? {};
    return live.length > 0 ? live : addresses.map((address) => ({ address }));
  };
  const members = site.members.map((member) =>
    member.isSslAssumed === true
      ? member.serves.reduce((own, key) => withProtocolInUse(listed(key), own, key), member)
      : member,
  );
  return { ...site, members };
}

/** Returns whether a database has one working cluster, which no start script has bootstrapped during an interrupted plan. */
function isSettled({ clusterIds, quorum }: CurrentDatabase, key: DatabaseKey, open: readonly PlanRecord[]): boolean {
  const isIntended = open
    .flatMap(({ successions }) => successions)
    .every(({ database, to, source }) => database !== key || [to, source?.clusterId].includes(clusterIds[0]));
  return clusterIds.length <= 1 && isIntended && quorum === "present";
}

/** Returns the cluster that the new one succeeds, which is the source's or else the site's, and any others on the members. */
export function replacedClusters(
  { current, databases, knownIds, sources }: Restore,
  key: DatabaseKey,
): { readonly predecessor: string | undefined; readonly discarded: readonly string[] } {
  if (!databases.includes(key)) return { predecessor: undefined, discarded: [] };
  const { clusterIds } = current[key];
  const source = sources.find(({ database }) => database === key);
  const preferred = source === undefined ? knownIds[DATABASE_NAMES[key]] : source.cid;
  if (source === undefined && clusterIds.length === 0) return { predecessor: preferred, discarded: [] };
  const predecessor =
    [preferred, knownIds[DATABASE_NAMES[key]]].find((id = "") => clusterIds.includes(id)) ?? clusterIds[0];
  return { predecessor, discarded: clusterIds.filter((id) => id !== predecessor) };
}

/**
 * Classifies the members' clusters if the source is from the site's known cluster, and no member has that cluster any more.
 * `bootstrapped`: wiped members have created them. `unexpected`: they may hold real data. In all other cases, it returns `none`.
 */
export function otherClusters(
  { facts, current, knownIds, options: { accept = [] } }: Restore,
  { database: key, cid, isOwn }: SourceFacts,
): "none" | "bootstrapped" | "unexpected" {
  const { clusterIds } = current[key];
  const known = knownIds[DATABASE_NAMES[key]];
  if (known === undefined || clusterIds.length === 0) return "none";
  const family = new Lineage(facts.records, key).generations(known);
  const isOfKnown = isOwn === true || family.includes(cid ?? known);
  if (!isOfKnown || clusterIds.some((id) => family.includes(id))) return "none";
  if (clusterIds.every((id) => facts.accidental?.includes(id))) return "bootstrapped";
  if (accept.includes("SECOND_CLUSTER")) return "unexpected";
  // The operator can also accept this loss through the general checks, as SOURCE_CLUSTER and STILL_ALIVE.
  return cid === undefined || accept.includes("SOURCE_CLUSTER") ? "none" : "unexpected";
}
