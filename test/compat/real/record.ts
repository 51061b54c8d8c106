/**
 * Records restores and recoveries that a release began and could not finish. It needs Open vSwitch and OVN:
 * `node scripts/run.mjs test/compat/real/record.ts 1.2.3 release/ovnha.mjs`
 */
import { deepStrictEqual } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { addSwitch, makeCluster, MEMBERS, SERVERS, service, signalServers, splitBrain } from "./lab.ts";
import { addPort, pausedMembers, portBindings, startNorthd, stopNorthd } from "./northd.ts";
import { snapshotPath, writeSnapshot } from "./snapshot.ts";

const [, , release, program] = process.argv;
if (release === undefined || program === undefined) {
  console.error("Give the name of the release, and the path of its ovnha.mjs.");
  process.exit(64);
}

type Command = "restore" | "recover";
type CommandLine = readonly [Command, ...string[]];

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

/** Stores the files that `interrupt` leaves in a new lab. An existing record is kept. */
async function record(name: string, interrupt: (folder: string) => Promise<void>): Promise<void> {
  const path = snapshotPath(release!, name);
  if (existsSync(path)) return;
  const folder = mkdtempSync(join(tmpdir(), "ovnha-record-"));
  try {
    await interrupt(folder);
    signalServers(folder, "SIGSTOP");
    writeSnapshot(path, folder);
  } finally {
    signalServers(folder, "SIGKILL");
    rmSync(folder, { recursive: true, force: true });
  }
}

async function withoutNorthd(folder: string, command: Command, step: string): Promise<void> {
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
}

/**
 * Interrupts the restore of a healthy cluster, or the recovery of a split brain, beside three instances of ovn-northd. They are paused
 * only with `--northbound-first`.
 */
async function withNorthd(folder: string, [command, ...flags]: CommandLine, step: string): Promise<void> {
  const backups = join(folder, "backups");
  await makeCluster(folder, { hasNorthd: true });
  await startNorthd(folder, { isPaused: false, isSplit: false });
  await addPort(folder, "early");
  mkdirSync(backups);
  await ovnha(folder, ["backup", "take", "--into", backups]);
  await addPort(folder, "late");
  await ovnha(folder, ["status"]);
  writeFileSync(join(folder, "port-bindings.json"), JSON.stringify(await portBindings(folder, "m3")));
  if (command === "recover") {
    await stopNorthd(folder);
    await splitBrain(folder);
    await startNorthd(folder, { isPaused: false, isSplit: true });
  }
  const options = command === "restore" ? [backups, "--work", join(folder, "work"), "--accept", "still-alive"] : [];
  await ovnha(folder, [command, ...flags, ...options, "--yes"], step);
  // A record has only files, so the tests assume this state.
  deepStrictEqual(await pausedMembers(folder), flags.includes("--northbound-first") ? MEMBERS : []);
}

for (const [moment, step] of Object.entries(MOMENTS)) {
  for (const command of ["restore", "recover"] as const)
    await record(`${command}-${moment}`, (folder) => withoutNorthd(folder, command, step));
  await record(`northd-restore-${moment}`, (folder) => withNorthd(folder, ["restore"], step));
}
await record("northd-recover-stopped", (folder) => withNorthd(folder, ["recover"], "stop-accidental"));
await record("northd-staged-moved", (folder) => withNorthd(folder, ["restore", "--northbound-first"], "move"));
