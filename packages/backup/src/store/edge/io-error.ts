/** Errors of the file system, with a remedy. */
import { basename, dirname } from "node:path";
import { BackupError } from "../../error.ts";
import { isPartialName } from "../names.ts";

const REMEDIES: { readonly [code: string]: string } = {
  ENOSPC: "free space there, or use another directory",
  EDQUOT: "raise the quota, or use another directory",
  EROFS: "use a directory on a writable file system",
  EACCES: "run the command as a user with access, or change the permissions",
  EPERM: "run the command as a user with access, or change the permissions",
  ENOENT: "check the path",
  ENOTDIR: "use the path of a directory",
  EIO: "the disk may be failing: check the kernel log, and use another disk",
};

const WRITE_FAULTS: { readonly [code: string]: string } = {
  ENOSPC: "no space left on device",
  EDQUOT: "disk quota exceeded",
  EROFS: "read-only file system",
};

/** Returns a `BackupError` for an error of the system, and any other error as it is. `missing`: the remedy if the path does not exist. */
export function ioError(cause: unknown, path: string, missing?: string): unknown {
  if (!(cause instanceof Error) || !("code" in cause) || !("syscall" in cause)) return cause;
  const code = String(cause.code);
  if (code === "EEXIST")
    return new BackupError("EXISTS", `${path} already exists and will not be overwritten`, {
      path,
      cause,
      remedy: "use another name or directory",
    });
  if (code === "ENOENT")
    return new BackupError("NOT_FOUND", `${path} does not exist`, { path, cause, remedy: missing ?? REMEDIES[code] });
  const details = { path, cause, remedy: REMEDIES[code] };
  // The hidden name of an unfinished file means nothing to the reader, and the file is gone by then.
  const isPartial = isPartialName(basename(path));
  const fault = WRITE_FAULTS[code] ?? (isPartial && code === "EACCES" ? "permission denied" : undefined);
  if (fault === undefined) return new BackupError("IO", `${path}: ${cause.message}`, details);
  return new BackupError("IO", `cannot write to ${isPartial ? dirname(path) : path}: ${fault} (${code})`, details);
}
