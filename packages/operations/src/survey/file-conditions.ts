/** Conditions on the files of members. They keep a plan from acting on what was true when it was made. */
import type { ClusterStatus, DiskFacts } from "@ovnha/cluster/core";
import { type DatabaseView, diskOf } from "@ovnha/cluster/internal/core";
import type { Condition } from "../plan/condition.ts";

export type FileCondition = Extract<Condition, { readonly type: "has-file" | "same-cluster" | "no-newer-file" }>;

/** Returns why a server cannot start with its file, in a few words. Undefined: it can. */
export function flawOf({ file, isOpenFile }: DiskFacts): string | undefined {
  if (file === undefined) return "no database file";
  if (isOpenFile === false) return "database file replaced while in use";
  if (file.sizeBytes === 0) return "empty database file";
  if (file.hasLeft === true) return "removed from the cluster";
  // ovsdb-server drops a torn last record, although `ovsdb-tool check-cluster` refuses the file.
  if (file.damage !== undefined && file.isTorn !== true) return "corrupt database file";
  return (file.commitIndex ?? 0) > (file.lastIndex ?? Number.POSITIVE_INFINITY) ? "corrupt database file" : undefined;
}

export type FileFailure = { readonly why: string; readonly isOutdated?: true };

/** Returns why the condition does not hold. Undefined: it holds. */
export function fileFailure(condition: FileCondition, { members, leader }: DatabaseView): FileFailure | undefined {
  const diskAt = (name: string | undefined): DiskFacts | undefined => {
    const found = members.find(({ member }) => member === name);
    return found === undefined ? undefined : diskOf(found.seen);
  };
  const { member } = condition;
  const disk = diskAt(member);
  if (disk === undefined) return { why: `cannot read the data directory on ${member}` };
  const { file } = disk;
  if (condition.type === "has-file") {
    const flaw =
      flawOf(disk) ??
      (file?.serverId === condition.serverId ? undefined : "the database file has an unexpected server ID");
    if (flaw !== undefined) return { why: `${member}: ${flaw}` };
    const isRunning = members.some((one) => one.member === member && one.hasAnswered);
    if (isRunning || leader?.status?.log === undefined || leader.clusterId !== file?.clusterId) return undefined;
    // A leader that cannot store a later term stays in office, but it reaches no majority any more.
    const { term = 0 } = leader.status;
    const isDeposed = members.some((one) => one.clusterId === leader.clusterId && (one.status?.term ?? 0) > term);
    if (isDeposed && (file?.lastTerm ?? 0) > term) return undefined;
    const isAhead = (file?.commitIndex ?? 0) > sharedUntil(leader.status, file?.lastTerm, leader.status.log.end - 1);
    return isAhead
      ? { why: `${member} has committed log entries that the leader, ${leader.member}, would overwrite` }
      : undefined;
  }
  if (condition.type === "same-cluster") {
    const now = file?.format === "joining" ? undefined : file?.clusterId;
    const isSame = now === undefined || now === condition.clusterId;
    return isSame
      ? undefined
      : {
          why: `the database file on ${member} has changed since the operation was planned, and now belongs to cluster ${now}`,
          isOutdated: true,
        };
  }
  const { lastTerm = 0, lastIndex = 0 } = file ?? {};
  if (file?.clusterId !== condition.clusterId || lastIndex <= condition.index) return undefined;
  if (condition.lastWriteMs !== undefined && file.lastWriteMs === condition.lastWriteMs) return undefined;
  const other = diskAt(condition.than)?.file;
  const isOlder = other !== undefined && (lastTerm - (other.lastTerm ?? 0) || lastIndex - (other.lastIndex ?? 0)) <= 0;
  return isOlder
    ? undefined
    : {
        why:
          `the database file on ${member} has log entries (up to index ${lastIndex}) that were unknown when the ` +
          "operation was planned",
        isOutdated: true,
      };
}

/** Returns the last index that a log which ends in `lastTerm` can share with the leader's, which ends at `lastIndex`. */
export function sharedUntil(
  leader: ClusterStatus | undefined,
  lastTerm: number | undefined,
  lastIndex: number,
): number {
  // A leader never advances its own next_index, so that is where its term began.
  const termBegan = leader?.servers?.find(({ isSelf }) => isSelf)?.nextIndex;
  const isOfAnotherTerm = lastTerm !== undefined && lastTerm !== leader?.term;
  return termBegan !== undefined && isOfAnotherTerm ? Math.min(lastIndex, termBegan - 1) : lastIndex;
}
