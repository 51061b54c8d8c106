/** One plan for both databases, ovn-northd, and all their faults. */
import type { Observation } from "@ovnha/cluster/core";
import { DATABASE_NAMES, type DatabaseKey, type Site } from "@ovnha/cluster/internal/core";
import { advised } from "@ovnha/cluster/internal";
import { recoveryNeeds } from "../../northd/needs.ts";
import { type NorthdPlan, planNorthd } from "../../northd/plan.ts";
import { northdSituation } from "../../northd/state.ts";
import { rowsIn } from "../../plan/places.ts";
import { makePlan, type Plan, type PlanFinding } from "../../plan/plan.ts";
import { isAwaited, openRecords, unfinishedRecords } from "../../plan/record.ts";
import { noFilesRemedy } from "../../plan/site.ts";
import { hasOnlyAddresses, NEEDS_HOST_ACCESS, withSiteFileHints } from "../../plan/site-file-advice.ts";
import type { Step } from "../../plan/step.ts";
import type { PlanContext } from "../../steps/context.ts";
import {
  awaitsResync,
  bootstrappedIn,
  changesOf,
  connectedAfter,
  type Decision,
  discardOf,
  endsWorking,
  isRebuilt,
  isSavedFile,
  startedBy,
  startsEmpty,
} from "../../steps/decision.ts";
import { standaloneFile } from "../../steps/new-files.ts";
import { proofSteps } from "../../steps/proof.ts";
import type { Evidence, Survey } from "../../survey/survey.ts";
import { findRelays, hasSouthboundRelays, markRelays, relayWarnings, withoutRelays } from "../../survey/relays.ts";
import { memberTimers, timerWarnings } from "../../survey/election-timer.ts";
import { Findings, whyNoFileExchange } from "../findings.ts";
import { keptSettingsWarnings } from "../kept-settings.ts";
import { neutronWarnings } from "../neutron.ts";
import {
  missingPortsLoss,
  missingPortsRisk,
  newerPortsLoss,
  type StageOptions,
  stageBlockers,
  UNTRANSLATED_PORTS,
} from "../northbound-first.ts";
import { expectedSchemas } from "../schemas.ts";
import { isBehindLastCommit, restoredBackup } from "./continuous.ts";
import { decide } from "./decide.ts";
import { hasStartedEmpty } from "./empty-database.ts";
import { finishingParts, withScaledThaw } from "./finish.ts";
import { erasedSouth, uncheckedLosses } from "./lost-content.ts";
import { otherDatabaseQuestions } from "./other-databases.ts";
import { startsBesideHold } from "./pods.ts";
import { sharedStop } from "./shared-stop.ts";
import { standbyBlockers } from "./standalone.ts";
import { containedMembers, repairContext, repairSteps } from "./steps.ts";
import { clientOutagesOf, type RecoverySummary, summarize } from "./summary.ts";

/** What a recovery is planned from; `surveyRecovery` collects it. */
export type RecoveryFacts = Survey;

export type RecoveryOptions = Pick<Evidence, "stopped" | "accept"> &
  StageOptions & {
    /** Runs the commands that reset stale clients, instead of printing them. */
    readonly resetClients?: boolean | undefined;
    /** An earlier rebuild has stopped the controllers and was given up, so this plan starts them again. */
    readonly thaw?: boolean | undefined;
    /** An earlier rebuild with a low log index stopped before it reset the clients, so this plan does that. */
    readonly hasStaleClients?: boolean | undefined;
    /** Ids of interrupted plans that the members have no record of, such as those of the first release. This plan finishes them. */
    readonly unfinished?: readonly string[] | undefined;
  };

export interface RecoveryPlan extends Plan, RecoverySummary {
  readonly kind: "recovery";
  readonly workFolder: string;
  /** The databases that get a new cluster id. */
  readonly rebuilt: readonly string[];
}

/** Says in a few words what `planRecovery` would do to the databases, from an observation alone. */
export function outlineRecovery(site: Site, observation: Observation, options: Evidence = {}): RecoverySummary {
  const outline = summarize(decide(site, observation, options));
  return lacksHostAccess(site, outline) ? { ...outline, problems: [], questions: [NEEDS_HOST_ACCESS] } : outline;
}

