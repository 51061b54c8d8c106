/** Members of a transaction that are not tables (ovsdb(5), "Standalone Format"). */
import type { Json, JsonObject } from "@ovnha/client/core";
import { DbFileError } from "../error.ts";

/** ovsdb-server looks for a table of that name first. */
export const ANNOTATIONS: readonly string[] = ["_date", "_comment", "_is_diff"];

/** Returns a date in milliseconds. Files from before 2010 count seconds; `ovsdb-tool show-log` draws the line at 2^31, too. */
export function dateMs(date: Json | undefined): number | undefined {
  if (typeof date !== "number" || !Number.isInteger(date)) return undefined;
  return date < 2 ** 31 ? date * 1000 : date;
}

export type NewAnnotations = {
  /** Milliseconds since 1970. */
  readonly dateMs: number | undefined;
  readonly comment?: string | undefined;
  readonly isDiff?: boolean | undefined;
};

const UNWRITABLE = /[\0\p{Surrogate}]/gu;

/**
 * Returns the annotations of a new transaction. Every writer uses this function, because ovsdb-server loads no row of a
 * transaction whose annotations it cannot read. The date is rounded down. In the comment, a NUL or half a surrogate pair
 * becomes U+FFFD.
 *
 * @throws DbFileError `ARGUMENT` for an invalid date
 */
export function transactionAnnotations({ dateMs: date, comment, isDiff }: NewAnnotations): JsonObject {
  return {
    ...(comment !== undefined && comment !== "" && { _comment: comment.replace(UNWRITABLE, "\ufffd") }),
    ...(isDiff !== undefined && { _is_diff: isDiff }),
    ...(date !== undefined && { _date: wholeDate(date) }),
  };
}

/** Returns the end of a transaction's JSON text: its annotations and its closing brace. See `transactionAnnotations`. */
export function transactionEnd(annotations: NewAnnotations): string {
  return JSON.stringify(transactionAnnotations(annotations)).slice(1);
}

/** The range of a JavaScript `Date`. */
const DATE_MAX_MS = 8.64e15;

function wholeDate(ms: number): number {
  if (Math.abs(ms) <= DATE_MAX_MS) return Math.floor(ms);
  throw new DbFileError("ARGUMENT", `dateMs is ${ms}, which is not a valid date; pass the milliseconds since 1970`);
}

/** A longer value is neither a date nor a boolean. */
export const ANNOTATION_BYTES_MAX = 32;

/**
 * Returns why ovsdb-server refuses a member of a transaction, or undefined if the member is valid or is a table. `text` is
 * the JSON of the value, or "" if that is too long. The server accepts a `_comment` of any type.
 */
export function annotationFault(name: string, text: string): string | undefined {
  const fault = (wanted: string): string =>
    `"${name}" is ${text === "" ? "too long" : text}, but ovsdb-server requires ${wanted}`;
  if (name === "_date" && !isInteger(text)) return fault("an integer");
  if (name === "_is_diff" && text !== "true" && text !== "false") return fault("true or false");
  return undefined;
}

const NUMBER = /^(-?\d+)(?:\.(\d+))?(?:[eE]([+-]?\d{1,2}))?$/;

/** For ovsdb-server, a number is an integer if its exact value is whole and fits 64 bits, whatever its notation. */
function isInteger(text: string): boolean {
  const [, whole, fraction = "", exponent = "0"] = NUMBER.exec(text) ?? [];
  if (whole === undefined) return false;
  const shift = Number(exponent) - fraction.length;
  const digits = BigInt(whole + fraction) * 10n ** BigInt(Math.max(shift, 0));
  const divisor = 10n ** BigInt(Math.max(-shift, 0));
  const value = digits / divisor;
  return digits % divisor === 0n && BigInt.asIntN(64, value) === value;
}
