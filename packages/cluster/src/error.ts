import type { RunFailure } from "@ovnha/runner";

/**
 * The codes of {@link ClusterError}. They are stable. A member that does not answer and a cluster without a leader are not
 * errors: they are part of an observation.
 */
export type ClusterErrorCode =
  /** The text is not the output of `cluster/status`, or one of its lines cannot be read; see `line` and `text`. */
  | "MALFORMED_STATUS"
  /** The server has no clustered database with this name: the name is wrong, it is standalone, or the server left. */
  | "UNKNOWN_CLUSTER"
  /** The server does not know the command: the release is too old, or it never opened a clustered database. */
  | "UNKNOWN_COMMAND"
  /** A value that is outside its limits or contradicts itself. */
  | "INVALID_VALUE"
  /** A site file, an option or an argument is wrong. */
  | "INVALID_CONFIG"
  /** The server cannot be reached: the socket is missing, or the connection was refused or not permitted. */
  | "UNREACHABLE"
  /** There was no answer within the time limit. */
  | "TIMEOUT"
  /** The answer violates the protocol, or the connection was closed in the middle of it. */
  | "PROTOCOL"
  /** The server refused the command; `message` has its reason. */
  | "REFUSED"
  /** An answer is larger than its limit. */
  | "LIMIT"
  /** The command of a runner failed; `message` has the end of its error output. */
  | "RUNNER"
  /** The command was sent and not answered, so it may have taken effect. */
  | "OUTCOME_UNKNOWN"
  /** A precondition is not met. Nothing was done. */
  | "PRECONDITION"
  /** Another process holds the operation lock. */
  | "LOCKED"
  /** The signal was aborted. */
  | "ABORTED"
  /** The caller closed the connection or the watch. */
  | "CLOSED";

/** Why a server gave no answer. The codes of a runner are about the observer or its command, and show nothing about the server. */
export type NoAnswerReason =
  | RunFailure
  /** Its socket does not exist, or refuses connections. */
  | "NOT_LISTENING"
  /** A process has the socket open and does not answer: it is busy or frozen. */
  | "NOT_RESPONDING"
  /** The address is its Raft port, which serves no clients. */
  | "RAFT_PORT"
  /** The address has `tcp:` for a TLS port, or `ssl:` for a plain one. */
  | "WRONG_PROTOCOL"
  /** The platform reports that its container or its named pod does not run. */
  | "CONTAINER_DOWN"
  /** Its node has no pod with the labels. */
  | "NO_POD";

export type ClusterErrorFields = {
  readonly reason?: NoAnswerReason | undefined;
  /** The number of the line in the text, from 1. */
  readonly line?: number | undefined;
  /** The line or the reason as the server printed it. */
  readonly text?: string | undefined;
  /** The member that the error concerns. */
  readonly member?: string | undefined;
  readonly cause?: unknown;
};

/** The error of this package. `code` is for programs. `message` names what failed, the reason and the remedy. */
export class ClusterError extends Error {
  override readonly name: string = "ClusterError";
  readonly code: ClusterErrorCode;
  readonly line: number | undefined;
  readonly text: string | undefined;
  readonly member: string | undefined;
  /** Why a server gave no answer, if that is known. */
  readonly reason?: NoAnswerReason | undefined;

  constructor(code: ClusterErrorCode, message: string, fields: ClusterErrorFields = {}) {
    super(message, fields.cause === undefined ? undefined : { cause: fields.cause });
    this.code = code;
    this.line = fields.line;
    this.text = fields.text;
    this.member = fields.member;
    this.reason = fields.reason;
  }
}
