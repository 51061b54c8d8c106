/** A replica whose snapshots stay packed, against the twin that decodes every row at once. A program cannot tell them apart. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import type { Batch } from "../../src/replica/batch.ts";
import type { IndexDefinition } from "../../src/replica/index-definition.ts";
import { Replica, type ReplicaOptions } from "../../src/replica/replica.ts";
import { hashOfText, UuidHashes } from "../../src/replica/uuid-hashes.ts";
import type { TableSchema } from "../../src/schema/schema.ts";
import { RowSlab } from "../../src/value/packed-row.ts";
import { type Row, RowCodec } from "../../src/value/row-codec.ts";
import { ByteCursor } from "../../src/wire/byte-cursor.ts";
import { standardDecoding } from "../../src/wire/byte-source.ts";
import type { JsonObject } from "../../src/wire/json.ts";
import { SPARE_BYTES } from "../../src/wire/slab.ts";
import { SlabStore } from "../../src/wire/slab-store.ts";
import { column } from "../support/arbitrary.ts";
import { bytesOf } from "../support/frames.ts";

const schema: TableSchema = {
  name: "T",
  columns: new Map([
    ["name", column({ key: { type: "string" }, min: 1, max: 1 }, "name")],
    ["tags", column({ key: { type: "integer" }, min: 0, max: Number.POSITIVE_INFINITY }, "tags")],
  ]),
  maxRows: Number.POSITIVE_INFINITY,
  isRoot: true,
  indexes: [],
};
const columns = ["name", "tags"];
const INDEXES: readonly IndexDefinition[] = [
  { column: "name" },
  { each: "tags" },
  { columns: ["name", "_uuid"] },
  { key: (row) => (row["tags"] as Set<number>).size },
];
const { ascii } = standardDecoding();

const uuidOf = (index: number): string => `00000000-0000-4000-8000-${String(index).padStart(12, "0")}`;

function newReplica(indexes: readonly IndexDefinition[] = [], options: ReplicaOptions = {}): Replica {
  return new Replica(
    [{ name: "T", schema, columns, indexes, codec: new RowCodec(schema, columns, () => "auto") }],
    options,
  );
}

type Sent = readonly [uuid: string, columns: JsonObject, mayPack: boolean];

/** Loads a snapshot, and returns how many rows were packed. */
function load(replica: Replica, rows: readonly Sent[]): number {
  const feed = replica.beginSnapshot(2);
  const read = feed.readerOf("T");
  let packed = 0;
  for (const [uuid, initial, mayPack] of rows) {
    const bytes = bytesOf(`"${uuid}":${JSON.stringify({ initial })}    `);
    if (mayPack && read?.(new ByteCursor(bytes, 0, bytes.length, ascii))) packed++;
    else feed.add("T", uuid, { initial });
  }
  feed.commit();
  return packed;
}

/** Returns the first two uuids that have the same hash. */
function collision(): string[] {
  const seen = new Map<number, string>();
  for (let index = 0; ; index++) {
    const uuid = `${(Math.imul(index, 0x2545f491) >>> 0).toString(16).padStart(8, "0")}${uuidOf(index).slice(8)}`;
    const other = seen.get(hashOfText(uuid));
    if (other !== undefined) return [other, uuid];
    seen.set(hashOfText(uuid), uuid);
  }
}

const UUIDS = [...collision(), uuidOf(1), uuidOf(2), uuidOf(3), "short"];
const uuid = fc.constantFrom(...UUIDS);
const cells = fc.record(
  { name: fc.constantFrom("", "a", "ü"), tags: fc.subarray([1, 2]).map((tags) => ["set", tags]) },
  { requiredKeys: [], noNullPrototype: true },
) as fc.Arbitrary<JsonObject>;
const sent = fc.tuple(uuid, cells, fc.constantFrom(true, true, true, false));
const step = fc.oneof(
  fc.record({ snapshot: fc.uniqueArray(sent, { selector: ([id]) => id }) }),
  fc.record({ write: uuid, cells }),
  fc.record({ remove: uuid }),
  fc.record({ read: uuid }),
  fc.record({ index: fc.constantFrom(...INDEXES) }),
  fc.record({ listen: fc.constant(true) }),
);
type Step = typeof step extends fc.Arbitrary<infer S> ? S : never;

