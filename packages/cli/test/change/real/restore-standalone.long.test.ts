/** A standalone site stays standalone through every kind of restore, with ovn-northd running and a client writing. */
import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs, runCommand } from "@ovnha/testkit";
import { emptyLoopback, type Loopback, type LoopbackServer } from "@ovnha/testkit/loopback";
import { describe, expect, onTestFinished, test } from "vitest";
import { ctl, startNorthd } from "../../reports/support.ts";
import { addSets, expectRun, expectTranslation, startWriter } from "./under-load.ts";

type SiteFile = { backups?: string; members: Record<"nb" | "sb", Record<string, unknown>>[] };

const serversOf = (lab: Loopback): LoopbackServer[] => lab.keys.flatMap((key) => lab.servers(key));

function editSite(lab: Loopback, edit: (site: SiteFile) => void): void {
  const site = JSON.parse(readFileSync(lab.path, "utf8"));
  edit(site);
  writeFileSync(lab.path, JSON.stringify(site));
}

/** Starts standalone servers that have the switch `saved`, and backs them up. */
async function startStandalone(members: number = 1): Promise<Loopback> {
  const lab = await emptyLoopback({ members });
  onTestFinished(() => lab[Symbol.asyncDispose]());
  editSite(lab, (site) => Object.assign(site, { backups: join(lab.folder, "backups") }));
  for (const server of lab.keys.map((key) => lab.server("m1", key))) {
    await runCommand("ovsdb-tool", ["create", server.file, server.schema]);
    await server.join();
  }
  startNorthd(lab, "m1");
  await expectTranslation(lab, "saved");
  // A restore refuses a source with less than half of the present rows.
  await addSets(lab.server("m1"), "north", 300);
  await ctl(lab, "nb", "--wait=sb", "sync");
  await expectRun(lab, "backup take --into backups", 0);
  return lab;
}

async function expectStandalone(lab: Loopback, switches: readonly string[]): Promise<void> {
  for (const server of serversOf(lab)) expect(await server.row()).toMatchObject({ model: "standalone" });
  const names = await ctl(lab, "nb", "--bare", "--columns=name", "list", "Logical_Switch");
  expect(names.match(/\w+/g)?.sort()).toEqual(switches);
  await expectTranslation(lab, "probe");
  await ctl(lab, "nb", "--wait=sb", "ls-del", "probe");
}

async function stopAll(lab: Loopback): Promise<void> {
  for (const server of serversOf(lab)) await server.service("stop");
}

async function wipe(lab: Loopback, servers: readonly LoopbackServer[] = serversOf(lab)): Promise<void> {
  for (const server of servers) await server.kill();
  for (const server of servers) rmSync(server.file, { force: true });
  rmSync(join(lab.folder, "operator"), { recursive: true, force: true });
}

describe.skipIf(realOvs() === "skip")("a standalone site", { timeout: 300_000 }, () => {
  test("goes back to a backup and to an earlier time, and forward again by an undo", async () => {
    const lab = await startStandalone();
    const writer = startWriter(lab.server("m1"), "client");
    await expectTranslation(lab, "later");
    const at = new Date().toISOString();
    await expectTranslation(lab, "mistake");

    expect(await expectRun(lab, "restore backups --yes", 1)).toContain("--accept still-alive");
    const said = await expectRun(lab, "restore backups --work work --accept still-alive --yes", 0);
    expect(said).toContain("ovn-northd: working");
    expect(said).toContain("new backup: ");
    await expectStandalone(lab, ["saved"]);

    await expectRun(lab, "restore --undo work --accept lose-writes --yes", 0);
    await expectStandalone(lab, ["later", "mistake", "saved"]);

    await expectRun(lab, `restore --at ${at} --accept still-alive --yes`, 0);
    await expectStandalone(lab, ["later", "saved"]);
    await writer.stop();
    await expectRun(lab, "status", 0);
  });

  test.each(["restore backups", "recover"])("is standalone after a wipe and %s", async (command) => {
    const lab = await startStandalone();
    await wipe(lab);
    await expectRun(lab, `${command} --yes`, 0);
    await expectStandalone(lab, ["saved"]);

    await wipe(lab, [lab.server("m1", "nb")]);
    await expectRun(lab, `${command} ${command === "recover" ? "" : "--accept still-alive "}--yes`, 0);
    await expectStandalone(lab, ["saved"]);
  });

  test("needs no Raft address and no manifest", async () => {
    const lab = await startStandalone();
    editSite(lab, ({ members }) => {
      for (const member of members) for (const key of lab.keys) delete member[key]["address"];
    });
    for (const server of serversOf(lab)) copyFileSync(server.file, join(lab.folder, `${server.key}.db`));
    await wipe(lab);
    await expectRun(lab, "restore nb.db sb.db --yes", 0);
    await expectStandalone(lab, ["saved"]);
  });

  test("keeps the newer file of a stopped server unless that loss is accepted", async () => {
    const lab = await startStandalone();
    await expectTranslation(lab, "later");
    await stopAll(lab);
    expect(await expectRun(lab, "restore backups --yes", 1)).toContain("--accept source-behind");
    await expectRun(lab, "restore backups --accept source-behind --yes", 0);
    await expectStandalone(lab, ["saved"]);
  });

  test("is not resumed over the writes that followed an interruption", async () => {
    const lab = await startStandalone();
    await expectRun(lab, "restore backups --work work --accept still-alive --yes", 0);
    await expectRun(lab, "restore --undo work --accept lose-writes --yes", 0);
    // The old files are back, so this journal is that of a restore that was killed after it had stopped the servers.
    const journal = join(lab.folder, "work", "journal.jsonl");
    const lines = readFileSync(journal, "utf8").split("\n");
    const stopped = lines.findIndex((line) => line.includes('"done"') && line.includes('"step":"stop"'));
    writeFileSync(journal, `${lines.slice(0, stopped + 1).join("\n")}\n`);
    await expectTranslation(lab, "later");

    expect(await expectRun(lab, "restore --resume work --yes", 1)).toContain("Clients have written to it since");
    await expectStandalone(lab, ["later", "saved"]);
  });

  test("with a standby is not turned into a cluster", async () => {
    const lab = await startStandalone(2);
    for (const command of ["restore backups --accept still-alive", "restore backups", "recover"]) {
      expect(await expectRun(lab, `${command} --yes`, 1)).toContain("to stay standalone");
      await wipe(lab);
    }
  });

  test.each(["restore backups", "recover"])(
    "ends %s with the command that converts an older schema",
    async (command) => {
      const lab = await startStandalone();
      const north = lab.server("m1");
      const installed = join(lab.folder, "installed.ovsschema");
      const { cksum: _cksum, ...schema } = JSON.parse(readFileSync(north.schema, "utf8"));
      writeFileSync(installed, JSON.stringify({ ...schema, version: "99.0.0" }));
      editSite(lab, ({ members }) => Object.assign(members[0]?.nb ?? {}, { schema: installed }));
      await wipe(lab);

      const said = await expectRun(lab, `${command} --yes`, 0);
      expect(said).not.toContain("Recovered.");
      expect(said.trim().endsWith(`ovnha convert --site ${lab.path}`), said).toBe(true);
      await expectRun(lab, "convert --yes", 0);
      expect((await runCommand("ovsdb-client", ["get-schema-version", north.remote, north.database])).trim()).toBe(
        "99.0.0",
      );
    },
  );
});
