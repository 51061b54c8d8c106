/** The argument checks, and the error that they throw in this package. */
import { ArgumentError } from "./error.ts";

export { type CallSignature, checked, forwarded } from "@ovnha/client/internal";

/** Creates the error for a wrong argument. */
export function argumentError(message: string, cause?: unknown): Error {
  return new ArgumentError(message, { cause });
}
