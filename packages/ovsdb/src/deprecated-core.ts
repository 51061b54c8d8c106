/** Deprecated aliases for what `@ovnha/ovsdb/core` exported in the first build of 0.1.0. packages/cli/UPGRADING.md lists the removed exports. */

export type {
  /** @deprecated It is internal now. */ ErrorOrigin,
  /** @deprecated It is internal now. */ OperationPlace,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ OvsdbErrorCode,
  /** @deprecated It is internal now. */ OvsdbErrorFields,
} from "./error/base.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb`. */ ClosedError,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ ConflictError,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ ExpectationError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ IntegerRangeError,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ LimitError,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ TimeoutError,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ ValueError,
} from "./error/local.ts";
export {
  /** @deprecated Check the `code` of an `OvsdbError`. */ AbortedError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ ArithmeticError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ CanceledError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ ClusterError,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ ConstraintError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ DatabaseNotAvailableError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ DuplicateUuidError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ DuplicateUuidNameError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ IoError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ NotAllowedError,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ NotOwnerError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ OvsdbSyntaxError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ PermissionError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ ReferentialError,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ RemoteError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ ResourcesError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ TimedOutError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ UnknownDatabaseError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ UnknownMethodError,
  /** @deprecated It is internal now. */ errorFromResult,
} from "./error/remote.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb`. */ OutcomeUnknownError,
  /** @deprecated Check the `code` of an `OvsdbError`. */ ProtocolError,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ TlsError,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ TransportError,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ UnavailableError,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ type EndpointReason,
  /** @deprecated It is internal now. */ type EndpointReasonKind,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ type OutcomeResolution,
  /** @deprecated It is internal now. */ type TlsReason,
} from "./error/transport.ts";
export type { /** @deprecated It is internal now. */ Operation } from "./operation/encoder.ts";
export {
  /** @deprecated Use the method `diffAgainst` of a replica. */ diffAgainst,
  /** @deprecated It is internal now. */ type Difference,
} from "./replica/audit.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb`. */ Batch,
  /** @deprecated It is internal now. */ BatchCause,
  /** @deprecated It is internal now. */ TableBatch,
} from "./replica/batch.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb`. */ Change,
  /** @deprecated It is internal now. */ ChangeKind,
  /** @deprecated It is internal now. */ DeleteChange,
  /** @deprecated It is internal now. */ InsertChange,
  /** @deprecated It is internal now. */ UpdateChange,
} from "./replica/change.ts";
export { /** @deprecated Check the `code` of an `OvsdbError`. */ InconsistencyError } from "./replica/inconsistency.ts";
export type { /** @deprecated It is internal now. */ IndexDefinition } from "./replica/index-definition.ts";
export {
  /** @deprecated It is internal now. */ Replica,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ type Freshness,
} from "./replica/replica.ts";
export type {
  /** @deprecated It is internal now. */ BatchesOptions,
  /** @deprecated It is internal now. */ ChangesOptions,
} from "./replica/stream-options.ts";
export type {
  /** @deprecated It is internal now. */ MultiIndex,
  /** @deprecated It is internal now. */ UniqueIndex,
} from "./replica/table-index.ts";
export type { /** @deprecated It is internal now. */ TableReplica } from "./replica/table-replica.ts";
export type { /** @deprecated It is internal now. */ TableSpec } from "./replica/table-store.ts";
export type { /** @deprecated It is internal now. */ SelectionOf } from "./replica/typed-replica.ts";
export {
  /** @deprecated It is internal now. */ anySchema,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ defineSchema,
  /** @deprecated It is internal now. */ type PolicyLiteral,
  /** @deprecated It is internal now. */ type TypedSchema,
} from "./schema/define.ts";
export { /** @deprecated It is internal now. */ printSchemaLiteral } from "./schema/print.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb`. */ ColumnName,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ InsertOf as Insert,
  /** @deprecated It is internal now. */ MutatorsOf as Mutators,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ RowOf as Row,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ TableName,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ UpdateOf as Update,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ WhereOf as Where,
} from "./schema/row-types.ts";
export type { /** @deprecated It is internal now. */ AtomType } from "./schema/schema.ts";
export {
  /** @deprecated It is internal now. */ createSession,
  /** @deprecated It is internal now. */ deadlineMs,
  /** @deprecated It is internal now. */ step,
} from "./session/step.ts";
export type {
  /** @deprecated It is internal now. */ Effect,
  /** @deprecated It is internal now. */ Input,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ LifecycleEvent,
  /** @deprecated It is internal now. */ SessionOptions,
  /** @deprecated It is internal now. */ SessionState,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ SessionStatus,
} from "./session/types.ts";
export type {
  /** @deprecated It is internal now. */ Answered,
  /** @deprecated It is internal now. */ InsertedRow,
  /** @deprecated It is internal now. */ Pending,
} from "./transaction/symbols.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb`. */ Edit,
  /** @deprecated It is internal now. */ NewRow,
  /** @deprecated It is internal now. */ RowsOf,
  /** @deprecated It is internal now. */ Touched,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ Transaction,
} from "./transaction/typed.ts";
export {
  /** @deprecated It is internal now. */ EMPTY_MAP,
  /** @deprecated It is internal now. */ EMPTY_SET,
} from "./value/collections.ts";
export type {
  /** @deprecated It is internal now. */ NamedUuid,
  /** @deprecated Import it from `@ovnha/ovsdb`. */ Uuid,
} from "./value/uuid.ts";
export type {
  /** @deprecated It is internal now. */ AtomValue,
  /** @deprecated It is internal now. */ IntegerPolicy,
} from "./value/value.ts";
export type { /** @deprecated It is internal now. */ ReaderLimits } from "./wire/frame-limits.ts";
export type { /** @deprecated It is internal now. */ RowContext } from "./wire/message-spine.ts";
export {
  /** @deprecated It is internal now. */ decodeMessage,
  /** @deprecated It is internal now. */ encodeMessage,
  /** @deprecated It is internal now. */ messageKind,
  /** @deprecated It is internal now. */ type JsonRpcMessage,
} from "./wire/message.ts";
