/** Equality of column values without the schema; columns of one row compared with those of another. */
import { isLarge, knownDifference } from "../value/difference.ts";
import type { Row } from "../value/row-codec.ts";
import type { Uuid } from "../value/uuid.ts";
import type { Value } from "../value/value.ts";

/**
 * Equal content: scalars by value, sets and maps whatever their order. 0 and -0 are one real (RFC 7047 §3.1). The
 * rows that a view has in place of references are compared by their content too.
 */
export function sameValue(one: Value, other: Value): boolean {
  if (one === other) return true;
  if (typeof one !== "object" || typeof other !== "object") return false;
  if (isLarge(one) && knownDifference(one, other) !== undefined) return false;
  if (one instanceof Map) return sameMap(one, other);
  if (one instanceof Set) return sameSet(one, other);
  return sameColumns(one as unknown as Row, other as unknown as Row, Object.keys(one));
}

function sameMap(one: ReadonlyMap<unknown, unknown>, other: unknown): boolean {
  if (!(other instanceof Map) || one.size !== other.size) return false;
  let rows: Map<Uuid, unknown> | undefined;
  for (const [key, value] of one) {
    let theirs = key;
    if (!other.has(key)) {
      if (typeof key !== "object") return false;
      rows ??= byUuid(other.keys());
      theirs = rows.get((key as Row)._uuid);
      if (!sameValue(key as Value, theirs as Value)) return false;
    }
    if (!sameValue(value as Value, other.get(theirs))) return false;
  }
  return true;
}

function sameSet(one: ReadonlySet<unknown>, other: unknown): boolean {
  if (!(other instanceof Set) || one.size !== other.size) return false;
  let rows: Map<Uuid, unknown> | undefined;
  for (const member of one) {
    if (other.has(member)) continue;
    if (typeof member !== "object") return false;
    rows ??= byUuid(other);
    if (!sameValue(member as Value, rows.get((member as Row)._uuid) as Value)) return false;
  }
  return true;
}

function byUuid(rows: Iterable<Row>): Map<Uuid, unknown> {
  const found = new Map<Uuid, unknown>();
  for (const row of rows) found.set(row._uuid, row);
  return found;
}

/** True if the rows agree in all the columns. */
export function sameColumns(one: Row, other: Row, columns: readonly string[]): boolean {
  if (one === other) return true;
  for (const column of columns) if (!sameValue(one[column], other[column])) return false;
  return true;
}

/** The values that `before` had in the columns where `after` differs. */
export function changedFrom(before: Row, after: Row, columns: readonly string[]): Record<string, Value> {
  const old: Record<string, Value> = {};
  for (const column of columns) if (!sameValue(before[column], after[column])) old[column] = before[column];
  return old;
}
