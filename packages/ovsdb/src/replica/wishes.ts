/** Reads the arguments of `replicate` and `setConditions`, and refuses those that would replicate rows that were not meant. */
import { ValueError } from "../error/index.ts";
import { hasClause, hasWhere, rejectDroppedCondition } from "../operation/dropped-condition.ts";
import { type DatabaseSchema, findColumn, type TableSchema } from "../schema/schema.ts";
import { nearestWord } from "../util/nearest-word.ts";
import type { TableWish } from "./selection.ts";

/** Returns what `selection` asks of each table. `program` has no tables if the database was opened by its name. */
export function wishesOf(
  selection: object,
  options: object,
  server: DatabaseSchema,
  program: DatabaseSchema,
): Map<string, TableWish> {
  const wishes = new Map<string, TableWish>();
  const tables: TableSchema[] = [];
  for (const [name, selected] of Object.entries(selection)) {
    const table = program.tables.get(name) ?? server.tables.get(name);
    if (table === undefined) checkAbsentTable(name, server);
    else tables.push(table);
    const wish = wishOf(name, table, selected);
    if (table !== undefined && !program.tables.has(name)) checkAbsentColumns(table, wish.columns);
    wishes.set(name, wish);
  }
  if ([...wishes.values()].some(({ where }) => where !== undefined)) return wishes;
  if (hasWhere(options)) throw misplacedWhere();
  for (const table of tables) rejectDroppedCondition(table, options, usageFor(table.name));
  return wishes;
}

/** Refuses a missing condition in `setConditions`, and `{ where }` in place of the bare condition. */
export function rejectSelection(table: string, where: unknown, server: DatabaseSchema): void {
  if (where === undefined)
    throw new ValueError(table, undefined, "the condition is undefined; give true for every row");
  if (!Object.hasOwn(Object(where), "where") || server.tables.get(table)?.columns.has("where") === true) return;
  const usage = `setConditions({ ${table}: { column: value } })`;
  throw new ValueError(table, undefined, `setConditions takes the condition itself, without where; write ${usage}`);
}

/** An older server may lack a table. Without the program's schema, only an obvious slip can be told from that. */
function checkAbsentTable(name: string, server: DatabaseSchema): void {
  if (name === "where") throw misplacedWhere();
  const meant = meantName(name, [...server.tables.keys()]);
  if (meant !== undefined)
    throw new ValueError(name, undefined, `is not a table of ${server.name}; did you mean ${meant}?`);
}

function checkAbsentColumns(table: TableSchema, columns: readonly string[] = []): void {
  for (const name of columns) {
    const meant = findColumn(table, name) === undefined ? meantName(name, [...table.columns.keys()]) : undefined;
    if (meant !== undefined)
      throw new ValueError(table.name, name, `is not a column of this table; did you mean ${meant}?`);
  }
}

function meantName(given: string, names: readonly string[]): string | undefined {
  const plain = (text: string): string => text.replace(/[-_]/g, "").toLowerCase();
  return names.find((each) => plain(each) === plain(given)) ?? nearestWord(given, names);
}

function wishOf(name: string, table: TableSchema | undefined, wish: unknown): TableWish {
  if (wish === true) return { columns: undefined, where: undefined, indexes: [] };
  if (Array.isArray(wish) && !hasClause(wish)) return { columns: wish as string[], where: undefined, indexes: [] };
  if (wish === undefined || wish === null || wish === false)
    throw new ValueError(
      name,
      undefined,
      `the selection is ${wish}; give true, a list of columns, or { columns, where: condition }, or leave the table out`,
    );
  if (typeof wish === "object" && "anyOf" in wish)
    throw new ValueError(name, undefined, "anyOf is a condition; write where: { anyOf: [...] }");
  if (table !== undefined) rejectDroppedCondition(table, wish, usageFor(name));
  const { columns, where, indexes } = wish as Partial<TableWish>;
  return { columns, where, indexes: indexes ?? [] };
}

function misplacedWhere(): ValueError {
  return new ValueError(undefined, undefined, `where belongs to one table of a replica; write ${usageFor("Table")}`);
}

function usageFor(table: string): string {
  return `replicate({ ${table}: { where: { column: value } } })`;
}
