/** Ways out that pairs of faults do not reach: backups, losses that the operator accepts, and an undo. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs, runCommand } from "@ovnha/testkit";
import { fault, type Loopback, ovnha, startLoopback } from "@ovnha/testkit/loopback";
import { describe, expect, it } from "vitest";
import { execute, planRecovery, type RecoveryPlan, stateFolder, surveyRecovery } from "@ovnha/operations";
import { runWith } from "../../support/terminal.ts";

async function expectRun(lab: Loopback, args: string, code: number): Promise<string> {
  const ran = await ovnha(lab, args.split(" "));
  expect(ran.code, ran.output).toBe(code);
  return ran.output;
}

async function expectAllWrites(lab: Loopback): Promise<void> {
  await lab.writeToAll();
  for (const server of lab.servers("nb")) {
    const [sets, ports] = await server.transact(
      ["Address_Set", "Logical_Switch_Port"].map((table) => ({ op: "select", table, where: [], columns: ["name"] })),
    );
    expect(sets?.rows?.map((row) => row["name"])).toEqual(expect.arrayContaining(lab.acknowledged.nb));
    expect(ports?.rows).toHaveLength(3);
  }
}

/** Begins a rebuild, and leaves it before a step. */
async function rebuildUntil({ site, environment }: Loopback, step: string): Promise<RecoveryPlan> {
  const workFolder = join(stateFolder(site, environment), "recovery-1");
  const plan = planRecovery(site, await surveyRecovery(site, { workFolder }));
  expect(await execute(plan, { site, confirm: ({ id }) => id !== step })).toMatchObject({ outcome: "declined", step });
  return plan;
}

