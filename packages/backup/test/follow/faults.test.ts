/** Whatever happens to the cluster or to the backup's process, ovsdb-tool reads the server's rows from the file. */
import { once } from "node:events";
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type OvsdbCluster,
  type RawJson,
  rawCall,
  realOvs,
  runCommand,
  startCluster,
  startProcess,
  waitFor,
} from "@ovnha/testkit";
import { fillLab } from "@ovnha/testkit/lab-database";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { listStreams } from "../../src/catalogue/edge/streams.ts";
import { expectCurrent, rowsOfFile, SCHEMA } from "./running.ts";

const name = fc.constantFrom("a", "b", "c", "é\n", "");
const named = (text: string) => [["name", "==", text]];
const optional = <T>(value: fc.Arbitrary<T>) => fc.array(value, { maxLength: 1 }).map((items) => ["set", items]);

/** Inserts, garbage collection, weak references, and changes to scalars, optional values, sets and maps. */
const transaction = fc.oneof(
  name.map((text) => [{ op: "insert", table: "Switch", row: { name: text, session: "ephemeral" } }]),
  name.map((text) => [{ op: "delete", table: "Switch", where: named(text) }]),
  fc.tuple(name, name, name).map(([owner, port, other]) => [
    { op: "insert", table: "Port", "uuid-name": "new", row: { name: port, weight: 0.25 } },
    { op: "mutate", table: "Switch", where: named(owner), mutations: [["ports", "insert", ["named-uuid", "new"]]] },
    { op: "update", table: "Port", where: named(other), row: { peer: ["named-uuid", "new"] } },
  ]),
  fc
    .tuple(name, fc.record({ tag: optional(fc.nat(3)), up: fc.boolean(), size: fc.nat(2) }))
    .map(([text, row]) => [{ op: "update", table: "Port", where: named(text), row }]),
  fc
    .dictionary(name, name)
    .map((map) => [{ op: "update", table: "Switch", where: [], row: { options: ["map", Object.entries(map)] } }]),
);
/** Makes every transaction change something. It also passes an integer beyond 2^53 through each update. */
const COUNT = { op: "mutate", table: "Port", where: named("plain"), mutations: [["size", "-=", 1]] };

const FAULTS = [
  "kill leader",
  "kill follower",
  "freeze leader",
  "transfer",
  "compact",
  "kill all",
  "kill backup",
] as const;
const schedule = fc.record({
  transactions: fc.array(transaction, { minLength: 60, maxLength: 60 }),
  faults: fc.shuffledSubarray([...FAULTS], { minLength: FAULTS.length }),
  /** A server remembers 100 transactions, so the larger number can force a new snapshot. */
  writesPerFault: fc.constantFrom(10, 120),
});

/** The writer's counter as one transaction has left it, and when that transaction was acknowledged. */
type Acknowledged = { count: number; atMs: number };
const NEXT = { op: "mutate", table: "Lab_Global", where: [], mutations: [["n", "+=", 1]] };
const READ = { op: "select", table: "Lab_Global", where: [], columns: ["n"] };

/** Every file, not only the newest, must have each write that was acknowledged before the time that its state claims. */
async function expectHonestStates(cluster: OvsdbCluster, into: string, acknowledged: readonly Acknowledged[]) {
  const prefix = join(cluster.dir, "synced.db");
  for (const { path, state } of await listStreams(into)) {
    writeFileSync(prefix, readFileSync(path).subarray(0, state.syncedBytes));
    const [{ rows }] = JSON.parse(await runCommand("ovsdb-tool", ["query", prefix, JSON.stringify(["Lab", READ])]));
    // The snapshot's own time comes from a follower, and no leader has confirmed it.
    const claimed = acknowledged.filter(({ atMs }) => atMs < state.currentMs && state.currentMs > state.startMs);
    expect(rows[0].n).toBeGreaterThanOrEqual(claimed.at(-1)?.count ?? 0);
  }
}

