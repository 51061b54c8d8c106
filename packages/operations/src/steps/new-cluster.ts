/** The steps that put new clusters in the place of the members' files, in their order. A rebuild and a restore both use them. */
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey, HERE } from "@ovnha/cluster/internal/core";
import type { StepEffect } from "../plan/effect.ts";
import { rowsIn } from "../plan/places.ts";
import { serverRef } from "../plan/server.ts";
import { type Action, type Check, NOTHING, type ServerRef, type Step, step } from "../plan/step.ts";
import { commandText } from "../plan/text.ts";
import type { RestoreFacts } from "../survey/facts.ts";
import {
  control,
  controlEffects,
  createsCluster,
  effectsOn,
  type PlanContext,
  placed,
  run,
  serving,
  type Target,
  targetText,
  wasRunning,
} from "./context.ts";
import { diskNeeds } from "./disk-needs.ts";
import { moveStep, placeStep, stageStep } from "./files.ts";
import { forgetSteps, liftSteps } from "./guard.ts";
import { memberFile, type NewCluster, prepareSteps, standaloneFile } from "./new-files.ts";
import { loadedStep } from "./proof.ts";
import { hasRoom, preflightStep, stopStep } from "./servers.ts";

export interface Exchange {
  readonly clusters: readonly NewCluster[];
  /** Databases whose files are moved away without new ones, so that the start script creates them. */
  readonly cleared: readonly DatabaseKey[];
  /** Stops the controllers of the platform meanwhile. */
  readonly freezes: boolean;
  /** What must hold before the servers are stopped, and before their files are moved. */
  readonly lost: readonly Check[];
  /** How long those checks may take to hold, in ms. */
  readonly patienceMs?: number;
  /** What must hold in addition before the servers are stopped, and before their files are moved. */
  readonly beforeStop?: readonly Check[];
  readonly beforeMove?: readonly Check[];
  /** An undo brings back the site's own cluster and no other, so it is safe to make the clients accept whatever starts. */
  readonly resetsOnUndo?: boolean;
  /** Steps between the preparation and the stop. */
  readonly onceReady?: readonly Step[];
}

/**
 * Whatever can fail without touching the cluster is done while the servers run: the new files are made, compared and sent to
 * their hosts. While they are stopped, files are only renamed. All old files are away before a new one is in place, so that at no
 * moment two clusters can be started. The steps end when each new cluster has a quorum and the restored rows.
 */
export function newClusterSteps(context: PlanContext, hosts: RestoreFacts, exchange: Exchange): Step[] {
  const { site } = context;
  const { clusters, cleared, lost, patienceMs, beforeStop = [], beforeMove = [], onceReady = [] } = exchange;
  const sources = clusters.map(({ source }) => source);
  const created = sources.map(({ database }) => database);
  const databases = [...created, ...cleared];
  const all = databases.flatMap((key) => serving(site, key).map((member): Target => ({ member, key })));
  const isFinished = (key: DatabaseKey): boolean => createsCluster(context, key);
  const withFile = all.filter(
    (target) => created.includes(target.key) && (isFinished(target.key) || isFirst(context, target)),
  );
  const files = withFile.map((target) => ({
    ...target,
    from: isFinished(target.key) ? memberFile(context, target) : standaloneFile(context, target.key),
  }));
  const left = all.filter((target) => !withFile.includes(target));
  const freezes = exchange.freezes && site.profile.freeze.length > 0;
  const patient = (one: Step): Step => (patienceMs === undefined ? one : { ...one, patienceMs });
  const isEmpty = (key: DatabaseKey): boolean =>
    sources.some(({ database, kind }) => database === key && kind === "schema");
  return [
    preflightStep(all, diskNeeds(site, { ...hosts, sources }, databases)),
    ...clusters.flatMap((cluster) => prepareSteps(context, cluster)),
    stageStep(context, "send", files),
    ...onceReady,
    ...(freezes ? [patient(freezeStep(context, lost))] : []),
    patient(stopAllStep(context, all, [...lost, ...beforeStop])),
    moveStep(context, "move", all, [...lost, ...beforeMove]),
    ...forgetSteps(context, site.members, { mayBeStandalone: !databases.every(isFinished) }),
    placeStep<Target>(context, "place", files, (target) => fileEffect(context, target, clusters), left),
    ...liftSteps(context, site.members, databases, { left }),
    { ...startAllStep(context, withFile, exchange.resetsOnUndo === true), before: files.map(placed) },
    ...created.map((key) =>
      loadedStep(key, serversOf(context, withFile, key), rowsIn(standaloneFile(context, key)), isEmpty(key)),
    ),
    ...(freezes ? [thawStep(context)] : []),
  ];
}

