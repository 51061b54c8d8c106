/** A new Southbound cluster gets every entry of its source, except a final uncommitted deletion of ports. */
import { createHash, randomUUID } from "node:crypto";
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { countRows, createCluster } from "@ovnha/dbfile";
import { formatRecord } from "@ovnha/dbfile/core";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, expect, test } from "vitest";
import { convertSource } from "../../../src/execute/edge/content.ts";

const TABLE = { columns: { n: { type: "integer" } }, isRoot: true };
const SCHEMA = {
  name: "OVN_Southbound",
  version: "1.0.0",
  tables: { Port_Binding: TABLE, Datapath_Binding: TABLE, Logical_Flow: TABLE },
};
const ROW = "a0000000-0000-4000-8000-000000000000";
const NEW_ROW = "a1000000-0000-4000-8000-000000000000";
const OTHER_SERVER = "b0000000-0000-4000-8000-000000000000";
const ALL = { Port_Binding: 1, Datapath_Binding: 1, Logical_Flow: 1 };

const sha1Hex = (bytes: Uint8Array) => createHash("sha1").update(bytes).digest("hex");
const entry = (index: number, changes: object) => ({ term: 1, index, eid: randomUUID(), data: [null, changes] });
const deletion = (table: string) => entry(4, { [table]: { [ROW]: null } });
const newFlow = (index: number) => entry(index, { Logical_Flow: { [NEW_ROW]: { n: 2 } } });
const folder = temporaryFolder();
afterAll(() => removeFolder(folder));

/** Converts a fetched file that has one committed row in each table, followed by `tail`. The plan expects it to reach `index`. */
async function convert(tail: object[], index: number) {
  const from = join(folder, randomUUID());
  const to = `${from}.standalone`;
  const localAddress = "tcp:10.0.0.1:6644";
  const { serverId, clusterId } = await createCluster({ path: from, schema: SCHEMA, localAddress });
  const records = [
    { term: 1, index: 2, servers: { [serverId]: localAddress, [OTHER_SERVER]: "tcp:10.0.0.2:6644" } },
    entry(3, Object.fromEntries(Object.keys(ALL).map((table) => [table, { [ROW]: { n: 1 } }]))),
    { commit_index: 3 },
    ...tail,
  ];
  for (const record of records) appendFileSync(from, formatRecord("CLUSTER", JSON.stringify(record), sha1Hex));
  const unknown = { sha256: undefined, contentBytes: undefined, schemaVersion: undefined, rows: undefined };
  const expected = { ...unknown, databaseName: SCHEMA.name, clusterId, index, term: 1, sizeBytes: 0 };
  const { warnings } = await convertSource(
    { kind: "convert", database: "sb", from, to, expect: expected, includeUncommitted: true },
    undefined,
  );
  return { rows: (await countRows(to)).rows, warnings };
}

test.each([
  ["a port", [deletion("Port_Binding")], 4],
  ["a datapath", [deletion("Datapath_Binding")], 4],
  ["a port, before a new leader's empty entry", [deletion("Port_Binding"), { term: 2, index: 5 }], 5],
])("the uncommitted deletion of %s is left out and reported", async (_name, tail, index) => {
  expect(await convert(tail, index)).toEqual({ rows: ALL, warnings: [expect.stringContaining("entry 4")] });
});

test.each([
  ["a committed deletion", [deletion("Port_Binding"), { commit_index: 4 }], 4, { Port_Binding: undefined }],
  [
    "a deletion that a later transaction builds on",
    [deletion("Port_Binding"), newFlow(5)],
    5,
    { Port_Binding: undefined, Logical_Flow: 2 },
  ],
  [
    "an entry that overwrites a deletion",
    [deletion("Port_Binding"), { ...newFlow(4), term: 2 }],
    4,
    { Logical_Flow: 2 },
  ],
  ["the deletion of another row", [deletion("Logical_Flow")], 4, { Logical_Flow: undefined }],
  ["a new port", [entry(4, { Port_Binding: { [NEW_ROW]: { n: 2 } } })], 4, { Port_Binding: 2 }],
])("%s is kept", async (_name, tail, index, changed) => {
  expect(await convert(tail, index)).toEqual({ rows: { ...ALL, ...changed }, warnings: [] });
});

test("a malformed last entry does not prevent the conversion", async () => {
  const { rows } = await convert([entry(4, { Port_Binding: { "not a UUID": null } })], 3);
  expect(rows).toEqual(ALL);
});

test("a file that is shorter than the plan expects is still refused", async () => {
  await expect(convert([deletion("Port_Binding")], 5)).rejects.toMatchObject({ code: "INCONSISTENT" });
});
