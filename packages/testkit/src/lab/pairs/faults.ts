/** The faults that are combined. Each is one entry. */
import { appendFileSync, rmSync, writeFileSync } from "node:fs";
import type { ManualTask } from "../../advice/driver.ts";
import { ASKS_TO } from "../../advice/requests.ts";
import { ELECTION_TIMER_MS } from "../content.ts";
import { freeze } from "../damage.ts";
import type { Host } from "../host.ts";
import { type Lab, writeStartOptions } from "../lab.ts";
import { happens } from "../oracle/measure.ts";
import { DATABASES, KEYS, type Key, Server } from "../server.ts";

/** What a fault gets, and what it leaves for the person who repairs the site. */
export type Scene = {
  readonly lab: Lab;
  /** Services start again after a fault that takes a file or the power. */
  readonly restarts: boolean;
  /** Returns a server's file as it was before the last acknowledged writes. */
  readonly oldFileOf: (server: Server) => Buffer;
  /** The Raft addresses of servers whose hosts have disappeared. */
  readonly ghosts: string[];
  readonly repairs: ManualTask[];
};

export type Fault = {
  readonly about: string;
  /** Only a person can end it. */
  readonly lasts?: true;
  /** The member forgets entries that it has acknowledged. */
  readonly forgets?: true;
  /** It cannot spare a database. */
  readonly hitsBoth?: true;
  readonly make: (scene: Scene, host: Host, keys: readonly Key[]) => Promise<void>;
};

function onEachServer(make: (server: Server, scene: Scene) => Promise<void>): Fault["make"] {
  return async (scene, host, keys) => {
    for (const key of keys) await make(new Server(host, key), scene);
  };
}

function cut(...directions: readonly ("dport" | "sport")[]): Fault["make"] {
  return async ({ repairs }, host, keys) => {
    const ports = keys.map((key) => DATABASES[key].raftPort);
    await host.filter(directions.map((direction) => `tcp ${direction} { ${ports} } drop`).join("\n"));
    repairs.push({
      name: `repair the network of ${host.name}`,
      askedBy: ASKS_TO.repairNetwork,
      perform: () => host.clearFilters(),
    });
  };
}

async function removeFile(server: Server): Promise<void> {
  await server.service("crash");
  rmSync(server.host.path(server.file));
}

