/** `@ovnha/dbfile`: reads, checks, compares, converts and creates OVSDB database files without ovsdb-tool. */

// Reading.
export { DbFile, type DbFileOrPath, openDbFile, type OpenFileOptions, readRecords } from "./file/edge/db-file.ts";
export { inspect, inspectAppended } from "./inspect/edge/inspect.ts";
export { replay } from "./replay/edge/replay.ts";
export { quickCheck } from "./quick-check/edge/quick-check.ts";
export { history } from "./history/edge/history.ts";
export { diff, type DiffOptions, type FileDifference } from "./history/edge/history.ts";
export { lockFileOf, lockState } from "./file/edge/lock.ts";
export type { FileRecord } from "./record/file-record.ts";
export type { ClusterInspection, Inspection, JoiningInspection, StandaloneInspection } from "./inspect/inspect.ts";
export type { Replayed, ReplayOptions } from "./replay/replay.ts";
export type { ColumnChange, RowChange, RowPlace } from "./history/history.ts";
export type { RowDifference, TableDifference } from "./history/difference.ts";
export { DatabaseContent } from "./rows/database-content.ts";
export { TableRows } from "./rows/table-rows.ts";
export type { Damage } from "./record/record.ts";
export { DbFileError, type DbFileErrorCode } from "./error.ts";
export { type CountedRows, countRows, type CountRowsOptions } from "./replay/edge/read-rows.ts";
export { changedRows, listRows } from "./history/edge/stream-rows.ts";
export type { ChangedRow, ListedRow, RowSelection } from "./history/list-rows.ts";
export { findRows } from "./history/edge/history.ts";
export type { FoundRow } from "./history/find-rows.ts";

// Checking the files of a cluster.
export { checkCluster, type CheckOptions, type ClusterCheck } from "./check/edge/check-cluster.ts";
export { rank } from "./check/edge/rank.ts";
export type { CheckedFile } from "./check/report.ts";
export type { FileFinding, FileFindingCode } from "./check/finding.ts";
export type { Fitness, Loss, RankedFile, Ranking } from "./check/rank.ts";

// Writing.
export { clusterToStandalone, type ToStandaloneOptions } from "./convert/edge/to-standalone.ts";
export type { ToStandaloneResult } from "./convert/to-standalone.ts";
export {
  createCluster,
  type CreateClusterOptions,
  type Created,
  type CreatedMember,
  createStandalone,
  type CreateStandaloneOptions,
  joinCluster,
  type JoinClusterOptions,
} from "./create/edge/create.ts";
export { compact, type CompactOptions } from "./create/edge/compact.ts";
export type { Content, ContentCheck, FileRow } from "./content/content.ts";
export type { LeftOut } from "./content/content-rules.ts";
export * from "./deprecated.ts";
