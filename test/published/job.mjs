// node job.mjs COMMAND: does the main jobs with the installed libraries and the installed command. It needs no Open vSwitch.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { createInterface } from "node:readline";
import { defineSchema, OvsdbError, openDatabase } from "@ovnha/ovsdb";
import { takeBackup, verifyBackup } from "@ovnha/ovsdb/backup";
import { parseClusterStatus } from "@ovnha/ovsdb/cluster";
import { startCluster, startServer } from "@ovnha/ovsdb/server";
import { findScenario, simulate } from "@ovnha/ovsdb/simulator";

const [command] = process.argv.slice(2);

async function useLibraries() {
  const Lab = defineSchema({
    name: "Lab",
    tables: {
      // Clients store their write keys in this map.
      Global: {
        isRoot: true,
        maxRows: 1,
        columns: { external_ids: { type: { key: "string", value: "string", min: 0, max: "unlimited" } } },
      },
      Switch: { isRoot: true, columns: { name: { type: "string" } } },
    },
  });
  const cluster = await startCluster({ schema: Lab, members: 3 });
  const db = await openDatabase(Lab, { remote: cluster.remote, retryWrites: true });
  await db.transact((tx) => tx.insert("Switch", { name: "before" }));
  const killed = cluster.leader;
  await killed.kill();
  await cluster.untilLed({ not: killed });
  await db.transact((tx) => tx.insert("Switch", { name: "after" }));
  assert.deepEqual((await db.select("Switch")).map(({ name }) => name).sort(), ["after", "before"]);
  await db.close();

  const { backups } = await takeBackup({
    into: mkdtempSync("backups-"),
    databases: [{ database: "Lab", remote: cluster.remote }],
  });
  assert.equal((await verifyBackup(backups[0].path)).ok, true);
  await cluster[Symbol.asyncDispose]();

  assert.equal(parseClusterStatus(readFileSync("status.txt", "utf8")).role, "leader");
  assert.ok(simulate(findScenario("s1"), { seed: 1, trace: "none" }).traceHash);
}

/** The server reads its schema with the client's code, so it must throw the client's class. */
async function compareClasses() {
  const options = { schema: { name: "Lab", tables: { Switch: { columns: { name: { type: "no type" } } } } } };
  await assert.rejects(async () => startServer(options), OvsdbError);
  const require = createRequire(import.meta.url);
  await assert.rejects(
    async () => require("@ovnha/ovsdb/server").startServer(options),
    require("@ovnha/ovsdb").OvsdbError,
  );
}

async function useCommand() {
  const sandbox = spawn(command, ["sandbox", "--json"], { stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(sandbox, "exit");
  try {
    const { value } = await createInterface(sandbox.stdout)[Symbol.asyncIterator]().next();
    const env = { ...process.env, OVNHA_SITE: JSON.parse(value).site, XDG_STATE_HOME: process.cwd() };
    const ovnha = (...args) => execFileSync(command, args, { env, encoding: "utf8" });
    assert.match(ovnha("status"), /3 of 3 members up/);
    ovnha("backup", "take", "--into", "by-command");
    assert.match(ovnha("backup", "list", "by-command"), /OVN_Northbound/);
    assert.match(ovnha("sim", "plan", "--seeds", "1"), /restart/i);
  } finally {
    sandbox.kill();
    await exited;
  }
}

await useLibraries();
await compareClasses();
await useCommand();
