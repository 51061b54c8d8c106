/** The faults of the lab. Each is one object. */
import { appendFileSync, copyFileSync, readdirSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createFirstFile } from "../ovsdb-tool.ts";
import type { SiteDatabase } from "../site.ts";
import { waitFor } from "../wait-for.ts";
import { firstRows, writeOf, writesOn } from "./content.ts";
import { type Loopback, oldFileOf } from "./loopback.ts";
import { canMount, preloadLibrary } from "./machine.ts";
import { LoopbackServer, textOf } from "./server.ts";

/** A later fault does not undo an earlier one, so pairs are made in this order. */
export const FAULT_NAMES = [
  ...["ghost", "slow-disk", "full-disk", "cut-one-way", "cut-both-ways", "dead", "torn-file", "power-cut"],
  ...["old-file", "wiped", "second-bootstrap", "hung", "foreign"],
] as const;
export type FaultName = (typeof FAULT_NAMES)[number];

type Fault = {
  readonly about: string;
  /** Only a person can end it; {@link repair} does. */
  readonly lasts?: true;
  /** The member forgets entries that it has acknowledged. */
  readonly forgets?: true;
  readonly needs?: "a C compiler" | "the right to mount";
  readonly make: (server: LoopbackServer, lab: Loopback) => Promise<void> | void;
};

/** A server logs a sync that takes more than 1 s. */
const SLOW_MS = 1_200;

export const FAULTS: Readonly<Record<FaultName, Fault>> = {
  ghost: {
    about: "another server joins, and then its host disappears",
    async make({ key }, lab) {
      const ghost = new LoopbackServer(lab.addHost(), key, (await lab.leader(key)).host);
      await ghost.join();
      await lab.write(key);
      await ghost.kill();
      rmSync(ghost.host.home, { recursive: true });
      lab.ghosts.push(ghost.address);
    },
  },
  "slow-disk": {
    about: `each sync of the server takes ${SLOW_MS} ms`,
    lasts: true,
    needs: "a C compiler",
    make: (server) => slowDisk(server, SLOW_MS),
  },
  "full-disk": {
    about: "the disk with both database files has no free byte",
    lasts: true,
    needs: "the right to mount",
    make({ file }) {
      const disk = dirname(file);
      if (!textOf("/proc/mounts").includes(` ${disk} `)) throw new Error("start the lab with disks: true to fill one");
      try {
        const { bavail, bsize } = statfsSync(disk);
        appendFileSync(join(disk, "ballast"), Buffer.alloc((bavail + 1) * bsize));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
      }
    },
  },
  "cut-one-way": {
    about: "the other members cannot connect to the server, but it can connect to them",
    lasts: true,
    needs: "a C compiler",
    make(server, lab) {
      for (const other of lab.servers(server.key)) cutLink(other, server);
    },
  },
  "cut-both-ways": {
    about: "the server has no link to the other members; clients still reach it",
    lasts: true,
    needs: "a C compiler",
    make(server, lab) {
      for (const other of lab.servers(server.key)) {
        cutLink(other, server);
        cutLink(server, other);
      }
    },
  },
  dead: { about: "the server is killed", make: (server) => server.kill() },
  "torn-file": {
    about: "the server is killed, and its file ends with half a record",
    async make(server) {
      await server.kill();
      appendFileSync(server.file, `OVSDB CLUSTER 212 ${"5a".repeat(20)}\n{"term":`);
    },
  },
  "power-cut": {
    about: "all servers are killed, and their sockets and pid files are gone",
    async make({ key }, lab) {
      await Promise.all(lab.servers(key).map((server) => server.kill()));
      for (const { run } of lab.servers(key))
        for (const ending of ["ctl", "sock", "pid"]) rmSync(`${run}.${ending}`, { force: true });
    },
  },
  "old-file": {
    about: "the server is killed, and an earlier copy of its file is put back",
    forgets: true,
    async make(server) {
      await server.kill();
      copyFileSync(oldFileOf(server), server.file);
    },
  },
  wiped: { about: "the server is killed, and its file is deleted", forgets: true, make: wipe },
  "second-bootstrap": {
    about: "the server loses its file, and runs a new, empty cluster",
    forgets: true,
    async make(server) {
      await wipe(server);
      await createFirstFile(server.file, server.schema, server.address);
      await server.join();
    },
  },
  hung: {
    about: "the server is frozen with SIGSTOP",
    async make(server) {
      await server.service("start");
      process.kill(await waitFor(() => server.pid(), { what: `${server.remote} to run` }), "SIGSTOP");
      await waitFor(() => !server.isAwake(), { what: `${server.remote} to freeze` });
    },
  },
  foreign: {
    about: "the site file names a server of another healthy cluster in place of the member's own",
    lasts: true,
    async make(server, lab) {
      if (!lab.foreign.some(({ key }) => key === server.key)) await startForeign(lab, server.key);
      const named = [...lab.mistaken.values()];
      const other = lab.foreign.find((each) => each.key === server.key && !named.includes(each));
      if (other === undefined) throw new Error("the site file names all three foreign servers already");
      lab.mistaken.set(server, other);
      lab.writeSite();
    },
  },
};

