/** What ovn-northd needs, once it is settled which Northbound is the real one. */
import type { Site, SiteMember } from "@ovnha/cluster/core";
import type { PlanFinding } from "../../plan/plan.ts";
import { openRecords, type PlanRecord, unfinishedRecords } from "../../plan/record.ts";
import type { Step } from "../../plan/step.ts";
import type { Decision } from "../../steps/decision.ts";
import { stoppedBy } from "../../steps/northd.ts";
import type { NorthdState } from "../../survey/facts.ts";
import type { Survey } from "../../survey/survey.ts";

export interface NorthdNeeds {
  /** The instances to start, and those to resume. */
  readonly stopped: readonly SiteMember[];
  readonly paused: readonly SiteMember[];
  /** Those of `stopped` that start only after another instance has translated a change. */
  readonly deferred?: readonly SiteMember[];
  /** No instance translates, because each refuses a database as stale: it was rebuilt with a lower log index. */
  readonly isStale: boolean;
  /** The examination has seen no such refusal, and the instances may only be looking for a new leader. */
  readonly isDoubtful?: boolean;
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

export const NO_NORTHD_NEEDS: NorthdNeeds = { stopped: [], paused: [], isStale: false, problems: [], questions: [] };

export function northdNeeds(
  site: Site,
  { hosts, hadNorthd, notices }: Survey,
  decisions: readonly Decision[],
): NorthdNeeds {
  const [north, south] = decisions;
  if (north?.proved === undefined || south?.proved === undefined || north.isOpen === true) return NO_NORTHD_NEEDS;
  const inState = (...states: readonly NorthdState[]): SiteMember[] =>
    site.members.filter(({ name }) => states.includes(hosts.northd?.[name] ?? "unknown"));
  const excluded = (notices ?? []).flatMap(({ excludes = [] }) => excludes);
  const running = inState("active", "standby", "silent", "cut off");
  const runs = running.length > 0;
  const unfinished = unfinishedRecords(hosts.records ?? []);
  // Even a plan that has ended may have left an instance paused. On a site that no plan has touched, an operator did it.
  const seenPaused = hosts.records?.length || !runs ? inState("paused") : [];
  const paused = [...seenPaused, ...stoppedBy(openRecords(hosts.records ?? []), site, hosts)];
  // An interrupted rebuild may have started a member's servers, but not yet its ovn-northd.
  const startsAll = !runs || unfinished.some(({ kind, stage }) => kind === "recovery" && stage === "placed");
  // While Northbound does not answer, the site's commands for ovn-northd are what says that it belongs on the members.
  const missing = (excluded.includes("northd-down") ? [] : inState("stopped")).filter(
    ({ name, northd }) =>
      (hadNorthd ?? northd !== undefined) && north.proved?.includes(name) && (startsAll || isStarted(north, name)),
  );
  const stopped = missing.filter(({ northd }) => northd !== undefined);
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
  // An instance that has never written to this Northbound may refuse one that was created by hand, without the rows.
  const isStale =
    ((isCutOff && hadNorthd !== false) || (isUndone && seenPaused.length > 0)) && decisions.every(hasOneCluster);
  const isDown = !runs && paused.length + missing.length > 0;
  const problems = [
    ...(isDown && missing.length > 0 ? ["ovn-northd is stopped"] : []),
    ...(paused.length > 0 ? ["ovn-northd is paused"] : []),
    ...(isCutOff ? ["ovn-northd is not connected to the databases"] : []),
  ];
  const questions = [
    ...(isDown && paused.length + stopped.length === 0 ? [NOT_STARTED] : []),
    ...(isCutOff && !isStale ? [hadNorthd === false ? NEVER_SERVED : NOT_RESET] : []),
  ];
  const isDoubtful = !isUndone && notices?.every(({ code }) => code !== "northd-stale") === true;
  return { stopped, paused, deferred, isStale, isDoubtful, problems, questions };
}

/** A plan that has ended at one of these stages may not have stopped the Northbound for which it paused ovn-northd. */
const EARLY_STAGES: readonly PlanRecord["stage"][] = ["prepared", "stopped", "undone"];

/**
 * Returns the blockers of steps that end an earlier plan's pause of ovn-northd while a member cannot be inspected. ovn-northd may
 * still reach an empty Northbound on that member, even though ovnha cannot.
 */
export function resumeBlockers(
  { hosts }: Survey,
  decisions: readonly Decision[],
  steps: readonly Step[],
): PlanFinding[] {
  const pause = earlyPause(hosts);
  const resumes = steps.some(({ effects = [] }) =>
    effects.some(({ type }) => type === "resume northd" || type === "start northd"),
  );
  if (pause === undefined || !resumes) return [];
  return (decisions.find(({ key }) => key === "nb")?.unverified ?? []).map(({ name }) => ({
    code: "SECOND_CLUSTER",
    text:
      `operation ${pause.plan} paused ovn-northd. Resuming it could erase Southbound, ` +
      `because ${name} may be serving an empty Northbound`,
    remedy:
      `restore access to ${name}. Add --stopped ${name} only if it is powered off and will stay off. ` +
      "Until then, you can repair one database at a time with --db",
    flags: ["--stopped", name],
  }));
}

/** Returns the plan that has left ovn-northd paused or stopped, if it ended at an early stage. */
function earlyPause({ records = [], northd = {} }: Survey["hosts"]): PlanRecord | undefined {
  const [last] = records;
  // The record of a rollback does not show whether each instance could be resumed.
  if (last?.stage === "undone" && Object.values(northd).includes("paused")) return last;
  return openRecords(records).find(({ isPaused, stage }) => isPaused && EARLY_STAGES.includes(stage));
}

function isLargeRebuild({ rebuild }: Decision): boolean {
  if (rebuild === undefined) return false;
  const { source } = rebuild;
  return ("takenMs" in source ? source.contentBytes : (source.file?.sizeBytes ?? 0)) >= LARGE_SOUTHBOUND_BYTES;
}

/** The host of such a member may have come up without its services. */
function isStarted({ servers }: Decision, name: string): boolean {
  return servers.some((server) => server.name === name && server.state === "stopped");
}

function hasOneCluster({ servers, clusterId }: Decision): boolean {
  return servers.every((server) => server.state !== "unknown" && (server.clusterId ?? clusterId) === clusterId);
}

const NOT_STARTED: PlanFinding = {
  code: "NO_COMMANDS",
  text: "ovn-northd is not running on any member, so Southbound is not being updated",
  remedy:
    "start ovn-northd, or set northd.start in the site file so that ovnha can start it. " +
    "If it runs on other hosts, set layout.northd to false",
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
