/** The steps of a restore: those of a rebuild, with the operator's sources. */
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { restoreNeeds } from "../../northd/needs.ts";
import { type NorthdPlan, planNorthd } from "../../northd/plan.ts";
import { type Instance, names, northdSituation } from "../../northd/state.ts";
import { rowsIn } from "../../plan/places.ts";
import { serverRef } from "../../plan/server.ts";
import { type Check, observed, type Step } from "../../plan/step.ts";
import { contextOf, createsCluster, type PlanContext, serving, type Target } from "../../steps/context.ts";
import { newClusterSteps, thawStep } from "../../steps/new-cluster.ts";
import { type NewCluster, standaloneFile } from "../../steps/new-files.ts";
import { proofSteps } from "../../steps/proof.ts";
import { backupStep, clientsStep, togetherStep } from "../../steps/servers.ts";
import { CONSENT_MS } from "../../survey/copies.ts";
import { restoredTimerMs } from "../../survey/election-timer.ts";
import { hadFiles, hostFacts, type SourceFacts } from "../../survey/facts.ts";
import { Lineage } from "../../survey/lineage.ts";
import { AWAIT_STEP } from "../northbound-first.ts";
import { presentModels } from "./current.ts";
import { otherClusters, type Restore, replacedClusters } from "./decide.ts";

/** Returns all steps, together with the findings and plan fields for ovn-northd. */
export function restoreSteps(restore: Restore): NorthdPlan {
  const { site, facts, stage, sources, databases, standalone, finished } = restore;
  const { clients, control } = site.profile;
  const clusters = sources.map((source) => newCluster(restore, source));
  const context = {
    ...contextOf(site, facts, connectMs(restore, clusters)),
    staysStopped: otherNorthbound(restore),
    standalone,
  };

  const isOwn = (key: DatabaseKey, id: string): boolean =>
    !facts.accidental?.includes(id) && !replacedClusters(restore, key).discarded.includes(id);
  const situation = northdSituation(site, { hosts: facts }, [], isOwn);
  const restoresNorthbound = databases.includes("nb");
  const isWhole = databases.length === DATABASE_KEYS.length || finished.length > 0;
  const needs = restoreNeeds(situation, { isFirstStage: stage === "nb", isWhole, restoresNorthbound });
  // After an undo, ovn-northd rejects the old cluster as stale. That protects Southbound if the old cluster may be an empty one.
  const isRollback = sources.every(({ database, cid }) => cid !== undefined && onlyCluster(restore, database) === cid);
  const resetsOnUndo = isRollback && restoresNorthbound && control === "each";
  const northd = planNorthd(context, situation, databaseSteps(restore, context, clusters), { ...needs, resetsOnUndo });

  const running = situation.instances.filter(({ state }) => ["active", "standby", "cut off"].includes(state));
  const instances = [...running, ...(needs.resume ?? []), ...(needs.start ?? [])];
  const steps = [
    ...northd.steps,
    ...(restore.needsClientReset && clients.length > 0 ? [clientsStep(clients.length)] : []),
    ...(stage === "nb" ? [AWAIT_STEP] : []),
    ...verificationSteps(restore, context, instances, northd.staysDown),
  ];
  return { ...northd, steps };
}

/** Replaces the clusters, waits for all members, and takes a backup. */
function databaseSteps(restore: Restore, context: PlanContext, clusters: readonly NewCluster[]): Step[] {
  const { site, options, sources, cleared, databases, finished } = restore;
  const freezes = options.freeze !== false;
  const files = Object.fromEntries(sources.map(({ database }) => [database, standaloneFile(context, database)]));
  return [
    ...newClusterSteps(context, restore.facts, {
      clusters,
      cleared,
      freezes,
      lost: databases.map((key) => stillLost(restore, key)),
      beforeStop: sources.flatMap((source) => stillOtherClusters(restore, source)),
      resetsOnUndo: site.platform !== undefined && DATABASE_KEYS.every((key) => onlyCluster(restore, key)),
    }),
    ...(!freezes && finished.some(({ isFrozen }) => isFrozen) ? [thawStep(context)] : []),
    ...databases.map((key) =>
      togetherStep(
        context,
        key,
        createsCluster(context, key) && !cleared.includes(key) ? context.ids.cid(key) : undefined,
      ),
    ),
    backupStep(context, databases, files),
  ];
}