/** Whether this machine can make a fault. */
export function canMake(name: FaultName): boolean {
  const { needs } = FAULTS[name];
  return needs === undefined || (needs === "a C compiler" ? preloadLibrary() !== "" : canMount());
}

/** Makes a fault on a member, by default in all databases. A server that was killed stays down. */
export async function fault(
  lab: Loopback,
  name: FaultName,
  member = "m1",
  keys: readonly SiteDatabase[] = lab.keys,
): Promise<void> {
  if (!canMake(name)) throw new Error(`the fault ${name} needs ${FAULTS[name].needs}; check canMake() first`);
  for (const key of keys) await FAULTS[name].make(lab.server(member, key), lab);
}

/** Does what only a person can do: repairs links and disks, and corrects the site file. It starts no server. */
export function repair(lab: Loopback): void {
  for (const member of lab.members) {
    const faults = join(lab.folder, member, "faults");
    for (const name of readdirSync(faults)) rmSync(join(faults, name));
    rmSync(join(lab.folder, member, "state", "ballast"), { force: true });
  }
  lab.mistaken.clear();
  lab.writeSite();
}

/** The masters were restarted too fast, and two came back with empty disks. Only m3 has the content, without a majority. */
export async function foundingDisaster(lab: Loopback): Promise<void> {
  await fault(lab, "power-cut");
  for (const member of ["m1", "m2"]) await fault(lab, "wiped", member);
  for (const key of lab.keys) for (const server of lab.servers(key)) await server.service("start");
}

/** Cuts the connections that one server opens to another. */
export function cutLink(from: LoopbackServer, to: LoopbackServer): void {
  writeFileSync(join(from.host.home, "faults", `${from.database}.cut.${to.host.ip}`), "");
}

/** Delays each sync of a server. */
export function slowDisk({ host, database }: LoopbackServer, delayMs: number): void {
  writeFileSync(join(host.home, "faults", `${database}.slow`), Buffer.alloc(delayMs));
}

async function wipe(server: LoopbackServer): Promise<void> {
  await server.kill();
  const folder = dirname(server.file);
  for (const name of readdirSync(folder))
    if (name.includes(`ovn${server.key}_db`)) rmSync(join(folder, name), { recursive: true });
}

async function startForeign(lab: Loopback, key: SiteDatabase): Promise<void> {
  const known = lab.foreign.map(({ host }) => host);
  const hosts = [0, 1, 2].map((index) => known[index] ?? lab.addHost());
  for (const host of hosts) {
    const server = new LoopbackServer(host, key, hosts[0] ?? host);
    await server.join();
    if (host === hosts[0]) await server.transact([...firstRows(key, 5), ...writeOf(key, "foreign")], 60_000);
    await waitFor(async () => (await writesOn(server)).length > 0, { what: `rows on ${server.remote}` });
    lab.foreign.push(server);
  }
}
