import { sampleSize } from "@ovnha/testkit/sample-size";
import { describe, expect, test } from "vitest";
import * as fc from "fast-check";
import { Budget } from "../../src/budget.ts";
import { RowMap } from "../../src/rows/row-map.ts";
import { finish } from "../../src/scan/slices.ts";
import { readUuidText, uuidText } from "../../src/rows/uuid-bytes.ts";

const words = (uuid: string): Uint32Array => {
  const into = new Uint32Array(4);
  expect(readUuidText(uuid, into)).toBe(true);
  return into;
};
const text = (bytes: Uint8Array | undefined): string | undefined => bytes && Buffer.from(bytes).toString();

const step = fc.record({ uuid: fc.nat({ max: 40 }), length: fc.nat({ max: 30 }), isDelete: fc.boolean() });
/** Close together, so that they meet in the index. */
const uuidOf = (number: number): string => `0000000${number % 2}-0000-0000-0000-${String(number).padStart(12, "0")}`;

describe("RowMap", () => {
  test("is a Map", async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 300, size: "max" }), (steps) => {
        const [map, twin] = [new RowMap(), new Map<string, string>()];
        for (const [at, { uuid, length, isDelete }] of steps.entries()) {
          const key = uuidOf(uuid);
          if (isDelete) expect(map.delete(words(key))).toBe(twin.delete(key));
          else {
            const value = `${at}`.padEnd(length, "x");
            map.set(words(key), Buffer.from(value));
            twin.set(key, value);
          }
          expect(map.size).toBe(twin.size);
        }
        expect([...map.entries()].map(([uuid, bytes]) => [uuid, text(bytes)])).toEqual([...twin]);
        for (let uuid = 0; uuid <= 40; uuid++) expect(text(map.getText(uuidOf(uuid)))).toBe(twin.get(uuidOf(uuid)));
        expect(map.bytes).toBe([...twin.values()].reduce((sum, value) => sum + value.length, 0));
      }),
      { numRuns: sampleSize(100) },
    );
  });

  test("rows beyond the budget are refused", () => {
    const map = new RowMap(new Budget(1_000_000));
    const insertAll = (): void => {
      for (let uuid = 0; uuid < 100; uuid++) map.set(words(uuidOf(uuid)), Buffer.alloc(100_000));
    };
    expect(insertAll).toThrow(expect.objectContaining({ code: "LIMIT" }));
  });

  test("bytes of rows that were replaced are given back", () => {
    const map = new RowMap(new Budget(20_000_000));
    const row = Buffer.alloc(100_000, "r");
    for (let round = 0; round < 2000; round++) {
      finish(map.reserve(1));
      map.set(words(uuidOf(round % 5)), row);
    }
    expect(map.bytes).toBe(500_000);
    expect([...map.entries()].every(([, bytes]) => row.equals(bytes))).toBe(true);
  });
});

test("uuids that are made to share one hash are refused, and a row that is deleted and inserted often is not", () => {
  const mix = (mixed: number, word: number): number => {
    const next = Math.imul(mixed ^ word, 0x9e3779b1);
    return next ^ (next >>> 15);
  };
  const map = new RowMap();
  const row = Buffer.from("{}");
  const insertAll = (): void => {
    for (let first = 0; first < 20_000; first++)
      map.set(Uint32Array.of(first, 0, 0, mix(mix(mix(0, first), 0), 0)), row);
  };
  expect(insertAll).toThrow(expect.objectContaining({ code: "LIMIT" }));
  const other = new RowMap();
  const uuid = Uint32Array.of(1, 2, 3, 4);
  for (let round = 0; round < 5_000; round++) {
    other.set(uuid, row);
    other.delete(uuid);
  }
  expect(other.size).toBe(0);
});

describe("uuids", () => {
  test("both ways, in lower case", async () => {
    await fc.assert(
      fc.property(fc.uuid({ version: [1, 2, 3, 4, 5, 6, 7, 8] }), (uuid) => {
        const [a, b, c, d] = words(uuid.toUpperCase()) as unknown as [number, number, number, number];
        expect(uuidText(a, b, c, d)).toBe(uuid);
      }),
      { numRuns: sampleSize(100) },
    );
  });

  test.each([
    "",
    "0",
    `${"0".repeat(36)}`,
    "00000000-0000-0000-0000-00000000000g",
    "00000000-0000-0000-0000-00000000000",
    "00000000-0000-0000-0000-00000000000ü",
  ])("%j is none", (uuid) => {
    expect(readUuidText(uuid, new Uint32Array(4))).toBe(false);
  });
});
