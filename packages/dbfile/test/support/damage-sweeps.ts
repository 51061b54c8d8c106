/** Files that are cut or have a flipped bit: reading them never invents a record. */
import { describe, expect, test } from "vitest";
import { type Damage, DbFileError, type FileRecord, inspect, readRecords, replay } from "../../src/index.ts";
import { dbFile, fileBytes } from "./memory-file.ts";
import { CLUSTER, JOINING, STANDALONE } from "./samples.ts";

const SAMPLES = [
  { name: "a standalone file", bytes: STANDALONE },
  { name: "a clustered file", bytes: CLUSTER },
  { name: "the file of a server that has not joined", bytes: fileBytes("CLUSTER", [JOINING]) },
] as const;

/** Returns all records of a file with these bytes. */
export async function readAll(bytes: Uint8Array, windowBytes?: number): Promise<FileRecord[]> {
  const records: FileRecord[] = [];
  for await (const record of readRecords(dbFile(bytes, windowBytes))) records.push(record);
  return records;
}

/** What a record says, with the bytes of its body, so that no difference can hide. */
function contentOf(record: FileRecord, bytes: Uint8Array): string {
  if (record.type === "damage") return "damage";
  const { bodyOffset, endOffset } = record.place;
  return `${record.type} ${Buffer.from(bytes.subarray(bodyOffset, endOffset)).toString("latin1")}`;
}

/**
 * Whatever the bytes: good records are the first ones of the original, and nothing but a DbFileError is thrown. `isDeep`
 * also has them inspected and replayed.
 */
async function expectNothingInvented(
  whole: readonly string[],
  bytes: Uint8Array,
  isDeep: boolean,
  windowBytes?: number,
): Promise<Damage | undefined> {
  const records = await readAll(bytes, windowBytes);
  const last = records.at(-1);
  const good = last?.type === "damage" ? records.slice(0, -1) : records;
  expect(good.map((record) => contentOf(record, bytes))).toEqual(whole.slice(0, good.length));
  for (const use of isDeep ? ([inspect, replay] as const) : [])
    await use(dbFile(bytes, windowBytes)).catch((error: unknown) => expect(error).toBeInstanceOf(DbFileError));
  return last?.type === "damage" ? last.damage : undefined;
}

/** Every so many bytes a file is replayed too. */
const DEEP = 9;

/** Cuts and flips each sample at every `stride`th byte. */
export function testDamage(stride: number): void {
  describe.each(SAMPLES)("$name", ({ bytes }) => {
    test.each([undefined, 200])("cut anywhere, in windows of %s bytes", async (windowBytes) => {
      const records = await readAll(bytes);
      const whole = records.map((record) => contentOf(record, bytes));
      const edges = new Set(records.map((record) => (record.type === "damage" ? -1 : record.place.endOffset)));
      for (let length = 0; length < bytes.length; length += stride) {
        const damage = await expectNothingInvented(whole, bytes.subarray(0, length), length % DEEP === 0, windowBytes);
        if (length === 0 || edges.has(length)) expect(damage).toBe(undefined);
        else expect(damage).toMatchObject({ lostBytes: length - (damage?.offset ?? 0), isTorn: true });
      }
    });

    test.each([0x01, 0x20, 0x80])("any byte with bit %i flipped", async (bit) => {
      const records = await readAll(bytes);
      const whole = records.map((record) => contentOf(record, bytes));
      const last = records.at(-1);
      const lastOffset = last === undefined || last.type === "damage" ? 0 : last.place.offset;
      for (let at = 0; at < bytes.length; at += stride) {
        const copy = Uint8Array.from(bytes);
        copy[at] = (copy[at] as number) ^ bit;
        const damage = await expectNothingInvented(whole, copy, at % DEEP === 0);
        const isCaseOfHash = bit === 0x20 && /[A-F]/.test(String.fromCharCode(copy[at] as number));
        if (damage === undefined) expect(isCaseOfHash).toBe(true);
        else expect(damage.offset).toBeLessThanOrEqual(at);
        if (damage !== undefined && at < lastOffset) expect(damage.isTorn).toBe(false);
      }
    });
  });
}
