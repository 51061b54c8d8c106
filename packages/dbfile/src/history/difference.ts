/** Compares the contents of two files, row by row. */
import type { AnyRow, Value } from "@ovnha/client/core";
import type { DatabaseContent } from "../rows/database-content.ts";
import { sameValue } from "../rows/long-values.ts";
import type { TableRows } from "../rows/table-rows.ts";
import { sameBytes } from "../scan/slices.ts";

export type RowDifference = {
  readonly table: string;
  readonly uuid: string;
  /** Which side has the row. */
  readonly kind: "left" | "right" | "both";
  /** Columns that differ, for a row in both; empty otherwise. */
  readonly columns: { readonly [column: string]: { readonly left: Value; readonly right: Value } };
};

/** The number of different rows in one table. */
export type TableDifference = {
  readonly table: string;
  readonly onlyLeft: number;
  readonly onlyRight: number;
  readonly changed: number;
};

/** Yields the rows that differ, table by table. Columns that only one schema has are ignored. */
export function* differences(left: DatabaseContent, right: DatabaseContent): Generator<RowDifference, void> {
  for (const found of compared(left, right)) if (found !== undefined) yield found;
}

/** Rows after which the caller can let other work run. */
const TURN_ROWS = 512;

/** Yields the same, and undefined now and then, so that the caller can let other work run. */
export function* compared(left: DatabaseContent, right: DatabaseContent): Generator<RowDifference | undefined, void> {
  let rows = 0;
  for (const name of new Set([...left.tables.keys(), ...right.tables.keys()])) {
    const [a, b] = [left.tables.get(name), right.tables.get(name)];
    if (a !== undefined) yield* fromLeft(name, a, b);
    for (const uuid of b?.uuids() ?? []) {
      if (a?.has(uuid) !== true) yield { table: name, uuid, kind: "right", columns: {} };
      if (++rows % TURN_ROWS === 0) yield undefined;
    }
  }
}

function* fromLeft(
  table: string,
  left: TableRows,
  right: TableRows | undefined,
): Generator<RowDifference | undefined, void> {
  let rows = 0;
  for (const [uuid, bytes] of left.entries()) {
    if (++rows % TURN_ROWS === 0) yield undefined;
    const other = right?.bytesOf(uuid);
    if (other === undefined || right === undefined) {
      yield { table, uuid, kind: "left", columns: {} };
    } else if (!(yield* sameBytes(bytes, other))) {
      // The same bytes are the same row. Other bytes may be too: a server writes columns in any order.
      yield undefined;
      const [a, b] = [yield* left.read(uuid), yield* right.read(uuid)];
      const columns = yield* differentColumns(left, right, a as AnyRow, b as AnyRow);
      if (Object.keys(columns).length > 0) yield { table, uuid, kind: "both", columns };
    }
  }
}

function* differentColumns(
  left: TableRows,
  right: TableRows,
  a: AnyRow,
  b: AnyRow,
): Generator<undefined, RowDifference["columns"]> {
  const columns: Record<string, { readonly left: Value; readonly right: Value }> = {};
  for (const name of left.codec.columns) {
    const codec = left.codec.codec(name);
    if (codec === undefined || right.codec.codec(name) === undefined) continue;
    if (!(yield* sameValue(codec, a[name], b[name]))) columns[name] = { left: a[name], right: b[name] };
  }
  return columns;
}

/** How many rows differ, for each table where any does. Yields like {@link compared}. */
export function* counted(rows: Iterable<RowDifference | undefined>): Generator<undefined, TableDifference[]> {
  const tables = new Map<string, { onlyLeft: number; onlyRight: number; changed: number }>();
  for (const row of rows) {
    if (row === undefined) {
      yield undefined;
      continue;
    }
    const counts = tables.get(row.table) ?? { onlyLeft: 0, onlyRight: 0, changed: 0 };
    if (row.kind === "left") counts.onlyLeft++;
    else if (row.kind === "right") counts.onlyRight++;
    else counts.changed++;
    tables.set(row.table, counts);
  }
  return [...tables].map(([table, counts]) => ({ table, ...counts }));
}
