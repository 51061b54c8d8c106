/** Updates whose rows are taken while they arrive, against the same bytes parsed in one piece. */
import { channel } from "node:diagnostics_channel";
import { Duplex } from "node:stream";
import { correctMessage, serveFaults } from "@ovnha/testkit/faulty-server";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { streamDialer } from "../../../src/connection/edge/stream.ts";
import { type FrameEvent, openDatabase } from "../../../src/index.ts";
import { MonitorHost } from "../../../src/replica/edge/monitor-host.ts";
import { RowSlab } from "../../../src/value/packed-row.ts";
import type { Row } from "../../../src/value/row-codec.ts";

const uuidOf = (index: number): string => `00000000-0000-4000-8000-${String(index).padStart(12, "0")}`;
const MONITOR = ["ovnha", 1, 1];
const SPLIT = 100;
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

function update(rows: object, monitor: unknown = MONITOR): string {
  return JSON.stringify({ ...correctMessage("update3"), params: [monitor, uuidOf(999), { T: rows }] });
}

/** A replica of the table T, which has the row 1. `send` gives the client bytes of the server. */
async function follow(splitBytes: number, memoryMax?: number) {
  const end = (other: () => Duplex): Duplex =>
    new Duplex({ read() {}, write: (chunk, _encoding, done) => done(void other().push(chunk)) });
  const client: Duplex = end(() => server);
  const server: Duplex = end(() => client);
  serveFaults(server, []);
  const transport = streamDialer(async () => client, { splitBytes, memoryMax, sliceMs: Number.POSITIVE_INFINITY });
  const db = await openDatabase("Lab", { remote: "unix:lab", transport });
  const replica = await db.replicate({ T: true });
  const send = async (text: string): Promise<void> => {
    server.write(text);
    await turn();
  };
  return { table: replica.table("T"), replica, send, [Symbol.asyncDispose]: () => db.close() };
}

const cells = fc.record(
  {
    name: fc.constantFrom("", "a", 'b"', "ü"),
    n: fc.constantFrom(0, 7, 7, -1, 2 ** 60),
    tags: fc.constantFrom("x", ["set", ["x", "z"]]),
    ids: fc.constant(["map", [["k", "w"]]]),
    friend: fc.constantFrom(["set", []], ["uuid", uuidOf(2)]),
  },
  { requiredKeys: [], noNullPrototype: true },
);
/** The last two contradict the replica or the schema. */
const action = fc.oneof(
  { arbitrary: fc.constant("write"), weight: 40 },
  { arbitrary: fc.constant("delete"), weight: 8 },
  { arbitrary: fc.constantFrom("wrong kind", "wrong type"), weight: 1 },
);
const rowChanges = fc.uniqueArray(fc.record({ row: fc.integer({ min: 1, max: 8 }), action, cells }), {
  selector: ({ row }) => row,
  minLength: 2,
});
type RowChanges = typeof rowChanges extends fc.Arbitrary<infer T> ? T : never;

/** Returns what a program sees. */
async function play(updates: readonly RowChanges[], splitBytes: number, cut: number): Promise<unknown[]> {
  await using client = await follow(splitBytes);
  const { table, replica, send } = client;
  const seen: unknown[] = [];
  table.on("change", (row, { kind, old }) => seen.push([replica.version, kind, row, old]));
  for (const changes of updates) {
    const rows = changes.map(({ row, action, cells }) => {
      const isKnown = table.has(uuidOf(row) as never);
      if (action === "delete" && isKnown) return [uuidOf(row), { delete: null }];
      const kind = isKnown !== (action === "wrong kind") ? "modify" : "insert";
      return [uuidOf(row), { [kind]: action === "wrong type" ? { ...cells, n: "many" } : cells }];
    });
    const text = update(Object.fromEntries(rows));
    const before = table.rows();
    await send(text.slice(0, cut % text.length));
    expect(table.rows()).toEqual(before);
    await send(text.slice(cut % text.length));
    seen.push(table.rows(), replica.freshness === "live" || String(replica.freshness.ended));
  }
  return seen;
}

test("a program sees the same changes and errors, and no row before its update is complete", async () => {
  using modify = vi.spyOn(RowSlab.prototype, "modify");
  await fc.assert(
    fc.property(fc.array(rowChanges, { maxLength: 5 }), fc.nat(1_000), async (updates, cut) => {
      expect(await play(updates, 3 * SPLIT, cut)).toEqual(await play(updates, 2 ** 20, cut));
    }),
    { numRuns: sampleSize(100) },
  );
  expect(modify).toHaveBeenCalled();
});

const INSERTS = Object.fromEntries([2, 3, 4].map((row) => [uuidOf(row), { insert: { n: row } }]));

test("rows of a message that the session ignores do not join the next update", async () => {
  await using client = await follow(SPLIT);
  using taken = vi.spyOn(MonitorHost.prototype, "onUpdateRow");
  await client.send(update(INSERTS, ["ovnha", 1, 0]));
  expect(taken).not.toHaveBeenCalled();
  await client.send(`${update(INSERTS).slice(0, -1)},"method":"other"}`);
  expect(taken).toHaveBeenCalled();
  await client.send(update({}));
  expect(client.table.size).toBe(1);
});

test("a row that an update has twice is not applied", async () => {
  await using client = await follow(SPLIT);
  const inserted: Row[] = [];
  client.table.on("insert", (row) => inserted.push(row as Row));
  await client.send(update(INSERTS).replace(uuidOf(4), uuidOf(3)));
  expect(inserted).toEqual([]);
});

test("a column that a row has twice changes nothing if its last value is the old one", async () => {
  await using client = await follow(SPLIT);
  await client.send(update(INSERTS));
  const changed: unknown[] = [];
  client.table.on("update", (row) => changed.push(row));
  const rows = Object.fromEntries([2, 3, 4].map((row) => [uuidOf(row), { modify: { twice: 9, n: row } }]));
  await client.send(update(rows).replaceAll("twice", "n"));
  expect(changed).toEqual([]);
});

test.each([
  ["from their bytes", "a"],
  ["by the general parser", "ü"],
])("rows that are read %s count against memoryMax with more than their text", async (_how, name) => {
  const text = update(
    Object.fromEntries(Array.from({ length: 1_000 }, (_none, at) => [uuidOf(at + 2), { insert: { name } }])),
  );
  for (const [factor, size] of [
    [2, 1],
    [5, 1_001],
  ] as const) {
    await using client = await follow(10 * SPLIT, factor * text.length);
    await client.send(text);
    expect(client.table.size).toBe(size);
  }
});

test("a subscriber of frames gets a large update with its rows", async () => {
  await using client = await follow(SPLIT);
  const frames: string[] = [];
  const listen = (event: unknown): void => void frames.push(JSON.stringify((event as FrameEvent).message));
  channel("ovnha:ovsdb:frame").subscribe(listen);
  await client.send(update(INSERTS)).finally(() => channel("ovnha:ovsdb:frame").unsubscribe(listen));
  expect(frames.join()).toContain(JSON.stringify(INSERTS));
  expect(client.table.size).toBe(4);
});
