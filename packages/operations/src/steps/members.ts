/** The steps that bring members back into a cluster that keeps its id. */
import type { Site } from "@ovnha/cluster/internal/core";
import { serverRef } from "../plan/server.ts";
import { silenceMs } from "../survey/conditions.ts";
import type { Condition } from "../plan/condition.ts";
import { alsoDown, serviceActions, serviceEffects } from "../plan/site.ts";
import { type Action, type Check, observed, type Step, step } from "../plan/step.ts";
import { removeIdStep } from "./remove-id.ts";
import { memberFile } from "./new-files.ts";
import { moveStep, placeStep, stageStep } from "./files.ts";
import { forgetSteps, liftSteps } from "./guard.ts";
import { control, controlEffects, placed, type PlanContext, type Target, targetText, unlocked } from "./context.ts";
import { hasRoom, stopStep } from "./servers.ts";
import { isLeaving, type Listed, type Server } from "../survey/server.ts";
import { newFileAddress } from "../survey/protocol.ts";
import { type Decision, discardOf, type Rejoin, votersOf } from "./decision.ts";

/** How long several rounds of an election may take, in ms. A server connects again after at most 8 s. */
export const electionMs = ({ timerMs }: Decision): number => 30_000 + 10 * timerMs;

/**
 * Starts a server with its own file, or restarts it. There is no undo: the cluster may need the server by then. A failure
 * does not keep the other members from starting; the steps that wait for a leader and the proof report it.
 */
export function wakeStep(
  { site }: PlanContext,
  decisions: readonly Decision[],
  decision: Decision,
  server: Server,
): Step {
  const { key, database } = decision;
  const { name: member, state, id = "" } = server;
  const isPod = isInPod(site, decision, server);
  const verb = state === "stopped" && !isPod ? "start" : "restart";
  const beside = verb === "start" ? [] : alsoDown(site, verb, member, database);
  const actions = isPod ? podActions(site, decision, server) : serviceActions(site, verb, member, [database]);
  const mayBeDone =
    state === "hung" || (state === "stopped" && (isPod || actions.some(({ kind }) => kind === "by hand")));
  return step({
    id: isPod ? `pod.${member}` : `${verb}.${key}.${member}`,
    phase: verb,
    title: isPod
      ? `Start a new pod on ${member} with the existing database files`
      : `${verb === "start" ? "Start" : "Restart"} ${database} on ${member} with the existing database file`,
    database,
    member,
    before: observed(
      // A server that finds no file may create a cluster of its own.
      { type: "has-file", database, member, serverId: id },
      // A database that is not recovered may work too.
      ...beside
        .filter((of) => decisions.find((other) => other.database === of)?.works !== false)
        .map((of) => spare(of, member)),
    ),
    do: actions.map((action) => (action.kind === "run" ? { ...action, mayFail: true } : action)),
    effects: serviceEffects(site, verb, member, [database]),
    // It may have recovered, and the cluster may need it by now.
    ...(state === "answers" && decision.works
      ? { after: observed({ type: "caught-up", database, member }), ifDone: "skip" }
      : {}),
    ...(isLeaving(server) ? { after: observed({ type: "staying", database, member }) } : {}),
    ...(mayBeDone ? { after: observed({ type: "answers", database, member }), ifDone: "skip" } : {}),
  });
}

/** Returns whether a restart of the server replaces a pod with both databases. */
export function isInPod(site: Site, { database }: Decision, { name }: Server): boolean {
  return site.profile.pods !== undefined && alsoDown(site, "restart", name, database).length > 0;
}

/** Kubernetes starts a crashed container only after up to 5 minutes, and a new pod at once. */
function podActions(site: Site, { database }: Decision, { name }: Server): Step["do"] {
  const allow = serviceActions(site, "start", name, [database]).filter(({ kind }) => kind === "run");
  return [...serviceActions(site, "restart", name, [database]), ...allow];
}

function spare(database: string, member: string): Condition {
  return { type: "spare", database, member };
}

export function electionStep(decision: Decision): Step {
  const { key, database } = decision;
  const largest = Math.max(0, ...decision.servers.map(({ file }) => file?.sizeBytes ?? 0));
  return step({
    id: `elect.${key}`,
    phase: "verify",
    title: `Wait until ${database} has a leader`,
    database,
    after: observed({ type: "one-leader", database }),
    // A server reads its whole file first, at 2 MB/s or more.
    waitMs: electionMs(decision) + Math.ceil(largest / 2_000),
    acts: false,
  });
}

/** Removes an id that no server has any more. `of`: the member that had it, whose server is stopped. */
export function removeStep({ site }: PlanContext, decision: Decision, { id, address }: Listed, of?: Target): Step {
  const { key, database, timerMs } = decision;
  return removeIdStep(site, {
    id: `remove.${key}.${id.slice(0, 8)}`,
    title: `Remove stale server ID ${id.slice(0, 4)} (${of?.member.name ?? address}) from ${database}`,
    database,
    serverId: id,
    address,
    through: votersOf(decision)
      .map(({ name }) => name)
      .filter((name) => name !== of?.member.name),
    evidence: [
      ...(of === undefined ? [] : [unlocked(of)]),
      ...observed({ type: "unheard", database, server: `${id.slice(0, 4)}@${address}` }),
    ],
    patienceMs: electionMs(decision) + silenceMs(decision),
    waitMs: electionMs(decision),
    repeatMs: 2 * timerMs + 1_000,
  });
}

/** The rejoins of one member, in one database or both. They are done together, because one pod may run both servers. */
export type MemberRejoin = readonly (Rejoin & Target & { readonly decision: Decision })[];

