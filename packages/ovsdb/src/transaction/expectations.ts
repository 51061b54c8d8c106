/**
 * Makes the server check how many rows each operation matches, so that a wrong number commits nothing.
 *
 * A `wait` can require some rows, or none, but it cannot count. For any other bound, the client first asks which rows the operation
 * would match. The transaction then requires that exactly these rows still match, and fails at that place if their number is wrong.
 *
 * For example, `delete().expect(1)` finds two switches. The transaction confirms that those two match, and fails before the delete.
 */
import type { DatabaseSchema } from "../schema/schema.ts";
import type { Json, JsonObject } from "../wire/json.ts";
import { isChange } from "./decision.ts";
import type { LaidOperation, OperationRole } from "./layout.ts";
import { onlyRow, References } from "./references.ts";
import { expectationHolds, type RowExpectation } from "./rows.ts";

/** The `_uuid` of the rows that each operation has matched in the survey. */
export type Matches = ReadonlyMap<LaidOperation, readonly JsonObject[]>;

const SOME: RowExpectation = { min: 1, max: Number.POSITIVE_INFINITY };
/** Ids below those of the guard's operations. */
const FIRST_ID = -(2 ** 28);

/**
 * Without an `expect`, an update or a mutation must match a row if it names that row by its uuid. Without a lower bound, it must
 * also if it gives a parent to a row that the server would otherwise delete: a new one, or one that another operation takes from
 * its parent.
 */
export function requireTargets(
  operations: readonly LaidOperation[],
  schema: DatabaseSchema,
  known: References | undefined,
): void {
  const isOpen = ({ op, expectation }: LaidOperation): boolean =>
    (op === "update" || op === "mutate") &&
    (expectation === undefined || (expectation.lacksMin === true && expectation.max > 0));
  for (const operation of operations)
    if (isOpen(operation) && onlyRow(whereOf(operation)) !== undefined) operation.expectation ??= SOME;
  if (operations.length < 2 || !operations.some(isOpen)) return;
  const references = known ?? new References(operations, schema);
  for (const holders of references.holders.values())
    for (const holder of holders)
      if (isOpen(holder.operation) && references.mayDependOn(holder))
        holder.operation.expectation = { min: 1, max: (holder.operation.expectation ?? SOME).max };
}

/** Whether a `wait` cannot check the expectation of this operation without a survey. */
export function needsCount(operation: LaidOperation): boolean {
  if (operation.expectation === undefined) return false;
  const { min, max } = operation.expectation;
  const possibleMax = onlyRow(whereOf(operation)) === undefined ? Number.POSITIVE_INFINITY : 1;
  return min > 1 || (max > 0 && max < possibleMax);
}

/** Returns the operations of a dry run that finds the {@link Matches}. */
export function survey(operations: readonly LaidOperation[]): LaidOperation[] {
  return operations.slice(0, operations.findLastIndex(needsCount) + 1).flatMap((operation) => {
    if (!isChange(operation)) return [];
    if (!needsCount(operation)) return operation;
    const json = { op: "select", table: operation.table as string, where: whereOf(operation), columns: ["_uuid"] };
    return [{ ...operation, op: "select", json }, operation];
  });
}

/** Reads the reply to a {@link survey}. If an operation has failed, the transaction itself will report that. */
export function matchesIn(asked: readonly LaidOperation[], reply: Json): Matches {
  const matches = new Map<LaidOperation, JsonObject[]>();
  /** The rows that the transaction inserts get other uuids in each run. */
  const names = new Map<unknown, Json>();
  for (const [position, { op, json }] of asked.entries()) {
    const { uuid, rows = [] } = Object(Object(reply)[position]) as { uuid?: Json[]; rows?: { _uuid: Json[] }[] };
    if (op === "insert") names.set(uuid?.[1], ["named-uuid", json["uuid-name"] as string]);
    if (op !== "select") continue;
    const found = rows.map(({ _uuid }) => ({ _uuid: names.get(_uuid[1]) ?? _uuid }));
    matches.set(asked[position + 1] as LaidOperation, found);
  }
  return matches;
}

/** Puts each check right before its operation, because earlier operations may have made or changed the rows. */
export function withExpectations(operations: readonly LaidOperation[], matches: Matches | undefined): LaidOperation[] {
  const laid: LaidOperation[] = [];
  /** The rows that an earlier `wait` has required. */
  const present = new Set<string>();
  for (const operation of operations) {
    const { op, table = "", expectation } = operation;
    const add = (role: OperationRole, until: "==" | "!=", rows: readonly JsonObject[]): void => {
      const json = { op: "wait", table, timeout: 0, where: whereOf(operation), columns: ["_uuid"], until, rows };
      laid.push({ id: FIRST_ID - laid.length, role, op: "wait", table, json, expectation });
    };
    const rows = matches?.get(operation);
    if (expectation === undefined) notePresent(operation, present);
    else if (rows !== undefined) {
      add("count", "==", rows);
      if (!expectationHolds(expectation, rows.length)) add("expect", "!=", rows);
    } else if (expectation.max === 0) add("expect", "==", []);
    else if (expectation.min > 0 && !present.has(rowKey(table, whereOf(operation)) ?? "")) add("expect", "!=", []);
    if (op === "delete") present.clear();
    laid.push(operation);
  }
  return laid;
}

/** Edits and the reconciler verify the rows that they change, and a second check would only slow them down. */
function notePresent(operation: LaidOperation, present: Set<string>): void {
  const { op, table = "", json } = operation;
  if (op !== "wait" || json["until"] !== "==" || (json["rows"] as readonly Json[]).length === 0) return;
  const key = rowKey(table, whereOf(operation).slice(0, 1));
  if (key !== undefined) present.add(key);
}

function rowKey(table: string, where: readonly Json[]): string | undefined {
  const row = onlyRow(where);
  return row && `${table} ${row[1]}`;
}

function whereOf({ json }: LaidOperation): readonly Json[] {
  return json["where"] as readonly Json[];
}
