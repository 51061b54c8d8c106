/** Decides whether a server may be kept busy with one large request. */
import { majorityOf } from "@ovnha/cluster/internal/core";
import { type MemberAnswer, voterCount } from "./voters.ts";

/**
 * Returns whether the cluster keeps its leader if this server stops responding for longer than the election timer.
 *
 * A paused follower reads the queued heartbeats before it checks its own timer. But the followers replace a paused leader, and
 * a leader steps down if it needs the paused follower for its majority.
 *
 * This holds only for a limited pause. After twice the election timer plus 2 s, the follower loses its Raft connections, and can
 * start an election before it reconnects.
 */
export function canPause({ row, clusterSize }: MemberAnswer, answers: readonly MemberAnswer[]): boolean {
  if (row?.model !== "clustered" || !row.connected || clusterSize === 1) return true;
  if (row.leader) return false;
  const others = answers.flatMap(({ row: other }) =>
    other?.connected === true && other.cid === row.cid && other.sid !== row.sid ? [other.sid] : [],
  );
  return new Set(others).size >= majorityOf(clusterSize ?? voterCount(answers));
}
