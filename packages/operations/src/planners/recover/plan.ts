/** One plan for both databases and all their faults. */
import type { Observation, Site } from "@ovnha/cluster/core";
import { makePlan, type Plan, type PlanFinding } from "../../plan/plan.ts";
import { alsoDown } from "../../plan/site.ts";
import type { Step } from "../../plan/step.ts";
import { proofSteps } from "../../steps/proof.ts";
import type { RestoreFacts } from "../../survey/facts.ts";
import { newIds, type PlanContext } from "../../steps/context.ts";
import { thawStep } from "../../steps/new-cluster.ts";
import { decide } from "./decide.ts";
import { oncePerPod, scaleSteps } from "./pods.ts";
import { type Rebuilt, rebuildSteps } from "./rebuild-steps.ts";
import { electionStep, type MemberRenewal, removeStep, renewSteps, retireStep, wakeStep } from "../../steps/members.ts";
import { sharedStop, withSharedEffects } from "./shared-stop.ts";
import { actionsOf, type RecoverySummary, summarize } from "./summary.ts";
import type { Decision, DecisionOptions } from "../../steps/decision.ts";

/** What a recovery is planned from; `surveyRecovery` collects it. */
export type RecoveryFacts = Pick<DecisionOptions, "history" | "rows" | "backups"> & {
  readonly observation: Observation;
  readonly hosts: RestoreFacts;
};

export type RecoveryOptions = Pick<DecisionOptions, "stopped" | "accept"> & {
  /** After a rebuild, runs the commands that reset clients, instead of printing them. */
  readonly resetClients?: boolean | undefined;
  /** An earlier rebuild has stopped the controllers and was given up, so this plan starts them again. */
  readonly thaw?: boolean | undefined;
  /** An earlier rebuild stopped before it reset the clients, so this plan does that. */
  readonly hasStaleClients?: boolean | undefined;
};

export interface RecoveryPlan extends Plan, RecoverySummary {
  readonly kind: "recovery";
  readonly workFolder: string;
  /** The databases that get a new cluster id. */
  readonly rebuilt: readonly string[];
}

/** Says in a few words what `planRecovery` would do, from an observation alone. */
export function outlineRecovery(site: Site, observation: Observation, options: DecisionOptions = {}): RecoverySummary {
  return summarize(decide(site, observation, options));
}

/**
 * Plans the way out of an outage: wait, start or restart members, remove old ids, replace members, rebuild from the best file,
 * or restore a backup. What only a person can decide is left alone and listed in `questions`.
 */
export function planRecovery(site: Site, facts: RecoveryFacts, options: RecoveryOptions = {}): RecoveryPlan {
  const { observation, hosts, ...known } = facts;
  const { id, workFolder } = hosts;
  const decisions = decide(site, observation, { ...known, ...options });
  const summary = summarize(decisions);
  const context = contextOf(site, hosts, summary);
  const rebuilt = decisions.filter((decision): decision is Rebuilt => decision.rebuild !== undefined);
  const thaw = options.thaw === true && rebuilt.length === 0 ? [thawStep(context)] : [];
  const isIdle =
    thaw.length === 0 &&
    !(options.hasStaleClients === true && decisions.every(({ works }) => works)) &&
    decisions.every((decision) => actionsOf(decision).length === 0);
  const shared = sharedStop(site, decisions);
  const proof = proofSteps(site, {
    members: Object.fromEntries(decisions.flatMap(({ key, proved }) => (proved === undefined ? [] : [[key, proved]]))),
    isNewCluster: rebuilt.length > 0 || options.hasStaleClients === true,
    resetClients: options.resetClients === true,
  });
  const plan = makePlan(observation, {
    id,
    kind: "recovery",
    title: `Recover ${decisions.map(({ database }) => database).join(" and ")}`,
    databases: decisions.map(({ database }) => database),
    clusterIds: Object.fromEntries(
      decisions.flatMap(({ database, clusterId }) => (clusterId ? [[database, clusterId]] : [])),
    ),
    isDone: isIdle && summary.questions.length === 0,
    blockers: isIdle ? summary.questions : [...missingCommands(site, decisions), ...shared.blockers],
    steps: isIdle
      ? []
      : [...scaleSteps(context, decisions), ...stepsOf(context, hosts, decisions, rebuilt), ...thaw, ...proof],
  });
  return {
    ...plan,
    ...summary,
    actions: [...summary.actions, ...shared.actions],
    kind: "recovery",
    workFolder,
    rebuilt: rebuilt.map(({ database }) => database),
  };
}

