/**
 * Parses and encodes OVSDB schemas, values, remotes and JSON messages. It also runs in a browser.
 * @module
 */
export { type Endpoint, formatEndpoint, parseEndpoint, parseRemotes, type Remotes } from "./connection/remote.ts";
export { Datum } from "./datum/datum.ts";
export { applyMutation, type ClauseFunction, meetsClause, type MutatorName } from "./datum/evaluate.ts";
export { OvsdbError } from "./error/base.ts";
export { SchemaError } from "./error/local.ts";
export { OperationEncoder } from "./operation/encoder.ts";
export type { AnySchema, SchemaLiteral } from "./schema/define.ts";
export { formatSchema, parseSchema } from "./schema/parse.ts";
export { type LiteralOptions, printSchemaModule } from "./schema/print.ts";
export {
  type Atom,
  type AtomType,
  type BaseType,
  columnKind,
  type ColumnKind,
  type ColumnSchema,
  type ColumnType,
  type DatabaseSchema,
  findColumn,
  isId,
  type TableSchema,
} from "./schema/schema.ts";
export { canonicalInteger, compareAtoms, encodeAtom } from "./value/atom.ts";
export { columnCodec } from "./value/column-codec.ts";
export { type Row as AnyRow, RowCodec } from "./value/row-codec.ts";
export { isUuid, randomUuid, ZERO_UUID } from "./value/uuid.ts";
export type { ColumnCodec, IntegerPolicy, Value } from "./value/value.ts";
export { FrameReader } from "./wire/frame-reader.ts";
export { parseJsonExact } from "./wire/json-parse.ts";
export { type Json, type JsonObject, stringifyJson } from "./wire/json.ts";
export type { RowSink } from "./wire/message-spine.ts";
