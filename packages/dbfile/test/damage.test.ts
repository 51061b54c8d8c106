import { describe, expect, test } from "vitest";
import { stringifyJson } from "@ovnha/client/core";
import { type DbFileError, inspect, replay } from "../src/index.ts";
import { formatRecord, parseRecordHeader } from "../src/record/record.ts";
import { readAll, testDamage } from "./support/damage-sweeps.ts";
import { dbFile, fileBytes, sha1 } from "./support/memory-file.ts";
import { SCHEMA } from "./support/samples.ts";

// The long version damages every byte.
testDamage(13);

describe("kinds of damage", () => {
  const good = fileBytes("JSON", [SCHEMA]);
  const kindOf = async (tail: Uint8Array): Promise<string | undefined> => {
    const last = (await readAll(Buffer.concat([good, tail]))).at(-1);
    return last?.type === "damage" && last.damage.offset === good.length ? last.damage.kind : undefined;
  };
  const record = (body: string): Uint8Array => formatRecord("JSON", body, sha1);

  test("each is told from the others", async () => {
    expect(await kindOf(Buffer.from("\0".repeat(4096)))).toBe("header");
    expect(await kindOf(Buffer.from(`OVSDB JSON 1${"0".repeat(200)} `))).toBe("header");
    expect(await kindOf(formatRecord("CLUSTER", "{}", sha1))).toBe("magic");
    expect(await kindOf(record("{}").subarray(0, -1))).toBe("length");
    expect(await kindOf(Buffer.from(`OVSDB JSON 9007199254740993 ${"0".repeat(40)}\n{}\n`))).toBe("header");
    expect(await kindOf(Buffer.from(`OVSDB JSON 3 ${"0".repeat(40)}\n{}\n`))).toBe("hash");
    expect(await kindOf(record('{"a":1,}'))).toBe("json");
    expect(await kindOf(record("{} {}"))).toBe("json");
    expect(await kindOf(record('["an array"]'))).toBe("object");
    expect(await kindOf(record("7"))).toBe("object");
  });

  test("zeros behind the last record, or in its end, are a torn tail; zeros before another record are not", async () => {
    const tail = record('{"Cage":{},"_date":5}');
    const isTorn = async (...parts: readonly Uint8Array[]): Promise<boolean | undefined> => {
      const last = (await readAll(Buffer.concat([good, ...parts]))).at(-1);
      return last?.type === "damage" ? last.damage.isTorn : undefined;
    };
    const half = Buffer.concat([tail.subarray(0, 70), Buffer.alloc(tail.length - 70)]);
    expect(await isTorn(Buffer.alloc(4096))).toBe(true);
    expect(await isTorn(half)).toBe(true);
    expect(await isTorn(half, tail)).toBe(false);
    expect(await isTorn(half, tail, Buffer.alloc(4096))).toBe(false);
  });

  test("line feeds in a body are no damage", async () => {
    const file = dbFile(Buffer.concat([good, record(JSON.stringify({ Cage: {}, _date: 5 }, null, 2))]));
    expect((await replay(file)).transactions).toBe(1);
  });

  test("a file that is none is told from one that is damaged", async () => {
    const codeOf = (bytes: Uint8Array): Promise<unknown> =>
      inspect(dbFile(bytes)).catch((error: DbFileError) => error.code);
    expect(await codeOf(Buffer.from(""))).toBe("FORMAT");
    expect(await codeOf(Buffer.from("SQLite format 3\0"))).toBe("FORMAT");
    expect(await codeOf(formatRecord("RAFT" as never, "{}", sha1))).toBe("FORMAT");
    expect(await codeOf(good.subarray(0, -2))).toBe("DAMAGED");
    expect(await codeOf(fileBytes("CLUSTER", [{ server_id: "x" }]))).toBe("BAD_RECORD");
  });
});

describe("header lines", () => {
  test("both ways", () => {
    const bytes = formatRecord("CLUSTER", stringifyJson({ a: "ü" }), sha1);
    expect(Buffer.from(bytes).toString()).toBe(`OVSDB CLUSTER 11 ${sha1(Buffer.from('{"a":"ü"}\n'))}\n{"a":"ü"}\n`);
    expect(parseRecordHeader(bytes)).toEqual({
      magic: "CLUSTER",
      bodyBytes: 11,
      sha1: sha1(Buffer.from('{"a":"ü"}\n')),
      headerBytes: 58,
    });
  });

  test.each([
    "",
    "OVSDB",
    "OVSDB JSON 3",
    `OVSDB JSON 0 ${"a".repeat(40)}\n`,
    `OVSDB JSON -3 ${"a".repeat(40)}\n`,
    `OVSDB  3 ${"a".repeat(39)}\n`,
    `OVSDB JSON 3 ${"g".repeat(40)}\n`,
    `OVSDB JSON 3 ${"a".repeat(41)}\n`,
    `OVSDB JSON 3 ${"a".repeat(40)}`,
    `OVSDB ${"J".repeat(90)} 3 ${"a".repeat(40)}\n`,
  ])("%j is none", (line) => {
    expect(parseRecordHeader(Buffer.from(line))).toBe(undefined);
  });
});
