/**
 * Each number that the simulator recommends is tried at its limit, on real servers with 30 MB of data: the election timer
 * for a job or a stall, and the wait between two restarts. For wiped members it recommends no number.
 */
import { statSync } from "node:fs";
import { type OvsdbCluster, rawCall, type RawJson, realOvs, startCluster, waitFor } from "@ovnha/testkit";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { planWait } from "../../src/index.ts";
import { advise } from "../../src/plan/advise.ts";

const JOB_MS = 4000;
const RARE = { p50Ms: 10, p99Ms: 10, perDay: 1 };
const TIMER_MS = advise({ stalls: RARE, longestJobMs: JOB_MS }).electionTimerMs;
/** The test needs this much of each limit to look at the servers. */
const LOOK_MS = 150;
const FREEZES = 3;
const TRIES_MAX = 6;
const CALL_MAX_MS = 60_000;

const SCHEMA = { name: "Big", version: "1.0.0", tables: { Row: { columns: { name: { type: "string" } } } } };

describe.skipIf(realOvs() === "skip")("with 30 MB of data", () => {
  let cluster: OvsdbCluster;

  async function transact(member: number, operations: readonly RawJson[]): Promise<RawJson[]> {
    const { remote } = cluster.member(member);
    const results = (await rawCall(remote, "transact", ["Big", ...operations], CALL_MAX_MS)) as RawJson[];
    expect(JSON.stringify(results)).not.toContain('"error"');
    return results;
  }

  async function write(names: readonly string[]): Promise<void> {
    const operations = names.map((name) => ({ op: "insert", table: "Row", row: { name } }));
    await waitFor(async () => transact(await cluster.waitForLeader(), operations), { what: "a write" });
  }

  const termOf = async (member: number): Promise<number> =>
    Number(/^Term: (\d+)/m.exec(await cluster.status(member))?.[1]);

  beforeAll(async () => {
    cluster = await startCluster({ schema: SCHEMA, electionTimerMs: TIMER_MS });
    for (let batch = 0; batch < 50; batch++)
      await write(Array.from({ length: 2000 }, (_, row) => `${batch}-${row}-`.padEnd(270, "x")));
    await cluster.waitConnected();
    expect(statSync(cluster.file(0)).size).toBeGreaterThan(30e6);
  });
  afterAll(() => cluster?.[Symbol.asyncDispose]());

  /** Freezes the leader just before a heartbeat. Returns an upper bound of the time in which a follower heard nothing. */
  async function freeze(leader: number, follower: number): Promise<number> {
    const id = (await cluster.status(leader)).slice(0, 4);
    const age = new RegExp(`^ +${id} .* last msg (\\d+) ms ago`, "m");
    const heardMs = await waitFor(
      async () => {
        const askedMs = performance.now();
        const ageMs = Number(age.exec(await cluster.status(follower))?.[1]);
        return ageMs >= TIMER_MS / 3 - LOOK_MS ? askedMs - ageMs : undefined;
      },
      { what: "an old heartbeat", pauseMs: () => 20 },
    );
    const server = cluster.member(leader);
    server.pause();
    setTimeout(() => server.resume(), JOB_MS - LOOK_MS);
    await waitFor(() => !server.paused, { what: "the end of the job", pauseMs: () => 5 });
    // Between two answers, the server has run Raft once, and so has sent its heartbeat.
    await cluster.status(leader);
    await cluster.status(leader);
    return performance.now() - heardMs;
  }

  test("the timer outlasts the longest job or stall, at the worst moment", async ({ skip }) => {
    expect(advise({ stalls: { p50Ms: JOB_MS, p99Ms: JOB_MS, perDay: 24 } }).electionTimerMs).toBe(TIMER_MS);
    let judged = 0;
    for (let tries = 0; tries < TRIES_MAX && judged < FREEZES; tries++) {
      await cluster.waitConnected();
      const leader = await cluster.waitForLeader();
      const term = await termOf(leader);
      const silentMs = await freeze(leader, (leader + 1) % 3);
      // A loaded machine can make the job longer than the one that the advice is for.
      if (silentMs > TIMER_MS / 3 + JOB_MS) continue;
      judged++;
      expect(await Promise.all([0, 1, 2].map(termOf))).toEqual([term, term, term]);
    }
    if (judged === 0) skip("the machine is too loaded to freeze a server for an exact time");
  });

  test("the smallest wait keeps a quorum and every write, if the down time includes catching up", async () => {
    const downMs = 5000;
    const { smallestWaitMs = Number.NaN } = await planWait({ electionTimerMs: TIMER_MS, downMs, seeds: 2 });
    expect(smallestWaitMs).toBeGreaterThan(downMs);
    await cluster.waitConnected();
    const order = [...(await cluster.followers()), await cluster.waitForLeader()];
    for (const member of order) {
      const server = cluster.member(member);
      // The real down time ends when the member has caught up. The advice allows only this much more.
      setTimeout(() => void server.kill("SIGTERM"), smallestWaitMs - downMs);
      await waitFor(() => !server.isRunning, { what: "the next stop" });
      // This needs the vote of the member that was restarted before.
      await write([`without-${member}`]);
      await server.start();
      await cluster.waitConnected();
    }
    for (const member of order)
      for (const stopped of order) {
        const where = [["name", "==", `without-${stopped}`]];
        const [found] = await transact(member, [{ op: "select", table: "Row", where, columns: ["name"] }]);
        expect(found).toEqual({ rows: [{ name: `without-${stopped}` }] });
      }
  });
});
