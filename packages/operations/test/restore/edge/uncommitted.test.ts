/** A member's file whose crash lost the note that its last entry is committed: taken in when a cluster is lost, told either way. */
import { createHash } from "node:crypto";
import { appendFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { createCluster, replay } from "@ovnha/dbfile";
import { formatRecord } from "@ovnha/dbfile/core";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readSource } from "../../../src/index.ts";
import { takeBackup } from "@ovnha/backup";
import { convertSource } from "../../../src/execute/edge/content.ts";

const SCHEMA = {
  name: "OVN_Northbound",
  version: "1.0.0",
  tables: { T: { columns: { n: { type: "integer" } }, isRoot: true } },
};
const EID = "e0000000-0000-4000-8000-000000000000";
const OTHER = "b0000000-0000-4000-8000-000000000000";
const ROW = "a0000000-0000-4000-8000-000000000000";

const sha1Hex = (bytes: Uint8Array): string => createHash("sha1").update(bytes).digest("hex");
const folder = temporaryFolder();
const file = join(folder, "member.db");
afterAll(() => removeFolder(folder));

beforeAll(async () => {
  const { serverId } = await createCluster({ path: file, schema: SCHEMA, localAddress: "tcp:10.0.0.1:6643" });
  const servers = { [serverId]: "tcp:10.0.0.1:6643", [OTHER]: "tcp:10.0.0.2:6643" };
  const records = [
    { term: 1, index: 2, servers },
    { commit_index: 2 },
    { term: 1, index: 3, eid: EID, data: [null, { T: { [ROW]: { n: 7 } } }] },
  ];
  for (const record of records) appendFileSync(file, formatRecord("CLUSTER", JSON.stringify(record), sha1Hex));
});

test.each([
  [false, 0, /omits 1 .*--accept uncommitted/],
  [true, 1, /includes 1 .* up to index 3/],
] as const)("a backup of the file, includeUncommitted: %s", async (includeUncommitted, rows, warning) => {
  const into = join(folder, `into ${includeUncommitted}`);
  mkdirSync(into);
  const { backups, warnings } = await takeBackup({
    databases: [{ database: "OVN_Northbound", file }],
    into,
    includeUncommitted,
  });
  expect(backups[0]?.manifest.rows).toEqual({ T: rows });
  expect(warnings.join("\n")).toMatch(warning);
});

test.each([
  [true, 1],
  [false, 0],
])("a restore from the file, includeUncommitted: %s", async (includeUncommitted, rows) => {
  const source = await readSource(file, { nowMs: 0 });
  expect(source).toMatchObject({ kind: "clustered file", uncommitted: 1 });
  const to = join(folder, `restored ${includeUncommitted}.db`);
  const { databaseName, sha256, sizeBytes, schemaVersion } = source;
  const expect_ = { databaseName, sha256, sizeBytes, contentBytes: undefined, schemaVersion, rows: undefined };
  await convertSource(
    { kind: "convert", database: "nb", from: file, to, expect: expect_, includeUncommitted },
    undefined,
  );
  expect((await replay(to)).content.size).toBe(rows);
});

test("a member's file keeps its election timer as a source", async () => {
  const path = join(folder, "timer.db");
  await createCluster({ path, schema: SCHEMA, localAddress: "tcp:10.0.0.1:6643", electionTimerMs: 3_000 });
  expect(await readSource(path)).toMatchObject({ kind: "clustered file", electionTimerMs: 3_000 });
});
