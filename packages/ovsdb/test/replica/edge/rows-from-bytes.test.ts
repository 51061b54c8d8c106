/** Rows that are read directly from their bytes, against the twin that parses each row and then decodes it. */
import { deepStrictEqual } from "node:assert";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MonitorHost } from "../../../src/replica/edge/monitor-host.ts";
import { Replica } from "../../../src/replica/replica.ts";
import type { ColumnType, TableSchema } from "../../../src/schema/schema.ts";
import { RowCodec } from "../../../src/value/row-codec.ts";
import type { IntegerPolicy } from "../../../src/value/value.ts";
import { ByteCursor } from "../../../src/wire/byte-cursor.ts";
import { standardDecoding } from "../../../src/wire/byte-source.ts";
import type { ReaderLimits } from "../../../src/wire/frame-limits.ts";
import { type Json, type JsonObject, stringifyJson } from "../../../src/wire/json.ts";
import type { RowContext } from "../../../src/wire/message-spine.ts";
import { Slab } from "../../../src/wire/slab.ts";
import { column, columnType, nearValue, wire } from "../../support/arbitrary.ts";
import { bytesOf, readAll } from "../../support/frames.ts";

type Case = {
  readonly types: Readonly<Record<string, ColumnType>>;
  readonly chunks: readonly Uint8Array[];
  readonly policy?: IntegerPolicy;
  readonly version?: 1 | 2;
  readonly limits?: ReaderLimits;
};

/** Returns the rows or the error of a reply, and how many rows were parsed. */
function load({ types, chunks, policy = "auto", version = 2, limits }: Case, readsBytes: boolean) {
  const columns = Object.keys(types);
  const schema: TableSchema = {
    name: "T",
    columns: new Map(Object.entries(types).map(([name, type]) => [name, column(type, name)])),
    maxRows: Number.POSITIVE_INFINITY,
    isRoot: true,
    indexes: [],
  };
  const replica = new Replica([{ name: "T", schema, columns, codec: new RowCodec(schema, columns, () => policy) }]);
  const errors: string[] = [];
  const report = (error: unknown): void => void errors.push(String(error));
  const host = new MonitorHost(1, replica, report, report);
  let parsed = 0;
  const sink = ({ head }: RowContext, table: string, uuid: string, row: Json): boolean => {
    parsed++;
    return host.onRow(1, head, table, uuid, row);
  };
  sink.readerOf = (_context: RowContext, table: string) => (readsBytes ? host.rowReader(1, table) : undefined);
  try {
    for (const reply of readAll(chunks, { splitBytes: PADDING.length, ...limits }, sink)) {
      const updates = (reply as JsonObject)["result"] as Json;
      host.onSnapshot({ requestId: 1, found: false, lastId: undefined, updates, version });
    }
  } catch (error) {
    report(error);
  }
  // As lists, so that the order of columns and elements counts too.
  const rows = replica
    .table("T")
    .rows()
    .sort((one, other) => (one._uuid < other._uuid ? -1 : 1))
    .map((row) =>
      Object.entries(row).map(([name, value]) => [name, value, typeof value === "object" ? [...value] : []]),
    );
  return { outcome: { rows, errors }, parsed };
}

function expectSame(given: Case): ReturnType<typeof load> {
  const fast = load(given, true);
  deepStrictEqual(fast.outcome, load(given, false).outcome);
  return fast;
}

const uuidOf = (index: number): string => `00000000-0000-4000-8000-${String(index).padStart(12, "0")}`;

/** Makes each reply large enough to be read row by row. */
const PADDING = "x".repeat(400);

function replyOf(rows: readonly string[], version: 1 | 2 = 2): Uint8Array {
  const members = rows.map((row, index) => `"${uuidOf(index)}":{"${version === 1 ? "new" : "initial"}":${row}}`);
  return bytesOf(`{"id":1,"result":{"T":{${members.join(",")}}},"error":null,"padding":"${PADDING}"}`);
}

const ANY = Number.POSITIVE_INFINITY;
const TYPES: Record<string, ColumnType> = {
  s: { key: { type: "string" }, min: 1, max: 1 },
  i: { key: { type: "integer" }, min: 0, max: 1 },
  b: { key: { type: "boolean" }, min: 1, max: 1 },
  set: { key: { type: "real" }, min: 0, max: ANY },
  map: { key: { type: "string" }, value: { type: "uuid" }, min: 0, max: ANY },
};
const UUID = '["uuid","00000000-0000-4000-8000-000000000001"]';
const USUAL = [
  "{}",
  `{"s":"a \\"b\\" \\\\ \\/\\b\\f\\n\\r\\t","i":-10,"b":true,"set":["set",[1,2]],"map":["map",[["k",${UUID}],["l",${UUID}]]]}`,
  `{"map":["map",[]],"set":0,"b":false,"i":["set",[]],"s":"${"long ".repeat(10)}"}`,
  '{"i":999999999999999,"set":["set",[]],"s":""}',
];

