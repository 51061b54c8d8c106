/** The errors of this package: a stable code for programs, and a sentence for people. */
import { withRemedy } from "@ovnha/client/util/with-remedy";

/** Codes of {@link BackupError}; stable. */
export type BackupErrorCode =
  /** An argument is invalid: an unknown database, a negative count, an empty path, a bucket address or an `AWS_*` variable. */
  | "ARGUMENT"
  /** A file exists that must not be overwritten. */
  | "EXISTS"
  /** A file, directory, database or bucket does not exist. */
  | "NOT_FOUND"
  /** The file system reported an error, whose code is in `cause`. Or an S3 endpoint is unreachable, untrusted or not an S3 server. */
  | "IO"
  /** No member and no file can be read: unreachable, disconnected, behind the others, or of another cluster. */
  | "NO_SOURCE"
  /** The source changed while it was read, such as by a conversion of the schema. */
  | "INCONSISTENT"
  /** A backup or database file is damaged, or does not match its manifest. */
  | "DAMAGED"
  /** A file is neither a database nor a backup. */
  | "NOT_DATABASE"
  /** A manifest cannot be parsed, or has a newer format version. */
  | "MANIFEST"
  /** A program such as ovsdb-tool is not installed. */
  | "NO_TOOL"
  /** A program failed, or reported success without the result. */
  | "TOOL_FAILED"
  /** The installed program is too old for this, the native engine cannot do it, or a file must be unpacked by hand. */
  | "UNSUPPORTED"
  /** A limit of size, time or count was reached, a bucket is full, or its server is throttling requests. */
  | "LIMIT"
  /** The remembered identity of a member cannot be read. */
  | "IDENTITY"
  /** The journal of a restore is damaged, or belongs to another plan. */
  | "JOURNAL"
  /** Another process works on the same restore or continuous backup. */
  | "BUSY"
  /** A plan or restore test is unsafe, a plan can no longer be undone, or a bucket has refused a request. The message has every reason. */
  | "REFUSED"
  /** The caller's signal was aborted. */
  | "ABORTED";

export type BackupErrorOptions = {
  readonly cause?: unknown;
  /** The file or folder with the problem. */
  readonly path?: string | undefined;
  /** What the operator can do. */
  readonly remedy?: string | undefined;
};

/** The error class of this package. `message` ends with the remedy if there is one. */
export class BackupError extends Error {
  override readonly name = "BackupError";
  readonly code: BackupErrorCode;
  readonly path: string | undefined;
  readonly remedy: string | undefined;

  constructor(code: BackupErrorCode, message: string, options: BackupErrorOptions = {}) {
    super(
      withRemedy({ text: message, remedy: options.remedy }),
      options.cause === undefined ? undefined : { cause: options.cause },
    );
    this.code = code;
    this.path = options.path;
    this.remedy = options.remedy;
  }

  /** The message without the remedy. */
  get reason(): string {
    return this.remedy === undefined ? this.message : this.message.slice(0, -this.remedy.length - 2);
  }
}
