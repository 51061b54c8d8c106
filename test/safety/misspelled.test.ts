/** Every call that writes or deletes refuses a misspelled or mistyped safety option, before it does anything. */
import { afterAll, describe, expect, test } from "vitest";
import * as backup from "../../packages/backup/src/index.ts";
import * as cluster from "../../packages/cluster/src/index.ts";
import * as dbfile from "../../packages/dbfile/src/index.ts";
import * as operations from "../../packages/operations/src/index.ts";
import { Northbound, openNorthbound } from "../../packages/ovn/src/index.ts";
import { openSession, ValueError } from "../../packages/ovsdb/src/index.ts";
import * as runner from "../../packages/runner/src/index.ts";
import { startServer } from "../../packages/server/src/index.ts";

const untyped = (value: unknown): never => value as never;
/** Stands for the other arguments. The check comes first, so no call reads them. */
const _ = untyped(undefined);
const DRY = untyped({ dryRun: true });

describe("the client and the reconciler", async () => {
  const server = await startServer({ schema: Northbound });
  const nb = await openNorthbound({ remote: server.remote });
  const session = await openSession(server.remote);
  await nb.apply({ owner: "test", Logical_Switch: [{ name: "kept" }] });
  const replica = await nb.replicate({ Logical_Switch: ["name"] });
  afterAll(async () => {
    await session.close();
    await nb.close();
    await server.close();
  });

  async function expectRefused(call: () => unknown, text = "so nothing was done"): Promise<void> {
    const result = (async () => call())();
    await expect(result).rejects.toThrow(ValueError);
    await expect(result).rejects.toThrow(text);
    expect(await nb.select("Logical_Switch")).toMatchObject([{ name: "kept" }]);
  }

  const deleteAll = untyped((tx: { where(table: string, all: true): { delete(): void } }) =>
    tx.where("Logical_Switch", true).delete(),
  );
  const DELETE = { op: "delete", table: "Logical_Switch", where: [] };
  const EMPTY = { owner: "test", Logical_Switch: [] };

  describe.each<[string, (options: never) => Promise<unknown>]>([
    ["transact", (options) => nb.transact(deleteAll, options)],
    ["edit", (options) => nb.edit(replica, deleteAll, options)],
    ["apply", (options) => nb.apply(EMPTY, options)],
    ["change", (options) => nb.change("test", (verbs) => verbs.switch("kept").remove(), options)],
    ["a plan's apply", async (options) => (await nb.plan(EMPTY)).apply(options)],
  ])("%s", (_name, call) => {
    test.each([
      { dryrun: true },
      { dry_run: true },
      { "dry-run": 1 },
      { dry: true },
      { isDryRun: true },
      { dyrRun: true },
      { dryRun: "true" },
      { options: { dryRun: true } },
      { lokc: { name: "a", held: true } },
      { timeoutMs: "5000" },
    ])("refuses %j", (options) => expectRefused(() => call(untyped(options))));

    test("refuses the name of a lock", () => expectRefused(() => call(untyped({ lock: "mine" })), "lock"));
  });

  test.each<[string, () => unknown]>([
    ["transactRaw", () => nb.transactRaw([DELETE], DRY)],
    ["call", () => nb.call("transact", [nb.name, DELETE], untyped({ dry_run: true, changes: false }))],
    ["convert", () => nb.convert({}, DRY)],
    ["a session's call", () => session.call("transact", [nb.name, DELETE], DRY)],
    ["keep", () => nb.keep(() => EMPTY, untyped({ lock: "a", dryRun: true }))],
    ["an extra argument of transact", () => Object(nb).transact(deleteAll, {}, DRY)],
    ["an extra argument of edit", () => Object(nb).edit(replica, deleteAll, {}, DRY)],
  ])("%s refuses a dry run", (_name, call) => expectRefused(call));

  test("export refuses a misspelled filter", () =>
    expectRefused(() => nb.export("test", untyped({ fliter: () => false })), '"filter"'));

  test.each([
    ["insert", "Logical_Switch", { name: "new" }, { dryRun: true }],
    ["delete", { dryRun: true }],
    ["update", { name: "new" }, { dryRun: true }],
    ["expect", { Min: 1 }],
    ["expect", { minimum: 1 }],
  ])("a transaction with a wrong %s of %j commits nothing", (method, ...given) =>
    expectRefused(() =>
      nb.transact((tx) => {
        const rows = tx.where("Logical_Switch", true);
        const target = [rows, rows.delete(), tx].find((each) => method in each);
        Object(target)[method](...given);
      }),
    ),
  );
});

const tool = backup.ovsdbTool();
const local = runner.localRunner();
const control = cluster.unixctlThrough({ name: "unused", run: () => expect.unreachable() }, "/unused.ctl");
const HISTORY = { version: 1, databases: {} };
const NO_DRY_RUN = "this call has no dry run";

