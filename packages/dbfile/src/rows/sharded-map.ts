/**
 * A map of any size. One large `Map` stops the process for hundreds of milliseconds whenever it grows; many small ones do
 * not.
 */
import type { Value } from "@ovnha/client/core";

/** What a column can hold once. */
export type Atom = Exclude<Value, undefined | ReadonlySet<unknown> | ReadonlyMap<unknown, unknown>>;

const SHARDS = 256;

export class ShardedMap<Item, Key extends Atom = string> {
  readonly #shards: (Map<Key, Item> | undefined)[] = new Array(SHARDS).fill(undefined);

  get(key: Key): Item | undefined {
    return this.#shards[shardOf(key)]?.get(key);
  }

  has(key: Key): boolean {
    return this.#shards[shardOf(key)]?.has(key) === true;
  }

  set(key: Key, item: Item): void {
    const at = shardOf(key);
    let shard = this.#shards[at];
    if (shard === undefined) {
      shard = new Map();
      this.#shards[at] = shard;
    }
    shard.set(key, item);
  }

  delete(key: Key): boolean {
    return this.#shards[shardOf(key)]?.delete(key) === true;
  }

  *entries(): Generator<readonly [Key, Item]> {
    for (const shard of this.#shards) if (shard !== undefined) yield* shard;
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
