/** The restore of a whole cluster: every member gets a file of a new cluster with the rows of the source. */
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey, type Site } from "@ovnha/cluster/core";
import { restoreNeeds } from "../../northd/needs.ts";
import { type NorthdPlan, planNorthd } from "../../northd/plan.ts";
import { type NorthdSituation, northdSituation } from "../../northd/state.ts";
import { rowsIn } from "../../plan/places.ts";
import { PLAN_VERSION, type Plan, type PlanFinding, type RestorePlan } from "../../plan/plan.ts";
import { withSiteFileHints } from "../../plan/site-file-advice.ts";
import { plural } from "../../plan/plural.ts";
import type { PlanRecord } from "../../plan/record.ts";
import type { Step } from "../../plan/step.ts";
import { contextOf, type PlanContext, serving, type Target } from "../../steps/context.ts";
import { type Exchange, newClusterSteps, thawStep } from "../../steps/new-cluster.ts";
import { type NewCluster, standaloneFile } from "../../steps/new-files.ts";
import { proofSteps } from "../../steps/proof.ts";
import { backupStep, clientsStep, togetherStep } from "../../steps/servers.ts";
import { restoredTimerMs, timerWarnings } from "../../survey/election-timer.ts";
import { hadFiles, hostFacts, type RestoreFacts, type SourceFacts } from "../../survey/facts.ts";
import { Lineage } from "../../survey/lineage.ts";
import { withProtocolInUse } from "../../survey/protocol.ts";
import { relayWarnings, withoutRelays } from "../../survey/relays.ts";
import { Findings, judgeMembers, judgeSources, judgeVersions, refusalOfPlatform } from "../findings.ts";
import {
  AWAITED,
  AWAIT_STEP,
  isAwaited,
  newerPortsLoss,
  type StageOptions,
  stageBlockers,
  UNTRANSLATED_PORTS,
} from "../northbound-first.ts";
import { neutronWarnings } from "../neutron.ts";
import { keptSettingsWarnings } from "../kept-settings.ts";
import { checkBehind } from "./check-behind.ts";
import { judgeAlive, judgeCluster, lostChecks } from "./check-cluster.ts";
import { checkContinuous } from "./check-continuous.ts";
import { checkDoubt, checkNorthbound, checkOrigin, clustersOnHosts } from "./check-origin.ts";
import { checkOthers } from "./check-others.ts";
import { judgeRows } from "./check-rows.ts";
import { checkSchema } from "./check-schema.ts";
import { finishedPlans } from "./left-over.ts";
import type { RestoreOptions } from "./options.ts";

const DAY_MS = 24 * 3_600_000;

/**
 * Plans the restore of a cluster that is lost, or that goes back to a backup. A pure function of the site and the survey.
 * A plan with blockers is complete and can be printed, but not executed.
 */
