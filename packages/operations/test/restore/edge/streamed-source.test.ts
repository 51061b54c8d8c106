/** What a restore must notice although it does not keep the rows, and what it finds in its work folder after a kill. */
import { createHash, randomUUID } from "node:crypto";
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatRecord } from "@ovnha/dbfile/core";
import { countRows } from "@ovnha/dbfile";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterEach, beforeEach, expect, test } from "vitest";
import { convertSource, makeMemberFiles } from "../../../src/execute/edge/content.ts";
import { readSource } from "../../../src/index.ts";

const SCHEMA = {
  name: "OVN_Northbound",
  version: "1.0.0",
  tables: { T: { columns: { n: { type: "integer" } }, isRoot: true } },
};
const ROW = '"a0000000-0000-4000-8000-000000000000":{"n":1}';

const record = (text: string): Uint8Array =>
  formatRecord("JSON", text, (bytes) => createHash("sha1").update(bytes).digest("hex"));

let folder: string;
let from: string;
beforeEach(() => {
  folder = temporaryFolder();
  from = join(folder, "nb.db");
});
afterEach(() => removeFolder(folder));

function writeSource(rows: string, end: string = ""): void {
  writeFileSync(from, Buffer.concat([record(JSON.stringify(SCHEMA)), record(`{"T":{${rows}}}`), Buffer.from(end)]));
}

async function convert(to: string): Promise<unknown> {
  const { databaseName, sha256, sizeBytes, schemaVersion } = await readSource(from);
  const expected = { databaseName, sha256, sizeBytes, contentBytes: undefined, schemaVersion, rows: undefined };
  const action = { kind: "convert", database: "nb", from, to, includeUncommitted: true, expect: expected } as const;
  return await convertSource(action, undefined);
}

test("a first transaction that turns out to be faulty does not become an empty database", async () => {
  writeSource(`${ROW},${ROW}`, "OVSDB JSON 9");
  const to = join(folder, "standalone.db");
  await expect(convert(to)).rejects.toMatchObject({ code: "DAMAGED", message: expect.stringContaining("twice") });
  expect(existsSync(to)).toBe(false);
});

test("a standalone file has no rows before its first transaction", async () => {
  writeSource(ROW);
  const { index, rows } = await countRows(from, { index: 0 });
  expect({ index, rows }).toEqual({ index: 0, rows: {} });
});

test("the drafts of a killed attempt are removed, because the plan has no room for them", async () => {
  writeSource(ROW);
  const drafts = [".s.db.0123456789ab.tmp", ".a.db.0123456789ab.tmp", "a.db.rows-01234567"];
  const others = [".other.db.0123456789ab.tmp", "a.db.rows-of-mine"];
  for (const name of [...drafts, ".a.db.rows-01234567.0123456789ab.tmp", ...others])
    writeFileSync(join(folder, name), "x");
  await convert(join(folder, "s.db"));
  const [sid, address] = [randomUUID(), "tcp:10.0.0.1:6643"];
  const finished = { servers: { [sid]: address }, index: 1, entryId: randomUUID(), dateMs: 0 };
  const files = { from: join(folder, "s.db"), to: join(folder, "a.db") };
  const member = { member: "a", address, sid, cid: randomUUID(), electionTimerMs: undefined, finished };
  await makeMemberFiles([{ kind: "create-cluster", database: "nb", ...files, ...member }], undefined);
  expect(readdirSync(folder).sort()).toEqual([...others, "a.db", "nb.db", "s.db"].sort());
});
