/** The end of a recovery: lifts what earlier plans have left in force, and closes their records. */
import { databasesOf, type Site } from "@ovnha/cluster/internal/core";
import { isAwaited, type PlanRecord } from "../../plan/record.ts";
import type { Step } from "../../plan/step.ts";
import type { PlanContext } from "../../steps/context.ts";
import {
  awaitsResync,
  connectedAfter,
  type Decision,
  endsWorking,
  isInDoubt,
  isRebuilt,
} from "../../steps/decision.ts";
import { thawStep } from "../../steps/new-cluster.ts";
import { namesOf } from "../../survey/server.ts";
import { AWAIT_STEP } from "../northbound-first.ts";
import { releaseStep } from "./pods.ts";

/** Steps with their line under "Plan". */
type Part = { readonly steps: readonly Step[]; readonly text: string };

/** What earlier plans have left: their open records, and whether the controllers are still stopped. */
type Earlier = {
  readonly records: readonly PlanRecord[];
  readonly unfinished: readonly string[];
  readonly isFrozen: boolean;
};

export function finishingParts(
  context: PlanContext,
  decisions: readonly Decision[],
  { records, unfinished, isFrozen }: Earlier,
): Part[] {
  const { site } = context;
  const parts: Part[] = [];
  const held = site.members.filter(
    ({ name, serves }) =>
      site.platform?.held.includes(name) === true &&
      serves.every((key) => decisions.some((one) => one.key === key && connectedAfter(one).includes(name))),
  );
  if (held.length > 0)
    parts.push({ steps: [releaseStep(context, held)], text: `let Kubernetes start database pods on ${namesOf(held)}` });
  // A rebuild starts the controllers itself.
  if (isFrozen && !decisions.some(isRebuilt) && !decisions.some(isInDoubt))
    parts.push({ steps: [thawStep(context)], text: "start the controllers again" });
  if (decisions.some(isRebuilt) && awaitsResync(decisions)) {
    const text = "keep Southbound unchanged and ovn-northd paused until you resynchronize Northbound";
    parts.push({ steps: [AWAIT_STEP], text });
  }
  if (unfinished.length > 0 && decisions.filter(endsWorking).length === databasesOf(site).length) {
    const hasEnded = records.some(({ plan, stage }) => ["done", "undone"].includes(stage) && unfinished.includes(plan));
    const operation = isAwaited(records) || hasEnded ? "operation" : "interrupted operation";
    parts.push({ steps: [], text: `finish the ${operation} ${unfinished.join(", ")}` });
  }
  return parts;
}

/** A plan that has left the controllers stopped, but no pod that keeps them away, has scaled them down. */
export function withScaledThaw(site: Site): Site {
  const { platform, profile } = site;
  if (platform === undefined || platform.isFrozen) return site;
  return { ...site, profile: { ...profile, thaw: [...platform.scaleUpController, ...profile.thaw] } };
}
