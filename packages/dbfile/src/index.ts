/**
 * Reads, checks, compares, converts and creates OVSDB database files without ovsdb-tool. Start with `inspect`.
 * @module
 */
export * from "./core.ts";
export { checkCluster, type CheckOptions, type ClusterCheck } from "./check/edge/check-cluster.ts";
export { rank } from "./check/edge/rank.ts";
export type { FileFinding, FileFindingCode } from "./check/finding.ts";
export type { Fitness, Loss, RankedFile, Ranking } from "./check/rank.ts";
export type { CheckedFile } from "./check/report.ts";
export type { LeftOut } from "./content/content-rules.ts";
export type { Content, ContentCheck, FileRow } from "./content/content.ts";
export { clusterToStandalone, type ToStandaloneOptions } from "./convert/edge/to-standalone.ts";
export type { ToStandaloneResult } from "./convert/to-standalone.ts";
export { type ClusterFiles, type ClusterFilesOptions, createClusterFiles } from "./create/edge/cluster-files.ts";
export { compact, type CompactOptions } from "./create/edge/compact.ts";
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
export { flatten, type Flattened, type FlattenOptions } from "./create/edge/flatten.ts";
export type { NewMemberFile } from "./create/member-images.ts";
export { type DbFile, type DbFileOrPath, openDbFile, type OpenFileOptions, readRecords } from "./file/edge/db-file.ts";
export type { UnpackOptions } from "./form/edge/unpack.ts";
export type { FoundDatabase } from "./form/found.ts";
export type { TableDifference } from "./history/difference.ts";
export { diff, type DiffOptions, type FileDifference, findRows, history } from "./history/edge/history.ts";
export { changedRows, listRows } from "./history/edge/stream-rows.ts";
export type { FoundRow, RowName } from "./history/find-rows.ts";
export type { ColumnChange, RowChange, RowPlace } from "./history/history.ts";
export type { ChangedRow, ListedRow, RowSelection } from "./history/list-rows.ts";
export { inspect } from "./inspect/edge/inspect.ts";
export type { ClusterInspection, Inspection, JoiningInspection, StandaloneInspection } from "./inspect/inspect.ts";
export { quickCheck } from "./quick-check/edge/quick-check.ts";
export type { FileRecord } from "./record/file-record.ts";
export type { Damage } from "./record/record.ts";
export { type CountedRows, countRows, type CountRowsOptions } from "./replay/edge/read-rows.ts";
export { replay } from "./replay/edge/replay.ts";
export type { RowsOptions } from "./replay/replay-in-place.ts";
export type { Replayed, ReplayOptions, Strictness } from "./replay/replay.ts";