/** Without access to the hosts, the problems and questions only say what could not be seen. */
function lacksHostAccess(site: Site, { problems }: RecoverySummary): boolean {
  return hasOnlyAddresses(site) && problems.length > 0;
}

/**
 * Plans the way out of an outage: wait, start or restart members, remove old ids, replace members, rebuild from the best file,
 * restore a backup, or bring ovn-northd back. What only a person can decide is left alone and listed in `questions`.
 */
export function planRecovery(site: Site, facts: RecoveryFacts, options: RecoveryOptions = {}): RecoveryPlan {
  const relays = findRelays(site, facts.observation, { ...facts, ...options });
  const { site: voting, hosts } = withoutRelays(site, facts.hosts, relays);
  const plan = planForMembers(
    voting,
    { ...facts, hosts: { ...hosts, relays }, observation: markRelays(facts.observation, relays) },
    options,
  );
  return { ...plan, warnings: [...plan.warnings, ...relayWarnings(relays)] };
}

function planForMembers(site: Site, facts: RecoveryFacts, options: RecoveryOptions): RecoveryPlan {
  const { observation, hosts } = facts;
  const only = hosts.databases.length === 0 ? undefined : hosts.databases;
  const decisions = decide(site, observation, { ...facts, ...options }, only);
  const summary = summarize(decisions);

  const { records = [] } = hosts;
  const unfinished = [...new Set([...openRecords(records).map(({ plan }) => plan), ...(options.unfinished ?? [])])];
  const isFrozen = options.thaw === true || [site.platform, ...openRecords(records)].some((one) => one?.isFrozen);
  const context = repairContext(isFrozen ? withScaledThaw(site) : site, hosts, decisions);
  const finishing = finishingParts(context, decisions, { records, unfinished, isFrozen });
  const changes = [...repairSteps(context, hosts, decisions), ...finishing.flatMap((part) => part.steps)];
  const situation = northdSituation(site, facts, decisions);
  const needs = recoveryNeeds(situation, facts, decisions, options);
  const repair = planNorthd(context, situation, changes, needs);

  // A plan without steps only closes records. That is pointless if they are open for a pause that it cannot end.
  const isInterrupted = unfinishedRecords(records).length + (options.unfinished?.length ?? 0) > 0;
  const closesRecords = finishing.length > 0 && (isInterrupted || repair.fields.leftPaused === undefined);
  const isIdle = repair.steps.length + summary.actions.length === 0 && !closesRecords;
  const outages = clientOutagesOf(decisions);
  const steps = isIdle ? [] : [...repair.steps, ...proofsOf(context, decisions, repair)];

  // Only a step that starts a server can reopen the client ports.
  const mayReopen = steps.some(({ effects = [] }) =>
    effects.some(({ type }) => type === "start" || type === "restart"),
  );
  // Starting the databases may start ovn-northd too. The proof at the end shows that.
  const open = [
    ...summary.questions,
    ...(mayReopen ? [] : outages),
    ...repair.questions,
    ...(isIdle ? needs.questions : []),
    ...otherDatabaseQuestions(site, facts),
  ];
  const lacksAccess = lacksHostAccess(site, summary);
  const questions = lacksAccess ? [NEEDS_HOST_ACCESS] : withSiteFileHints(site, open);
  const shared = sharedStop(site, decisions);
  const endsWait = !isIdle && isAwaited(records) && !awaitsResync(decisions) && decisions.every(endsWorking);
  const refusals = [
    ...missingCommands(site, decisions),
    ...standbyBlockers(site, decisions),
    ...startsBesideHold(site, steps),
    ...repair.blockers,
    ...shared.blockers,
    ...(endsWait ? missingPortsBlockers(facts, options) : []),
  ];
  const restoresNorthbound = decisions.some(
    (decision) => decision.key === "nb" && restoredBackup(decision) !== undefined,
  );
  const { standalone = [] } = context;
  const isStandalone = standalone.length > 0;
  const scope = {
    databases: only,
    restoresNorthbound,
    relaysEmptySouthbound: relaysEmptySouthbound(facts, decisions),
    isStandalone,
  };
  const stageRefusals = stageBlockers(site, hosts.records, options, scope);
  const plan = makePlan(observation, {
    id: hosts.id,
    kind: "recovery",
    title: `Recover ${decisions.map(({ database }) => database).join(" and ")}`,
    databases: decisions.map(({ database }) => database),
    ...clusterFields(decisions),
    ...repair.fields,
    ...(endsWait && hasStartedEmpty(records) && { recreatesBindings: true }),
    ...schemaFields(facts, decisions),
    ...(isStandalone && { standalone: standalone.map((key) => DATABASE_NAMES[key]) }),
    ...(unfinished.length === 0 ? {} : { supersedes: unfinished }),
    isDone: isIdle && questions.length === 0,
    // Questions block only a plan that has nothing else to do. A misplaced flag hides the refusals that may follow from it.
    blockers: isIdle ? questions : withSiteFileHints(site, stageRefusals.length > 0 ? stageRefusals : refusals),
    steps,
  });

  const rebuilt = decisions.filter(isRebuilt);
  const sources = rebuilt.flatMap((one) => (startsEmpty(one) ? [] : one.outcome.source)).filter(isSavedFile);
  const clustered = sources.filter(({ database }) => !standalone.includes(database));
  const contained = containedMembers(context);
  const before = contained.length === 0 ? [] : [`stop the conflicting cluster on ${contained.join(", ")}`];
  const after = isIdle ? [] : finishing.map(({ text }) => text);
  const line = (...parts: readonly string[]): string[] => [parts.join("; ")].filter(Boolean);
  return {
    ...plan,
    ...summary,
    problems: lacksAccess ? [] : [...summary.problems, ...erasedSouth(facts, decisions), ...needs.problems],
    actions: [
      ...line(...before, ...repair.summary.before),
      ...summary.actions,
      ...keptSettingsWarnings(sources).map(({ text }) => text),
      ...shared.actions,
      ...line(...repair.summary.after, ...after),
    ],
    losses: [
      ...summary.losses,
      ...trafficLoss(site, facts, decisions, isStandalone),
      ...(endsWait ? missingPortsLoss(hosts.boundPorts) : []),
    ],
    questions: isIdle || stageRefusals.length === 0 ? questions : [],
    kind: "recovery",
    warnings: [
      ...(isIdle ? uncheckedLosses(facts) : []),
      ...summary.warnings,
      ...repair.warnings,
      ...(mayReopen ? outages : []),
      ...keptSettingsWarnings(sources),
      ...timerWarnings(site, { ...hosts, timers: decisions.flatMap(memberTimers) }, clustered),
      ...neutronWarnings(site, sources),
    ],
    workFolder: hosts.workFolder,
    rebuilt: rebuilt.map(({ database }) => database),
  };
}