/** A later fault does not undo an earlier one, so faults are made in this order. */
export const FAULTS = {
  ghost: {
    about: "another server joins, and then its host disappears, leaving a stale server ID",
    async make({ lab, ghosts }, { name }, keys) {
      const host = await lab.addHost(`ghost-of-${name}`);
      const servers = keys.map((key) => new Server(host, key));
      writeStartOptions(host, lab.members);
      for (const server of servers) await server.service("start");
      await lab.connected([host], keys);
      await lab.moreWrites();
      await host.unplug();
      await host.powerOff();
      ghosts.push(...servers.map(({ raftAddress }) => raftAddress));
    },
  },
  "full-disk": {
    about: "the disk with both database files is full",
    lasts: true,
    hitsBoth: true,
    async make({ lab, repairs }, host) {
      await host.fillDisk();
      await Promise.all(KEYS.map((key) => useLastBlock(lab, key)));
      repairs.push({
        name: `free the disk of ${host.name}`,
        askedBy: ASKS_TO.freeDisk,
        perform: () => host.freeDisk(),
      });
    },
  },
  "cut-one-way": {
    about: "packets to the server's Raft port are dropped, but it can connect to the others",
    lasts: true,
    make: cut("dport"),
  },
  "cut-both-ways": {
    about: "the server is partitioned from the other members; clients and ssh still reach it",
    lasts: true,
    make: cut("dport", "sport"),
  },
  dead: { about: "the server is killed, and stays down", make: onEachServer((server) => server.service("crash")) },
  "torn-file": {
    about: "the server is killed, and its database file ends with a truncated record",
    make: onEachServer(async (server) => {
      await server.service("crash");
      appendFileSync(server.host.path(server.file), `OVSDB CLUSTER 212 ${"5a".repeat(20)}\n{"term":`);
    }),
  },
  "power-cut": {
    about: "all hosts lose power; afterwards OVN stays down, either on this member or on all members",
    hitsBoth: true,
    async make({ lab, restarts }, host) {
      await Promise.all(lab.members.map((each) => each.powerOff()));
      await Promise.all(lab.members.map((each) => (restarts && each !== host ? each.boot() : each.powerOn())));
    },
  },
  "host-down": {
    about: "the host is off, and packets to it get no answer",
    lasts: true,
    hitsBoth: true,
    async make({ repairs }, host) {
      await host.unplug();
      await host.powerOff();
      repairs.push({
        name: `bring back ${host.name}`,
        askedBy: ASKS_TO.bringHostBack,
        perform: () => host.plug().then(() => host.boot()),
      });
    },
  },
  "old-file": {
    about:
      "the server is killed, and its database file is replaced with an older copy once no member's current vote is for this server",
    forgets: true,
    make: onEachServer(async (server, { lab, oldFileOf, restarts }) => {
      await server.service("crash");
      await outlastVotesFor(server, lab);
      writeFileSync(server.host.path(server.file), oldFileOf(server));
      if (restarts) await server.service("start");
    }),
  },
  wiped: {
    about:
      "the host gets a new disk, or one server loses its file; on the next start, m1 would bootstrap a new cluster, and any other member would join m1",
    forgets: true,
    async make(scene, host, keys) {
      if (keys.length === KEYS.length) {
        await host.wipe();
        await (scene.restarts ? host.boot() : host.powerOn());
        return;
      }
      for (const server of keys.map((key) => new Server(host, key))) {
        await removeFile(server);
        if (scene.restarts) await server.service("start");
      }
    },
  },
  "second-bootstrap": {
    about: "the server loses its file, and bootstraps a new, empty cluster",
    forgets: true,
    make: onEachServer(async (server, { lab }) => {
      const { host, key, file, raftAddress } = server;
      await removeFile(server);
      const schema = `/usr/share/ovn/ovn-${key}.ovsschema`;
      await host.run(
        "ovsdb-tool",
        `--election-timer=${ELECTION_TIMER_MS}`,
        "create-cluster",
        file,
        schema,
        raftAddress,
      );
      await server.service("start");
      await lab.connected([host], [key]);
    }),
  },
  hung: { about: "the server is frozen with SIGSTOP", make: onEachServer(freeze) },
  foreign: {
    about: "the site file wrongly lists a member of an unrelated healthy cluster in place of this member",
    lasts: true,
    hitsBoth: true,
    async make({ lab, repairs }, host) {
      const { operator } = lab;
      const stranger = (await lab.otherSite()).find(({ address }) => !operator.siteText.includes(address));
      if (stranger === undefined) throw new Error("the site file names all members of the other site already");
      operator.replaceAddress(host.address, stranger.address);
      repairs.push({
        name: `correct the address of ${host.name}`,
        askedBy: ASKS_TO.correctSiteFile,
        perform: () => operator.replaceAddress(stranger.address, host.address),
      });
    },
  },
} as const satisfies Readonly<Record<string, Fault>>;

export type FaultName = keyof typeof FAULTS;
export const FAULT_NAMES = Object.keys(FAULTS) as readonly FaultName[];

export function faultOf(name: FaultName): Fault {
  return FAULTS[name];
}

/**
 * A server with an old file may ask again for a term that it has won since. Its voters then repeat their votes without comparing
 * logs, and it destroys their committed entries before any command of ours has run. A new term ends that danger.
 */
async function outlastVotesFor({ key, raftAddress }: Server, lab: Lab): Promise<void> {
  const hasVoted = async (other: Server): Promise<boolean> => {
    const status = other.isAwake() ? await other.control("cluster/status", other.database).catch(() => "") : "";
    return status.includes(`(${/^Vote: (\w+)/m.exec(status)?.[1]} at ${raftAddress})`);
  };
  // Since 3.3, a server without a majority stays in its term, so the wait may be in vain.
  await happens(async () => !(await Promise.all(lab.servers(key).map(hasVoted))).includes(true), 6 * ELECTION_TIMER_MS);
}

/** A block of the lab's disks holds fewer records than this. */
const RECORDS_PER_BLOCK = 16;

/** A server on a full disk works until the last block of its file is used up. That must not happen while a command is judged. */
async function useLastBlock(lab: Lab, key: Key): Promise<void> {
  const leader = await lab.leader(key);
  const table = key === "nb" ? "NB_Global" : "SB_Global";
  const write = (count: number): Promise<unknown> | undefined =>
    leader?.transact([{ op: "update", table, where: [], row: { external_ids: ["map", [["n", `${count}`]]] } }]);
  try {
    for (let count = 0; count < RECORDS_PER_BLOCK; count++) await write(count);
  } catch {
    // The leader's own disk is full, or too many are.
  }
}
