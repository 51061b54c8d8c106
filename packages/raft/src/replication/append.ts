/** The append requests that a leader sends (Raft thesis §3.5). */
import { replyToCommand } from "../command/completion.ts";
import type { Effects } from "../node/effects.ts";
import { termAt } from "../log/log.ts";
import type { AppendRequest } from "../message/message.ts";
import type { Peer, RaftNode } from "../node/node.ts";
import { clusterOf, dispatch } from "../message/send.ts";
import { resetPingTimer } from "../node/timers.ts";
import { type LogEntry, NO_ENTRIES, ZERO_UUID } from "../node/values.ts";

/** Returns up to `count` entries from the member's next index on. */
export function entriesFor(node: RaftNode, peer: Peer, count: number): readonly LogEntry[] {
  const from = peer.nextIndex - node.logStart;
  return count === 0 ? NO_ENTRIES : node.log.slice(from, from + count);
}

/** Sends entries that begin at the member's next index. Without entries, the message is a heartbeat or a probe. */
export function sendAppend(
  node: RaftNode,
  fx: Effects,
  peer: Peer,
  log: readonly LogEntry[],
  comment: string | undefined,
): void {
  // Refusals can take the next index down to 0 while a snapshot is on its way.
  const previous = Math.max(0, peer.nextIndex - 1);
  const request: AppendRequest = {
    type: "append_request",
    from: node.sid,
    to: peer.sid,
    cluster: clusterOf(node),
    comment,
    term: node.term,
    prev_log_index: previous,
    prev_log_term: previous >= node.logStart ? termAt(node, previous) : node.snapshot.term,
    leader_commit: node.commitIndex,
    log,
  };
  dispatch(node, fx, peer.sid, request, node.term <= node.syncedTerm);
}

/** Sends heartbeats to all members, and an intermediate result to all followers that wait for a command. */
export function sendHeartbeats(node: RaftNode, fx: Effects): void {
  const { servers, commands } = node;
  for (let i = 0; i < servers.length; i++) {
    const peer = servers[i]!;
    if (peer.sid !== node.sid) sendAppend(node, fx, peer, NO_ENTRIES, "heartbeat");
  }
  for (let i = 0; i < commands.length; i++) {
    const { sid, eid } = commands[i]!;
    if (sid !== ZERO_UUID) replyToCommand(node, fx, sid, eid, "operation still in progress", 0);
  }
  resetPingTimer(node);
}
