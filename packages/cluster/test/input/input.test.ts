import { describe, expect, test } from "vitest";
import { cleanDocument, nearestWord, parseDuration, parseSize, textOfBytes } from "../../src/core.ts";

const refuse = (why: string): never => {
  throw new Error(why);
};

describe("bytes", () => {
  const text = "name: é😀\nb: 1\n";
  const little = (of: string) => Buffer.from(of, "utf16le");
  test.each([
    ["UTF-8 with a mark", Buffer.from(`\uFEFF${text}`)],
    ["CR LF", Buffer.from(text.replaceAll("\n", "\r\n"))],
    ["CR", Buffer.from(text.replaceAll("\n", "\r"))],
    ["UTF-16 of PowerShell", little(`\uFEFF${text.replaceAll("\n", "\r\n")}`)],
    ["UTF-16 without a mark", little(text)],
    ["big-endian UTF-16", little(`\uFEFF${text}`).swap16()],
    ["big-endian UTF-16 without a mark", little(text).swap16()],
  ])("in %s give the same text", (_name, bytes) => expect(textOfBytes(bytes, refuse)).toBe(text));

  test("that are not text are refused with the line, or replaced", () => {
    const latin = Buffer.from("a\nb\u00E9\n", "latin1");
    expect(() => textOfBytes(latin, refuse)).toThrow(/UTF-8.*line 2\b/);
    expect(textOfBytes(latin)).toBe("a\nb\uFFFD\n");
    expect(textOfBytes(Buffer.from("a\uFFFD"), refuse)).toBe("a\uFFFD");
    expect(() => textOfBytes(Buffer.from("ab\n\0"), refuse)).toThrow(/line 2\b.*NUL/);
  });
});

describe("a copied document", () => {
  test.each([
    ["```yaml\na: 1\n```\n", "\na: 1\n\n"],
    ["{code:yaml}\na: 1\n{code}", "\na: 1\n"],
    ["> a:\n>   b: 1\n>\n", "  a:\n    b: 1\n \n"],
    ["> > a:\n> >   b: 1", "    a:\n      b: 1"],
    ["a:\u00A0b\u00A0\n\u00A0\u00A0c: \u200B1", "a: b \n  c: 1"],
    ["a: [“x y”, ‘z’] # it’s", `a: ["x y", 'z'] # it’s`],
    ["{“a”:“b”,\n “c”: 1}", '{"a":"b",\n "c": 1}'],
  ])("%j is cleaned", (given, clean) => expect(cleanDocument(given)).toBe(clean));

  test.each(['a: "\u00A0, “x”, "', "a: b\u00A0c", "title: “Safe” is wrong", "a: echo “x”", "a: |\n  “x”\n  ```\nb: 1"])(
    "%j keeps its values",
    (given) => expect(cleanDocument(given)).toBe(given),
  );
});

test.each([
  ["250us", 0.25],
  ["40 s", 40_000],
  ["1.5s", 1_500],
  ["2min", 120_000],
  ["2 minutes", 120_000],
  ["1m30s", 90_000],
  ["1h 5m", 3_900_000],
  ["8w", 4_838_400_000],
  ["1y", 31_536_000_000],
  ...["", "40", "1m30", "30s1m", "1s1s", "1M", "-1s", "1,5s", "1e3s", "1constructor"].map((text) => [text, undefined]),
] as [string, number | undefined][])("the duration %j is %s ms", (text, ms) => expect(parseDuration(text)).toBe(ms));

test.each([
  ["10B", 10],
  ["1.5G", 1.5 * 2 ** 30],
  ["10Gi", 10 * 2 ** 30],
  ["10g", 10 * 2 ** 30],
  ["10GB", 10 * 2 ** 30],
  ["1.5 MiB", 1.5 * 2 ** 20],
  ...["", "10", "G", "1,5G", "-1G", "10X", "99999999T"].map((text) => [text, undefined]),
] as [string, number | undefined][])("the size %j is %s bytes", (text, bytes) => expect(parseSize(text)).toBe(bytes));

test("only kB, MB, GB and TB can count in thousands", () => {
  expect(["3MB", "3MiB", "3M"].map((text) => parseSize(text, 1000))).toEqual([3e6, 3 * 2 ** 20, 3 * 2 ** 20]);
});

test("a mistyped word gets the nearest one", () => {
  const words = ["name", "pidFile", "address"];
  expect(["nmae", "pidfile", "adress", "x"].map((text) => nearestWord(text, words))).toEqual([...words, undefined]);
});
