/** Copies and compares the data of a program, which the program may change later. */
import type { Settled, Values } from "./inventory.ts";
import type { Shape } from "./shape.ts";

/** Stands for the children of a row, which are compared one by one. */
const CHILDREN = Symbol("children");

/** Returns a deep copy of data that has been checked. */
export function copyOf<T>(value: T): T {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(copyOf) as T;
  if (value instanceof Map) return new Map(value) as T;
  if (value instanceof Set) return new Set(value) as T;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, copyOf(inner)])) as T;
}

/** Returns a copy of a desired row without its children. */
export function snapshotOf(shape: Shape, row: Values): Pick<Settled, "given" | "size"> {
  const given: Record<string, unknown> = {};
  const names = Object.keys(row);
  for (const name of names) {
    const isChildren = shape.columns.get(name)?.kind === "children" && row[name] !== undefined;
    given[name] = isChildren ? CHILDREN : copyOf(row[name]);
  }
  return { given, size: names.length };
}

/** Returns whether a desired row is as it was. This runs for every row of every plan, so it allocates nothing. */
export function isAsBefore({ given, size }: Settled, row: Values): boolean {
  let count = 0;
  for (const name in row) {
    const before = given[name];
    const now = row[name];
    const isSame = before === CHILDREN ? Array.isArray(now) && now.length > 0 : isEqual(before, now);
    if (!isSame || (now === undefined && !(name in given))) return false;
    count++;
  }
  return count === size;
}

function isEqual(before: unknown, now: unknown): boolean {
  if (before === now) return true;
  if (typeof before !== "object" || typeof now !== "object" || before === null || now === null) return false;
  if (Array.isArray(before)) {
    if (!Array.isArray(now) || before.length !== now.length) return false;
    for (let index = 0; index < now.length; index++) if (before[index] !== now[index]) return false;
    return true;
  }
  if (Object.getPrototypeOf(before) !== Object.getPrototypeOf(now)) return false;
  if (before instanceof Map || before instanceof Set)
    return isEqual([...before].flat(), [...(now as Set<unknown>)].flat());
  let count = 0;
  for (const key in now) {
    const value = (now as Values)[key];
    if (value === undefined || (before as Values)[key] !== value) return false;
    count++;
  }
  for (const _ in before) count--;
  return count === 0;
}
