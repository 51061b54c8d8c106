import { type ColumnType, Datum } from "@ovnha/ovsdb/core";
import { isComposite } from "../value/datum.ts";

/** Applies what `difference()` made: elements of both are removed, and a key with another value gets the new one. */
export function applyDifference(datum: Datum, change: Datum, type: ColumnType): Datum {
  if (!isComposite(type)) return change;
  const keys = [...datum.keys];
  const values = datum.values === undefined ? undefined : [...datum.values];
  const removed = new Set<number>();
  for (const [at, key] of change.keys.entries()) {
    const found = datum.find(key);
    const value = change.values?.[at];
    if (found < 0) {
      keys.push(key);
      if (value !== undefined) values?.push(value);
    } else if (values === undefined || value === undefined || values[found] === value) removed.add(found);
    else values[found] = value;
  }
  const left = (_: unknown, at: number): boolean => !removed.has(at);
  return Datum.sorted(keys.filter(left), values?.filter(left)) ?? new Datum(keys, values);
}
