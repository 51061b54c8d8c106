/** `@ovnha/backup`: takes backups of OVN's databases, verifies them, and rehearses their restore. */
export { BackupError, type BackupErrorCode } from "./error.ts";
export {
  type DatabaseSource,
  takeBackup,
  type TakenBackup,
  type TakenSet,
  type TakeOptions,
  type TakeProgress,
} from "./take/edge/take-backup.ts";
export { takeArchive } from "./take/edge/archive.ts";
export { followBackup, type FollowOptions } from "./follow/edge/follow-backup.ts";
export type { FollowEvent } from "./follow/events.ts";
export type { Manifest } from "./store/manifest.ts";
export { type BackupFolder, type ListedBackup, listBackups } from "./store/edge/list.ts";
export { listHandMade } from "./store/edge/hand-made.ts";
export { chooseBackups, type FoundBackups, searchBackups } from "./store/edge/search.ts";
export { rotate, type Rotated, type RotateOptions } from "./store/edge/rotate.ts";
export type { RotationPolicy } from "./store/rotation.ts";
export { verifyBackup, verifyBackups, type VerifyOptions, type VerifyReport } from "./verify/edge/verify-backup.ts";
export type { LiveComparison } from "./verify/edge/compare-live.ts";
export type { Problem, ProblemCode } from "./verify/problem.ts";
export { rehearse, type Rehearsal, type RehearsalStep, type RehearseOptions } from "./rehearse/edge/rehearse.ts";
export {
  type CheckDirectoriesOptions,
  checkDirectories,
  type CheckedDirectories,
} from "./directories/edge/check-directories.ts";
export type { CheckCode, CheckFinding } from "./directories/verdict.ts";
export { ovsdbTool } from "./tool/edge/tool.ts";
export type { OvsdbTool, ToolOptions } from "./tool/edge/types.ts";

// For the other packages of this project, which restore backups and print errors.
export { Host } from "./host/edge/host.ts";
export { digestFile } from "./store/edge/digest.ts";
export { ioError } from "./store/edge/io-error.ts";
export { fromDbFile } from "./store/edge/file-error.ts";
export { runPaced } from "./verify/edge/pace.ts";
export * from "./deprecated.ts";
