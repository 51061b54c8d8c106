/** Edits with many conditions on a real server: how many scans they cost, and that they still notice other writers. */
import { startStandalone } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { defineSchema, type Edit, type NewRow, openDatabase, type ReplicaTable } from "../../src/index.ts";
import type { EditBuilder } from "../../src/transaction/edit-builder.ts";
import { Family } from "../support/family.ts";

const columns = {
  name: { type: "string" },
  count: { type: "integer" },
  labels: { type: { key: "string", value: "string", min: 0, max: "unlimited" } },
} as const;
const Lab = defineSchema({
  name: "Lab",
  version: "1.0.0",
  tables: { Indexed: { isRoot: true, columns, indexes: [["name"]] }, Plain: { isRoot: true, columns } },
} as const);
const ROWS = 600;
const namesOf = (prefix: string): string[] => Array.from({ length: ROWS }, (_, number) => `${prefix}${number}`);

const scansOf = (tx: Edit<typeof Lab> | undefined): number =>
  (tx as unknown as EditBuilder).operations.filter(
    ({ op, json }) => op === "wait" && !JSON.stringify(json["where"]).includes('"_uuid"'),
  ).length;

test.each([
  ["Indexed", 0],
  ["Plain", 1],
] as const)("many conditions on the table %s cost %i scans, and no row is made twice", async (name, scans) => {
  await using server = await startStandalone({ schemas: [Lab.literal] });
  await using db = await openDatabase(Lab, { remote: server.remote });
  await db.transact((tx) => namesOf("old").map((old) => tx.insert(name, { name: old })));
  await using lab = await db.replicate({ Indexed: true, Plain: true });
  const table = lab[name] as ReplicaTable<typeof Lab, "Plain">;
  const ensure = async (prefix: string, meanwhile: (tx: Edit<typeof Lab>) => unknown): Promise<void> => {
    let last: Edit<typeof Lab> | undefined;
    // It is sent first, and the replica shows it only after the edit's first run.
    void db.transact(meanwhile as never);
    await db.edit(lab, (tx) => {
      last = tx;
      for (const wanted of [...namesOf("old"), ...namesOf(prefix)])
        if (tx.readWhere(table, { name: wanted }).length === 0) tx.insert(name, { name: wanted });
    });
    expect(scansOf(last)).toBe(scans);
    for (const wanted of ["old7", `${prefix}7`]) expect(table.filter({ name: wanted })).toHaveLength(1);
  };
  await ensure("a", (tx): NewRow<typeof name> => tx.insert(name, { name: "a7" }));
  await ensure("b", (tx) => tx.where(name, { name: "old7" }).update({ name: "renamed" }));
  await ensure("c", (tx) => tx.insert(name, { name: "of another" }));
});

test.each([
  ["adds them to a parent that it has read", 0],
  ["replaces all children of the parent", 1],
  ["adds them to a parent that is missing", 1],
] as const)("an edit that inserts many ports and %s notices a port of another writer", async (how, scans) => {
  await using server = await startStandalone({ schemas: [Family.literal] });
  await using db = await openDatabase(Family, { remote: server.remote });
  const parent = await db.transact((tx) => {
    tx.insert("Group", { ports: namesOf("old").map((name) => tx.insert("Port", { name })) });
    return tx.insert("Switch", {});
  });
  await using family = await db.replicate({ Switch: true, Port: true });
  void db.transact((tx) => tx.row("Switch", parent).mutate((m) => m.ports.insert(tx.insert("Port", { name: "new7" }))));
  let last: unknown;
  const found = await db.edit(family, (tx) => {
    last = tx;
    const missing = namesOf("new").filter((name) => tx.readWhere(family.Port, { name }).length === 0);
    const ports = missing.map((name) => tx.insert("Port", { name }));
    if (how.includes("read")) tx.read(family.Switch, parent);
    const rows = how.includes("missing") ? tx.where("Switch", { name: "none" }) : tx.row("Switch", parent);
    if (how.includes("replaces")) rows.update({ ports });
    else rows.mutate((m) => m.ports.insert(...ports)).expect({ min: 0 });
    return ROWS - missing.length;
  });
  expect([found, scansOf(last as never)]).toEqual([1, scans]);
});

