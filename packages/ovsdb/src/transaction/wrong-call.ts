import { argumentError } from "../arguments.ts";

/** Creates the error for a wrong argument of an operation. Operations run once for each row, so they have no wrapper. */
export function wrongCall(problem: string, usage: string): Error {
  return argumentError(`${problem}. Usage: ${usage}`);
}
