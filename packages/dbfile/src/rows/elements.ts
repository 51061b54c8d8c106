/** A set or a map of a file, to which a difference is applied in the time of its own elements. */
import type { ColumnCodec, Json } from "@ovnha/client/core";
import { DbFileError } from "../error.ts";
import { elementsOf, isLong, mayRepeat, pairsOf, repeated, slicesOf } from "./long-values.ts";
import { type Atom, ShardedMap } from "./sharded-map.ts";

/** What a difference does to a value. A changed pair of a map is in both lists. */
export type ElementChanges = {
  readonly removed: readonly (readonly [key: Atom, element: Json])[];
  readonly added: readonly (readonly [key: Atom, element: Json])[];
};

export class Elements {
  readonly kind: "set" | "map";
  readonly #codec: ColumnCodec;
  /** In the order in which they came. A removed element leaves a hole. */
  readonly #list: (Json | undefined)[] = [];
  readonly #places = new ShardedMap<number, Atom>();
  #size = 0;

  private constructor(codec: ColumnCodec) {
    this.kind = kindOf(codec);
    this.#codec = codec;
  }

  /**
   * Reads the JSON of a value, or the default if it is undefined. Yields between slices.
   *
   * @throws OvsdbError or DbFileError if the value is not of the column's type.
   */
  static *of(codec: ColumnCodec, json: Json | undefined): Generator<undefined, Elements> {
    const value = elementsOf(kindOf(codec), json ?? codec.encode(codec.defaultValue));
    const elements = new Elements(codec);
    for (const slice of slicesOf(codec, value)) {
      for (const [key, , element] of pairsOf(slice)) {
        if (!elements.#places.has(key)) elements.#add(key, element);
        else if (!mayRepeat(codec)) throw repeated(codec);
      }
      yield undefined;
    }
    return elements;
  }

  /**
   * Returns what a difference would change (ovsdb(5)): an element that is there already is removed, and so is a pair with the same
   * value. Yields between slices.
   *
   * @throws OvsdbError or DbFileError if the difference is not of the column's type, or leaves too few or too many elements.
   */
  *changesOf(diff: Json): Generator<undefined, ElementChanges> {
    const codec = this.#codec;
    const [removed, added]: [[Atom, Json][], [Atom, Json][]] = [[], []];
    const value = elementsOf(this.kind, diff);
    const seen = new ShardedMap<true, Atom>();
    for (const slice of slicesOf(codec, value)) {
      // Only the encoder checks ranges and lengths.
      codec.encode(slice.value);
      for (const [key, inner, element] of pairsOf(slice)) {
        if (seen.has(key)) throw repeated(codec);
        seen.set(key, true);
        const old = this.#list[this.#places.get(key) ?? -1];
        if (old !== undefined) removed.push([key, old]);
        if (old === undefined || (this.kind === "map" && this.#valueOf(key, old) !== inner)) added.push([key, element]);
      }
      if (value[1].length > slice.elements.length) yield undefined;
    }
    const { name, type } = codec.column;
    const size = this.#size - removed.length + added.length;
    if (size < type.min || size > type.max)
      throw new DbFileError(
        "BAD_TRANSACTION",
        `column ${name} has size ${size} after the change, but the schema allows ${type.min} to ${type.max} elements`,
      );
    return { removed, added };
  }

  apply({ removed, added }: ElementChanges): void {
    for (const [key] of removed) {
      this.#list[this.#places.get(key) as number] = undefined;
      this.#places.delete(key);
    }
    this.#size -= removed.length;
    for (const [key, element] of added) this.#add(key, element);
  }

  json(): Json {
    const elements = this.#list.filter((element) => element !== undefined);
    return elements.length === 1 && this.kind === "set" ? (elements[0] as Json) : [this.kind, elements];
  }

  #add(key: Atom, element: Json): void {
    this.#places.set(key, this.#list.push(element) - 1);
    this.#size++;
  }

  #valueOf(key: Atom, pair: Json): unknown {
    return (this.#codec.decode(["map", [pair]]) as ReadonlyMap<unknown, unknown>).get(key);
  }
}

function kindOf({ column }: ColumnCodec): "set" | "map" {
  return column.type.value === undefined ? "set" : "map";
}

/**
 * Applies the difference in a record to a value of any length (see `ColumnCodec.applyDiff`), and returns JSON. Yields between
 * slices.
 *
 * @throws OvsdbError or DbFileError if a value is not of the column's type, or the result has too many elements.
 */
export function* diffInSlices(codec: ColumnCodec, old: Json | undefined, diff: Json): Generator<undefined, Json> {
  if ((!isLong(old) && !isLong(diff)) || codec.column.type.max === 1) {
    // The codec refuses two elements as it refuses a million, with a shorter message.
    const short = isLong(diff) ? [diff[0], diff[1].slice(0, 2)] : diff;
    return codec.encode(codec.applyDiff(old === undefined ? codec.defaultValue : codec.decode(old), short));
  }
  const elements = yield* Elements.of(codec, old);
  elements.apply(yield* elements.changesOf(diff));
  return elements.json();
}
