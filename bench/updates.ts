/** A first copy of 210,000 rows, and then 100,000 row changes. Both clients follow the same transactions at the same time. */
import { spawn } from "node:child_process";
import { rawCall, waitFor } from "@ovnha/testkit";
import { southboundFlow } from "@ovnha/testkit/southbound";
import { C_IDL, cpuMsOf, FIND_FLOWS, FIND_PORTS, isInstalled, startLargeServer } from "./support/idl.ts";
import { startChild } from "./support/programs.ts";
import { atMost, ROUNDS, roundsRow, seconds } from "./support/rounds.ts";
import type { Row } from "./support/table.ts";

const ROWS_PER_TRANSACTION = 1_000;
const TRANSACTIONS = 100;
const CHANGES = TRANSACTIONS * ROWS_PER_TRANSACTION;

type Cpu = { readonly allMs: number; readonly changesMs: number };

/** The C IDL makes all its rows in the first copy, and our client when they first change. So only the sum has a goal. */
export async function run(): Promise<Row[]> {
  await using server = await startLargeServer();
  const ours: Cpu[] = [];
  const theirs: Cpu[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const follower = startChild<Cpu>("updates-ours.mjs", [server.remote, String(CHANGES)]);
    await follower.ready;
    using idl = isInstalled("ovn-sbctl") ? followWithIdl(server.unix) : undefined;
    const copyMs = (await idl?.cpuMsWhenIdle()) ?? 0;
    for (let transaction = 0; transaction < TRANSACTIONS; transaction++) await write(server.unix, round, transaction);
    ours.push(await follower.answer);
    const allMs = await idl?.cpuMsWhenIdle();
    if (allMs !== undefined) theirs.push({ allMs, changesMs: allMs - copyMs });
  }
  const figures = (key: keyof Cpu) => ({
    rival: C_IDL,
    ours: ours.map((cpu) => cpu[key]),
    theirs: theirs.map((cpu) => cpu[key]),
    show: seconds,
  });
  return [
    roundsRow({ promise: `first sync and ${CHANGES} changes: client CPU`, ...figures("allMs"), goal: atMost(0.2) }),
    roundsRow({ promise: "the changes alone: client CPU", ...figures("changesMs") }),
  ];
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

/** `wait-until` keeps the IDL following, because its condition is never met. Each `find` makes it follow every column. */
function followWithIdl(remote: string): Disposable & { cpuMsWhenIdle(): Promise<number> } {
  const waiting = ["wait-until", "Logical_Flow", southboundFlow(0), "match=never"];
  const child = spawn("ovn-sbctl", [`--db=${remote}`, ...waiting, ...FIND_FLOWS, ...FIND_PORTS], { stdio: "ignore" });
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
