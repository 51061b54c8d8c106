/**
 * Refuses options that may hold a condition anywhere but in `where`, because without its condition a call selects every row.
 *
 * A program may pass one settings object to every call. So the options of the client's other calls are ignored, and with a
 * `where`, the program's own keys are too. For example, `{ name: "web", timeoutMs }` is refused, but `{ remote, timeoutMs }` is not.
 */
import { ValueError } from "../error/index.ts";
import { findColumn, type TableSchema } from "../schema/schema.ts";
import { isRelation } from "./condition.ts";
import type { OperationEncoder } from "./encoder.ts";

/** An object that has one of these may be the settings that a program passes to all calls. */
const SHARED: readonly string[] = ["signal", "timeoutMs"];
/** The options of the client's calls. */
const OPTIONS: ReadonlySet<string> = new Set([
  ...SHARED,
  ...["where", "columns", "indexes", "require", "overflow", "initial"],
  ...["whileDown", "lock", "once", "retryWrites", "dryRun", "comment", "attempts", "wait"],
  ...["remote", "server", "tls", "limits", "probeMs", "backoff", "parallel", "staggerMs", "shuffle", "dbChangeAware"],
  ...["writeKeys", "clientName", "transport", "clock"],
]);
/** With these, other libraries narrow a query further. */
const NARROWING = /^(and|andWhere|not|limit|take|first)$/i;

/** Throws if `options` is a condition, or may have one under another name. `usage` is the correct call. */
export function rejectDroppedCondition(table: TableSchema, options: unknown, usage: string): void {
  const problem = findProblem(table, options);
  if (problem !== undefined) throw new ValueError(table.name, undefined, `${problem}; write ${usage}`);
}

function findProblem(table: TableSchema, options: unknown): string | undefined {
  if (options === true) return undefined;
  if (typeof options !== "object" || options === null || Symbol.iterator in options || options instanceof Promise)
    return "something else is in place of the options, so every row would be selected";
  // Without `overflow`, a `limit` would be meant for the number of rows.
  const names = Object.keys(options).filter((name) => name !== "limit" || !("overflow" in options));
  const narrowing = names.find((name) => NARROWING.test(name));
  if (narrowing !== undefined) return `there is no option ${narrowing}, so too many rows would be selected`;
  const isColumn = (name: string): boolean => findColumn(table, name) !== undefined;
  if (!("where" in options)) {
    const stray = names.find((name) => isColumn(name) || !OPTIONS.has(name));
    if (stray === undefined) return undefined;
    const what = isColumn(stray) ? "a column and not an option" : "not an option";
    return `${JSON.stringify(stray)} is ${what}, so every row would be selected, which needs where: true`;
  }
  const { where } = options;
  if (where === undefined || where === null)
    return `where is ${where}, so every row would be selected, which needs where: true`;
  if (where === true || names.some((name) => SHARED.includes(name))) return undefined;
  const stray = names.find((name) => !OPTIONS.has(name) && (isColumn(name) || name === "filter"));
  return stray && `${JSON.stringify(stray)} is not a part of where, so too many rows would be selected`;
}

/** Returns whether options have a condition in `where`. It is for the calls that have no such option. */
export function hasWhere(options: unknown): boolean {
  const { where } = Object(options);
  return where instanceof Object;
}

/** Returns whether the value is a clause, or a list with one. */
export function hasClause(value: unknown): boolean {
  const isClause = (each: unknown): boolean => Array.isArray(each) && each.length === 3 && isRelation(each[1]);
  return isClause(value) || (Array.isArray(value) && value.some(isClause));
}

/** Returns the condition and the columns in the options of a `select`. `extra` is an argument after the options. */
export function queryOf(
  encoder: OperationEncoder,
  table: string,
  options: { readonly where?: unknown; readonly columns?: readonly string[] | undefined },
  extra?: unknown,
): { readonly where: unknown; readonly columns: readonly string[] | undefined } {
  const usage = "select(table, { where: { column: value } })";
  if (extra !== undefined) throw new ValueError(table, undefined, `there is an argument too many; write ${usage}`);
  rejectDroppedCondition(encoder.table(table), options, usage);
  return { where: options.where ?? true, columns: options.columns };
}
