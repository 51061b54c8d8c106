/**
 * Refuses options that hold a condition anywhere but in `where`. Other unknown options are ignored, but without its
 * condition a call would select every row.
 */
import { nearestWord } from "../util/nearest-word.ts";
import { ValueError } from "../error/index.ts";
import { findColumn, type TableSchema } from "../schema/schema.ts";
import { isRelation } from "./condition.ts";
import type { OperationEncoder } from "./encoder.ts";

/** What other libraries call `where`. */
const SYNONYM = /^(filters?|cond|conditions?|clauses?|query|match|predicate|criteria|selector|(any|all)Of|where.+)$/i;
/** Every call takes these, so an object that has one may be the settings that a program passes to all calls. */
const SHARED: readonly string[] = ["signal", "timeoutMs"];
/** The other options of the calls that take a condition. */
const OWN: readonly string[] = ["where", "columns", "indexes", "require", "overflow", "limit", "initial"];

/**
 * Throws if `options` is a condition, or has one under a wrong name. `usage` is the correct call.
 *
 * A program's settings can have a key that is also a column, such as `name`. They are told from a bare condition by
 * `signal`, `timeoutMs`, or any key that is neither an option nor a column.
 */
export function rejectDroppedCondition(table: TableSchema, options: unknown, usage: string): void {
  const problem = findProblem(table, options);
  if (problem !== undefined)
    throw new ValueError(table.name, undefined, `${problem}, so every row would be selected; write ${usage}`);
}

function findProblem(table: TableSchema, options: unknown): string | undefined {
  if (options === false || typeof options === "function" || typeof options === "string" || hasClause(options))
    return "a condition is in place of the options";
  if (typeof options !== "object" || options === null) return undefined;
  const given = options as Readonly<Record<string, unknown>>;
  if (given["where"] !== undefined) return undefined;
  const isColumn = (name: string): boolean => findColumn(table, name) !== undefined;
  const names = Object.keys(given);
  const unknown = names.filter((name) => !OWN.includes(name) && !SHARED.includes(name));
  const isShared = names.some((name) => SHARED.includes(name));
  const misnamed = unknown.find((name) => {
    const value = given[name];
    if (nearestWord(name, ["where"]) !== undefined) return mayBeCondition(value);
    if (!SYNONYM.test(name) || !mayBeCondition(value)) return false;
    if (typeof value === "function") return !isShared;
    return hasClause(value) || Object.keys(value).some(isColumn);
  });
  if (misnamed !== undefined) return `the condition is in ${JSON.stringify(misnamed)} instead of "where"`;
  if (isShared || unknown.length === 0 || !unknown.every(isColumn)) return undefined;
  return `${JSON.stringify(unknown[0])} is a column and not an option`;
}

function mayBeCondition(value: unknown): value is object {
  if (typeof value === "function" || Array.isArray(value)) return true;
  return Object.prototype.toString.call(value) === "[object Object]";
}

/** Returns whether options have a condition in `where`. It is for the calls that have no such option. */
export function hasWhere(options: unknown): boolean {
  return mayBeCondition(Object(options).where);
}

/** Returns whether the value is a clause, or a list with one. */
export function hasClause(value: unknown): boolean {
  const isClause = (each: unknown): boolean => Array.isArray(each) && each.length === 3 && isRelation(each[1]);
  return isClause(value) || (Array.isArray(value) && value.some(isClause));
}

/** Returns the condition and the columns in the options of a `select`. */
export function queryOf(
  encoder: OperationEncoder,
  table: string,
  options: { readonly where?: unknown; readonly columns?: readonly string[] | undefined },
): { readonly where: unknown; readonly columns: readonly string[] | undefined } {
  rejectDroppedCondition(encoder.table(table), options, "select(table, { where: { column: value } })");
  return { where: options.where ?? true, columns: options.columns };
}
