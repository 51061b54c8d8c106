/**
 * A map of any size. One large `Map` stops the process for hundreds of milliseconds whenever it grows; many small ones do
 * not.
 */
import type { Value } from "@ovnha/client/core";

/** What a column can hold once. */
export type Atom = Exclude<Value, undefined | ReadonlySet<unknown> | ReadonlyMap<unknown, unknown>>;

const SHARDS = 256;
/** Most maps stay small, and one `Map` is far cheaper to create and to iterate. */
const UNSHARDED_MAX = 1 << 15;

export class ShardedMap<Item, Key extends Atom = string> {
  #shards: Map<Key, Item>[] = [new Map()];

  get(key: Key): Item | undefined {
    return this.#shardOf(key).get(key);
  }

  has(key: Key): boolean {
    return this.#shardOf(key).has(key);
  }

  set(key: Key, item: Item): void {
    const shard = this.#shardOf(key).set(key, item);
    if (this.#shards.length > 1 || shard.size <= UNSHARDED_MAX) return;
    this.#shards = Array.from({ length: SHARDS }, () => new Map());
    for (const [each, its] of shard) this.#shardOf(each).set(each, its);
  }

  delete(key: Key): boolean {
    return this.#shardOf(key).delete(key);
  }

  *entries(): Generator<readonly [Key, Item]> {
    for (const shard of this.#shards) yield* shard;
  }

  #shardOf(key: Key): Map<Key, Item> {
    return this.#shards[this.#shards.length === 1 ? 0 : shardOf(key)] as Map<Key, Item>;
  }
}

/** Characters of a string that choose its shard. */
const HASHED_CHARS = 36;

function shardOf(key: Atom): number {
  if (typeof key !== "string") return Number(key) & (SHARDS - 1);
  let hash = key.length;
  for (let at = Math.max(0, key.length - HASHED_CHARS); at < key.length; at++)
    hash = Math.imul(hash ^ key.charCodeAt(at), 0x9e3779b1);
  return (hash >>> 16) & (SHARDS - 1);
}
