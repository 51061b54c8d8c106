import { argumentError } from "../safety.ts";
import { checkSafetyOptions } from "../util/safety-options.ts";
import { wrongCall } from "./wrong-call.ts";

/** How many rows an operation must match. */
export interface RowExpectation {
  readonly min: number;
  readonly max: number;
  /** The caller has given only `max`. */
  readonly lacksMin?: boolean;
}

/** `3` means exactly three rows; `{ min }`, `{ max }` or both bound the count from one side or from both. */
export type RowExpectationLike = number | { readonly min?: number; readonly max?: number };

/** Returns the bounds of an expectation. @throws ValueError if it has none, or if no number of rows can meet them. */
export function rowExpectation(like: RowExpectationLike): RowExpectation {
  checkSafetyOptions("expect", like, { options: { min: "number", max: "number" } }, argumentError);
  const given: Exclude<RowExpectationLike, number> = typeof like === "number" ? { min: like, max: like } : Object(like);
  const usage = "expect(1) or expect({ min: 1, max: 5 })";
  if (given.min === undefined && given.max === undefined) throw wrongCall("the number of rows is missing", usage);
  const stray = Object.keys(given).find((name) => name !== "min" && name !== "max");
  if (stray !== undefined) throw wrongCall(`${JSON.stringify(stray)} is not a bound`, usage);
  const { min = 0, max = Number.POSITIVE_INFINITY } = given;
  const isCount = (bound: number): boolean => Number.isInteger(bound) && bound >= 0;
  if (!isCount(min) || !(isCount(max) || max === Number.POSITIVE_INFINITY) || min > max)
    throw wrongCall(`no number of rows is from ${min} to ${max}`, usage);
  return { min, max, lacksMin: given.min === undefined };
}

/** Returns whether a number of rows is within the bounds. */
export function expectationHolds(expectation: RowExpectation, count: number): boolean {
  return count >= expectation.min && count <= expectation.max;
}