function missingPortsBlockers({ hosts }: RecoveryFacts, { accept = [] }: RecoveryOptions): PlanFinding[] {
  const findings = new Findings(accept);
  const risk = missingPortsRisk(hosts.boundPorts);
  if (risk !== undefined) findings.refuse("SOUTHBOUND_ERASED", risk.text, risk.remedy);
  return findings.blockers;
}

/** A backup that is not the source, such as a damaged one, may show a conversion that the source has missed. */
function schemaFields(
  { hosts, backups = [] }: RecoveryFacts,
  decisions: readonly Decision[],
): Pick<Plan, "schemaVersions"> {
  const rebuilt = decisions.filter(isRebuilt);
  const usedBy = (key: DatabaseKey): (string | undefined)[] => {
    const { clusterId } = rebuilt.find((decision) => decision.key === key) ?? {};
    const own = backups.filter(({ database, cid }) => database === key && cid === clusterId);
    return own.map(({ schemaVersion }) => schemaVersion);
  };
  return expectedSchemas(
    hosts,
    rebuilt.map(({ key }) => key),
    usedBy,
  );
}

function relaysEmptySouthbound({ hosts }: RecoveryFacts, decisions: readonly Decision[]): boolean {
  const south = decisions.find(({ key }) => key === "sb");
  if (south === undefined || !hasSouthboundRelays(hosts)) return false;
  const running = south.servers.filter(({ state }) => state !== "stopped");
  return running.some(({ clusterId = "" }) => bootstrappedIn(south).includes(clusterId));
}

