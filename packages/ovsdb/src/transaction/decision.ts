/**
 * Decides what became of one request: committed, failed or unknown. "failed" and "unguarded" mean that the
 * request has committed nothing, so they need a reply that proves it.
 */
import {
  ConflictError,
  DuplicateUuidError,
  ExpectationError,
  OutcomeUnknownError,
  type OvsdbError,
} from "../error/index.ts";
import { isJsonObject, type Json, type JsonObject } from "../wire/json.ts";
import { type InsertGuard, judgeRefusal, refusesUuid } from "./insert-guard.ts";
import { judgeReply, refusedExpectation, type Verdict } from "./judge.ts";
import { callerIndex, type LaidOperation } from "./layout.ts";

export type SentTransaction = {
  /** In the order on the wire. */
  readonly operations: readonly LaidOperation[];
  readonly guard: InsertGuard | undefined;
  /** Ends in an `abort`, so it commits nothing. */
  readonly dryRun: boolean;
};

export type Decision =
  | { readonly type: "committed"; readonly results: ReadonlyMap<number, JsonObject> }
  /** An earlier request, or an earlier run of this one, was committed. Only the uuids of inserted rows are known. */
  | { readonly type: "committed before"; readonly results: ReadonlyMap<number, JsonObject> }
  /** `failed` is the operation that the server has refused. */
  | { readonly type: "failed"; readonly error: unknown; readonly failed?: LaidOperation | undefined }
  /** The server does not support the guard. The transaction can run again without it. */
  | { readonly type: "unguarded" }
  | { readonly type: "unknown"; readonly why: string; readonly cause: unknown };

/** Returns whether the operations can change data. */
export function changesData(operations: readonly LaidOperation[]): boolean {
  return operations.some(isChange);
}

export function isChange({ op }: LaidOperation): boolean {
  return op === "insert" || op === "update" || op === "mutate" || op === "delete";
}

/** Decides by the server's reply. */
export function decideByReply(sent: SentTransaction, reply: Json): Decision {
  const { operations, guard, dryRun } = sent;
  const verdict = explain(operations, judgeReply(operations, dryRun ? withoutAbort(operations, reply) : reply));
  if (verdict.type === "committed") return verdict;
  const { error } = verdict;
  if (verdict.type === "unclear") {
    if (dryRun || !changesData(operations)) return { type: "failed", error };
    return {
      type: "unknown",
      why: `transact: ${error.message}; the transaction may or may not have been committed`,
      cause: error,
    };
  }
  if (guard === undefined) return verdict;
  if (refusesUuid(guard, error)) return { type: "unguarded" };
  switch (judgeRefusal(guard, error, verdict.failed)) {
    case "own":
      return verdict;
    case "committed before":
      return committedBefore(operations);
    case "taken":
      return { type: "failed", error: takenUuid(guard, error) };
    case "unknown": {
      const why =
        "transact: the transaction was rejected as a possible duplicate; the server may already have committed it in an earlier attempt";
      return { type: "unknown", why, cause: error };
    }
  }
}

/** Decides by the error of a request that has no reply. */
export function decideByError(error: unknown): Decision {
  if (!(error instanceof OutcomeUnknownError)) return { type: "failed", error };
  return { type: "unknown", why: error.details ?? error.message, cause: error.cause };
}

/** A dry run ends in the `abort` that was added to it. That error, in that place, means success. */
function withoutAbort(operations: readonly LaidOperation[], reply: Json): Json {
  if (!Array.isArray(reply)) return reply;
  const results = reply as readonly Json[];
  const isAborted = results.slice(0, -1).every((result) => !isJsonObject(result) || (result["error"] ?? null) === null);
  return isAborted ? results.slice(0, operations.length) : results;
}

/** Gives the refusal of an operation that this client has added an error that says what it means. */
function explain(operations: readonly LaidOperation[], verdict: Verdict): Verdict {
  if (verdict.type !== "failed" || verdict.failed === undefined) return verdict;
  const { failed, error: cause } = verdict;
  if (cause.code !== "TIMED_OUT" || failed.op !== "wait") return verdict;
  const index = callerIndex(operations, operations.indexOf(failed));
  if (failed.role === "expect") return { type: "failed", error: refusedExpectation(failed, index), failed };
  if (failed.role === "keep") {
    const details = `nothing was committed: your function returns an inserted row that would not exist after the commit. Check that its parent ${failed.table} row exists, and that the transaction does not remove the new row`;
    const error = new ExpectationError(1, 0, { operation: { index, op: failed.op, table: failed.table }, details });
    return { type: "failed", error, failed };
  }
  if (failed.role !== "verify") return verdict;
  const message = `another writer changed a ${failed.table} row after this transaction read it; nothing was committed`;
  const operation = { index, op: failed.op, table: failed.table };
  return { type: "failed", error: new ConflictError(1, message, { operation, cause }), failed };
}

/** Returns the decision for a transaction that is known to be committed, although its results are lost. */
export function committedBefore(operations: readonly LaidOperation[]): Extract<Decision, { type: "committed before" }> {
  const results = new Map<number, JsonObject>();
  for (const { id, op, json } of operations)
    if (op === "insert" && json["uuid"] !== undefined) results.set(id, { uuid: ["uuid", json["uuid"]] });
  return { type: "committed before", results };
}

function takenUuid({ rows: [row] }: InsertGuard, cause: OvsdbError): DuplicateUuidError {
  const message = `a ${row?.table} row with the chosen uuid ${row?.uuid} already exists; nothing was committed`;
  return new DuplicateUuidError(message, { cause, table: row?.table });
}
