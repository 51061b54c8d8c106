/** The source of a restore: other users may exchange it, and a running server appends to it. Only a copy is ever read. */
import { createHash } from "node:crypto";
import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { createCluster, createStandalone, replay } from "@ovnha/dbfile";
import { formatRecord } from "@ovnha/dbfile/core";
import { ovsdbTransact, removeFolder, startStandalone, temporaryFolder } from "@ovnha/testkit";
import { afterEach, beforeEach, expect, test } from "vitest";
import { convertSource } from "../../../src/execute/edge/content.ts";
import { performAll } from "../../../src/execute/edge/actions.ts";
import type { Context } from "../../../src/execute/edge/context.ts";
import { Host } from "@ovnha/backup/internal";
import { readSource } from "../../../src/index.ts";
import type { SourceFacts } from "../../../src/survey/facts.ts";
import { localRunner } from "@ovnha/runner";

const SCHEMA = {
  name: "OVN_Northbound",
  version: "1.0.0",
  tables: { T: { columns: { n: { type: "integer" } }, isRoot: true } },
};

const record = (content: object, magic: "JSON" | "CLUSTER" = "JSON"): Uint8Array =>
  formatRecord(magic, JSON.stringify(content), (bytes) => createHash("sha1").update(bytes).digest("hex"));

let folder: string;
let path: string;
let to: string;
beforeEach(async () => {
  folder = temporaryFolder();
  path = join(folder, "nb.db");
  to = join(folder, "standalone.db");
  const uuid = "a0000000-0000-4000-8000-000000000000";
  await createStandalone({ path, schema: SCHEMA, rows: [{ table: "T", uuid, columns: { n: 1 } }] });
});
afterEach(() => removeFolder(folder));

function convert({ databaseName, sha256, sizeBytes, schemaVersion }: SourceFacts, more: object = {}) {
  const expected = { databaseName, sha256, sizeBytes, contentBytes: undefined, schemaVersion, rows: undefined };
  const action = { kind: "convert", database: "nb", from: path, to, includeUncommitted: true } as const;
  return convertSource({ ...action, expect: { ...expected, ...more } }, undefined);
}

test("the file of a running server is a source, with what is appended after the plan", async () => {
  await using server = await startStandalone({ databaseFiles: [path], listen: "unix" });
  const insert = (n: number) => ovsdbTransact(server.remote, SCHEMA.name, [{ op: "insert", table: "T", row: { n } }]);
  await insert(2);
  const source = await readSource(path, { nowMs: 0 });
  expect(source).toMatchObject({ rows: { T: 2 }, problems: [] });
  await insert(3);
  await convert(source);
  expect((await replay(to)).content.size).toBe(3);
});

test("a long log needs only the room of the rows that are left, and its size is not the size of the content", async () => {
  const uuid = "a0000000-0000-4000-8000-000000000000";
  const changes = Array.from({ length: 500 }, (_, n) => record({ T: { [uuid]: { n } } }));
  appendFileSync(path, Buffer.concat(changes));
  const { sizeBytes, contentBytes, rows, problems } = await readSource(path, { nowMs: 0 });
  expect({ rows, problems }).toEqual({ rows: { T: 1 }, problems: [] });
  expect(contentBytes).toBeGreaterThan(0);
  expect(contentBytes).toBeLessThan(sizeBytes / 50);
});

test("a file that ends within a record is refused, but can be accepted: a crash and an incomplete copy look alike", async () => {
  appendFileSync(path, record({ T: {} }).subarray(0, -5));
  const source = await readSource(path, { nowMs: 0 });
  expect(source.problems).toEqual([expect.stringMatching(/last record, at offset \d+, is truncated.*crash.*copy/)]);
  await convert(source);
  expect((await replay(to)).content.size).toBe(1);
});

test("of a member's file with damage in its middle, the rows before it can be restored if the operator accepts that", async () => {
  path = join(folder, "member.db");
  const uuid = "a0000000-0000-4000-8000-000000000000";
  const rows = [{ table: "T", uuid, columns: { n: 1 } }];
  await createCluster({ path, localAddress: "tcp:10.0.0.1:6643", schema: SCHEMA, rows });
  const note = Buffer.from(record({ commit_index: 1 }, "CLUSTER"));
  appendFileSync(path, Buffer.concat([Buffer.from(note).fill("x", note.length - 5), note]));
  const source = await readSource(path, { nowMs: 0 });
  expect(source).toMatchObject({ rows: { T: 1 }, problems: [expect.stringContaining("later records are lost")] });
  await convert(source);
  expect((await replay(to)).content.size).toBe(1);
});

