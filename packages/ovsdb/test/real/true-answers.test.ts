/** Compares every answer of `transact` and `resolve()` with what a real server holds afterwards. */
import { type OvsdbServer, startStandalone } from "@ovnha/testkit";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Dialer } from "../../src/connection/connection.ts";
import { socketDialer } from "../../src/connection/edge/socket.ts";
import {
  type Database,
  defineSchema,
  openDatabase,
  OutcomeUnknownError,
  type OvsdbError,
  type Transaction,
  type TransactOptions,
} from "../../src/index.ts";
import { OperationEncoder } from "../../src/operation/encoder.ts";
import { TransactionBuilder } from "../../src/transaction/builder.ts";
import { stringifyJson } from "../../src/wire/json.ts";
import { type Bounds, Family, type Old, programs, runSteps } from "../support/family.ts";

type Fault = "none" | "request lost" | "reply lost" | "run twice";

let server: OvsdbServer;
/** It sees what the server holds, over a connection without faults. */
let witness: Database<typeof Family>;
beforeAll(async () => {
  server = await startStandalone({ schemas: [Family.literal] });
  witness = await openDatabase(Family, { remote: server.remote });
});
afterAll(async () => {
  await witness?.close();
  await server?.[Symbol.asyncDispose]();
});

/** Opens a client whose write meets the fault. `skip` writes pass before it. */
function openWith(fault: Fault, skip = 0): Promise<Database> {
  let left = fault === "none" ? -1 : skip;
  const transport: Dialer = (endpoint, events, sink) => {
    const link = socketDialer()(endpoint, events, sink);
    const send = link.send.bind(link);
    link.send = (message, ...rest) => {
      const { method, params = [] } = message as { method?: string; params?: never[] };
      const text = method === "transact" ? stringifyJson(params) : "";
      if (!text.includes('"+="') || text.includes('"abort"') || left-- !== 0) return send(message, ...rest);
      // The server executes the request, and this client does not get that reply.
      const run = fault === "request lost" ? Promise.resolve() : witness.call("transact", params);
      void run.then(() => (fault === "run twice" ? send(message, ...rest) : client.reconnect()));
      return true as never;
    };
    return link;
  };
  let client: Database;
  return openDatabase(Family.name, { remote: server.remote, transport }).then((db) => (client = db));
}

async function reset(): Promise<Old> {
  return witness.transact((tx) => {
    for (const table of ["Switch", "Group", "Counter"] as const) tx.where(table, true).delete();
    tx.where("Port", true).update({ ports: [] });
    tx.insert("Counter", {});
    const [Port, other] = [tx.insert("Port", { name: "old" }), tx.insert("Port", { name: "other" })];
    return {
      Port,
      Switch: tx.insert("Switch", { name: "old", ports: [Port], slots: { a: other } }),
      Group: tx.insert("Group", { name: "old" }),
    };
  });
}

const counted = async (): Promise<number | undefined> => (await witness.select("Counter"))[0]?.count;
const exists = async (table: string, _uuid: unknown): Promise<boolean> =>
  (await witness.select(table as "Port", { where: { _uuid: _uuid as string } })).length === 1;
const settle = <T>(promise: Promise<T>): Promise<{ value?: T; error?: OvsdbError }> =>
  promise.then(
    (value) => ({ value }),
    (error: OvsdbError) => ({ error }),
  );

/** Whether the counts in the server's reply to the bare operations are within their bounds. */
function meetsBounds({ operations }: TransactionBuilder, reply: readonly unknown[]): boolean {
  return operations.every(({ expectation }, position) => {
    const { count } = Object(reply[position]);
    return expectation === undefined || (count >= expectation.min && count <= expectation.max);
  });
}