const byUuid = (rows: Iterable<Row>): Row[] => [...rows].sort((one, other) => (one._uuid < other._uuid ? -1 : 1));

/** Returns what a program sees. Each row has the number of its object, so equal results also have the same identities. */
function play(steps: readonly Step[], packs: boolean): unknown[] {
  const replica = newReplica(INDEXES.slice(0, 1));
  const table = replica.table("T");
  const seen: (() => Iterable<Row>)[] = [];
  const note = (rows: readonly (Row | undefined)[]): void => void seen.push(() => rows.flatMap((row) => row ?? []));
  // Batches are read only in the end, when the table has changed.
  const keep = ({ tables: { T } }: Batch): void => {
    seen.push(() => T?.inserted ?? []);
    seen.push(() => T?.deleted ?? []);
    seen.push(() => T?.updated.map(({ row }) => row) ?? []);
  };
  const sizes: number[] = [];
  for (const one of steps) {
    if ("snapshot" in one)
      load(
        replica,
        one.snapshot.map(([id, row, mayPack]) => [id, row, packs && mayPack]),
      );
    else if ("listen" in one) replica.onBatch(keep);
    else if ("index" in one) {
      const index = table.index(one.index as { column: string });
      for (const key of ["", "a", 1, ["a", uuidOf(1)]]) note(index.get(key as never));
    } else {
      const id = "read" in one ? one.read : "write" in one ? one.write : one.remove;
      const row = id === "short" ? table.find((each) => each._uuid === id) : table.get(id);
      note([row]);
      if ("write" in one) replica.applyUpdate(2, { T: { [id]: { [row ? "modify" : "insert"]: one.cells } } });
      if ("remove" in one && row) replica.applyUpdate(2, { T: { [id]: { delete: null } } });
    }
    sizes.push(table.size, table.version);
  }
  note(table.rows());
  const objects = new Map<Row, number>();
  const numbered = (row: Row): unknown => [objects.get(row) ?? objects.set(row, objects.size).size - 1, row];
  return [sizes, ...seen.map((rows) => byUuid(rows()).map(numbered))];
}

