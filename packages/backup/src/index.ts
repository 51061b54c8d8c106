/**
 * Takes, verifies, rotates and uploads backups of OVN's databases. Start with `takeBackup`, or with `ovsdbTool` for the
 * subcommands of ovsdb-tool.
 * @module
 */
export { takeArchive } from "./archive/edge/archive.ts";
export type { Choice, Wanted } from "./catalogue/choice.ts";
export { listHandMade } from "./catalogue/edge/hand-made.ts";
export { type BackupFolder, listBackups, type ListedBackup } from "./catalogue/edge/list.ts";
export { listRowsAt, type RowsAtOptions } from "./catalogue/edge/moment.ts";
export { rotate, type Rotated, type RotateOptions } from "./catalogue/edge/rotate.ts";
export {
  type Catalogue,
  chooseBackups,
  type FoundBackups,
  readCatalogue,
  searchBackups,
} from "./catalogue/edge/search.ts";
export type { BackupTrust, CatalogueEntry } from "./catalogue/entry.ts";
export type { RotationPolicy } from "./catalogue/rotation.ts";
export {
  checkDirectories,
  type CheckDirectoriesOptions,
  type CheckedDirectories,
} from "./directories/edge/check-directories.ts";
export type { CheckCode, CheckFinding } from "./directories/verdict.ts";
export { BackupError, type BackupErrorCode } from "./error.ts";
export { followBackup, type FollowOptions } from "./follow/edge/follow-backup.ts";
export type { FollowEvent } from "./follow/events.ts";
export type { Bucket, BucketProblem } from "./offsite/bucket.ts";
export { type BucketDownloadOptions, downloadBucket } from "./offsite/edge/download.ts";
export { type BucketContents, type BucketListing, listBucket } from "./offsite/edge/list.ts";
export { rotateBucket, type RotatedBucket } from "./offsite/edge/rotate.ts";
export { type BucketOptions, openBucket } from "./offsite/edge/s3.ts";
export { type BucketUploadOptions, uploadBackups } from "./offsite/edge/upload.ts";
export { type Rehearsal, type RehearsalStep, rehearse, type RehearseOptions } from "./rehearse/edge/rehearse.ts";
export { type BackupSource, type Manifest, mayBeOld } from "./store/manifest.ts";
export {
  type DatabaseSource,
  takeBackup,
  type TakenBackup,
  type TakenSet,
  type TakeOptions,
  type TakeProgress,
} from "./take/edge/take-backup.ts";
export { ovsdbTool } from "./tool/edge/tool.ts";
export type { OvsdbTool, ToolOptions } from "./tool/edge/types.ts";
export type { LiveComparison } from "./verify/edge/compare-live.ts";
export { verifyBackup, verifyBackups, type VerifyOptions, type VerifyReport } from "./verify/edge/verify-backup.ts";
export type { Problem, ProblemCode } from "./verify/problem.ts";