describe("rows from bytes", () => {
  it.each([1, 2] as const)("parses only the first of the usual rows of monitor version %i", (version) => {
    const { outcome, parsed } = expectSame({ types: TYPES, chunks: [replyOf(["{}", ...USUAL], version)], version });
    expect([outcome.rows.length, outcome.errors, parsed]).toEqual([5, [], 1]);
  });

  it("gives the same rows wherever a chunk ends", () => {
    const bytes = replyOf(USUAL);
    const first = bytesOf(`{"padding":"${PADDING}",`);
    for (let cut = 1; cut < bytes.length - PADDING.length; cut++) {
      const { outcome } = expectSame({ types: TYPES, chunks: [first, bytes.subarray(1, cut), bytes.subarray(cut)] });
      expect(outcome.rows).toHaveLength(USUAL.length);
    }
  });

  const WRONG = ["", "\x1f", '"', ",", "0", "k", "\\", "\x80"];
  it.each(WRONG)("gives the same result with %j in place of any byte", (wrong) => {
    const bytes = replyOf(USUAL);
    // The short test, too, changes every byte: each into two or three of the wrong ones.
    const stride = sampleSize(1, 3);
    for (let at = WRONG.indexOf(wrong) % stride; at < bytes.length - PADDING.length; at += stride) {
      const changed = Buffer.concat([bytes.subarray(0, at), Buffer.from(wrong, "latin1"), bytes.subarray(at + 1)]);
      expectSame({ types: TYPES, chunks: [changed] });
    }
  });

  it.each([
    '{"i":-0}',
    '{"i":1.0}',
    '{"i":1e3}',
    '{"i":9007199254740993}',
    '{"i":["set",[1]]}',
    '{"i":1,"i":2}',
    '{"s":["set",[]]}',
    '{"s":"\\u0041ü"}',
    '{"b":null}',
    '{"set":["set",[1,1]]}',
    `{"map":["map",[["k",${UUID}],["k",${UUID}]]]}`,
    '{"set":["set",[2,1]]}',
    '{"set":["set",[1,2,1]]}',
    `{"map":["map",[["kl",${UUID}],["k",${UUID}],["kl",${UUID}]]]}`,
    '{"i":1,"i":["set",[]]}',
    '{"other":1}',
    '{},"modify":{}',
  ])("treats %s as the parser does", (row) => {
    expectSame({ types: TYPES, chunks: [replyOf(["{}", row, "{}"])] });
  });

  it("keeps the limits of depth and memory", () => {
    const chunks = [replyOf(["{}", ...Array<string>(100).fill(USUAL[1] as string)])];
    const errorsWith = (limits: ReaderLimits) => expectSame({ types: TYPES, chunks, limits }).outcome.errors;
    expect(errorsWith({ depthMax: 9, memoryMax: 33_000 })).toEqual([]);
    expect(errorsWith({ depthMax: 8 })).toEqual([expect.stringContaining("depthMax")]);
    expect(errorsWith({ memoryMax: 15_000 })).toEqual([expect.stringContaining("memoryMax")]);
  });

  it("gives the same rows for any columns", async () => {
    const table = fc.dictionary(fc.constantFrom("a", "ab", "abcdef", "abcdeg"), columnType).chain((types) => {
      const cells = Object.entries(types).map(([name, type]) =>
        nearValue(type).map((value) => `"${name}":${stringifyJson(wire(type, value))}`),
      );
      const row = fc.tuple(...cells).chain((all) => fc.shuffledSubarray(all));
      return fc.tuple(fc.constant(types), fc.array(row, { minLength: 2, maxLength: 8 }));
    });
    await fc.assert(
      fc.property(table, fc.constantFrom<IntegerPolicy>("auto", "bigint"), ([types, rows], policy) => {
        expectSame({ types, policy, chunks: [replyOf(rows.map((cells) => `{${cells.join(",")}}`))] });
      }),
    );
  });

  it("never confuses short strings, also if there are more than it can remember", () => {
    const texts = Array.from({ length: 50_000 }, (_none, index) => index.toString(36).padStart(index % 51, "-"));
    const bytes = bytesOf(`${texts.map((text) => `"${text}"`).join("")}    `);
    for (let round = 0; round < 2; round++) {
      const cursor = new ByteCursor(bytes, 0, bytes.length, standardDecoding().ascii);
      const slab = new Slab(2 * bytes.length, cursor.decode);
      const starts = texts.map(() => [slab.end, cursor.copyString(slab)][0] as number);
      expect(texts.filter((text, at) => slab.sharedString(starts[at] as number) !== text)).toEqual([]);
    }
  });
});
