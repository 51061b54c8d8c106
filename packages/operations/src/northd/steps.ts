/** Builds the steps that pause, resume and start ovn-northd. Only `plan.ts` in this directory decides when they are safe. */
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import type { StepEffect } from "../plan/effect.ts";
import { type Action, type Step, step, type Undo } from "../plan/step.ts";
import { type PlanContext, run } from "../steps/context.ts";
import { hostFacts, type NorthdState } from "../survey/facts.ts";
import { namesOf } from "../survey/server.ts";
import type { Instance } from "./state.ts";

/** ovn-northd receives about this many bytes of Northbound in one millisecond. */
const BYTES_PER_MS = 10_000;
/** Every other state is in group 1, because it does not show whether the instance holds the lock. */
const PAUSE_GROUPS: Partial<Record<NorthdState, number>> = { standby: 0, active: 2 };

function actionsFor(context: PlanContext, instances: readonly Instance[], verb: "pause" | "resume"): Action[] {
  const sizes = context.members.map(({ name }) => hostFacts(context, name, "nb")?.file?.sizeBytes ?? 0);
  const settleMs = 1_000 + Math.ceil(Math.max(0, ...sizes) / BYTES_PER_MS);
  return instances.flatMap(({ name, folder, member }): Action[] => {
    if (folder !== undefined) return [{ kind: "northd", verb, at: name, folder, settleMs }];
    return (member.northd?.[verb === "pause" ? "stop" : "start"] ?? []).map((command) =>
      run(name, command, verb === "resume"),
    );
  });
}

/** Pauses one instance at a time, with the active one last, so that the lock does not pass from one to the next. */
function pauseActions(context: PlanContext, instances: readonly Instance[]): Action[] {
  const group = ({ state }: Instance): number => PAUSE_GROUPS[state] ?? 1;
  const ordered = instances.toSorted((a, b) => group(a) - group(b));
  return actionsFor(context, ordered, "pause").map((action) => ({ ...action, lane: "ovn-northd" }));
}

function effectsFor(instances: readonly Instance[], type: `${"pause" | "resume" | "start"} northd`): StepEffect[] {
  return instances.map(({ name }) => ({ type, database: DATABASE_NAMES.nb, member: name }));
}

/** Returns the step that pauses instances. `isReversible`: no other Northbound can be served during its undo. */
export function pauseStep(context: PlanContext, instances: readonly Instance[], isReversible: boolean): Step {
  const text = `ovn-northd stays paused on ${namesOf(instances)}, because it could erase Southbound. Run \`ovnha recover\` to resume it`;
  const undo: Undo = isReversible
    ? {
        kind: "actions",
        title: "Resume ovn-northd",
        before: [],
        actions: actionsFor(context, instances, "resume"),
        effects: effectsFor(instances, "resume northd"),
      }
    : { kind: "actions", title: "Keep ovn-northd paused", before: [], actions: [{ kind: "tell", text }] };
  return step({
    id: "pause",
    phase: "freeze",
    title: `Pause ovn-northd on ${namesOf(instances)}`,
    do: pauseActions(context, instances),
    effects: effectsFor(instances, "pause northd"),
    fence: [],
    undo,
  });
}

/** Returns the step that resumes instances. */
export function resumeStep(context: PlanContext, instances: readonly Instance[]): Step {
  return step({
    id: "resume",
    phase: "after",
    title: `Resume ovn-northd on ${namesOf(instances)}`,
    do: actionsFor(context, instances, "resume"),
    effects: effectsFor(instances, "resume northd"),
    undo: {
      kind: "actions",
      title: "Pause ovn-northd",
      before: [],
      actions: pauseActions(context, instances),
      effects: effectsFor(instances, "pause northd"),
    },
  });
}

/** Returns the step that starts instances. A failure on one member does not keep the others from starting. */
export function startStep(instances: readonly Instance[]): Step {
  return step({
    id: "start-northd",
    phase: "after",
    title: `Start ovn-northd on ${namesOf(instances)}`,
    do: instances.flatMap(({ name, member }) =>
      (member.northd?.start ?? []).map((command) => run(name, command, true)),
    ),
    effects: effectsFor(instances, "start northd"),
  });
}

/** Returns the step that starts further instances, once the proof has shown that one translates. */
export function startStandbyStep(instances: readonly Instance[]): Step {
  const title = `Start the standby ovn-northd on ${namesOf(instances)}`;
  return { ...startStep(instances), id: "start-standby", phase: "prove", title };
}