describe.each<[string, new (...given: never[]) => Error, [string, object, string, (options: never) => unknown][]]>([
  [
    "ARGUMENT",
    backup.BackupError,
    [
      ["takeBackup", { isSiteCluser: () => true }, '"isSiteCluster"', (o) => backup.takeBackup(o)],
      ["takeArchive", { isSiteCluster: true }, "must be function", (o) => backup.takeArchive(_, o)],
      ["followBackup", { keep_bytes: 1 }, '"keepBytes"', (o) => backup.followBackup(o)],
      ["uploadBackups", DRY, NO_DRY_RUN, (o) => backup.uploadBackups(_, o)],
      ["rotate", { policy: { last: 1, keepDaily: 7 } }, '"daily"', (o) => backup.rotate(o)],
      ["rotate", { policy: { last: 1, within: 7 } }, '"withinMs"', (o) => backup.rotate(o)],
      ["rotate", { policy: { last: 1 }, daily: 7 }, 'into "policy"', (o) => backup.rotate(o)],
      ["rotateBucket", { policy: { last: 1, days: 7 } }, '"daily"', (o) => backup.rotateBucket(_, o)],
      ["compact", { traget: "b" }, '"target"', (o) => tool.compact(o)],
      ["convert", DRY, NO_DRY_RUN, (o) => tool.convert(_, o)],
      ["transact", DRY, NO_DRY_RUN, (o) => tool.transact(o)],
      ["joinCluster", { cid: "a" }, '"clusterId"', (o) => tool.joinCluster(o)],
      ["fixCluster", DRY, NO_DRY_RUN, (o) => tool.fixCluster([], o)],
      ["rejoinCluster", DRY, NO_DRY_RUN, (o) => tool.rejoinCluster(o)],
    ],
  ],
  [
    "ARGUMENT",
    dbfile.DbFileError,
    [
      ["compact", { traget: "b" }, '"target"', (o) => dbfile.compact(o)],
      ["compact", DRY, NO_DRY_RUN, (o) => dbfile.compact(o)],
      ["joinCluster", { clusterID: "a" }, '"clusterId"', (o) => dbfile.joinCluster(o)],
    ],
  ],
  [
    "ARGUMENT",
    operations.PlanError,
    [
      ["execute", DRY, NO_DRY_RUN, (o) => operations.execute(_, o)],
      ["execute", { confrim: () => false }, '"confirm"', (o) => operations.execute(_, o)],
      ["execute", { Undo: true }, '"undo"', (o) => operations.execute(_, o)],
      ["admitBootstrap", DRY, NO_DRY_RUN, (o) => operations.admitBootstrap(_, o)],
      ["withdrawAdmission", { database: "nb" }, '"databases"', (o) => operations.withdrawAdmission(_, o)],
      ["drill", DRY, NO_DRY_RUN, (o) => operations.drill(_, o)],
      ["convertSchemas", DRY, NO_DRY_RUN, (o) => operations.convertSchemas(_, _, o)],
      ["protect", DRY, NO_DRY_RUN, (o) => operations.protect(_, _, o)],
      ["undelete", DRY, NO_DRY_RUN, (o) => operations.undelete(_, _, o)],
      ["Keeper", DRY, NO_DRY_RUN, (o) => new operations.Keeper(o)],
      ["passGate", { hold: 1 }, '"holdMs"', (o) => operations.passGate(_, o)],
      ["planDrill", { histroy: HISTORY }, '"history"', (o) => operations.planDrill(_, _, o)],
      ["planKick", { expect: {} }, '"expected"', (o) => operations.planKick(_, _, _, o)],
      ["planLeave", { history: "history.json" }, "must be an object", (o) => operations.planLeave(_, _, _, o)],
      ["planTimer", { expect: {} }, '"expected"', (o) => operations.planTimer(_, _, _, o)],
      ["planRestart", { member: "m1" }, '"members"', (o) => operations.planRestart(_, _, o)],
      ["planRestart", { members: "m1" }, "must be array", (o) => operations.planRestart(_, _, o)],
      ["planRestore", { freez: true }, '"freeze"', (o) => operations.planRestore(_, _, o)],
      ["planProtection", { keepGuard: true }, '"keepGuards"', (o) => operations.planProtection(_, o)],
      ["planUndelete", { at: 1 }, '"atMs"', (o) => operations.planUndelete(_, o)],
      ["readSource", { verfiy: true }, '"verify"', (o) => operations.readSource(_, o)],
      ["surveyRecovery", { database: "nb" }, '"databases"', (o) => operations.surveyRecovery(_, o)],
      ["surveyRestore", { database: "nb" }, '"databases"', (o) => operations.surveyRestore(_, o)],
      ["prepareRecovery", { isUndo: true }, '"undo"', (o) => operations.prepareRecovery(_, o)],
    ],
  ],
  [
    "INVALID_VALUE",
    cluster.ClusterError,
    [
      ["findKubeOvn", { nameSpace: "a" }, '"namespace"', (o) => cluster.findKubeOvn(o)],
      ["call", DRY, NO_DRY_RUN, (o) => control.call("exit", [], o)],
      ["callJson", DRY, NO_DRY_RUN, (o) => control.callJson("exit", [], o)],
      ["kick", DRY, NO_DRY_RUN, (o) => control.kick("OVN_Northbound", "abcd", o)],
      ["compact", DRY, NO_DRY_RUN, (o) => control.compact(undefined, o)],
    ],
  ],
  [
    "BAD_ARGUMENT",
    runner.RunnerError,
    [
      ["kubectlRunner", { pod: "a", kubeConfig: "b" }, '"kubeconfig"', (o) => runner.kubectlRunner(o)],
      ["localRunner", DRY, NO_DRY_RUN, (o) => local.run("true", [], o)],
      ["joiningRunner", DRY, NO_DRY_RUN, (o) => runner.joiningRunner(local).run("true", [], o)],
    ],
  ],
])("%s", (code, type, calls) => {
  test.each(calls)(`%s refuses %j with a ${type.name}`, async (_name, options, remedy, call) => {
    const result = (async () => call(untyped(options)))();
    await expect(result).rejects.toThrow(type);
    await expect(result).rejects.toMatchObject({ code, message: expect.stringContaining(remedy) });
  });
});
