/** How long writes pause after a fault, for this client with its default options and for the cluster itself. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Database, openDatabase } from "@ovnha/client";
import { type CuttingProxy, type OvsdbCluster, rawCall, startCluster, startProxy } from "@ovnha/testkit";
import { type Row, median, verdict } from "./support/table.ts";

const SCHEMA = {
  name: "Bench",
  version: "1.0.0",
  tables: { Item: { isRoot: true, columns: { name: { type: "string" } } } },
} as const;

/** Time that both sides write undisturbed before and after a fault. Short: a link that is new is reset too. */
const CALM_MS = 700;
const ROUNDS = 3;
const OBSERVER_MS = 50;
const OBSERVER_LIMIT_MS = 250;

type Fault = {
  readonly promise: string;
  readonly harm: (cluster: OvsdbCluster, leader: number, proxies: readonly CuttingProxy[]) => Promise<void> | void;
  readonly mend?: (cluster: OvsdbCluster, leader: number) => unknown;
  readonly bar: string;
  readonly holds: (oursMs: number, clusterMs: number) => boolean;
};

const start = (cluster: OvsdbCluster, leader: number): Promise<unknown> => cluster.member(leader).start();
const FAULTS: readonly Fault[] = [
  {
    promise: "leader frozen",
    harm: (cluster, leader) => cluster.member(leader).pause(),
    mend: (cluster, leader) => cluster.member(leader).resume(),
    bar: "≤ 1.5 × the cluster's",
    holds: (ours, cluster) => ours <= 1.5 * cluster,
  },
  {
    promise: "leader killed",
    harm: (cluster, leader) => cluster.member(leader).kill("SIGKILL"),
    mend: start,
    bar: "≤ 1.2 × the cluster's",
    holds: (ours, cluster) => ours <= 1.2 * cluster,
  },
  {
    promise: "leader exits",
    harm: (cluster, leader) => cluster.member(leader).exitGracefully(),
    mend: start,
    bar: "≤ 1.2 × the cluster's, or 0.1 s more",
    holds: (ours, cluster) => ours <= Math.max(1.2 * cluster, cluster + 100),
  },
  {
    promise: "link reset",
    harm: (_cluster, _leader, proxies) => {
      for (const proxy of proxies) proxy.cut();
    },
    bar: "≤ 0.3 s more than the cluster's",
    holds: (ours, cluster) => ours <= cluster + 300,
  },
];

/** Notes successful writes, and the longest time between two of them. */
class Successes {
  #lastMs = performance.now();
  #longestMs = 0;
  #awaited: ((longestMs: number) => void) | undefined;

  note(): void {
    const nowMs = performance.now();
    this.#longestMs = Math.max(this.#longestMs, nowMs - this.#lastMs);
    this.#lastMs = nowMs;
    this.#awaited?.(this.#longestMs);
  }

  /** Waits for one more success, so that a pause that has not ended yet is measured to its end. */
  longestMs(): Promise<number> {
    return new Promise((resolve) => {
      this.#awaited = resolve;
    });
  }
}

/** This client, as a program uses it: one write after the other. */
function client(db: Database, signal: AbortSignal): Successes {
  const successes = new Successes();
  void (async () => {
    while (!signal.aborted) {
      const write = db.transact((tx) => tx.insert("Item", { name: "ours" }));
      await write.then(
        () => successes.note(),
        () => {},
      );
      await sleep(5);
    }
  })();
  return successes;
}

/**
 * The cluster's own pause: every member is written to directly. One write at a time and member, given up after a moment:
 * writes that pile up during an election would keep the new leader busy, and so lengthen the client's pause.
 */
function observer(cluster: OvsdbCluster, signal: AbortSignal): Successes {
  const successes = new Successes();
  const insert = { op: "insert", table: "Item", row: { name: "observer" } };
  for (const { unix } of cluster.members) {
    void (async () => {
      while (!signal.aborted) {
        const write = rawCall(unix, "transact", [SCHEMA.name, insert], OBSERVER_LIMIT_MS);
        await write.then(
          (result) => {
            if (!JSON.stringify(result).includes('"error"')) successes.note();
          },
          () => {},
        );
        await sleep(OBSERVER_MS);
      }
    })();
  }
  return successes;
}

async function round(cluster: OvsdbCluster, fault: Fault): Promise<{ ours: number; cluster: number }> {
  await cluster.waitConnected();
  const leader = await cluster.waitForLeader();
  const proxies = await Promise.all(cluster.members.map(({ remote }) => startProxy(remote)));
  const stop = new AbortController();
  try {
    await using db = await openDatabase("Bench", { remote: proxies.map(({ remote }) => remote) });
    const ours = client(db, stop.signal);
    const theirs = observer(cluster, stop.signal);
    await sleep(CALM_MS);
    await fault.harm(cluster, leader, proxies);
    await cluster.waitForLeader(fault.mend === undefined ? {} : { not: leader });
    await sleep(CALM_MS);
    const [oursMs, clusterMs] = await Promise.all([ours.longestMs(), theirs.longestMs()]);
    stop.abort();
    await fault.mend?.(cluster, leader);
    return { ours: oursMs, cluster: clusterMs };
  } finally {
    await Promise.all(proxies.map((proxy) => proxy[Symbol.asyncDispose]()));
  }
}

export async function run(): Promise<Row[]> {
  await using cluster = await startCluster({ schema: SCHEMA });
  const rows: Row[] = [];
  for (const fault of FAULTS) {
    const results: { ours: number; cluster: number }[] = [];
    for (let index = 0; index < ROUNDS; index++) results.push(await round(cluster, fault));
    const ours = median(results.map((result) => result.ours));
    const theirs = median(results.map((result) => result.cluster));
    rows.push({
      promise: `writes pause: ${fault.promise}`,
      rival: "the cluster itself, written to directly",
      ours: `${(ours / 1000).toFixed(2)} s`,
      theirs: `${(theirs / 1000).toFixed(2)} s`,
      ratio: (ours / theirs).toFixed(2),
      bar: fault.bar,
      verdict: verdict(fault.holds(ours, theirs)),
    });
  }
  return rows;
}
