/** The safety options of the client's calls. */
import { NotOwnerError, ValueError } from "./error/index.ts";
import { checkSafetyOptions, type SafetyRules } from "./util/safety-options.ts";
import type { Json } from "./wire/json.ts";

const TRANSACTION: SafetyRules = { writes: true, options: { dryRun: "boolean", lock: { has: "held" } } };

/** The first words of the methods and control commands that only read, as in `get_schema` and `cluster/status`. */
const READ_VERBS = ["echo", "monitor", "version", "list", "get", "show", "status", "cid", "sid"];
const READ_OPERATIONS = ["select", "wait", "assert", "comment"];

/** Creates the error for a wrong argument. */
export function argumentError(message: string): ValueError {
  return new ValueError(undefined, undefined, message);
}

/** Checks the options of a call that sends a transaction. `extra` is an argument after the options, which would be ignored. */
export function checkTransactionOptions(call: string, options: unknown, extra?: unknown): void {
  if (typeof options !== "object" || options === null || "held" in options)
    throw argumentError(
      `${call}: the options must be an object such as { lock } or { dryRun: true }, so nothing was done`,
    );
  if (Object(options).lock instanceof Promise) throw argumentError(`${call}: the lock is a promise; await it first`);
  checkSafetyOptions(call, options, TRANSACTION, argumentError);
  const limiting = Object.entries(options).find(([name, value]) => limitsRows(name, value) && !("overflow" in options));
  if (limiting !== undefined)
    throw argumentError(`${call}: there is no option ${limiting[0]} to limit the rows, so nothing was done`);
  if ("lock" in options && !options.lock) {
    const remedy = "check the result of tryLock first, or leave the option out to write without a lock";
    throw new NotOwnerError(`${call}: the lock is ${options.lock}, so nothing was done; ${remedy}`);
  }
  if (extra !== undefined && Object(extra).dryRun)
    throw argumentError(`${call}: dryRun is in an extra argument, so nothing was done; move it into the options`);
  // Text such as "5s" would end the wait right after the transaction is sent, and leave its outcome unknown.
  if (typeof Object(options).timeoutMs === "string")
    throw argumentError(`${call}: invalid option "timeoutMs", so nothing was done; its type must be number`);
}

/** With such options, other libraries write to fewer rows. Ignoring them would write to more rows than were meant. */
function limitsRows(name: string, value: unknown): boolean {
  if (name === "where" || name === "filter") return value instanceof Object;
  return name === "prune" ? value === false : (name === "expect" || name === "limit") && value !== undefined;
}

/** Returns what a function of the program has returned. @throws ValueError if that is a promise, which nobody would await. */
export function synchronous<T>(result: T, taker: string): T {
  if (typeof (result as { then?: unknown } | null | undefined)?.then !== "function") return result;
  // The function may go on and fail, and an unhandled rejection would end the process.
  (result as PromiseLike<unknown>).then(undefined, () => {});
  throw argumentError(`the function given to ${taker} must not be async; await what you need before the call`);
}

/** Without its `key`, an upsert would use a unique index, and could change another row. Values among its options would be lost. */
export function checkUpsertOptions(options: object, columns: ReadonlyMap<string, unknown>): void {
  checkTransactionOptions("upsert", options);
  checkSafetyOptions("upsert", options, { options: { key: "array" } }, argumentError);
  const isValue = (name: string): boolean => /^(update|create|\$?set)$/.test(name) || columns.has(name);
  const stray = "signal" in options || "timeoutMs" in options ? undefined : Object.keys(options).find(isValue);
  if (stray !== undefined && !["key", "comment"].includes(stray))
    throw argumentError(
      `upsert: ${JSON.stringify(stray)} is not an option; give all columns in the row, as in upsert(table, row)`,
    );
}

/** Refuses a dry run or a lock for a raw request that can write. Any unknown method counts as a write. */
export function checkRequestOptions(method: string, params: readonly Json[], options: unknown): void {
  const writes = canWrite(method, params);
  checkSafetyOptions(method, options, { writes }, argumentError);
  if (writes && "lock" in Object(options))
    throw argumentError(`${method}: a raw request has no option lock, so nothing was done; add an "assert" operation`);
}

/** Returns whether a raw request can change data. */
export function canWrite(method: string, params: readonly Json[]): boolean {
  if (method === "transact") {
    const operations: string[] = params.slice(1).map((operation) => Object(operation).op);
    return !operations.includes("abort") && operations.some((name) => !READ_OPERATIONS.includes(name));
  }
  const [verb = ""] = method.slice(method.lastIndexOf("/") + 1).split(/[-_]/);
  return !READ_VERBS.includes(verb);
}
