/** Deprecated aliases for what `@ovnha/simulator` exported in the first build of 0.1.0. packages/cli/UPGRADING.md lists the removed exports. */
import { type ClusterStatus, parseClusterStatus } from "@ovnha/cluster/core";
import { ScenarioError } from "./scenario/error.ts";

export type {
  /** @deprecated It is internal now. */ Exploration,
  /** @deprecated It is internal now. */ ExploreOptions,
} from "./explore/explore.ts";
export {
  /** @deprecated It is internal now. */ failoverMs,
  /** @deprecated It is internal now. */ firstTimeoutMs,
  /** @deprecated It is internal now. */ healMs,
  /** @deprecated It is internal now. */ overlap,
  /** @deprecated It is internal now. */ overlapInARow,
  /** @deprecated It is internal now. */ splitVote,
  /** @deprecated It is internal now. */ staleLeaderMs,
  /** @deprecated It is internal now. */ unavailability,
  /** @deprecated It is internal now. */ zonedUnavailability,
  /** @deprecated It is internal now. */ type FailoverQuestion,
} from "./odds/closed.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ Odds,
  /** @deprecated It is internal now. */ OddsQuestion,
} from "./odds/odds.ts";
export {
  /** @deprecated It is internal now. */ quorumLosses,
  /** @deprecated It is internal now. */ type Losses,
  /** @deprecated It is internal now. */ type RepairQuestion,
} from "./odds/repair.ts";
export { /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ heatMapSvg } from "./picture/heat-map.ts";
export {
  /** @deprecated It is internal now. */ lanesOf,
  /** @deprecated It is internal now. */ type Lane,
  /** @deprecated It is internal now. */ type LaneState,
  /** @deprecated It is internal now. */ type Stretch,
} from "./picture/lanes.ts";
export type { /** @deprecated It is internal now. */ MermaidOptions } from "./picture/mermaid.ts";
export type { /** @deprecated It is internal now. */ StoryOptions } from "./picture/story.ts";
export {
  /** @deprecated Use `timerLadder` of `@ovnha/ovsdb/simulator/core`. */ timerLadder as ladder,
  /** @deprecated It is internal now. */ type Stalls,
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ type TimerAdvice,
  /** @deprecated It is internal now. */ type TimerQuestion,
} from "./plan/advise.ts";
export type { /** @deprecated It is internal now. */ HeatMapOptions } from "./plan/edge/heat-map.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ HeatMap,
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ MapCell,
  /** @deprecated It is internal now. */ MapQuestion,
} from "./plan/heat-map.ts";
export type { /** @deprecated It is internal now. */ WithoutStatus as Apart } from "./plan/live.ts";
export type {
  /** @deprecated It is internal now. */ PlanQuestion,
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ PlanVariant,
} from "./plan/plan.ts";
export type { /** @deprecated It is internal now. */ PlanStep } from "./plan/steps.ts";
export type {
  /** @deprecated It is internal now. */ RestartPlan,
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ Wait,
} from "./plan/what-if.ts";
export type { /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ PlanWord } from "./plan/word.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ failuresOf,
  /** @deprecated Use `replayFinding`. */ replayFinding as replay,
  /** @deprecated It is internal now. */ type Replay,
  /** @deprecated It is internal now. */ type ReplayOptions,
} from "./replay/finding.ts";
export type {
  /** @deprecated It is internal now. */ ShrinkOptions,
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ Shrunk,
} from "./replay/shrink.ts";
export {
  /** @deprecated It is internal now. */ broken,
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ disappointments,
  /** @deprecated It is internal now. */ outageDisappointments,
  /** @deprecated It is internal now. */ quantile,
} from "./run/expectation.ts";
export type { /** @deprecated It is internal now. */ TraceLevel } from "./run/recorder.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ finish,
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ prepareWorld,
  /** @deprecated It is internal now. */ type SimulateOptions,
} from "./run/run.ts";
export type {
  /** @deprecated It is internal now. */ Checkpoint,
  /** @deprecated It is internal now. */ MemberEnd,
  /** @deprecated It is internal now. */ Outage,
  /** @deprecated It is internal now. */ TraceEvent,
  /** @deprecated It is internal now. */ Violation,
} from "./run/trace.ts";
export type {
  /** @deprecated It is internal now. */ Duration,
  /** @deprecated It is internal now. */ ScenarioBuilder,
  /** @deprecated It is internal now. */ StepBuilder,
} from "./scenario/builder.ts";
export type { /** @deprecated It is internal now. */ JsonSchema } from "./scenario/fields.ts";
export { /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ scenarioSchema } from "./scenario/file.ts";
export type {
  /** @deprecated It is internal now. */ SavedFailure as Finding,
  /** @deprecated It is internal now. */ Step,
} from "./scenario/scenario.ts";
export type {
  /** @deprecated It is internal now. */ BootPolicy,
  /** @deprecated It is internal now. */ ClientSpec,
  /** @deprecated It is internal now. */ ClusterSpec,
  /** @deprecated It is internal now. */ Condition,
  /** @deprecated It is internal now. */ Delay,
  /** @deprecated It is internal now. */ Expectation,
  /** @deprecated It is internal now. */ GroupSpec,
  /** @deprecated It is internal now. */ ModelSpec,
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ StopHow,
  /** @deprecated It is internal now. */ Target,
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ VerdictWord,
  /** @deprecated It is internal now. */ WipeWhat,
} from "./scenario/types.ts";
export {
  /** @deprecated Use `compareRuns`. */ compareRuns as diff,
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ withSettings,
  /** @deprecated It is internal now. */ type DiffOptions,
} from "./search/diff.ts";
export type { /** @deprecated It is internal now. */ SweepOptions } from "./search/edge/sweep.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ Smallest,
  /** @deprecated It is internal now. */ SwarmOptions,
  /** @deprecated It is internal now. */ SwarmResult,
} from "./search/swarm.ts";
export {
  /** @deprecated Use `sweep`. */ runSeed,
  /** @deprecated Use `sweep`. */ summarize,
  /** @deprecated It is internal now. */ type SeedResult,
} from "./search/sweep.ts";
export {
  /** @deprecated Use `MEASURE_ROWS` of `@ovnha/ovsdb/simulator/core`. */ MEASURE_IDS,
  /** @deprecated Import it from `@ovnha/ovsdb/simulator/core`. */ measure,
  /** @deprecated It is internal now. */ type MeasureRow,
} from "./twin/measures.ts";
export type { /** @deprecated Use `StepAction`. */ StepAction as Action } from "./verbs/table.ts";

/** @deprecated Use `ClusterStatus` of `@ovnha/ovsdb/cluster`. */
export type StatusLike = ClusterStatus;

/** @deprecated Use `parseClusterStatus` of `@ovnha/ovsdb/cluster`. The result is that function's, which `liveCluster` takes. */
export function readStatus(text: string): StatusLike {
  try {
    return parseClusterStatus(text);
  } catch (error) {
    throw new ScenarioError((error as Error).message);
  }
}