describe.skipIf(realOvs() === "skip")("ovnha recover", () => {
  it("restores the backup when all disks were wiped and an empty cluster runs", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const backups = join(lab.folder, "m1", "log");
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
    await expectRun(lab, "backup take", 0);
    await ovnha(lab, ["status"]);
    for (const member of lab.members) await fault(lab, "wiped", member);
    for (const server of lab.servers("nb")) await server.join();
    await expectRun(lab, "status", 2);
    expect(await expectRun(lab, "recover --yes", 0)).toMatch(
      /Loses +\[nb\] writes since .* \(the backup has \d+ rows\)/,
    );
    await expectAllWrites(lab);
    expect((await ovnha(lab, ["status"])).output).not.toContain("content-lost");
  });

  it("learns from the backups that an empty cluster is a loss, on a machine that has never seen the rows", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const backups = join(lab.folder, "m1", "log");
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
    await expectRun(lab, "backup take", 0);
    for (const member of lab.members) await fault(lab, "wiped", member);
    for (const server of lab.servers("nb")) await server.join();
    rmSync(stateFolder(lab.site, lab.environment), { recursive: true, force: true });
    expect(await expectRun(lab, "recover --yes", 0)).toMatch(/\[nb\] restore OVN_Northbound-\S+\.db/);
    await expectAllWrites(lab);
  });

  it("does not take empty standalone databases for the cluster that it knows", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await ovnha(lab, ["status"]);
    for (const server of lab.servers("nb")) {
      await fault(lab, "wiped", server.host.name);
      await runCommand("ovsdb-tool", ["create", server.file, server.schema]);
      await server.join();
    }
    expect(await expectRun(lab, "recover --yes", 1)).toContain("no member has a usable database file");
  });

  it("starts no member that has the last copy of rows that were deleted", async () => {
    await using lab = await startLoopback({ databases: ["nb"], switches: 100 });
    await ovnha(lab, ["status"]);
    await fault(lab, "dead", "m3");
    await (await lab.leader()).transact([{ op: "delete", table: "Logical_Switch", where: [] }]);
    await lab.write();
    const output = await expectRun(lab, "recover --yes", 1);
    expect(output).toContain("content-lost");
    expect(output).toContain("m3: the database file may still have the rows");
    expect(lab.server("m3").pid()).toBeUndefined();
  });

  it("keeps all sets and the timer in a rebuild after a conversion, and can take the rebuild back", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const { remote, schema } = await lab.leader();
    const newer = join(lab.folder, "newer.ovsschema");
    writeFileSync(newer, JSON.stringify({ ...JSON.parse(readFileSync(schema, "utf8")), version: "99.0.0" }));
    await runCommand("ovsdb-client", ["convert", remote, newer]);
    await expectRun(lab, "timer nb 2s --yes", 0);
    await lab.writeToAll();
    await fault(lab, "power-cut");
    for (const member of ["m1", "m2"]) await fault(lab, "wiped", member);
    const before = readFileSync(lab.server("m3").file);
    expect((await expectRun(lab, "recover --dry-run", 0)).trimEnd().split("\n").length).toBeLessThanOrEqual(13);
    await expectRun(lab, "recover", 1);
    await expectRun(lab, "recover --yes", 0);
    expect(await expectRun(lab, "recover --undo --yes", 1)).toContain("--accept lose-writes");
    await expectRun(lab, "recover --undo --yes --accept lose-writes", 0);
    expect(readFileSync(lab.server("m3").file).equals(before)).toBe(true);
    await expectRun(lab, "recover --yes", 0);
    await expectAllWrites(lab);
    expect(await lab.server("m1").status()).toContain("Election timer: 2000");
  });

  it("never installs a copy that is out of date", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const { file } = lab.server("m3");
    await lab.writeToAll();
    const older = readFileSync(file);
    await lab.writeToAll();
    await fault(lab, "power-cut");
    for (const member of ["m1", "m2"]) await fault(lab, "wiped", member);
    const newer = readFileSync(file);
    writeFileSync(file, older);
    const plan = await rebuildUntil(lab, "move");
    // To the plan, this is a write that the server has stored between the copy and the stop.
    writeFileSync(file, newer);
    expect(await execute(plan, { site: lab.site })).toMatchObject({
      step: "move",
      reason: expect.stringContaining("m3 has log entries"),
    });
    await expectRun(lab, "recover --yes", 0);
    await expectAllWrites(lab);
  });

  it("finishes a rebuild that has moved the files away, also after its claims were released", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await lab.writeToAll();
    for (const member of ["m1", "m2"]) await fault(lab, "wiped", member);
    const plan = await rebuildUntil(lab, "place");
    await expectRun(lab, "gate --release --yes", 0);
    await expectRun(lab, "recover --yes", 0);
    await expect(execute(plan, { site: lab.site })).rejects.toThrow("superseded");
    await expectAllWrites(lab);
  });

  it("starts no member that was wiped while a rebuild waited to be resumed", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    for (const member of ["m1", "m2"]) await fault(lab, "wiped", member);
    const plan = await rebuildUntil(lab, "start");
    await Promise.all(lab.servers("nb").map((server) => server.join()));
    await lab.writeToAll();
    await fault(lab, "wiped", "m1");
    expect(await execute(plan, { site: lab.site })).toMatchObject({
      step: "start",
      reason: expect.stringContaining("may bootstrap an empty cluster"),
    });
    expect(lab.server("m1").pid()).toBeUndefined();
    await expectRun(lab, "recover --yes", 0);
    await expectAllWrites(lab);
  });

  it("stops with the error of a start command, although the other members accept writes", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await lab.server("m2").service("stop");
    const original = readFileSync(lab.path, "utf8");
    const broken = JSON.parse(original);
    broken.members[1].nb.start = [["sh", "-c", "exit 5"]];
    writeFileSync(lab.path, JSON.stringify(broken));
    expect(await expectRun(lab, "recover --yes", 3)).toMatch(/Stopped at .*exit\s+code\s+5/s);
    writeFileSync(lab.path, original);
    await expectRun(lab, "recover --yes", 0);
    await expectAllWrites(lab);
  });

  it("replaces all members in turn when their files were deleted under the running servers", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    for (const { file } of lab.servers("nb")) rmSync(file);
    expect(await expectRun(lab, "recover --yes", 0)).toContain("replace m1, m2, m3");
    await expectAllWrites(lab);
  });

  it("gives up no rows of a second cluster that the plan has not named", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await fault(lab, "second-bootstrap", "m3");
    // The database is still empty when the plan is made.
    const answer = async (): Promise<boolean> => {
      await lab.server("m3").transact([{ op: "insert", table: "Logical_Switch", row: { name: "late" } }]);
      return true;
    };
    const { out } = await runWith({ answer, environment: { ...lab.environment } }, "recover", "--site", lab.path);
    expect(out).toMatch(/now has \d+ rows?, more than/);
    expect(out).toContain("again:\n  ovnha recover");
    expect(await expectRun(lab, "recover --yes", 0)).toMatch(/Loses .*\(Logical_Switch\s+late\)/s);
    await expectAllWrites(lab);
  });

  it("does not start the only newest file under a leader that old files have elected", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    for (let count = 0; count < 3; count++) await lab.writeToAll();
    await fault(lab, "power-cut");
    for (const member of ["m1", "m2"]) await fault(lab, "old-file", member);
    for (const member of ["m1", "m2"]) await lab.server(member).service("start");
    for (let count = 0; count < 10; count++) await lab.write();
    expect(await expectRun(lab, "recover --yes", 1)).toContain("--keep nb:m3");
    expect(lab.server("m3").pid()).toBeUndefined();
  });
});
