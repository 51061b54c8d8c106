/** A file of the continuous backup as the source of a plan. */
import { appendFileSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { convertSource } from "../../src/execute/edge/content.ts";
import { readSource } from "../../src/survey/edge/source.ts";
import type { SourceFacts } from "../../src/survey/facts.ts";
import { CLUSTER } from "../rehearse/states.ts";
import { backupDirectory, switchRecord, writeStream } from "./stream-files.ts";

async function convertedRows(source: SourceFacts): Promise<SourceFacts["rows"]> {
  const to = join(backupDirectory(), "standalone.db");
  const expected = { ...source, clusterId: source.cid, contentBytes: undefined, rows: undefined };
  await convertSource(
    { kind: "convert", database: "nb", from: source.path, to, expect: expected, includeUncommitted: true },
    undefined,
  );
  return (await readSource(to)).rows;
}

test("has the cluster, index and time of its state, and the addresses of its site", async () => {
  expect(await readSource(writeStream(backupDirectory()))).toMatchObject({
    isContinuous: true,
    cid: CLUSTER,
    index: 40,
    takenMs: 9_000,
    addresses: ["tcp:10.0.0.1:6643", "tcp:10.0.0.2:6643", "tcp:10.0.0.3:6643"],
    problems: [],
  });
});

test.each([
  ["an incomplete record", switchRecord().slice(0, -9)],
  ["zeros", "\0".repeat(300)],
  ["garbage before a complete record", `garbage\n${switchRecord()}`],
])("ignores %s after the synced part, also if a record replaces that after the plan is made", async (_about, tail) => {
  const path = writeStream(backupDirectory());
  const { size } = statSync(path);
  appendFileSync(path, tail);
  const source = await readSource(path);
  expect(source.problems).toEqual([]);
  expect(await convertedRows(source)).toEqual({ Logical_Switch: 2 });
  truncateSync(path, size);
  appendFileSync(path, switchRecord());
  expect(await convertedRows(source)).toEqual({ Logical_Switch: 3 });
});

test.each([
  ["lacks a whole record", switchRecord().length],
  ["ends inside a record", 5],
])("a copy that %s reaches only to its last complete record", async (_about, missingBytes) => {
  const path = writeStream(backupDirectory(), { snapshotIndex: 30 });
  truncateSync(path, statSync(path).size - missingBytes);
  const source = await readSource(path);
  expect(source).toMatchObject({ index: 30, problems: [], truncation: expect.any(String) });
  expect(await convertedRows(source)).toEqual({ Logical_Switch: 1 });
});

test.each<[string, (text: string) => string]>([
  ["ends inside the snapshot", (text) => text.slice(0, -switchRecord().length - 5)],
  ["has a changed byte", (text) => `${text.slice(0, -7)}X${text.slice(-6)}`],
])("claims no index if its synced part %s", async (_about, change) => {
  const path = writeStream(backupDirectory());
  writeFileSync(path, change(readFileSync(path, "utf8")));
  expect(await readSource(path)).toMatchObject({ index: undefined, verifiedMs: undefined });
});
