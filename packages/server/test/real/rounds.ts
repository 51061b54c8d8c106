/** Rounds of faults in a cluster of ovsdb-server processes and members of ours, while clients write. */
import { dirname, join } from "node:path";
import { openDatabase } from "@ovnha/client";
import { hash32 } from "@ovnha/raft/internal";
import {
  dumpRows,
  Hopeless,
  ovsVersion,
  removeFolder,
  runCommand,
  serverRow,
  temporaryFolder,
  waitFor,
} from "@ovnha/testkit";
import { type ClusterMember, type RunningCluster, startCluster, startMember } from "../../src/index.ts";
import { LAB } from "../support/lab.ts";

export interface RoundsOptions {
  /** How many of the three members are ours. */
  readonly own: number;
  readonly rounds: number;
  readonly seed: number;
  readonly onRound?: (text: string) => void;
}

export interface RoundsResult {
  readonly acknowledged: number;
  /** For each member: the acknowledged writes that it lacks in the end. */
  readonly lost: readonly (readonly string[])[];
  /** Whether all members have the same rows in the end. */
  readonly isEqual: boolean;
  /** What `ovsdb-tool check-cluster` prints; it has exited with 0. */
  readonly checked: string;
}

interface Stage {
  readonly cluster: RunningCluster;
  readonly members: readonly ClusterMember[];
}

const othersOf = (at: number): number[] => [0, 1, 2].filter((other) => other !== at);

/** Each fault leaves two members that reach each other. */
const FAULTS: Readonly<Record<string, (stage: Stage, at: number) => unknown>> = {
  kill: ({ members }, at) => members[at]?.kill(),
  freeze: ({ members }, at) => members[at]?.pause(),
  cut: ({ cluster }, at) => cluster.cut(at, othersOf(at)),
  stop: ({ members }, at) => members[at]?.stop(),
  "one-way cut": ({ cluster }, at) => cluster.cut(at, othersOf(at), true),
  "kill of all": async ({ members }, at) => {
    await Promise.all(members.map((member) => member.kill()));
    for (const other of othersOf(at)) await members[other]?.start();
  },
};

/** Time between the writes of one client, in ms. */
const PACE_MS = 40;
/** A write that a follower forwarded to a lost leader can wait for ever if that follower becomes a busy leader. */
const WRITE_MS = 2_000;

/** One client for each member, so that followers forward writes too. */
async function startWriters(members: readonly ClusterMember[]) {
  const acknowledged: string[] = [];
  const counts = members.map(() => 0);
  const backoff = { minMs: 50, maxMs: 200 };
  const clients = await Promise.all(members.map(({ remote }) => openDatabase(LAB, { remote, server: "any", backoff })));
  const busy = new Set<number>();
  let number = 0;
  const timer = setInterval(() => {
    for (const [at, db] of clients.entries()) {
      if (busy.has(at)) continue;
      busy.add(at);
      const name = `${at}-${++number}`;
      db.transact((tx) => tx.insert("Switch", { name }), { timeoutMs: WRITE_MS })
        .then(() => {
          acknowledged.push(name);
          counts[at] = (counts[at] ?? 0) + 1;
        })
        // A write that fails or has an unknown outcome may be there or not.
        .catch(() => {})
        .finally(() => busy.delete(at));
    }
  }, PACE_MS);
  return {
    acknowledged,
    /** Waits until each of these members has acknowledged a write that began after this call. */
    async untilWritten(through: readonly number[], what: string): Promise<void> {
      const before = [...counts];
      const isWritten = (at: number): boolean => {
        if (members[at]?.isRunning === false) throw new Hopeless(`member ${at} has ended ${what}`);
        return (counts[at] ?? 0) >= (before[at] ?? 0) + 2;
      };
      await waitFor(() => through.every(isWritten), { what: `writes through members ${through} ${what}` });
    },
    async [Symbol.asyncDispose](): Promise<void> {
      clearInterval(timer);
      await Promise.all(clients.map((db) => db[Symbol.asyncDispose]()));
    },
  };
}

/** @throws Error if the cluster does not recover from a fault within a minute. Its folder then stays, with OVNHA_KEEP=1. */
export async function runRounds({ own, rounds, seed, onRound }: RoundsOptions): Promise<RoundsResult> {
  const folder = temporaryFolder();
  await using cluster = await startCluster({ engine: "ovsdb-server", schema: LAB, folder, electionTimerMs: 500 });
  const members = [...cluster.members];
  try {
    // Ours take over the files and the Raft addresses, so the cuts of the cluster apply to them too.
    for (const [at, real] of members.slice(0, own).entries()) {
      await real.kill();
      const file = real.paths?.file ?? "";
      members[at] = await startMember({ file, log: join(dirname(file), "own.log"), version: ovsVersion() });
    }
    const acknowledged = await play({ cluster, members }, rounds, seed, onRound);
    const names = await finalNames(members);
    await Promise.all(members.map((member) => member.kill()));
    const checked = await runCommand(
      "ovsdb-tool",
      ["check-cluster", ...members.map(({ paths }) => paths?.file ?? "")],
      120_000,
    );
    return {
      acknowledged: acknowledged.length,
      lost: names.map((there) => acknowledged.filter((name) => !there.has(name))),
      isEqual: new Set(names.map((there) => [...there].sort().join())).size === 1,
      checked,
    };
  } finally {
    await Promise.all(members.map((member) => member.kill()));
    removeFolder(folder);
  }
}

async function play(stage: Stage, rounds: number, seed: number, onRound: RoundsOptions["onRound"]): Promise<string[]> {
  const { cluster, members } = stage;
  await using writers = await startWriters(members);
  const faults = Object.entries(FAULTS);
  for (let round = 0; round < rounds; round++) {
    const draw = (stream: number, count: number): number => hash32(hash32(seed, stream), round) % count;
    const rows = await Promise.all(members.map(({ remote }) => serverRow(remote, "Lab")));
    const leader = rows.findIndex((row) => row?.leader);
    const at = leader >= 0 && draw(0, 2) === 0 ? leader : draw(1, 3);
    const [name, fault] = faults[round % faults.length] ?? [];
    const what = `round ${round + 1} (${name}, member ${at}${at === leader ? ", the leader" : ""}, seed ${seed})`;
    await fault?.(stage, at);
    await writers.untilWritten(othersOf(at), `in ${what}`);
    // Then the member that returns needs a snapshot.
    if (draw(2, 4) === 0) for (const other of othersOf(at)) await members[other]?.appctl("ovsdb-server/compact");
    cluster.heal();
    members[at]?.resume();
    await members[at]?.start();
    await writers.untilWritten([0, 1, 2], `after ${what}`);
    onRound?.(`${what}: ${writers.acknowledged.length} writes`);
  }
  return writers.acknowledged;
}

/** Reads the names at each member, at a time when all are at the same index. */
function finalNames(members: readonly ClusterMember[]): Promise<Set<unknown>[]> {
  const indexes = () => Promise.all(members.map(async ({ remote }) => (await serverRow(remote, "Lab"))?.index));
  const read = async (): Promise<Set<unknown>[] | undefined> => {
    const before = await indexes();
    const dumps = await Promise.all(members.map(({ remote }) => dumpRows(remote, "Lab")));
    if (new Set([...before, ...(await indexes())]).size > 1) return undefined;
    return dumps.map((dump) => new Set([...(dump.get("Switch")?.values() ?? [])].map((row) => row["name"])));
  };
  return waitFor(read, { what: "all members to be at the same index" });
}
