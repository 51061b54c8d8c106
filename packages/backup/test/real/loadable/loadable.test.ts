/** A real ovsdb-server decides what is loadable: it must load every file that ovnha writes or calls intact. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DbFileError } from "@ovnha/dbfile";
import { realOvs, temporaryFolder } from "@ovnha/testkit";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { verifyBackup } from "../../../src/index.ts";
import { loadOnServer, ServerCrash } from "./real-load.ts";
import { changedFiles } from "./small-changes.ts";
import { fileBytes, type Format, id, validRecords, Verbatim } from "./valid-files.ts";
import { type WriterName, writerOptions, WRITERS } from "./writers.ts";

const LOADED = { complaints: [], hasSameRows: true };
/** These warnings announce that the server drops a row or a reference. */
const CORRECTIONS: readonly string[] = ["UNREFERENCED", "WEAK_REFERENCE"];
const FORMATS: readonly Format[] = ["standalone", "clustered"];
const WRITER_NAMES = Object.keys(WRITERS) as WriterName[];

function newPaths(): () => string {
  const folder = temporaryFolder();
  let count = 0;
  return () => join(folder, `${count++}.db`);
}

/** Checks a property whose predicate returns whether it started a server. It prints no input that crashes the server. */
async function holds<Case>(
  cases: fc.Arbitrary<Case>,
  numRuns: number,
  predicate: (one: Case) => Promise<boolean>,
): Promise<void> {
  let [loads, crashes] = [0, 0];
  const property = fc.property(cases, async (one) => {
    try {
      if (await predicate(one)) loads++;
    } catch (error) {
      if (!(error instanceof ServerCrash)) throw error;
      crashes++;
    }
  });
  await fc.assert(property, { numRuns });
  expect(crashes, "inputs that crashed ovsdb-server").toBe(0);
  expect(loads, "files that a server loaded").toBeGreaterThan(numRuns / 20);
}

describe.skipIf(realOvs() === "skip")("a real server loads", () => {
  test.each(FORMATS)("the unchanged %s files, which are intact", async (format) => {
    const newPath = newPaths();
    for (const transactions of [1, 3]) {
      const path = newPath();
      writeFileSync(path, fileBytes(format, validRecords(format, transactions)));
      expect((await verifyBackup(path)).problems.map(({ code }) => code)).toEqual(["NO_MANIFEST"]);
      expect(await loadOnServer(path)).toEqual(LOADED);
    }
  });

  test("every slightly changed file that passes verification, with the same rows", async () => {
    const newPath = newPaths();
    await holds(changedFiles, sampleSize(4_000, 300), async ({ text }) => {
      const path = newPath();
      writeFileSync(path, text);
      const { ok, problems } = await verifyBackup(path);
      if (!ok) return false;
      const { complaints, hasSameRows } = await loadOnServer(path);
      expect(complaints).toEqual([]);
      expect(hasSameRows || problems.some(({ code }) => CORRECTIONS.includes(code))).toBe(true);
      return true;
    });
  });

  test.each(WRITER_NAMES)("what %s writes for a fractional date and an ill-formed comment", async (name) => {
    const path = newPaths()();
    await WRITERS[name](path, { dateMs: 1_799_065_918_634.97, comment: "a\u0000b\ud800" });
    expect(await loadOnServer(path)).toEqual(LOADED);
  });

  test("what any writer writes, unless the writer refuses its options", async () => {
    const newPath = newPaths();
    const cases = fc.record({ name: fc.constantFrom(...WRITER_NAMES), options: writerOptions });
    await holds(cases, sampleSize(600, 60), async ({ name, options }) => {
      const path = newPath();
      try {
        await WRITERS[name](path, options);
      } catch (error) {
        if (!(error instanceof DbFileError)) throw error;
        expect(existsSync(path)).toBe(false);
        return false;
      }
      if (name !== "joinCluster") expect(await verifyBackup(path)).toMatchObject({ ok: true });
      expect(await loadOnServer(path)).toEqual(LOADED);
      return true;
    });
  });
});

// A later transaction hides most of these faults, so the final rows alone do not show them.
test.each<[string, Format, string, string]>([
  ["a value out of range in the first transaction", "standalone", '"tag":7', '"tag":5000'],
  ["a value out of range in a log entry", "clustered", '"tag":8', '"tag":5000'],
  ["a log entry that breaks a reference", "clustered", `"Port":{"${id(5)}":{"up":false}},`, ""],
  ["the deletion of a row that the server has already dropped", "standalone", '"isRoot":true,"indexes"', '"indexes"'],
  ["a required weak reference to a missing row", "standalone", '"weak"},"min":0', '"weak"},"min":1'],
  ["a 64-bit integer as a column's type", "standalone", '"type":"boolean"', '"type":9223372036854775807'],
])("verification rejects %s", async (_what, format, before, after) => {
  const path = newPaths()();
  const records = validRecords(format, 3).map((record) => new Verbatim(JSON.stringify(record).replace(before, after)));
  writeFileSync(path, fileBytes(format, records));
  const { ok, problems } = await verifyBackup(path);
  expect([ok, problems.at(-1)?.code]).toEqual([false, "SCHEMA"]);
});

test("verification rejects a record that is a JSON string", async () => {
  const path = newPaths()();
  writeFileSync(path, fileBytes("standalone", [...validRecords("standalone", 1), "text"]));
  expect(await verifyBackup(path)).toMatchObject({ ok: false });
});