describe("packed rows", () => {
  it("look the same as decoded ones, through snapshots, updates, indexes and batches", async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 16, size: "max" }), (steps) => {
        expect(play(steps, true)).toEqual(play(steps, false));
      }),
      { numRuns: sampleSize(400) },
    );
  });

  it.each([
    [true, true],
    [true, false],
    [false, true],
  ])("are refused if a snapshot has them twice (packed: %s, %s)", (first, second) => {
    const [one = "", other = ""] = UUIDS;
    for (const before of [[], [[other, {}, true]], [[other, {}, false]]] as Sent[][])
      expect(() => load(newReplica(), [...before, [one, {}, first], [one, {}, second]])).toThrow(
        expect.objectContaining({ kind: "row-twice" }),
      );
  });

  it("fill many slabs, and are unpacked only when they are read, also after a resync", async () => {
    const rows = Array.from(
      { length: 3_000 },
      (_none, at): Sent => [uuidOf(at), { name: `${at}`.repeat(at % 200) }, true],
    );
    const replica = newReplica(INDEXES.slice(0, 3));
    using unpack = vi.spyOn(RowSlab.prototype, "unpack");
    expect([load(replica, rows), load(replica, rows.slice(1_000))]).toEqual([3_000, 2_000]);
    await using changes = replica.table("T").changes();
    expect((await changes.next()).value?.row).toBe(replica.table("T").get(uuidOf(1_000)));
    expect(unpack).toHaveBeenCalledTimes(1);
    const names = replica
      .table("T")
      .rows()
      .map((row) => row["name"]);
    expect(names).toEqual(rows.slice(1_000).map(([, { name }]) => name));
  });

  it("return the memory of a slab with its last row, and stay intact when they are read in any order", () => {
    const rows = Array.from({ length: 2_000 }, (_none, at): Sent => [uuidOf(at), { name: `${at} `.repeat(200) }, true]);
    const [looped, scattered] = [newReplica(), newReplica()];
    load(scattered, rows);
    using store = vi.spyOn(SlabStore.prototype, "store");
    load(looped, rows);
    const heldBytes = () => store.mock.results.map(({ value }) => value.buffer.byteLength);
    expect(heldBytes().filter((bytes) => bytes > 0).length).toBeGreaterThan(6);
    looped.table("T").rows();
    expect(heldBytes().filter((bytes) => bytes > 0)).toEqual([]);
    for (let step = 0; step < rows.length; step++) {
      const [id, { name }] = rows[(step * 331) % rows.length] as Sent;
      expect(scattered.table("T").get(id)?.["name"]).toBe(name);
    }
  });

  it("are stored also if the last number of a slab lies beyond its size", () => {
    // The first two rows fill half of the first slab, and the third is as large as a packed row can be.
    const cells = [8_146, 8_146, 16_329, 1].map((length) => ({ name: "x".repeat(length) }));
    const rows = cells.map((row, at): Sent => [uuidOf(at), at === 2 ? { ...row, tags: 7 } : row, true]);
    const replica = newReplica();
    using store = vi.spyOn(SlabStore.prototype, "store");
    expect(load(replica, rows)).toBe(4);
    expect(store.mock.calls.map(([bytes, end]) => end > bytes.length - SPARE_BYTES)).toEqual([true]);
    expect(replica.table("T").get(uuidOf(2))?.["tags"]).toContain(7);
  });

  it("stay in the batch of their snapshot when the table changes", () => {
    const replica = newReplica();
    const batches: Batch[] = [];
    replica.onBatch((batch) => batches.push(batch));
    load(replica, [[uuidOf(1), { name: "first" }, true]]);
    replica.applyUpdate(2, { T: { [uuidOf(1)]: { delete: null } } });
    expect(batches[0]?.tables["T"]?.inserted).toMatchObject([{ name: "first" }]);
  });

  it("are visited once by a loop during which the table changes", () => {
    const replica = newReplica();
    load(
      replica,
      [1, 2, 3].map((at) => [uuidOf(at), { name: `old${at}` }, true]),
    );
    const names = Array.from(replica.table("T"), ({ _uuid, name }) => {
      const renamed = { modify: { name: "new" } };
      const changes = {
        [_uuid]: renamed,
        [uuidOf(2)]: { delete: null },
        [uuidOf(3)]: renamed,
        [uuidOf(4)]: { insert: {} },
      };
      if (name === "old1") replica.applyUpdate(2, { T: changes });
      return name;
    });
    expect(names).toEqual(["old1", "new", ""]);
  });

  const named = (count: number): Sent[] =>
    Array.from({ length: count }, (_none, at) => [uuidOf(at), { name: `n${at}` }, true]);

  it("keep no slab of a resync in memory", () => {
    const replica = newReplica();
    load(replica, named(3));
    load(replica, named(4));
    using unpack = vi.spyOn(RowSlab.prototype, "unpack");
    expect(replica.table("T").rows()).toHaveLength(4);
    expect(new Set(unpack.mock.contexts).size).toBe(1);
  });

  it("stay packed if a condition, a listener or `until` does not need them", async () => {
    const replica = newReplica();
    const table = replica.table("T");
    table.on("update", () => {});
    table.on("delete", () => {});
    const first = table.until(() => true);
    using unpack = vi.spyOn(RowSlab.prototype, "unpack");
    load(replica, named(9));
    expect(await first).toBe(table.get(uuidOf(0)));
    expect(table.filter([["name", "==", "n5"]] as never)).toEqual([table.get(uuidOf(5))]);
    expect(table.find([["name", "==", "n7"]] as never)).toBe(table.get(uuidOf(7)));
    expect(unpack).toHaveBeenCalledTimes(3);
  });

  it("stay packed in the backlog of a stream", async () => {
    const replica = newReplica();
    await using changes = replica.table("T").changes();
    await using _batches = replica.batches();
    using unpack = vi.spyOn(RowSlab.prototype, "unpack");
    load(replica, named(9));
    await using deletes = replica.table("T").changes({ initial: false });
    load(replica, named(5));
    load(replica, named(1));
    expect(unpack).not.toHaveBeenCalled();
    expect((await changes.next()).value).toMatchObject({ kind: "initial", row: { name: "n0" } });
    expect((await deletes.next()).value).toMatchObject({ kind: "delete", row: { name: "n5" } });
  });

  it.each([false, true])("are unpacked in parts by a stream that leaves them out (closed: %s)", async (isClosed) => {
    using unpack = vi.spyOn(RowSlab.prototype, "unpack");
    const counts: number[] = [];
    const replica = newReplica([], { breathe: async () => void counts.push(unpack.mock.calls.length) });
    load(replica, named(600));
    await using changes = replica.table("T").changes({ where: (row) => row["name"] === "n599" });
    const next = changes.next();
    if (isClosed) replica.close();
    expect((await next).value?.uuid).toBe(uuidOf(599));
    expect(counts.slice(0, 1)).toEqual([256]);
  });

  it("leave the batch of an update a plain value, which `console.log` shows", () => {
    const replica = newReplica();
    load(replica, named(1));
    const { tables } = replica.applyUpdate(2, { T: { [uuidOf(0)]: { delete: null } } });
    expect(Object.getOwnPropertyDescriptor(tables["T"], "deleted")?.value).toMatchObject([{ name: "n0" }]);
  });

  it("get no number behind a long run of hashes, which every later search would walk", () => {
    const hashes = new UuidHashes();
    for (let hash = 1; hash <= 1_000; hash++) hashes.add(hash, hash);
    expect([hashes.add(2 ** 20 + 1, 0), hashes.add(1_500, 0), hashes.get(1_000)]).toEqual([false, false, 1_000]);
  });

  it("are the same on both sides of the limit of their size", () => {
    const names = Array.from({ length: 64 }, (_none, at) => "x".repeat(16 * 1024 - 96 + at));
    const rows = names.map((name, at): Sent => [uuidOf(at), { name, tags: ["set", [1, 2]] }, true]);
    const [packed, twin] = [newReplica(), newReplica()];
    expect(load(packed, rows)).toSatisfy((count: number) => count > 16 && count < rows.length);
    load(
      twin,
      rows.map(([id, row]) => [id, row, false]),
    );
    expect(byUuid(packed.table("T"))).toEqual(byUuid(twin.table("T")));
  });

  it("have only the first 255 columns; a row with a later one is decoded", () => {
    const names = Array.from({ length: 300 }, (_none, at) => `c${at}`);
    const typed = names.map((name) => [name, column({ key: { type: "integer" }, min: 1, max: 1 }, name)] as const);
    const wide = { ...schema, columns: new Map(typed) };
    const codec = new RowCodec(wide, names, () => "auto");
    const replica = new Replica([{ name: "T", schema: wide, columns: names, codec }]);
    expect(
      load(
        replica,
        names.map((name, at) => [uuidOf(at), { [name]: 7 }, true]),
      ),
    ).toBe(255);
    expect(names.filter((name, at) => replica.table("T").get(uuidOf(at))?.[name] !== 7)).toEqual([]);
  });

  it("are decoded instead when a server chooses uuids that would make searches long", () => {
    const rows: Sent[] = [];
    for (let at = 0; rows.length < 400; at++)
      if ((hashOfText(uuidOf(at)) & 1023) === 0) rows.push([uuidOf(at), {}, true]);
    const replica = newReplica();
    expect(load(replica, rows)).toBeLessThan(300);
    expect(rows.filter(([id]) => replica.table("T").get(id)?._uuid !== id)).toEqual([]);
  });
});
