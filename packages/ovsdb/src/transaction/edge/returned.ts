/** Makes sure that what a committed transaction returns is true. */
import { ExpectationError, OutcomeUnknownError } from "../../error/index.ts";
import type { Json, JsonObject } from "../../wire/json.ts";
import type { Insertion } from "../references.ts";
import type { TransactHost, TransactOptions } from "./host.ts";

/** The error for a transaction that was committed, and whose result cannot be given. */
export function resultLost(why: string, cause?: unknown): OutcomeUnknownError {
  const resolve = async (): Promise<{ committed: true }> => ({ committed: true });
  return new OutcomeUnknownError(`transact: the transaction was committed, but ${why}`, { cause, resolve });
}

/** @throws ExpectationError if one of these inserted rows does not exist. */
export async function lookUp(
  host: TransactHost,
  rows: readonly Insertion[],
  results: ReadonlyMap<number, JsonObject>,
  timeoutMs: number,
  { signal }: TransactOptions,
): Promise<void> {
  const selects = rows.map(({ table, operation }) => {
    const where = [["_uuid", "==", results.get(operation.id)?.["uuid"] ?? null]];
    return { op: "select", table, where, columns: ["_uuid"] };
  });
  const reply = await host.call("transact", [host.database, ...selects], timeoutMs, { signal }).catch((cause) => {
    throw resultLost("the query to confirm that the inserted rows exist failed", cause);
  });
  for (const [position, { table, operation }] of rows.entries()) {
    const found = ((reply as readonly Json[] | null)?.[position] as JsonObject | null | undefined)?.["rows"];
    if (!Array.isArray(found)) throw resultLost("the server did not confirm that the inserted rows exist");
    if (found.length > 0) continue;
    throw new ExpectationError(1, 0, {
      operation: { index: operation.id, op: "insert", table },
      details: `the transaction was committed, but the inserted ${table} row does not exist: it was deleted, or no row refers to it`,
    });
  }
}
