/** The step function. */
import { sendHeartbeats } from "./replication/append.ts";
import { applyCommitted } from "./replication/commit.ts";
import { execute, handleExecuteReply, handleExecuteRequest } from "./command/command.ts";
import { completeAllCommands, expireCommands } from "./command/completion.ts";
import { type Effect, EffectList, type Effects } from "./node/effects.ts";
import {
  handleBecomeLeader,
  handleVoteReply,
  handleVoteRequest,
  isDisruptive,
  onElectionTimeout,
  startElection,
} from "./election/election.ts";
import { handleAppendRequest, replyToAppend } from "./replication/follow.ts";
import { requestLeave, transferLeadership, yieldLeadership } from "./election/leave.ts";
import {
  handleAddReply,
  handleAddRequest,
  handleRemoveReply,
  handleRemoveRequest,
  replyToRemove,
  requestJoin,
} from "./membership/membership.ts";
import { logEnd } from "./log/log.ts";
import {
  type AppendReply,
  type AppendRequest,
  type ExecuteCommandReply,
  type ExecuteCommandRequest,
  type Message,
  termOf,
} from "./message/message.ts";
import { type Conn, findServer, type RaftNode } from "./node/node.ts";
import { handleAppendReply } from "./replication/replicate.ts";
import { receiveTerm } from "./election/role.ts";
import { onSessionDown, onSessionUp, reviewSessions } from "./membership/sessions.ts";
import { handleInstallReply, handleInstallRequest, storeSnapshot } from "./log/snapshot.ts";
import { JOIN_TIMEOUT_MS, mayTimeOut, resetPingTimer } from "./node/timers.ts";
import { runWaiters } from "./log/waiters.ts";
import { type Json, type Uuid, ZERO_UUID } from "./node/values.ts";

/** Everything that can happen to a server, except control commands, which have an answer: see control.ts. */
export type Input =
  /** Time has passed. Send this at `deadlineMs(node)`. */
  | { readonly type: "tick" }
  | { readonly type: "receive"; readonly session: number; readonly message: Message }
  /** Everything that arrived while the process was stopped. It is handled in order, before any timer. */
  | { readonly type: "turn"; readonly inputs: Iterable<Arrival> }
  /** A session is open: a dialled one with the `address` of `dial`, or an accepted one without an address. */
  | { readonly type: "session_up"; readonly session: number; readonly address: string | undefined }
  | { readonly type: "session_down"; readonly session: number }
  /** All syncs up to this ticket are complete. */
  | { readonly type: "synced"; readonly ticket: number }
  /** The disk accepts writes, or refuses them from now on. */
  | { readonly type: "disk"; readonly writable: boolean }
  /** The database appends an entry after `prereq`. `eid` is a new uuid. */
  | { readonly type: "execute"; readonly eid: Uuid; readonly prereq: Uuid; readonly data: Json }
  /** The database after the last applied entry. It replaces the log up to there. */
  | { readonly type: "snapshot"; readonly data: Json }
  /** The server will compact. A leader hands over first. */
  | { readonly type: "yield" }
  /** For tests: an election starts now. As after a transfer of leadership, it has no pre-vote, and no member ignores it. */
  | { readonly type: "elect" }
  /** The process exits gracefully (`ovs-appctl exit`). No input may follow. */
  | { readonly type: "close" };

/** An input from outside the process. */
export type Arrival = Extract<
  Input,
  { readonly type: "receive" | "session_up" | "session_down" | "synced" | "execute" }
>;

/** Applies an input to `node`, which changes in place. Returns the effects; perform them in this order. */
export function step(node: RaftNode, nowMs: number, input: Input): readonly Effect[] {
  const effects = new EffectList();
  stepInto(node, nowMs, input, effects);
  return effects.list;
}

