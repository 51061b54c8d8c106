/** All readers agree about a truncated file. */
import { randomUUID } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseSite } from "@ovnha/cluster/internal";
import { compact, countRows, createCluster, createClusterFiles, flatten } from "@ovnha/dbfile";
import { readSource, readSourceAt } from "@ovnha/operations";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { addsSwitch, minute, record, SCHEMA } from "../support/database-text.ts";
import { sandbox } from "../support/sandbox.ts";
import { run } from "../support/terminal.ts";

const folder = temporaryFolder();
const site = parseSite("members: [{ name: m1 }]", "site.yaml");
const localAddress = "tcp:127.0.0.1:6643";
const SNAPSHOT = SCHEMA + record(addsSwitch(0));
const newPath = (): string => join(folder, randomUUID());

function put(text: string): string {
  const path = newPath();
  writeFileSync(path, text);
  return path;
}

/** Offsets strictly between two others: both ends, and a sweep that meets header lines and bodies. */
function cuts(from: number, to: number, step: number): number[] {
  const sweep = Array.from({ length: Math.ceil((to - from - 1) / step) }, (_, at) => from + 1 + at * step);
  return [...sweep, to - 1];
}

/** Returns the readers that accept the file, and those that refuse it. */
async function verdicts(source: string): Promise<Record<"accept" | "refuse", string[]>> {
  const command = async (...args: string[]): Promise<boolean> => (await run(...args)).code === 0;
  const into = newPath();
  const readers: Record<string, () => Promise<unknown>> = {
    inspect: () => command("file", "inspect", source),
    verify: () => command("backup", "verify", source),
    rehearse: async () => JSON.parse((await run("backup", "rehearse", source, "--json")).out).ok === true,
    restore: async () => (await readSource(source)).problems.length === 0,
    compact: () => compact({ source, target: newPath() }),
    show: () => command("file", "show", source),
    rows: () => command("file", "show", source, "Logical_Switch"),
    history: () => command("file", "history", source, "Logical_Switch", "minute0"),
    diff: () => command("file", "diff", source, source),
    take: () => command("backup", "take", "--file", source, "--into", into),
    salvage: () => command("backup", "take", "--file", source, "--into", into, "--accept", "disconnected"),
    restoreAt: () => readSourceAt(site, { path: source, atMs: minute(5), folder: mkdtempSync(newPath()) }),
    sandbox: async () => (await sandbox("--from", source))[Symbol.asyncDispose](),
    countRows: () => countRows(source),
    countReadable: async () => (await countRows(source, { untilBad: true })).stoppedBy === undefined,
    flatten: () => flatten(source, newPath(), { untilBad: true }),
    createCluster: () => createCluster({ source, path: newPath(), localAddress }),
    createClusterFiles: () =>
      createClusterFiles({ source, members: [{ path: newPath(), localAddress, serverId: randomUUID() }] }),
  };
  const result: Record<"accept" | "refuse", string[]> = { accept: [], refuse: [] };
  for (const [name, read] of Object.entries(readers))
    result[(await read().catch(() => false)) === false ? "refuse" : "accept"].push(name);
  if (result.refuse.includes("salvage")) expect(existsSync(into) ? readdirSync(into) : []).toEqual([]);
  return result;
}

test("every reader accepts the complete file", async () => {
  expect((await verdicts(put(SNAPSHOT))).refuse).toEqual([]);
});

test.each([0, ...cuts(0, SCHEMA.length, 50), ...cuts(SCHEMA.length, SNAPSHOT.length, 9)])(
  "every reader refuses a standalone file that is cut in its schema or snapshot, at offset %i",
  async (offset) => expect((await verdicts(put(SNAPSHOT.slice(0, offset)))).accept).toEqual([]),
);

test("every reader refuses a member's file that is cut in its snapshot", async () => {
  const { path } = await createCluster({ source: put(SNAPSHOT), path: newPath(), localAddress });
  const text = readFileSync(path, "utf8");
  for (const offset of cuts(0, text.split("\n", 2).join("\n").length + 1, 130))
    expect((await verdicts(put(text.slice(0, offset)))).accept, `offset ${offset}`).toEqual([]);
});

test.each([1, 60, -1])("a cut in a later record (%i) fails the checks, and keeps the earlier rows", async (offset) => {
  const path = put(SNAPSHOT + record(addsSwitch(1)).slice(0, offset));
  expect((await verdicts(path)).refuse).toEqual(["inspect", "verify", "rehearse", "restore", "compact"]);
  const [{ manifest }] = JSON.parse(
    (await run("backup", "take", "--file", path, "--into", newPath(), "--json")).out,
  ).backups;
  expect(manifest.rows).toEqual({ Logical_Switch: 1 });
  expect(manifest.source.warnings.join()).toContain("compare its size with the original");
});

test("a cut right after the schema shows no damage, but becomes a backup only on request", async () => {
  const take = ["backup", "take", "--file", put(SCHEMA), "--into", newPath()];
  expect(await run(...take)).toMatchObject({ code: 3, err: expect.stringContaining("incomplete") });
  expect(await run(...take, "--accept", "disconnected")).toMatchObject({ code: 0 });
  expect((await run("backup", "verify", put(SCHEMA))).out).toContain("has no rows");
});

test("a restore reports a cut snapshot as a problem of its source", async () => {
  expect((await readSource(put(SNAPSHOT.slice(0, -10)))).problems.join()).toContain("Copy the file again");
});
