/**
 * Parses cluster status, and evaluates quorum and health. These functions perform no I/O, and also run in a browser.
 * @module
 */
export type { Advice, AdvisedCommand } from "./advice/advice.ts";
export type { SyncState } from "./control/types.ts";
export { ClusterError, type ClusterErrorCode, type ClusterErrorFields, type NoAnswerReason } from "./error.ts";
export type { FindingCode } from "./findings/index.ts";
export { isFrozen } from "./findings/silence.ts";
export type { Evidence, EvidenceSource, Remedy, RemedyKind, Severity } from "./findings/types.ts";
export type { DatabaseHistory, History, KnownCluster } from "./history/history.ts";
export type { MassDeletion, RecentChanges, SearchedLog, SettingChange } from "./observe/recent/types.ts";
export type { FoundNotice, Leftovers, NoticeFacts } from "./notices/types.ts";
export type { IdentityRecords } from "./observe/identity-types.ts";
export type { ServerRole } from "./observe/standalone.ts";
export type { MemberClients, ServiceReading, SiteLimits } from "./observe/surroundings/types.ts";
export {
  type Answer,
  type AnswerError,
  type DatabaseObservation,
  type DiskFacts,
  type GuardVerdict,
  type FileFacts,
  type MemberObservation,
  type Observation,
  type ServerRow,
  showsStopped,
  type StandaloneFacts,
} from "./observe/types.ts";
export { explainPaste } from "./paste/explain.ts";
export type { PastedText, PasteReport } from "./paste/types.ts";
export type { Layout } from "./quorum/layout.ts";
export type { Liveness, Quorum, QuorumState, Voter } from "./quorum/types.ts";
export type { MemberView } from "./quorum/view.ts";
export type { Expected } from "./site/site.ts";
export { formatClusterStatus } from "./status/format.ts";
export { parseClusterStatus } from "./status/parse.ts";
export type { ClusterStatus, PeerConnection, ServerLine, StatusAnswer } from "./status/types.ts";
export { assess, type AssessOptions } from "./verdict/assess.ts";
export { track } from "./verdict/track.ts";
export type { DatabaseVerdict, Finding, Health, KnownLeader, Verdict } from "./verdict/types.ts";
