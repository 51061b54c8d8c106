/** What differs where one pod runs both servers of a member, and its start script makes any file that it does not find. */
import { type Command, HERE, majorityOf, type Site, type SiteMember } from "@ovnha/cluster/internal/core";
import { advised, ovnha } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../../plan/plan.ts";
import { isInPod } from "../../steps/members.ts";
import { type Step, step } from "../../plan/step.ts";
import { control, type PlanContext, run, unlocked } from "../../steps/context.ts";
import { newestFirst, type Server } from "../../survey/server.ts";
import { changesOf, type Decision, type Outcome, startedBy, votersOf } from "../../steps/decision.ts";

/**
 * Orders the repairs of a pod that must be started for one database, and needs a new file for the other. The rejoin starts such a pod,
 * because an earlier start would join under an ID that the plan does not know. If an election needs the pod, the rejoin is left to
 * the next run instead.
 */
export function fitPods(site: Site, decisions: readonly Decision[]): Decision[] {
  const rejoining = decisions.flatMap((decision) => changesOf(decision).rejoins).map(({ server }) => server.name);
  const startedByRejoin = (decision: Decision): Server[] =>
    startedBy(decision).filter((server) => rejoining.includes(server.name) && isInPod(site, decision, server));
  const needed = decisions.flatMap((decision) => neededForElection(decision, startedByRejoin(decision)));
  return decisions.map((decision) => {
    const { outcome } = decision;
    if (outcome.kind !== "repair") return decision;
    const isStarted = (server: Server): boolean =>
      needed.includes(server) || !startedByRejoin(decision).includes(server);
    const postponed = outcome.rejoins
      .map(({ server }) => server.name)
      .filter((name) => needed.some((server) => server.name === name));
    const fitted: Outcome = {
      ...outcome,
      startFirst: outcome.startFirst.filter(isStarted),
      startLater: outcome.startLater.filter(isStarted),
      rejoins: outcome.rejoins.filter(({ server }) => !postponed.includes(server.name)),
      connected: outcome.connected.filter((name) => !postponed.includes(name)),
      questions: [...outcome.questions, ...postponed.map(nextRun)],
    };
    return { ...decision, outcome: fitted };
  });
}

/** Returns those of the servers that must start early, because the other voters lack a majority or the newest log. */
export function neededForElection(decision: Decision, servers: readonly Server[]): Server[] {
  const { startFirst, startLater } = changesOf(decision);
  const early = startFirst.filter((server) => servers.includes(server));
  const others = votersOf(decision).filter((server) => !startLater.includes(server) && !early.includes(server));
  const canElect = early.every(
    (server) =>
      others.length >= majorityOf(server.listed.length) && others.some((other) => newestFirst(other, server) <= 0),
  );
  return canElect ? [] : early;
}

function nextRun(name: string): PlanFinding {
  const text = `${name} needs a new database file, but its pod cannot be stopped until the other database has a leader`;
  return { code: "NOT_HEALTHY", text, remedy: "run the recovery again when this one has finished" };
}

/** Leaves out the start of a pod that an earlier step has started for the other database. */
export function oncePerPod(steps: readonly Step[]): Step[] {
  return steps.filter(
    ({ id }, index) => !id.startsWith("pod.") || steps.findIndex((other) => other.id === id) === index,
  );
}

/** After an interrupted rebuild, the platform runs no pod at all. */
export function hasNoPod(decisions: readonly Decision[]): boolean {
  const isMissing = ({ view: { seen } }: Server): boolean =>
    seen.status?.ok === false && seen.status.error.reason === "NO_POD";
  const hasStarts = decisions.some((decision) => changesOf(decision).startFirst.length > 0);
  return hasStarts && decisions.every(({ servers }) => servers.every(isMissing));
}

/** Each node is closed first, so that the pods start in order. */
export function scaleStep(context: PlanContext, decisions: readonly Decision[]): Step {
  const all = decisions.flatMap(({ key, servers }) => servers.map(({ member, disk }) => ({ key, member, disk })));
  const { platform, profile } = context.site;
  return step({
    id: "scale",
    phase: "prepare",
    title: "Scale the database pods back up, one node at a time",
    before: all.filter(({ disk }) => disk !== undefined).map(unlocked),
    do: [
      ...control(context, all, "stop"),
      ...(platform?.scaleUp ?? profile.startAll).map((command) => run(HERE, command)),
    ].map((action) => ({ ...action, lane: HERE })),
    effects: [],
  });
}

/** A hold beside a pod that runs does no harm until that pod is replaced. */
export function releaseStep(context: PlanContext, members: readonly SiteMember[]): Step {
  const targets = members.flatMap((member) => member.serves.map((key) => ({ member, key })));
  return step({
    id: "release",
    phase: "after",
    title: `Let Kubernetes start database pods on ${members.map(({ name }) => name).join(", ")} again`,
    do: control(context, targets, "start"),
    effects: [],
  });
}

/** A node that comes back must not start a server of the cluster that the rebuild replaces. */
export function keepAwaySteps(context: PlanContext, away: readonly string[]): Step[] {
  const members = context.site.members.filter(({ name, databases }) => away.includes(name) && databases.nb.keepAway);
  if (members.length === 0) return [];
  const names = members.map(({ name }) => name).join(", ");
  const targets = members.map((member) => ({ member, key: "nb" as const }));
  return [
    step({
      id: "keep-away",
      phase: "freeze",
      title: `Block the database pod on ${names} until a recovery replaces its files`,
      do: members.flatMap(({ databases }) => (databases.nb.keepAway ?? []).map((command) => run(HERE, command))),
      undo: {
        kind: "actions",
        title: `Allow the database pod on ${names} again`,
        before: [],
        actions: control(context, targets, "start", true),
      },
    }),
  ];
}

/** Refuses steps that start a pod while another one is kept away, where the first could then not start. */
export function startsBesideHold({ platform, profile, members }: Site, steps: readonly Step[]): PlanFinding[] {
  if (platform?.needsAllPods !== true) return [];
  const held = new Set(platform.held);
  for (const { do: actions } of steps) {
    const runs = new Set(actions.flatMap((action) => (action.kind === "run" ? [action.command.join(" ")] : [])));
    const runsAll = (commands: readonly Command[] = []): boolean =>
      commands.length > 0 && commands.every((command) => runs.has(command.join(" ")));
    const having = (
      all: readonly Command[],
      ...verbs: readonly ("stop" | "keepAway" | "start" | "restart")[]
    ): string[] =>
      members
        .filter(({ databases }) => runsAll(all) || verbs.some((verb) => runsAll(databases.nb[verb])))
        .map(({ name }) => name);
    const started = having(profile.startAll, "start", "restart");
    for (const name of having(profile.stopAll, "stop", "keepAway")) held.add(name);
    for (const name of started) held.delete(name);
    if (started.length === 0 || held.size === 0) continue;
    const text =
      `${started.join(", ")} cannot start while the database pod is blocked on ${[...held].join(", ")}, ` +
      "because the start script needs the DNS name of every pod";
    const remedy = [
      "bring all nodes back, delete the pods with the label app=ovnha-hold, and run this command again.",
      { text: "To replace the files of all members at once, use {command}", command: ovnha("restore") },
    ];
    return [{ code: "NO_COMMANDS", text, ...advised(remedy) }];
  }
  return [];
}
