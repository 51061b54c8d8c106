/** The maps and sets of a row cannot be changed, and are not mistaken for plain objects. */
import { inspect } from "node:util";
import type { Row } from "@ovnha/client";
import { startServer } from "@ovnha/server";
import { afterAll, expect, test } from "vitest";
import { Northbound, openNorthbound } from "../src/index.ts";

const VIPS = { "192.0.2.1:80": "10.0.0.1:80", "192.0.2.1:443": "10.0.0.1:443" };
const server = await startServer({
  schema: Northbound,
  rows: { Load_Balancer: [{ name: "web", vips: VIPS, selection_fields: ["ip_src", "ip_dst"] }] },
});
const db = await openNorthbound({ remote: server.remote });
const nb = await db.replicate({ Load_Balancer: true });
afterAll(async () => {
  await db.close();
  await server.close();
});

type Balancer = Row<Northbound, "Load_Balancer">;
const web = (): Balancer => nb.Load_Balancer.find({ name: "web" })!;
const NOT_AN_OBJECT = { message: expect.stringMatching(/vips.*new Map\(row\.vips\)\.set\(key, value\)/) };

function edit(change: (row: Balancer) => object): Promise<unknown> {
  return db.edit(nb, (tx) => {
    for (const row of tx.readWhere(nb.Load_Balancer, { name: "web" })) tx.update(row, change(row));
  });
}

test("every write refuses a key that was assigned as a property of a Map", async () => {
  const vips = Object.assign(new Map(web().vips), { "192.0.2.2:80": "10.0.0.2:80" });
  const update = db.transact((tx) => tx.row("Load_Balancer", web()).update({ vips }));
  await expect(update).rejects.toMatchObject(NOT_AN_OBJECT);
  await expect(edit(() => ({ vips }))).rejects.toMatchObject(NOT_AN_OBJECT);
  const change = db.change("me", (ovn) => ovn.loadBalancer("new").ensure({ vips }));
  await expect(change).rejects.toMatchObject(NOT_AN_OBJECT);
});

test.each<[string, (map: object) => object]>([
  ["a spread", (map) => ({ ...map, "192.0.2.2:80": "10.0.0.2:80" })],
  ["Object.assign", (map) => Object.assign({}, map, { "192.0.2.2:80": "10.0.0.2:80" })],
  ["Object.entries", (map) => Object.fromEntries(Object.entries(map).filter(([key]) => key !== "192.0.2.1:80"))],
  ["a Map of Object.entries", (map) => new Map(Object.entries(map))],
])("%s of a map is refused, wherever it was read and wherever it is written", async (_idiom, copy) => {
  await using view = await db.view("Load_Balancer", { vips: true });
  for (const [row] of [await db.select("Load_Balancer"), nb.Load_Balancer.rows(), view.rows()]) {
    const vips = copy(row!.vips) as never;
    const writes = [
      () => db.transact((tx) => tx.row("Load_Balancer", web()).update({ vips })),
      () => db.transact((tx) => tx.row("Load_Balancer", web()).mutate((m) => m.vips.insert(vips))),
      () => db.transact((tx) => tx.insert("Load_Balancer", { vips })),
      () => db.upsert("Load_Balancer", { name: "web", vips }, { key: ["name"] }),
      () => edit(() => ({ vips })),
      () => db.change("me", (ovn) => ovn.loadBalancer("new").ensure({ vips })),
      () => db.apply({ owner: "me", Load_Balancer: [{ name: "new", vips }] }),
    ];
    for (const write of writes) await expect(write()).rejects.toMatchObject(NOT_AN_OBJECT);
  }
  expect(nb.Load_Balancer.rows().map(({ vips }) => Object.fromEntries(vips))).toEqual([VIPS]);
});

test("a spread of a set into an object shows the array form", async () => {
  const spreading = edit((row) => ({ selection_fields: { ...row.selection_fields } }));
  await expect(spreading).rejects.toThrow("[...row.selection_fields, element]");
});

test("maps and sets cannot be changed, wherever they come from", async () => {
  const check = (row: Pick<Balancer, "vips" | "selection_fields">): object => {
    const [map, set] = [row.vips as Map<string, string>, row.selection_fields as Set<string>];
    for (const change of [() => map.set("a", "b"), () => map.delete("a"), () => map.clear()])
      expect(change).toThrow("new Map(row.column)");
    for (const change of [() => set.add("a"), () => set.delete("a"), () => set.clear()])
      expect(change).toThrow("new Set(row.column)");
    return {};
  };
  check(web());
  check((await db.select("Load_Balancer"))[0]!);
  await edit(check);
  await using view = await db.view("Load_Balancer", { vips: true, selection_fields: true });
  await edit((row) => ({ vips: new Map(row.vips).set("a", "b"), selection_fields: ["ip_src"] }));
  check(web());
  check(view.rows()[0]!);
  await edit(() => ({ vips: VIPS }));
});

test("an edit refuses an assignment to a column", async () => {
  await expect(edit((row) => Object.assign(row, { name: "other" }))).rejects.toThrow("tx.update(row, { name: value })");
  expect(web().name).toBe("web");
});

test("a map still compares, prints and copies as a Map", async () => {
  const plain = new Map(web().vips);
  expect(web().vips).toEqual(plain);
  expect(`${web().vips}`).toBe("192.0.2.1:443=10.0.0.1:443,192.0.2.1:80=10.0.0.1:80");
  expect(`${web().selection_fields}`).toBe("ip_src");
  expect(inspect(web().vips)).toBe(inspect(plain));
  expect(structuredClone(web().vips)).toStrictEqual(plain);
  expect(JSON.parse(JSON.stringify(web().vips))).toEqual(VIPS);
  await edit((row) => ({ vips: { ...Object.fromEntries(row.vips), a: "b" }, options: row.vips }));
  expect([web().vips.size, web().options.size]).toEqual([3, 2]);
});
