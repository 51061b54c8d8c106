/** What differs where one pod runs both servers of a member, and its start script makes any file that it does not find. */
import { type Command, HERE, majorityOf, type Site, type SiteMember } from "@ovnha/cluster/core";
import type { PlanFinding } from "../../plan/plan.ts";
import { isInPod } from "../../steps/pods.ts";
import { type Step, step } from "../../plan/step.ts";
import { control, type PlanContext, run, unlocked } from "../../steps/context.ts";
import { newestFirst, type Server } from "../../survey/server.ts";
import type { Decision } from "../../steps/decision.ts";

/**
 * A pod that needs a new file of one database must not start before it has that file: its server would join under an id that
 * the plan does not know. So the renewal starts the pod. If an election needs the pod earlier, the renewal is left to the next run.
 */
export function fitPods(site: Site, decisions: readonly Decision[]): Decision[] {
  const renewed = decisions.flatMap(({ repair }) => repair?.renewals ?? []).map(({ server }) => server.name);
  const postponed = new Set<string>();
  const fitted = decisions.map((decision): Decision => {
    if (decision.repair === undefined) return decision;
    const { first, later, voters } = decision.repair;
    const isHeld = (server: Server): boolean => renewed.includes(server.name) && isInPod(site, decision, server);
    const held = first.filter(isHeld);
    const rest = voters.filter((server) => !later.includes(server) && !held.includes(server));
    const canElect = held.every(
      (server) =>
        rest.length >= majorityOf(server.listed.length) && rest.some((other) => newestFirst(other, server) <= 0),
    );
    if (!canElect) for (const { name } of held) postponed.add(name);
    const without = (servers: readonly Server[]): Server[] => servers.filter((server) => !isHeld(server));
    return {
      ...decision,
      repair: { ...decision.repair, first: canElect ? without(first) : first, later: without(later) },
    };
  });
  return fitted.map((decision) => {
    const { repair, proved = [], questions } = decision;
    const left = (repair?.renewals ?? []).map(({ server }) => server.name).filter((name) => postponed.has(name));
    if (repair === undefined || left.length === 0) return decision;
    return {
      ...decision,
      repair: { ...repair, renewals: repair.renewals.filter(({ server }) => !left.includes(server.name)) },
      proved: proved.filter((name) => !left.includes(name)),
      questions: [...questions, ...left.map(nextRun)],
    };
  });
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
  const hasStarts = decisions.some(({ repair }) => (repair?.first.length ?? 0) > 0);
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
    const remedy =
      "bring all nodes back, delete the pods with the label app=ovnha-hold, and run this command again. " +
      "To replace the files of all members at once, use `ovnha restore`";
    return [{ code: "NO_COMMANDS", text, remedy }];
  }
  return [];
}