/** Applies an input as {@link step} does, and passes the effects to `fx` without building a list. */
export function stepInto(node: RaftNode, nowMs: number, input: Input, fx: Effects): void {
  if (nowMs > node.nowMs) node.nowMs = nowMs;
  if (node.left || node.failed) return;
  switch (input.type) {
    case "receive":
    case "synced":
    case "session_up":
    case "session_down":
    case "execute":
      arrive(node, fx, input);
      break;
    case "tick":
      break;
    case "turn":
      for (const each of input.inputs) {
        if (node.left || node.failed) break;
        arrive(node, fx, each);
        runDueWaiters(node, fx);
      }
      break;
    case "disk":
      node.writable = input.writable;
      break;
    case "snapshot":
      storeSnapshot(node, fx, input.data);
      break;
    case "yield":
      yieldLeadership(node, fx);
      break;
    case "elect":
      if (node.role !== "leader" && mayTimeOut(node)) startElection(node, fx, false, true);
      break;
    case "close":
      transferLeadership(node, fx, "this server is shutting down");
      shutDown(node, fx);
      return;
  }
  settle(node, fx);
}

function arrive(node: RaftNode, fx: Effects, input: Arrival): void {
  switch (input.type) {
    case "receive":
      return receive(node, fx, input.session, input.message);
    case "synced":
      if (input.ticket > node.syncedTicket) node.syncedTicket = input.ticket;
      return;
    case "session_up":
      return onSessionUp(node, fx, input.session, input.address);
    case "session_down":
      return onSessionDown(node, input.session);
    case "execute":
      return execute(node, fx, input.eid, input.prereq, input.data);
  }
}

function runDueWaiters(node: RaftNode, fx: Effects): void {
  const first = node.waiters[0];
  if (first !== undefined && first.ticket <= node.syncedTicket) runWaiters(node, fx);
}

/** One round of ovsdb-server's main loop: completed syncs, sessions, timers, then the database. */
function settle(node: RaftNode, fx: Effects): void {
  // Other members have lost committed entries, and their new leader has truncated this log. ovsdb-server aborts as soon as it
  // searches for an entry to apply (raft_peek_next_entry).
  if (node.commitIndex >= logEnd(node)) {
    fx.crash("assertion commit_index < log_end");
    return;
  }
  runDueWaiters(node, fx);
  if (node.failureTest === "transfer-leadership") {
    node.failureTest = undefined;
    yieldLeadership(node, fx);
  }
  if (node.sessionsStale) reviewSessions(node, fx);
  runTimers(node, fx);
  if (node.sessionsStale) reviewSessions(node, fx);
  if (node.lastApplied < node.commitIndex || node.logStart === node.lastApplied + 2) applyCommitted(node, fx);
  if (node.left || node.failed) shutDown(node, fx);
}

function runTimers(node: RaftNode, fx: Effects): void {
  const { nowMs } = node;
  if (nowMs >= node.electionTimeoutMs && mayTimeOut(node)) onElectionTimeout(node, fx);
  if (node.leaving && nowMs >= node.leaveTimeoutMs) requestLeave(node, fx);
  if (node.joining && nowMs >= node.joinTimeoutMs) {
    node.joinTimeoutMs = nowMs + JOIN_TIMEOUT_MS;
    for (const conn of node.conns) requestJoin(node, fx, conn);
  }
  if (nowMs < node.pingTimeoutMs) return;
  if (node.role === "leader") sendHeartbeats(node, fx);
  expireCommands(node, fx);
  resetPingTimer(node);
}

/** Closes all sessions and ends all commands (raft_close__). */
function shutDown(node: RaftNode, fx: Effects): void {
  completeAllCommands(node, fx, "server shutdown");
  const { removing } = node;
  node.removing = undefined;
  if (removing !== undefined) replyToRemove(node, fx, removing.sid, removing.requester, false, "shutdown");
  for (const conn of node.conns) {
    if (!conn.incoming) fx.undial(conn.address);
    else if (conn.session !== 0) fx.reset(conn.session);
  }
  node.conns.length = 0;
}

