/** How a replica combines several clauses. */
import { startServer } from "@ovnha/server";
import { afterAll, expect, test } from "vitest";
import { Northbound, openNorthbound } from "../src/index.ts";

const server = await startServer({
  schema: Northbound,
  rows: { Logical_Switch: ["a", "b", "c"].map((name) => ({ name })) },
});
const db = await openNorthbound({ remote: server.remote });
afterAll(async () => {
  await db.close();
  await server.close();
});

const named = (...names: string[]) => names.map((name) => ["name", "==", name] as const);
const namesOf = (rows: Iterable<{ name: string }>) => [...rows].map(({ name }) => name).sort();

test("anyOf selects the rows that meet any clause, and none without a clause", async () => {
  await using nb = await db.replicate({ Logical_Switch: { where: { anyOf: named("a", "b") } } });
  expect(namesOf(nb.Logical_Switch)).toEqual(["a", "b"]);
  await nb.setConditions({ Logical_Switch: { anyOf: named("b", "c") } });
  expect(namesOf(nb.Logical_Switch)).toEqual(["b", "c"]);
  await nb.setConditions({ Logical_Switch: { anyOf: [] } });
  expect(namesOf(nb.Logical_Switch)).toEqual([]);
  await nb.setConditions({ Logical_Switch: named("c") });
  expect(namesOf(nb.Logical_Switch)).toEqual(["c"]);
});

test("a bare list of several clauses is refused, because it would mean any of them", async () => {
  await expect(db.replicate({ Logical_Switch: { where: named("a")[0] as never } })).rejects.toThrow("not a clause");
  await expect(db.replicate({ Logical_Switch: { where: named("a", "b") } })).rejects.toThrow("{ anyOf: clauses }");
  await using nb = await db.replicate({ Logical_Switch: { where: named("a") } });
  await expect(nb.setConditions({ Logical_Switch: named("a", "c") })).rejects.toThrow("{ anyOf: clauses }");
  expect(namesOf(nb.Logical_Switch)).toEqual(["a"]);
});

test("a view with several clauses requires all of them", async () => {
  const where = [
    ["name", "!=", "a"],
    ["name", "!=", "b"],
  ] as const;
  await using view = await db.view("Logical_Switch", { name: true }, { where });
  expect(namesOf(view.rows())).toEqual(["c"]);
});

test.each([{ anyOf: "a" }, { anyOf: named("a"), name: "b" }])("the condition %j is refused", async (where) => {
  await expect(db.replicate({ Logical_Switch: { where: where as never } })).rejects.toMatchObject({ code: "VALUE" });
});

test("anyOf beside the columns is refused, because ignoring it would replicate every row", async () => {
  const selection = { columns: ["name"], anyOf: named("a") } as const;
  // @ts-expect-error: the compiler refuses it too.
  await expect(db.replicate({ Logical_Switch: selection })).rejects.toThrow("write where: { anyOf: [...] }");
});

test("anyOf in a query is refused, with the rule", async () => {
  const where = { anyOf: named("a") } as never;
  await expect(db.select("Logical_Switch", { where })).rejects.toThrow("only replicas accept anyOf");
});
