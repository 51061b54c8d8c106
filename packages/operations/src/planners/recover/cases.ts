/**
 * What `recover` can repair, in the order in which it does so: danger first, then service, then tolerance of the next fault.
 * A plan consists of the steps of every case that applies, and ends with a verification. `northd/plan.ts` adds the steps for ovn-northd.
 */
import { databasesOf } from "@ovnha/cluster/core";
import type { Step } from "../../plan/step.ts";
import { changesOf, endsWorking, isInDoubt, isRebuilt, needsElection, startedBy } from "../../steps/decision.ts";
import { electionStep, removeStep, rejoinSteps } from "../../steps/members.ts";
import { thawStep } from "../../steps/new-cluster.ts";
import { namesOf } from "../../survey/server.ts";
import { AWAIT_STEP, isAwaited } from "../northbound-first.ts";
import { type Picture, rebuildOf, rejoinsByMember, startsOf, stopDiscarded } from "./picture.ts";
import { hasNoPod, releaseStep, scaleStep } from "./pods.ts";

export interface RecoveryCase {
  readonly name: string;
  readonly applies: (picture: Picture) => boolean;
  readonly steps: (picture: Picture) => readonly Step[];
  /** Its line under "Plan". The cases that are about one database are summed up by `summary.ts`. */
  readonly says?: (picture: Picture) => string;
}

const rebuild = (isLate: boolean): RecoveryCase => ({
  name: isLate ? "too few files, and one command stops both databases" : "too few files for a majority",
  applies: ({ decisions, shared }) => decisions.some(isRebuilt) && (shared.key !== undefined) === isLate,
  steps: rebuildOf,
});

export const CASES: readonly RecoveryCase[] = [
  {
    name: "a discarded cluster is still serving clients",
    applies: ({ discarded }) => discarded.length > 0,
    steps: (picture) => [stopDiscarded(picture)],
    says: ({ discarded }) =>
      `stop the conflicting cluster on ${namesOf([...new Set(discarded.map(({ member }) => member))])}`,
  },
  {
    name: "the platform runs no database pod",
    applies: ({ decisions }) => hasNoPod(decisions),
    steps: ({ context, decisions }) => [scaleStep(context, decisions)],
  },
  {
    name: "members are down or hung",
    applies: ({ decisions }) => decisions.flatMap(startedBy).length > 0,
    steps: (picture) =>
      picture.decisions.flatMap((one) => startsOf(picture, one, one.works ? "startLater" : "startFirst")),
  },
  rebuild(false),
  {
    name: "a majority has no leader yet",
    applies: ({ decisions }) => decisions.some(needsElection),
    steps: (picture) =>
      picture.decisions
        .filter(needsElection)
        .flatMap((one) => [electionStep(one), ...startsOf(picture, one, "startLater")]),
  },
  {
    name: "the cluster lists stale server IDs",
    applies: ({ decisions }) => decisions.some((one) => changesOf(one).staleIds.length > 0),
    steps: ({ context, decisions }) =>
      decisions.flatMap((one) => changesOf(one).staleIds.map((staleId) => removeStep(context, one, staleId))),
  },
  {
    name: "members need a new file",
    applies: ({ decisions }) => rejoinsByMember(decisions).length > 0,
    steps: ({ context, decisions }) =>
      rejoinsByMember(decisions).flatMap(([name, parts]) => rejoinSteps(context, decisions, name, parts)),
  },
  rebuild(true),
  {
    name: "an earlier plan still keeps pods away",
    applies: ({ held }) => held.length > 0,
    steps: ({ context, held }) => [releaseStep(context, held)],
    says: ({ held }) => `let Kubernetes start database pods on ${namesOf(held)}`,
  },
  {
    name: "an earlier plan has left the controllers stopped",
    applies: ({ isFrozen, decisions }) => isFrozen && !decisions.some(isRebuilt) && !decisions.some(isInDoubt),
    steps: ({ context }) => [thawStep(context)],
    says: () => "start the controllers again",
  },
  {
    name: "Northbound is restored first",
    applies: ({ isFirstStage }) => isFirstStage,
    steps: () => [AWAIT_STEP],
    says: () => "keep Southbound unchanged and ovn-northd paused until you resynchronize Northbound",
  },
  {
    name: "an earlier plan was interrupted",
    applies: ({ unfinished, decisions, context }) =>
      unfinished.length > 0 && decisions.filter(endsWorking).length === databasesOf(context.site).length,
    steps: () => [],
    says({ unfinished, hosts: { records } }) {
      const hasEnded = records?.some(
        ({ plan, stage }) => ["done", "undone"].includes(stage) && unfinished.includes(plan),
      );
      return `finish the ${isAwaited(records) || hasEnded ? "" : "interrupted "}operation ${unfinished.join(", ")}`;
    },
  },
];

/** Returns the lines of the cases under "Plan": those before the lines about the databases, and those after them. */
export function describeCases(cases: readonly RecoveryCase[], picture: Picture): Record<"before" | "after", string[]> {
  const firstOfDatabase = Math.max(
    0,
    cases.findIndex(({ says }) => says === undefined),
  );
  const lines = cases.map(({ says }) => says?.(picture) ?? []);
  return { before: lines.slice(0, firstOfDatabase).flat(), after: lines.slice(firstOfDatabase).flat() };
}