function receive(node: RaftNode, fx: Effects, session: number, message: Message): void {
  // The most frequent messages come first, each with its own code: V8 is slow where one line reads messages of many types.
  switch (message.type) {
    case "append_request":
      if (!admits(node, fx, session, message.from, message.to, message.cluster, false)) return;
      if (message.term === 0 || receiveTerm(node, fx, message.term)) handleAppendRequest(node, fx, message);
      else replyToAppend(node, fx, message, "inconsistency", "stale term");
      return;
    case "append_reply":
      if (!admits(node, fx, session, message.from, message.to, message.cluster, false)) return;
      if (message.term === 0 || receiveTerm(node, fx, message.term)) handleAppendReply(node, fx, message);
      return;
    case "execute_command_request":
      if (!admits(node, fx, session, message.from, message.to, message.cluster, false)) return;
      return handleExecuteRequest(node, fx, message);
    case "execute_command_reply":
      if (!admits(node, fx, session, message.from, message.to, message.cluster, false)) return;
      return handleExecuteReply(node, fx, message);
    default:
      receiveRare(node, fx, session, message);
  }
}

type Frequent = AppendRequest | AppendReply | ExecuteCommandRequest | ExecuteCommandReply;

function receiveRare(node: RaftNode, fx: Effects, session: number, message: Exclude<Message, Frequent>): void {
  const { from, to, cluster } = message;
  const isPrevote = (message.type === "vote_request" || message.type === "vote_reply") && message.is_prevote;
  if (!admits(node, fx, session, from, to, cluster, isPrevote)) return;
  if (message.type === "vote_request" && isDisruptive(node, message)) {
    fx.note({ type: "vote_suppressed", from, term: message.term, prevote: message.is_prevote });
    if (!node.profile.dropsSuppressedVotes) handleVoteRequest(node, fx, message);
    return;
  }
  const term = termOf(message);
  if (term === 0 || receiveTerm(node, fx, term)) handle(node, fx, message);
}

/** Returns true if a message is for this server, and comes from the server of the session. Notes that the sender is alive. */
function admits(
  node: RaftNode,
  fx: Effects,
  session: number,
  from: Uuid,
  to: Uuid | undefined,
  cluster: Uuid | undefined,
  isPrevote: boolean,
): boolean {
  const conn = connOf(node, session);
  if (conn === undefined) return false;
  // A new server takes the cluster id of the first message, even if the message was for a former server at this address.
  if (node.cid === ZERO_UUID && cluster !== undefined) node.cid = cluster;
  let wrong: string | undefined;
  if (cluster !== undefined && cluster !== node.cid) wrong = "wrong cluster";
  else if (to !== undefined && to !== node.sid) wrong = "misrouted message";
  // Releases before pre-vote refuse the unknown member.
  else if (isPrevote && !node.profile.preVote) wrong = "unknown member is_prevote";
  else if (conn.sid !== from && conn.sid !== ZERO_UUID) wrong = "unexpected server ID";
  if (wrong !== undefined) {
    fx.note({ type: "misrouted", from, why: wrong });
    if (node.profile.resetsMisroutedLinks) fx.reset(session);
    return false;
  }
  conn.sid = from;
  const member = findServer(node, from);
  if (member !== undefined) member.lastMessageMs = node.nowMs;
  return true;
}

function connOf({ conns }: RaftNode, session: number): Conn | undefined {
  for (let i = 0; i < conns.length; i++) if (conns[i]!.session === session) return conns[i];
  return undefined;
}

function handle(node: RaftNode, fx: Effects, message: Exclude<Message, Frequent>): void {
  switch (message.type) {
    case "hello_request":
      return;
    case "vote_request":
      return handleVoteRequest(node, fx, message);
    case "vote_reply":
      return handleVoteReply(node, fx, message);
    case "add_server_request":
      return handleAddRequest(node, fx, message);
    case "add_server_reply":
      return handleAddReply(node, fx, message);
    case "remove_server_request":
      return handleRemoveRequest(node, fx, message);
    case "remove_server_reply":
      return handleRemoveReply(node, fx, message);
    case "install_snapshot_request":
      return handleInstallRequest(node, fx, message);
    case "install_snapshot_reply":
      return handleInstallReply(node, fx, message);
    case "become_leader":
      return handleBecomeLeader(node, fx);
  }
}
