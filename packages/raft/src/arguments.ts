/** The argument checks, and the error that they throw in this package. */
import { RaftError } from "./error.ts";

// The build bundles this directory, so that the package does not depend on the client.
export { type CallSignature, checked, checkedOnFailure } from "../../ovsdb/src/arguments/index.ts";

/** Creates the error for a wrong argument. */
export function argumentError(message: string, cause?: unknown): Error {
  return new RaftError("BAD_ARGUMENT", message, { cause });
}
