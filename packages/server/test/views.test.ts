/** Views of the client on the embedded server. The twin computes every row again from a plain replica. */
import { type Database, defineSchema, openDatabase, RemoteError } from "@ovnha/client";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { type RunningServer, startCluster, startServer } from "../src/index.ts";

const many = { min: 0, max: "unlimited" } as const;
const host = { type: "uuid", refTable: "Host", refType: "weak" } as const;
const port = { type: "uuid", refTable: "Port", refType: "weak" } as const;
const plain = { name: { type: "string" }, size: { type: "integer" } } as const;
const Lab = defineSchema({
  name: "Lab",
  tables: {
    Address: { columns: plain },
    Host: {
      isRoot: true,
      columns: { ...plain, addresses: { type: { key: { type: "uuid", refTable: "Address" }, ...many } } },
    },
    Port: {
      isRoot: true,
      columns: {
        ...plain,
        home: { type: { key: { type: "uuid", refTable: "Host" } } },
        peer: { type: { key: port, min: 0 } },
        hosts: { type: { key: host, ...many } },
        byName: { type: { key: "string", value: host, ...many } },
        weights: { type: { key: host, value: "integer", ...many } },
        routes: { type: { key: host, value: port, ...many } },
      },
    },
  },
} as const);

type Shape = { readonly [column: string]: true | Shape };
type AnyRow = { readonly _uuid: string; readonly [column: string]: unknown };
type Db = Database<typeof Lab>;

/** For each reference column: the table of its keys or elements, and that of its values. */
const TARGETS: Readonly<Record<string, readonly (string | undefined)[]>> = {
  addresses: ["Address"],
  home: ["Host"],
  peer: ["Port"],
  hosts: ["Host"],
  byName: [undefined, "Host"],
  weights: ["Host"],
  routes: ["Host", "Port"],
};

async function start(): Promise<{ server: RunningServer; db: Db }> {
  const server = await startServer({ schema: Lab, listen: [] });
  onTestFinished(async () => void (await server[Symbol.asyncDispose]()));
  const db = await openDatabase(Lab, { remote: server.remote, transport: server.transport });
  onTestFinished(() => db.close());
  return { server, db };
}

function shapes(table: string, depth: number): fc.Arbitrary<Shape> {
  const columns = Object.keys(Lab.literal.tables[table as "Port"].columns).map((column) => {
    const [keys, values] = TARGETS[column] ?? [];
    const target = keys ?? values;
    if (target === undefined || depth === 0) return [column, fc.constant(true)];
    const inner =
      keys !== undefined && values !== undefined
        ? fc.record({ $key: shapes(keys, depth - 1), $value: shapes(values, depth - 1) }, { requiredKeys: [] })
        : shapes(target, depth - 1);
    return [column, fc.oneof(fc.constant(true), inner, inner)];
  });
  return fc.record(Object.fromEntries(columns), { requiredKeys: [] }) as fc.Arbitrary<Shape>;
}

function joined(read: (table: string, uuid: string) => AnyRow, row: AnyRow, shape: Shape): AnyRow {
  const cells = Object.entries(shape).map(([column, inner]) => {
    const cell = row[column];
    if (inner === true || cell === undefined) return [column, cell];
    const follow = (atom: unknown, side: 0 | 1): unknown => {
      const table = TARGETS[column]?.[side];
      const next = column === "routes" ? (inner[side === 0 ? "$key" : "$value"] as Shape | undefined) : inner;
      return table === undefined || next === undefined ? atom : joined(read, read(table, atom as string), next);
    };
    if (cell instanceof Map)
      return [column, new Map([...cell].map(([key, held]) => [follow(key, 0), follow(held, 1)]))];
    return [column, cell instanceof Set ? new Set([...cell].map((each) => follow(each, 0))) : follow(cell, 0)];
  });
  return { _uuid: row._uuid, ...Object.fromEntries(cells) };
}

/** Returns a text that does not depend on the order in sets and maps. */
function text(value: unknown): string {
  if (value instanceof Set || value instanceof Map) return `<${[...value].map(text).sort()}>`;
  if (typeof value !== "object" || value === null) return String(value);
  return `{${Object.entries(value).map(([name, member]) => `${name}:${text(member)}`)}}`;
}

/** The test chooses the uuids, so that a seed always gives the same rows. */
let inserted = 0;

type Step = readonly [kind: number, first: number, second: number, third: number];

