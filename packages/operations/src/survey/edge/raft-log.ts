/** Looks transactions up in the Raft log of a member's file. */
import { readRecords } from "@ovnha/dbfile";

export type RaftLog = {
  /** The last entry that a compaction has removed. Only its transaction is still known. */
  readonly snapshotIndex: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  /** The ID of the last transaction up to the commit index. */
  readonly lastCommitted: string | undefined;
  /** Those of the wanted transactions that are not in the log. */
  readonly lacks: readonly string[];
};

type Entry = { readonly index: number; readonly id: string };

/** Reads the intact part of a clustered file. @throws DbFileError */
export async function readRaftLog(path: string, wanted: readonly string[], signal?: AbortSignal): Promise<RaftLog> {
  let [snapshotIndex, lastIndex, commitIndex] = [0, 0, 0];
  let lastCommitted: string | undefined;
  let uncommitted: Entry[] = [];
  const lacks = new Set(wanted);
  for await (const read of readRecords(path, { signal })) {
    if (read.type === "header" && read.header.remote_addresses === undefined) {
      snapshotIndex = lastIndex = commitIndex = read.header.prev_index;
      lastCommitted = read.header.prev_eid;
      lacks.delete(lastCommitted);
    }
    if (read.type !== "log") continue;
    const { record, data } = read;
    if (record.type === "commit_index") {
      commitIndex = record.commit_index;
      lastCommitted = uncommitted.findLast(({ index }) => index <= commitIndex)?.id ?? lastCommitted;
      uncommitted = uncommitted.filter(({ index }) => index > commitIndex);
    }
    if (record.type !== "entry") continue;
    // A later leader has overwritten these entries.
    if (record.index <= lastIndex) uncommitted = uncommitted.filter(({ index }) => index < record.index);
    lastIndex = record.index;
    if (data === undefined) continue;
    uncommitted.push({ index: record.index, id: record.eid });
    lacks.delete(record.eid);
  }
  return { snapshotIndex, lastIndex, commitIndex, lastCommitted, lacks: [...lacks] };
}
