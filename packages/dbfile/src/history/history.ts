/** Finds every change of one row that is still in a file. */
import type { AnyRow, Json, JsonObject, Value } from "@ovnha/client/core";
import { readSchema } from "../content/content.ts";
import { DbFileError } from "../error.ts";
import type { RecordPlace } from "../record/record.ts";
import type { RecordReader } from "../record/record-reader.ts";
import { refuseJoining, type Reread, type Step, steps } from "../replay/replay.ts";
import { convertRow } from "../rows/database-content.ts";
import { sameValue } from "../rows/long-values.ts";
import { scanRows } from "../rows/row-scanner.ts";
import { TableRows } from "../rows/table-rows.ts";
import { readUuidText } from "../rows/uuid-bytes.ts";
import { SLICE_BYTES } from "../scan/slices.ts";
import { isJsonObject, parseBytes } from "../scan/text.ts";
import type { Survey } from "../survey/survey.ts";

export type RowPlace = { readonly table: string; readonly uuid: string };

/** A column before and after; `undefined` also stands for an empty optional. */
export type ColumnChange = { readonly before: Value; readonly after: Value };

export type RowChange = {
  /**
   * `snapshot`: the row was in the snapshot, so this is its state at `dateMs`, not a change. `convert`: a schema change
   * changed the row.
   */
  readonly kind: "snapshot" | "insert" | "modify" | "delete" | "convert";
  readonly place: RecordPlace;
  /** The index of the entry. In a standalone file, the number of the transaction, counted from 1. */
  readonly index: number;
  readonly term: number | undefined;
  /** The transaction's id, as monitors report it. */
  readonly eid: string | undefined;
  /** Milliseconds since 1970. */
  readonly dateMs: number | undefined;
  /** The comment of the client, such as `ovn-nbctl: run lsp-set-addresses …`. */
  readonly comment: string | undefined;
  /** False if the file does not show that the change was committed. */
  readonly isCommitted: boolean;
  /** The changed columns. For an inserted or deleted row, all columns that do not have their default value. */
  readonly columns: { readonly [column: string]: ColumnChange };
};

/**
 * The changes of one row, oldest first. Overwritten entries do not count.
 *
 * @throws DbFileError `ARGUMENT` for an invalid UUID, `NOT_FOUND` for an unknown table, `JOINING`.
 */
export function* history(survey: Survey, reread: Reread, place: RowPlace): Generator<RowChange | undefined, void> {
  refuseJoining(survey);
  const follower = new RowFollower(place);
  for (const item of steps(survey, reread)) {
    if (item === undefined) yield undefined;
    else
      yield* follower.take(
        item.step,
        item.reader,
        survey.format === "clustered" && item.step.index === survey.logStart - 1,
      );
  }
  follower.finish();
}

export function unknownTable(table: string, tables: readonly string[]): DbFileError {
  return new DbFileError("NOT_FOUND", `the schema has no table ${JSON.stringify(table)}; it has ${tables.join(", ")}`);
}

class RowFollower {
  readonly #place: RowPlace;
  readonly #uuid = new Uint32Array(4);
  /** The table by the schema of the moment; undefined while the schema has none of the name. */
  #table: TableRows | undefined;
  #tables: readonly string[] = [];
  #wasThere = false;
  #row: AnyRow | undefined;
  /** The same row as JSON. Undefined after a difference was applied to `#row` alone. */
  #json: JsonObject | undefined;

