/** Decides which instances of ovn-northd each kind of operation wants to pause, resume, start or reset. */
import { advised } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../plan/plan.ts";
import { openRecords, type PlanRecord, unfinishedRecords } from "../plan/record.ts";
import {
  awaitsResync,
  connectedAfter,
  type Decision,
  discardOf,
  endsWorking,
  isInDoubt,
  isRebuilt,
  isSavedFile,
} from "../steps/decision.ts";
import type { NorthdState } from "../survey/facts.ts";
import { acceptedClusters } from "../survey/identity-records.ts";
import type { Server } from "../survey/server.ts";
import type { Survey } from "../survey/survey.ts";
import type { NorthdIntent } from "./plan.ts";
import { type Instance, mayRun, type NorthdSituation } from "./state.ts";

export interface NorthdNeeds extends NorthdIntent {
  readonly problems: readonly string[];
  /** What keeps it from translating that no step can repair. */
  readonly questions: readonly PlanFinding[];
}

/**
 * The Southbound leader does nothing else while it builds a new client's copy, which takes about a second at this size. Several
 * copies at once delay the active instance, and can outlast the election timer.
 */
const LARGE_SOUTHBOUND_BYTES = 10e6;
/** The instances that read a large new Southbound at once. The second takes over if the first fails to start or connect. */
const FIRST_INSTANCES = 2;

const NO_NEEDS: NorthdNeeds = { problems: [], questions: [] };

/** Returns the instances that one of these plans has left paused. */
export function pausedBy({ instances }: NorthdSituation, plans: readonly Pick<PlanRecord, "plan">[]): Instance[] {
  return instances.filter((instance) => plans.some(({ plan }) => plan === instance.pausedBy?.plan));
}

/** Returns the services without a control socket that may have gone down in the outage. Starting a running service does nothing. */
function unobservable(instances: readonly Instance[]): Instance[] {
  return instances.filter(({ folder, state }) => folder === undefined && (state === "unknown" || state === "stopped"));
}

/** Returns what a restore wants. `isWhole`: both databases work afterwards, so it ends the pauses of earlier plans. */
export function restoreNeeds(
  { site, instances }: NorthdSituation,
  {
    isFirstStage,
    isWhole,
    restoresNorthbound,
  }: Readonly<Record<"isFirstStage" | "isWhole" | "restoresNorthbound", boolean>>,
): NorthdIntent {
  if (isFirstStage) return { hold: instances.filter(mayRun) };
  if (!isWhole) return { start: restoresNorthbound ? unobservable(instances) : [] };
  const isDown = instances.every(({ state }) => state === "stopped");
  return {
    // Otherwise, the instances are restarted together with the servers.
    resume: instances.filter((instance) => site.profile.control === "each" && instance.pausedBy !== undefined),
    start: isDown ? instances.filter(({ member }) => member.northd !== undefined) : unobservable(instances),
  };
}

type ResetOptions = { readonly resetClients?: boolean | undefined; readonly hasStaleClients?: boolean | undefined };