describe("random transactions", { timeout: 120_000 }, () => {
  test("no answer contradicts the server, whether the request or the reply is lost", async () => {
    const told = new Set<unknown>();
    const fault = fc.constantFrom<Fault>("none", "request lost", "reply lost");
    const option = fc.constantFrom<TransactOptions>({}, { once: true }, { retryWrites: true });
    const bounds = fc.constantFrom(undefined, { min: 0 }, { max: 1 });
    await fc.assert(
      fc.property(programs, fault, fc.nat(3), option, bounds, async (steps, drawn, skip, options, rows) => {
        const old = await reset();
        await using db = await openWith(drawn, skip === 3 ? 1 : 0);
        const { value, error } = await settle(db.transact((tx) => runSteps(tx, steps, old, () => rows), options));
        if (error instanceof OutcomeUnknownError) {
          const { committed = "unknown" } = (await error.resolve?.()) ?? {};
          told.add(committed);
          if (options.once) expect(committed).toBeTypeOf("boolean");
          else expect(committed).not.toBe(false);
          // With retryWrites, only the result of a committed transaction can be lost.
          if (options.retryWrites) expect(committed).toBe(true);
          if (committed !== "unknown") expect(await counted()).toBe(committed ? 1 : 0);
        } else
          expect(await counted()).toBe(
            error === undefined || error.details?.startsWith("the transaction was committed") ? 1 : 0,
          );
        for (const { table, uuid } of value ?? []) expect(await exists(table, uuid)).toBe(true);
      }),
      { numRuns: sampleSize(300), seed: 26 },
    );
    expect([...told]).toEqual(expect.arrayContaining([true, false]));
  });

  test("what the server alone commits within its bounds and with all returned rows is committed, and nothing else", async () => {
    const some = fc.constantFrom<Bounds>(
      { min: 0 },
      { min: 1 },
      { max: 0 },
      { min: 0, max: 1 },
      { min: 1, max: 1 },
      { min: 2 },
    );
    await fc.assert(
      fc.property(programs, fc.array(some, { maxLength: 5 }), async (steps, bounds) => {
        const boundsOf = (position: number): Bounds => bounds[position] ?? { min: 0 };
        const builder = new TransactionBuilder(new OperationEncoder(Family.parsed));
        const asked = runSteps(builder as never, steps, await reset(), boundsOf);
        const reply = (await witness.transactRaw(builder.operations.map(({ json }) => json))) as { uuid?: string[] }[];
        let works = (await counted()) === 1 && meetsBounds(builder, reply);
        for (const { table, uuid } of works ? asked : []) {
          const position = builder.operations.indexOf((uuid as { operation: never }).operation);
          works &&= await exists(table, reply[position]?.uuid?.[1]);
        }
        const old = await reset();
        const run = (options: TransactOptions) =>
          settle(witness.transact((tx) => runSteps(tx as never, steps, old, boundsOf), options));
        const [dry, real] = [await run({ dryRun: true }), await run({})];
        // A row without any strong reference is refused before anything is sent.
        if (real.error?.code === "VALUE") return;
        expect(real.error === undefined).toBe(works);
        if (works) expect(dry.error).toBeUndefined();
        if (!meetsBounds(builder, reply)) expect([await counted(), dry.error === undefined]).toEqual([0, false]);
      }),
      { numRuns: sampleSize(300), seed: 26 },
    );
  });
});

/** Adds a port to the parents with these names, which may be missing, and counts. */
const addPort = (parents: Record<string, string>) => (tx: Transaction) => {
  const port = tx.insert("Port", { name: "new" });
  for (const [table, name] of Object.entries(parents))
    tx.where(table, { name })
      .mutate((m) => m["ports"]?.insert(port))
      .expect({ min: 0 });
  tx.where("Counter", true).mutate((m) => m["count"]?.add(1));
  return port;
};

