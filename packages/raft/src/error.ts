/** The reasons for an error. */
export type RaftErrorCode =
  /** A message that ovsdb-server would refuse (ovsdb/raft-rpc.c). */
  | "BAD_MESSAGE"
  /** A header or record that ovsdb-server would refuse to open (ovsdb/raft-private.c). */
  | "BAD_RECORD"
  /** A file whose records contradict each other. */
  | "BAD_LOG"
  /** The file belongs to a server that has left its cluster, or was never a member. */
  | "NOT_A_MEMBER"
  /** The server cannot do this now. The message is that of `ovs-appctl`. */
  | "REFUSED"
  /** An unknown version or behaviour. */
  | "BAD_PROFILE";

/** The error of this package. Programs should check `code`. */
export class RaftError extends Error {
  override readonly name: string = "RaftError";
  readonly code: RaftErrorCode;
  constructor(code: RaftErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}