test("byIndex has an index and a table that the server lacks", async () => {
  const { Indexed, Plain } = Lab.literal.tables;
  const Newer = defineSchema({ name: "Lab", tables: { Plain: Indexed, Added: Indexed } } as const);
  await using server = await startStandalone({ schemas: [{ ...Lab.literal, tables: { Plain } }] });
  await using db = await openDatabase(Newer, { remote: server.remote });
  await using lab = await db.replicate({ Plain: true, Added: true });
  await db.transact((tx) => [1, 2].map((count) => tx.insert("Plain", { name: "a", count })));
  await db.transact((tx) => tx.where("Plain", { count: 1 }).delete());
  expect([lab.Plain.byIndex.name("a")?.count, lab.Added.byIndex.name("a")]).toEqual([2, undefined]);
});

test("many conditions on a replica of some rows are committed in one attempt", async () => {
  await using server = await startStandalone({ schemas: [Lab.literal] });
  await using db = await openDatabase(Lab, { remote: server.remote });
  await db.transact((tx) => [...namesOf("old"), "hidden"].map((name) => tx.insert("Plain", { name })));
  await using lab = await db.replicate({ Plain: { where: [["name", "!=", "hidden"]] } });
  const count = (tx: Edit<typeof Lab>): void => {
    for (const name of namesOf("old"))
      for (const row of tx.readWhere(lab.Plain, { name })) tx.update(row, { count: 1 });
  };
  await db.edit(lab, count, { attempts: 1 });
  expect(lab.Plain.filter({ count: 1 })).toHaveLength(ROWS);
});

test("readWhere takes every condition, sees the edit's own writes, and is verified", async () => {
  await using server = await startStandalone({ schemas: [Lab.literal] });
  await using db = await openDatabase(Lab, { remote: server.remote });
  await db.transact((tx) => [1, 2, 3].map((count) => tx.insert("Plain", { name: `${count}`, count })));
  await using lab = await db.replicate({ Plain: true });
  void db.transact((tx) => tx.insert("Plain", { name: "other", count: 9 }));
  const found = await db.edit(lab, (tx) => {
    const names = (rows: readonly { name: string }[]): string[] => rows.map(({ name }) => name).sort();
    tx.insert("Plain", { name: "own", count: 5, labels: { a: "b", c: "d" } });
    for (const row of tx.readWhere(lab.Plain, { name: "3" }))
      tx.row("Plain", row._uuid).mutate((m) => m.count.subtract(3));
    return [
      names(tx.readWhere(lab.Plain, [["count", ">", 1]])),
      names(tx.readWhere(lab.Plain, [["labels", "includes", { a: "b" }]])),
      names(tx.readWhere(lab.Plain, { labels: { c: "d", a: "b" } })),
      names(tx.readWhere(lab.Plain, false)),
    ];
  });
  expect(found).toEqual([["2", "other", "own"], ["own"], ["own"], []]);
});

test("default values of columns that an older server lacks are left out", async () => {
  const older = { ...Lab.literal, tables: { Plain: { isRoot: true, columns: { name: columns.name } } } };
  await using server = await startStandalone({ schemas: [older] });
  await using db = await openDatabase(Lab, { remote: server.remote });
  await using lab = await db.replicate({ Plain: true });
  await db.transact((tx) => tx.insert("Plain", { name: "a", count: 0, labels: {} }));
  await db.edit(lab, (tx) => {
    for (const row of tx.readWhere(lab.Plain, true)) {
      const { _uuid, ...copy } = row;
      tx.insert("Plain", copy);
      tx.update(row, { ...copy, name: "b" });
    }
  });
  expect(
    lab.Plain.rows()
      .map(({ name }) => name)
      .sort(),
  ).toEqual(["a", "b"]);
  await expect(db.transact((tx) => tx.insert("Plain", { count: 1 }))).rejects.toMatchObject({
    code: "VALUE",
    table: "Plain",
    column: "count",
    message: expect.stringContaining("1.0.0"),
  });
});