/** Commits the steps as one transaction, unless it deletes a host that is still a home. */
async function write(db: Db, steps: readonly Step[]): Promise<void> {
  const sorted = <R extends { readonly _uuid: string }>(rows: readonly R[]): R[] =>
    rows.toSorted((one, other) => one._uuid.localeCompare(other._uuid));
  const [hosts, ports] = [sorted(await db.select("Host")), sorted(await db.select("Port"))];
  const addresses = sorted(await db.select("Address"));
  const done = db.transact((tx) => {
    for (const [kind, first, second, third] of steps) {
      const [host, address] = [hosts[first % hosts.length], addresses[first % addresses.length]];
      const [port, peer] = [ports[second % ports.length], ports[third % ports.length]];
      const values = third % 2 === 0 ? { name: `n${second % 2}` } : { size: second % 2 };
      const _uuid = `00000000-0000-4000-8000-${String(++inserted).padStart(12, "0")}`;
      if (host === undefined || kind === 0) tx.insert("Host", { _uuid, ...values });
      else if (port === undefined || kind <= 2) tx.insert("Port", { _uuid, ...values, home: host, peer });
      else {
        const [onHost, onPort] = [tx.row("Host", host), tx.row("Port", port)];
        const added = () => tx.insert("Address", { _uuid, ...values });
        const choices = [
          () => onHost.update(values),
          () => onPort.update(values),
          () => onHost.mutate((row) => row.addresses.insert(added())),
          () => address && tx.row("Address", address).update(values),
          () => address && tx.row("Address", address).update(values),
          () => onHost.update({ addresses: [] }),
          () => onPort.update({ home: host }),
          () => onPort.update({ peer: first % 4 === 0 ? undefined : peer }),
          () => onPort.mutate((row) => row.hosts.insert(host).byName.set(`k${third % 2}`, host)),
          () => onPort.mutate((row) => row.weights.set(host, third % 2).routes.set(host, peer ?? port)),
          () => onPort.mutate((row) => row.hosts.delete(host).routes.delete(host)),
          () => onPort.delete(),
          () => onHost.delete(),
        ];
        // An earlier step may have deleted the row.
        Object(choices[kind - 3]?.()).expect?.({ min: 0 });
      }
    }
  });
  await done.catch((error: unknown) => {
    if (!(error instanceof RemoteError && /referential/.test(`${error.code} ${error.message}`.toLowerCase())))
      throw error;
  });
}

test("a view equals its twin after each update, and reports exactly the rows that differ", async () => {
  const step = fc.tuple(fc.nat(15), fc.nat(11), fc.nat(11), fc.nat(11));
  const updates = fc.array(fc.array(fc.noBias(step), { minLength: 1, maxLength: 4 }), { minLength: 30, maxLength: 40 });
  const wheres = fc.constantFrom<true | { size: number; name?: string }>(true, { size: 0 }, { size: 0, name: "" });
  const property = fc.property(shapes("Port", 3), wheres, updates, async (shape, where, all) => {
    await using server = await startServer({ schema: Lab, listen: [] });
    await using db = await openDatabase(Lab, { remote: server.remote, transport: server.transport });
    const replica = await db.replicate({ Port: true, Host: true, Address: true });
    const read = (table: string, uuid: string): AnyRow => replica.table(table as "Port").get(uuid) as AnyRow;
    const twin = () => new Map(replica.Port.filter(where).map((row) => [row._uuid, text(joined(read, row, shape))]));
    const differences = (before: Map<string, string>, after: Map<string, string>): string[] =>
      [...new Set([...before.keys(), ...after.keys()])]
        .filter((uuid) => before.get(uuid) !== after.get(uuid))
        .map((uuid) => {
          const kind = !before.has(uuid) ? "insert" : after.has(uuid) ? "update" : "delete";
          return `${kind} ${after.get(uuid) ?? before.get(uuid)}`;
        })
        .sort();
    for (const steps of all.slice(0, 10)) await write(db, steps);
    const view = await (db as unknown as Database).view("Port", shape, { where });
    const [first, slow, heard] = [twin(), view.changes({ initial: false }), [] as string[]];
    view.on("change", (row, { kind }) => heard.push(`${kind} ${text(row)}`));
    for (const steps of all.slice(10)) {
      const [before, objects] = [twin(), view.rows()];
      await write(db, steps);
      const after = twin();
      expect(new Map(view.rows().map((row) => [row._uuid, text(row)]))).toEqual(after);
      expect(heard.splice(0).sort()).toEqual(differences(before, after));
      for (const row of objects) expect(view.get(row) === row).toBe(before.get(row._uuid) === after.get(row._uuid));
      for (const each of replica.Host) {
        const referring = replica.Port.filter((row) => text(row).includes(each._uuid));
        expect(new Set(replica.Port.referringTo(each))).toEqual(new Set(referring));
      }
    }
    await view.close();
    const late: string[] = [];
    for await (const { kind, row } of slow) late.push(`${kind} ${text(row)}`);
    expect(late.sort()).toEqual(differences(first, twin()));
  });
  await fc.assert(property, { numRuns: 30, seed: 26, endOnFailure: true });
});

async function twoPorts(db: Db) {
  return db.transact((tx) => {
    const address = tx.insert("Address", { name: "a" });
    const [near, far] = [tx.insert("Host", { name: "near", addresses: [address] }), tx.insert("Host", { name: "far" })];
    const two = tx.insert("Port", { name: "two", home: far });
    return { address, near, far, two, one: tx.insert("Port", { name: "one", home: near, peer: two }) };
  });
}
const DEEP = { name: true, home: { name: true, addresses: { name: true } } } as const;

