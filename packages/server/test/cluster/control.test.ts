/** Members with files and control sockets, as `@ovnha/cluster` and `@ovnha/dbfile` see them. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { assess, type Control, observe, unixctl } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { checkCluster, createStandalone } from "@ovnha/dbfile";
import { lockState } from "@ovnha/dbfile/internal";
import { openDatabase } from "@ovnha/client";
import { rawCall, removeFolder, temporaryFolder, waitFor } from "@ovnha/testkit";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Counter } from "../../src/cluster/coverage.ts";
import { type ClusterMember, type RunningCluster, startCluster, startMember } from "../../src/index.ts";

const NAME = "OVN_Northbound";
const schema = { name: NAME, version: "1.0.0", tables: { Item: { columns: { name: { type: "string" } } } } };

let folder: string;
let cluster: RunningCluster;

beforeEach(async () => {
  folder = temporaryFolder();
  // No election starts unless a test asks for it.
  cluster = await startCluster({ schema, folder, electionTimerMs: 100_000, version: "3.1.0" });
});

afterEach(async () => {
  await cluster[Symbol.asyncDispose]();
  removeFolder(folder);
});

const fileOf = ({ paths }: ClusterMember): string => paths?.file ?? "";
const controlOf = ({ paths }: ClusterMember): Control => unixctl(paths?.control ?? "");

async function verdict() {
  const members = cluster.members.map(({ name, remote, address, paths }) => ({
    ...{ name, sb: false },
    nb: { remote, address, ...paths },
  }));
  const site = parseSite(JSON.stringify({ members }), "site.json");
  const observation = await observe(site, { extras: ["storage", "memory", "version", "log", "disk"] });
  const [database] = assess(observation, { expected: { members: 3 } }).databases;
  // Some findings describe the machine that runs the test.
  const codes = database?.findings
    .filter(({ severity, code }) => severity !== "info" && !/^slow-|^disk-full/.test(code))
    .map(({ code }) => code);
  return { leader: database?.leader?.member, codes };
}

test("observe and assess report a healthy cluster, a stopped member and a wiped one", async () => {
  expect(await verdict()).toEqual({ leader: "member0", codes: [] });
  await cluster.member(2).wipe();
  expect((await verdict()).codes).toContain("peer-down");
  await cluster.member(2).start();
  await cluster.untilSettled();
  expect((await verdict()).codes).toContain("duplicate-address");
  expect(readFileSync(cluster.member(2).paths?.log ?? "", "utf8")).toMatch(/\|00001\|vlog\|INFO\|opened log file/);
});

test("close ends every member, and can be called again", async () => {
  expect(cluster.members.map(({ isRunning }) => isRunning)).toEqual([true, true, true]);
  await cluster.close();
  expect(cluster.members.map(({ isRunning }) => isRunning)).toEqual([false, false, false]);
  for (const { paths } of cluster.members) expect(existsSync(paths?.control ?? ".")).toBe(false);
  await cluster.close();
});

test("the election timer changes, logs are compacted, and a leader that exits hands over", async () => {
  const [leader, follower] = [controlOf(cluster.member(0)), controlOf(cluster.member(1))];
  await expect(follower.changeElectionTimer(NAME, 150_000)).rejects.toThrow("must be changed through leader");
  await leader.changeElectionTimer(NAME, 150_000);
  await cluster.until(() => cluster.members.every(({ index }) => index === 3));
  expect(await follower.call("cluster/status", [NAME])).toContain("Election timer: 150000\n");
  expect([await leader.compact(NAME), await leader.compact(NAME)]).toEqual([true, false]);
  expect(await leader.call("cluster/status", [NAME])).toContain("Log: [4, 4]\n");
  await leader.exit();
  await cluster.untilLed({ not: cluster.member(0) });
  expect(cluster.member(0).isRunning).toBe(false);
  await cluster.member(0).start();
  expect(
    (await checkCluster(cluster.members.map(fileOf))).findings.filter(({ severity }) => severity === "error"),
  ).toEqual([]);
});

test.each([
  ["is kicked", (member: ClusterMember) => controlOf(cluster.member(0)).kick(NAME, member.address)],
  ["leaves", (member: ClusterMember) => controlOf(member).leave(NAME)],
])("a member that %s stops serving the database, and cannot start from its file", async (_how, remove) => {
  const member = cluster.member(2);
  const control = controlOf(member);
  await using server = await openDatabase("_Server", { remote: member.remote });
  await remove(member);
  await waitFor(async () => !(await control.listDatabases()).includes(NAME), { what: "the member to have left" });
  expect(await control.status(NAME)).toEqual({ type: "unknown-cluster" });
  await expect(rawCall(member.remote, "transact", [NAME])).rejects.toThrow("unknown database");
  expect(await server.select("Database", { columns: ["name"] })).toMatchObject([{ name: "_Server" }]);
  expect(await cluster.member(0).appctl("cluster/status", NAME)).not.toContain(member.address);
  await member.stop();
  await expect(member.start()).rejects.toThrow("has left the cluster");
});

test("a standalone database is added, written, converted, compacted and removed, and its file keeps the rows", async () => {
  const [first, second] = [cluster.member(1), cluster.member(2)];
  const [control, path, local] = [controlOf(first), `${folder}/local.db`, { ...schema, name: "Local" }];
  await createStandalone({ path, schema: local });
  await using server = await openDatabase("_Server", { remote: first.remote });
  const described = async (): Promise<unknown> => server.select("Database", { where: { name: "Local" } });
  await control.addDatabase(path);
  expect(await control.listDatabases()).toEqual(["Local", NAME, "_Server"]);
  await rawCall(first.remote, "transact", ["Local", { op: "insert", table: "Item", row: { name: "kept" } }]);
  await rawCall(first.remote, "convert", ["Local", { ...local, version: "2.0.0" }]);
  expect(await described()).toMatchObject([{ model: "standalone", schema: expect.stringContaining("2.0.0") }]);
  await rawCall(first.remote, "transact", ["Local", { op: "insert", table: "Item", row: { name: "kept" } }]);
  expect(await control.compact("Local")).toBe(true);
  expect(readFileSync(path, "utf8").match(/^OVSDB JSON/gm)).toHaveLength(2);

  await control.removeDatabase("Local");
  expect([await control.listDatabases(), await described()]).toEqual([[NAME, "_Server"], []]);
  await expect(rawCall(first.remote, "transact", ["Local"])).rejects.toThrow("unknown database");
  await controlOf(second).addDatabase(path);
  const select = { op: "select", table: "Item", where: [], columns: ["_uuid", "name"] };
  const rows = [{ name: "kept" }, { name: "kept" }];
  expect(await rawCall(second.remote, "transact", ["Local", select])).toMatchObject([{ rows }]);
  await second.kill();
  await control.addDatabase(path);
});

test("add-db refuses what it cannot serve, and keeps no lock on it", async () => {
  const control = controlOf(cluster.member(0));
  const [twin, held] = [`${folder}/twin.db`, `${folder}/held.db`];
  await createStandalone({ path: twin, schema });
  await createStandalone({ path: held, schema: { ...schema, name: "Held" } });
  await controlOf(cluster.member(1)).addDatabase(held);
  await cluster.member(2).kill();
  for (const [path, reason] of [
    [`${folder}/none`, "No such file or directory"],
    [folder, "Not a regular file"],
    [held, "is locked by another server"],
    [fileOf(cluster.member(2)), "start another member"],
    [twin, "duplicate database name"],
  ] as const)
    await expect(control.addDatabase(path)).rejects.toThrow(reason);
  expect((await lockState(twin)).state).not.toBe("held");
  await cluster.member(2).start();
});

test.each([
  ["_Server", "Cannot remove reserved database."],
  ["Other", "Failed to find the database."],
  [NAME, 'stop it with "exit"'],
])("remove-db refuses %s", (name, reason) =>
  expect(controlOf(cluster.member(0)).removeDatabase(name)).rejects.toThrow(reason),
);

test("vlog/set decides which lines are logged, and coverage counts the commands", async () => {
  const member = cluster.member(0);
  const control = controlOf(member);
  const compactions = async (): Promise<number> => {
    await control.compact(NAME);
    return readFileSync(member.paths?.log ?? "", "utf8").split("by user request").length - 1;
  };
  await control.call("vlog/set", ["console:off", "raft:file:off"]);
  expect(await compactions()).toBe(1);
  await control.setLogLevel("ovsdb_server:WARN");
  expect(await compactions()).toBe(1);
  expect(await control.call("vlog/list")).toMatch(/^ovsdb_server +OFF +OFF +WARN\nraft +OFF +OFF +OFF$/m);
  await expect(control.setLogLevel("nope:dbg")).rejects.toThrow('no destination, level, or module "nope"');
  await expect(control.setLogLevel("dbg:info")).rejects.toThrow("cannot specify multiple levels");
  const before = await control.coverageCounter("unixctl_received");
  expect(await control.coverage()).toMatchObject({ unixctl_received: { total: before + 1 } });
  await expect(control.coverageCounter("nope")).rejects.toThrow("No such counter");

  const counter = new Counter();
  for (const atMs of [0, 3_600_000, 3_650_000, 3_655_000, 3_660_000]) counter.add(atMs);
  expect(counter.line("x", 3_660_000)).toMatch(/^x +0.2\/sec +0.050\/sec +0.0008\/sec +total: 5$/);
});

test("a file is locked while its member runs", async () => {
  const file = fileOf(cluster.member(1));
  if (process.platform === "linux") expect((await lockState(file)).state).toBe("held");
  await expect(startMember({ file })).rejects.toThrow("is locked by another server");
  await cluster.member(1).kill();
  expect((await lockState(file)).state).not.toBe("held");
  await using again = await startMember({ file });
  expect(again.address).toBe(cluster.member(1).address);
  await expect(startCluster({ schema, folder })).rejects.toThrow("already exists");
});

test("a member ignores a last record that is incomplete, and refuses damage before other records", async () => {
  const member = cluster.member(1);
  const file = fileOf(member);
  await member.kill();
  const whole = readFileSync(file, "utf8");
  appendFileSync(file, `OVSDB CLUSTER 50 ${"0".repeat(40)}\n{"term":`);
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  await member.start();
  expect(warn).toHaveBeenCalledWith(expect.any(String), { code: "OVNHA_TORN_TAIL" });
  await member.kill();
  expect(readFileSync(file, "utf8").slice(0, whole.length)).toBe(whole);
  writeFileSync(file, whole.replace('"vote"', '"veto"'));
  await expect(member.start()).rejects.toThrow(/member1 cannot start: .* is corrupt at byte \d+/);
});

test("members whose clients have only Unix sockets open no port for each other", async () => {
  const listen = [0, 1].map((at) => `punix:${folder}/client${at}`);
  await using own = await startCluster({ schema, members: 2, folder: `${folder}/own`, listen });
  expect(own.members.map(({ address }) => address)).toEqual([0, 1].map((at) => `unix:${folder}/own/${at}.raft`));
});

test("the port of a stopped member stays reserved against other processes", async () => {
  await cluster.member(2).kill();
  const socket = createSocket("udp4").bind(Number(cluster.member(2).address.split(":")[2]), "127.0.0.1");
  await expect(once(socket, "listening")).rejects.toMatchObject({ code: "EADDRINUSE" });
  socket.close();
});
