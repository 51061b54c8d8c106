/** The text of `<table-updates>` (RFC 7047 §4.1.6) and `<table-updates2>` (ovsdb-server(7)). */
import type { Datum } from "@ovnha/client/core";
import type { Clause } from "../operation/condition.ts";
import type { Row } from "../table/row.ts";
import type { Column, Table } from "../table/table.ts";
import { datumToText, difference, isDefault } from "../value/datum.ts";

/** `monitor` (RFC 7047 §4.1.5), `monitor_cond` and `monitor_cond_since` (ovsdb-server(7)). */
export type MonitorVersion = 1 | 2 | 3;

export type Kind = "initial" | "insert" | "delete" | "modify";

export interface MonitoredColumn {
  readonly column: Column;
  /** Empty for a column that only the condition reads. */
  readonly kinds: ReadonlySet<Kind>;
}

export interface MonitoredTable {
  readonly table: Table;
  readonly columns: MonitoredColumn[];
  readonly kinds: Set<Kind>;
  /** Empty: all rows. */
  condition: readonly Clause[];
}

/** A row that is sent. `before` is the same as `row` unless it is modified. */
export interface RowUpdate {
  readonly kind: Kind;
  readonly row: Row;
  readonly before: Row;
}

/** Tables with at least one row to send. */
export type Updates = readonly (readonly [MonitoredTable, Iterable<RowUpdate>])[];

const PIECE_CHARACTERS = 64 * 1024;

/** Committed rows never change, so a large update can be written piece by piece while the client reads it. */
export function* updateText(version: MonitorVersion, updates: Updates): Generator<string> {
  let text = "{";
  for (const [at, [{ table, columns }, rows]] of updates.entries()) {
    const wanted: Partial<Record<Kind, readonly Column[]>> = {};
    let separator = `${at === 0 ? "" : ","}"${table.schema.name}":{`;
    for (const update of rows) {
      const { kind, row } = update;
      wanted[kind] ??= columns.filter(({ kinds }) => kinds.has(kind)).map(({ column }) => column);
      text += `${separator}"${row.uuid}":${(version === 1 ? wholeRow : changedRow)(update, wanted[kind])}`;
      separator = ",";
      if (text.length < PIECE_CHARACTERS) continue;
      yield text;
      text = "";
    }
    text += "}";
  }
  yield `${text}}`;
}

export function isSame({ position }: Column, before: Row, after: Row): boolean {
  return (before.fields[position] as Datum).equals(after.fields[position] as Datum);
}

function wholeRow({ kind, row, before }: RowUpdate, columns: readonly Column[]): string {
  const text = ({ fields }: Row, some: readonly Column[]): string =>
    `{${some.map(({ name, position, type }) => `"${name}":${datumToText(fields[position] as Datum, type)}`).join(",")}}`;
  if (kind !== "modify") return `{"${kind === "delete" ? "old" : "new"}":${text(row, columns)}}`;
  const changed = columns.filter((column) => !isSame(column, before, row));
  return `{"old":${text(before, changed)},"new":${text(row, columns)}}`;
}

/** Defaults are left out of new rows, and of a change only the difference is sent. */
function changedRow({ kind, row, before }: RowUpdate, columns: readonly Column[]): string {
  if (kind === "delete") return '{"delete":null}';
  let text = "";
  for (const column of columns) {
    const { name, position, type } = column;
    const datum = row.fields[position] as Datum;
    if (kind === "modify" ? isSame(column, before, row) : isDefault(datum, type)) continue;
    const sent = kind === "modify" ? difference(before.fields[position] as Datum, datum, type) : datum;
    text += `${text === "" ? '"' : ',"'}${name}":${datumToText(sent, type)}`;
  }
  return `{"${kind}":{${text}}}`;
}