test("a slow reader hears nothing of a change behind a reference that was undone", async () => {
  const { db } = await start();
  const { address, near, one } = await twoPorts(db);
  await db.transact((tx) => tx.row("Port", one).mutate((row) => row.weights.set(near, 1)));
  const view = await db.view("Port", { ...DEEP, weights: DEEP.home });
  const slow = view.changes({ initial: false });
  for (const name of ["b", "c", "a"]) await db.transact((tx) => tx.row("Address", address).update({ name }));
  await view.close();
  expect(await slow.next()).toEqual({ done: true, value: undefined });
  expect(view.freshness).toMatchObject({ ended: { code: "CLOSED" } });
  expect(JSON.parse(JSON.stringify(view.get(one))).weights).toMatchObject([[{ addresses: [{ name: "a" }] }, 1]]);
});

test("conditions, indexes and referringTo of a view take rows and uuids", async () => {
  const { db } = await start();
  const { near, far, one, two } = await twoPorts(db);
  const view = await db.view("Port", { ...DEEP, peer: { name: true } }, { where: { name: "one" } });
  const row = await view.until((each) => each.peer?.name === "two");
  expect([view.size, view.has(two)]).toEqual([1, false]);
  expect(view.filter({ home: row.home })).toEqual([row]);
  expect(view.index({ column: "home" }).get(near)).toEqual([row]);
  expect([view.referringTo(row.home), view.referringTo(two, "peer"), view.referringTo(far)]).toEqual([
    [row],
    [row],
    [],
  ]);
  const replica = await db.replicate({ Port: true });
  await db.edit(replica, (tx) => {
    expect(tx.readWhere(replica.Port, { home: row.home })).toHaveLength(1);
    tx.row(view, tx.read(replica.Port, row) ?? two).update({ home: far });
  });
  expect(view.referringTo(far)).toMatchObject([{ _uuid: one, home: { name: "far" } }]);
  expect(view.get(row)?.peer).toBe(row.peer);
  expect(() => view.referringTo("far")).toThrow(
    expect.objectContaining({ code: "VALUE", message: expect.stringContaining('"far"') }),
  );
  expect(() => view.referringTo(far, "name" as "home")).toThrow("is not a reference");
  await expect(db.transact((tx) => tx.row(view, row).update({ hosts: [row.home, near] }))).rejects.toThrow("twice");
});

test("a reload gives only the differences", async () => {
  const { server, db } = await start();
  const { address, one } = await twoPorts(db);
  const view = await db.view("Port", DEEP);
  const heard: string[] = [];
  view.on("change", (row, { kind }) => heard.push(`${kind} ${row._uuid}`));
  server.breakNext("lose reply");
  await db.transact((tx) => tx.row("Address", address).update({ name: "b" })).catch(() => {});
  await view.synced();
  server.convert({ ...Lab.literal, version: "2.0.0" });
  await view.synced();
  expect([heard, view.freshness]).toEqual([[`update ${one}`], "live"]);
});

test("a fail-over gives only the differences", async () => {
  await using cluster = await startCluster({ schema: Lab, listen: false });
  await using db = await openDatabase(Lab, { remote: cluster.remote, transport: cluster.transport });
  const { address, one } = await twoPorts(db);
  const view = await db.view("Port", DEEP);
  const heard: string[] = [];
  view.on("change", (row, { kind }) => heard.push(`${kind} ${row._uuid}`));
  const old = await cluster.untilLed();
  await old.stop();
  await cluster.untilLed({ not: old });
  await using other = await openDatabase(Lab, { remote: cluster.remote, transport: cluster.transport });
  await other.transact((tx) => tx.row("Address", address).update({ name: "b" }));
  await view.synced();
  expect(heard).toEqual([`update ${one}`]);
});

test("an older server gives defaults, and ends a view whose type promises a row that it lacks", async () => {
  const { server, db } = await start();
  const { one } = await twoPorts(db);
  const [optional, required] = [await db.view("Port", { peer: { name: true } }), await db.view("Port", DEEP)];
  const ended = expect(required.until(() => false)).rejects.toThrow("the server does not have the column");
  server.convert({ name: "Lab", tables: { ...Lab.literal.tables, Port: { isRoot: true, columns: plain } } });
  await ended;
  await optional.synced();
  expect([optional.get(one), optional.missing]).toEqual([{ _uuid: one, peer: undefined }, ["Port.peer"]]);
});

const endless: Record<string, unknown> = {};
endless["peer"] = endless;

test.each<[string, unknown, string]>([
  ["Prot", {}, "is not a table of Lab"],
  ["Port", ["name"], "needs a shape"],
  ["Port", { peer: { home: { nmae: true } } }, "is not a column of this table (at Port.peer.home.nmae)"],
  ["Port", { name: { name: true } }, "is not a reference"],
  ["Port", { name: false }, "false is not a shape"],
  ["Port", { routes: { name: true } }, "$key"],
  ["Port", endless, "contains itself"],
])("without a schema, the bad shape number %# is refused", async (table, shape, message) => {
  const { server } = await start();
  await using db = await openDatabase("Lab", { remote: server.remote, transport: server.transport });
  await expect(db.view(table, shape as Shape)).rejects.toThrow(message);
});
