/** The sets and maps that decoded columns hold. Rows share them, so the methods that would change them throw. */

/**
 * An own property of every map with entries. A spread and `Object.assign` copy it, and none of the entries, so it lets the
 * encoder refuse their result. The symbol is registered, because a program can load this module twice.
 */
const MAP_MARK: unique symbol = Symbol.for("ovnha.map");

/** The same mark for `Object.entries`, which skips symbols. Only an edit's maps have it, because `assert.deepEqual` sees it too. */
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
    (this as { [MAP_MARK]?: true })[MAP_MARK] = true;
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
});
defineMethods(ValueMap.prototype, {
  put: Map.prototype.set,
  drop: Map.prototype.delete,
  set: refuseMapChange,
  delete: refuseMapChange,
  clear: refuseMapChange,
  // Hides the marks from `console.log`.
  [Symbol.for("nodejs.util.inspect.custom")](this: Map<unknown, unknown>): Map<unknown, unknown> {
    return new Map(this);
  },
});

// Their `constructor` is then `Set` and `Map`: test frameworks and `util.inspect` treat them as what they are.
Reflect.deleteProperty(ValueSet.prototype, "constructor");
Reflect.deleteProperty(ValueMap.prototype, "constructor");
Reflect.deleteProperty(RowKeyedMap.prototype, "constructor");

/** The empty set and the empty map that all empty columns share. A spread of the map loses nothing, so it has no mark. */
export const EMPTY_SET: ReadonlySet<never> = Object.freeze(new ValueSet<never>());
export const EMPTY_MAP: ReadonlyMap<never, never> = Object.freeze(Reflect.construct(Map<never, never>, [], ValueMap));

/** Returns a new set with these elements. The constructor cannot take them, because it would call `add`. */
export function valueSetOf<Element>(elements: Iterable<Element>): ValueSet<Element> {
  const set = new ValueSet<Element>();
  for (const element of elements) set.put(element);
  return set;
}

/** Returns a new map with these entries. The constructor cannot take them, because it would call `set`. */
export function valueMapOf<Key, Element>(entries: ReadonlyMap<Key, Element>): ValueMap<Key, Element> {
  const map = new ValueMap<Key, Element>();
  for (const key of entries.keys()) map.put(key, entries.get(key) as Element);
  return map;
}

/** Returns a column's value for the function of an edit: a map with entries is copied, and gets {@link MAP_MARK_KEY}. */
export function markedForEdit(value: unknown): unknown {
  return value instanceof Map && value.size > 0 ? Object.assign(valueMapOf(value), { [MAP_MARK_KEY]: true }) : value;
}

/** Returns whether an object was made from a row's map by a spread, a rest pattern or `Object.assign`. */
export function isSpreadMap(value: object): boolean {
  return MAP_MARK in value && !(value instanceof Map);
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
