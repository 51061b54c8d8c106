/** The readers and writers that leave the snapshot in its file must agree with `replay`, whatever the log does. */
import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Json, JsonObject } from "@ovnha/client/core";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, expect, test } from "vitest";
import { Budget } from "../../src/budget.ts";
import { compareFileRows } from "../../src/history/compare-rows.ts";
import { checkCluster, countRows, createClusterFiles, type DbFile, flatten, replay } from "../../src/index.ts";
import { compareRows } from "../../src/history/edge/compare-rows.ts";
import { FileRows } from "../../src/replay/file-rows.ts";
import { replayInPlace } from "../../src/replay/replay-in-place.ts";
import { finish } from "../../src/scan/slices.ts";
import type { ClusterSurvey } from "../../src/survey/survey.ts";
import { dbFile, fileBytes } from "../support/memory-file.ts";
import { eid, HEADER } from "../support/samples.ts";

const refs = (refTable: string, refType: string): Json => ({
  type: { key: { type: "uuid", refTable, refType }, min: 0, max: "unlimited" },
});
const name = { type: "string" };
const SCHEMA = {
  name: (HEADER as JsonObject)["name"] as string,
  version: "1.0.0",
  tables: {
    Global: { isRoot: true, maxRows: 1, columns: { name } },
    Switch: { isRoot: true, columns: { name, ports: refs("Port", "strong") } },
    Group: { isRoot: true, columns: { ports: refs("Port", "weak") } },
    Port: { indexes: [["name"]], columns: { name, note: name } },
    Binding: {
      isRoot: true,
      indexes: [["key", "datapath"]],
      columns: { key: { type: "integer" }, datapath: { type: "uuid" } },
    },
  },
};
const id = (kind: number, number: number): string =>
  `${kind}${String(number).padStart(7, "0")}-0000-4000-8000-000000000000`;
const ports = (...numbers: number[]): Json => ["set", numbers.map((number) => ["uuid", id(1, number)])];
const range = (length: number): number[] => Array.from({ length }, (_, number) => number);
const table = (kind: number, rows: readonly Json[]): Json =>
  Object.fromEntries(rows.map((row, at) => [id(kind, at), row]));
/** Switch N has the ports 2N and 2N + 1. The last switch shares port 0, and the group has port 3. */
const ROWS = {
  Global: table(4, [{ name: "x".repeat(3_000) }]),
  Port: table(
    1,
    range(8).map((number) => ({ name: `p${number}` })),
  ),
  Switch: table(2, [...range(4).map((number) => ({ ports: ports(2 * number, 2 * number + 1) })), { ports: ports(0) }]),
  Group: table(3, [{ ports: ports(3) }]),
};
const FIRST = (HEADER as JsonObject)["prev_index"] as number;

function member(log: readonly JsonObject[], rows: Json = ROWS): DbFile {
  const entries = log.map((changes, at) => ({
    term: 3,
    index: FIRST + 1 + at,
    eid: eid(at),
    data: [null, { ...changes, _is_diff: true }],
  }));
  const header = { ...(HEADER as JsonObject), prev_data: [SCHEMA, rows] };
  return dbFile(fileBytes("CLUSTER", [header, { term: 3 }, ...entries, { commit_index: FIRST + log.length }]));
}

/** Valid changes, and ones that break a rule only because of a row that no entry names. */
function change(draw: (below: number) => number): JsonObject {
  const [port, fresh] = [draw(8), 8 + draw(3)];
  const toggle = (number: number, of: number): JsonObject => ({ Switch: { [id(2, number)]: { ports: ports(of) } } });
  const choices: JsonObject[] = [
    { Port: { [id(1, port)]: { note: `n${draw(9)}` } } },
    { Port: { [id(1, port)]: { name: `p${draw(24)}` } } },
    { Port: { [id(1, fresh)]: { name: `p${draw(24)}` } }, ...toggle(draw(5), fresh) },
    { Port: { [id(1, port)]: null }, ...toggle(port >> 1, port) },
    toggle(draw(5), draw(9)),
    { Group: { [id(3, draw(2))]: { ports: ports(draw(9)) } } },
    { Global: { [id(4, draw(2))]: { name: "y" } } },
    { Switch: { [id(2, 3 + draw(2))]: null } },
  ];
  return choices[draw(choices.length)] as JsonObject;
}

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));
const rowsOf = async (file: DbFile | string): Promise<unknown> =>
  [...(await replay(file)).content.tables.values()].map((rows) => new Map([...rows].map((row) => [row._uuid, row])));

test("a replay in place has the rows of replay, and gives up only where a rule steps in", async () => {
  let seed = 28;
  const draw = (below: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % below;
  };
  let inPlace = 0;
  for (let round = 0; round < 400; round++) {
    const log = range(1 + draw(3)).map(() => change(draw));
    const file = member(log);
    const { content, skipped } = await replay(file);
    const survey = (await file.survey()) as ClusterSurvey;
    expect((await countRows(file)).rows, JSON.stringify(log)).toEqual(content.counts());
    let found: FileRows | undefined;
    try {
      found = finish(replayInPlace(survey, (of) => file.reread(of), {}, new Budget()))?.rows;
    } catch (error) {
      expect(error).toMatchObject({ code: "BAD_TRANSACTION" });
    }
    if (found === undefined) continue;
    inPlace++;
    const changes = finish(compareFileRows(new FileRows(content), found, () => new Budget()));
    const different = changes.filter(({ missing, changed, added }) => missing + changed + added > 0);
    expect({ skipped, different }, JSON.stringify(log)).toEqual({ skipped: [], different: [] });
  }
  expect(inPlace).toBeGreaterThan(100);
  expect(inPlace).toBeLessThan(350);
});

