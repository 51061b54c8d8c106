/**
 * The usual entry with rows as a regular expression, which Node.js compiles to machine code: it checks the syntax several times
 * as fast as `JsonScanner`. It accepts only a part of what the scanner accepts: no white space, reals or `\u`.
 *
 * The next character always decides between alternatives, so the time is linear also when the text does not match.
 */

const PLAIN = String.raw`[^"\\\x00-\x1f]*`;
const STRING = String.raw`"${PLAIN}(?:\\["\\/bfnrt]${PLAIN})*"`;
const ATOM = `${STRING}|-?(?:0|[1-9][0-9]*)|true|false|null`;
/** Above 0, and exact in a double. */
const COUNT = "[1-9][0-9]{0,14}";
const UUID = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx".replaceAll("x", "[0-9a-f]");

/** Behind each item comes a comma and another item, or the end. */
const list = (open: string, item: string, close: string): string =>
  `\\${open}(?:(?:${item})(?:,(?!\\${close})|(?=\\${close})))*\\${close}`;
const objectOf = (value: string): string => list("{", `"${PLAIN}":(?:${value})`, "}");
const nested = (depth: number): string => (depth === 0 ? ATOM : `${ATOM}|${list("[", nested(depth - 1), "]")}`);

/** The deepest value is `["map",[[key,["uuid","…"]]]]`. */
const ROW = objectOf(nested(4));
/** A table, or an annotation. An `_is_diff` that is not a boolean does not match, so the strict code reports it. */
const NOT_DATE = `"(?:_is_diff":(?:true|false)|(?!_date"|_is_diff")${PLAIN}":(?:${objectOf(`${ROW}|null`)}|${ATOM}))`;
const TRANSACTION = String.raw`\{(?:${NOT_DATE},)*"_date":(${COUNT})(?:,${NOT_DATE})*\}`;
const NOT_DATA = `(?:"term":${COUNT}|"index":${COUNT}|"eid":"${UUID}")`;

/** Matches the body of an entry at `lastIndex`, up to the first line feed. Its only group is the date. */
export const ENTRY_PATTERN: RegExp = new RegExp(
  String.raw`\{(?:${NOT_DATA},)*"data":\[null,${TRANSACTION}\](?:,${NOT_DATA})*\}\n`,
  "y",
);
