/** Writing to the disk. No message is sent before the disk has what the message rests on. */
import type { Effects } from "../node/effects.ts";
import { logEnd } from "./log.ts";
import { type Message, syncedIndexNeeded, termOf } from "../message/message.ts";
import type { RaftNode } from "../node/node.ts";
import type { EntryRecord, LogRecord, TermRecord, VoteRecord } from "./record.ts";
import { type LogEntry, type Uuid, ZERO_UUID } from "../node/values.ts";

/** Writes a record. Returns false if the disk refuses it. */
export function write(node: RaftNode, fx: Effects, record: Exclude<LogRecord, EntryRecord>): boolean {
  return node.writable && fx.write(record) !== false;
}

/** Marks the server as failed. Its sessions are closed, and only a restart helps. */
export function fail(node: RaftNode, fx: Effects, why: string): void {
  if (node.failed) return;
  node.failed = true;
  fx.note({ type: "failed", why });
}

/** Writes term and vote. Returns false if the disk refuses them; then the server has failed. */
export function setTerm(node: RaftNode, fx: Effects, term: number, vote: Uuid): boolean {
  const record: TermRecord | VoteRecord =
    vote === ZERO_UUID ? { type: "term", term, comment: undefined } : { type: "vote", term, vote, comment: undefined };
  if (!write(node, fx, record)) fail(node, fx, "could not write the term");
  if (node.failed) return false;
  node.waiters.push({ type: "term", ticket: ++node.ticket, term, vote });
  fx.sync(node.ticket);
  node.term = term;
  node.vote = vote;
  return true;
}

/** Appends an entry. It stays in memory even if the disk refuses it, as in ovsdb-server. */
export function writeEntry(node: RaftNode, fx: Effects, entry: LogEntry): boolean {
  const index = logEnd(node);
  node.log.push(entry);
  return node.writable && fx.append(index, entry) !== false;
}

/** Requests a sync of the log up to `index`. */
export function syncEntries(node: RaftNode, fx: Effects, index: number): void {
  node.waiters.push({ type: "entry", ticket: ++node.ticket, index });
  fx.sync(node.ticket);
}

/** Writes a note. Only the note "left" has an effect. */
export function writeNote(node: RaftNode, fx: Effects, note: string, comment: string): void {
  write(node, fx, { type: "note", note, comment });
}

/** Returns true if the term, log and vote in a message are on disk (raft_is_rpc_synced). */
export function isSynced(node: RaftNode, message: Message): boolean {
  const { syncedTerm, logSynced } = node;
  switch (message.type) {
    case "append_request":
      return message.term <= syncedTerm;
    case "append_reply":
      return message.term <= syncedTerm && message.log_end - 1 <= logSynced;
    case "vote_reply":
      return message.term <= syncedTerm && (message.is_prevote || message.vote === node.syncedVote);
    default:
      return termOf(message) <= syncedTerm && syncedIndexNeeded(message) <= logSynced;
  }
}
