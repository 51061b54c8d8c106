/**
 * How the server verifies that the same rows still meet the conditions of an edit. ovsdb-server before 3.6 reads the
 * whole table for every condition that names no uuid, so one `wait` for each of many conditions takes quadratic time.
 */
import { matcherOf } from "../datum/local.ts";
import { ValueError } from "../error/index.ts";
import type { OperationEncoder } from "../operation/encoder.ts";
import type { ColumnType, TableSchema } from "../schema/schema.ts";
import { membersOf, textOf } from "../value/encoded-members.ts";
import type { Row } from "../value/row-codec.ts";
import { type Json, type JsonObject, stringifyJson } from "../wire/json.ts";

/** A replica's table, as far as an edit needs it. */
export interface ReadableTable extends Iterable<Row> {
  readonly name: string;
  readonly columns: readonly string[];
  readonly size: number;
  get(uuid: string): Row | undefined;
  index(definition: IndexOver): { get(key: never): readonly Row[]; count(key: never): number };
}

type IndexOver = { readonly columns: readonly string[] } | { readonly each: string } | { readonly pairs: string };

export type Clause = readonly [column: string, relation: string, argument: Json];

/** A condition, taken apart. */
export type Condition = {
  readonly where: readonly Json[];
  /** The columns that must have these values. An index can look them up. */
  readonly equal: JsonObject;
  readonly others: readonly (Clause | boolean)[];
  readonly columns: readonly string[];
};

/** All rows of a replica that met a condition. */
export type Search = Condition & {
  readonly table: ReadableTable;
  readonly find: () => readonly Row[];
  readonly found: readonly Row[];
};

/** Reading a row in a scan costs the server about this many times less than comparing it with a row of a `wait`. */
const SCANS_MAX = 50;
/** The server reads this many rows in about 10 ms. */
const SCANNED_ROWS_MAX = 200_000;

/** Takes encoded clauses apart. */
export function conditionOf(where: readonly Json[]): Condition {
  const equal: Record<string, Json> = {};
  const others: (Clause | boolean)[] = [];
  const columns: string[] = [];
  for (const clause of where as readonly (Clause | boolean)[]) {
    if (typeof clause !== "boolean") columns.push(clause[0]);
    if (typeof clause === "boolean" || clause[1] !== "==" || Object.hasOwn(equal, clause[0])) others.push(clause);
    else equal[clause[0]] = clause[2];
  }
  return { where, equal, others, columns };
}

/** @throws ValueError if the condition names a column that is not replicated. */
export function search(encoder: OperationEncoder, table: ReadableTable, condition: Condition): Search {
  for (const column of condition.columns)
    if (column !== "_uuid" && !table.columns.includes(column))
      throw new ValueError(table.name, column, "is not replicated; add it to the columns of the replica");
  const lookUp = lookUpOf(encoder, table, condition);
  const meets = matcherOf(encoder.table(table.name), condition.others);
  const find = condition.others.length === 0 ? lookUp : () => lookUp().filter(meets);
  return { ...condition, table, find, found: find() };
}

function lookUpOf(encoder: OperationEncoder, table: ReadableTable, { equal, others }: Condition): () => readonly Row[] {
  const columns = Object.keys(equal);
  if (columns.length === 0) return lookUpByMember(encoder.table(table.name), table, others) ?? (() => [...table]);
  // No row of the replica refers to a row that this transaction inserts.
  if (stringifyJson(equal).includes('["named-uuid",')) return () => [];
  const decoded = encoder.decodeRow(table.name, equal);
  const key = columns.length === 1 ? decoded[columns[0] as string] : columns.map((column) => decoded[column]);
  const index = table.index({ columns });
  return () => index.get(key as never);
}

/** Looks up the rows that have the rarest of the elements and pairs that `includes` requires. Undefined if there is none. */
function lookUpByMember(
  schema: TableSchema,
  table: ReadableTable,
  clauses: Condition["others"],
): (() => readonly Row[]) | undefined {
  const wanted = clauses.flatMap((clause) => {
    if (typeof clause === "boolean" || clause[1] !== "includes") return [];
    const [column, , argument] = clause;
    const type = schema.columns.get(column)?.type;
    if (type === undefined || !isCollectionOfStrings(type)) return [];
    const isMap = type.value !== undefined;
    const index = table.index(isMap ? { pairs: column } : { each: column });
    return membersOf(argument).map((member) => {
      const key = (isMap ? (member as readonly Json[]).map(textOf) : textOf(member)) as never;
      return { index, key, count: index.count(key) };
    });
  });
  const [rarest] = wanted.sort((one, other) => one.count - other.count);
  return rarest && (() => rarest.index.get(rarest.key));
}

function isCollectionOfStrings({ key, value, max }: ColumnType): boolean {
  return max > 1 && [key, value ?? key].every(({ type }) => type === "string" || type === "uuid");
}

/** Returns whether other rows meet the condition now, or these rows have changed. */
export function hasChanged({ find, found }: Search): boolean {
  const before = new Set(found);
  const now = find();
  return now.length !== before.size || now.some((row) => !before.has(row));
}

/** Returns the values that the condition gives to a unique index of the table. At most one row can have them. */
export function uniqueKey(table: TableSchema, { equal }: Condition): JsonObject | undefined {
  const index = table.indexes.find((columns) => columns.every((column) => Object.hasOwn(equal, column)));
  return index && Object.fromEntries(index.map((column) => [column, equal[column] as Json]));
}

/** Returns whether so many scans of the table would keep the server busy. */
export function areTooMany(scans: number, table: ReadableTable): boolean {
  return scans > SCANS_MAX && scans * table.size > SCANNED_ROWS_MAX;
}

/** The members of a `wait` that holds as long as these rows, and no others, meet `where`. */
export type Comparison = {
  readonly where: readonly Json[];
  readonly columns: readonly string[];
  readonly rows: readonly JsonObject[];
};

/** Verifies one search with one scan. */
export function compareFound({ where, found }: Search): Comparison {
  return { where, columns: ["_uuid"], rows: found.map(({ _uuid }) => ({ _uuid: ["uuid", _uuid] })) };
}

/**
 * Verifies many searches of a table with one scan: all rows that meet their common clauses still have the same values
 * in the other columns that they name. That also fails for changes which concern none of the searches.
 */
export function compareTable(encoder: OperationEncoder, table: ReadableTable, searches: readonly Search[]): Comparison {
  const texts = searches.map(({ where }) => new Set(where.map((clause) => stringifyJson(clause))));
  const where = (searches[0]?.where ?? []).filter((clause) => {
    const text = stringifyJson(clause);
    return texts.every((clauses) => clauses.has(text));
  });
  const common = new Set(where.map((clause) => stringifyJson(clause)));
  const columns = new Set(["_uuid"]);
  for (const clause of searches.flatMap((each) => each.where))
    if (Array.isArray(clause) && !common.has(stringifyJson(clause))) columns.add(clause[0] as string);
  const names = [...columns];
  const rows = [...table]
    .filter(matcherOf(encoder.table(table.name), where))
    .map((row) => encoder.compareRow(table.name, Object.fromEntries(names.map((name) => [name, row[name]]))));
  return { where, columns: names, rows };
}
