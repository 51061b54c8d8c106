/** Deprecated aliases for what `@ovnha/ovsdb` exported in the first build of 0.1.0. packages/cli/UPGRADING.md lists the removed exports. */

export * from "./deprecated-core.ts";
export type {
  /** @deprecated It is internal now. */ Connection,
  /** @deprecated It is internal now. */ ConnectionEvents,
  /** @deprecated It is internal now. */ Dialer,
  /** @deprecated It is internal now. */ OpenedInfo,
} from "./connection/connection.ts";
export { /** @deprecated It is internal now. */ listen } from "./connection/edge/listen.ts";
export {
  /** @deprecated It is internal now. */ socketDialer,
  /** @deprecated It is internal now. */ type SocketOptions,
} from "./connection/edge/socket.ts";
export type {
  /** @deprecated It is internal now. */ TlsMaterial,
  /** @deprecated It is internal now. */ TlsOptions,
} from "./connection/edge/tls.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ formatEndpoint,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ parseEndpoint,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ parseRemotes,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ type Endpoint,
} from "./connection/remote.ts";
export { /** @deprecated It is internal now. */ DEFAULT_LIMITS } from "./database/edge/options.ts";
export type {
  /** @deprecated It is internal now. */ SchemaDifference,
  /** @deprecated It is internal now. */ ServerSchema,
} from "./database/server-schema.ts";
export { /** @deprecated Import it from `@ovnha/ovsdb/core`. */ SchemaError } from "./error/local.ts";
export { /** @deprecated Import it from `@ovnha/ovsdb/core`. */ OperationEncoder } from "./operation/encoder.ts";
export type { /** @deprecated It is internal now. */ ReplicaOwnMembers } from "./replica/edge/replicas.ts";
export {
  /** @deprecated It is internal now. */ systemClock,
  /** @deprecated It is internal now. */ type Clock,
} from "./runtime/edge/clock.ts";
export {
  /** @deprecated It is internal now. */ frameChannel,
  /** @deprecated It is internal now. */ latencyChannel,
  /** @deprecated It is internal now. */ stateChannel,
  /** @deprecated It is internal now. */ transactionChannel,
  /** @deprecated It is internal now. */ warningChannel,
} from "./runtime/edge/diagnostics.ts";
export type { /** @deprecated Import it from `@ovnha/ovsdb/core`. */ SchemaLiteral } from "./schema/define.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ formatSchema,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ parseSchema,
} from "./schema/parse.ts";
export { /** @deprecated Import it from `@ovnha/ovsdb/core`. */ printSchemaModule } from "./schema/print.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ columnKind,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ findColumn,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ type BaseType,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ type ColumnSchema,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ type ColumnType,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ type DatabaseSchema,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ type TableSchema,
} from "./schema/schema.ts";
export { /** @deprecated Import it from `@ovnha/ovsdb/core`. */ columnCodec } from "./value/column-codec.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ RowCodec,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ type Row as AnyRow,
} from "./value/row-codec.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ ZERO_UUID,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ isUuid,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ randomUuid,
} from "./value/uuid.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ ColumnCodec,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ Value,
} from "./value/value.ts";
export { /** @deprecated Import it from `@ovnha/ovsdb/core`. */ FrameReader } from "./wire/frame-reader.ts";
export { /** @deprecated Import it from `@ovnha/ovsdb/core`. */ parseJsonExact } from "./wire/json-parse.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ stringifyJson,
  /** @deprecated Import it from `@ovnha/ovsdb/core`. */ type JsonObject,
} from "./wire/json.ts";
export type { /** @deprecated Import it from `@ovnha/ovsdb/core`. */ RowSink } from "./wire/message-spine.ts";
