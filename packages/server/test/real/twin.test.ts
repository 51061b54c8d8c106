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
    return all[0] === "set" || all[0] === "map"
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

/**
 * Errors of rows with several columns, or of changes to several rows, are compared by their presence: the real server looks at
 * columns and rows in the order of a hash, so another one of several errors may be the first.
 */
function comparable(answer: Answer, operations: readonly JsonObject[]): Json {
  if (answer.error !== undefined || !Array.isArray(answer.result)) return answer as Json;
  return (answer.result as readonly Json[]).map((result, at): Json => {
    const isError = typeof result === "object" && result !== null && "error" in result;
    if (!isError) return result;
    const { row = {}, mutations = [] } = (operations[at] ?? {}) as { row?: JsonObject; mutations?: readonly Json[] };
    const isSure = at < operations.length && Object.keys(row).length < 2 && mutations.length === 0;
    return isSure ? result : { error: "some" };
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
