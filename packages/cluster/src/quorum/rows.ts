/** What the rows of `_Server` show about the quorum. They list no members, so the observed ones may be only some of them. */
import { majority } from "@ovnha/raft/internal";
import type { QuorumState } from "./types.ts";
import type { DatabaseView } from "./view.ts";

const USUAL_MEMBERS = 3;

export type RowsVerdict = {
  readonly state: QuorumState;
  /** Undefined if a member that was not heard may lead. */
  readonly hasLeader: boolean | undefined;
  /** The number of members that is expected or assumed. */
  readonly size: number;
};

/** Judges a cluster of which no member reported its list of members. Returns undefined otherwise, or without any row. */
export function judgeRows(
  { members, voices }: DatabaseView,
  expectedMembers: number | undefined,
): RowsVerdict | undefined {
  const rows = members.flatMap(({ row }) => (row?.model === "clustered" ? [row] : []));
  if (voices.length > 0 || rows.length === 0) return undefined;
  const size = expectedMembers ?? Math.max(USUAL_MEMBERS, members.length);
  const connected = rows.filter((row) => row.connected).length;
  if (rows.some((row) => row.leader && row.connected))
    return { state: connected >= majority(size) ? "presumed" : "unknown", hasLeader: true, size };
  const isLost = size - (rows.length - connected) < majority(size) || (connected === 0 && members.length >= size);
  if (isLost) return { state: "no", hasLeader: false, size };
  const areAllHeard = expectedMembers !== undefined && rows.length >= expectedMembers;
  return { state: "unknown", hasLeader: areAllHeard ? false : undefined, size };
}