/** Writes until it is stopped. Transactions may fail, because the comparison is with the server. */
function startWriter(cluster: OvsdbCluster, transactions: readonly object[][], acknowledged: Acknowledged[]) {
  let answered = 0;
  let isStopped = false;
  const done = (async () => {
    // It ends with an answered transaction, so that none is still under way during the comparison.
    for (let turn = 0, failures = 0; !isStopped || (failures > 0 && failures < 20); turn++) {
      const members = cluster.members.filter(({ paused }) => !paused);
      const params = ["Lab", NEXT, READ, COUNT, ...(transactions[turn % transactions.length] ?? [])] as RawJson[];
      const reply = await rawCall(members[turn % members.length]?.remote ?? "", "transact", params, 2_000).catch(
        () => undefined,
      );
      failures = reply === undefined ? failures + 1 : 0;
      if (reply === undefined) continue;
      answered++;
      const text = JSON.stringify(reply);
      if (!text.includes('"error"')) acknowledged.push({ count: JSON.parse(text)[1].rows[0].n, atMs: Date.now() });
    }
  })();
  return {
    async more(count: number) {
      const wanted = answered + count;
      await waitFor(() => answered >= wanted, { what: "more writes" });
    },
    async [Symbol.asyncDispose]() {
      isStopped = true;
      await done;
    },
  };
}

function startBackup(cluster: OvsdbCluster, into: string) {
  const args = ["--conditions=ovnha-source", join(import.meta.dirname, "child.ts")];
  const child = startProcess(process.execPath, [...args, cluster.remote, into], join(cluster.dir, "backup.log"));
  const exited = once(child, "exit");
  return async () => {
    child.kill("SIGKILL");
    await exited;
  };
}

/** Causes a fault, lets the writer continue, and repairs the fault. */
async function disturb(cluster: OvsdbCluster, fault: (typeof FAULTS)[number], moreWrites: () => Promise<void>) {
  const index = await cluster.waitForLeader();
  const leader = cluster.member(index);
  if (fault === "kill leader") await leader.kill();
  if (fault === "kill follower") await cluster.member((index + 1) % 3).kill();
  if (fault === "freeze leader") leader.pause();
  if (fault === "transfer") await leader.appctl("cluster/failure-test", "transfer-leadership");
  if (fault === "kill all") await Promise.all(cluster.members.map((member) => member.kill()));
  else await moreWrites();
  // The stopped follower then needs a Raft snapshot. A server that has nothing to compact refuses, which is harmless.
  if (fault === "compact" || fault === "kill follower")
    await Promise.allSettled(cluster.members.map((member) => member.appctl("ovsdb-server/compact")));
  if (leader.paused) leader.resume();
  for (const member of cluster.members) await member.start();
  await moreWrites();
}

test.skipIf(realOvs() === "skip")("the file equals the server after each fault", { timeout: 600_000 }, async () => {
  const property = fc.property(schedule, async ({ transactions, faults, writesPerFault }) => {
    await using cluster = await startCluster({ schema: SCHEMA });
    const { remote } = cluster.member(await cluster.waitForLeader());
    await fillLab(remote);
    await rawCall(remote, "transact", ["Lab", { op: "insert", table: "Lab_Global", row: {} }]);
    const acknowledged: Acknowledged[] = [];
    const into = join(cluster.dir, "backups");
    mkdirSync(into);
    let killBackup = startBackup(cluster, into);
    try {
      await expectCurrent(cluster, into);
      for (const fault of faults) {
        {
          await using writer = startWriter(cluster, transactions, acknowledged);
          await disturb(cluster, fault, () => writer.more(writesPerFault));
          await expectHonestStates(cluster, into, acknowledged);
          if (fault === "kill backup") {
            await killBackup();
            const files = await listStreams(into);
            for (const { path, state } of files) {
              expect(statSync(path).size).toBeGreaterThanOrEqual(state.syncedBytes);
              expect((await rowsOfFile(path)).flat()).not.toEqual([]);
            }
            killBackup = startBackup(cluster, into);
            await waitFor(async () => (await listStreams(into)).length > files.length, { what: "a new file" });
          }
        }
        await cluster.waitConnected();
        await expectCurrent(cluster, into);
      }
    } finally {
      await killBackup();
    }
  });
  await fc.assert(property, { numRuns: sampleSize(6, 1), endOnFailure: true });
});
