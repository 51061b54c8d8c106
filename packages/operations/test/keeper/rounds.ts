/** Runs the keeper's policy for a few rounds on a simulated site with both databases. */
import type { DiskFacts, History } from "@ovnha/cluster/core";
import { EMPTY_DATABASE, type KeeperLimits, type KeeperRight } from "@ovnha/cluster/internal/core";
import type { KeeperDecision } from "../../src/index.ts";
import type { KeeperEvidence } from "../../src/keeper/evidence.ts";
import { decideKeeper } from "../../src/keeper/policy.ts";
import type { KeeperFacts, PastAction } from "../../src/keeper/types.ts";
import { learnVolumes } from "../../src/keeper/volumes.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { type More, record, site, surveyOf } from "../recovery/surveys.ts";
import { CLUSTER, NB, OTHER, SB, type State } from "../rehearse/states.ts";

/** The simulated logs end here. */
export const LAST = 2;
export const DISK = { type: "ext4", sizeBytes: 1e9, isRoot: false };
const ALL: readonly KeeperRight[] = ["start", "remove-ids", "rejoin", "contain", "rebuild"];

export const seen = (index = LAST, term = 7, more: { cutTo?: number } = {}): History => ({
  version: 1,
  databases: Object.fromEntries(
    [NB, SB].map((name) => [
      name,
      { ...EMPTY_DATABASE, clusterId: CLUSTER, committed: { index, term, atMs: 0, ...more } },
    ]),
  ),
});

/** What the disk guard has decided in this boot, by member. */
type Verdicts = Readonly<Record<string, NonNullable<DiskFacts["guard"]>["verdict"]>>;

export function onDisks(
  survey: Survey,
  volumeOf: (member: string) => typeof DISK,
  guards: Verdicts = {},
  directory?: string,
): Survey {
  const factsOf = (member: string) => ({
    volume: volumeOf(member),
    ...(guards[member] && {
      guard: { verdict: guards[member], message: "the guard's words", ...(directory && { directory }) },
    }),
  });
  const databases = survey.observation.databases.map((one) => ({
    ...one,
    members: one.members.map((member) =>
      member.disk?.ok === true
        ? { ...member, disk: { ...member.disk, value: { ...member.disk.value, ...factsOf(member.member) } } }
        : member,
    ),
  }));
  return { ...survey, observation: { ...survey.observation, databases } };
}

export const healthy = onDisks(
  surveyOf((state) => state),
  () => DISK,
);
export const VOLUMES = learnVolumes({}, healthy.observation, seen());

export type Case = More &
  Partial<
    Pick<
      KeeperFacts,
      | "actions"
      | "volumes"
      | "halfDone"
      | "observed"
      | "otherOperation"
      | "isGateHeld"
      | "cleanedUp"
      | "doubts"
      | "isNew"
      | "workloadUid"
      | "endedStops"
      | "isRebuildUnsafe"
    >
  > & {
    may?: readonly KeeperRight[];
    limits?: KeeperLimits;
    m1?: typeof DISK;
    guards?: Verdicts;
    /** Where the guards find the data directory within its file system. */
    directory?: string;
    /** The time between two rounds, and the part of it in which a keeper that runs in real time pauses. */
    pace?: { readonly everyMs: number; readonly pausedMs: number; readonly lateMs?: number };
    settings?: Partial<typeof site>;
  };

/** The decisions of five rounds, 20 s apart, with 60 s of evidence. */
export function decisions(fault: (state: State) => State, given: Case = {}): KeeperDecision[] {
  const {
    may = ALL,
    limits,
    m1 = DISK,
    guards,
    directory,
    pace,
    actions = [],
    volumes = VOLUMES,
    halfDone,
    observed,
    otherOperation,
    isGateHeld,
    cleanedUp,
    doubts,
    isNew,
    workloadUid,
    endedStops,
    isRebuildUnsafe,
    settings,
    ...more
  } = given;
  const survey = onDisks(
    surveyOf(fault, { history: seen(), ...more }),
    (name) => (name === "m1" ? m1 : DISK),
    guards,
    directory,
  );
  let evidence: KeeperEvidence | undefined;
  return [0, 1, 2, 3, 4].map((round) => {
    const atMs = survey.observation.endedMs + (pace?.everyMs ?? 20_000) * round;
    const observation = { ...survey.observation, startedMs: atMs, endedMs: atMs };
    const facts = {
      ...survey,
      observation,
      actions,
      volumes,
      halfDone,
      observed,
      otherOperation,
      isGateHeld,
      cleanedUp,
      doubts,
      isNew,
      workloadUid,
      endedStops,
      isRebuildUnsafe,
      pace: pace && { pausedMs: pace.pausedMs, nowMs: atMs + (pace.lateMs ?? 0) },
    };
    const next = decideKeeper(
      { ...site, ...settings, keeper: { may, evidenceSeconds: 60, ...limits } },
      facts,
      evidence,
    );
    evidence = next.evidence;
    return next.decision;
  });
}

export const last = (fault: (state: State) => State, given?: Case) => decisions(fault, given).at(-1)!;
export const idsOf = (steps: readonly { id: string }[]) => steps.map(({ id }) => id);
export const stepsOf = (decision: KeeperDecision) => ("plan" in decision ? idsOf(decision.plan.steps) : decision.text);

export const twoWiped = (state: State) => state.with("wiped", 1, 2);
export const founding = (state: State) => state.cluster(OTHER, [1, 2]);
export const firstAlone = (state: State) => state.cluster(OTHER, [1]).set(2, { leads: true });
/** A containment of version 0.4.0 has ended with every ovn-northd paused. */
export const PAUSED = {
  hosts: {
    northd: { m1: "paused", m2: "paused", m3: "paused" },
    records: [record("done", { kind: "keeper", isPaused: true, successions: [] })],
  },
} as const;
export const did = (key: string, outcome: PastAction["outcome"] = "done", id = "0000aaaa") => ({
  id,
  key,
  outcome,
  ageMs: 1,
});
