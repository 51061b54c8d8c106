/**
 * The names that abe56ec exported. Each line of names.txt has the entry, the name, `value` or `type`, and whether the name was
 * `documented`. A `dropped` name was not documented, and either is gone or belongs to a package that the entry must not import.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import * as backup from "../../packages/backup/src/index.ts";
import * as dbfile from "../../packages/dbfile/src/core.ts";
import { ClosedError, defineSchema, openDatabase } from "../../packages/ovsdb/src/index.ts";
import { startCluster } from "../../packages/server/src/index.ts";
import { ts } from "../repository/compiler.ts";
import { FIXTURES } from "./baseline.ts";

const TOP = join(import.meta.dirname, "../..");
const NAMES = readFileSync(join(FIXTURES, "abe56ec/names.txt"), "utf8")
  .trim()
  .split("\n")
  .map((line) => line.split(" ") as [entry: string, name: string, kind: string, state: string]);
const ENTRIES = [...new Set(NAMES.map(([entry]) => entry))];

function sourceOf(entry: string): string {
  const [name = "", file = "index"] = entry.split("/");
  return join(TOP, "packages", name, "src", `${file}.ts`);
}

/** The names in the first column of the rows of the page that begin with this package. */
function listedFor(entry: string): string[] {
  const rows = readFileSync(join(TOP, "packages/cli/UPGRADING.md"), "utf8").split("\n");
  const own = rows.filter((row) => row.startsWith(`| ${entry.split("/")[0]}: `));
  return own.flatMap((row) => [...(row.split("|")[1] ?? "").matchAll(/`(\w+)`/g)].map(([, name = ""]) => name));
}

const program = ts.createProgram(ENTRIES.map(sourceOf), {
  noLib: true,
  types: [],
  allowImportingTsExtensions: true,
  noEmit: true,
  module: ts.ModuleKind.ESNext,
});

test.each(ENTRIES)("every name of %s can be imported, or the page on upgrading has its replacement", async (entry) => {
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(program.getSourceFile(sourceOf(entry))!)!;
  const declared = checker.getExportsOfModule(module).map(({ name }) => name);
  const values = await import(sourceOf(entry));
  const listed = listedFor(entry);
  const lost = NAMES.filter(([of, name, kind, state]) => {
    if (of !== entry || state === "dropped" || (state === "documented" && listed.includes(name))) return false;
    return kind === "value" ? values[name] === undefined : !declared.includes(name);
  });
  expect(lost.map(([, name]) => name)).toEqual([]);
});

test("planRotation takes sets in their old form, and returns the same objects", () => {
  const sets = [1, 2, 3].map((day) => ({
    id: `set-${day}`,
    createdMs: day * 86_400_000,
    bytes: 10,
    databases: ["OVN_Northbound"],
    verified: ["OVN_Northbound"],
  }));
  const { keep, remove, freedBytes } = backup.planRotation(sets, { last: 1 }, 4 * 86_400_000);
  expect({ kept: keep.map(({ set }) => set), remove, freedBytes }).toEqual({
    kept: [sets[2]],
    remove: [sets[0], sets[1]],
    freedBytes: 20,
  });
});

test("functions that moved to another package throw the errors of their old one", () => {
  expect(backup.findProfile("rpm").name).toBe("rpm");
  expect(() => backup.findProfile("none")).toThrow(backup.BackupError);
  expect(backup.fillCommand(["a", "{b}"], { b: "c" })).toEqual(["a", "c"]);
  expect(() => backup.fillCommand(["{b}"], {})).toThrow(backup.BackupError);
  expect(() => dbfile.decodeClusterRecord({ term: "x" })).toThrow(dbfile.DbFileError);
});

test("a header has its kind, and is written as it was read", () => {
  const [, line = ""] = readFileSync(join(FIXTURES, "abe56ec/stored/restore-interrupted/nb.ovn2.db"), "utf8").split(
    "\n",
  );
  const header = dbfile.decodeClusterHeader(JSON.parse(line));
  expect(header.kind).toBe("joining");
  expect(dbfile.encodeClusterHeader(header)).toEqual(JSON.parse(line));
});

test("Lock.acquired asks again for a lock that was lost, and never for one that was released", async () => {
  const schema = defineSchema({
    name: "Lab",
    version: "1.0.0",
    tables: { Host: { columns: { name: { type: "string" } } } },
  });
  await using cluster = await startCluster({ schema, members: 1 });
  await using db = await openDatabase(schema, { remote: cluster.remote });
  await using other = await openDatabase(schema, { remote: cluster.remote });
  const lock = await db.lock("one");
  await lock.acquired();
  const first = lock.signal;
  const stolen = await other.steal("one");
  await expect.poll(() => lock.held, { timeout: 30_000 }).toBe(false);
  await expect(lock.acquired({ timeoutMs: 1 })).rejects.toThrow(/not granted/);
  const waiting = lock.acquired();
  await stolen.release();
  await waiting;
  expect([lock.held, lock.signal.aborted, first.aborted]).toEqual([true, false, true]);
  await db.transact((tx) => void tx.insert("Host", { name: "a" }), { lock });

  const again = await other.steal("one");
  await expect.poll(() => lock.held, { timeout: 30_000 }).toBe(false);
  const refused = expect(lock.acquired()).rejects.toThrow(ClosedError);
  await lock.release();
  await refused;
  await again.release();
  await expect(lock.acquired()).rejects.toThrow(ClosedError);
  expect((await other.lock("one")).held).toBe(true);
});
