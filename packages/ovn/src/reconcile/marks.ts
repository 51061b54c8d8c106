/**
 * The marks that record ownership. They are stored data: later releases must keep reading them.
 *
 * | key in `external_ids` | value |
 * |---|---|
 * | `ovnha:owner` | the owner of the row |
 * | `ovnha:key` | the row's `$key` |
 * | `ovnha:parent` | in a child without an index: the table and key of the parent into which its owner put it |
 * | `ovnha:parent-uuid` | beside it, if that parent is not the owner's: its uuid, which outlasts a new name |
 * | `ovnha:wrote:OWNER:COLUMN`, or with `:PART` | a JSON array of the map keys, set elements or names that OWNER wrote |
 *
 * A table without `external_ids` has the marks of each row as a JSON object under `ovnha:row:UUID` in those of NB_Global.
 */

export type Marks = ReadonlyMap<string, string>;

export const MARK = "ovnha:";
export const OWNER_MARK = "ovnha:owner";
export const KEY_MARK = "ovnha:key";
export const PARENT_MARK = "ovnha:parent";
export const PARENT_UUID_MARK = "ovnha:parent-uuid";
export const ROW_MARK = "ovnha:row:";
const WROTE = "ovnha:wrote:";

/** A longer record is split, so that one new element does not send the whole record to the log and to every client. */
const WHOLE_RECORD_MAX = 64;
const PARTS = 64;

/** What one owner has written into one column. */
export type Claim = { readonly mark: string; readonly owner: string; readonly column: string };

/** Returns the records among the marks. */
export function claimsOf(marks: Marks): Claim[] {
  const claims: Claim[] = [];
  for (const mark of marks.keys()) {
    if (!mark.startsWith(WROTE)) continue;
    const [owner = "", column = ""] = mark.slice(WROTE.length).split(":");
    claims.push({ mark, owner, column });
  }
  return claims;
}

/** Returns the elements of a record. A damaged one claims nothing. */
export function readRecord(text: string | undefined): string[] {
  const json = parsed(text);
  return Array.isArray(json) ? json.filter((element) => typeof element === "string") : [];
}

/** Adds the marks that record these elements. */
export function writeRecord(into: Map<string, string>, owner: string, column: string, elements: string[]): void {
  const parts = new Map<string, string[]>();
  for (const element of elements.sort()) {
    const suffix = elements.length > WHOLE_RECORD_MAX ? `:${hash(element) % PARTS}` : "";
    const part = parts.get(suffix);
    if (part === undefined) parts.set(suffix, [element]);
    else part.push(element);
  }
  for (const [suffix, part] of parts) into.set(`${WROTE}${owner}:${column}${suffix}`, JSON.stringify(part));
}

/** Returns the marks in the value of a {@link ROW_MARK}. */
export function readRowMark(text: string | undefined): Marks {
  const entries = Object.entries(parsed(text) ?? {});
  return new Map(entries.filter((entry): entry is [string, string] => typeof entry[1] === "string"));
}

function parsed(text: string | undefined): unknown {
  try {
    return JSON.parse(text ?? "null");
  } catch {
    return undefined;
  }
}

function hash(text: string): number {
  let sum = 0;
  for (let index = 0; index < text.length; index++) sum = (sum * 31 + text.charCodeAt(index)) % 1_000_003;
  return sum;
}
