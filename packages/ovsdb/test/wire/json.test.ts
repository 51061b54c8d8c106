import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { OvsdbSyntaxError } from "../../src/error/index.ts";
import { isJsonInteger, type Json, stringifyJson } from "../../src/wire/json.ts";
import { parseJsonExact } from "../../src/wire/json-parse.ts";

describe("parseJsonExact", () => {
  test.each<[string, Json]>([
    ["9007199254740993", 9007199254740993n],
    ["-9223372036854775808", -9223372036854775808n],
    ["9223372036854775807", 9223372036854775807n],
    ["9223372036854775808", 2 ** 63],
    ["9007199254740991", 9007199254740991],
    ["9007199254740993.0", 9007199254740993n],
    ["900719925474099300e-2", 9007199254740993n],
    ["1e3", 1000],
    ["1.5e1", 15],
    ["-0", 0],
    ["-0.0", 0],
    ["0.1", 0.1],
    ["1e-400", 0],
    ['"\\ud83d\\ude00\\n"', "😀\n"],
    ['"\\udc00"', "\udc00"],
    ['"\\\\\\\\"', "\\\\"],
    ['["a\\\\","\\"","\\\\\\""]', ["a\\", '"', '\\"']],
    ["0.000e99999999999999999999", 0],
    ["1000000000000000000000e-3", 1000000000000000000n],
    ["0.00009007199254740993e20", 9007199254740993n],
    ['{"__proto__":1}', JSON.parse('{"__proto__":1}')],
    [' [ 1 , { "a" : [ ] } , true , false , null ] ', [1, { a: [] }, true, false, null]],
  ])("%s", (text, value) => {
    expect(parseJsonExact(text)).toEqual(value);
    expect(Object.is(parseJsonExact(text), -0)).toBe(false);
  });

  test.each([
    "",
    "[",
    "[1,]",
    "{1:2}",
    '{"a"}',
    '{"a":1,}',
    "01",
    "+1",
    ".5",
    "1.",
    "1e",
    "tru",
    '"a',
    '"\\x"',
    '"\u0001"',
    '"\\u0000"',
    '"\\ud83d"',
    '"\\ud83d\\ud83d\\ude00"',
    '"a\\"',
    '"a\\\\\\"',
    "[1] 2",
    "1e999",
    "-",
  ])("refuses %j", (text) => {
    expect(() => parseJsonExact(text)).toThrow(expect.objectContaining({ code: "SYNTAX" }));
  });

  test("refuses nesting deeper than 1000", () => {
    expect(parseJsonExact("[".repeat(1000) + "]".repeat(1000))).toBeDefined();
    expect(() => parseJsonExact("[".repeat(1001) + "]".repeat(1001))).toThrow(/deeper than 1000/);
  });

  // With a parser that is quadratic in any of these, the test takes minutes and runs into its time limit.
  const SIZE = 1_000_000;
  const zeros = "0".repeat(SIZE);
  test.each<[string, string, Json | undefined]>([
    ["decimals", `1.${zeros}1`, 1],
    ["decimals that end in zeros", `1.${"10".repeat(SIZE)}${zeros}`, 1.101010101010101],
    ["zeros and an exponent", `1${zeros}e-${SIZE}`, 1],
    ["digits of an exponent", `12e-${zeros}1`, 1.2],
    ["digits beyond a double", "9".repeat(SIZE), undefined],
    ["white space", `${" ".repeat(SIZE)}1${" ".repeat(SIZE)}`, 1],
    ["characters of a string", JSON.stringify("ab".repeat(8 * SIZE)), "ab".repeat(8 * SIZE)],
    ["escaped quotes", JSON.stringify('"'.repeat(SIZE)), '"'.repeat(SIZE)],
    ["escaped backslashes", JSON.stringify("\\".repeat(SIZE)), "\\".repeat(SIZE)],
    ["escaped quotes without an end", `"${'\\"'.repeat(SIZE)}`, undefined],
    ["opening brackets", "[".repeat(SIZE), undefined],
    [
      "equal member names",
      `{${'"__proto__":{},'.repeat(SIZE / 10)}"a":1}`,
      JSON.parse('{"__proto__":{},"a":1}') as Json,
    ],
  ])("takes linear time for %s", (_title, text, value) => {
    if (value === undefined) expect(() => parseJsonExact(text)).toThrow(OvsdbSyntaxError);
    else expect(parseJsonExact(text)).toEqual(value);
  });

  test("reads or refuses any text as JSON.parse does, and never changes a prototype", async () => {
    const piece = fc.oneof(
      fc.constantFrom(...'{}[]:,"\\ -+.eE0'),
      fc.constantFrom(
        '"__proto__"',
        '"constructor"',
        '"toString"',
        '{"__proto__":',
        "[1,",
        "null",
        "true",
        "\\u",
        "9".repeat(17),
      ),
      fc.constantFrom("\\u0000", "\\ud83d", "\\ude00", "\0", "\ud83d", "\ude00", "é", "\u2028"),
      fc.json(),
    );
    const parse = (text: string): unknown => {
      try {
        return JSON.parse(text);
      } catch {
        return undefined;
      }
    };
    // As ovsdb-server does. The text decides, because a member that is named twice hides its first value.
    const hasRefusedAtom = (text: string): boolean =>
      (text.match(/"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/gs) ?? [])
        .map((token) => JSON.parse(token))
        .some((atom) =>
          typeof atom === "number"
            ? !Number.isFinite(atom)
            : atom.includes("\0") || /[\ud800-\udbff](?![\udc00-\udfff])/.test(atom),
        );
    let refused = 0;
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 8 }), (pieces) => {
        const text = pieces.join("");
        const expected = parse(text);
        if (expected === undefined || hasRefusedAtom(text)) {
          expect(() => parseJsonExact(text)).toThrow(OvsdbSyntaxError);
          refused++;
        } else expect(JSON.parse(stringifyJson(parseJsonExact(text)))).toEqual(JSON.parse(JSON.stringify(expected)));
      }),
      { numRuns: sampleSize(2_000) },
    );
    expect(refused).toBeGreaterThan(0);
    expect(Object.keys(Object.prototype)).toEqual([]);
  });

  test("agrees with JSON.parse wherever that is exact", async () => {
    const positive = (value: unknown): unknown =>
      JSON.parse(JSON.stringify(value), (_name, inner: unknown) => (inner === 0 ? 0 : inner));
    await fc.assert(
      fc.property(fc.json({ maxDepth: 5 }), (text) => {
        const exact = parseJsonExact(text);
        const doubles = JSON.parse(stringifyJson(exact)) as unknown;
        expect(doubles).toEqual(positive(JSON.parse(text)));
      }),
      { numRuns: sampleSize(500) },
    );
  });

  test("64-bit integers go through both ways", async () => {
    await fc.assert(
      fc.property(fc.array(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })), (integers) => {
        const json: Json = integers.map((integer) =>
          Number.isSafeInteger(Number(integer)) ? Number(integer) : integer,
        );
        expect(parseJsonExact(stringifyJson({ a: json }))).toEqual({ a: json });
      }),
    );
  });
});

test("isJsonInteger goes by value, as the server's parser does", () => {
  expect([1, -0, 1e3, 2n, -(2 ** 63)].every(isJsonInteger)).toBe(true);
  expect([0.5, 2 ** 63, 2n ** 63n, Number.NaN, Number.POSITIVE_INFINITY, "1", null].some(isJsonInteger)).toBe(false);
});
