/** Tests often run without a check of types, and a misspelt option would change silently what they test. */
import { ArgumentError } from "./error.ts";

/** @throws TypeError if an option is not one of `names`. */
export function checkNames(options: object, names: readonly string[]): void {
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown !== undefined) throw new ArgumentError(`there is no option "${unknown}"; use ${names.join(", ")}`);
}