/** Stops the member's servers. Every database in which they vote must keep its majority. */
function retireStep(context: PlanContext, decisions: readonly Decision[], name: string, parts: MemberRejoin): Step {
  const own = parts.map(({ decision }) => decision.database);
  const beside = own.flatMap((database) => alsoDown(context.site, "stop", name, database));
  const voting = decisions.filter(
    (decision) =>
      [...own, ...beside].includes(decision.database) && votersOf(decision).some((voter) => voter.name === name),
  );
  const unseen = beside.filter((of) => !decisions.some(({ database }) => database === of));
  const before = [
    ...[...unseen, ...voting.map(({ database }) => database)].flatMap((database) => observed(spare(database, name))),
    ...parts.flatMap(unchanged),
    ...parts.flatMap(({ decision, server }) => stillDispensable(decision, server)),
  ];
  const stop = {
    ...stopStep(context, `stop.${name}`, parts, before),
    patienceMs: Math.max(...decisions.map(electionMs)),
  };
  const isLast = parts.some(({ server }) => server.disk?.isOpenFile === false);
  return isLast
    ? {
        ...stop,
        undo: {
          kind: "impossible",
          reason: "the server's database file was deleted or replaced, so the server cannot start again",
        },
      }
    : stop;
}

/** The file may have come back since the plan was made, for example with a disk that was mounted late. */
function unchanged({ decision: { database, clusterId = "" }, server, isVoting }: MemberRejoin[number]): Check[] {
  if (isVoting) return [];
  const isOwn = server.clusterId === clusterId;
  // A running server at a new address connects to the others as soon as they run. Its file then grows, and its vote counts.
  if (isOwn && server.movedTo !== undefined && server.state === "answers")
    return observed(spare(database, server.name));
  const index = isOwn ? server.log.index : 0;
  return observed({ type: "no-newer-file", database, member: server.name, clusterId, index });
}

/** Since the plan was made, clients may have written to a new database, or another operator may have rebuilt the cluster. */
export function stillDispensable(decision: Decision, server: Server): Check[] {
  const { key, database, servers } = decision;
  const { empty, bootstrapped, superseded } = discardOf(decision);
  const { name: member, disk, file } = server;
  // The plan names the loss of all rows that follow, however many they become. It names no loss for an empty Northbound.
  const mayGrow = (other: Server): boolean =>
    bootstrapped.includes(other.clusterId ?? "") && (key === "sb" || !empty.includes(other));
  // A member without a cluster may join the one that is given up. An ID that a joining server has only heard is lost at its restart.
  const hasNoCluster = (server.isJoining ? file?.clusterId : server.clusterId) === undefined;
  const growing = (hasNoCluster ? servers : [server]).find(mayGrow)?.clusterId;
  if (growing === undefined && empty.includes(server))
    return [{ kind: "no rows", at: member, database: key, path: server.member.databases[key].file }];
  if (disk === undefined) return [];
  const { clusterId = growing ?? "", lastWriteMs } = file ?? {};
  const same = observed({ type: "same-cluster", database, member, clusterId });
  if (!superseded.includes(server)) return same;
  const last = { index: server.log.index, ...(lastWriteMs === undefined ? {} : { lastWriteMs }) };
  return [...same, ...observed({ type: "no-newer-file", database, member, clusterId, ...last })];
}

/** Keeps the old files, removes the old ids, and lets the member join. Until an id is removed, all of it can be undone. */
export function rejoinSteps(
  context: PlanContext,
  decisions: readonly Decision[],
  name: string,
  parts: MemberRejoin,
): Step[] {
  const files = parts.map((part) => ({ ...part, from: memberFile(context, part) }));
  const others = (decision: Decision): Server[] => votersOf(decision).filter((voter) => voter.name !== name);
  const join = files.map(
    ({ key, decision, server, from }): Action => ({
      kind: "join-cluster",
      database: key,
      member: name,
      to: from,
      address: newFileAddress(server, key),
      // A voter at a new address is asked at both: it may have rejoined by now.
      remotes: others(decision).flatMap(({ address, movedTo }) => [address ?? [], movedTo ?? []].flat()),
      cid: decision.clusterId ?? "",
      sid: context.ids.sid(key, name),
    }),
  );
  const own = context.site.members.filter((member) => member.name === name);
  const keys = parts.map(({ key }) => key);
  const suffix = "-join";
  return [
    step({
      id: `join.${name}`,
      phase: "prepare",
      title: `Create new database files for ${name}`,
      do: join,
      acts: false,
    }),
    stageStep(context, `send.${name}`, files),
    retireStep(context, decisions, name, parts),
    ...parts.flatMap((part) => part.ids.map((line) => removeStep(context, part.decision, line, part))),
    moveStep(
      context,
      `move.${name}`,
      parts,
      parts.flatMap(({ decision, server }) => stillDispensable(decision, server)),
    ),
    ...forgetSteps(context, own, { suffix }),
    placeStep(context, `place.${name}`, parts, ({ decision }) => ({
      type: "join",
      database: decision.database,
      member: name,
      through: others(decision).map((voter) => voter.name),
    })),
    ...liftSteps(context, own, keys, { suffix }),
    step({
      id: `start.${name}`,
      phase: "start",
      title: `Start ${targetText(parts)}, and wait until each server is connected`,
      before: parts.map(placed),
      do: control(context, parts, "start"),
      effects: controlEffects(context, parts, "start"),
      after: parts.map(({ member, key, decision }) => ({
        kind: "connected",
        server: serverRef(member, key),
        cid: decision.clusterId,
      })),
      during: parts.map(hasRoom),
      waitMs: context.connectMs,
      undo: { kind: "impossible", reason: "the new server may already have joined the cluster" },
    }),
  ];
}
