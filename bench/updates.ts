/** 100,000 row changes in a table of 200,000 rows. All clients follow the same transactions at the same time. */
import { spawn } from "node:child_process";
import { rawCall, waitFor } from "@ovnha/testkit";
import { southboundFlow } from "@ovnha/testkit/southbound";
import { C_IDL, cpuMsOf, FIND_FLOWS, isInstalled, startLargeServer } from "./support/idl.ts";
import { startChild } from "./support/programs.ts";
import { atMost, ROUNDS, roundsRow, seconds } from "./support/rounds.ts";
import type { Row } from "./support/table.ts";

const ROWS_PER_TRANSACTION = 1_000;
const TRANSACTIONS = 100;
const CHANGES = TRANSACTIONS * ROWS_PER_TRANSACTION;

/**
 * The C IDL makes all its rows in the first sync, which is not measured here. Our client makes a row when it is first read
 * or changed. So it is measured in both states, each round in a new process.
 */
const STATES = { read: "rows that were read before", unread: "rows that were never read" };

export async function run(): Promise<Row[]> {
  await using server = await startLargeServer();
  using idl = isInstalled("ovn-sbctl") ? followWithIdl(server.unix) : undefined;
  const ours = Object.entries(STATES).map(([state, what]) => ({ state, what, cpuMs: [] as number[] }));
  const theirs: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const followers = ours.map(({ state, cpuMs }) => ({
      cpuMs,
      ...startChild<{ cpuMs: number }>("updates-ours.mjs", [server.remote, String(CHANGES), state]),
    }));
    await Promise.all(followers.map(({ ready }) => ready));
    const beforeMs = (await idl?.cpuMsWhenIdle()) ?? 0;
    for (let transaction = 0; transaction < TRANSACTIONS; transaction++) await write(server.unix, round, transaction);
    for (const { cpuMs, answer } of followers) cpuMs.push((await answer).cpuMs);
    if (idl !== undefined) theirs.push((await idl.cpuMsWhenIdle()) - beforeMs);
  }
  return ours.map(({ what, cpuMs }) =>
    roundsRow({
      promise: `${CHANGES} changes of ${what}: client CPU`,
      rival: C_IDL,
      ours: cpuMs,
      theirs,
      show: seconds,
      goal: atMost(0.2),
    }),
  );
}

async function write(remote: string, round: number, transaction: number): Promise<void> {
  const operations = Array.from({ length: ROWS_PER_TRANSACTION }, (_none, offset) => ({
    op: "update",
    table: "Logical_Flow",
    where: [["_uuid", "==", ["uuid", southboundFlow(transaction * ROWS_PER_TRANSACTION + offset)]]],
    row: {
      match: `ip4.dst == 192.0.2.1 && tcp.dst == ${offset} /* ${round} ${transaction} */`,
      priority: round + offset,
    },
  }));
  await rawCall(remote, "transact", ["OVN_Southbound", ...(operations as never[])], 60_000);
}

/** `wait-until` keeps the IDL following, because its condition is never met. The `find` makes it follow every column. */
function followWithIdl(remote: string): Disposable & { cpuMsWhenIdle(): Promise<number> } {
  const waiting = ["wait-until", "Logical_Flow", southboundFlow(0), "match=never"];
  const child = spawn("ovn-sbctl", [`--db=${remote}`, ...waiting, ...FIND_FLOWS], { stdio: "ignore" });
  return {
    async cpuMsWhenIdle() {
      let lastMs = 0;
      let sinceMs = performance.now();
      const isIdle = (): boolean => {
        const nowMs = cpuMsOf(child.pid);
        if (nowMs !== lastMs) [lastMs, sinceMs] = [nowMs, performance.now()];
        // Before its first rows arrive, it is idle too, and has used far less.
        return lastMs > 300 && performance.now() - sinceMs > 500;
      };
      await waitFor(isIdle, { what: "the C IDL to be idle", deadlineMs: 120_000 });
      return lastMs;
    },
    [Symbol.dispose]: () => void child.kill(),
  };
}
