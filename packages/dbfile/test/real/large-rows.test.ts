/** Differences change a large row without writing it again. The result must be that of the same row without its ballast, and of a server. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Json, JsonObject } from "@ovnha/client/core";
import { freePort, realOvs, removeFolder, temporaryFolder } from "@ovnha/testkit";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { countRows, flatten, replay } from "../../src/index.ts";
import { dbFile, fileBytes } from "../support/memory-file.ts";
import { serverRows } from "../support/oracle.ts";
import { eid, HEADER, row, SID, unlimited } from "../support/samples.ts";

const to = (refType: string): JsonObject => ({ type: "uuid", refTable: "Port", refType });
const SCHEMA = {
  name: "Zoo",
  version: "1.0.0",
  tables: {
    Switch: {
      isRoot: true,
      indexes: [["name", "tags"]],
      columns: {
        ballast: { type: "string" },
        name: { type: "string" },
        tags: { type: { key: "integer", ...unlimited } },
        ports: { type: { key: to("strong"), ...unlimited } },
        watched: { type: { key: "string", value: to("weak"), ...unlimited } },
        vips: { type: { key: "string", value: "integer", ...unlimited } },
        needed: { type: { key: "integer", min: 1, max: "unlimited" } },
      },
    },
    Port: { columns: { name: { type: "string" } } },
    Ballast: { isRoot: true, columns: { text: { type: "string" } } },
  },
};
const [SWITCHES, PORTS] = [
  ["1", "2"],
  ["4", "5", "6", "7"],
];
const ref = (digit: string): Json => ["uuid", row(digit)];

/** The other table keeps the snapshot larger than the log, so that `flatten` leaves it in the file. */
function snapshot(ballast: string): JsonObject {
  const ports = ["set", PORTS.map(ref)];
  return {
    Switch: Object.fromEntries(SWITCHES.map((name) => [row(name), { ballast, name, ports, needed: ["set", [1, 2]] }])),
    Port: Object.fromEntries(PORTS.map((digit) => [row(digit), {}])),
    Ballast: { [row("9")]: { text: "x".repeat(20_000) } },
  };
}

function memberFile(ballast: string, entries: readonly object[], address = "tcp:127.0.0.1:6644"): Buffer {
  const servers = { local_address: address, prev_servers: { [SID]: address } };
  const header = { ...HEADER, ...servers, prev_data: [SCHEMA, snapshot(ballast)] };
  const log = entries.map((rows, at) => ({ term: 2, index: 11 + at, eid: eid(11 + at), data: [null, rows] }));
  return fileBytes("CLUSTER", [header, { term: 2 }, ...log, { commit_index: 10 + entries.length }] as Json[]);
}

const port = fc.constantFrom(...PORTS);
const setOf = (element: fc.Arbitrary<unknown>) =>
  fc.uniqueArray(element, { minLength: 1, maxLength: 2, selector: String }).map((elements) => ["set", elements]);
const mapOf = (value: fc.Arbitrary<unknown>) =>
  fc.dictionary(fc.constantFrom("a", "b"), value).map((pairs) => ["map", Object.entries(pairs)]);
const columns = {
  name: fc.constantFrom("1", "2", "3"),
  tags: setOf(fc.nat(1)),
  ports: setOf(port.map(ref)),
  watched: mapOf(port.map(ref)),
  vips: mapOf(fc.nat(2)),
};
/** With `more`, there are entries that a server cannot read. */
const entryOf = (more: object) =>
  fc.record(
    {
      Switch: fc.dictionary(
        fc.constantFrom(...SWITCHES).map(row),
        fc.record({ ...columns, ...more }, { requiredKeys: [] }),
      ),
      Port: fc.dictionary(port.map(row), fc.constant({}), { maxKeys: 1 }),
      _is_diff: fc.constantFrom(true, true, true, false),
    },
    { requiredKeys: ["Switch", "_is_diff"] },
  );

const LARGE = "x".repeat(2_000);
const folder = temporaryFolder();
afterAll(() => removeFolder(folder));
let files = 0;
const newPath = (): string => join(folder, `${files++}.db`);

async function outcomeOf(file: Parameters<typeof replay>[0]) {
  const { content, skipped } = await replay(file);
  const rows = [...content.tables.values()]
    .flatMap((table) => [...table])
    .map(({ ballast: _ballast, ...rest }) => rest);
  return { rows: new Map(rows.map((one) => [one._uuid, one])), skipped: skipped.map(({ index }) => index) };
}

test("a large row ends as a small one does, in memory and in place", async () => {
  const lastEntry = fc.constantFrom({}, { Switch: { [row("1")]: null }, _is_diff: true });
  const entry = entryOf({
    needed: fc.oneof({ weight: 9, arbitrary: setOf(fc.nat(2)) }, { weight: 1, arbitrary: fc.constant("text") }),
  });
  let [applied, skipped] = [0, 0];
  const property = fc.asyncProperty(fc.array(entry, { maxLength: 12 }), lastEntry, async (changes, last) => {
    const entries = [...changes, last];
    const expected = await outcomeOf(dbFile(memberFile("", entries)));
    const large = dbFile(memberFile(LARGE, entries));
    expect(await outcomeOf(large)).toEqual(expected);
    const flat = newPath();
    await flatten(large, flat);
    expect((await outcomeOf(flat)).rows).toEqual(expected.rows);
    expect((await countRows(large)).rows).toEqual((await replay(large)).content.counts());
    skipped += expected.skipped.length;
    applied += changes.length - expected.skipped.length;
  });
  await fc.assert(property, { numRuns: 200 });
  expect(Math.min(applied, skipped)).toBeGreaterThan(50);
});

test.skipIf(realOvs() === "skip").each([1, 2, 3])("a large row ends as on a server, seed %i", async (seed) => {
  const entries = await fc.sample(entryOf({}), { seed, numRuns: 60 });
  const [file, flat] = [newPath(), newPath()];
  writeFileSync(file, memberFile(LARGE, [...entries, {}], `tcp:127.0.0.1:${await freePort()}`));
  await flatten(file, flat);
  expect(await serverRows(flat, "Zoo")).toEqual(await serverRows(file, "Zoo"));
});
