/**
 * Who reports the error: this client ("local"), the server ("remote"), or the connection between them ("transport").
 */
export type ErrorOrigin = "local" | "remote" | "transport";

/** Which operation of a transaction an error belongs to. */
export type OperationPlace = {
  /** Position in the transaction, from 0; equal to the number of operations for an error at commit. */
  readonly index: number;
  /** "insert", "update", and so on; undefined at commit. */
  readonly op?: string | undefined;
  readonly table?: string | undefined;
};

export type OvsdbErrorFields = {
  readonly origin?: ErrorOrigin | undefined;
  readonly table?: string | undefined;
  readonly column?: string | undefined;
  readonly operation?: OperationPlace | undefined;
  /** The `details` text of the server or of this client. */
  readonly details?: string | undefined;
  /** The server's `error` string, such as "constraint violation". */
  readonly tag?: string | undefined;
  /** The part of the request that the server complains about. */
  readonly syntax?: string | undefined;
  readonly cause?: unknown;
};

export type OvsdbErrorCode =
  | "ABORTED"
  | "ARITHMETIC"
  | "CANCELED"
  | "CLOSED"
  | "CLUSTER"
  | "CONFLICT"
  | "CONSTRAINT"
  | "DATABASE_NOT_AVAILABLE"
  | "DUPLICATE_UUID"
  | "DUPLICATE_UUID_NAME"
  | "EXPECTATION"
  | "INTEGER_RANGE"
  | "INTERFACE"
  | "IO"
  | "LIMIT"
  | "NOT_ALLOWED"
  | "NOT_OWNER"
  | "OUTCOME_UNKNOWN"
  | "PERMISSION"
  | "PROTOCOL"
  | "REFERENTIAL"
  | "REMOTE"
  | "RESOURCES"
  | "SCHEMA"
  | "SYNTAX"
  | "TIMED_OUT"
  | "TIMEOUT"
  | "TLS"
  | "TRANSPORT"
  | "UNAVAILABLE"
  | "UNKNOWN_DATABASE"
  | "UNKNOWN_METHOD"
  | "VALUE";

/** The base class of all errors. `code` is stable, so programs can check it. `message` is for people and can change. */
export class OvsdbError extends Error {
  override readonly name: string = "OvsdbError";
  readonly code: OvsdbErrorCode;
  readonly origin: ErrorOrigin;
  readonly table: string | undefined;
  readonly column: string | undefined;
  readonly operation: OperationPlace | undefined;
  readonly details: string | undefined;
  readonly tag: string | undefined;
  readonly syntax: string | undefined;

  constructor(code: OvsdbErrorCode, message: string, fields: OvsdbErrorFields = {}) {
    super(message, fields.cause === undefined ? undefined : { cause: fields.cause });
    this.code = code;
    this.origin = fields.origin ?? "local";
    this.table = fields.table ?? fields.operation?.table;
    this.column = fields.column;
    this.operation = fields.operation;
    this.details = fields.details;
    this.tag = fields.tag;
    this.syntax = fields.syntax;
  }
}
