/** The commands that read the continuous backup, on prepared files. */
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { chooseBackups, verifyBackups } from "@ovnha/backup";
import { parseSite } from "@ovnha/cluster/internal";
import { createCluster } from "@ovnha/dbfile";
import { readSourceAt, type SourceAt } from "@ovnha/operations";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { minute, writeStream } from "../support/database-text.ts";
import { run } from "../support/terminal.ts";

const root = temporaryFolder();
const site = parseSite("members: [{ name: m1 }]", "site.yaml");
const newDirectory = (): string => mkdtempSync(join(root, "d"));
const iso = (at: number): string => new Date(minute(at)).toISOString();
const flat = (text: string): string => text.replace(/\s+/g, " ");

/** Covers the minutes 10 to 12, 15 to 17, and 20 to 23. */
function prepare(): Record<"backups" | "older" | "newer", string> {
  const backups = newDirectory();
  const older = writeStream(backups, [10, 11, 16], { gaps: [{ fromMs: minute(12), toMs: minute(15) }] });
  return { backups, older, newer: writeStream(backups, [20, 22]) };
}

async function sourceAt(place: string, at: number): Promise<SourceAt> {
  const [path] = (await chooseBackups([place], { atMs: minute(at) })).paths;
  return readSourceAt(site, { path, atMs: minute(at), folder: newDirectory() });
}

test("a source remembers the file and the time that were asked for", async () => {
  const { backups, older } = prepare();
  expect((await sourceAt(backups, 11)).requested).toEqual({ path: older, atMs: minute(11) });
});

test("list shows the reach and the gaps", async () => {
  const { code, out } = await run("backup", "list", prepare().backups);
  expect(code).toBe(0);
  expect(flat(out)).toContain(`covers ${iso(10)} to ${iso(17)} gap ${iso(12)} to ${iso(15)}`);
  expect(out).not.toMatch(/no backup|manifest/i);
});

test.each([
  [10, 1],
  [12, 2],
  [15, 2],
  [17, 3],
  [21, 1],
  [23, 2],
])("minute %i has %i switches", async (at, switches) => {
  expect(await sourceAt(prepare().backups, at)).toMatchObject({ rows: { Logical_Switch: switches }, warnings: [] });
});

test.each([
  [9, [10]],
  [13, [12, 15]],
  [18, [17, 20]],
  [24, [23]],
])("minute %i is refused, and the nearest are %j", async (at, nearest) => {
  const { backups, older } = prepare();
  const restore = await sourceAt(backups, at).then(() => "", String);
  const show = await run("file", "show", older, "--at", iso(at));
  expect(show.code).toBe(3);
  expect(restore).toContain("\nAlternatives:\n  ");
  for (const text of [restore, show.err]) expect(flat(text).match(/(?<=backup is )\S+/g)).toEqual(nearest.map(iso));
});

test("a named file is never exchanged for the one that covers the moment", async () => {
  const { older, newer } = prepare();
  await expect(sourceAt(newer, 11)).rejects.toThrow(`covered by ${older}`);
});

test.each([
  ["rebuilt", "first", false],
  ["bootstrapped", "second", true],
])("whether the choice of a %s cluster's file names the earlier data", async (_about, globalRow, isNamed) => {
  const backups = newDirectory();
  const earlier = writeStream(backups, [10], { globalRow: "first" });
  writeStream(backups, [20], { clusterId: "other", globalRow });
  expect((await chooseBackups([backups])).unrelated).toEqual(isNamed ? [earlier] : undefined);
});

test("of overlapping files, the highest index is the most recent", async () => {
  const { backups } = prepare();
  const longest = writeStream(backups, [19], { index: 99 });
  expect((await chooseBackups([backups])).paths).toEqual([longest]);
});

test("after the cluster's index has gone back, the later file is the most recent", async () => {
  const { backups } = prepare();
  const latest = writeStream(backups, [30], { index: 5 });
  expect((await chooseBackups([backups])).paths).toEqual([latest]);
});

test.each(["OVSDB JSON 99 ", "\0".repeat(500), "garbage\n".repeat(99)])(
  "unsynced tail %# is not damage",
  async (tail) => {
    const { backups, newer } = prepare();
    appendFileSync(newer, tail);
    const { backups: reports } = JSON.parse((await run("backup", "verify", backups, "--json")).out);
    expect(reports).toMatchObject([{ problems: [] }, { problems: [] }]);
    for (const verb of ["inspect", "show"]) expect(await run("file", verb, newer)).toMatchObject({ code: 0, err: "" });
    expect((await sourceAt(backups, 23)).rows).toEqual({ Logical_Switch: 2 });
  },
);

