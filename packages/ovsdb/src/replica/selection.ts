/** Works out what a replica asks of a server: the selected tables and columns, as far as the server's schema has them. */
import { matcherOf } from "../datum/local.ts";
import { columnOf, encodeClause } from "../operation/condition.ts";
import type { AnySchema } from "../schema/define.ts";
import { ValueError } from "../error/index.ts";
import type { Json } from "../wire/json.ts";
import type { OperationEncoder } from "../operation/encoder.ts";
import { findColumn, type TableSchema } from "../schema/schema.ts";
import type { MonitoredTables } from "../session/index.ts";
import { columnCodec } from "../value/column-codec.ts";
import { RowCodec } from "../value/row-codec.ts";
import type { IndexDefinition } from "./index-definition.ts";
import type { TableSpec } from "./table-store.ts";

/** What the program selected of one table. `columns` undefined means all. */
export type TableWish = {
  readonly columns: readonly string[] | undefined;
  readonly where: unknown;
  readonly indexes: readonly IndexDefinition[];
};

export type SelectionPlan = {
  readonly specs: readonly TableSpec[];
  /** For the monitor request: only what the server has. */
  readonly tables: MonitoredTables;
  /** `Table` or `Table.column`: what the server lacks. */
  readonly missing: readonly string[];
};

/**
 * A server may be older than the program's schema. A table that it lacks stays empty. A column that it lacks has its
 * default value in every row, as it will after the upgrade, and conditions on the column are decided by that value.
 *
 * @throws ValueError if a name is in neither schema, or a condition does not fit.
 */
export function planSelection(
  wishes: ReadonlyMap<string, TableWish>,
  schema: AnySchema,
  encoder: OperationEncoder,
): SelectionPlan {
  const specs: TableSpec[] = [];
  const tables: Record<string, MonitoredTables[string]> = {};
  const missing = new Set<string>();
  for (const [name, wish] of wishes) {
    const theirs = encoder.schema.tables.get(name);
    const ours = schema.parsed.tables.get(name);
    if (theirs === undefined) {
      const known = schema.parsed.tables;
      if (ours === undefined && known.size > 0)
        throw new ValueError(
          name,
          undefined,
          `is not a table of ${schema.name}; it has ${[...known.keys()].join(", ")}`,
        );
      missing.add(name);
    }
    const wanted = (wish.columns ?? [...((ours ?? theirs)?.columns.keys() ?? [])]).filter(
      (column) => column !== "_uuid",
    );
    const served = wanted.filter((column) => theirs !== undefined && findColumn(theirs, column) !== undefined);
    const defaults = wanted.filter((column) => !served.includes(column) && ours?.columns.has(column));
    for (const column of wanted) {
      if (served.includes(column) || theirs === undefined) continue;
      // Throws for a column that the program's own schema does not have either.
      if (ours !== undefined) columnOf(ours, column);
      missing.add(`${name}.${column}`);
    }
    const table = withIndexes(withColumns(theirs ?? ours ?? emptyTable(name), ours, defaults), ours);
    const columns = wanted.filter((column) => served.includes(column) || defaults.includes(column));
    specs.push({
      name,
      schema: table,
      columns,
      codec: new RowCodec(table, columns, (column) => replicaPolicy(schema.policy(name, column))),
      indexes: theirs === undefined && ours === undefined ? [] : wish.indexes,
    });
    if (theirs === undefined) continue;
    if (wish.where === undefined) tables[name] = { columns: served };
    else tables[name] = { columns: served, where: monitorCondition(encoder, theirs, ours, wish.where, missing) };
  }
  return { specs, tables, missing: [...missing] };
}

/** One large integer must not end a whole replica, so "checked" columns give a bigint where a number is not exact. */
function replicaPolicy(policy: ReturnType<AnySchema["policy"]>): ReturnType<AnySchema["policy"]> {
  return policy === "checked" ? "auto" : policy;
}

function withColumns(table: TableSchema, ours: TableSchema | undefined, names: readonly string[]): TableSchema {
  if (ours === undefined || names.length === 0) return table;
  const columns = new Map(table.columns);
  for (const name of names) columns.set(name, columnOf(ours, name));
  return { ...table, columns };
}

/** The type of `byIndex` has the indexes of the program's schema, also those that the server lacks. */
function withIndexes(table: TableSchema, ours: TableSchema | undefined): TableSchema {
  const known = new Set(table.indexes.map((index) => index.join()));
  const more = ours?.indexes.filter((index) => !known.has(index.join())) ?? [];
  return more.length === 0 ? table : { ...table, indexes: [...table.indexes, ...more] };
}

function emptyTable(name: string): TableSchema {
  return { name, columns: new Map(), maxRows: Number.POSITIVE_INFINITY, isRoot: true, indexes: [] };
}

/** A monitor's clauses are alternatives, where those of an operation must all hold (ovsdb-server(7) §4.1.12). */
function monitorCondition(
  encoder: OperationEncoder,
  theirs: TableSchema,
  ours: TableSchema | undefined,
  where: unknown,
  missing: Set<string>,
): readonly Json[] {
  if (typeof where === "object" && where !== null && !Array.isArray(where) && Object.keys(where).length > 1) {
    const columns = Object.keys(where).join(" and ");
    throw new ValueError(
      theirs.name,
      undefined,
      `cannot filter a replica on ${columns} together, because OVSDB combines monitor conditions with OR; filter on one column, pass { anyOf: [...] } to match any of several clauses, or use db.view`,
    );
  }
  const isMissing = (column: unknown): column is string =>
    typeof column === "string" && ours?.columns.has(column) === true && findColumn(theirs, column) === undefined;
  const clauses: readonly unknown[] = Array.isArray(where)
    ? where
    : Object.entries(where ?? {}).map(([column, value]) => [column, "==", value]);
  const served: unknown[] = [];
  for (const clause of clauses) {
    const column: unknown = Array.isArray(clause) ? clause[0] : undefined;
    if (ours === undefined || !isMissing(column)) {
      served.push(clause);
      continue;
    }
    missing.add(`${theirs.name}.${column}`);
    if (holdsForDefault(ours, clause)) return [];
  }
  if (served.length === clauses.length) return encoder.where(theirs.name, where);
  return served.length === 0 ? [false] : encoder.where(theirs.name, served);
}

/** Whether a row whose column has its default value meets the clause. */
function holdsForDefault(table: TableSchema, clause: unknown): boolean {
  const encoded = encodeClause(table, clause);
  const column = columnOf(table, (encoded as readonly Json[])[0]);
  return matcherOf(table, [encoded])({ [column.name]: columnCodec(table.name, column, "auto").defaultValue });
}
