/** The argument checks, and the error that they throw in this package. */
import { ScenarioError } from "./scenario/error.ts";

// The build bundles this directory, so that the package does not depend on the client.
export { type CallSignature, checked } from "../../ovsdb/src/arguments/index.ts";

/** Creates the error for a wrong argument. */
export function argumentError(message: string, cause?: unknown): Error {
  return Object.assign(new ScenarioError(message), { cause });
}
