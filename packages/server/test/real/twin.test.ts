/** Random transactions on our server and on ovsdb-server: the same answers, updates and rows. */
import { ovsVersion } from "@ovnha/testkit/environment";
import { startStandalone } from "@ovnha/testkit/server";
import * as fc from "fast-check";
import { type Json, type JsonObject, parseSchema, stringifyJson } from "@ovnha/client/core";
import { expect, test } from "vitest";
import { asImitated, comparable, ordered } from "../support/comparable.ts";
import { historiesOf, SCHEMA } from "../support/histories.ts";
import { OwnPeer, type Peer, RealPeer } from "../support/peer.ts";
import { schemas } from "../support/schemas.ts";

const RUNS = Number(process.env["RUNS"] ?? 30);

async function dialogue(peer: Peer, schema: JsonObject, history: readonly (readonly JsonObject[])[]): Promise<Json[]> {
  const told: Json[] = [];
  const { name, tables: all } = parseSchema(schema);
  const tables = [...all].map(([table, { columns }]) => [table, { columns: [...columns.keys()] }] as const);
  const condition = all.has("Root")
    ? { Root: { columns: ["name", "numbers", "map"], where: [["a", ">", 0]] } }
    : {
        A: {
          columns: ["a"],
          where: history
            .flat()
            .flatMap(({ table, where }) => (table === "A" ? ((where ?? []) as Json[]) : []))
            .slice(0, 2),
        },
      };
  await peer.call("monitor", [name, `${name} v1`, Object.fromEntries(tables)]);
  await peer.call("monitor_cond", [name, `${name} v2`, Object.fromEntries(tables)]);
  told.push(ordered((await peer.call("monitor_cond", [name, `${name} some`, condition])) as Json));
  for (const operations of history) {
    const given = await peer.call("transact", [name, ...operations]);
    const answer = comparable(peer instanceof RealPeer ? asImitated(given, operations) : given, operations);
    const notices = [...peer.notices()].sort((a, b) => (String(a.params[0]) < String(b.params[0]) ? -1 : 1));
    told.push(ordered([operations as Json, answer, notices as unknown as Json]));
  }
  const rows = tables.map(([table, { columns }]) => ({
    op: "select",
    table,
    where: [],
    columns: ["_uuid", ...columns],
  }));
  told.push(ordered((await peer.call("transact", [name, ...rows])) as Json));
  return told;
}

test.skipIf(ovsVersion() === undefined)(
  `${RUNS} random histories, half of them with a random schema`,
  async () => {
    const { seed = Date.now() } = fc.readConfigureGlobal();
    // Drawn beforehand, because the real server needs all schemas when it starts.
    const drawn = await fc.sample(
      fc
        .oneof(fc.constant<JsonObject>(SCHEMA), schemas)
        .chain((schema) => fc.tuple(fc.constant(schema), historiesOf(schema))),
      { numRuns: RUNS, seed },
    );
    const runs = drawn.map(([schema, history], at) => ({ schema: { ...schema, name: `Lab${at}` }, history }));
    await using server = await startStandalone({ schemas: runs.map(({ schema }) => schema), listen: "unix" });
    using real = new RealPeer(server.unix);
    for (const { schema, history } of runs) {
      const theirs = await dialogue(real, schema, history);
      const own = await dialogue(new OwnPeer(schema), schema, history);
      for (const [at, each] of theirs.entries())
        expect(own[at], `OVNHA_SEED=${seed} ${stringifyJson(schema)}`).toEqual(each);
    }
  },
  600_000,
);