function serversOf({ standalone }: PlanContext, targets: readonly Target[], key: DatabaseKey): ServerRef[] {
  return targets.filter((target) => target.key === key).map(({ member }) => serverRef(member, key, standalone));
}

/** Whether the start script of this member creates the cluster, where a standalone file is restored. */
function isFirst({ site }: PlanContext, { member, key }: Target): boolean {
  return serving(site, key)[0] === member;
}

function fileEffect(context: PlanContext, target: Target, clusters: readonly NewCluster[]): StepEffect {
  const { site } = context;
  const { key } = target;
  const names = serving(site, key).map(({ name }) => name);
  const common = { database: DATABASE_NAMES[key], member: target.member.name };
  const { source, isChosen } = clusters.find((cluster) => cluster.source.database === key) ?? {};
  const owner = site.members.find(({ name, databases }) => name === source?.at && databases[key].file === source.path);
  const create = { ...common, type: "create", ...(owner && !isChosen && { from: owner.name }) } as const;
  // Like a finished cluster, a standalone database is never stale to its clients.
  const isAcceptedByClients = context.standalone?.includes(key) || (createsCluster(context, key) && source);
  if (isAcceptedByClients) return { ...create, members: names };
  return isFirst(context, target)
    ? create
    : { ...common, type: "join", through: names.filter((name) => name !== common.member) };
}

/** The effects of a command that starts or stops all servers of the site. */
function onAll({ site }: PlanContext, verb: "start" | "stop"): StepEffect[] {
  return effectsOn(
    site.members.flatMap((member) => member.serves.map((key) => ({ member, key }))),
    verb,
  );
}

export function freezeStep({ site: { profile } }: PlanContext, before: readonly Check[]): Step {
  return step({
    id: "freeze",
    phase: "freeze",
    title: "Stop the controllers, so that nothing writes while the databases are replaced",
    before,
    do: profile.freeze.map((command) => run(HERE, command)),
    undo: {
      kind: "actions",
      title: "Start the controllers again",
      before: [],
      actions: profile.thaw.map((command) => run(HERE, command, true)),
    },
  });
}

export function thawStep({ site: { profile } }: PlanContext): Step {
  return step({
    id: "thaw",
    phase: "after",
    title: "Start the controllers again",
    do: profile.thaw.map((command) => run(HERE, command)),
  });
}

/** Stops these servers. A platform that can only stop all of its servers together does that. */
export function stopAllStep(context: PlanContext, all: readonly Target[], before: readonly Check[]): Step {
  const { profile } = context.site;
  const each = stopStep(context, "stop", all, before);
  if (profile.control === "each") return each;
  // A database that gets no new files is stopped too, and an earlier step may have started it.
  const stopsOthers = context.site.members.some((member) =>
    member.serves.some((key) => !all.some((target) => target.key === key)),
  );
  // A rebuild's site has only the databases that it rebuilds.
  const ran =
    stopsOthers || all.some(({ member }) => DATABASE_KEYS.some((key) => wasRunning(context, member.name, key)));
  return {
    ...each,
    title: "Stop all members of both databases",
    do: profile.stopAll.map((command) => run(HERE, command)),
    effects: onAll(context, "stop"),
    undo: ran
      ? {
          kind: "actions",
          title: "Start all members with their old database files",
          before: [],
          ...controlAll(context, all, "start", true),
        }
      : NOTHING,
  };
}

