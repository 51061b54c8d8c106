/** Compares a continuous backup with the log indexes that the members report. */
import type { ServerRow } from "@ovnha/cluster/core";
import { majorityOf } from "@ovnha/cluster/internal/core";
import { distinctServers, type MemberAnswer, voterCount } from "../take/voters.ts";

/** A member's latest answer. `askedMs` is when the question was sent, in ms since 1970. */
export type MemberReport = MemberAnswer & { readonly askedMs: number };

/** A log index that the backup must reach. */
export type Checkpoint = {
  readonly index: number;
  /** No later entry was committed before this time. Undefined unless a leader and a majority have answered. */
  readonly currentMs: number | undefined;
};

/** Returns whether a server has the database of this cluster or, without a cluster ID, a standalone one. */
export function serves(row: ServerRow | undefined, clusterId: string | undefined): boolean {
  return clusterId === undefined ? row?.model === "standalone" : row?.cid === clusterId;
}

/** Returns the highest index that any member of the cluster reports. An isolated leader does not know that it was replaced. */
export function checkpointOf(reports: readonly MemberReport[], clusterId: string | undefined): Checkpoint {
  const own = reports.filter(({ row }) => serves(row, clusterId)).sort((a, b) => b.askedMs - a.askedMs);
  const leader = own.find(isLeader);
  const majorityMs = majorityAnsweredMs(reports, clusterId);
  return {
    index: Math.max(0, ...own.map(({ row }) => row?.index ?? 0)),
    currentMs: leader && majorityMs && Math.min(leader.askedMs, majorityMs),
  };
}

/** Returns the latest time at which a majority of the members served a cluster, with or without a leader. */
export function majorityAnsweredMs(
  reports: readonly MemberReport[],
  clusterId: string | undefined,
): number | undefined {
  const latestFirst = reports.filter(({ row }) => serves(row, clusterId)).sort((a, b) => b.askedMs - a.askedMs);
  return distinctServers(latestFirst)[majorityOf(Math.max(1, voterCount(reports))) - 1]?.askedMs;
}

export function isLeader({ row }: MemberAnswer): boolean {
  return row?.leader === true && row.connected;
}

/**
 * Returns the members on which a backup at `index` could resume, the best first. The leader is preferred, because it cannot fall
 * behind a write that it has acknowledged. A member without a quorum is still useful: all that it has applied is committed.
 */
export function resumeCandidates(
  reports: readonly MemberReport[],
  clusterId: string | undefined,
  index: number,
): MemberReport[] {
  const isAhead = ({ row }: MemberReport): boolean => (row?.index ?? 0) > index;
  return reports
    .filter(({ row }) => serves(row, clusterId) && row?.hasSchema)
    .sort((a, b) => Number(isAhead(b)) - Number(isAhead(a)) || Number(isLeader(b)) - Number(isLeader(a)));
}
