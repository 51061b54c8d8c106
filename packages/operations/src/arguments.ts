/** The argument checks, and the error that they throw in this package. */
import { PlanError } from "./plan/error.ts";

export { type CallSignature, checkArguments, checkMethods, checked, forwarded } from "@ovnha/client/internal";

/** Creates the error for a wrong argument. */
export function argumentError(message: string, cause?: unknown): Error {
  return new PlanError("ARGUMENT", message, { cause });
}