/** The commands that start or stop these servers, or all servers where the platform knows no other way, and their effects. */
export function controlAll(
  context: PlanContext,
  targets: readonly Target[],
  verb: "start" | "stop",
  mayFail: boolean = false,
): { readonly actions: Action[]; readonly effects: StepEffect[] } {
  const { profile } = context.site;
  if (profile.control === "each")
    return { actions: control(context, targets, verb, mayFail), effects: controlEffects(context, targets, verb) };
  const commands = verb === "start" ? profile.startAll : profile.stopAll;
  return { actions: commands.map((command) => run(HERE, command, mayFail)), effects: onAll(context, verb) };
}

const FIRST_ELECTION =
  "to speed up the first election, " +
  "ovnha sends the Raft message become_leader (and vote_reply after a split vote) to the new servers. " +
  "Neither message can depose a leader";

/** One member that cannot start, as with a full disk, must not keep the others from serving. A later step reports it. */
function startAllStep(context: PlanContext, targets: readonly Target[], resetsOnUndo: boolean): Step {
  const { profile } = context.site;
  const keys = [...new Set(targets.map(({ key }) => key))];
  const finished = keys.filter((key) => createsCluster(context, key));
  const isFinished = finished.length > 0;
  const { actions, effects } = controlAll(context, targets, "start", isFinished && profile.control === "each");
  const stop = controlAll(context, targets, "stop");
  const isHastened = isFinished && targets.some(({ member, key }) => /^(tcp|ssl):/.test(member.addresses[key] ?? ""));
  return step({
    id: "start",
    phase: "start",
    title: `Start ${targetText(targets)}, and wait ${isFinished ? "for a quorum" : "until each server is connected"}`,
    do: actions,
    ...(isHastened && { note: FIRST_ELECTION }),
    effects,
    after: keys.flatMap((key): Check[] =>
      finished.includes(key)
        ? [{ kind: "majority", servers: serversOf(context, targets, key), cid: context.ids.cid(key) }]
        : serversOf(context, targets, key).map((server) => ({ kind: "connected", server, cid: undefined })),
    ),
    during: isFinished ? [] : targets.map(hasRoom),
    waitMs: context.connectMs,
    undo: {
      kind: "actions",
      title: `Stop ${targetText(targets)}`,
      before: [],
      actions: [...stop.actions, ...(isFinished ? staleAfterUndo(context, resetsOnUndo, finished) : [])],
      effects: stop.effects,
    },
  });
}

/** The old cluster has a lower log index than the one that clients have seen since. */
export function staleAfterUndo(
  { site: { profile } }: PlanContext,
  resets: boolean = false,
  replaced: readonly DatabaseKey[] = DATABASE_KEYS,
): Action[] {
  const affected = profile.clients.filter(({ who }) => who !== "ovn-controller" || replaced.includes("sb"));
  const actions = affected.map(({ who, command, note, at }): Action => {
    // It follows the commands that stop the new cluster, because it has their lane.
    if (resets && at === "here") return { kind: "reset", who, places: [HERE], commands: [command] };
    const text =
      `If ${who} has connected to the new cluster, ` +
      `reset it once the old cluster is working (${note}):\n  ${commandText(command)}`;
    return { kind: "tell", text };
  });
  return profile.pods === undefined && actions.length > 0
    ? [...actions, { kind: "tell", text: RESTART_NEUTRON }]
    : actions;
}

/** The Python client remembers the highest index too. The names of its services differ with each installer. */
const RESTART_NEUTRON =
  "On OpenStack, restart the Neutron server and its OVN agents, such as the metadata agent, " +
  "once the old cluster is working. They reject the old cluster until they are restarted.";