describe("a new port", () => {
  test.each<[string, Fault, TransactOptions, boolean | "unknown"]>([
    ["old", "request lost", {}, "unknown"],
    ["old", "reply lost", {}, true],
    ["none", "request lost", {}, "unknown"],
    ["none", "reply lost", {}, "unknown"],
    ["old", "request lost", { once: true }, false],
    ["old", "reply lost", { once: true }, true],
    ["none", "request lost", { once: true }, false],
    ["none", "reply lost", { once: true }, true],
  ])("of the switch %s, %s, with %j: committed is %s", async (name, fault, options, committed) => {
    await reset();
    await using db = await openWith(fault);
    const { error } = await settle(db.transact((tx) => void addPort({ Switch: name })(tx), options));
    expect(await (error as OutcomeUnknownError).resolve?.()).toMatchObject({ committed });
    expect(await counted()).toBe(fault === "reply lost" ? 1 : 0);
  });

  test("whose parent may be missing is refused if it is returned, and dropped if not", async () => {
    await reset();
    await using db = await openWith("none");
    const add = addPort({ Switch: "none" });
    await expect(db.transact(add)).rejects.toMatchObject({
      code: "EXPECTATION",
      details: expect.stringMatching(/^nothing was committed/),
    });
    expect(await counted()).toBe(0);
    await db.transact((tx) => void add(tx));
    expect(await counted()).toBe(1);
  });

  test("can go to either of two parents", async () => {
    await reset();
    await using db = await openWith("none");
    expect(await exists("Port", await db.transact(addPort({ Switch: "none", Group: "old" })))).toBe(true);
  });

  test("stays committed when another client deletes it after resolve has seen it", async () => {
    await reset();
    await using db = await openWith("reply lost");
    const { resolve } = (await settle(db.transact(addPort({ Switch: "old" })))).error as OutcomeUnknownError;
    expect(await resolve?.()).toEqual({ committed: true });
    await reset();
    expect(await resolve?.()).toEqual({ committed: true });
  });

  test("counts once if the server runs the request twice, also after a row that vanishes", async () => {
    await reset();
    await using db = await openWith("run twice");
    const port = await db.transact((tx) => {
      tx.row("Switch", tx.insert("Switch", { name: "brief" })).delete();
      return addPort({ Switch: "old" })(tx);
    });
    expect([await exists("Port", port), await counted()]).toEqual([true, 1]);
  });

  test("gives no empty result for a select that the second run did not reach", async () => {
    await reset();
    await using db = await openWith("run twice");
    const { error } = await settle(db.transact((tx) => [addPort({ Switch: "old" })(tx), tx.select("Counter")]));
    expect(await (error as OutcomeUnknownError).resolve?.()).toEqual({ committed: true });
  });
});

test.each<[string, string, (tx: Transaction<typeof Family>, old: Old) => unknown]>([
  ["a name that is taken", "CONSTRAINT", (tx) => tx.insert("Group", { name: "old" })],
  [
    "a port's name that is taken",
    "CONSTRAINT",
    (tx) => tx.where("Switch", true).mutate((m) => m.ports.insert(tx.insert("Port", { name: "old" }))),
  ],
  ["an update to a name that is taken", "CONSTRAINT", (tx, old) => tx.row("Port", old.Port).update({ name: "other" })],
  ["too many rows", "CONSTRAINT", (tx) => tx.insert("Counter", {})],
  ["a reference to no row", "REFERENTIAL", (tx, old) => tx.insert("Switch", { ports: [old.Group] })],
  ["a delete of a row in use", "REFERENTIAL", (tx) => tx.where("Port", { name: "old" }).delete()],
])("a dry run finds %s", async (_title, code, build) => {
  const old = await reset();
  for (const dryRun of [true, false])
    await expect(witness.transact((tx) => build(tx, old), { dryRun })).rejects.toMatchObject({ code });
});

test("select gives each row with its uuid, and with every column of its type", async () => {
  const old = await reset();
  const twin = await witness.transact((tx) => ({ a: [{ b: [{ c: tx.insert("Switch", { name: "old" }) }] }] }));
  const expected = [old.Switch, twin.a[0]?.b[0]?.c].sort();
  for (const columns of [["name"], ["_uuid"], ["name", "_uuid"]] as const)
    expect((await witness.select("Switch", { columns })).map(({ _uuid }) => _uuid).sort()).toEqual(expected);
  const columns = { count: { type: "integer" }, newer: { type: "string" } } as const;
  const Newer = defineSchema({ name: "Family", tables: { Counter: { isRoot: true, columns } } } as const);
  await using db = await openDatabase(Newer, { remote: server.remote });
  expect(await db.select("Counter")).toMatchObject([{ count: 0, newer: "" }]);
});

test("a real can be multiplied by 0", async () => {
  await reset();
  await witness.transact((tx) => tx.where("Counter", true).mutate((m) => m.load.add(2.5).load.multiply(0)));
  expect(await witness.select("Counter")).toMatchObject([{ load: 0 }]);
});
