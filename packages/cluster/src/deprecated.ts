/** Deprecated aliases for what `@ovnha/cluster` exported in the first build of 0.1.0. packages/cli/UPGRADING.md lists the removed exports. */

export type { /** @deprecated It is internal now. */ CoverageCounter } from "./control/answers.ts";
export type {
  /** @deprecated It is internal now. */ ControlCallOptions,
  /** @deprecated It is internal now. */ ControlCaller,
  /** @deprecated It is internal now. */ JsonAnswer,
} from "./control/types.ts";
export type { /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ ClusterErrorFields } from "./error.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ EvidenceSource,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ Remedy,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ RemedyKind,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ compareSeverity,
} from "./findings/types.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ DatabaseHistory,
} from "./history/history.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/metrics`. */ MetricDefinition,
} from "./metrics/definition.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/metrics`. */ METRICS,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/metrics`. */ expose,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/metrics`. */ fillRegistry,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/metrics`. */ type ExpositionInput,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/metrics`. */ type ProbeSample,
} from "./metrics/exposition.ts";
export type {
  /** @deprecated Use `ObservedChange`. */ ObservedChange as Change,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ ChangedFact,
} from "./observe/changes.ts";
export type { /** @deprecated It is internal now. */ Extra } from "./observe/edge/observe.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ elapsedBetween,
  /** @deprecated It is internal now. */ elapsedMs,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ type Moment,
} from "./observe/elapsed.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ DATABASE_OF,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ MEMBERS_MAX,
} from "./site/targets.ts";
export type { /** @deprecated It is internal now. */ StorageStatus } from "./control/types.ts";
export {
  /** @deprecated Use `statusOf` or `serverRowOf`. */ answered,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ type Answer,
  /** @deprecated It is internal now. */ type AnswerError,
} from "./observe/types.ts";
export { /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ toleranceOf } from "./quorum/quorum.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ Liveness,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ QuorumState,
} from "./quorum/types.ts";
export { /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ readStatusAnswer } from "./status/parse.ts";
export type {
  /** @deprecated Use `PeerConnection` of `@ovnha/ovsdb/cluster/core`. */ PeerConnection as Connection,
  /** @deprecated It is internal now. */ LineName,
  /** @deprecated It is internal now. */ MemberState,
  /** @deprecated It is internal now. */ MembershipChange,
  /** @deprecated It is internal now. */ MembershipPhase,
  /** @deprecated It is internal now. */ PrintedId,
  /** @deprecated It is internal now. */ PrintedServer,
  /** @deprecated It is internal now. */ Role,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ ServerLine,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ StatusAnswer,
  /** @deprecated It is internal now. */ UnknownLine,
  /** @deprecated It is internal now. */ Who,
} from "./status/types.ts";
export { /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ weightOf } from "./verdict/to-findings.ts";
export type { /** @deprecated It is internal now. */ worstHealth } from "./verdict/types.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/raft`. */ ELECTION_TIMER_MAX_MS,
  /** @deprecated Import it from `@ovnha/ovsdb/raft`. */ ELECTION_TIMER_MIN_MS,
  /** @deprecated Import it from `@ovnha/ovsdb/cluster/core`. */ majority as majorityOf,
} from "@ovnha/raft";
