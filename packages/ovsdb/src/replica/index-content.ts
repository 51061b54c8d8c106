/** What an index holds: which rows have which key. Two of these exist while a snapshot is being built. */

import type { Row } from "../value/row-codec.ts";
import { isAbsent, type KeyReader } from "./index-definition.ts";
import { compareParts, compareWhole, hashKey, isCompound, type Key, type KeyPart } from "./key.ts";
import { SortedKeys } from "./sorted-keys.ts";
import type { RowRef } from "./table-rows.ts";

/** One row is stored bare, a few in an array, many in a set: an index of 200,000 distinct keys has no 200,000 arrays. */
type Bucket = RowRef | RowRef[] | Set<RowRef>;
/** Adding to an array is much cheaper than adding to a set, and most buckets never lose a row. */
const ARRAY_ROWS_MAX = 1024;
/** A longer array becomes a set when it first loses a row, so that it is searched only once. */
const SEARCHED_ROWS_MAX = 16;

/**
 * Rows are held by reference and read from the table, so a row whose key did not change costs an index nothing when it is
 * replaced.
 */
export class IndexContent {
  readonly #reader: KeyReader;
  readonly #buckets = new Map<KeyPart, Bucket>();
  /** Every key as a list of parts; undefined for an index without order. */
  readonly sorted: SortedKeys<readonly KeyPart[]> | undefined;

  constructor(reader: KeyReader) {
    this.#reader = reader;
    this.sorted = reader.options.ordered === true ? new SortedKeys(compareWhole, compareParts) : undefined;
  }

  /** Count of distinct keys. */
  get size(): number {
    return this.#buckets.size;
  }

  add(row: Row, ref: RowRef): void {
    const { keyOf, keysOf } = this.#reader;
    if (keysOf === undefined) this.#add(keyOf(row), ref);
    else for (const key of keysOf(row)) this.#add(key, ref);
  }

  delete(row: Row, ref: RowRef): void {
    const { keyOf, keysOf } = this.#reader;
    if (keysOf === undefined) this.#delete(keyOf(row), ref);
    else for (const key of keysOf(row)) this.#delete(key, ref);
  }

  replace(before: Row, after: Row, ref: RowRef): void {
    if (this.#reader.sameKeys(before, after)) return;
    const changed = this.#reader.changedKeys?.(before, after);
    if (changed === undefined) {
      this.delete(before, ref);
      this.add(after, ref);
    } else {
      for (const key of changed.removed) this.#delete(key, ref);
      for (const key of changed.added) this.#add(key, ref);
    }
  }

  has(key: Key): boolean {
    return this.#buckets.has(hashKey(key));
  }

  /** The number of rows that have the key. */
  count(key: Key): number {
    const bucket = this.#buckets.get(hashKey(key));
    if (typeof bucket !== "object") return bucket === undefined ? 0 : 1;
    return Array.isArray(bucket) ? bucket.length : (bucket as Set<RowRef>).size;
  }

  /** One row that has the key. */
  first(key: Key): RowRef | undefined {
    const bucket = this.#buckets.get(hashKey(key));
    if (typeof bucket !== "object") return bucket;
    for (const ref of bucket) return ref;
    return undefined;
  }

  /** All rows that have the key. */
  all(key: Key): Iterable<RowRef> {
    const bucket = this.#buckets.get(hashKey(key));
    if (bucket === undefined) return [];
    return typeof bucket !== "object" ? [bucket] : bucket;
  }

  #add(key: Key, ref: RowRef): void {
    if (this.#reader.options.sparse === true && isAbsent(key)) return;
    const hash = hashKey(key);
    const bucket = this.#buckets.get(hash);
    if (bucket === undefined) {
      this.#buckets.set(hash, ref);
      this.sorted?.add(isCompound(key) ? key : [key]);
    } else if (typeof bucket !== "object") this.#buckets.set(hash, [bucket, ref]);
    else if (!Array.isArray(bucket)) (bucket as Set<RowRef>).add(ref);
    else if (bucket.length < ARRAY_ROWS_MAX) bucket.push(ref);
    else this.#buckets.set(hash, new Set(bucket).add(ref));
  }

  #delete(key: Key, ref: RowRef): void {
    const hash = hashKey(key);
    let bucket = this.#buckets.get(hash);
    if (bucket === undefined) return;
    if (Array.isArray(bucket) && bucket.length > SEARCHED_ROWS_MAX) {
      bucket = new Set(bucket);
      this.#buckets.set(hash, bucket);
    }
    if (Array.isArray(bucket)) {
      const index = bucket.indexOf(ref);
      if (index >= 0) bucket.splice(index, 1);
      if (bucket.length === 1) this.#buckets.set(hash, bucket[0] as RowRef);
      return;
    }
    if (typeof bucket === "object") {
      (bucket as Set<RowRef>).delete(ref);
      if ((bucket as Set<RowRef>).size > 0) return;
    } else if (bucket !== ref) return;
    this.#buckets.delete(hash);
    this.sorted?.delete(isCompound(key) ? key : [key]);
  }
}
