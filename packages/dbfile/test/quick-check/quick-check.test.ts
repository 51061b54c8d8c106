/** The quick check against its simple twin: `replay` and `checkContent`. */
import type { Json } from "@ovnha/client/core";
import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { Budget } from "../../src/budget.ts";
import { readSchema } from "../../src/content/content.ts";
import { checkContent } from "../../src/core.ts";
import { DbFile } from "../../src/file/edge/db-file.ts";
import { DbFileError, quickCheck, replay } from "../../src/index.ts";
import { KeyMarks } from "../../src/quick-check/key-marks.ts";
import { countSoundRows } from "../../src/quick-check/quick-check.ts";
import { hashWords } from "../../src/rows/uuid-bytes.ts";
import { finish } from "../../src/scan/slices.ts";
import { dbFile, fileBytes, memoryFile, sha1 } from "../support/memory-file.ts";

const many = { min: 0, max: "unlimited" };
const to = (refTable: string, refType = "strong") => ({ type: "uuid", refTable, refType });
const SCHEMA = {
  name: "Test",
  tables: {
    Switch: {
      isRoot: true,
      maxRows: 3,
      indexes: [["name"], ["key", "tags", "options"]],
      columns: {
        name: { type: { key: { type: "string", maxLength: 4 } } },
        key: { type: { key: { type: "integer", minInteger: -5, maxInteger: 4095 } } },
        big: { type: { key: "integer", ...many } },
        mode: { type: { key: { type: "string", enum: ["set", ["in", "out"]] }, min: 0, max: 1 } },
        level: { type: { key: { type: "integer", enum: ["set", [1, 20]] } } },
        up: { type: { key: "boolean", min: 1, max: 2 } },
        tags: { type: { key: "string", ...many } },
        options: { type: { key: { type: "string", minLength: 1 }, value: "string", min: 0, max: 2 } },
        ports: { type: { key: to("Port"), ...many } },
        queues: { type: { key: "integer", value: to("Port"), ...many } },
        peer: { type: { key: to("Port", "weak"), min: 0, max: 1 } },
      },
    },
    Port: { columns: { owner: { type: { key: to("Switch") } }, next: { type: { key: to("Port"), ...many } } } },
  },
};

const id = (digit: string): string => `${digit.repeat(8)}-1111-1111-1111-111111111111`;
const ref = (digit: string): string => `["uuid","${id(digit)}"]`;
const FIRST = `"name":"a/\\"é","key":7,"big":["set",[0,-1,9223372036854775807]],"mode":"in","level":20,"up":["set",[true,false]],"tags":["set",["x","y"]],"options":["map",[["k","v"],["l","\\u0001"]]],"ports":["set",[${ref("a")},${ref("b")}]],"queues":["map",[[1,${ref("c")}]]],"peer":${ref("a")}`;
const PORTS = ["a", "b", "c"].map((digit) => `"${id(digit)}":{"owner":${ref("1")}}`).join();
const SOUND = `{"Switch":{"${id("1")}":{${FIRST}},"${id("2")}":{}},"Port":{${PORTS}},"_date":1700000000000,"_comment":"a"}`;

/** The body is in bytes, so that it can be invalid UTF-8. */
function fileOf(text: string | Buffer, schema: Json = SCHEMA): Buffer {
  const body = Buffer.concat([Buffer.from(text), Buffer.from("\n")]);
  return Buffer.concat([fileBytes("JSON", [schema]), Buffer.from(`OVSDB JSON ${body.length} ${sha1(body)}\n`), body]);
}

const quick = async (bytes: Buffer) => (await quickCheck(dbFile(bytes)))?.rows;

/** The number of rows in each table, or undefined if anything is wrong. */
async function full(bytes: Buffer): Promise<ReadonlyMap<string, number> | undefined> {
  try {
    const file = dbFile(bytes);
    const { content } = await replay(file);
    if ((await file.survey()).damage !== undefined || [...checkContent(content)].some(Boolean)) return undefined;
    return new Map([...content.tables].map(([name, { size }]) => [name, size]));
  } catch (error) {
    if (error instanceof DbFileError) return undefined;
    throw error;
  }
}

