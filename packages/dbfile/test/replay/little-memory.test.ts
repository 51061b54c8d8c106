/** What replays and checks do to need little memory, against the plain way. */
import type { Json } from "@ovnha/client/core";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Budget } from "../../src/budget.ts";
import { checkContent } from "../../src/core.ts";
import { type DatabaseContent, replay } from "../../src/index.ts";
import { KeyCounts } from "../../src/replay/key-counts.ts";
import { replay as replayCore } from "../../src/replay/replay.ts";
import { hashWords, uuidText } from "../../src/rows/uuid-bytes.ts";
import { finish } from "../../src/scan/slices.ts";
import { dbFile, fileBytes } from "../support/memory-file.ts";

const uuid = (number: number): string => uuidText(number, 0, 0, 0);
const columns = { text: { type: "string" }, tags: { type: { key: "string", min: 0, max: 60_000 } } };
const SCHEMA = { name: "Test", tables: { T: { isRoot: true, columns } } };
const rowsOf = (count: number, row: (number: number) => Json, step = 1): Json => ({
  T: Object.fromEntries(Array.from({ length: count }, (_, number) => [uuid(number * step), row(number)])),
});
const textsOf = (content: DatabaseContent): string =>
  [...(content.tables.get("T")?.entries() ?? [])].map(([id, bytes]) => `${id}${Buffer.from(bytes)}`).join();

test("rows that stay in the file are the same rows, and need far less memory", async () => {
  const inserts = rowsOf(20_000, (number) => ({ text: `${number}`.padEnd(200, "x") }));
  const changes = rowsOf(3_000, (number) => (number % 3 === 0 ? { text: "changed" } : null), 5);
  const later = { T: Object.fromEntries(Array.from({ length: 15_000 }, (_, at) => [uuid(30_000 + at), {}])) };
  const file = dbFile(fileBytes("JSON", [SCHEMA, inserts, changes, later]));
  const survey = await file.survey();
  const within = (rowsInFile: boolean): DatabaseContent =>
    finish(replayCore(survey, (of) => file.reread(of), { rowsInFile }, new Budget(4_000_000))).content;
  expect(() => within(false)).toThrow("--max-old-space-size");
  const [content, { content: plain }] = [within(true), await replay(file)];
  expect(content.size).toBe(33_000);
  expect(textsOf(content) === textsOf(plain)).toBe(true);
  for (const number of [19_999, 0, 7, 5, 44_999])
    expect(content.tables.get("T")?.json(uuid(number))).toEqual(plain.tables.get("T")?.json(uuid(number)));
});

test("rows cannot stay in a file that the replay closes", async () => {
  await expect(replay("any.db", { rowsInFile: true })).rejects.toMatchObject({ code: "ARGUMENT" });
});

test("the elements at the end of a long row are checked and counted", async () => {
  const faultsOf = async (count: number, ...last: Json[]): Promise<string[]> => {
    const tags = ["set", [...Array.from({ length: count }, (_, at) => `tag-${at}`), ...last]];
    const { content } = await replay(dbFile(fileBytes("JSON", [SCHEMA, rowsOf(1, () => ({ tags }))])));
    return [...checkContent(content)].flatMap((fault) => fault?.message ?? []);
  };
  expect(await faultsOf(60_000)).toEqual([]);
  expect(await faultsOf(60_001)).toEqual([expect.stringContaining("has 60001 elements")]);
  expect(await faultsOf(50_000, "tag-1")).toEqual([expect.stringContaining("duplicate")]);
  expect(await faultsOf(50_000, 7)).toHaveLength(1);
});

test.each(["uuid", "text"] as const)("counts of %s keys are those of a Map, also beyond a byte", async (kind) => {
  const keys = [uuid(1), uuid(2), "no uuid"];
  const step = fc.tuple(fc.constantFrom(...keys), fc.integer({ min: -300, max: 300 }));
  await fc.assert(
    fc.property(fc.array(step), (steps) => {
      const [counts, twin] = [new KeyCounts(kind, new Budget()), new Map(keys.map((key) => [key, 0]))];
      for (const [key, amount] of steps) {
        const before = twin.get(key) ?? 0;
        const after = Math.max(0, before + amount);
        for (let count = before; count !== after; count += Math.sign(amount)) counts.add(key, Math.sign(amount));
        twin.set(key, after);
        expect(keys.map((each) => counts.get(each))).toEqual([...twin.values()]);
      }
    }),
  );
});

test("uuids that were made to share a shard are counted too", () => {
  const numbers = Array.from({ length: 600_000 }, (_, number) => number);
  const keys = numbers.filter((number) => hashWords(Uint32Array.of(number, 0, 0, 0), 0, 4) % 256 === 0).map(uuid);
  const counts = new KeyCounts("uuid", new Budget());
  for (const amount of [1, 1, -1]) for (const key of keys) counts.add(key, amount);
  expect(keys.length).toBeGreaterThan(2_000);
  expect(new Set(keys.map((key) => counts.get(key)))).toEqual(new Set([1]));
});
