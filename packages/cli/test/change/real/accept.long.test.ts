/** `ovnha accept` on real servers, with the real disk guard. */
import { copyFileSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs, runCommand } from "@ovnha/testkit";
import { type LoopbackServer, startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { runWith } from "../../support/terminal.ts";

/** Starts a Northbound cluster that has a backup and disk guards, and that this machine has seen. */
async function startGuarded(members: number) {
  const lab = await startLoopback({ members, databases: ["nb"] });
  const ovnha = (...args: string[]) => runWith({ environment: lab.environment }, ...args, "--site", lab.path);
  const places = { backups: join(lab.folder, "backups"), identity: join(lab.folder, "identity.json") };
  writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), ...places }));
  mkdirSync(places.backups);
  const guards = async (): Promise<number[]> => {
    const codes: number[] = [];
    for (const member of lab.members) codes.push((await ovnha("backup", "check-dirs", member)).code);
    return codes;
  };
  const stopAll = () => Promise.all(lab.servers("nb").map((server) => server.service("stop")));
  await lab.writeToAll();
  expect(await ovnha("backup", "take")).toMatchObject({ code: 0 });
  await ovnha("status");
  expect(await guards()).not.toContain(1);
  return { lab, ovnha, guards, stopAll, [Symbol.asyncDispose]: () => lab[Symbol.asyncDispose]() };
}

async function toStandalone({ file }: LoopbackServer, to: string): Promise<void> {
  renameSync(file, `${file}.old`);
  await runCommand("ovsdb-tool", ["cluster-to-standalone", to, `${file}.old`]);
}

describe.skipIf(realOvs() === "skip")("accept", { timeout: 240_000 }, () => {
  test("admits a stopped cluster that was rebuilt by hand, and recover starts it", async () => {
    await using site = await startGuarded(1);
    const { lab, ovnha, guards } = site;
    const [server, content] = [lab.server("m1"), join(lab.folder, "content.db")];
    await site.stopAll();
    await toStandalone(server, content);
    await runCommand("ovsdb-tool", ["create-cluster", server.file, content, server.address]);
    await server.join();
    await lab.write();
    await site.stopAll();

    expect(await ovnha("accept", "--dry-run")).toMatchObject({ code: 0 });
    expect(await ovnha("accept")).toMatchObject({ code: 1 });
    expect(await guards()).toEqual([1]);
    expect(await ovnha("accept", "--yes")).toMatchObject({ code: 0, out: expect.stringContaining("ovnha recover") });
    expect(await guards()).toEqual([0]);
    expect(await ovnha("recover", "--yes")).toMatchObject({ code: 0 });
    expect(await writesOn(server)).toEqual(expect.arrayContaining(lab.acknowledged.nb));
    expect(await ovnha("backup", "take")).toMatchObject({ code: 0 });
  });

  test("does not admit outdated files while a member has the later writes", async () => {
    await using site = await startGuarded(3);
    const { lab, ovnha, guards } = site;
    const outdated = [lab.server("m2"), lab.server("m3")];
    for (const { file } of outdated) copyFileSync(file, `${file}.snapshot`);
    await lab.writeToAll();
    await guards();
    await site.stopAll();
    for (const { file } of outdated) renameSync(`${file}.snapshot`, file);

    expect(await ovnha("accept", "--yes")).toMatchObject({ code: 0 });
    expect(await guards()).toEqual([0, 1, 1]);
    expect(await ovnha("recover", "--yes")).toMatchObject({ code: 0 });
    expect(await writesOn(await lab.leader())).toEqual(expect.arrayContaining(lab.acknowledged.nb));
  });

  test("admits a rollback of all members, after which the backups are good and doctor is quiet", async () => {
    await using site = await startGuarded(1);
    const { lab, ovnha, guards } = site;
    const server = lab.server("m1");
    copyFileSync(server.file, `${server.file}.snapshot`);
    const names = Array.from({ length: 200 }, (_, index) => `later${index}`);
    await server.transact(names.map((name) => ({ op: "insert", table: "Logical_Switch", row: { name } })));
    expect(await ovnha("backup", "take")).toMatchObject({ code: 0 });
    await guards();
    await site.stopAll();
    renameSync(`${server.file}.snapshot`, server.file);

    expect(await ovnha("recover", "--yes")).toMatchObject({ code: 1, out: expect.stringContaining("ovnha accept") });
    expect(await ovnha("accept", "--yes")).toMatchObject({ code: 0, out: expect.stringContaining("Loses 200 rows") });
    expect(await guards()).toEqual([0]);
    expect(await ovnha("recover", "--yes")).toMatchObject({ code: 0 });
    expect(await ovnha("backup", "take")).toMatchObject({ code: 0 });
    expect((await ovnha("doctor")).out).not.toMatch(/backup-shrank|content-lost|data-replaced/);
  });

  test("needs an ID in a split brain, and recover then discards the other side without a flag", async () => {
    await using site = await startGuarded(3);
    const { lab, ovnha } = site;
    const first = lab.server("m1");
    await first.kill();
    rmSync(first.file);
    await first.join();
    await first.transact([{ op: "insert", table: "Logical_Switch", row: { name: "chosen" } }]);
    const clusterId = (await first.row())?.cid ?? "";

    const command = `ovnha accept ${clusterId.slice(0, 8)}`;
    expect(await ovnha("accept", "--yes")).toMatchObject({ code: 1, out: expect.stringContaining(command) });
    const accepted = await ovnha("accept", clusterId.slice(0, 8), "--yes");
    expect(accepted).toMatchObject({ code: 0, out: expect.stringMatching(/Give up cluster \w+ on m2, m3/) });
    expect(await ovnha("recover", "--yes")).toMatchObject({ code: 0 });
    const [switches] = await lab.server("m3").transact([{ op: "select", table: "Logical_Switch", where: [] }]);
    expect(switches).toMatchObject({ rows: [{ name: "chosen" }] });
  });

  test("admits a standalone database in place of a cluster", async () => {
    await using site = await startGuarded(1);
    const { lab, ovnha, guards } = site;
    const server = lab.server("m1");
    await site.stopAll();
    await toStandalone(server, server.file);

    expect(await guards()).toEqual([1]);
    expect(await ovnha("accept", "--yes")).toMatchObject({ code: 0, out: expect.stringContaining("To start") });
    expect(await guards()).toEqual([0]);
    expect((await ovnha("recover", "--yes")).out).not.toContain("second-cluster");
  });
});