const COUNTS = new Map([
  ["Switch", 2],
  ["Port", 3],
]);
const second = (columns: string): string => SOUND.replace(`"${id("2")}":{}`, `"${id("2")}":{${columns}}`);
const third = (columns: string): string => SOUND.replace(":{}", `:{},"${id("3")}":{${columns}}`);
const SELF = SOUND.replace(`"${id("c")}":{`, `$&"next":${ref("c")},`);
const strings = (count: number): string => Array.from({ length: count }, (_, at) => `"${at}"`).join();

describe("both checks", () => {
  test.each([
    ["every kind of value", SOUND],
    ["a set of one element for a single value", second('"name":["set",["b"]],"mode":["set",[]]')],
    ["four characters in more bytes", second('"name":"\\ud83d\\ude00é\\n\\/"')],
    [
      "an index that differs in one value of a map",
      second('"key":7,"tags":["set",["x","y"]],"options":["map",[["k","\\u0001"],["l","v"]]]'),
    ],
    ["a row that another row and the row itself refer to", SELF],
    ["a long set", second(`"tags":["set",[${strings(100)}]]`)],
  ])("accept %s", async (_, body) => {
    expect([await quick(fileOf(body)), await full(fileOf(body))]).toEqual([COUNTS, COUNTS]);
  });

  test.each([
    ["an integer that is too large", second('"key":4096')],
    ["an integer that is too small", second('"key":-6')],
    ["an integer beyond 64 bits", second('"big":9223372036854775808')],
    ["a fraction", second('"key":1.5')],
    ["a leading zero", second('"key":01')],
    ["a string that is too long", second('"name":"abcde"')],
    ["a string that is too long and not ASCII", second('"name":"abcdé"')],
    ["a string that is too short", second('"options":["map",[["","v"]]]')],
    ["a string that is not allowed", second('"mode":"i"')],
    ["an integer that is not allowed", second('"level":2')],
    ["NUL", second('"name":"\\u0000"')],
    ["half of a surrogate pair", second('"name":"\\udc00"')],
    ["invalid UTF-8", Buffer.from(second('"name":"b"').replace("é", "\xff"), "latin1")],
    ["too few elements", second('"up":["set",[]]')],
    ["too many elements", second('"options":["map",[["a",""],["b",""],["c",""]]]')],
    ["an element twice, in two spellings", second('"tags":["set",["a","\\u0061"]]')],
    ["zero twice, in two spellings", second('"big":["set",[0,-0]]')],
    ["an element twice in a long set", second(`"tags":["set",[${strings(100)},"7"]]`)],
    ["a key twice", second('"options":["map",[["a","1"],["a","2"]]]')],
    ["an unknown column", second('"other":1')],
    ["an unknown table", SOUND.replace('"_date"', '"Other":{},"_date"')],
    ["a table twice", SOUND.replace('"_date"', '"Port":{},"_date"')],
    ["a column twice, of which only the first refers to a row", SOUND.replace('"peer"', '"ports":["set",[]],"peer"')],
    ["a row twice", SOUND.replace(id("2"), id("1"))],
    ["too many rows", third(`"name":"c","key":1},"${id("4")}":{"name":"d","key":2`)],
    ["the same index, in two spellings", second('"name":"a\\/\\u0022\\u00e9"')],
    [
      "the same index, in another order",
      second('"options":["map",[["l","\\u0001"],["k","v"]]],"tags":["set",["y","x"]],"key":7'),
    ],
    ["the same index, once as the default", third('"name":"","key":1')],
    ["the same index of three defaults", third('"name":"c","key":0,"tags":["set",[]],"options":["map",[]]')],
    ["too many elements for an index", second(`"tags":["set",[${strings(4097)}]]`)],
    ["a strong reference to a missing row", second(`"ports":${ref("d")}`)],
    ["a weak reference to a missing row", second(`"peer":${ref("d")}`)],
    ["a reference to a row of another table", second(`"ports":${ref("1")}`)],
    ["a reference that has its default", SOUND.replace(`"owner":${ref("1")}`, "")],
    ["a row with only a weak reference to it", SOUND.replace(`${ref("a")},`, "")],
    ["a row that only the row itself refers to", SELF.replace(`[1,${ref("c")}]`, "")],
    ["text behind the transaction", `${SOUND}\n{}`],
  ])("refuse %s", async (_, body) => {
    expect([await quick(fileOf(body)), await full(fileOf(body))]).toEqual([undefined, undefined]);
  });

  test("refuse NUL in a schema that is too long to be scanned with its hash", async () => {
    const [sound, changed] = ["", "\u0000"].map((end) =>
      fileOf(SOUND, { ...SCHEMA, cksum: "1".repeat(200_000) + end }),
    );
    expect([await quick(sound as Buffer), await full(sound as Buffer)]).toEqual([COUNTS, COUNTS]);
    expect([await quick(changed as Buffer), await full(changed as Buffer)]).toEqual([undefined, undefined]);
  });

  test("refuse a wrong hash, a torn end, and a later transaction with a fault", async () => {
    const sound = fileOf(SOUND);
    const changed = Buffer.from(sound.toString().replace('"key":7', '"key":8'));
    const later = fileBytes("JSON", [{ Port: { [id("a")]: null } }]);
    for (const bytes of [changed, Buffer.concat([sound, later.subarray(0, 20)]), Buffer.concat([sound, later])])
      expect([await quick(bytes), await full(bytes)]).toEqual([undefined, undefined]);
  });
});