export function planRestore(written: Site, hosts: RestoreFacts, options: RestoreOptions = {}): RestorePlan {
  const { site: voting, hosts: surveyed } = withoutRelays(written, hosts);
  const given = withSchemesInUse(voting, surveyed);
  const facts = { ...surveyed, sources: surveyed.sources.filter(({ database }) => isInStage(database, options)) };
  const isFirstStage = options.northboundFirst === true;
  const { id, atMs, workFolder } = facts;
  const {
    sourceAgeMsMax = DAY_MS,
    accept = [],
    includeUncommitted = true,
    clusterIds = { ...given.expected?.clusterIds, ...facts.clusterIds },
  } = options;
  const megabytes = Math.floor(facts.sources.reduce((sum, { contentBytes }) => sum + contentBytes, 0) / 1e6);
  const sources = DATABASE_KEYS.flatMap((key) => facts.sources.find(({ database }) => database === key) ?? []);
  const clusters = sources.map((source) => newCluster(given, facts, source, options));
  // The first election may need a whole timer, and a second one if the votes are split.
  const timerMs = Math.max(0, ...clusters.map(({ source }) => source.electionTimerMs ?? 0));
  const { connectMs = Math.max(180_000, 3 * timerMs) + megabytes * 1_000 } = options;
  const restored = sources.map(({ database }) => database);
  const cleared: DatabaseKey[] = options.rebuildSouthbound === true && !restored.includes("sb") ? ["sb"] : [];
  const databases = [...restored, ...cleared];
  // Only the first address of Kube-OVN makes a cluster from a standalone file. That way is left for a new, empty Southbound.
  const needsScript = given.profile.pods === undefined || cleared.length > 0;
  const site: Site = needsScript ? given : { ...given, profile: { ...given.profile, form: "cluster" } };
  const replaced = replacedClusters(facts, [
    ...sources,
    ...cleared.map((database) => ({ database, cid: clusterIds[DATABASE_NAMES[database]], isCleared: true })),
  ]);
  const context = { ...contextOf(site, facts, connectMs), staysStopped: otherNorthbound(site, facts, replaced) };
  const findings = new Findings(accept);
  if (sources.length === 0 && surveyed.sources.length > 0)
    findings.refuse(
      "SOURCE_MISMATCH",
      `this stage of the restore needs a backup of ${DATABASE_NAMES[isFirstStage ? "nb" : "sb"]}`,
      isFirstStage
        ? "specify both the Northbound and the Southbound backup"
        : "specify both the Northbound and the Southbound backup, or run `ovnha recover --resynchronized`",
    );
  // A confirmation that is given twice must not lead to another restore of Northbound.
  const isRepeated = facts.records?.some(({ awaitsResync }) => awaitsResync) === true;
  const restoresNorthbound = !isRepeated && surveyed.sources.some(({ database }) => database === "nb");
  findings.blockers.push(...stageBlockers(site, facts.records, options, { restoresNorthbound }));
  const judging = { nowMs: atMs, sourceAgeMsMax, accept, databases, includeUncommitted };
  judgeSources(facts.sources, findings, judging);
  checkContinuous(site, facts, findings);
  checkSchema(facts, findings);
  judgeRows(facts, findings);
  judgeMembers(site, facts, findings, judging, workFolder);
  judgeCluster(context, facts, findings, restored, cleared);
  const knownOf = ({ database }: SourceFacts): string | undefined => clusterIds[DATABASE_NAMES[database]];
  const others = sources.map((source) => checkOthers(facts, findings, source, knownOf(source), accept));
  const usual = sources.filter((_source, index) => others[index] === undefined);
  for (const { database } of usual) judgeAlive(context, facts, findings, database);
  for (const source of sources) {
    checkBehind(facts, findings, source, serving(site, source.database).length, accept);
    checkDoubt(findings, source);
    if (usual.includes(source)) checkOrigin(site, facts, findings, source, knownOf(source));
  }
  const beforeStop = others.flatMap((checks) => checks ?? []);
  checkNorthbound(facts, findings);
  findings.warnings.push(...keptSettingsWarnings(sources));
  if (options.electionTimerMs === undefined) findings.warnings.push(...timerWarnings(site, facts, sources));
  const finished = isFirstStage ? [] : finishedPlans(site, facts, databases, findings);
  if (!isFirstStage && isAwaited(facts.records) && (options.resynchronized !== true || finished.length === 0))
    findings.blockers.push({
      ...AWAITED,
      remedy:
        options.resynchronized === true
          ? "repair Northbound first: `ovnha recover`"
          : `${AWAITED.remedy}. Then run this command with --resynchronized`,
    });
  const own = databases.flatMap((key) => clustersOnHosts(facts, key));
  // The second stage no longer sees the Northbound that an accidental Southbound was born with.
  const accidental = (facts.accidental ?? []).filter((cluster) => isFirstStage || own.includes(cluster));
  const [first] = site.members;
  const isFinished = site.profile.form === "cluster";
  if (first !== undefined) judgeVersions(facts, first.name, !isFinished, findings);
  const exchange = { clusters, cleared, freezes: options.freeze !== false, beforeStop };
  const isOwn = (key: DatabaseKey, cluster: string): boolean =>
    ![facts.accidental, replaced.givesUp?.[DATABASE_NAMES[key]]].some((ids) => ids?.includes(cluster));
  const situation = northdSituation(site, { hosts: facts }, [], isOwn);
  const { steps, ...northd } = restoreSteps(context, facts, exchange, { situation, finished, isFirstStage });
  findings.blockers.push(...northd.blockers);
  findings.warnings.push(...northd.warnings, ...northd.questions);
  const traffic = isFirstStage ? [] : [restored.includes("nb") ? newerPortsLoss(site) : UNTRANSLATED_PORTS];
  return {
    format: "ovnha-plan",
    formatVersion: PLAN_VERSION,
    id,
    createdMs: atMs,
    kind: "restore",
    title:
      `Restore ${restored.map((key) => DATABASE_NAMES[key]).join(" and ")} on ` +
      `${plural(site.members.length, "member")} from ${facts.sources.map(({ path }) => path).join(" and ")}`,
    databases: databases.map((key) => DATABASE_NAMES[key]),
    ...replaced,
    ...northd.fields,
    ...(accidental.length > 0 && { accidental }),
    ...(isFirstStage && { next: secondStage(surveyed, findings) }),
    ...(finished.length === 0 ? {} : { supersedes: finished.map(({ plan }) => plan) }),
    isDone: false,
    blockers: withSiteFileHints(site, findings.blockers),
    warnings: [
      ...withSiteFileHints(site, findings.warnings),
      ...relayWarnings(hosts.relays),
      ...neutronWarnings(site, sources),
    ],
    steps: isFirstStage ? firstStage(steps) : steps,
    witnesses: [],
    profile: site.profile.name,
    workFolder,
    members: site.members.map(({ name, addresses }, index) => ({
      name,
      where: facts.members.find((member) => member.name === name)?.where ?? "",
      addresses,
      bootstraps: !isFinished && index === 0,
      hadFiles: hadFiles(facts, name, databases),
    })),
    sources: facts.sources.map((source) => ({
      database: source.database,
      at: source.at,
      path: source.path,
      what:
        `${source.isContinuous === true ? "continuous backup" : source.kind}, ` +
        `schema ${source.schemaVersion ?? "version unknown"}, dated ${new Date(source.takenMs).toISOString()}`,
      sha256: source.sha256,
    })),
    clients: isFinished ? [] : site.profile.clients,
    losses: ["all writes newer than the restored data", ...traffic],
    ...refusalOfPlatform(site),
  };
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

/** Both stages take the same sources, so that the second one never puts the old Northbound back. */
function isInStage(key: DatabaseKey, { northboundFirst, resynchronized }: StageOptions): boolean {
  return northboundFirst === true ? key === "nb" : resynchronized !== true || key === "sb";
}

/** These steps need a working ovn-northd. */
const SECOND_STAGE = /^(refill|prove\.(sb|northd|ping|pods.*))$/;

function firstStage(steps: readonly Step[]): Step[] {
  const own = steps.filter(({ id }) => !SECOND_STAGE.test(id));
  const proofs = own.findIndex(({ phase }) => phase === "prove");
  return own.toSpliced(proofs, 0, AWAIT_STEP);
}

/** A Southbound that has survived is better than its backup, because it has the newer ports. */
function secondStage(facts: RestoreFacts, { accepted }: Findings): PlanFinding {
  const source = facts.sources.find(({ database }) => database === "sb");
  const hasSurvived = clustersOnHosts(facts, "sb").some((cluster) => facts.accidental?.includes(cluster) !== true);
  const command = source === undefined || hasSurvived ? ["recover"] : ["restore", source.path, ...accepted];
  return { ...AWAITED, flags: [...command, "--resynchronized"] };
}

function newCluster(site: Site, facts: RestoreFacts, source: SourceFacts, options: RestoreOptions): NewCluster {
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

/** `cid`: the cluster of the source, or the one that the site is known to have had of a database without a source. */
type Replaced = Pick<SourceFacts, "database" | "cid"> & { readonly isCleared?: boolean };

/** The cluster that the members have, which is `cid` if one of them has it, and any others beside it. */
function replacedClusters(facts: RestoreFacts, databases: readonly Replaced[]): Pick<Plan, "clusterIds" | "givesUp"> {
  const clusterIds: Record<string, string> = {};
  const givesUp: Record<string, string[]> = {};
  for (const { database: key, cid, isCleared } of databases) {
    const [own = isCleared ? cid : undefined, ...others] = clustersOnHosts(facts, key).sort(
      (a, b) => Number(b === cid) - Number(a === cid),
    );
    if (own !== undefined) clusterIds[DATABASE_NAMES[key]] = own;
    if (others.length > 0) givesUp[DATABASE_NAMES[key]] = others;
  }
  return { clusterIds, givesUp };
}

/** An undo does not start these servers again: from their rows, ovn-northd would erase the Southbound that it brings back. */
function otherNorthbound({ members }: Site, facts: RestoreFacts, { givesUp }: Pick<Plan, "givesUp">): Target[] {
  return members.flatMap((member): Target[] => {
    const { fileCid, server } = hostFacts(facts, member.name, "nb") ?? {};
    return givesUp?.[DATABASE_NAMES.nb]?.includes(server?.cid ?? fileCid ?? "") === true ? [{ member, key: "nb" }] : [];
  });
}

interface Circumstances {
  readonly situation: NorthdSituation;
  /** The earlier plans that this one finishes. */
  readonly finished: readonly PlanRecord[];
  readonly isFirstStage: boolean;
}

function restoreSteps(
  context: PlanContext,
  facts: RestoreFacts,
  exchange: Omit<Exchange, "lost">,
  { situation, finished, isFirstStage }: Circumstances,
): NorthdPlan {
  const { clusters, cleared, freezes } = exchange;
  const { site, ids } = context;
  const { profile } = site;
  const restored = clusters.map(({ source }) => source.database);
  const databases = [...restored, ...cleared];
  const isFinished = profile.form === "cluster";
  const isWhole = databases.length === DATABASE_KEYS.length || finished.length > 0;
  const needs = restoreNeeds(situation, { isFirstStage, isWhole, restoresNorthbound: restored.includes("nb") });
  // Kube-OVN starts both databases and ovn-northd in each pod, whatever was running before the restore.
  const startsNorthd = ["kube-ovn", "kube-ovn-hcp"].includes(profile.name) && profile.northd !== false;
  const running = situation.instances.filter(({ state }) => ["active", "standby", "cut off"].includes(state));
  const hasNorthd =
    startsNorthd ||
    (isFinished &&
      [running, needs.resume, needs.start].some((some) => some?.some(({ folder }) => folder !== undefined)));
  const willServe = (name: string, key: DatabaseKey): boolean => {
    const { server, file } = hostFacts(facts, name, key) ?? {};
    return server === undefined ? startsNorthd && file !== undefined : hasNorthd && server.connected === true;
  };
  const connected = (key: DatabaseKey): string[] =>
    serving(site, key)
      .filter(({ name }) => databases.includes(key) || willServe(name, key))
      .map(({ name }) => name);
  const lost = lostChecks(context, facts, databases, facts.atMs);
  // A start script may create a cluster on a member without a file.
  const isOneCluster = (key: DatabaseKey): boolean =>
    clustersOnHosts(facts, key).length === 1 && serving(site, key).every(({ name }) => hadFiles(facts, name, [key]));
  // After an undo, ovn-northd rejects the old cluster as stale. That protects Southbound if the old cluster may be an empty one.
  const isRollback = clusters.every(
    ({ source: { database, cid } }) => isOneCluster(database) && clustersOnHosts(facts, database)[0] === cid,
  );
  const resetsOnUndo = site.platform !== undefined && DATABASE_KEYS.every(isOneCluster);
  const change = [
    ...newClusterSteps(context, facts, { ...exchange, lost, resetsOnUndo }),
    ...(!freezes && finished.some(({ isFrozen }) => isFrozen) ? [thawStep(context)] : []),
    ...databases.map((key) => togetherStep(context, key, isFinished ? ids.cid(key) : undefined)),
    backupStep(context, databases, Object.fromEntries(restored.map((key) => [key, standaloneFile(context, key)]))),
  ];
  const resetsNorthd = isRollback && restored.includes("nb") && profile.control === "each";
  const northd = planNorthd(context, situation, change, { ...needs, resetsOnUndo: resetsNorthd });
  const steps = [
    ...northd.steps,
    ...(isFinished || profile.clients.length === 0 ? [] : [clientsStep(profile.clients.length)]),
    ...proofSteps(site, {
      members: Object.fromEntries(DATABASE_KEYS.map((key) => [key, connected(key)])),
      counted: Object.fromEntries(restored.map((key) => [key, rowsIn(standaloneFile(context, key))])),
      databasesOnly: !hasNorthd || northd.staysDown,
      connectMs: context.connectMs,
    }),
  ];
  return { ...northd, steps };
}