/** Returns what a recovery wants, once it is settled which Northbound is the real one. */
export function recoveryNeeds(
  { instances, isErased }: NorthdSituation,
  { hosts, hadNorthd, notices, kept, accepted = [], observation }: Survey,
  decisions: readonly Decision[],
  { resetClients = false, hasStaleClients = false }: ResetOptions = {},
): NorthdNeeds {
  const [north, south] = decisions;
  if (awaitsResync(decisions)) {
    // After the first stage, only a control socket shows that an instance has been restarted.
    const isFirstStage = north?.outcome.kind === "rebuild";
    return { ...NO_NEEDS, hold: instances.filter((one) => (one.folder === undefined ? isFirstStage : mayRun(one))) };
  }
  const erased = isErased ? [HOLDER_UNSEEN] : [];
  const members = decisions.flatMap(connectedAfter);
  const isSettled = decisions.every((one) => endsWorking(one) && !isInDoubt(one) && !isRebuilt(one));
  const owedReset = hasStaleClients && isSettled ? { members, runs: resetClients } : undefined;
  if (north === undefined || south === undefined || !decisions.every(endsWorking) || isInDoubt(north))
    return { ...NO_NEEDS, reset: owedReset, questions: erased };
  const inState = (...states: readonly NorthdState[]): Instance[] =>
    instances.filter(({ state }) => states.includes(state));
  const excluded = (notices ?? []).flatMap(({ excludes = [] }) => excludes);
  const running = inState("active", "standby", "silent", "cut off");
  // A service without a control socket is seen only when it is stopped.
  const runs = running.length > 0 || inState("unknown").some(({ folder }) => folder === undefined);
  const unfinished = unfinishedRecords(hosts.records ?? []);
  // Even a plan that has ended may have left an instance paused. On a site that no plan has touched, an operator did it.
  const paused = hosts.records?.length || !runs ? inState("paused") : [];
  // An interrupted rebuild may have started a member's servers, but not yet its ovn-northd.
  const startsAll = !runs || unfinished.some(({ kind, stage }) => kind === "recovery" && stage === "placed");
  const owed = openRecords(hosts.records ?? []).flatMap((record) => record.paused ?? []);
  // While Northbound does not answer, the site's commands for ovn-northd are what says that it belongs on the members.
  const missing = (excluded.includes("northd-down") ? [] : inState("stopped")).filter(
    ({ name, member: { northd } }) =>
      (hadNorthd ?? northd !== undefined) &&
      connectedAfter(north).includes(name) &&
      (startsAll || owed.includes(name) || isStarted(north, name)),
  );
  const stopped = missing.filter(({ member }) => member.northd !== undefined);
  // A running instance may need 24 s to find the leader, and a new one finds it at once. So one always starts early.
  const deferred = isLargeRebuild(south) ? stopped.slice(Math.max(1, FIRST_INSTANCES - running.length)) : [];
  const isCutOff =
    !excluded.includes("northd-stale") &&
    north.works &&
    south.works &&
    inState("active", "silent").length === 0 &&
    inState("cut off").length > 0;
  // An undo leaves an instance paused if it refuses the old cluster, after it has seen the new one.
  const [last] = hosts.records ?? [];
  const isUndone = north.works && south.works && (last?.stage === "undone" || last?.undoes !== undefined);
  // A reset takes away what keeps an instance from an accidental cluster, so every member must be known to have none.
  // An instance that has never written to this Northbound may refuse one that was created by hand, without the rows. Only an
  // operator can say that it is the right one.
  const isChosen =
    kept?.nb !== undefined || [...accepted, ...acceptedClusters(observation)].includes(north.clusterId ?? "");
  const mayServe = hadNorthd !== false || isChosen;
  const isStale =
    ((isCutOff && mayServe) || (isUndone && paused.some(({ folder }) => folder !== undefined))) &&
    decisions.every(hasOneCluster);
  const isDown = !runs && paused.length + missing.length > 0;
  const problems = [
    ...(missing.some(({ name }) => isDown || owed.includes(name)) ? ["ovn-northd is stopped"] : []),
    ...(paused.length > 0 ? ["ovn-northd is paused"] : []),
    ...(isCutOff ? ["ovn-northd is not connected to the databases"] : []),
  ];
  const questions = [
    ...erased,
    ...(isDown && paused.length + stopped.length === 0 ? [NOT_STARTED] : []),
    ...(isCutOff && !isStale ? [mayServe ? NOT_RESET : NEVER_SERVED] : []),
  ];
  // Unless the examination has seen a refusal, the instances may only be looking for a new leader.
  const isOnlyNorthd = !isUndone && notices?.every(({ code }) => code !== "northd-stale") === true;
  const isOutranked = decisions.some(discardsLongerLog) && decisions.every(hasOneCluster);
  const everyClient = isOutranked ? { members, runs: resetClients } : owedReset;
  const reset = everyClient ?? (isStale ? { members, runs: resetClients, isOnlyNorthd } : undefined);
  return {
    start: [...new Set([...stopped, ...(discardOf(north).servers.length > 0 ? unobservable(instances) : [])])],
    resume: paused,
    deferred,
    reset,
    problems,
    questions,
  };
}

/** The clients of a discarded cluster reject the one that stays as stale, if its log is shorter. A rebuild begins above both. */
function discardsLongerLog(decision: Decision): boolean {
  const lastIndex = (servers: readonly Server[]): number => Math.max(0, ...servers.map(({ log }) => log.index));
  const own = decision.servers.filter(({ clusterId }) => clusterId === decision.clusterId);
  return !isRebuilt(decision) && lastIndex(discardOf(decision).servers) > lastIndex(own);
}

function isLargeRebuild({ outcome }: Decision): boolean {
  if (outcome.kind !== "rebuild") return false;
  const { source } = outcome;
  return (isSavedFile(source) ? source.contentBytes : (source.file?.sizeBytes ?? 0)) >= LARGE_SOUTHBOUND_BYTES;
}

/** The host of such a member may have come up without its services. */
function isStarted({ servers }: Decision, name: string): boolean {
  return servers.some((server) => server.name === name && server.state === "stopped");
}

/** A discarded cluster does not count, because the plan stops it before a reset. */
function hasOneCluster(decision: Decision): boolean {
  const { servers, clusterId } = decision;
  return servers
    .filter((server) => !discardOf(decision).servers.includes(server))
    .every((server) => server.state !== "unknown" && (server.clusterId ?? clusterId) === clusterId);
}

const HOLDER_UNSEEN: PlanFinding = {
  code: "SOUTHBOUND_ERASED",
  text: "Southbound is erased, and ovnha cannot pause the ovn-northd that holds its lock",
  remedy:
    "stop the empty Northbound server, or pause that ovn-northd on its host with `ovn-appctl -t ovn-northd pause`",
};

const NOT_STARTED: PlanFinding = {
  code: "NO_COMMANDS",
  text: "ovn-northd is not running on any member, so Southbound is not being updated",
  ...advised([
    "make sure that no member serves an empty Northbound, and then start ovn-northd.",
    { text: "Alternatively, set northd.start in the site file so that ovnha can start it.", needs: "site-file" },
    "If it runs on other hosts, set layout.northd to false",
  ]),
};

const NEVER_SERVED: PlanFinding = {
  code: "NOT_HEALTHY",
  text:
    "no ovn-northd is connected to both databases. " +
    "Resetting ovn-northd could erase Southbound, because it has never processed this Northbound",
  remedy:
    "if Northbound has lost its data, restore a backup. " +
    "Otherwise, check ovn-northd's log, and the addresses and certificates that it uses for both databases",
};

const NOT_RESET: PlanFinding = {
  code: "NOT_HEALTHY",
  text: "no ovn-northd is connected to both databases, so Southbound is not being updated",
  remedy:
    "repair the members first. ovnha resets ovn-northd only once every member is known to be in the correct cluster",
};