test("the quick check accepts no changed file that the full check refuses", async () => {
  const tokens = SOUND.match(/"(?:[^"\\]|\\.)*"|[-\w]+|./g) ?? [];
  const place = fc.nat(tokens.length - 1);
  const letter = fc.constantFrom(...'"\\,:[]{}-.019abcAeu/ é\u0000');
  const edit = fc.record({ at: place, kind: fc.nat(3), other: place, offset: fc.nat(9), letter });
  let accepted = 0;
  const property = fc.property(fc.array(edit, { minLength: 1, maxLength: 2 }), async (edits) => {
    const changed = [...tokens];
    for (const { at, kind, other, offset, letter } of edits) {
      const old = changed[at] ?? "";
      const [before, behind] = [old.slice(0, offset), old.slice(offset)];
      changed[at] = ["", tokens[other], before + letter + behind, before + letter + behind.slice(1)][kind] ?? "";
    }
    const bytes = fileOf(changed.join(""));
    const rows = await quick(bytes);
    if (rows === undefined) return;
    accepted++;
    expect(await full(bytes)).toEqual(rows);
  });
  await fc.assert(property, { numRuns: 1_000 });
  expect(accepted).toBeGreaterThan(0);
});

describe("a schema that makes each row costly is left to the full check", () => {
  const names = (count: number): string[] => Array.from({ length: count }, (_, at) => `n${at}`);
  const each = (count: number, value: Json): Json => Object.fromEntries(names(count).map((name) => [name, value]));
  const columns = (count: number): Json => each(count, { type: "string" });
  const choices = (count: number): Json => ({ type: "string", enum: ["set", names(count)] });
  test.each<[string, number, (count: number) => Json]>([
    ["tables", 256, (count) => each(count, { columns: columns(1) })],
    ["columns", 64, (count) => ({ T: { columns: columns(count) } })],
    ["indexes", 16, (count) => ({ T: { columns: columns(count), indexes: names(count).map((name) => [name]) } })],
    ["allowed values", 64, (count) => ({ T: { columns: { c: { type: { key: "string", value: choices(count) } } } } })],
  ])("%s: at most %i", async (_, most, tables) => {
    const check = (count: number) => quick(fileOf('{"_date":1}', { name: "Test", tables: tables(count) }));
    expect(await check(most)).toBeDefined();
    expect(await check(most + 1)).toBeUndefined();
  });
});

test("a window may end anywhere", () => {
  const bytes = Buffer.from(`${SOUND}\n`);
  const count = (windowBytes: number) =>
    finish(
      countSoundRows(readSchema(SCHEMA), memoryFile(bytes), { start: 0, end: bytes.length }, new Budget(), windowBytes),
    );
  const rowBytes = Buffer.byteLength(`"${id("1")}":{${FIRST}}`);
  expect(count(rowBytes - 1)).toEqual(COUNTS);
  expect(count(20)).toBeUndefined();
  for (let windowBytes = rowBytes; windowBytes <= bytes.length; windowBytes++)
    expect(count(windowBytes)).toEqual(COUNTS);
});

