/** Conditions on rows (RFC 7047 §5.1, `<condition>`; ovsdb-server(7) adds `true` and `false`). */
import { type ClauseFunction, type ColumnType, type Datum, type Json, meetsClause } from "@ovnha/client/core";
import { syntaxError } from "../error.ts";
import { type Row, UUID } from "../table/row.ts";
import { type Column, indexKey, type Table } from "../table/table.ts";
import { typeInEnglish } from "../value/constraints.ts";
import { isScalar } from "../value/datum.ts";
import { parseDatum, type Symbols } from "../value/parse.ts";

const FUNCTIONS: readonly ClauseFunction[] = ["==", "!=", "<", "<=", ">=", ">", "includes", "excludes"];

export type Clause = boolean | { readonly column: Column; readonly function: ClauseFunction; readonly argument: Datum };

const isAtMostOne = ({ value, max }: ColumnType): boolean => value === undefined && max === 1;

function parseClause(json: Json, table: Table, symbols: Symbols | undefined): Clause {
  if (typeof json === "boolean") return json;
  if (!Array.isArray(json) || json.length !== 3 || typeof json[0] !== "string" || typeof json[1] !== "string")
    throw syntaxError(json, "Parse error in condition.");
  const [name, operator, argument] = json as readonly Json[] as readonly [string, string, Json];
  const column = table.byName.get(name);
  if (column === undefined)
    throw syntaxError(json, `No column ${name} in table ${table.schema.name}.`, "unknown column");
  const found = FUNCTIONS.find((each) => each === operator);
  if (found === undefined) throw syntaxError(undefined, `No function named ${operator}.`, "unknown function");
  return { column, function: found, argument: parseDatum(argument, argumentType(json, column, found), symbols) };
}

/** An argument may have fewer elements than the column needs, and for `excludes` more. */
function argumentType(json: Json, { name, type }: Column, operator: ClauseFunction): ColumnType {
  if (operator === "==" || operator === "!=") return type;
  if (operator === "includes") return isScalar(type) ? type : { ...type, min: 0 };
  if (operator === "excludes") return isScalar(type) ? type : { ...type, min: 0, max: Number.POSITIVE_INFINITY };
  if (isAtMostOne(type) && (type.key.type === "integer" || type.key.type === "real")) return { ...type, min: 1 };
  throw syntaxError(
    json,
    `Type mismatch: "${operator}" operator may not be applied to column ${name} of type ${typeInEnglish(type)}.`,
  );
}

/** @throws OperationError */
export function parseCondition(json: readonly Json[], table: Table, symbols?: Symbols): readonly Clause[] {
  return json.map((clause) => parseClause(clause, table, symbols));
}

function holds(clause: Clause, { fields }: Row): boolean {
  if (typeof clause === "boolean") return clause;
  return meetsClause(fields[clause.column.position] as Datum, clause.function, clause.argument);
}

/** Whether all clauses hold, as in operations. */
export function matchesAll(clauses: readonly Clause[], row: Row): boolean {
  return clauses.every((clause) => holds(clause, row));
}

/** Whether one clause holds, or there is none, as in monitors. */
export function matchesAny(clauses: readonly Clause[], row: Row): boolean {
  return clauses.length === 0 || clauses.some((clause) => holds(clause, row));
}

/** The rows that match all clauses. A clause on `_uuid`, or clauses on all columns of an index, save the search. */
export function findRows(table: Table, clauses: readonly Clause[]): Row[] {
  for (const clause of clauses) {
    if (typeof clause === "boolean" || clause.function !== "==" || clause.column.position !== UUID) continue;
    const row = table.rows.get(clause.argument.keys[0] as string);
    return row !== undefined && matchesAll(clauses, row) ? [row] : [];
  }
  const found: Row[] = [];
  for (const row of indexedRows(table, clauses) ?? table.rows.values()) if (matchesAll(clauses, row)) found.push(row);
  return found;
}

/** The rows that can match, if the clauses name all columns of an index. An index does not know the transaction under way. */
function indexedRows(table: Table, clauses: readonly Clause[]): Row[] | undefined {
  const fields: Datum[] = [];
  for (const clause of clauses)
    if (typeof clause !== "boolean" && clause.function === "==") fields[clause.column.position] = clause.argument;
  const index = table.indexes.find(({ columns }) => columns.every(({ position }) => fields[position] !== undefined));
  if (index === undefined) return undefined;
  const committed = index.rows.get(indexKey(index, { fields }));
  const rows = committed === undefined || table.changes?.has(committed.uuid) === true ? [] : [committed];
  for (const { after } of table.changes?.values() ?? []) if (after !== undefined) rows.push(after);
  return rows;
}
