/** What can go wrong with one server. The lab has the faults of hosts and networks. */
import { spawnSync } from "node:child_process";
import { copyFileSync, readdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { createFirstFile } from "../ovsdb-tool.ts";
import { startProcess, textOf } from "../processes.ts";
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import { waitFor } from "../wait-for.ts";
import { type Loopback, oldFileOf } from "./loopback.ts";
import type { LoopbackServer } from "./server.ts";

/** A server logs a sync that takes more than 1 s. */
const SLOW_MS = 1_200;

const FAULTS = {
  /** Each sync is delayed, until the server ends. */
  async "slow-disk"(server) {
    const pid = await waitFor(() => server.pid(), { what: `${server.remote} to run` });
    const delay = ["--trace=fsync", `--inject=fsync:delay_exit=${SLOW_MS}ms`];
    startProcess("strace", ["--follow-forks", ...delay, `--attach=${pid}`], `${server.log}.strace`);
    await waitFor(() => /^TracerPid:\s+[1-9]/m.test(textOf(`/proc/${pid}/status`)), { what: "strace to attach" });
  },
  dead: (server) => server.kill(),
  /** All servers are killed, and their sockets and pid files are gone. */
  async "power-cut"({ key }, all) {
    await Promise.all(all.servers(key).map((server) => server.kill()));
    for (const { run } of all.servers(key))
      for (const ending of ["ctl", "sock", "pid"]) rmSync(`${run}.${ending}`, { force: true });
  },
  async "old-file"(server) {
    await server.kill();
    copyFileSync(oldFileOf(server), server.file);
  },
  wiped: wipe,
  /** The server loses its file, and runs a new, empty cluster. */
  async "second-bootstrap"(server) {
    await wipe(server);
    await createFirstFile(server.file, server.schema, server.address);
    await server.join();
  },
  async hung(server) {
    await server.service("start");
    process.kill(await waitFor(() => server.pid(), { what: `${server.remote} to run` }), "SIGSTOP");
    await waitFor(() => !server.isAwake(), { what: `${server.remote} to freeze` });
  },
} satisfies Readonly<Record<string, (server: LoopbackServer, all: Loopback) => Promise<void> | void>>;

export type FaultName = keyof typeof FAULTS;

/** Whether this machine can make a fault. A slow disk needs root and strace. */
export function canMake(name: FaultName): boolean {
  return name !== "slow-disk" || (process.getuid?.() === 0 && spawnSync("strace", ["true"]).status === 0);
}

/** Makes a fault on a member, by default in all databases. A server that was killed stays down. */
export async function fault(
  all: Loopback,
  name: FaultName,
  member = "m1",
  keys: readonly DatabaseKey[] = all.keys,
): Promise<void> {
  if (!canMake(name)) throw new Error(`this machine cannot make the fault ${name}; check canMake() first`);
  for (const key of keys) await FAULTS[name](all.server(member, key), all);
}

/** Two members came back with empty disks. Only m3 has the content, without a majority. */
export async function foundingDisaster(all: Loopback): Promise<void> {
  await fault(all, "power-cut");
  for (const member of ["m1", "m2"]) await fault(all, "wiped", member);
  for (const key of all.keys) for (const server of all.servers(key)) await server.service("start");
}

async function wipe(server: LoopbackServer): Promise<void> {
  await server.kill();
  const folder = dirname(server.file);
  for (const name of readdirSync(folder))
    if (name.includes(`ovn${server.key}_db`)) rmSync(join(folder, name), { recursive: true });
}
