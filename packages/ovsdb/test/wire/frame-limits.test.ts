import { describe, expect, test } from "vitest";
import { LimitError, ProtocolError } from "../../src/error/index.ts";
import { DEFAULT_LIMITS, type ReaderLimits } from "../../src/wire/frame-limits.ts";
import { FrameReader } from "../../src/wire/frame-reader.ts";
import { bytesOf, readAll } from "../support/frames.ts";

/** Pushes the same piece again and again until the reader refuses, or `times` were taken. */
function flood(start: string, piece: string, times: number, limits: ReaderLimits): unknown {
  const reader = new FrameReader(limits);
  reader.push(bytesOf(start));
  const bytes = bytesOf(piece);
  try {
    for (let count = 0; count < times; count++) {
      reader.push(bytes);
      reader.next();
    }
  } catch (error) {
    return error;
  }
  return undefined;
}

const KIB = "x".repeat(1024);

describe("a hostile peer is stopped by a limit that names its option", () => {
  const MIB = { memoryMax: 1 << 20 };
  const cases: [string, keyof ReaderLimits, ReaderLimits, string, string][] = [
    ["an endless message", "memoryMax", MIB, '{"result":{"T":{', `"${KIB}":{},`],
    ["an endless string in a row", "memoryMax", MIB, '{"result":{"T":{"u":{"name":"', KIB],
    ["an endless string on top", "memoryMax", MIB, '{"id":"', KIB],
    ["an endless member name", "memoryMax", MIB, '{"', KIB],
    ["an endless number", "memoryMax", MIB, '{"id":1', "1".repeat(1024)],
    ["a flood of numbers", "memoryMax", MIB, '{"result":[', "1,".repeat(1024)],
    ["a flood of empty objects in a row", "memoryMax", MIB, '{"result":{"T":{"u":[', "{},".repeat(1024)],
    ["a flood of empty objects on top", "memoryMax", MIB, '{"result":[', "{},".repeat(1024)],
    ["a flood of rows", "memoryMax", MIB, '{"result":{"T":{', '"u":{},'.repeat(1024)],
    ["deep nesting from the first byte", "depthMax", {}, '{"a":', "[".repeat(1024)],
    ["deep nesting in a row", "depthMax", {}, `{"id":"${KIB}","result":{"T":{"u":`, '{"a":'.repeat(1024)],
  ];
  test.each(cases)("%s", (_name, limit, limits, start, piece) => {
    for (const splitBytes of [1, 64 * 1024]) {
      const error = flood(start, piece, 4096, { ...limits, splitBytes });
      expect(error).toBeInstanceOf(LimitError);
      expect(error).toMatchObject({ limit, code: "LIMIT", message: expect.stringContaining(limit) });
      if (limit === "memoryMax") expect(String(error)).toMatch(/\d (B|[KMG]iB);/);
    }
  });

  test("a limit is exact: a message may have it, and not one byte more", () => {
    const message = '{"id":1,"result":[]}';
    const read = (limits: ReaderLimits): unknown => readAll([bytesOf(message)], limits);
    expect(read({ depthMax: 2 })).toEqual([{ id: 1, result: [] }]);
    expect(() => read({ depthMax: 1 })).toThrow(LimitError);
    expect(() => read({ depthMax: 1, splitBytes: 1 })).toThrow(LimitError);
  });

  test.each(["", '{"id":'])("endless white space is refused, after %j too", (start) => {
    for (const splitBytes of [1, 64 * 1024]) {
      expect(flood(start, " ".repeat(1024), 60, { splitBytes })).toBeUndefined();
      const limits = { splitBytes, memoryMax: 1 << 20 };
      expect(flood(start, " ".repeat(1024), 2048, limits)).toMatchObject({
        code: expect.stringMatching(/LIMIT|PROTOCOL/),
      });
    }
  });

  test("rows that are passed on do not count, others count with their text", () => {
    const row = `"u":{"initial":{"name":"${KIB}"}},`;
    const read = (passesOn: boolean): unknown => {
      const reader = new FrameReader(
        { memoryMax: 1 << 20 },
        Object.assign(() => true, { passesOn }),
      );
      reader.push(bytesOf('{"result":{"T":{'));
      for (let count = 0; count < 4096; count++) {
        reader.push(bytesOf(row));
        reader.next();
      }
      return reader.next();
    };
    expect(read(true)).toBeUndefined();
    expect(() => read(false)).toThrow(/memoryMax/);
  });

  test("a limit must be a positive number", () => {
    expect(() => new FrameReader({ depthMax: 0 })).toThrow(/depthMax/);
    expect(() => new FrameReader({ memoryMax: Number.NaN })).toThrow(/memoryMax/);
  });

  test("the defaults pass a reply of 84 MB several times over", () => {
    expect(DEFAULT_LIMITS.memoryMax).toBeGreaterThan(4 * 84e6);
  });
});

