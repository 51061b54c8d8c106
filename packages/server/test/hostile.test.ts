/** Clients that send anything: the server answers an error, changes nothing, and serves the next request. */
import type { Json } from "@ovnha/client/core";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { messagesOf, OwnPeer } from "./support/peer.ts";

const SCHEMA: Json = {
  name: "Lab",
  tables: {
    Switch: {
      isRoot: true,
      columns: {
        name: { type: "string" },
        ports: { type: { key: { type: "uuid", refTable: "Port" }, min: 0, max: "unlimited" } },
        ids: { type: { key: "string", value: "integer", min: 0, max: 3 } },
      },
    },
    Port: { columns: { tag: { type: { key: "integer", min: 0, max: 1 } } } },
  },
};

/** Words of the protocol, of JavaScript, and of the schema, wherever a value may stand. */
const WORDS = [
  ..."Lab Switch Port name ports ids tag _uuid _version op insert update mutate delete select wait comment assert".split(
    " ",
  ),
  ..."commit abort table where row rows columns mutations until timeout uuid uuid-name named-uuid set map == != < includes".split(
    " ",
  ),
  ..."excludes += delete insert initial modify __proto__ constructor toString length lock durable".split(" "),
];
const word = fc.constantFrom(...WORDS);
const { any: anything } = fc.letrec<{ any: Json }>((tie) => ({
  any: fc.oneof(
    { depthSize: "small", withCrossShrink: true },
    word,
    fc.constantFrom<Json>(
      null,
      true,
      0,
      1,
      -1,
      1.5,
      2 ** 53,
      1e308,
      "",
      [],
      {},
      ["set", []],
      ["map", []],
      ["uuid", "x"],
    ),
    fc.array(tie("any"), { maxLength: 4 }),
    fc.dictionary(word, tie("any"), { maxKeys: 5 }),
  ),
}));
const operation = fc.record(
  {
    op: fc.constantFrom(
      "insert",
      "update",
      "mutate",
      "delete",
      "select",
      "wait",
      "comment",
      "assert",
      "commit",
      "abort",
    ),
    table: fc.constantFrom("Switch", "Port"),
    where: fc.oneof(fc.constant<Json>([]), anything),
    row: fc.dictionary(word, anything, { maxKeys: 3 }),
    rows: anything,
    columns: anything,
    mutations: fc.array(fc.tuple(word, word, anything), { maxLength: 2 }),
    until: fc.constantFrom("==", "!="),
    timeout: fc.constantFrom<Json>(0, -1, "0"),
  },
  { requiredKeys: ["op"] },
);
const METHODS = [
  ..."transact convert monitor monitor_cond monitor_cond_since monitor_cond_change monitor_cancel get_schema list_dbs".split(
    " ",
  ),
  ..."get_server_id lock steal unlock set_db_change_aware echo cancel __proto__ constructor".split(" "),
];
const request = fc.oneof(
  fc.tuple(
    fc.constantFrom(...METHODS),
    fc.oneof(
      fc.array(anything, { maxLength: 5 }),
      fc.array(anything, { maxLength: 4 }).map((more): Json[] => ["Lab", ...more]),
    ),
  ),
  fc.tuple(
    fc.constant("transact"),
    fc.array(operation, { minLength: 1, maxLength: 4 }).map((all): Json[] => ["Lab", ...(all as Json[])]),
  ),
);

test("no request ends the server", async () => {
  await fc.assert(
    fc.property(fc.array(request, { minLength: 1, maxLength: 12 }), (requests) => {
      const { server, session } = new OwnPeer(SCHEMA);
      for (const [at, [method, params]] of requests.entries()) server.receive(session, { id: at, method, params }, at);
      messagesOf(session);
      server.receive(session, { id: "last", method: "echo", params: ["alive"] }, 99);
      expect(session.outbox).toEqual([{ type: "result", id: "last", result: ["alive"] }]);
    }),
    { numRuns: sampleSize(500) },
  );
});
