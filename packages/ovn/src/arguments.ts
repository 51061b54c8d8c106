/** The argument checks, and the error that they throw in this package. */
import { ValueError } from "@ovnha/client";

export { type CallSignature, checkArguments, checked, checkMethods, forwarded } from "@ovnha/client/internal";

/** Creates the error for a wrong argument. */
export function argumentError(message: string, cause?: unknown): Error {
  return new ValueError(undefined, undefined, message, { cause });
}
