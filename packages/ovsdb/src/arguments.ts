/** The argument checks, and the error that they throw in this package. */
import { ValueError } from "./error/index.ts";

export { type CallSignature, checkArguments, checkMethods, checked, forwarded } from "./arguments/index.ts";

/** Creates the error for a wrong argument. */
export function argumentError(message: string, cause?: unknown): Error {
  return new ValueError(undefined, undefined, message, { cause });
}
