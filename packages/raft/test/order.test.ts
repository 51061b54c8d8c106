/** Servers are kept in the order in which ovsdb-server's hash table has them (lib/hmap.c). */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { makePeer, type Peer } from "../src/node/node.ts";
import { insertServer } from "../src/node/order.ts";

/** The table as C has it: a list for each bucket, and twice as many buckets or more when it is too full. */
class Table {
  #buckets: string[][] = [[]];
  #count = 0;

  insert(sid: string): void {
    this.#add(sid);
    this.#count++;
    if (Math.floor(this.#count / 2) <= this.#buckets.length - 1) return;
    let mask = Math.floor(this.#count / 2);
    for (const shift of [1, 2, 4, 8, 16]) mask |= mask >> shift;
    mask |= (mask & 1) << 1;
    const old = this.order();
    this.#buckets = Array.from({ length: mask + 1 }, () => []);
    for (const each of old) this.#add(each);
  }

  #add(sid: string): void {
    this.#buckets[Number(`0x${sid.slice(0, 8)}`) % this.#buckets.length]!.unshift(sid);
  }

  order(): string[] {
    return this.#buckets.flat();
  }
}

test("any ids, in the order in which they are added", async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(fc.uuid(), { maxLength: 20 }), (sids) => {
      const table = new Table();
      const servers: Peer[] = [];
      for (const sid of sids) {
        table.insert(sid);
        insertServer(servers, makePeer(sid, "", ""));
      }
      expect(servers.map(({ sid }) => sid)).toEqual(table.order());
    }),
  );
});
