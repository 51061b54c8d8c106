/** Entries that a server does not apply: `replay` has the rows that the server has, and a new file can be made of them. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Json, JsonObject } from "@ovnha/client/core";
import { freePort, realOvs, removeFolder, temporaryFolder } from "@ovnha/testkit";
import * as fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { rowsOf } from "../../src/create/edge/content-of.ts";
import { createStandalone, type Replayed, replay } from "../../src/index.ts";
import { dbFile, fileBytes } from "../support/memory-file.ts";
import { serverRows } from "../support/oracle.ts";
import { eid, HEADER, row, SID, unlimited } from "../support/samples.ts";

const to = (refTable: string, refType = "strong"): JsonObject => ({ type: "uuid", refTable, refType });
const name = { type: "string" };
const SCHEMA = {
  name: "Zoo",
  version: "1.0.0",
  tables: {
    Top: { isRoot: true, indexes: [["name"]], columns: { name, parts: { type: { key: to("Part"), ...unlimited } } } },
    Part: {
      indexes: [["name"]],
      columns: {
        name,
        parts: { type: { key: to("Part"), ...unlimited } },
        tops: { type: { key: "string", value: to("Top", "weak"), ...unlimited } },
      },
    },
    Needs: { isRoot: true, maxRows: 2, columns: { top: { type: { key: to("Top", "weak") } } } },
  },
};

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));
let number = 0;
const path = (): string => join(folder, `${number++}.db`);
const ref = (digit: string): Json => ["uuid", row(digit)];

function memberFile(snapshot: JsonObject, entries: readonly JsonObject[], address = "tcp:127.0.0.1:6644"): Buffer {
  const header = { ...HEADER, local_address: address, prev_servers: { [SID]: address }, prev_data: [SCHEMA, snapshot] };
  const log = entries.map((rows, at) => ({ term: 2, index: 11 + at, eid: eid(11 + at), data: [null, rows] }));
  return fileBytes("CLUSTER", [header, { term: 2 }, ...log, { commit_index: 10 + entries.length }]);
}

/** Replays the entries, and compares the rows with those of a real server, if there is one. */
async function replayed(snapshot: JsonObject, entries: readonly JsonObject[]): Promise<Replayed> {
  const file = path();
  // A server answers no transaction while it cannot read the last entry of its log.
  writeFileSync(file, memberFile(snapshot, [...entries, {}], `tcp:127.0.0.1:${await freePort()}`));
  const result = await replay(file, { includeUncommitted: true, untilBad: true });
  const made = await createStandalone({ path: path(), schema: SCHEMA, rows: rowsOf(result.content) });
  expect(made.leftOut).toMatchObject({ rows: 0, weakReferences: 0 });
  if (realOvs() === "present") expect(await serverRows(made.path, "Zoo")).toEqual(await serverRows(file, "Zoo"));
  return result;
}

const FIRST = {
  Top: { [row("1")]: { name: "one", parts: ref("4") } },
  Part: { [row("4")]: { name: "four" } },
  Needs: { [row("8")]: { top: ref("1") } },
};
const LATER = { Top: { [row("3")]: { name: "later" } } };
const needs = { top: ref("1") };

describe("an entry that breaks a rule", () => {
  test.each<[string, JsonObject]>([
    ["table Top would have the same name", { Top: { [row("2")]: { name: "one" } } }],
    ["column parts of table Top would refer", { Top: { [row("2")]: { name: "two", parts: ref("5") } } }],
    ["of table Part, which would not exist", { Part: { [row("4")]: null } }],
    ["table Needs would lose a required reference to table Top", { Top: { [row("1")]: null } }],
    ["table Needs would have 3 rows", { Needs: { [row("9")]: needs, [row("a")]: needs } }],
    ["table Part is deleted, but does not exist", { Top: { [row("2")]: { name: "two" } }, Part: { [row("5")]: null } }],
    ["of table Top", { Top: { [row("2")]: { name: 2 } } }],
    ["table Top has no column", { Top: { [row("1")]: { size: 5 } } }],
    ["no table", { Top: { [row("2")]: { name: "two" } }, Other: {} }],
  ])("is skipped, and the next one counts: %s", async (reason, entry) => {
    const { content, ...rest } = await replayed(FIRST, [entry, LATER]);
    expect(rest).toMatchObject({ index: 13, stoppedBy: undefined });
    expect(rest.skipped).toEqual([{ index: 11, reason: expect.stringContaining(reason) }]);
    expect(content.counts()).toEqual({ Top: 2, Part: 1, Needs: 1 });
  });

  test("stays out when the row that it collided with is deleted later", async () => {
    const twin = { Top: { [row("2")]: { name: "later" } } };
    const { content } = await replayed(FIRST, [LATER, twin, { Top: { [row("3")]: null } }]);
    expect([...(content.tables.get("Top")?.uuids() ?? [])]).toEqual([row("1")]);
  });

  test("a row of the snapshot that nothing refers to takes no name away", async () => {
    const snapshot = { ...FIRST, Part: { ...FIRST.Part, [row("5")]: { name: "five" } } };
    const entry = { Top: { [row("2")]: { name: "two", parts: ref("6") } }, Part: { [row("6")]: { name: "five" } } };
    expect((await replayed(snapshot, [entry])).skipped).toEqual([]);
  });

  test("the list has a limit", async () => {
    const entries = Array.from({ length: 150 }, () => ({ Top: { [row("2")]: { name: "one" } } }));
    expect((await replay(dbFile(memberFile(FIRST, entries)))).skipped).toHaveLength(100);
  });
});

const [top, part] = [fc.constantFrom("1", "2", "3"), fc.constantFrom("4", "5", "6", "7")];
const names = fc.constantFrom("a", "b", "c", "d", "e");
const parts = fc.uniqueArray(part, { maxLength: 2 }).map((digits) => ["set", digits.map(ref)]);
const tops = top.map((digit) => ["map", [["uuid", ref(digit)]]]);
const changes = (digit: fc.Arbitrary<string>, columns: fc.Arbitrary<object>): fc.Arbitrary<Record<string, unknown>> =>
  fc.dictionary(digit.map(row), fc.option(columns, { freq: 8 }), { maxKeys: 2 });
const anyEntry = fc.record(
  {
    Top: changes(top, fc.record({ name: names, parts }, { requiredKeys: [] })),
    Part: changes(part, fc.record({ name: names, parts, tops }, { requiredKeys: [] })),
    Needs: changes(fc.constantFrom("8", "9", "a"), fc.record({ top: top.map(ref) })),
  },
  { requiredKeys: [] },
);

test.each([1, 2, 3, 7])("random entries, seed %i", async (seed) => {
  const entries: JsonObject[] = [];
  for (const [at, tables] of (await fc.sample(anyEntry, { seed, numRuns: 60 })).entries()) {
    // A server pauses at each entry that it cannot read, and may not answer a client that asks meanwhile.
    const { content } = await replay(dbFile(memberFile(FIRST, entries)));
    for (const [table, rows] of Object.entries(tables))
      for (const uuid of Object.keys(rows))
        if (rows[uuid] === null && content.tables.get(table)?.has(uuid) !== true) delete rows[uuid];
    entries.push({ ...(tables as JsonObject), _is_diff: at % 2 === 0 });
    if (at % 30 !== 29) continue;
    const { skipped, stoppedBy } = await replayed(FIRST, entries);
    expect(stoppedBy).toBeUndefined();
    expect(skipped.length).toBeGreaterThan(0);
    expect(skipped.length).toBeLessThan(entries.length);
  }
});
