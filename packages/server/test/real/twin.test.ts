/** Random transactions on our server and on ovsdb-server: the same answers, updates and rows. */
import { ovsVersion } from "@ovnha/testkit/environment";
import { startStandalone } from "@ovnha/testkit/server";
import fc from "fast-check";
import { type Json, type JsonObject, parseSchema, stringifyJson } from "@ovnha/ovsdb/core";
import { expect, test } from "vitest";
import { historiesOf, SCHEMA } from "../support/histories.ts";
import { type Answer, OwnPeer, type Peer, RealPeer } from "../support/peer.ts";
import { schemas } from "../support/schemas.ts";

const RUNS = Number(process.env["RUNS"] ?? 30);

const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}$/;
const text = stringifyJson;

/** Rows in one order, since the real server sends them in that of a hash; and random uuids as one word. */
function ordered(json: Json): Json {
  if (typeof json === "string") return UUID.test(json) && !json.includes("0000000-0000-4000-8000-") ? "random" : json;
  // ovsdb-server prints the real -0, which it takes for 0.
  if (json === 0) return 0;
  if (Array.isArray(json)) {
    const all = (json as readonly Json[]).map(ordered);
    return (all[0] === "set" || all[0] === "map") && Array.isArray(all[1])
      ? [all[0], [...(all[1] as Json[])].sort((a, b) => (text(a) < text(b) ? -1 : 1))]
      : all;
  }
  if (typeof json !== "object" || json === null) return json;
  const members = Object.entries(json as Record<string, Json>).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(
    members.map(([name, value]) => {
      const all = ordered(value);
      return [name, name === "rows" ? [...(all as Json[])].sort((a, b) => (text(a) < text(b) ? -1 : 1)) : all];
    }),
  );
}

/** The errors that one of several columns can cause, and those that a mutation can cause in one of several rows. */
const OF_A_COLUMN = ["syntax error", "constraint violation", "unknown column", "ovsdb error"];
const OF_A_ROW = ["constraint violation", "domain error", "range error"];

/**
 * The real server looks at columns and rows in the order of a hash, so another one of several errors may be the first. Of such
 * errors only the tag is compared, and only its group if the order can change the tag too. The checks of a commit have a fixed order.
 */
function comparable(answer: Answer, operations: readonly JsonObject[]): Json {
  if (answer.error !== undefined || !Array.isArray(answer.result)) return answer as Json;
  return (answer.result as readonly Json[]).map((result, at): Json => {
    const isError = typeof result === "object" && result !== null && "error" in result;
    if (!isError) return result;
    const error = (result as JsonObject)["error"] as string;
    if (at >= operations.length) return { error };
    const {
      row = {},
      mutations = [],
      where = [],
    } = operations[at] as { row?: JsonObject; mutations?: Json[]; where?: Json[][] };
    if (Object.keys(row).length > 1) return { error: OF_A_COLUMN.includes(error) ? "of a column" : error };
    if (mutations.length === 0) return result;
    const isOneRow = where.some((clause) => clause[0] === "_uuid" && clause[1] === "==");
    return { error: !isOneRow && OF_A_ROW.includes(error) ? "of a row" : error };
  });
}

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
    const answer = comparable(await peer.call("transact", [name, ...operations]), operations);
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
    const runs = fc
      .sample(
        fc
          .oneof(fc.constant<JsonObject>(SCHEMA), schemas)
          .chain((schema) => fc.tuple(fc.constant(schema), historiesOf(schema))),
        { numRuns: RUNS, seed },
      )
      .map(([schema, history], at) => ({ schema: { ...schema, name: `Lab${at}` }, history }));
    await using server = await startStandalone({ schemas: runs.map(({ schema }) => schema), listen: "unix" });
    using real = new RealPeer(server.unix);
    for (const { schema, history } of runs) {
      const theirs = await dialogue(real, schema, history);
      const own = await dialogue(new OwnPeer(schema), schema, history);
      for (const [at, each] of theirs.entries()) expect(own[at], `OVNHA_SEED=${seed} ${text(schema)}`).toEqual(each);
    }
  },
  600_000,
);