export function contextOf(site: Site, hosts: RestoreFacts, { estimatedMs }: RecoverySummary): PlanContext {
  const { id, members, workFolder } = hosts;
  return { id, site, members, workFolder, connectMs: Math.ceil(60_000 + 10 * estimatedMs), ids: newIds(hosts) };
}

/** Service comes first, in both databases; tolerance of the next fault comes after it. */
export function stepsOf(
  context: PlanContext,
  hosts: RestoreFacts,
  decisions: readonly Decision[],
  rebuilt: readonly Rebuilt[],
): Step[] {
  const { site } = context;
  const renewals = renewalsByMember(decisions);
  // One command may start both servers. The one without a usable file must not run before it has its new file.
  const startsRenewed = ({ database }: Decision, name: string): boolean =>
    renewals.some(
      ([renewed, parts]) =>
        renewed === name &&
        parts.some(({ decision }) => alsoDown(site, "start", name, decision.database).includes(database)),
    );
  const wake = (decision: Decision, when: "first" | "later"): Step[] =>
    (decision.repair?.[when] ?? [])
      .filter(({ name }) => when === "first" || !startsRenewed(decision, name))
      .map((server) => wakeStep(context, decisions, decision, server));
  // Clients must never have two databases to write to.
  const silence = renewals.flatMap(([name, parts]) => {
    const serving = parts.filter(
      ({ decision, server }) =>
        !decision.works && server.clusterId !== decision.clusterId && server.view.row?.connected === true,
    );
    const own = serving.map(({ decision }) => decision.database);
    const isAlone = own.flatMap((database) => alsoDown(site, "stop", name, database)).every((of) => own.includes(of));
    return serving.length > 0 && isAlone ? [retireStep(context, decisions, name, serving)] : [];
  });
  const starts = [...silence, ...decisions.flatMap((decision) => wake(decision, decision.works ? "later" : "first"))];
  const repairs = [
    ...decisions.flatMap((decision) =>
      decision.works || decision.repair === undefined ? [] : [electionStep(decision), ...wake(decision, "later")],
    ),
    ...decisions.flatMap((decision) =>
      (decision.repair?.ghosts ?? []).map((ghost) => removeStep(context, decision, ghost)),
    ),
    ...renewals.flatMap(([name, parts]) => renewSteps(context, decisions, name, parts)),
  ];
  const shared = sharedStop(site, decisions);
  const rebuild = rebuildSteps(context, hosts, rebuilt, shared.checks).map((step) =>
    withSharedEffects(site, shared, step),
  );
  // Such a platform restarts both databases for a rebuild, so every file of the other one must be usable before.
  return oncePerPod(
    shared.actions.length > 0 ? [...starts, ...repairs, ...rebuild] : [...starts, ...rebuild, ...repairs],
  );
}

/** Members that vote nowhere come first: each of them adds a vote. */
function renewalsByMember(decisions: readonly Decision[]): (readonly [name: string, parts: MemberRenewal])[] {
  const all = decisions.flatMap((decision) =>
    (decision.repair?.renewals ?? []).map((renewal) => ({
      ...renewal,
      decision,
      key: decision.key,
      member: renewal.server.member,
    })),
  );
  const votes = (parts: MemberRenewal): number => parts.filter(({ isVoting }) => isVoting).length;
  return [...new Set(all.map(({ server }) => server.name))]
    .map((name) => [name, all.filter(({ server }) => server.name === name)] as const)
    .sort(([, a], [, b]) => votes(a) - votes(b));
}

/** Files are exchanged while a server is stopped, so the plan must be able to stop it and to reach its host without it. */
export function missingCommands({ profile }: Site, decisions: readonly Decision[]): PlanFinding[] {
  const names = decisions.flatMap(({ key, repair, rebuild }) =>
    (rebuild?.members ?? repair?.renewals.map(({ server }) => server) ?? []).flatMap(({ name, member }) => {
      const isTogether = rebuild !== undefined && profile.control === "together";
      const { stop, start } = isTogether ? { stop: profile.stopAll, start: profile.startAll } : member.databases[key];
      return stop.length === 0 || start.length === 0 || ["pod", "none"].includes(member.host.kind) ? [name] : [];
    }),
  );
  if (names.length === 0) return [];
  const text = `the files of ${[...new Set(names)].join(", ")} cannot be exchanged from here`;
  const remedy =
    "give ssh access to the hosts, and stop and start commands, in the site file; or follow: ovnha runbook";
  return [{ code: "NO_COMMANDS", text, remedy }];
}