describe("what is no message is refused, and stays refused", () => {
  const refused = [
    "x",
    "[]",
    '"text"',
    "1",
    "null",
    "}",
    "{}{}]",
    "{]",
    '{"a" 1}',
    '{"a":}',
    '{"a":1,}',
    '{"a":[1,]}',
    '{"a":[1}}',
    '{"a":1]',
    "{1:2}",
    "{,}",
    '{"a":tru}',
    '{"a":01}',
    '{"a":"\n"}',
    '{"a":"\\x"}',
    '{"result":{"T":{"u":{]}}}',
    '{"result":[{"rows":[1 2]}]}',
    '{"result":{"T":{"u":+1}}}',
    '{"\t":1}',
    '{"a\\q":1}',
    "\ufeff{}",
  ];
  test.each(refused)("%j", (text) => {
    for (const splitBytes of [1, 1000]) {
      const reader = new FrameReader({ splitBytes });
      reader.push(bytesOf(`${text} `));
      const read = (): void => {
        while (reader.next() !== undefined);
      };
      expect(read).toThrow(ProtocolError);
      reader.push(bytesOf('{"id":1}'));
      expect(read).toThrow(ProtocolError);
    }
  });

  test.each(["{", '{"a"', '{"a":', '{"a":1', '{"a":"}', '{"a":"\\"}', '{"a":[{}'])("%j is only unfinished", (text) => {
    for (const splitBytes of [1, 1000]) {
      const reader = new FrameReader({ splitBytes });
      reader.push(bytesOf(text));
      expect(reader.next()).toBeUndefined();
      expect(reader.idle).toBe(false);
    }
  });
});

test("memory stays at one unfinished row, whatever the size of the message", () => {
  const row = `:{"initial":{"match":"${"m".repeat(300)}"}},`;
  let taken = 0;
  const reader = new FrameReader({}, () => {
    taken++;
    return true;
  });
  reader.push(bytesOf('{"id":1,"result":[false,"t",{"Logical_Flow":{'));
  let held = 0;
  for (let index = 0; index < 5000; index++) {
    const bytes = bytesOf(`"${index}"${row}`);
    reader.push(bytes.subarray(0, 100));
    reader.next();
    if (taken > 0) held = Math.max(held, reader.heldBytes);
    reader.push(bytes.subarray(100));
    reader.next();
  }
  reader.push(bytesOf('"last":{}}}],"error":null}'));
  expect(reader.next()).toEqual({ id: 1, result: [false, "t", { Logical_Flow: {} }], error: null });
  expect(taken).toBe(5001);
  expect(held).toBeLessThanOrEqual(row.length + 10);
});

test("one row of any size is parsed piece by piece", () => {
  const uuids = Array.from({ length: 50_000 }, (_none, index) => ["uuid", String(index).padStart(36, "0")]);
  const row = { initial: { name: "big", ports: ["set", uuids], ids: ["map", [["a", "b"]]] } };
  const bytes = bytesOf(JSON.stringify({ id: 1, result: [false, "t", { Port_Group: { u: row } }], error: null }));
  const rows: unknown[] = [];
  const reader = new FrameReader({}, (_context, _table, _uuid, taken) => rows.push(taken) > 0);
  let held = 0;
  for (let start = 0; start < bytes.length; start += 10_000) {
    reader.push(bytes.subarray(start, start + 10_000));
    const message = reader.next();
    held = Math.max(held, reader.heldBytes);
    if (message !== undefined)
      expect(message).toEqual({ id: 1, result: [false, "t", { Port_Group: {} }], error: null });
  }
  expect(rows).toEqual([row]);
  expect(held).toBeLessThan(2 * 65_536);
});

test("a long string is decoded while it arrives, so that its end does not block the process", () => {
  let longest = 0;
  const decode = (bytes: Uint8Array, start: number, end: number): string => {
    longest = Math.max(longest, end - start);
    return new TextDecoder().decode(bytes.subarray(start, end));
  };
  const reader = new FrameReader({ splitBytes: 4096 }, undefined, { ascii: decode, utf8: decode });
  const text = `${KIB}\n€`.repeat(1000);
  const bytes = bytesOf(JSON.stringify({ id: 1, result: [text] }));
  let message: unknown;
  for (let start = 0; start < bytes.length; start += 1000) {
    reader.push(bytes.subarray(start, start + 1000));
    message ??= reader.next();
  }
  expect(message).toEqual({ id: 1, result: [text] });
  expect(longest).toBeLessThan(6000);
});
