/**
 * The types of a row's maps and sets. TypeScript assumes that a spread copies the methods of an interface, and so takes
 * `{ ...map }` for a `ReadonlyMap`. It knows that a spread omits the methods of a class. These classes exist only as types.
 */

/** A map column of a row. It is interchangeable with `ReadonlyMap`. To change it, write `new Map(map).set(key, value)`. */
export interface ColumnMap<Key, Element> extends ReadonlyMap<Key, Element> {}
export declare class ColumnMap<Key, Element> {
  has(key: Key): boolean;
}

/** A set column of a row. It is interchangeable with `ReadonlySet`. To change it, write `[...set, element]`. */
export interface ColumnSet<Element> extends ReadonlySet<Element> {}
export declare class ColumnSet<Element> {
  has(value: Element): boolean;
}
