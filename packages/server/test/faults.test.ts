/** What members do at the moment of a fault. */
import { randomUUID } from "node:crypto";
import { createServer } from "node:net";
import { once } from "node:events";
import { defineSchema, openDatabase, openSession } from "@ovnha/ovsdb";
import { ZERO_UUID } from "@ovnha/ovsdb/core";
import { createClusterImage, profileOf } from "@ovnha/raft";
import { freePort, waitFor } from "@ovnha/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { Network } from "../src/cluster/edge/network.ts";
import { RaftHost, type RaftHostOptions } from "../src/cluster/edge/raft-host.ts";
import { type RunningCluster, startCluster, startMember } from "../src/index.ts";

const LAB = defineSchema({
  name: "Lab",
  tables: { Item: { isRoot: true, columns: { name: { type: "string" }, n: { type: "integer", ephemeral: true } } } },
} as const);

/** No election timer expires during a test. */
const start = (members = 3) => startCluster({ schema: LAB, members, listen: false, electionTimerMs: 600_000 });
const FAST = { backoff: { minMs: 5, maxMs: 20 }, staggerMs: 1 };
const open = ({ remote, transport }: RunningCluster) => openDatabase(LAB, { remote, transport, ...FAST });

test("a leader that stops hands over its leadership", async () => {
  await using cluster = await start();
  await using db = await open(cluster);
  await db.transact((tx) => tx.insert("Item", { name: "a" }));
  const old = await cluster.untilLed();
  await old.stop();
  expect(await cluster.untilLed()).not.toBe(old);
});

test("a guarded write that is sent before the client has noticed the end of the leader follows the next one", async () => {
  await using cluster = await startCluster({ schema: LAB, electionTimerMs: 600_000 });
  await using db = await openDatabase(LAB, { remote: cluster.remote, ...FAST });
  await db.transact((tx) => tx.insert("Item", { name: "a" }));
  const stopped = (await cluster.untilLed()).stop();
  await db.transact((tx) => tx.where("Item", { name: "a" }).update({ name: "b" }), { once: true });
  await stopped;
  expect(await db.select("Item")).toMatchObject([{ name: "b" }]);
});

test("a transfer of leadership that has no effect ends at its limit", async () => {
  await using cluster = await start(1);
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  cluster.member(0).transferLeadership = () => {};
  const clock = setInterval(() => vi.advanceTimersByTime(10_000), 1);
  onTestFinished(() => clearInterval(clock));
  await expect(cluster.transferLeadership()).rejects.toThrow("member0 still leads after 30 s");
});

test("ephemeral columns are stored in a cluster", async () => {
  await using cluster = await start();
  await using db = await open(cluster);
  await db.transact((tx) => tx.insert("Item", { name: "a", n: 7 }));
  expect(await db.select("Item")).toMatchObject([{ n: 7 }]);
});

test("a lost reply is that of a committed transaction", async () => {
  await using cluster = await start();
  await using db = await open(cluster);
  await db.transact((tx) => tx.insert("Item", { name: "a" }));
  const leader = await cluster.untilLed();
  const { index } = leader;
  cluster.delayMs = 20;
  leader.breakNext("lose reply");
  await expect(db.transact((tx) => tx.insert("Item", { name: "b" }))).rejects.toMatchObject({
    code: "OUTCOME_UNKNOWN",
  });
  expect(leader.index).toBe(index + 1);
});

test("a monitor of an empty database gets a transaction id to continue from", async () => {
  await using cluster = await start(1);
  await using session = openSession(cluster.remote, { transport: cluster.transport });
  const reply = await session.call("monitor_cond_since", ["Lab", 1, { Item: [{}] }, ZERO_UUID]);
  expect(reply).toEqual([false, expect.not.stringContaining(ZERO_UUID), {}]);
});

test("a member whose file cannot be read leaves its port free", async () => {
  const port = await freePort();
  await expect(startMember({ file: "/nonexistent/member.db", listen: `ptcp:${port}:127.0.0.1` })).rejects.toThrow();
  const other = createServer().listen(port, "127.0.0.1");
  await once(other, "listening");
  other.close();
});

/** One of two members. The other never starts, so every proposal fails. */
function withoutLeader(options: Partial<RaftHostOptions> = {}): RaftHost {
  const [cid, sid, eid, address] = [randomUUID(), randomUUID(), randomUUID(), "tcp:127.0.0.1:1"];
  const { header, records } = createClusterImage({ cid, sid, eid, name: "Lab", address, data: [{}, {}] });
  const prev_servers = { [sid]: address, [randomUUID()]: "tcp:127.0.0.1:2" };
  const image = { header: { ...header, prev_servers } as typeof header, records };
  const ignored = { apply() {}, settled() {}, crash() {} };
  const host = new RaftHost({ image, profile: profileOf(), network: new Network(), ...ignored, ...options });
  onTestFinished(() => host.kill());
  host.start();
  return host;
}

test("a proposal fails after a pause, so that its repetition cannot block the process", async () => {
  const outcomes: boolean[] = [];
  withoutLeader().propose(randomUUID(), [null, {}], (isCommitted) => outcomes.push(isCommitted));
  expect(outcomes).toEqual([]);
  await waitFor(() => outcomes.length > 0, { what: "the proposal to fail" });
  expect(outcomes).toEqual([false]);
});

test("steps that follow from each other do not use up the stack", () => {
  let left = 0;
  const host: RaftHost = withoutLeader({ settled: () => left-- > 0 && host.step({ type: "tick" }) });
  left = 20_000;
  host.step({ type: "tick" });
  expect(left).toBe(-1);
});

test("a member that has crashed in the middle of a step writes nothing more", () => {
  const host = withoutLeader();
  const before = [...host.image.records];
  host.kill();
  host.append(2, { term: 9, data: undefined, eid: ZERO_UUID, servers: undefined, election_timer: 0 });
  expect(host.image.records).toEqual(before);
});
