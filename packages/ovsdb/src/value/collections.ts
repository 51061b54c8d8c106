/** The sets and maps that decoded columns hold. Rows share them, so the methods that would change them throw. */
import { answerOtherProperties, readElement, readEntry } from "./collection-properties.ts";

/**
 * Every map with entries has this property. `{ ...row.vips, key: value }`, `Object.assign` and `Object.entries` copy a map's own
 * properties and none of its entries, so writing their result would erase the column. The encoder refuses it by this key.
 */
export const MAP_MARK_KEY = "(this is a Map; read it with get or for…of)";

/** A `Set` that `JSON.stringify` writes as an array instead of `{}`. */
export class ValueSet<Element> extends Set<Element> {
  /** `Set.prototype.add`, for the code that builds the set. */
  declare readonly put: (element: Element) => this;
  /** `Set.prototype.delete`, for the code that builds the set. */
  declare readonly drop: (element: Element) => boolean;

  toJSON(): Element[] {
    return [...this];
  }
}

/** A `Map` that `JSON.stringify` writes as an object with its entries instead of `{}`. */
export class ValueMap<Key, Element> extends Map<Key, Element> {
  /** `Map.prototype.set`, for the code that builds the map. */
  declare readonly put: (key: Key, element: Element) => this;
  /** `Map.prototype.delete`, for the code that builds the map. */
  declare readonly drop: (key: Key) => boolean;

  constructor() {
    super();
    (this as Record<string, unknown>)[MAP_MARK_KEY] = true;
  }

  toJSON(): unknown {
    return Object.fromEntries(this);
  }
}

/** A `Map` of a view whose keys are rows. `JSON.stringify` writes it as a list of pairs. */
export class RowKeyedMap<Key, Element> extends ValueMap<Key, Element> {
  override toJSON(): [Key, Element][] {
    return [...this];
  }
}

const refuseSetChange = refusal("set", "new Set(row.column).add(element)");
const refuseMapChange = refusal("map", "new Map(row.column).set(key, value)");

defineMethods(ValueSet.prototype, {
  put: Set.prototype.add,
  drop: Set.prototype.delete,
  add: refuseSetChange,
  delete: refuseSetChange,
  clear: refuseSetChange,
  // In a template string, a set looks like an array, and not like `[object Set]`.
  toString(this: Set<unknown>): string {
    return [...this].join();
  },
  // Otherwise Deno prints the chain of prototypes.
  [Symbol.for("nodejs.util.inspect.custom")](this: Set<unknown>): Set<unknown> {
    return new Set(this);
  },
});
defineMethods(ValueMap.prototype, {
  put: Map.prototype.set,
  drop: Map.prototype.delete,
  set: refuseMapChange,
  getOrInsert: refuseMapChange,
  getOrInsertComputed: refuseMapChange,
  delete: refuseMapChange,
  clear: refuseMapChange,
  // Lets the constructor assign the mark.
  [MAP_MARK_KEY]: undefined,
  toString(this: Map<unknown, unknown>): string {
    return Array.from(this, ([key, value]) => `${key}=${value}`).join();
  },
  // Hides the mark from `console.log`.
  [Symbol.for("nodejs.util.inspect.custom")](this: Map<unknown, unknown>): Map<unknown, unknown> {
    return new Map(this);
  },
});

// Their `constructor` is then `Set` and `Map`: test frameworks and `util.inspect` treat them as what they are.
Reflect.deleteProperty(ValueSet.prototype, "constructor");
Reflect.deleteProperty(ValueMap.prototype, "constructor");
Reflect.deleteProperty(RowKeyedMap.prototype, "constructor");

answerOtherProperties<ReadonlySet<unknown>>(ValueSet.prototype, readElement, refuseSetChange);
answerOtherProperties<ReadonlyMap<unknown, unknown>>(ValueMap.prototype, readEntry, refuseMapChange);

/** The empty set and the empty map that all empty columns share. */
export const EMPTY_SET: ReadonlySet<never> = Object.freeze(new ValueSet<never>());
export const EMPTY_MAP: ReadonlyMap<never, never> = Object.freeze(unmarked(new ValueMap<never, never>()));

/** Returns a new set with these elements. The constructor cannot take them, because it would call `add`. */
export function valueSetOf<Element>(elements: Iterable<Element>): ValueSet<Element> {
  const set = new ValueSet<Element>();
  for (const element of elements) set.put(element);
  return set;
}

/** Returns a new map with these entries. The constructor cannot take them, because it would call `set`. */
export function valueMapOf<Key, Element>(entries: ReadonlyMap<Key, Element>): ValueMap<Key, Element> {
  const map = new ValueMap<Key, Element>();
  entries.forEach((element, key) => void map.put(key, element));
  return map;
}

/** Returns whether the elements, or the keys and values, are strings. Uuids are strings, but the rows in a view are not. */
export function holdsStrings(collection: ReadonlySet<unknown> | ReadonlyMap<unknown, unknown>): boolean {
  const [first] = collection.entries();
  return first === undefined || first.every((part) => typeof part === "string");
}

/** A copy of an empty map loses nothing. */
function unmarked<Given extends object>(map: Given): Given {
  Reflect.deleteProperty(map, MAP_MARK_KEY);
  return map;
}

function refusal(kind: string, copy: string): () => never {
  return () => {
    throw new TypeError(`the ${kind} of a row is shared and must not be changed; write a copy, as in ${copy}`);
  };
}

function defineMethods(prototype: object, methods: Readonly<Record<PropertyKey, unknown>>): void {
  for (const name of Reflect.ownKeys(methods))
    Object.defineProperty(prototype, name, { value: methods[name], writable: true, configurable: true });
}