test("a row that is longer than the window is checked to its end", async () => {
  const long = (last: string, more = ""): Buffer =>
    fileOf(second(`"big":["set",[${Array.from({ length: 100_000 }, (_, at) => at + 1).join()},${last}]]${more}`));
  expect(await quick(long("0", `,"ports":${ref("a")}`))).toEqual(COUNTS);
  for (const bytes of [long("7"), long('"0"'), long("0", `,"ports":${ref("d")}`), long("0", ',"big":1')])
    expect(await quick(bytes)).toBeUndefined();
});

test("a long string is read in growing steps, up to 512 KiB", () => {
  const check = (length: number) => {
    const bytes = Buffer.from(`${second(`"tags":"${"x".repeat(length)}"`)}\n`);
    const file = memoryFile(bytes);
    const reads: number[] = [];
    const readAt = (offset: number, into: Uint8Array): number => {
      reads.push(into.length / 1024);
      return file.readAt(offset, into);
    };
    const body = { start: 0, end: bytes.length };
    const rows = finish(countSoundRows(readSchema(SCHEMA), { ...file, readAt }, body, new Budget()));
    return { rows, kibibytes: [...new Set(reads)] };
  };
  expect(check(524_000).rows).toEqual(COUNTS);
  expect(check(525_000)).toEqual({ rows: undefined, kibibytes: [64, 128, 256, 512] });
});

test("keys keep their marks while the tables grow, up to the limit of memory", () => {
  const fill = (marks: KeyMarks, mark: number): Set<number> =>
    new Set(Array.from({ length: 20_000 }, (_, at) => marks.mark(Uint32Array.of(at % 100, at / 100), mark)));
  const marks = new KeyMarks(2, new Budget());
  expect([fill(marks, 1), fill(marks, 2), fill(marks, 1)]).toEqual([new Set([0]), new Set([1]), new Set([3])]);
  expect(() => fill(new KeyMarks(2, new Budget(100_000)), 1)).toThrow("--max-old-space-size");
});

test("keys that were made to share a shard are refused before it grows large", () => {
  const marks = new KeyMarks(1, new Budget());
  const key = new Uint32Array(1);
  const fill = (): void => {
    for (let word = 0; word < 256 * 3_000; word++)
      if ((hashWords(key.fill(word), 0, 1) & 255) === 0) marks.mark(key, 1);
  };
  expect(fill).toThrow(/same hash/);
});

test("rows that were proved once are only hashed again, and the proof holds for no other bytes", async () => {
  const body = SOUND.replace('"_comment":"a"', '"_comment":"twice"');
  const readsOf = async (): Promise<number> => {
    const file = memoryFile(fileOf(body));
    const readAt = vi.spyOn(file, "readAt");
    expect((await quickCheck(new DbFile(file)))?.rows).toEqual(COUNTS);
    return readAt.mock.calls.length;
  };
  expect(await readsOf()).toBeGreaterThan(await readsOf());
  const damaged = fileOf(body);
  damaged.write("T", damaged.indexOf("twice"));
  expect(await quick(damaged)).toBeUndefined();
  const stricter = { ...SCHEMA, tables: { ...SCHEMA.tables, Switch: { ...SCHEMA.tables.Switch, maxRows: 1 } } };
  expect(await quick(fileOf(body, stricter))).toBeUndefined();
});

test("the place of each table is right, wherever a window ends and however long a row is", () => {
  const check = (text: string, windowBytes?: number): void => {
    const body = Buffer.from(`${text}\n`);
    const spans = new Map<string, { readonly start: number; readonly end: number }>();
    const whole = { start: 0, end: body.length };
    finish(countSoundRows(readSchema(SCHEMA), memoryFile(body), whole, new Budget(), windowBytes, spans));
    const [first, other] = [...spans].map(([name, { start, end }]) => `"${name}":${body.toString("utf8", start, end)}`);
    expect(`{${first},${other},"_date":1700000000000,"_comment":"a"}`).toBe(text);
  };
  for (let windowBytes = FIRST.length + 50; windowBytes <= SOUND.length + 2; windowBytes++) check(SOUND, windowBytes);
  check(second(`"big":["set",[${Array.from({ length: 100_000 }, (_, at) => at).join()}]]`));
});