function trafficLoss(
  site: Site,
  facts: RecoveryFacts,
  decisions: readonly Decision[],
  isStandalone: boolean,
): string[] {
  const first = decisions.find((decision) => {
    const backup = restoredBackup(decision);
    return backup !== undefined && (backup.isContinuous !== true || isBehindLastCommit(backup, facts));
  });
  if (first === undefined || awaitsResync(decisions)) return [];
  return [
    first.key === "nb"
      ? newerPortsLoss(site, isStandalone || relaysEmptySouthbound(facts, decisions))
      : UNTRANSLATED_PORTS,
  ];
}

function proofsOf(context: PlanContext, decisions: readonly Decision[], { afterProof, staysDown }: NorthdPlan): Step[] {
  return proofSteps(context.site, {
    members: Object.fromEntries(decisions.filter(endsWorking).map((one) => [one.key, connectedAfter(one)])),
    counted: Object.fromEntries(
      decisions.filter(isRebuilt).map(({ key }) => [key, rowsIn(standaloneFile(context, key))]),
    ),
    empty: decisions.filter(startsEmpty).map(({ key }) => key),
    connectMs: context.connectMs,
    standalone: context.standalone,
    afterProof,
    databasesOnly: staysDown,
  });
}

/** Returns which clusters a plan is about, and which it discards. */
export function clusterFields(
  decisions: readonly Decision[],
): Pick<Plan, "clusterIds" | "givesUp" | "keptIndexes" | "accidental" | "chosen"> {
  const givesUp = decisions.flatMap((decision) => {
    const ids = new Set(discardOf(decision).servers.flatMap(({ clusterId }) => clusterId ?? []));
    return ids.size === 0 ? [] : [[decision.database, [...ids]] as const];
  });
  const keptIndexes = decisions
    .filter((decision) => discardOf(decision).servers.length > 0)
    .map(({ database, servers, clusterId }) => {
      const own = servers.filter((server) => server.clusterId === clusterId);
      return [database, Math.max(0, ...own.map(({ committed }) => committed))] as const;
    });
  const accidental = decisions.flatMap(bootstrappedIn);
  const chosen = decisions
    .filter(isRebuilt)
    .flatMap((one) => (one.outcome.isChosen || startsEmpty(one) ? one.database : []));
  return {
    clusterIds: Object.fromEntries(
      decisions.flatMap(({ database, clusterId }) => (clusterId ? [[database, clusterId]] : [])),
    ),
    ...(givesUp.length === 0
      ? {}
      : { givesUp: Object.fromEntries(givesUp), keptIndexes: Object.fromEntries(keptIndexes) }),
    ...(accidental.length === 0 ? {} : { accidental }),
    ...(chosen.length === 0 ? {} : { chosen }),
  };
}

/** Returns why the platform cannot carry out the decisions. */
export function missingCommands(site: Site, decisions: readonly Decision[]): PlanFinding[] {
  const { profile } = site;
  const started = decisions.flatMap(startedBy);
  const names = decisions.flatMap((decision) => {
    const { key, outcome } = decision;
    const replaced =
      outcome.kind === "rebuild" ? outcome.members : changesOf(decision).rejoins.map(({ server }) => server);
    return replaced
      .filter(
        ({ member }) => member.host.kind === "none" || whyNoFileExchange(site, { member, key }, isRebuilt(decision)),
      )
      .map(({ name }) => name);
  });
  if (names.length === 0 && started.length > 0 && profile.pods?.onlyRestarts === true) {
    const text =
      `${started.map(({ name }) => name).join(", ")} would need a new pod, ` +
      "which might fail to start while the cluster is unhealthy";
    return [{ code: "NO_COMMANDS", text, ...advised(noFilesRemedy(profile)) }];
  }
  if (names.length === 0) return [];
  const text = `ovnha cannot replace the database files on ${[...new Set(names)].join(", ")} from this machine`;
  return [{ code: "NO_COMMANDS", text, ...advised(noFilesRemedy(profile)) }];
}
