/** Preconditions that actions of several kinds share. */
import type { StepEffect } from "../../plan/effect.ts";
import type { Plan } from "../../plan/plan.ts";
import { isByHand } from "../../plan/step.ts";
import { bootstrappedIn, isRebuilt } from "../../steps/decision.ts";
import type { Precondition } from "./precondition.ts";

export const podsAdmitted: Precondition<unknown> = {
  code: "pods-admitted",
  rule: "On Kubernetes, the API server admits the pods that a repair needs. An admission webhook can fail together with the pod network.",
  violations: ({ repairs }) =>
    repairs
      .flatMap(({ outcome }) => outcome.questions)
      .flatMap(({ code, text }) => (code === "PODS_REJECTED" ? text : [])),
};

export const knownClusterKept: Precondition<unknown> = {
  code: "known-cluster-kept",
  rule: "The recovery does not discard the cluster that the keeper's saved state records as the original one. Only an operator may override the saved state.",
  violations: ({ recovery, containment, facts }) =>
    // A recovery that waits for a dead host discards nothing, but the containment does not wait.
    [...recovery, ...containment].flatMap((decision) =>
      bootstrappedIn(decision)
        .filter((id) => id === facts.history?.databases[decision.database]?.clusterId)
        .map(
          (id) =>
            `a recovery would discard cluster ${id.slice(0, 8)}, which the keeper has recorded as the original cluster`,
        ),
    ),
};

export const planIsAutomatic: Precondition = {
  code: "plan-is-automatic",
  rule: "Nothing blocks the plan, it needs no flag such as `--accept`, and the site file has a command for every step.",
  violations: (_context, { plan }) => [
    ...plan.blockers.map(({ text }) => text),
    ...plan.steps.filter(isByHand).map(({ title }) => `the site file has no command for the step "${title}"`),
  ],
};

export const noMaintenance: Precondition = {
  code: "no-maintenance",
  rule: "On Kubernetes, the database Deployment is not scaled to 0, and no affected node has lost its label. An operator may have removed the pods on purpose.",
  violations({ site: { platform } }, { decisions, plan }) {
    if ((platform?.scaleUp.length ?? 0) > 0)
      return ["the keeper does not make repairs while the database Deployment is scaled to 0"];
    const affectsAll = decisions.some(isRebuilt);
    return (platform?.unlabelled ?? [])
      .filter((name) => affectsAll || serverEffects(plan).some(({ member }) => member === name))
      .map((name) => `${name} has no database pod. Check whether its node has the label that the pod requires`);
  },
};

/** Returns every start, stop and restart of a database server in a plan. */
export function serverEffects({ steps }: Plan): StepEffect[] {
  return steps
    .flatMap(({ effects = [] }) => effects)
    .filter(({ type }) => type === "start" || type === "stop" || type === "restart");
}
