/**
 * Marks the maps that the function of an edit reads, so that the encoder can refuse an object that was spread from one.
 *
 * `{ ...row.vips, key: value }`, `Object.assign` and `Object.entries` copy a map's own properties and none of its entries, so their
 * result has the mark. Deep comparisons see own properties too. Therefore only copies are marked, and only while the function runs.
 */
import { MAP_MARK_KEY, valueMapOf } from "../value/collections.ts";

export class MarkedMaps {
  readonly #copies = new Map<object, object>();
  #isMarking = true;

  /** Returns the marked copy of a map with entries, and any other value as it is. */
  mark(value: unknown): unknown {
    if (!this.#isMarking || !(value instanceof Map) || value.size === 0) return value;
    if (!this.#copies.has(value)) this.#copies.set(value, Object.assign(valueMapOf(value), { [MAP_MARK_KEY]: true }));
    return this.#copies.get(value);
  }

  /** Removes the marks, because the program may keep the maps. */
  unmark(): void {
    this.#isMarking = false;
    for (const copy of this.#copies.values()) Reflect.deleteProperty(copy, MAP_MARK_KEY);
  }
}
