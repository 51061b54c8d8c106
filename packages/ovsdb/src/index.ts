/**
 * An OVSDB client (RFC 7047) for Node.js, which follows a cluster's leader through failovers. Start with `openDatabase`.
 * @module
 */
export type { TlsFiles, TlsSource } from "./connection/edge/tls.ts";
export { filesTls, memoryTls } from "./checked/transport.ts";
export { Database } from "./database/edge/database.ts";
export { openDatabase, defineSchema, openSession } from "./checked/index.ts";
export type { Limits, OpenOptions, SelectOptions } from "./database/edge/options.ts";
export type { EndpointReason, OutcomeResolution, OvsdbErrorCode } from "./error/index.ts";
export {
  ClosedError,
  ConflictError,
  ConstraintError,
  ExpectationError,
  LimitError,
  NotOwnerError,
  OutcomeUnknownError,
  OvsdbError,
  RemoteError,
  TimeoutError,
  TlsError,
  TransportError,
  UnavailableError,
  ValueError,
} from "./error/index.ts";
export type { Batch } from "./replica/batch.ts";
export type { Change } from "./replica/change.ts";
export type { LiveReplica, ReplicateOptions } from "./replica/edge/replicas.ts";
export type { Freshness } from "./replica/replica.ts";
export type { SelectedTable as ReplicaTable } from "./replica/typed-replica.ts";
export type {
  FrameEvent,
  LatencyEvent,
  StateEvent,
  TransactionEvent,
  WarningEvent,
} from "./runtime/edge/diagnostics.ts";
export type { TransactionTrace } from "./transaction/edge/trace.ts";
export type { WaitOptions } from "./runtime/edge/wait.ts";
export type { AnySchema } from "./schema/define.ts";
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
export { RawSession, type RawSessionOptions } from "./session/edge/raw-session.ts";
export type { LifecycleEvent, SessionStatus } from "./session/types.ts";
export type { EditOptions } from "./transaction/edge/edit.ts";
export type { TransactOptions } from "./transaction/edge/host.ts";
export type { Edit, NewRow, Transaction } from "./transaction/typed.ts";
export type { ColumnMap, ColumnSet } from "./value/collection-types.ts";
export type { Uuid } from "./value/uuid.ts";
export type { LiveView, ViewRow } from "./view/typed-view.ts";
export type { Json } from "./wire/json.ts";
export * from "./deprecated.ts";
