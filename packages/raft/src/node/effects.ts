/** What a server asks its caller to do. */
import type { CommandStatus, Message } from "../message/message.ts";
import { type EntryRecord, entryRecord, type LogRecord, type Header } from "../log/record.ts";
import type { LogEntry, Servers, Uuid } from "./values.ts";

export type Role = "follower" | "candidate" | "leader";

/** An event for traces and logs. */
export type Note =
  | { readonly type: "role"; readonly role: Role; readonly term: number }
  | { readonly type: "election"; readonly term: number; readonly prevote: boolean; readonly transfer: boolean }
  | { readonly type: "leader"; readonly leader: Uuid; readonly term: number }
  | { readonly type: "two_leaders"; readonly leader: Uuid; readonly term: number }
  | { readonly type: "vote_suppressed"; readonly from: Uuid; readonly term: number; readonly prevote: boolean }
  | { readonly type: "truncated"; readonly from: number; readonly to: number }
  | { readonly type: "servers"; readonly servers: Servers }
  | { readonly type: "election_timer"; readonly ms: number }
  | { readonly type: "transfer"; readonly to: Uuid; readonly why: string }
  | { readonly type: "joined" }
  | { readonly type: "left" }
  | { readonly type: "failed"; readonly why: string }
  | { readonly type: "snapshot_sent"; readonly to: Uuid; readonly index: number }
  | { readonly type: "snapshot_installed"; readonly index: number }
  | { readonly type: "misrouted"; readonly from: Uuid; readonly why: string }
  /** An internal error of ovsdb-server: a deferred message was not synced when its turn came. */
  | { readonly type: "unsynced_message"; readonly message: Message };

export type CrashPoint =
  | "before-sending-append-request"
  | "after-sending-append-request"
  | "before-sending-execute-command-reply"
  | "after-sending-execute-command-reply"
  | "before-sending-execute-command-request"
  | "after-sending-execute-command-request"
  | "after-receiving-append-request-update"
  | "before-sending-install-snapshot-reply"
  /** Not a failure test: a new leader without committed entries has truncated this log below its commit index. */
  | "assertion commit_index < log_end";

/** False if the disk has refused a write. The file must then be as before. A caller that writes later returns nothing. */
// biome-ignore lint/suspicious/noConfusingVoidType: it is the return type of functions
type Stored = boolean | void;

/**
 * Receives the effects of a step, in order. None may call the step function before the step has returned. Sessions are the
 * numbers above 0 of `session_up`.
 */
export interface Effects {
  /** The caller must limit each session's queue of unsent messages. ovsdb-server allows 500 messages or 4 GiB. */
  send(session: number, message: Message): void;
  /** Keep a session to the address open until `undial`. Dial again whenever it closes. */
  dial(address: string): void;
  undial(address: string): void;
  /** Reset a session. Queued messages are lost. Dial it again if it was dialled. */
  reset(session: number): void;
  /** Append an entry to the file, as `entryRecord` returns it. */
  append(index: number, entry: LogEntry): Stored;
  /** Append any other record to the file. */
  write(record: Exclude<LogRecord, EntryRecord>): Stored;
  /** Sync everything that was written so far. Then send the input `synced` with this ticket or a later one. */
  sync(ticket: number): void;
  /** Replace the file durably, before the next effect. */
  replace(header: Header, records: readonly LogRecord[]): Stored;
  /** Apply a committed entry, or the snapshot, to the database. */
  apply(index: number, entry: LogEntry, isSnapshot: boolean): void;
  /** A command of this server has ended. `index` is the index of its entry, or 0 if it was not committed. */
  complete(eid: Uuid, status: CommandStatus, index: number): void;
  /** The process crashes here. Ignore all later effects, and drop the server. */
  crash(point: CrashPoint): void;
  note(note: Note): void;
}

/** An effect as data. */
export type Effect =
  | { readonly type: "send"; readonly session: number; readonly message: Message }
  | { readonly type: "dial" | "undial"; readonly address: string }
  | { readonly type: "reset"; readonly session: number }
  | { readonly type: "write"; readonly record: LogRecord }
  | { readonly type: "sync"; readonly ticket: number }
  | { readonly type: "replace"; readonly header: Header; readonly records: readonly LogRecord[] }
  | { readonly type: "apply"; readonly index: number; readonly entry: LogEntry; readonly isSnapshot: boolean }
  | { readonly type: "complete"; readonly eid: Uuid; readonly status: CommandStatus; readonly index: number }
  | { readonly type: "crash"; readonly point: CrashPoint }
  | { readonly type: "note"; readonly note: Note };

/** Collects the effects of a step in a list. */
export class EffectList implements Effects {
  readonly list: Effect[] = [];
  send(session: number, message: Message): void {
    this.list.push({ type: "send", session, message });
  }
  dial(address: string): void {
    this.list.push({ type: "dial", address });
  }
  undial(address: string): void {
    this.list.push({ type: "undial", address });
  }
  reset(session: number): void {
    this.list.push({ type: "reset", session });
  }
  append(index: number, entry: LogEntry): boolean {
    return this.write(entryRecord(index, entry));
  }
  write(record: LogRecord): boolean {
    this.list.push({ type: "write", record });
    return true;
  }
  sync(ticket: number): void {
    this.list.push({ type: "sync", ticket });
  }
  replace(header: Header, records: readonly LogRecord[]): boolean {
    this.list.push({ type: "replace", header, records });
    return true;
  }
  apply(index: number, entry: LogEntry, isSnapshot: boolean): void {
    this.list.push({ type: "apply", index, entry, isSnapshot });
  }
  complete(eid: Uuid, status: CommandStatus, index: number): void {
    this.list.push({ type: "complete", eid, status, index });
  }
  crash(point: CrashPoint): void {
    this.list.push({ type: "crash", point });
  }
  note(note: Note): void {
    this.list.push({ type: "note", note });
  }
}