test("a source that was exchanged after it was checked is refused, and leaves nothing", async () => {
  const source = await readSource(path, { nowMs: 0 });
  writeFileSync(path, "OVSDB JSON another file, which is longer than the first one was".repeat(20));
  await expect(convert(source)).rejects.toMatchObject({
    code: "INCONSISTENT",
    remedy: expect.stringContaining("new operation"),
  });
  expect(readdirSync(folder)).toEqual(["nb.db"]);
});

test("a packed file without a manifest is read again by the plan, and refused if it has other rows by then", async () => {
  const plain = readFileSync(path);
  writeFileSync(path, gzipSync(plain));
  const source = await readSource(path, { nowMs: 0 });
  expect(source).toMatchObject({ kind: "standalone file", rows: { T: 1 }, problems: [] });
  writeFileSync(path, gzipSync(plain.subarray(0, -1)));
  await expect(convert(source)).rejects.toMatchObject({ code: "INCONSISTENT" });
  writeFileSync(path, gzipSync(plain, { level: 1 }));
  await convert(source);
  expect(readFileSync(to)).toEqual(plain);
  // A plan that is resumed after this step does not need the source.
  rmSync(path);
  await convert(source);
  expect(readdirSync(folder)).toEqual(["standalone.db"]);
});

test("a compressed backup with a manifest is restored from the bytes that the manifest describes", async () => {
  const plain = readFileSync(path);
  const packed = gzipSync(plain);
  writeFileSync(path, packed);
  const sha256 = createHash("sha256").update(packed).digest("hex");
  const source = { databaseName: SCHEMA.name, schemaVersion: "1.0.0" } as SourceFacts;
  await convert(source, { sha256, sizeBytes: packed.length, contentBytes: plain.length });
  expect(readFileSync(to)).toEqual(plain);
});

test("a compressed backup is never unpacked beyond the size in its manifest", async () => {
  path = join(folder, "nb.db.gz");
  const bomb = gzipSync(Buffer.alloc(20_000_000));
  writeFileSync(path, bomb);
  const sha256 = createHash("sha256").update(bomb).digest("hex");
  const source = { databaseName: SCHEMA.name, schemaVersion: "1.0.0" } as SourceFacts;
  await expect(convert(source, { sha256, sizeBytes: bomb.length, contentBytes: 1_000 })).rejects.toMatchObject({
    code: "DAMAGED",
    message: expect.stringContaining(" 1000 bytes"),
  });
  expect(readdirSync(folder).sort()).toEqual(["nb.db", "nb.db.gz"]);
});

test("a new file that disappeared is an error: a server started without it might make an empty database", async () => {
  const host = new Host("a", localRunner());
  const context = { host: () => host } as unknown as Context;
  const move = { kind: "move", at: "a", from: join(folder, "ready"), to } as const;
  await expect(performAll([{ ...move, required: true }], context)).rejects.toMatchObject({ code: "NOT_FOUND" });
  expect((await performAll([move], context)).moves).toEqual([{ at: "a", text: `${move.from} does not exist` }]);
});

test("a new file that was damaged here does not stay on its host, and the error names it", async () => {
  const sha256 = createHash("sha256").update("made").digest("hex");
  const context = { host: () => new Host("a", localRunner()), fact: () => sha256 } as unknown as Context;
  const [from, owner] = [join(folder, "new.db"), { user: `${process.getuid?.()}`, group: `${process.getgid?.()}` }];
  const put = { kind: "put", at: "a", from, to, sha256: { fact: "hash" }, owner, mode: 0o640 } as const;
  const before = readdirSync(folder);
  writeFileSync(from, "damaged");
  await expect(performAll([put], context)).rejects.toMatchObject({ code: "DAMAGED", path: from });
  expect(readdirSync(folder).sort()).toEqual([...before, "new.db"].sort());
  writeFileSync(from, "made");
  await performAll([put], context);
  expect(readFileSync(to, "utf8")).toBe("made");
});
