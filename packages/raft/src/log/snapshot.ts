/** Taking, sending and installing snapshots. */
import { entriesFor, sendAppend } from "../replication/append.ts";
import { RaftError } from "../error.ts";
import type { Effects } from "../node/effects.ts";
import { adoptConfiguration, adoptElectionTimer, eidAt, logEnd, serversAt, termAt } from "./log.ts";
import type { InstallSnapshotReply, InstallSnapshotRequest } from "../message/message.ts";
import { findAdding, findPeer, type Peer, type RaftNode } from "../node/node.ts";
import { entryRecord, type LogRecord, type MemberHeader } from "./record.ts";
import { clusterOf, send } from "../message/send.ts";
import { resetElectionTimer } from "../node/timers.ts";
import { type Json, type LogEntry, type Uuid, ZERO_UUID } from "../node/values.ts";

/** Returns true if this server may compact now (raft_may_snapshot). */
export function maySnapshot(node: RaftNode): boolean {
  if (node.joining || node.leaving || node.left || node.failed) return false;
  if (node.profile.onlyFollowersSnapshot && node.role !== "follower" && node.servers.length !== 1) return false;
  return node.lastApplied >= node.logStart;
}

/** Returns how many log entries a snapshot would remove. */
export function snapshotGain(node: RaftNode): number {
  return Math.max(0, node.lastApplied - node.logStart + 1);
}

/**
 * Replaces the log up to the last applied entry with `data`, the database at that point. Any role can do this, as
 * `ovsdb-server/compact` does. Throws `REFUSED` if there is nothing to remove, or the server is not a working member.
 */
export function storeSnapshot(node: RaftNode, fx: Effects, data: Json): void {
  const state = node.joining
    ? "while joining"
    : node.leaving
      ? "while leaving"
      : node.left
        ? "after leaving"
        : undefined;
  if (state !== undefined) throw new RaftError("REFUSED", `cannot store a snapshot ${state} cluster`);
  if (node.failed) throw new RaftError("REFUSED", "cannot store a snapshot following failure");
  const newStart = node.lastApplied + 1;
  if (newStart <= node.logStart) throw new RaftError("REFUSED", "not storing a duplicate snapshot");
  const snapshot: LogEntry = {
    term: termAt(node, newStart - 1),
    data,
    eid: eidAt(node, newStart - 1),
    servers: serversAt(node, newStart - 1),
    election_timer: node.electionTimerMs,
  };
  const kept = node.log.slice(newStart - node.logStart);
  if (!replaceFile(node, fx, newStart, snapshot, kept))
    throw new RaftError("REFUSED", "could not write the snapshot to disk");
  node.logSynced = logEnd(node) - 1;
  node.snapshot = snapshot;
  node.log = kept;
  node.logStart = newStart;
}

/** Returns false if the disk refuses the new file. */
function replaceFile(
  node: RaftNode,
  fx: Effects,
  newStart: number,
  snapshot: LogEntry,
  kept: readonly LogEntry[],
): boolean {
  if (!node.writable) return false;
  const header: MemberHeader = {
    server_id: node.sid,
    cluster_id: node.cid,
    local_address: node.address,
    name: node.name,
    remote_addresses: undefined,
    prev_servers: snapshot.servers ?? {},
    prev_index: newStart - 1,
    prev_term: snapshot.term,
    prev_data: snapshot.data,
    prev_eid: snapshot.eid,
    prev_election_timer: snapshot.election_timer,
  };
  const records: LogRecord[] = kept.map((entry, i) => entryRecord(newStart + i, entry));
  const { term, vote } = node;
  records.push(
    vote === ZERO_UUID ? { type: "term", term, comment: undefined } : { type: "vote", term, vote, comment: undefined },
  );
  if (node.commitIndex >= newStart)
    records.push({ type: "commit_index", commit_index: node.commitIndex, comment: undefined });
  return fx.replace(header, records) !== false;
}

export function sendSnapshot(node: RaftNode, fx: Effects, peer: Peer, comment: string | undefined): void {
  if (peer.snapshotInProgress && node.profile.backlogLimits) return;
  const { snapshot } = node;
  const isSent = send(node, fx, {
    type: "install_snapshot_request",
    from: node.sid,
    to: peer.sid,
    cluster: clusterOf(node),
    comment,
    term: node.term,
    last_index: node.logStart - 1,
    last_term: snapshot.term,
    last_servers: snapshot.servers ?? {},
    last_eid: snapshot.eid,
    election_timer: node.electionTimerMs,
    data: snapshot.data ?? null,
  });
  peer.snapshotInProgress = isSent;
  if (isSent) fx.note({ type: "snapshot_sent", to: peer.sid, index: node.logStart - 1 });
}

export function handleInstallRequest(node: RaftNode, fx: Effects, request: InstallSnapshotRequest): void {
  if (node.failureTest === "before-sending-install-snapshot-reply") fx.crash(node.failureTest);
  resetElectionTimer(node);
  const newStart = request.last_index + 1;
  // A snapshot within our log has nothing new. Each server compacts its own log.
  if (newStart >= logEnd(node) && !install(node, fx, request, newStart)) return;
  send(node, fx, {
    type: "install_snapshot_reply",
    from: node.sid,
    to: request.from,
    cluster: clusterOf(node),
    comment: undefined,
    term: node.term,
    last_index: request.last_index,
    last_term: request.last_term,
  });
}

/** Returns false if the disk refuses the snapshot. */
function install(node: RaftNode, fx: Effects, request: InstallSnapshotRequest, newStart: number): boolean {
  const snapshot: LogEntry = {
    term: request.last_term,
    data: request.data,
    eid: request.last_eid,
    servers: request.last_servers,
    election_timer: request.election_timer,
  };
  // No entry of the old log follows the new snapshot.
  if (!replaceFile(node, fx, newStart, snapshot, [])) return false;
  node.snapshot = snapshot;
  node.log = [];
  node.logStart = newStart;
  node.logSynced = newStart - 1;
  node.commitIndex = newStart - 1;
  if (node.lastApplied < node.commitIndex) node.lastApplied = newStart - 2;
  adoptConfiguration(node, fx);
  adoptElectionTimer(node);
  fx.note({ type: "snapshot_installed", index: newStart - 1 });
  return true;
}

export function handleInstallReply(node: RaftNode, fx: Effects, reply: InstallSnapshotReply): void {
  const peer = findPeer(node, reply.from) ?? findAdding(node, reply.from);
  if (peer === undefined) return;
  peer.snapshotInProgress = false;
  // ovsdb-server asserts here that it is the leader, which the term of the reply ensures.
  if (node.role !== "leader") return;
  if (reply.last_index !== node.logStart - 1 || reply.last_term !== node.snapshot.term) {
    sendSnapshot(node, fx, peer, "installed obsolete snapshot");
    return;
  }
  peer.nextIndex = node.profile.entriesFollowSnapshot ? node.logStart : logEnd(node);
  // All missing entries are sent together, even by releases that otherwise send them one by one.
  sendAppend(node, fx, peer, entriesFor(node, peer, logEnd(node) - peer.nextIndex), "snapshot installed");
}

/** Returns the id of the last applied entry with data. */
export function appliedEid(node: RaftNode): Uuid {
  return node.lastApplied < node.logStart ? node.snapshot.eid : eidAt(node, node.lastApplied);
}
