import { argumentError } from "../safety.ts";

/** Creates the error for a wrong argument of an operation. */
export function wrongCall(problem: string, usage: string): Error {
  return argumentError(`${problem}. Usage: ${usage}`);
}

/** Rejects `dryRun` in an extra argument of an operation. Only the whole transaction can be a dry run. */
export function rejectDryRun(extra: unknown): void {
  if (extra !== undefined && Object(extra).dryRun)
    throw wrongCall("dryRun is an option of the transaction, so nothing was done", "transact(build, { dryRun: true })");
}
