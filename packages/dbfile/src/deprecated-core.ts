/** Deprecated aliases for what `@ovnha/dbfile/core` exported in the first build of 0.1.0. packages/cli/UPGRADING.md lists the removed exports. */
import type { Json, JsonObject } from "@ovnha/client/core";
import * as raft from "@ovnha/raft";
import { DbFileError } from "./error.ts";
import { counted, type RowDifference, type TableDifference } from "./history/difference.ts";

export {
  /** @deprecated It is internal now. */ columnReferences,
  /** @deprecated It is internal now. */ indexKey,
  /** @deprecated It is internal now. */ referredUuids,
  /** @deprecated It is internal now. */ type ColumnReference,
  /** @deprecated It is internal now. */ type ColumnValue,
} from "./content/column-values.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile`. */ ColumnChange,
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile`. */ RowChange,
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile`. */ RowPlace,
} from "./history/history.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile`. */ ClusterInspection,
  /** @deprecated It is internal now. */ FileFacts,
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile`. */ Inspection,
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile`. */ JoiningInspection,
  /** @deprecated It is internal now. */ SchemaFacts,
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile`. */ StandaloneInspection,
} from "./inspect/inspect.ts";
export type {
  /** @deprecated It is internal now. */ Annotations,
  /** @deprecated It is internal now. */ DamageFileRecord,
  /** @deprecated It is internal now. */ DataPlace,
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile`. */ FileRecord,
  /** @deprecated It is internal now. */ HeaderFileRecord,
  /** @deprecated It is internal now. */ InvalidFileRecord,
  /** @deprecated It is internal now. */ LogFileRecord,
  /** @deprecated It is internal now. */ SchemaFileRecord,
  /** @deprecated It is internal now. */ TransactionFileRecord,
  /** @deprecated It is internal now. */ TransactionPlace,
} from "./record/file-record.ts";
export {
  /** @deprecated It is internal now. */ HEADER_LINE_BYTES_MAX,
  /** @deprecated It is internal now. */ type DamageKind,
  /** @deprecated It is internal now. */ type RecordHeader,
} from "./record/record.ts";
export type {
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile`. */ ReplayOptions,
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile`. */ Replayed,
} from "./replay/replay.ts";
export type {
  /** @deprecated It is internal now. */ Readable,
  /** @deprecated It is internal now. */ Span,
} from "./scan/window.ts";
export type {
  /** @deprecated It is internal now. */ ClusterSurvey,
  /** @deprecated It is internal now. */ JoiningSurvey,
  /** @deprecated It is internal now. */ StandaloneSurvey,
  /** @deprecated It is internal now. */ Survey,
} from "./survey/survey.ts";
export {
  /** @deprecated Use `ELECTION_TIMER_DEFAULT_MS` of `@ovnha/ovsdb/raft`. */ ELECTION_TIMER_DEFAULT_MS as DEFAULT_ELECTION_TIMER_MS,
  /** @deprecated Use `LogRecord` of `@ovnha/ovsdb/raft`. */ type LogRecord as ClusterRecord,
  /** @deprecated Import it from `@ovnha/ovsdb/raft`. */ type EntryRecord,
  /** @deprecated Import it from `@ovnha/ovsdb/raft`. */ type Servers,
} from "@ovnha/raft";

/** @deprecated Import it from `@ovnha/ovsdb/raft`, where it has no `kind`. */
export type MemberHeader = raft.MemberHeader & { readonly kind: "member" };
/** @deprecated Import it from `@ovnha/ovsdb/raft`, where it has no `kind`. */
export type JoiningHeader = raft.JoiningHeader & { readonly kind: "joining" };
/** @deprecated Use `Header` of `@ovnha/ovsdb/raft`. */
export type ClusterHeader = MemberHeader | JoiningHeader;
/** @deprecated Use `LogRecord` of `@ovnha/ovsdb/raft`. */
export type CommitIndexRecord = Extract<raft.LogRecord, { readonly type: "commit_index" }>;
/** @deprecated Use `LogRecord` of `@ovnha/ovsdb/raft`. */
export type LeaderRecord = Extract<raft.LogRecord, { readonly type: "leader" }>;
/** @deprecated Use `LogRecord` of `@ovnha/ovsdb/raft`. */
export type NoteRecord = Extract<raft.LogRecord, { readonly type: "note" }>;
/** @deprecated Use `LogRecord` of `@ovnha/ovsdb/raft`. */
export type TermRecord = Extract<raft.LogRecord, { readonly type: "term" }>;
/** @deprecated Use `LogRecord` of `@ovnha/ovsdb/raft`. */
export type VoteRecord = Extract<raft.LogRecord, { readonly type: "vote" }>;

/** Callers of this package catch a `DbFileError`. */
function withFileError<T>(decode: () => T): T {
  try {
    return decode();
  } catch (cause) {
    throw cause instanceof raft.RaftError ? new DbFileError("BAD_RECORD", cause.message, { cause }) : cause;
  }
}

/** @deprecated Use `decodeHeader` of `@ovnha/ovsdb/raft`. */
export function decodeClusterHeader(json: Json): ClusterHeader {
  const header = withFileError(() => raft.decodeHeader(json as raft.Json));
  return header.remote_addresses === undefined ? { ...header, kind: "member" } : { ...header, kind: "joining" };
}

/** @deprecated Use `decodeRecord` of `@ovnha/ovsdb/raft`. */
export function decodeClusterRecord(json: Json): raft.LogRecord {
  return withFileError(() => raft.decodeRecord(json as raft.Json));
}

/** @deprecated Use `encodeHeader` of `@ovnha/ovsdb/raft`. */
export function encodeClusterHeader(header: ClusterHeader): JsonObject {
  return raft.encodeHeader(header) as JsonObject;
}

/** @deprecated Use `encodeRecord` of `@ovnha/ovsdb/raft`. */
export function encodeClusterRecord(record: raft.LogRecord): JsonObject {
  return raft.encodeRecord(record) as JsonObject;
}

/** @deprecated Use `diff` of `@ovnha/ovsdb/dbfile`, whose result has these counts. */
export function summarize(rows: Iterable<RowDifference>): TableDifference[] {
  const counting = counted(rows);
  for (;;) {
    const next = counting.next();
    if (next.done === true) return next.value;
  }
}
