/** Deprecated aliases for what `@ovnha/raft` exported in the first build of 0.1.0. packages/cli/UPGRADING.md lists the removed exports. */

export {
  /** @deprecated Use `decodeRaftMessage`. */ decodeRaftMessage as decodeMessage,
  /** @deprecated Use `encodeRaftMessage`. */ encodeRaftMessage as encodeMessage,
} from "./codec/message.ts";
export type { /** @deprecated Use `ControlAnswer`. */ ControlAnswer as Answer } from "./control.ts";
export {
  /** @deprecated It is internal now. */ eidAt,
  /** @deprecated It is internal now. */ entryAt,
} from "./log/log.ts";
export {
  /** @deprecated Use `createClusterImage`. */ createClusterImage as createCluster,
  /** @deprecated Use `joinClusterImage`. */ joinClusterImage as joinCluster,
  /** @deprecated It is internal now. */ type CommitIndexRecord,
  /** @deprecated Use `LogRecord`. */ type LogRecord as FileRecord,
  /** @deprecated It is internal now. */ type LeaderRecord,
  /** @deprecated It is internal now. */ type NoteRecord,
  /** @deprecated It is internal now. */ type TermRecord,
  /** @deprecated It is internal now. */ type VoteRecord,
} from "./log/record.ts";
export {
  /** @deprecated It is internal now. */ COMMAND_STATUSES,
  /** @deprecated It is internal now. */ type AddServerReply,
  /** @deprecated It is internal now. */ type AddServerRequest,
  /** @deprecated It is internal now. */ type AppendReply,
  /** @deprecated It is internal now. */ type AppendRequest,
  /** @deprecated It is internal now. */ type AppendResult,
  /** @deprecated It is internal now. */ type BecomeLeader,
  /** @deprecated It is internal now. */ type ExecuteCommandReply,
  /** @deprecated It is internal now. */ type ExecuteCommandRequest,
  /** @deprecated It is internal now. */ type HelloRequest,
  /** @deprecated It is internal now. */ type InstallSnapshotReply,
  /** @deprecated It is internal now. */ type InstallSnapshotRequest,
  /** @deprecated It is internal now. */ type RemoveServerReply,
  /** @deprecated It is internal now. */ type RemoveServerRequest,
  /** @deprecated It is internal now. */ type VoteReply,
  /** @deprecated It is internal now. */ type VoteRequest,
} from "./message/message.ts";
export {
  /** @deprecated It is internal now. */ chanceOf,
  /** @deprecated It is internal now. */ draw,
  /** @deprecated It is internal now. */ type Chance,
  /** @deprecated It is internal now. */ type Purpose,
} from "./node/chance.ts";
export type {
  /** @deprecated It is internal now. */ Command,
  /** @deprecated It is internal now. */ Conn,
  /** @deprecated It is internal now. */ FailureTest,
  /** @deprecated It is internal now. */ Peer,
  /** @deprecated It is internal now. */ Waiter,
} from "./node/node.ts";
export { /** @deprecated Use `profileOf`. */ SINCE } from "./node/profile.ts";
export { /** @deprecated It is internal now. */ ELECTION_RANGE_MS } from "./node/timers.ts";
export { /** @deprecated It is internal now. */ nicknameOf } from "./node/values.ts";
export { /** @deprecated It is internal now. */ majorityIndex } from "./replication/quorum.ts";
export { /** @deprecated Use `nodeStatus`. */ nodeStatus as statusOf } from "./status.ts";
