/**
 * Parses cluster status, and evaluates quorum and health. These functions perform no I/O, and also run in a browser.
 * @module
 */
export { ELECTION_TIMER_MAX_MS, ELECTION_TIMER_MIN_MS, majority as majorityOf } from "@ovnha/raft";
export { comparable, hostOf } from "./address.ts";
export type { Advice, AdvisedCommand } from "./advice/advice.ts";
export { ClusterError, type ClusterErrorCode, type ClusterErrorFields, type NoAnswerReason } from "./error.ts";
export { AREAS, type Area, type FindingDefinition } from "./findings/definition.ts";
export { type FindingCode, FINDINGS } from "./findings/index.ts";
export {
  isFrozen,
  databaseName,
  showsStopped,
  explainPaste,
  formatClusterStatus,
  parseClusterStatus,
  assess,
  track,
} from "./checked/core.ts";
export {
  compareSeverity,
  type Evidence,
  type EvidenceSource,
  type Remedy,
  type RemedyKind,
  type Severity,
} from "./findings/types.ts";
export {
  type DatabaseHistory,
  EMPTY_DATABASE,
  emptyHistory,
  type History,
  type KnownCluster,
} from "./history/history.ts";
export { nearestWord } from "@ovnha/client/internal";
export { formatDuration, parseDuration, parseSize } from "./input/quantities.ts";
export { type CrashLoop, crashLoopOf, type LastError, lastErrorOf } from "./observe/crashes.ts";
export { type ObservedChange, type ChangedFact, changesBetween } from "./observe/changes.ts";
export { elapsedBetween, judgeTime, type Moment, momentOf, soundElapsedBetween } from "./observe/elapsed.ts";
export { ofLastProcess, recentLines } from "./observe/log-lines.ts";
export {
  DATABASE_OF,
  type DatabaseAccess,
  type MemberAccess,
  MEMBERS_MAX,
  remotesHere,
  targetsOf,
} from "./site/targets.ts";
export { ownWords } from "./observe/quoted-text.ts";
export { readServerAnswer, selectServer, serverQuestion } from "./observe/server-row.ts";
export {
  type Answer,
  type DatabaseObservation,
  type DiskFacts,
  diskOf,
  type FileFacts,
  type MemberObservation,
  type Observation,
  type ServerRow,
  serverRowOf,
  type StandaloneFacts,
  statusOf,
} from "./observe/types.ts";
export type { SyncState } from "./control/types.ts";
export { roleOf, type ServerRole } from "./observe/standalone.ts";
export { type Layout, layoutOf } from "./quorum/layout.ts";
export type { PasteReport } from "./paste/types.ts";
export { isLearnedTable } from "./observe/tables.ts";
export { noticesOf } from "./notices/notices.ts";
export { needsAnotherReading } from "./notices/readings.ts";
export type { FoundNotice, Leftovers, NoticeFacts } from "./notices/types.ts";
export type { MemberClients, ServiceReading, SiteLimits } from "./observe/surroundings/types.ts";
export { SLOW_WRITE_MS } from "./notices/upkeep.ts";
export { computeQuorum, SETTLE_TIMERS, toleranceOf } from "./quorum/quorum.ts";
export type { Liveness, Quorum, QuorumState, Voter } from "./quorum/types.ts";
export {
  arrivalsOf,
  type DatabaseView,
  keyOf,
  lineOf,
  linkState,
  type MemberView,
  nameOf,
  viewDatabase,
} from "./quorum/view.ts";
export { clientRemote, remotesForClients } from "./site/client-remote.ts";
export type { KeeperLimits, KeeperRight } from "./site/keeper.ts";
export { northdFolder } from "./site/northd.ts";
export { type FilePodByHand, filePodByHand } from "./reach/kubernetes/file-pod.ts";
export {
  baseName,
  type ClientReset,
  type Command,
  DATABASE_KEYS,
  DATABASE_NAMES,
  type DatabaseKey,
  type DatabaseLayout,
  type DirectoryRule,
  fillCommands,
  folderOf,
  type LayoutProfile,
  type NorthdCommands,
  type Owner,
} from "./site/profile.ts";
export { findProfile, PROFILES } from "./site/profiles.ts";
export {
  databasesOf,
  type Expected,
  HERE,
  type OtherDatabase,
  runnerAt,
  type RunnerSpec,
  type Site,
  type SiteMember,
  type SiteTls,
} from "./site/site.ts";
export { readStatusAnswer } from "./status/parse.ts";
export type { ClusterStatus, PeerConnection, ServerLine, StatusAnswer } from "./status/types.ts";
export type { AssessOptions } from "./verdict/assess.ts";
export { type FindingCause, groupByCause } from "./verdict/causes.ts";
export { weightOf } from "./verdict/to-findings.ts";
export { remember } from "./verdict/track.ts";
export type { DatabaseVerdict, Finding, Health, KnownLeader, Verdict } from "./verdict/types.ts";
export { VERSION } from "./version.ts";
export type { IdentityRecords } from "./observe/identity-types.ts";
