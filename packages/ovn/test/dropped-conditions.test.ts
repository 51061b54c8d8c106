/** A condition that is misspelled or misplaced is an error, because ignoring it would select every row. */
import { openDatabase } from "@ovnha/client";
import { startServer } from "@ovnha/server";
import { afterAll, describe, expect, test } from "vitest";
import { Northbound, openNorthbound } from "../src/index.ts";

const T = "Logical_Switch";
const server = await startServer({ schema: Northbound, rows: { [T]: [{ name: "tmp" }, { name: "production" }] } });
const db = await openNorthbound({ remote: server.remote });
const untyped = await openDatabase(db.name, { remote: server.remote });
const nb = await db.replicate({ [T]: true });
afterAll(async () => {
  await Promise.all([db.close(), untyped.close()]);
  await server.close();
});

const tmp = { name: "tmp" };
const clause = ["name", "==", "tmp"];
const refusal = (text: string) => ({ code: "VALUE", message: expect.stringContaining(text) });

describe.each<[string, (options: never) => unknown]>([
  ["select", (options) => db.select(T, options)],
  ["tx.select", (options) => db.transact((tx) => tx.select(T, options))],
  ["view", (options) => db.view(T, { name: true }, options)],
  ["replicate", (options) => db.replicate({ [T]: options })],
  ["replicate without a schema", (options) => untyped.replicate({ [T]: options })],
  ["changes", (options) => nb[T].changes(options)],
])("%s", (_call, call) => {
  test.each<[unknown]>([
    [{ were: tmp }],
    [{ Where: [clause], timeoutMs: 5_000 }],
    [{ wehre: { nmae: "tmp" } }],
    [{ filter: tmp }],
    [{ conditions: [clause] }],
    [{ anyOf: [clause] }],
    [tmp],
    [{ ...tmp, columns: ["name"] }],
    [[clause]],
    [clause],
    [false],
    [() => false],
    [{ ...tmp, timeoutMs: 5_000 }],
    [{ uuid: "5e7d3c1a-0000-4000-8000-000000000001" }],
    [{ owner: "me", signal: undefined }],
    [{ limit: 1 }],
    [{ where: undefined }],
    [{ where: null }],
    [{ where: { other_config: {} }, ...tmp }],
    [new Map([["name", "tmp"]])],
    [Promise.resolve({ where: tmp })],
  ])("refuses %j", async (options) => {
    await expect((async () => call(options as never))()).rejects.toMatchObject(refusal("where: "));
  });

  test.each([
    { remote: server.remote, retryWrites: true, dryRun: false, timeoutMs: 5_000 },
    { name: "my-tool", remote: server.remote, where: true },
    { filter: "tmp*", when: new Date(0), here: true, timeoutMs: 5_000, where: true },
  ])("accepts the shared settings %j", async (settings) => {
    await call(settings as never);
  });
});

test.each<[string, () => unknown, string]>([
  ["the options of replicate", () => db.replicate({ [T]: true }, { where: tmp } as never), "{ where: "],
  ["the second argument of replicate", () => db.replicate({ [T]: true }, tmp as never), "{ where: "],
  ["the tables of replicate", () => untyped.replicate({ [T]: true, where: tmp as never }), "{ where: "],
  ["the options of batches", () => nb.batches({ where: tmp } as never), "changes({ where: "],
  ["the options of until", () => nb[T].until(() => true, { where: tmp } as never), "until((row) => "],
  ["the predicate of changes", () => nb[T].changes({ where: tmp as never }), "where: (row) => "],
  ["rows", () => Reflect.apply(nb[T].rows, nb[T], [tmp]), "filter("],
  ["setConditions", () => nb.setConditions({ [T]: { where: tmp } as never }), `setConditions({ ${T}: { column: `],
  ["an argument too many", () => Reflect.apply(db.select, db, [T, {}, { where: tmp }]), "{ where: "],
  ["tx.where", () => db.transact((tx) => tx.where(T, { where: tmp } as never)), "without where"],
  ["the options of export", () => db.export("me", (() => false) as never), "{ filter: "],
])("a condition is refused in %s", async (_place, call, form) => {
  await expect((async () => call())()).rejects.toMatchObject(refusal(form));
});

test("a misspelled table is refused, with and without a schema", async () => {
  const selection = { ACL: true, logical_switch: true } as const;
  // @ts-expect-error: the compiler refuses it too.
  await expect(db.replicate(selection)).rejects.toMatchObject(refusal("is not a table"));
  await expect(untyped.replicate(selection)).rejects.toMatchObject(refusal(`did you mean ${T}?`));
  await expect(untyped.replicate({ Logical_Swich: true })).rejects.toMatchObject(refusal(`did you mean ${T}?`));
  await expect(untyped.replicate({ [T]: ["port"] })).rejects.toMatchObject(refusal("did you mean ports?"));
});
