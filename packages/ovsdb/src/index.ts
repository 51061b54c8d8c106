/**
 * An OVSDB client (RFC 7047) for Node.js, which follows a cluster's leader through failovers. Start with `openDatabase`.
 * @module
 */
export { filesTls, memoryTls, type TlsFiles, type TlsOptions, type TlsSource } from "./connection/edge/tls.ts";
export { Database, openDatabase } from "./database/edge/database.ts";
export type { Limits, OpenOptions, SelectOptions, UpsertOptions } from "./database/edge/options.ts";
export { OvsdbError, type OvsdbErrorCode } from "./error/base.ts";
export {
  ClosedError,
  ConflictError,
  ExpectationError,
  IntegerRangeError,
  LimitError,
  SchemaError,
  TimeoutError,
  ValueError,
} from "./error/local.ts";
export {
  AbortedError,
  ArithmeticError,
  CanceledError,
  ClusterError,
  ConstraintError,
  DatabaseNotAvailableError,
  DuplicateUuidError,
  DuplicateUuidNameError,
  IoError,
  NotAllowedError,
  NotOwnerError,
  OvsdbSyntaxError,
  PermissionError,
  ReferentialError,
  RemoteError,
  ResourcesError,
  TimedOutError,
  UnknownDatabaseError,
  UnknownMethodError,
} from "./error/remote.ts";
export {
  type EndpointReason,
  type OutcomeResolution,
  OutcomeUnknownError,
  ProtocolError,
  TlsError,
  TransportError,
  UnavailableError,
} from "./error/transport.ts";
export type { Batch } from "./replica/batch.ts";
export type { Change } from "./replica/change.ts";
export type { LiveReplica, ReplicateOptions } from "./replica/edge/replicas.ts";
export type { Subscription } from "./replica/hub.ts";
export { InconsistencyError } from "./replica/inconsistency.ts";
export type { Freshness } from "./replica/replica.ts";
export type { ChangesOf } from "./replica/table-replica.ts";
export type { SelectedTable as ReplicaTable } from "./replica/typed-replica.ts";
export type {
  FrameEvent,
  LatencyEvent,
  StateEvent,
  TransactionEvent,
  WarningEvent,
} from "./runtime/edge/diagnostics.ts";
export type { WaitOptions } from "./runtime/edge/wait.ts";
export type { EventQueue } from "./runtime/event-queue.ts";
export { type AnySchema, defineSchema, type TypedSchema } from "./schema/define.ts";
export type {
  ColumnName,
  InsertOf as Insert,
  RowOf as Row,
  TableName,
  UpdateOf as Update,
  WhereOf as Where,
} from "./schema/row-types.ts";
export type { CallOptions } from "./session/edge/calls.ts";
export type { Lock } from "./session/edge/locks.ts";
export { openSession, RawSession, type RawSessionOptions } from "./session/edge/raw-session.ts";
export type { LifecycleEvent, SessionStatus } from "./session/types.ts";
export type { EditOptions } from "./transaction/edge/edit.ts";
export type { TransactOptions } from "./transaction/edge/host.ts";
export type { TransactionTrace } from "./transaction/edge/trace.ts";
export type { InsertedRow, PendingRows } from "./transaction/symbols.ts";
export type { Edit, NewRow, Transaction } from "./transaction/typed.ts";
export type { ColumnMap, ColumnSet } from "./value/collection-types.ts";
export type { Uuid } from "./value/uuid.ts";
export type { LiveView, ViewRow } from "./view/typed-view.ts";
export type { Json } from "./wire/json.ts";
