/** What the catalogue claims about copies of a continuous file, and the rows that a program reads from them. */
import { createHash } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { temporaryFolder } from "@ovnha/testkit";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { covers } from "../../src/catalogue/coverage.ts";
import { listRowsAt, readCatalogue, type RowsAtOptions, takeBackup } from "../../src/index.ts";
import type { StreamState } from "../../src/store/stream-state.ts";

const root = temporaryFolder();
const NAME = "OVN_Northbound-19700101T000000.100Z.db";
const START_MS = 1_800_000_000_000;
const STATE: StreamState = {
  format: "ovnha-stream",
  formatVersion: 1,
  database: "OVN_Northbound",
  clusterId: "a",
  startMs: START_MS,
  currentMs: START_MS + 10,
  index: 99,
  snapshotBytes: 0,
  syncedBytes: 0,
  gaps: [{ fromMs: START_MS + 4, toMs: START_MS + 6 }],
};

function record(value: object): string {
  const text = `${JSON.stringify(value)}\n`;
  return `OVSDB JSON ${text.length} ${createHash("sha1").update(text).digest("hex")}\n${text}`;
}

/** Writes a file that starts with one row, and gains one at each of `times`. Returns its directory. */
function writeCopy(times: readonly number[], missingBytes = 0, isCompressed = false): string {
  const schema = record({ name: STATE.database, tables: { T: { columns: { name: { type: "string" } } } } });
  const [snapshot, ...changes] = [0, ...times].map((ms, at) =>
    record({ _date: START_MS + ms, T: { [`0000000${at}-0000-4000-8000-000000000000`]: { name: "row" } } }),
  );
  const text = [schema, snapshot, ...changes].join("");
  const copy = text.slice(0, Math.max(0, text.length - missingBytes));
  const directory = mkdtempSync(join(root, "d"));
  writeFileSync(join(directory, isCompressed ? `${NAME}.gz` : NAME), isCompressed ? gzipSync(copy) : copy);
  const state = { ...STATE, snapshotBytes: (schema + snapshot).length, syncedBytes: text.length };
  writeFileSync(join(directory, `${NAME}.stream.json`), JSON.stringify(state));
  return directory;
}

async function countAt(place: string, ms: number, more: Partial<RowsAtOptions> = {}): Promise<number> {
  let count = 0;
  for await (const _row of listRowsAt(place, { table: "T", atMs: START_MS + ms, ...more })) count++;
  return count;
}

test("a moment of a copy that is cut at any byte is exact or refused", async () => {
  const times = fc.array(fc.nat(9), { maxLength: 8 }).map((all) => all.toSorted());
  const missing = fc.oneof(fc.constant(0), fc.nat(600));
  await fc.assert(
    fc.property(times, missing, fc.boolean(), async (writes, missingBytes, isCompressed) => {
      const directory = writeCopy(writes, missingBytes, isCompressed);
      const { entries } = await readCatalogue(directory);
      for (let ms = -1; ms <= 11; ms++) {
        const isClaimed = entries.some((entry) => covers(entry, START_MS + ms));
        if (missingBytes === 0) expect(isClaimed).toBe(![-1, 5, 11].includes(ms));
        const exact = 1 + writes.filter((writtenMs) => writtenMs <= ms).length;
        expect(await countAt(directory, ms).catch(({ code }) => code)).toBe(isClaimed ? exact : "NOT_FOUND");
      }
    }),
    { numRuns: 30, examples: [[[1, 3, 3], 1, false]] },
  );
});

test("a read with unknown coverage is refused unless the caller handles the warning", async () => {
  const path = join(writeCopy([1, 8]), NAME);
  rmSync(`${path}.stream.json`);
  await expect(countAt(path, 5)).rejects.toMatchObject({ code: "REFUSED" });
  const warnings: string[] = [];
  expect(await countAt(path, 5, { onWarning: (text) => warnings.push(text) })).toBe(2);
  expect(warnings).toHaveLength(1);
});

test("one listing has the backups of every kind", async () => {
  const into = writeCopy([1]);
  const take = () => takeBackup({ databases: [{ database: STATE.database, file: join(into, NAME) }], into });
  await take();
  for (const { manifestPath } of (await take()).backups) rmSync(manifestPath);
  const { entries } = await readCatalogue(into);
  expect(entries.map(({ kind }) => kind).sort()).toEqual(["continuous", "emergency", "hand-made"]);
});
