/** What is read in many steps is the same as what is read in one. */
import {
  columnCodec,
  type ColumnCodec,
  type Json,
  parseJsonExact,
  parseSchema,
  stringifyJson,
  type Value,
} from "@ovnha/client/core";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { checkContent, type ContentFault } from "../../src/core.ts";
import { DatabaseContent } from "../../src/rows/database-content.ts";
import { diffInSlices } from "../../src/rows/elements.ts";
import { decodeInSlices, rowPieces, SLICE_ELEMENTS } from "../../src/rows/long-values.ts";
import { readUuidText } from "../../src/rows/uuid-bytes.ts";
import { finish, parseInSlices, sameJson, SLICE_BYTES, textPieces } from "../../src/scan/slices.ts";
import { row } from "../support/samples.ts";

const unlimited = { min: 0, max: "unlimited" } as const;
const SCHEMA = {
  name: "Long",
  tables: {
    Group: {
      isRoot: true,
      columns: {
        name: { type: "string" },
        numbers: { type: { key: { type: "integer", maxInteger: 20_000 }, ...unlimited } },
        tags: { type: { key: "string", value: "string", ...unlimited } },
        ports: { type: { key: { type: "uuid", refTable: "Port" }, ...unlimited } },
      },
    },
    Port: { columns: { name: { type: "string" } } },
  },
};
const { columns } = parseSchema(SCHEMA).tables.get("Group")!;
const codecOf = (name: string): ColumnCodec => columnCodec("Group", columns.get(name)!, "auto");

const setOf = (from: number, count: number): Json => ["set", Array.from({ length: count }, (_none, at) => from + at)];
const mapOf = (from: number, count: number, value: string): Json => [
  "map",
  Array.from({ length: count }, (_none, at) => [`k${from + at}`, value]),
];

function steps<T>(work: Generator<unknown, T>): { readonly count: number; readonly result: T } {
  for (let count = 0; ; count++) {
    const { done, value } = work.next();
    if (done === true) return { count, result: value as T };
  }
}

describe("long values", () => {
  const part = fc.tuple(fc.nat({ max: 6000 }), fc.integer({ min: 2, max: 6000 }));

  test("of sets and maps change as the codec changes them", async () => {
    await fc.assert(
      fc.property(part, part, fc.boolean(), ([from, count], [diffFrom, diffCount], isMap) => {
        const codec = codecOf(isMap ? "tags" : "numbers");
        const old = isMap ? mapOf(from, count, "a") : setOf(from, count);
        const diff = isMap ? mapOf(diffFrom, diffCount, diffFrom % 2 === 0 ? "a" : "b") : setOf(diffFrom, diffCount);
        const { result } = steps(diffInSlices(codec, old, diff));
        const expected: Value = codec.applyDiff(codec.decode(old), diff);
        expect(codec.equal(codec.decode(result), expected)).toBe(true);
        expect(codec.equal(finish(decodeInSlices(codec, result)), expected)).toBe(true);
      }),
      { numRuns: sampleSize(40) },
    );
  });

  test("with an element twice are refused", () => {
    const numbers = (setOf(0, 5000) as [string, number[]])[1];
    for (const at of [1, 4999]) {
      const twice: Json = ["set", numbers.with(at, 0)];
      expect(() => finish(decodeInSlices(codecOf("numbers"), twice))).toThrow(/twice|duplicate/);
    }
  });
});

describe("long texts", () => {
  const json: fc.Arbitrary<Json> = fc.oneof(
    fc.integer(),
    fc.constantFrom<Json>("ü", "", '"', "\\", "[", true, null, 0.5, 9007199254740993n),
    fc.constantFrom<Json>([], {}, [1, { a: [2] }], { b: { c: null } }),
  );
  const object = fc.dictionary(fc.constantFrom("a", "é", "__proto__", '"', "1"), json, { maxKeys: 5 });

  test("are parsed in steps to what JSON.parse gives, and compared in steps", async () => {
    const property = fc.property(object, fc.array(json, { minLength: 1, maxLength: 5 }), (members, elements) => {
      const bytesEach = (stringifyJson(elements).length - 1) / elements.length;
      const many = Array.from(
        { length: Math.ceil((2.5 * SLICE_BYTES) / bytesEach) },
        (_none, at) => elements[at % elements.length] as Json,
      );
      const value = { ...members, ü: ["set", many] };
      const text = stringifyJson(value);
      const bytes = new TextEncoder().encode(text);
      const { count, result } = steps(parseInSlices(bytes));
      expect(count).toBe(Math.ceil(bytes.length / SLICE_BYTES));
      expect(stringifyJson(result)).toBe(text);
      expect(finish(sameJson(result, parseJsonExact(text)))).toBe(true);
      expect(finish(sameJson(result, { ...value, ü: ["set", [...many.slice(1), "other"]] }))).toBe(false);
      expect([...rowPieces(value)].join("")).toBe(text);
      expect([...textPieces(bytes)].join("")).toBe(text);
    });
    await fc.assert(property, { numRuns: sampleSize(10) });
  });

  test("that are not UTF-8 are refused, and text of any characters is not", () => {
    for (const char of ["é", "日", "𝄞"]) {
      const text = char.repeat(SLICE_BYTES);
      expect([...textPieces(new TextEncoder().encode(text))].join("")).toBe(text);
    }
    expect(() => [...textPieces(new Uint8Array(2 * SLICE_BYTES).fill(0x80))]).toThrow("UTF-8");
  });
});

describe("the check of rows", () => {
  const contentOf = (group: { readonly [column: string]: Json }): DatabaseContent => {
    const content = new DatabaseContent(SCHEMA);
    const uuid = new Uint32Array(4);
    readUuidText(row("1"), uuid);
    finish(content.tables.get("Group")!.put(uuid, group));
    return content;
  };
  const faultsOf = (group: { readonly [column: string]: Json }): ContentFault[] =>
    [...checkContent(contentOf(group))].filter((fault) => fault !== undefined);

  test("finds the same in a long value as in a short one", () => {
    const port = (at: number): Json => ["uuid", `00000000-0000-4000-8000-${String(at).padStart(12, "0")}`];
    for (const count of [3, 3 * SLICE_ELEMENTS]) {
      const ports = Array.from({ length: count }, (_none, at) => port(at));
      expect(faultsOf({ numbers: setOf(0, count) })).toEqual([]);
      expect(faultsOf({ ports: ["set", ports] }).map(({ code }) => code)).toEqual(ports.map(() => "REFERENCE"));
      expect(faultsOf({ numbers: ["set", [...(setOf(0, count) as [string, number[]])[1], 20_001]] })).toEqual([
        expect.objectContaining({ code: "VALUE", table: "Group", uuid: row("1"), column: "numbers" }),
      ]);
      expect(faultsOf({ ports: ["set", [...ports.slice(1), 7]] }).at(-1)).toMatchObject({ code: "VALUE" });
    }
  });

  test("lets other work run", () => {
    const content = contentOf({ numbers: setOf(0, 4 * SLICE_ELEMENTS) });
    expect([...checkContent(content)].length).toBeGreaterThanOrEqual(4);
  });
});
