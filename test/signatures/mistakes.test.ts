/** What a program without type checks gets for common mistakes. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, afterEach, beforeEach, expect, test, vi } from "vitest";
import { BackupError, ovsdbTool, rotate } from "../../packages/backup/src/index.ts";
import { ClusterError, parseClusterStatus, siteOfRemotes } from "../../packages/cluster/src/index.ts";
import { compact, DbFileError } from "../../packages/dbfile/src/index.ts";
import { examine, execute, PlanError } from "../../packages/operations/src/index.ts";
import { Northbound, openNorthbound } from "../../packages/ovn/src/index.ts";
import { ValueError } from "../../packages/ovsdb/src/index.ts";
import { startServer } from "../../packages/server/src/index.ts";
import { ScenarioError, scenario, simulate } from "../../packages/simulator/src/index.ts";

const folder = mkdtempSync(join(tmpdir(), "ovnha-mistakes-"));
const site = siteOfRemotes(`unix:${join(folder, "absent.sock")}`, undefined);
const server = await startServer({ schema: Northbound });
const nb = await openNorthbound({ remote: server.remote });
await nb.transact((tx) => tx.insert("Logical_Switch", { name: "kept" }));

let warnings: string[] = [];
beforeEach(() => {
  warnings = [];
  vi.spyOn(process, "emitWarning").mockImplementation((message) => void warnings.push(String(message)));
});
afterEach(() => void vi.restoreAllMocks());
afterAll(async () => {
  await nb.close();
  await server.close();
  rmSync(folder, { recursive: true });
});

const DELETE = { op: "delete", table: "Logical_Switch", where: [] };
const untyped = (value: unknown): never => value as never;

test.each([
  { dryrun: true },
  { dry_run: true },
  { "dry-run": 1 },
  { dry: true },
  { isDryRun: true },
  { dyrRun: true },
  { dryRun: "true" },
  { lokc: { name: "a", held: true, signal: {}, release() {} } },
  { timeoutMs: "5000" },
])("transact with %j deletes nothing", async (options) => {
  await expect(nb.transact((tx) => tx.where("Logical_Switch", true).delete(), untyped(options))).rejects.toThrow(
    ValueError,
  );
  expect(await nb.select("Logical_Switch", { where: { name: "kept" } })).toHaveLength(1);
});

test.each([
  ["readWhere", "Logical_Switch", { name: "kept" }],
  ["insert", "Logical_Switch", Promise.resolve({ name: "new" })],
  ["insert", "Logical_Switch", { name: "new" }, { dryRun: true }],
  ["delete", { dryRun: true }],
  ["update", { name: "new" }, { dryRun: true }],
  ["expect", { Min: 1 }],
  ["expect", { minimum: 1 }],
  ["expect", undefined],
])("an edit with a wrong %s of %j commits nothing", async (method, ...given) => {
  await using replica = await nb.replicate({ Logical_Switch: ["name"] });
  const edit = nb.edit(replica, (tx) => {
    const rows = tx.where("Logical_Switch", true);
    const target = [rows, rows.delete(), tx].find((each) => method in each);
    Object(target)[method](...given);
  });
  await expect(edit).rejects.toThrow(ValueError);
  expect(await nb.select("Logical_Switch")).toMatchObject([{ name: "kept" }]);
});

test("a missing listener is reported at once, not at the next change", async () => {
  await using replica = await nb.replicate({ Logical_Switch: ["name"] });
  expect(() => replica.Logical_Switch.on("insert", untyped(undefined))).toThrow("on(kind, listener)");
  expect(() => replica.onBatch(untyped(undefined))).toThrow("onBatch(listener)");
});

test("the reason of a signal is not changed by a wrong argument", async () => {
  const reason = new Error("stopped");
  const options = untyped({ signal: AbortSignal.abort(reason), once: 0 });
  await expect(nb.transact(() => {}, options)).rejects.toBe(reason);
  expect(reason.message).toBe("stopped");
});

test("the plan in a StalePlanError rejects a misspelled dryRun too", async () => {
  const plan = await nb.plan({ owner: "test", Address_Set: [{ name: "a" }] });
  await nb.apply({ owner: "test", Address_Set: [{ name: "b" }] });
  const stale = await plan.apply().catch((error) => error);
  await expect(stale.plan.apply({ dryrun: true })).rejects.toThrow(ValueError);
});

test.each([
  ["dryRun", ValueError, () => nb.transactRaw([DELETE], untyped({ dryRun: true }))],
  ["dry_run", ValueError, () => nb.call("transact", [nb.name, DELETE], untyped({ dry_run: true, changes: false }))],
  ["dryRun", ValueError, () => nb.call("convert", [], untyped({ dryRun: true }))],
  ["dryRun", ValueError, () => nb.transactRaw(untyped(new Set([DELETE])), untyped({ dryRun: true }))],
  ["dryRun", PlanError, () => execute(untyped({}), untyped({ dryRun: true }))],
  ['"daily"', BackupError, () => rotate({ folder, policy: untyped({ last: 1, keepDaily: 7 }), dryRun: false })],
  ['"daily"', BackupError, () => rotate({ folder, policy: untyped({ last: 1, days: 7 }), dryRun: false })],
  ['"policy"', BackupError, () => rotate(untyped({ folder, policy: { last: 1 }, withinMs: 1, dryRun: false }))],
  ["openNorthbound({ remote", ValueError, () => openNorthbound(untyped(server.remote))],
  ["replicate(selection", ValueError, () => nb.replicate(untyped(["Logical_Switch"]))],
  ["options.lock", ValueError, () => nb.transact(() => {}, untyped({ lock: "mine" }))],
  ["checkCluster(", BackupError, () => ovsdbTool({ engine: "native" }).checkCluster(untyped("absent.db"))],
  ['"target"', DbFileError, () => compact(untyped({ source: join(folder, "a"), traget: join(folder, "b") }))],
  ["transactRaw", ValueError, () => nb.transact(untyped([{ op: "abort" }]))],
  ["Logical_Switch", ValueError, () => nb.replicate(untyped({ Logical_Switch: undefined }))],
  [
    "clusterToStandalone({ source, target",
    BackupError,
    () => ovsdbTool().clusterToStandalone(untyped("a"), untyped("b")),
  ],
  ["readSite", PlanError, () => examine(untyped("site.yaml"))],
  ["examine(site, options?)", PlanError, () => examine(untyped(undefined))],
  ["await", PlanError, () => examine(untyped(Promise.resolve(site)))],
  ["options.databases", PlanError, () => examine(site, untyped({ databases: "nb", depth: "databases" }))],
])("the rejection names %s", async (text, type, call) => {
  const result = call();
  await expect(result).rejects.toThrow(type);
  await expect(result).rejects.toThrow(text);
});

test.each([
  ["toString()", ClusterError, () => parseClusterStatus(untyped(Buffer.from("Role: leader")))],
  ["await", ClusterError, () => parseClusterStatus(untyped(Promise.resolve("Role: leader")))],
  ["build()", ScenarioError, () => simulate(untyped(scenario("unfinished")))],
])("the synchronous error names %s", (text, type, call) => {
  expect(call).toThrow(type);
  expect(call).toThrow(text);
});

test("another unknown option or event gets one warning, and the call proceeds", async () => {
  for (let round = 0; round < 2; round++) {
    await using other = await openNorthbound(untyped({ remote: server.remote, leaderOnly: true }));
    expect(await other.select("Logical_Switch", untyped({ name: "a", timeoutMs: 15_000 }))).toHaveLength(1);
    await other.transactRaw([], untyped({ timeout: 5 }));
    await other.transact(() => {}, untyped({ clock: {}, dryrun: false }));
    const replica = await other.replicate({ Logical_Switch: { where: true, ...{ colums: ["name"] } } });
    replica.Logical_Switch.on(untyped("inserted"), () => {});
  }
  const expected = [
    /leaderOnly.*server/,
    /"name".*where/,
    /"timeoutMs"/,
    /"clock", "dryrun".*"dryRun"/,
    /"columns"/,
    /"insert"/,
  ];
  expect(warnings).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});

test("an argument of the wrong type that works keeps working", async () => {
  const path = join(folder, "nb.ovsschema");
  writeFileSync(path, JSON.stringify(Northbound.literal));
  expect(await ovsdbTool().schemaName(untyped(pathToFileURL(path)))).toBe("OVN_Northbound");
});

test("correct calls get no warning", async () => {
  await using replica = await nb.replicate({ Logical_Switch: { columns: ["name"] } });
  replica.table("Logical_Switch").on("change", () => {});
  await using view = await nb.view("Logical_Switch", { name: true }, { where: [["name", "==", "kept"]] });
  await view.until(() => true, { timeoutMs: undefined });
  await nb.apply({ owner: "other" }, { dryRun: true, signal: new AbortController().signal });
  expect(nb.has(untyped("Table_Of_A_Later_Version"))).toBe(false);
  expect(warnings).toEqual([]);
});
