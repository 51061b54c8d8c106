/**
 * Changes sets and maps by a difference, and remembers it. Indexes, views and comparisons ask for the difference between two
 * values of a column, so that one changed element of a large value costs them no more than one of a small value.
 */
import { EMPTY_MAP, EMPTY_SET, ValueSet, valueMapOf } from "./collections.ts";

/** The elements of a set, or the keys of a map, that it has lost and gained. A key whose value has changed is in both lists. */
export type Difference<Key> = { readonly removed: readonly Key[]; readonly added: readonly Key[] };

export type Collection<Key> = ReadonlySet<Key> | ReadonlyMap<Key, unknown>;

/** Below this size, visiting every element costs no more than remembering a difference. */
const LARGE_SIZE = 100;

/** Two values are neighbours if both have the same object here. Neither refers to the other, so old values can be freed. */
const leadingFrom = new WeakMap<object, Difference<unknown>>();
const leadingTo = new WeakMap<object, Difference<unknown>>();

/** Returns whether a value is a set or map that is worth handling by its differences. */
export function isLarge(value: unknown): value is Collection<unknown> {
  return (value instanceof Set || value instanceof Map) && value.size >= LARGE_SIZE;
}

/** Returns a set or map as it is, and a single or optional value as a set. */
export function asCollection<Key>(value: unknown): Collection<Key> {
  if (value instanceof Set || value instanceof Map) return value;
  return value === undefined ? EMPTY_SET : new Set([value as Key]);
}

/** Returns the difference if `after` was made from `before` by this module. Such a difference is never empty. */
export function knownDifference<Key>(before: Collection<Key>, after: Collection<Key>): Difference<Key> | undefined {
  const difference = leadingTo.get(after);
  return difference === leadingFrom.get(before) ? (difference as Difference<Key> | undefined) : undefined;
}

/** Returns the difference between any two sets or any two maps. Unless it is known, that visits every element. */
export function differenceOf<Key>(before: Collection<Key>, after: Collection<Key>): Difference<Key> {
  return knownDifference(before, after) ?? { removed: missingIn(after, before), added: missingIn(before, after) };
}

function missingIn<Key>(collection: Collection<Key>, wanted: Collection<Key>): Key[] {
  const missing: Key[] = [];
  if (wanted instanceof Map && collection instanceof Map) {
    for (const [key, value] of wanted) if (collection.get(key) !== value) missing.push(key);
  } else for (const key of wanted.keys()) if (!collection.has(key)) missing.push(key);
  return missing;
}

/** Returns a set with the elements that are in exactly one of the two, which is how OVSDB changes a set. */
export function toggleElements<Element>(
  old: ReadonlySet<Element>,
  toggled: ReadonlySet<Element>,
): ReadonlySet<Element> {
  if (toggled.size === 0) return old;
  // V8 copies the hash table as one block here, which is over ten times faster than adding each element to a new set.
  const result: ReadonlySet<Element> = Object.setPrototypeOf(old.symmetricDifference(toggled), ValueSet.prototype);
  if (result.size === 0) return EMPTY_SET;
  if (isLarge(old)) {
    const { removed = [], added = [] } = Object.groupBy(toggled, (element) => (old.has(element) ? "removed" : "added"));
    remember(old, result, { removed, added });
  }
  return result;
}

/** Returns a map without the given pairs that it had, and with the other ones, which is how OVSDB changes a map. */
export function togglePairs<Key, Element>(
  old: ReadonlyMap<Key, Element>,
  toggled: ReadonlyMap<Key, Element>,
): ReadonlyMap<Key, Element> {
  if (toggled.size === 0) return old;
  // JavaScript has no way to copy a map as one block.
  const result = valueMapOf(old);
  for (const [key, value] of toggled) {
    // Values are never undefined, so one lookup is enough.
    if (old.get(key) === value) result.drop(key);
    else result.put(key, value);
  }
  if (result.size === 0) return EMPTY_MAP;
  if (isLarge(old)) {
    const keys = [...toggled.keys()];
    remember(old, result, {
      removed: keys.filter((key) => old.has(key)),
      added: keys.filter((key) => result.has(key)),
    });
  }
  return result;
}

function remember(before: object, after: object, difference: Difference<unknown>): void {
  leadingFrom.set(before, difference);
  leadingTo.set(after, difference);
}
