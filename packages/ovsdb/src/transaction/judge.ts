import { errorFromResult, ExpectationError, type OvsdbError, ProtocolError } from "../error/index.ts";
import { isJsonObject, type Json, type JsonObject, stringifyJson } from "../wire/json.ts";
import type { OperationEncoder as Encoder } from "../operation/encoder.ts";
import { isUuid } from "../value/uuid.ts";
import { callerIndex, type LaidOperation, nameOperation } from "./layout.ts";
import type { RowExpectation } from "./rows.ts";
import { InsertedRow, type Pending, PendingCount, PendingRows } from "./symbols.ts";

/** What a reply to `transact` means (RFC 7047 §4.1.3). */
export type Verdict =
  | { readonly type: "committed"; readonly results: ReadonlyMap<number, JsonObject> }
  /** Nothing was committed. `failed` is the operation that refused, undefined if the commit as a whole did. */
  | { readonly type: "failed"; readonly error: OvsdbError; readonly failed: LaidOperation | undefined }
  /** The reply is malformed and proves neither. */
  | { readonly type: "unclear"; readonly error: ProtocolError };

/**
 * Reads the reply. An error can be at any position, also one past the end (a constraint violated at commit), and
 * operations before it look as if they had succeeded: one error anywhere means that nothing was done.
 */
export function judgeReply(operations: readonly LaidOperation[], reply: Json): Verdict {
  if (!Array.isArray(reply)) return unclear(`it is ${reply === null ? "null" : `a ${typeof reply}`}, not an array`);
  const results = reply as readonly Json[];
  for (let position = 0; position < results.length; position++) {
    const result = results[position];
    if (!isJsonObject(result) || result["error"] === undefined || result["error"] === null) continue;
    const failed = operations[position];
    const place = { index: callerIndex(operations, position), op: failed?.op, table: failed?.table };
    return { type: "failed", error: errorFromResult(result, { operation: place }), failed };
  }
  if (results.length < operations.length)
    return unclear(`it has ${results.length} results for ${operations.length} operations and no error`);
  const byId = new Map<number, JsonObject>();
  for (let position = 0; position < operations.length; position++) {
    const operation = operations[position] as LaidOperation;
    const result = results[position];
    if (!isJsonObject(result) || !ANSWERS[operation.op]?.(result))
      return unclear(`the result of ${nameOperation(operation, position)} is missing or has the wrong format`);
    byId.set(operation.id, result);
  }
  return { type: "committed", results: byId };
}

function unclear(why: string): Verdict {
  return { type: "unclear", error: new ProtocolError(`the reply to transact is malformed: ${why}`) };
}

const isEmpty = (): boolean => true;
const hasCount = ({ count }: JsonObject): boolean => Number.isSafeInteger(count);

/** Whether a result has what a successful operation answers (RFC 7047 §5.2). */
const ANSWERS: { readonly [op: string]: ((result: JsonObject) => boolean) | undefined } = {
  insert: ({ uuid }) => Array.isArray(uuid) && uuid[0] === "uuid" && isUuid(uuid[1]),
  select: ({ rows }) => Array.isArray(rows) && rows.every(isJsonObject),
  update: hasCount,
  mutate: hasCount,
  delete: hasCount,
  wait: isEmpty,
  assert: isEmpty,
  comment: isEmpty,
  commit: isEmpty,
  abort: isEmpty,
};

/** Returns the error for an "expect" operation that the server has refused. */
export function refusedExpectation(operation: LaidOperation, index: number): ExpectationError {
  const { json, expectation = { min: 1, max: 1 } } = operation;
  // If no row may match, the server does not say how many do.
  const isCounted = json["until"] === "!=";
  const actual = isCounted ? (json["rows"] as readonly Json[]).length : 1;
  const fields = { operation: { index, op: operation.op, table: operation.table }, details: "nothing was committed" };
  const mismatch = describeMismatch(operation, expectation, actual, isCounted ? String(actual) : "at least 1");
  return new ExpectationError(boundFor(expectation, actual), actual, fields, mismatch);
}

/** A longer condition is cut in a message. */
const CONDITION_LENGTH_MAX = 200;

/** Names the bound and the condition, which tells the operation from others on the same table. */
function describeMismatch(
  { table, json }: LaidOperation,
  bounds: RowExpectation,
  count: number,
  found: string,
): string {
  const bound = boundFor(bounds, count);
  const side = bounds.min === bounds.max ? "" : count < bounds.min ? "at least " : "at most ";
  const clauses = (json["where"] ?? []) as readonly Json[];
  const text = clauses
    .map((clause) => (Array.isArray(clause) ? `${clause[0]} ${clause[1]} ${stringifyJson(clause[2])}` : String(clause)))
    .join(" and ");
  const cut = text.length > CONDITION_LENGTH_MAX ? `${text.slice(0, CONDITION_LENGTH_MAX)}…` : text;
  const rows = `${side}${bound} ${bound === 1 ? "row" : "rows"} in ${table}`;
  return `expected ${rows}${cut === "" ? "" : ` where ${cut}`}, but ${found} matched`;
}

function boundFor({ min, max }: { min: number; max: number }, count: number): number {
  return count < min ? min : max;
}

/** What a committed transaction answers to one of the builder's symbols. */
export function answerOf(
  pending: Pending<unknown>,
  results: ReadonlyMap<number, JsonObject>,
  encoder: Encoder,
): unknown {
  const result = results.get(pending.operation.id);
  if (pending instanceof InsertedRow) {
    const uuid = result?.["uuid"];
    return Array.isArray(uuid) ? uuid[1] : undefined;
  }
  if (pending instanceof PendingCount) return result?.["count"];
  if (pending instanceof PendingRows) {
    // The symbol holds the operation itself; a search for it would make many selects quadratic.
    const { table, json } = pending.operation as LaidOperation;
    const rows = result?.["rows"];
    if (!Array.isArray(rows) || table === undefined) return [];
    // The type of a whole row has all columns of the program's schema, also those that an older server lacks.
    const absent = json["columns"] === undefined ? encoder.absentDefaults(table) : undefined;
    return (rows as readonly JsonObject[]).map((row) => Object.assign(encoder.decodeRow(table, row), absent));
  }
  return undefined;
}
