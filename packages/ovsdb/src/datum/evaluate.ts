/** What conditions and mutations mean (RFC 7047 §5.1). The client and `@ovnha/server` both evaluate them here. */
import type { Atom, ColumnType } from "../schema/schema.ts";
import { canonicalInteger, compareAtoms } from "../value/atom.ts";
import { INT64_MAX, INT64_MIN } from "../wire/json.ts";
import { Datum } from "./datum.ts";

export type ClauseFunction = "<" | "<=" | "==" | "!=" | ">=" | ">" | "includes" | "excludes";
type Arithmetic = "+=" | "-=" | "*=" | "/=" | "%=";
export type MutatorName = Arithmetic | "insert" | "delete";

/** Why a mutation has no result. */
type Failure = "division by zero" | "out of range" | "duplicates";

/** Returns whether the value of a column meets a clause. An ordering is false for an empty optional column. */
export function meetsClause(field: Datum, name: ClauseFunction, argument: Datum): boolean {
  if (name === "==") return field.equals(argument);
  if (name === "!=") return !field.equals(argument);
  if (name === "includes") return argument.keys.every((_, at) => field.has(argument, at));
  if (name === "excludes") return !argument.keys.some((_, at) => field.has(argument, at));
  if (field.keys.length === 0) return false;
  const order = compareAtoms(field.keys[0] as Atom, argument.keys[0] as Atom);
  return order === 0 ? name === "<=" || name === ">=" : order < 0 === (name === "<" || name === "<=");
}

/**
 * Returns the value of a column after a mutation, or why there is none. It does not check the constraints of the column, but calls
 * `check` with each result of arithmetic.
 */
export function applyMutation(
  field: Datum,
  mutator: MutatorName,
  argument: Datum,
  type: ColumnType,
  check?: (result: Atom) => void,
): Datum | Failure {
  if (mutator === "insert") return field.union(argument);
  if (mutator === "delete") return field.filter((at) => !argument.has(field, at));
  const calculate = type.key.type === "integer" ? integerResult : realResult;
  const results: Atom[] = [];
  for (const key of field.keys) {
    const result = calculate(key as number | bigint, mutator, argument.keys[0] as number | bigint);
    if (typeof result === "string") return result;
    results.push(result);
  }
  for (const result of results) check?.(result);
  return Datum.sorted(results, undefined) ?? "duplicates";
}

function integerResult(a: number | bigint, mutator: Arithmetic, b: number | bigint): number | bigint | Failure {
  const [x, y] = [BigInt(a), BigInt(b)];
  if ((mutator === "/=" || mutator === "%=") && y === 0n) return "division by zero";
  // The remainder of the smallest integer and -1 is 0, but the server refuses it as it refuses the quotient.
  if (mutator === "%=" && x === INT64_MIN && y === -1n) return "out of range";
  const result =
    mutator === "+=" ? x + y : mutator === "-=" ? x - y : mutator === "*=" ? x * y : mutator === "/=" ? x / y : x % y;
  return result < INT64_MIN || result > INT64_MAX ? "out of range" : canonicalInteger(result);
}

function realResult(a: number | bigint, mutator: Arithmetic, b: number | bigint): number | Failure {
  const [x, y] = [Number(a), Number(b)];
  if (mutator === "/=" && y === 0) return "division by zero";
  const result = mutator === "+=" ? x + y : mutator === "-=" ? x - y : mutator === "*=" ? x * y : x / y;
  return Number.isFinite(result) ? result + 0 : "out of range";
}
