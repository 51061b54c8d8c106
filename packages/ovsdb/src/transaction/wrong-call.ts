/** Refuses the arguments of operations that would be ignored, or taken for something else. */
import { argumentError } from "../safety.ts";

/** Creates the error for a wrong argument of an operation. */
export function wrongCall(problem: string, usage: string): Error {
  return argumentError(`${problem}. Usage: ${usage}`);
}

/** Rejects an argument too many, such as a condition in `delete`. Only the whole transaction can be a dry run. */
export function rejectExtra(extra: unknown, usage: string): void {
  if (extra === undefined) return;
  if (Object(extra).dryRun)
    throw wrongCall("dryRun is an option of the transaction, so nothing was done", "transact(build, { dryRun: true })");
  throw wrongCall("there is an argument too many, so nothing was done", usage);
}

/** Rejects what has no columns as its properties, and would therefore count as an empty row. */
export function checkColumns(row: unknown, usage: string): void {
  if (row instanceof Promise) throw wrongCall("the row is a promise; await it before the transaction", usage);
  if (typeof row !== "object" || row === null || Symbol.iterator in row)
    throw wrongCall("the columns must be given as one object", usage);
}
