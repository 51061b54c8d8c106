import type { JsonObject } from "../wire/json.ts";
import type { RowExpectation } from "./rows.ts";

/** The purpose of an operation. */
export type OperationRole =
  /** Asked for by the caller. */
  | "caller"
  /** The part of the preceding update that is sent as a mutation. */
  | "difference"
  /** A `wait` with timeout 0 that holds a value which was read (`verify` in the C client). */
  | "verify"
  /** A `wait` with timeout 0 that makes sure that an operation matches the rows which the client has counted. */
  | "count"
  /** A `wait` with timeout 0 that fails if an operation matches an unexpected number of rows. */
  | "expect"
  /** Checks or advances the client's write key. */
  | "sequence"
  /** A `wait` with timeout 0 that makes a second run of a plain insert fail. */
  | "guard"
  /** A `wait` with timeout 0 that makes sure that an inserted row, whose uuid the caller gets, will exist. */
  | "keep"
  /** The `assert` of a lock. */
  | "lock";

/** One operation on its way to the wire (RFC 7047 §5.2). */
export interface LaidOperation {
  /** Identity inside one builder; {@link Pending} answers refer to it. */
  readonly id: number;
  readonly role: OperationRole;
  readonly op: string;
  readonly table: string | undefined;
  readonly json: JsonObject;
  expectation: RowExpectation | undefined;
}

/** Returns the index among the caller's operations of the one at this position, or of the one that a check there precedes. */
export function callerIndex(operations: readonly LaidOperation[], position: number): number {
  return operations.slice(0, position).filter(({ role }) => role === "caller").length;
}

/** Names an operation for an error message: `operation 3 (mutate Logical_Switch)`. */
export function nameOperation(operation: LaidOperation, position: number): string {
  return `operation ${position} (${operation.op}${operation.table === undefined ? "" : ` ${operation.table}`})`;
}

/**
 * Order on the wire. A condition against a second run comes first, because everything else may fail because of the first
 * run. Then what can fail, so that nothing is computed needlessly: the lock's `assert` and verifications. Then the
 * caller's operations in the caller's order.
 */
export function inWireOrder(operations: readonly LaidOperation[]): readonly LaidOperation[] {
  if (operations.every(({ role }) => role === "caller")) return operations;
  // The sort is stable.
  return operations.toSorted((a, b) => RANK[a.role] - RANK[b.role]);
}

const RANK: Record<OperationRole, number> = {
  sequence: 0,
  guard: 0,
  lock: 1,
  verify: 2,
  count: 3,
  expect: 3,
  caller: 3,
  difference: 3,
  keep: 4,
};
