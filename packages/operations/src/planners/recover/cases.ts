/**
 * What `recover` can repair, in the order in which it does so: danger first, then service, then tolerance of the next fault.
 * A plan consists of the steps of every case that applies, and ends with the proofs. `northd/plan.ts` adds the steps for ovn-northd.
 */
import { databasesOf } from "@ovnha/cluster/core";
import type { Step } from "../../plan/step.ts";
import { electionStep, removeStep, renewSteps } from "../../steps/members.ts";
import { thawStep } from "../../steps/new-cluster.ts";
import { namesOf } from "../../survey/server.ts";
import { AWAIT_STEP, isAwaited } from "../northbound-first.ts";
import { type Picture, rebuildOf, renewalsOf, startsOf, stopAccidental } from "./picture.ts";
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
  applies: ({ decisions, shared }) => decisions.some(({ rebuild }) => rebuild) && (shared.key !== undefined) === isLate,
  steps: rebuildOf,
});

export const CASES: readonly RecoveryCase[] = [
  {
    name: "a cluster that is given up still serves clients",
    applies: ({ accidental }) => accidental.length > 0,
    steps: (picture) => [stopAccidental(picture)],
    says: ({ accidental }) =>
      `stop the conflicting cluster on ${namesOf([...new Set(accidental.map(({ member }) => member))])}`,
  },
  {
    name: "the platform runs no database pod",
    applies: ({ decisions }) => hasNoPod(decisions),
    steps: ({ context, decisions }) => [scaleStep(context, decisions)],
  },
  {
    name: "members are down or hung",
    applies: ({ decisions }) => decisions.some(({ repair }) => repair && repair.first.length + repair.later.length > 0),
    steps: (picture) => picture.decisions.flatMap((one) => startsOf(picture, one, one.works ? "later" : "first")),
  },
  rebuild(false),
  {
    name: "a majority has no leader yet",
    applies: ({ decisions }) => decisions.some(({ repair, works }) => repair && !works),
    steps: (picture) =>
      picture.decisions.flatMap((one) =>
        one.works || !one.repair ? [] : [electionStep(one), ...startsOf(picture, one, "later")],
      ),
  },
  {
    name: "the cluster lists ids that no machine has",
    applies: ({ decisions }) => decisions.some(({ repair }) => repair?.ghosts.length),
    steps: ({ context, decisions }) =>
      decisions.flatMap((one) => (one.repair?.ghosts ?? []).map((ghost) => removeStep(context, one, ghost))),
  },
  {
    name: "members need a new file",
    applies: ({ decisions }) => renewalsOf(decisions).length > 0,
    steps: ({ context, decisions }) =>
      renewalsOf(decisions).flatMap(([name, parts]) => renewSteps(context, decisions, name, parts)),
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
    applies: ({ isFrozen, decisions }) =>
      isFrozen && decisions.every(({ rebuild, isOpen }) => !rebuild && isOpen !== true),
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
      unfinished.length > 0 && decisions.filter(({ proved }) => proved).length === databasesOf(context.site).length,
    steps: () => [],
    says({ unfinished, hosts: { records } }) {
      const hasEnded = records?.some(
        ({ plan, stage }) => ["done", "undone"].includes(stage) && unfinished.includes(plan),
      );
      return `finish the ${isAwaited(records) || hasEnded ? "" : "interrupted "}operation ${unfinished.join(", ")}`;
    },
  },
];