test("an entry that the server skips is not written, although a later one would make up for its fault", async () => {
  const twin = { Port: { [id(1, 1)]: { name: "p2", note: "never applied" } } };
  const file = member([twin, { Port: { [id(1, 1)]: { name: "other" } } }]);
  const path = join(folder, "skipped.db");
  expect((await flatten(file, path)).skipped).toHaveLength(1);
  expect(await rowsOf(path)).toEqual(await rowsOf(file));
  expect(readFileSync(path, "utf8")).not.toContain("never applied");
});

test.each<[string, JsonObject, JsonObject, number]>([
  ["the same UUID", { datapath: ["uuid", id(6, 0)] }, { datapath: ["uuid", id(6, 0)] }, 1],
  ["another UUID", { datapath: ["uuid", id(6, 0)] }, { datapath: ["uuid", id(6, 1)] }, 0],
  ["the default UUID", { datapath: ["uuid", "00000000-0000-0000-0000-000000000000"] }, {}, 1],
])("an index without a string is checked against an unchanged row with %s", async (_what, old, added, skipped) => {
  const file = member([{ Binding: { [id(5, 1)]: added } }], { ...ROWS, Binding: table(5, [old]) });
  expect((await replay(file)).skipped).toHaveLength(skipped);
  expect((await countRows(file)).skipped).toHaveLength(skipped);
});

const members = (prefix: string) =>
  range(3).map((number) => ({
    path: join(folder, `${prefix}${number}.db`),
    localAddress: `tcp:10.0.0.${number + 1}:6643`,
    serverId: randomUUID(),
  }));

test("the files of all members have the rows of a source with a log, and are one cluster", async () => {
  const file = member([{ Port: { [id(1, 5)]: null }, Switch: { [id(2, 2)]: { ports: ports(5) } } }]);
  const source = join(folder, "source.db");
  writeFileSync(source, file.bytes({ start: 0, end: file.sizeBytes }));
  const made = members("whole");
  const { rows } = await createClusterFiles({ source, members: made, index: 2 ** 40, electionTimerMs: 5_000 });
  expect(rows.get("Port")).toBe(7);
  for (const { path } of made) expect(await rowsOf(path)).toEqual(await rowsOf(file));
  expect(await checkCluster(made.map(({ path }) => path))).toMatchObject({ sound: true, findings: [] });
  expect(readdirSync(folder).filter((entry) => entry.includes("whole"))).toHaveLength(3);
});

test("the files of all members have the rows of a standalone source, also if those were proved before", async () => {
  const source = join(folder, "standalone.db");
  writeFileSync(source, fileBytes("JSON", [SCHEMA, { _date: 1, ...ROWS, _comment: "a" }]));
  for (const made of [members("first"), members("again")]) {
    await createClusterFiles({ source, members: made });
    for (const { path } of made) expect(await rowsOf(path)).toEqual(await rowsOf(source));
  }
});

test("rows with which a server would start empty give no file", async () => {
  const source = join(folder, "dangling.db");
  writeFileSync(source, fileBytes("JSON", [SCHEMA, { ...ROWS, Switch: table(2, [{ ports: ports(99) }]) }]));
  await expect(createClusterFiles({ source, members: members("broken") })).rejects.toMatchObject({
    code: "BAD_TRANSACTION",
    message: expect.stringContaining("which does not exist"),
  });
  expect(readdirSync(folder).filter((entry) => entry.includes("broken"))).toEqual([]);
});

test("a comparison ignores how values are written, and finds every other difference, also in many batches", async () => {
  const before = { Switch: table(2, [{ ports: ports(1, 2) }, { ports: ports(3) }, { name: "ab" }, {}, { name: "c" }]) };
  const rows = [{ ports: ports(2, 1), name: "" }, { ports: ["uuid", id(1, 3)] }, { name: "ba" }, { ports: ports(1) }];
  const after = { Switch: { ...(table(2, rows) as JsonObject), [id(2, 8)]: {}, [id(2, 9)]: {} } };
  const wanted = { table: "Switch", rows: 5, missing: 1, changed: 2, added: 2 };
  expect(await compareRows(member([], before), member([], after))).toContainEqual(wanted);
  const held = async (content: Json): Promise<FileRows> => new FileRows((await replay(member([], content))).content);
  expect(finish(compareFileRows(await held(before), await held(after), () => new Budget(), 1))).toContainEqual(wanted);
});

test("a batch of a large table is not taken for a file with forged uuids", async () => {
  const uuidOf = (number: number): string => `${number.toString(16).padStart(8, "0")}-0000-4000-8000-000000000000`;
  const rows = Object.fromEntries(Array.from({ length: 90_000 }, (_none, number) => [uuidOf(number), {}]));
  const held = async (content: Json): Promise<FileRows> => new FileRows((await replay(member([], content))).content);
  const work = compareFileRows(await held({ Switch: rows }), await held({}), () => new Budget(), 2_000_000);
  expect(finish(work)).toContainEqual({ table: "Switch", rows: 90_000, missing: 90_000, changed: 0, added: 0 });
});

test("a comparison accepts columns whose default breaks their constraint, as OVN's schemas have them", async () => {
  const action = { type: { key: { type: "string", enum: "drop" } } };
  const rate = { type: { key: { type: "integer", minInteger: 1 } } };
  const schema = { name: "Lab", version: "1.0.0", tables: { Band: { isRoot: true, columns: { action, rate } } } };
  const file = (...rows: Json[]): DbFile => dbFile(fileBytes("JSON", [schema, { Band: table(5, rows) }]));
  expect(await compareRows(file({}, { rate: 1 }), file({}, { action: "drop", rate: 1 }))).toEqual([
    { table: "Band", rows: 2, missing: 0, changed: 1, added: 0 },
  ]);
});