/** Verifies the new clusters. If one of the ovn-northd `instances` can be queried afterwards, it verifies the rest of the site too. */
function verificationSteps(
  { site, facts, stage, sources, databases, standalone }: Restore,
  context: PlanContext,
  instances: readonly Instance[],
  northdStaysDown: boolean,
): Step[] {
  const { profile } = site;
  // Kube-OVN starts both databases and ovn-northd in each pod, whatever was running before the restore.
  const startsAll = ["kube-ovn", "kube-ovn-hcp"].includes(profile.name) && profile.northd !== false;
  const hasNorthd = startsAll || (profile.form === "cluster" && instances.some(({ folder }) => folder !== undefined));
  const willServe = (name: string, key: DatabaseKey): boolean => {
    if (databases.includes(key)) return true;
    const { server, file } = hostFacts(facts, name, key) ?? {};
    return server === undefined ? startsAll && file !== undefined : hasNorthd && server.connected;
  };
  const members = (key: DatabaseKey): string[] => names(serving(site, key)).filter((name) => willServe(name, key));
  const isStandalone = (key: DatabaseKey): boolean =>
    databases.includes(key) ? standalone.includes(key) : presentModels(facts, key).join() === "standalone";
  return proofSteps(site, {
    standalone: DATABASE_KEYS.filter(isStandalone),
    members: { nb: members("nb"), sb: stage === "nb" ? [] : members("sb") },
    counted: Object.fromEntries(sources.map(({ database }) => [database, rowsIn(standaloneFile(context, database))])),
    databasesOnly: stage === "nb" || !hasNorthd || northdStaysDown,
    connectMs: context.connectMs,
  });
}

function newCluster({ site, facts, options }: Restore, source: SourceFacts): NewCluster {
  const { database: key } = source;
  const indexes = [
    source.index,
    new Lineage(facts.records, key).highestIndex,
    ...facts.members.map(({ name }) => hostFacts(facts, name, key)?.server?.index),
    ...(facts.references ?? []).map(({ database, index }) => (database === key ? index : 0)),
  ];
  const electionTimerMs = options.electionTimerMs ?? restoredTimerMs(site, facts, source);
  return {
    source: { ...source, ...(electionTimerMs === undefined ? {} : { electionTimerMs }) },
    includeUncommitted: options.includeUncommitted !== false,
    highestIndex: Math.max(...indexes.map((index) => index ?? 0)),
    atMs: facts.atMs,
  };
}

/** Returns how long a member may take to connect. The first election may need a whole timer, and another after a split vote. */
function connectMs({ facts, options }: Restore, clusters: readonly NewCluster[]): number {
  const megabytes = Math.floor(facts.sources.reduce((sum, { contentBytes }) => sum + contentBytes, 0) / 1e6);
  const timerMs = Math.max(0, ...clusters.map(({ source }) => source.electionTimerMs ?? 0));
  return options.connectMs ?? Math.max(180_000, 3 * timerMs) + megabytes * 1_000;
}

/** Checks that a lost cluster has not come back. If it was not lost, the plan has already needed the operator's consent. */
function stillLost({ site, facts, current, standalone }: Restore, key: DatabaseKey): Check {
  const servers = serving(site, key).map((member) => serverRef(member, key, standalone));
  return { kind: "lost", servers, ...(current[key].quorum !== "lost" && { acceptedUntilMs: facts.atMs + CONSENT_MS }) };
}

/** Checks that the members still have the other clusters that the plan has announced to discard. */
function stillOtherClusters(restore: Restore, source: SourceFacts): Check[] {
  if (otherClusters(restore, source) === "none") return [];
  const database = DATABASE_NAMES[source.database];
  return restore.facts.members.flatMap(({ name: member }) => {
    const clusterId = hostFacts(restore.facts, member, source.database)?.fileCid;
    return clusterId === undefined ? [] : observed({ type: "same-cluster", database, member, clusterId });
  });
}

/** Returns the cluster that an undo is certain to bring back. A member without a file may bootstrap another one. */
function onlyCluster({ site, facts, current }: Restore, key: DatabaseKey): string | undefined {
  const [id, ...others] = current[key].clusterIds;
  return others.length === 0 && serving(site, key).every(({ name }) => hadFiles(facts, name, [key])) ? id : undefined;
}

/** Returns the servers that an undo leaves stopped, because their rows would make ovn-northd erase Southbound. */
function otherNorthbound(restore: Restore): Target[] {
  const { discarded } = replacedClusters(restore, "nb");
  return restore.site.members.flatMap((member): Target[] => {
    const { fileCid, server } = hostFacts(restore.facts, member.name, "nb") ?? {};
    return discarded.includes(server?.cid ?? fileCid ?? "") ? [{ member, key: "nb" }] : [];
  });
}
