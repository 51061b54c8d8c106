/**
 * Records restores and recoveries that a release began and could not finish. It needs Open vSwitch and OVN:
 * `node scripts/run.mjs tsx test/compat/real/record.ts 1.2.3 release/ovnha.mjs`
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { addSwitch, makeCluster, SERVERS, service, signalServers } from "./lab.ts";
import { snapshotPath, writeSnapshot } from "./snapshot.ts";

const [, , release, program] = process.argv;
if (release === undefined || program === undefined) {
  console.error("Give the name of the release, and the path of its ovnha.mjs.");
  process.exit(64);
}

/** The step after which ovnha is killed. */
const MOMENTS = { moved: "move", started: "start" };

/** Runs the released command. With a step, it is killed with its children as soon as its journal has that step as done. */
async function ovnha(folder: string, args: readonly string[], step?: string): Promise<void> {
  const child = spawn(process.execPath, [resolve(program!), ...args, "--site", join(folder, "site.yaml")], {
    env: { ...process.env, XDG_STATE_HOME: join(folder, "state"), XDG_CONFIG_HOME: join(folder, "config") },
    stdio: ["ignore", "inherit", "inherit"],
    detached: true,
  });
  let journal: string | undefined;
  const watch = setInterval(() => {
    const top = join(folder, args[0] === "restore" ? "work" : "state");
    const names =
      journal === undefined && existsSync(top) ? readdirSync(top, { recursive: true, encoding: "utf8" }) : [];
    journal ??= names.map((name) => join(top, name)).find((path) => path.endsWith("journal.jsonl"));
    if (journal === undefined || !readFileSync(journal, "utf8").includes(`"type":"done","step":"${step}"`)) return;
    clearInterval(watch);
    process.kill(-child.pid!, "SIGKILL");
  }, 1);
  const [code, signal] = await once(child, "exit");
  clearInterval(watch);
  if (step === undefined ? code !== 0 : signal !== "SIGKILL") throw new Error(`ovnha ${args[0]} ended with ${code}`);
}

async function record(command: "restore" | "recover", moment: string, step: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "ovnha-record-"));
  try {
    await makeCluster(folder);
    await addSwitch(folder, "m1", "early", 1);
    mkdirSync(join(folder, "backups"));
    await ovnha(folder, ["backup", "take", "--into", join(folder, "backups")]);
    await addSwitch(folder, "m1", "late", 2);
    // This machine remembers the cluster from now on.
    await ovnha(folder, ["status"]);
    for (const server of SERVERS.toReversed()) await service(folder, "stop", server);
    // For a recovery, only the first member keeps its files. It runs, without a quorum.
    for (const server of command === "recover" ? SERVERS : []) {
      if (server.startsWith("m1/")) await service(folder, "start", server);
      else rmSync(join(folder, `${server}.db`));
    }
    const sources = command === "restore" ? [join(folder, "backups"), "--work", join(folder, "work")] : [];
    await ovnha(folder, [command, ...sources, "--yes"], step);
    signalServers(folder, "SIGSTOP");
    writeSnapshot(snapshotPath(release!, `${command}-${moment}`), folder);
  } finally {
    signalServers(folder, "SIGKILL");
    rmSync(folder, { recursive: true, force: true });
  }
}

for (const command of ["restore", "recover"] as const)
  for (const [moment, step] of Object.entries(MOMENTS)) await record(command, moment, step);
