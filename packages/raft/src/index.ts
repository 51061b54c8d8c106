/**
 * OVSDB's Raft protocol as a pure step function, without a clock, randomness or I/O. Messages and records are those of
 * ovsdb-server (ovsdb(5), ovsdb(7), ovsdb/raft.c). Start with `openNode` and `step`.
 * @module
 */
export { type DecodeOptions, decodeRaftMessage, encodeRaftMessage, type Notification } from "./codec/message.ts";
export { decodeHeader, decodeRecord, encodeHeader, encodeRecord } from "./codec/record.ts";
export { precheck } from "./command/command.ts";
export { changeElectionTimer, clusterKick, clusterLeave, type ControlAnswer, failureTest } from "./control.ts";
export { RaftError, type RaftErrorCode } from "./error.ts";
export { currentEid, logEnd, termAt } from "./log/log.ts";
export {
  createClusterImage,
  type DiskImage,
  type EntryRecord,
  type Header,
  joinClusterImage,
  type JoiningHeader,
  type LogRecord,
  type MemberHeader,
} from "./log/record.ts";
export { appliedEid, maySnapshot, snapshotGain } from "./log/snapshot.ts";
export type { CommandStatus, Message } from "./message/message.ts";
export { type CrashPoint, type Effect, EffectList, type Effects, type Note, type Role } from "./node/effects.ts";
export { cloneNode, isConnected, type Phase, type RaftNode } from "./node/node.ts";
export { type Behaviour, type Profile, profileOf } from "./node/profile.ts";
export { deadlineMs } from "./node/timers.ts";
export type { Json, LogEntry, Servers, Uuid } from "./node/values.ts";
export { type NodeOptions, openNode } from "./open.ts";
export { nodeStatus, type NodeStatus, type ServerStatus } from "./status.ts";
export { type Arrival, type Input, step, stepInto } from "./step.ts";
