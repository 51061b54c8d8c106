/** An operator pastes one of the answers that `recover` prints, while ovn-northd runs and clients write. */
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs } from "@ovnha/testkit";
import { fault, type Loopback, ovnha, writesOn } from "@ovnha/testkit/loopback";
import { describe, expect, it } from "vitest";
import { addSets, expectRun, expectTranslation, startInUse, startWriter } from "./under-load.ts";

const MEMBERS = ["m1", "m2", "m3"];

async function startWithBackups(): Promise<Loopback> {
  const lab = await startInUse();
  const backups = join(lab.folder, "backups");
  mkdirSync(backups);
  writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
  return lab;
}

/** Returns the arguments of each printed answer, without the site file. */
async function answersOf(lab: Loopback): Promise<string[]> {
  const { code, output: out } = await ovnha(lab, ["recover", "--yes"]);
  expect([code, out.split("\n").length <= 24], out).toEqual([1, true]);
  return [...out.matchAll(/^ +ovnha (recover) --site \S+( --keep .*)$/gm)].map(([, name, rest]) => `${name}${rest}`);
}

/** Takes snapshots of Northbound's files, writes and backs up more rows, and returns these members to their snapshots. */
async function rollBack(lab: Loopback, members: readonly string[]): Promise<void> {
  await lab.writeToAll();
  for (const { file } of lab.servers("nb")) copyFileSync(file, `${file}.snapshot`);
  for (let batch = 0; batch < 20; batch++) await addSets(await lab.leader(), `lost${batch}`, 2);
  await lab.writeToAll();
  await expectRun(lab, "backup take", 0);
  for (const server of lab.servers("nb")) await server.kill();
  const servers = members.map((member) => lab.server(member));
  for (const { file } of servers) copyFileSync(`${file}.snapshot`, file);
  await Promise.all(servers.map((server) => server.join()));
  await addSets(await lab.leader(), "since", 1);
}

/** Lets the rolled-back log grow past the lost entries, and restarts its servers, so that no index, term or history shows the loss. */
async function outgrow(lab: Loopback, members: readonly string[]): Promise<void> {
  for (let batch = 0; batch < 150; batch++) await addSets(await lab.leader(), `later${batch}`, 1);
  const servers = members.map((member) => lab.server(member));
  for (const server of servers) await server.kill();
  await Promise.all(servers.map((server) => server.join()));
  await addSets(await lab.leader(), "elected", 1);
}

async function expectSettled(lab: Loopback, kept: string, lost: string): Promise<void> {
  await lab.writeToAll();
  for (const member of MEMBERS) {
    const names = await writesOn(lab.server(member));
    expect([names.includes(kept), names.includes(lost)]).toEqual([true, false]);
  }
  await expectTranslation(lab, "after");
  Object.assign(lab.environment, { XDG_STATE_HOME: join(lab.folder, "another-machine") });
  expect(await expectRun(lab, "recover --yes", 0)).toContain("Nothing to recover");
  await expectRun(lab, "backup take", 0);
}

describe.skipIf(realOvs() === "skip")("the answers of recover", { timeout: 400_000 }, () => {
  it("bring back the backup after a rollback, and only once", async () => {
    const lab = await startWithBackups();
    await rollBack(lab, MEMBERS);
    const writer = startWriter(lab.server("m1"), "steady");
    const restore = (await answersOf(lab)).find((answer) => answer.includes("OVN_Northbound")) ?? "";
    await expectRun(lab, restore, 0);
    await writer.stop();
    await expectSettled(lab, "lost19_1", "since_0");
    expect(await expectRun(lab, restore, 64)).toContain("not among the data");
  });

  it("rebuild from the file of the member that was not rolled back", async () => {
    const lab = await startWithBackups();
    await rollBack(lab, ["m1", "m2"]);
    await expectRun(lab, (await answersOf(lab)).find((answer) => answer.includes("nb:m3")) ?? "", 0);
    await expectSettled(lab, "lost19_1", "since_0");
  });

  it("rebuild from that file after the others have outgrown it", async () => {
    const lab = await startWithBackups();
    await rollBack(lab, ["m1", "m2"]);
    await outgrow(lab, ["m1", "m2"]);
    await expectRun(lab, (await answersOf(lab)).find((answer) => answer.includes("nb:m3")) ?? "", 0);
    await expectSettled(lab, "lost19_1", "since_0");
  });

  it("keep the later writes of a survivor that is behind the backup", async () => {
    const lab = await startWithBackups();
    await rollBack(lab, MEMBERS);
    await lab.writeToAll();
    for (const member of ["m2", "m3"]) {
      await lab.server(member).kill();
      rmSync(lab.server(member).file);
    }
    const refusal = await expectRun(lab, `restore ${join(lab.folder, "backups")} --yes`, 1);
    expect(refusal).toContain("m1 may have been rolled back");
    await expectRun(lab, (await answersOf(lab)).find((answer) => answer.includes("nb:m1")) ?? "", 0);
    await expectSettled(lab, "since_0", "lost19_1");
  });

  it("bring back the backup that the only survivor has outgrown", async () => {
    const lab = await startWithBackups();
    await rollBack(lab, MEMBERS);
    await outgrow(lab, MEMBERS);
    for (const server of lab.servers("nb")) await server.kill();
    for (const member of ["m2", "m3"]) rmSync(lab.server(member).file);
    await expectRun(lab, (await answersOf(lab)).find((answer) => answer.includes("OVN_Northbound")) ?? "", 0);
    await expectSettled(lab, "lost19_1", "since_0");
  });

  it("are offered if the outgrown survivor has lost only a changed value", async () => {
    const lab = await startWithBackups();
    await addSets(await lab.leader(), "set", 1);
    await lab.writeToAll();
    for (const { file } of lab.servers("nb")) copyFileSync(file, `${file}.snapshot`);
    const where = [["name", "==", "set_0"]];
    await (await lab.leader()).transact([
      { op: "update", table: "Address_Set", where, row: { addresses: "10.9.9.9" } },
    ]);
    await expectRun(lab, "backup take", 0);
    for (const server of lab.servers("nb")) await server.kill();
    for (const { file } of lab.servers("nb")) copyFileSync(`${file}.snapshot`, file);
    await Promise.all(lab.servers("nb").map((server) => server.join()));
    await outgrow(lab, MEMBERS);
    for (const server of lab.servers("nb")) await server.kill();
    for (const member of ["m2", "m3"]) rmSync(lab.server(member).file);
    expect(await answersOf(lab)).toContainEqual(expect.stringContaining("OVN_Northbound"));
  });

  it("keep the cluster that was rolled back on purpose", async () => {
    const lab = await startWithBackups();
    await rollBack(lab, MEMBERS);
    await expectRun(lab, (await answersOf(lab)).at(-1) ?? "", 0);
    await expectSettled(lab, "since_0", "lost19_1");
  });

  it.each([
    [0, "new_29", "old_0"],
    [1, "old_0", "new_29"],
  ])("settle a split brain, with the least loss first (answer %i)", async (answer, kept, lost) => {
    const lab = await startWithBackups();
    await addSets(await lab.leader(), "old", 10);
    await lab.writeToAll();
    await fault(lab, "second-bootstrap", "m1");
    await addSets(lab.server("m1"), "new", 30);
    await expectRun(lab, (await answersOf(lab))[answer] ?? "", 0);
    await expectSettled(lab, kept, lost);
  });
});