  constructor(place: RowPlace) {
    this.#place = { ...place, uuid: place.uuid.toLowerCase() };
    if (!readUuidText(place.uuid, this.#uuid))
      throw new DbFileError("ARGUMENT", `${JSON.stringify(place.uuid)} is not a valid UUID`);
  }

  *take(step: Step, reader: RecordReader, isSnapshot: boolean): Generator<RowChange | undefined, void> {
    if (step.schema !== undefined) yield* this.#takeSchema(step, reader, isSnapshot);
    else {
      const change = yield* this.#find(step, reader);
      if (change === undefined || this.#table === undefined) return;
      const before = this.#row;
      yield* this.#apply(change, step);
      const kind = this.#row === undefined ? "delete" : before === undefined ? "insert" : "modify";
      yield yield* this.#report(kind, step, before, this.#table);
    }
  }

  /** A schema resets the database; the transaction beside it, if there is one, is the whole content. */
  *#takeSchema(step: Step, reader: RecordReader, isSnapshot: boolean): Generator<RowChange | undefined, void> {
    const [before, source] = [this.#row, this.#table];
    const isFirst = this.#tables.length === 0;
    this.#setSchema(step, reader);
    const table = this.#table;
    const isBare = !isFirst && step.transaction === undefined;
    if (isBare) {
      const isKept = before !== undefined && source !== undefined && table !== undefined;
      yield* this.#set(isKept ? convertRow(this.#place.uuid, this.#jsonIn(source), source, table) : undefined);
    } else {
      const found = yield* this.#find(step, reader);
      yield* this.#set(undefined);
      if (found !== undefined && table !== undefined) yield* this.#apply(found, step);
    }
    if (isFirst) {
      if (this.#row !== undefined && table !== undefined)
        yield yield* this.#report(isSnapshot ? "snapshot" : "insert", step, undefined, table);
      return;
    }
    if (before === undefined && this.#row === undefined) return;
    const report = yield* this.#report("convert", step, before, table ?? (source as TableRows), source);
    if (Object.keys(report.columns).length > 0) yield report;
  }

  finish(): void {
    if (!this.#wasThere) throw unknownTable(this.#place.table, this.#tables);
  }

  #setSchema(step: Step, reader: RecordReader): void {
    const schema = readSchema(parseBytes(reader.window.view(step.schema as { start: number; end: number })));
    this.#tables = [...schema.tables.keys()];
    const table = schema.tables.get(this.#place.table);
    this.#table = table === undefined ? undefined : new TableRows(table);
    this.#wasThere ||= table !== undefined;
  }

  /** The bytes of the row in a transaction, if it is in there. */
  *#find(step: Step, reader: RecordReader): Generator<undefined, Uint8Array | undefined> {
    let found: Uint8Array | undefined;
    const uuid = this.#uuid;
    for (const { name, span } of step.transaction?.tables ?? []) {
      if (name !== this.#place.table) continue;
      yield* scanRows(reader.window, name, span, {
        take(words, row, isOwned) {
          const isIt = words[0] === uuid[0] && words[1] === uuid[1] && words[2] === uuid[2] && words[3] === uuid[3];
          if (isIt) found = isOwned ? row : Uint8Array.from(row);
          return isIt ? row.length : 0;
        },
      });
    }
    return found;
  }

  *#apply(bytes: Uint8Array, step: Step): Generator<undefined, void> {
    const [table, before, { uuid }] = [this.#table as TableRows, this.#row, this.#place];
    const change: Json = yield* table.parseInSlices(uuid, bytes);
    if (change === null) return yield* this.#set(undefined);
    const isDiff = before !== undefined && step.transaction?.isDiff === true;
    if (isDiff && isJsonObject(change) && bytes.length <= SLICE_BYTES) {
      [this.#row, this.#json] = [table.modified(uuid, before, change), undefined];
      return;
    }
    const old = this.#jsonIn(table);
    yield* this.#set({ ...old, ...(yield* table.newValues(uuid, old, change, isDiff)) });
  }

  *#set(json: JsonObject | undefined): Generator<undefined, void> {
    this.#json = json;
    this.#row =
      json === undefined ? undefined : yield* (this.#table as TableRows).decodeInSlices(this.#place.uuid, json);
  }

  /** Returns the row as JSON. It is empty if there is no row. */
  #jsonIn({ codec }: TableRows): JsonObject {
    const row = this.#row;
    if (row === undefined || this.#json !== undefined) return this.#json ?? {};
    const changed = codec.columns.filter((name) => row[name] !== codec.codec(name)?.defaultValue);
    return Object.fromEntries(changed.map((name) => [name, codec.codec(name)?.encode(row[name]) ?? null]));
  }

  *#report(
    kind: RowChange["kind"],
    step: Step,
    before: AnyRow | undefined,
    table: TableRows,
    source: TableRows = table,
  ): Generator<undefined, RowChange> {
    const { place, index, term, eid, transaction, isCommitted } = step;
    const columns = yield* changedColumns(table, source, before, this.#row);
    const { dateMs, comment } = transaction ?? {};
    return { kind, place, index, term, eid, dateMs, comment, isCommitted, columns };
  }
}

function* changedColumns(
  table: TableRows,
  source: TableRows,
  before: AnyRow | undefined,
  after: AnyRow | undefined,
): Generator<undefined, Record<string, ColumnChange>> {
  const columns: Record<string, ColumnChange> = {};
  for (const name of new Set([...source.codec.columns, ...table.codec.columns])) {
    const codec = table.codec.codec(name) ?? source.codec.codec(name);
    if (codec === undefined) continue;
    const old = before?.[name] ?? defaultOf(source, table, name);
    const now = after?.[name] ?? defaultOf(table, source, name);
    if (!(yield* sameValue(codec, old, now))) columns[name] = { before: before?.[name], after: after?.[name] };
  }
  return columns;
}

/** A column that only one schema has counts as having its default in the other. */
function defaultOf(table: TableRows, other: TableRows, name: string): Value {
  return (table.codec.codec(name) ?? other.codec.codec(name))?.defaultValue;
}