test("a cut inside the snapshot is damage", async () => {
  const { backups, newer } = prepare();
  truncateSync(newer, readFileSync(newer, "utf8").lastIndexOf("OVSDB JSON") - 5);
  for (const args of [
    ["backup", "list", backups],
    ["backup", "verify", backups],
    ["backup", "rehearse", backups],
    ["file", "inspect", newer],
  ]) {
    const { code, out, err } = await run(...args);
    expect(code, args[1]).not.toBe(0);
    expect(flat(out + err)).toContain("is truncated to");
  }
  await expect(sourceAt(backups, 23)).rejects.toThrow("is truncated to");
});

test("a copy that was made while the file grew serves the time before its last record", async () => {
  const { backups, older } = prepare();
  truncateSync(older, readFileSync(older, "utf8").lastIndexOf("OVSDB JSON"));
  for (const [expected, ...args] of [
    [true, "backup", "list", backups],
    [true, "backup", "verify", backups],
    [false, "backup", "take", "--file", older, "--into", newDirectory()],
    [false, "file", "inspect", older],
  ] as const) {
    const { code, out, err } = await run(...args);
    expect(code === 0, args[1]).toBe(expected);
    expect(flat(out + err)).toContain("is truncated to");
  }
  expect((await sourceAt(backups, 10.5)).rows).toEqual({ Logical_Switch: 1 });
  await expect(sourceAt(backups, 17)).rejects.toMatchObject({ code: "NOT_FOUND" });
});

test("a gzipped file keeps its gaps", async () => {
  const { backups, older } = prepare();
  writeFileSync(`${older}.gz`, gzipSync(readFileSync(older)));
  rmSync(older);
  expect(await sourceAt(backups, 17)).toMatchObject({ rows: { Logical_Switch: 3 }, warnings: [] });
  await expect(sourceAt(`${older}.gz`, 13)).rejects.toMatchObject({ code: "NOT_FOUND" });
  expect((await run("backup", "verify", backups)).code).toBe(0);
});

test.each([
  ["empty", (path: string) => writeFileSync(path, ""), false],
  ["oversized", (path: string) => appendFileSync(path, " ".repeat(2 ** 20)), false],
  ["missing", (path: string) => rmSync(path), true],
])("if the state file is %s, a read says that the gaps are unknown", async (_about, spoil, passes) => {
  const { backups, older } = prepare();
  spoil(`${older}.stream.json`);
  expect((await sourceAt(older, 13)).warnings).toEqual([expect.stringContaining(".stream.json")]);
  expect((await run("file", "show", older, "--at", iso(13))).err).toContain(".stream.json");
  expect((await run("backup", "verify", backups)).code === 0).toBe(passes);
});

test("list shows only the part of a gap that no other file covers", async () => {
  const { backups } = prepare();
  writeStream(backups, [11, 13]);
  expect(flat((await run("backup", "list", backups)).out).match(/gap \S+ to \S+/g)).toEqual([
    `gap ${iso(14)} to ${iso(15)}`,
  ]);
});

test("verify skips a file that expires while it runs", async () => {
  const { older, newer } = prepare();
  const checked: string[] = [];
  for await (const { path } of verifyBackups([newer, older])) {
    checked.push(path);
    for (const part of [older, `${older}.stream.json`]) rmSync(part);
  }
  expect(checked).toEqual([newer]);
});

test("verify and rotate neither add nor remove a file of the continuous backup", async () => {
  const { backups, newer } = prepare();
  const before = readdirSync(dirname(newer));
  for (let taken = 0; taken < 2; taken++) await run("backup", "take", "--file", newer, "--into", backups);
  expect(JSON.parse((await run("backup", "verify", backups, "--json")).out).backups).toHaveLength(4);
  for (const directory of [backups, dirname(newer)])
    await run("backup", "rotate", directory, "--keep", "last=1", "--yes");
  expect(readdirSync(backups).filter((name) => name.endsWith(".db"))).toHaveLength(1);
  expect(readdirSync(dirname(newer))).toEqual(before);
});

test("file show --at refuses the time before a rebuild, and warns after the last write and in the future", async () => {
  const member = async (comment: string): Promise<string> => {
    const options = { source: prepare().newer, localAddress: "tcp:127.0.0.1:6643", dateMs: minute(22), comment };
    return (await createCluster({ ...options, path: join(newDirectory(), "nb.db") })).path;
  };
  const [plain, rebuilt] = [await member("compacted"), await member("restored from nb.standalone.db")];
  expect(await run("file", "show", plain, "--at", "2999-01-01 0:00")).toMatchObject({
    code: 0,
    err: expect.stringContaining("future"),
  });
  expect(await run("file", "show", plain, "--at", iso(30))).toMatchObject({
    code: 0,
    err: expect.stringContaining(iso(22)),
  });
  expect(await run("file", "show", rebuilt, "--at", iso(30))).toMatchObject({ code: 3, out: "" });
});
