/** The write keys must not make ovn-northd recompute. `OVNHA_LAB_OVS` selects another version of OVN. */
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { type NorthboundDatabase, openNorthbound } from "../../src/index.ts";
import { startOvn } from "../support/ovn.ts";

const CLIENTS = 20;

type Write = (client: NorthboundDatabase, number: number) => Promise<unknown>;

/** These nodes count runs of the main loop, or only whether their inputs have changed, and compute nothing. */
const WITHOUT_WORK = /^[NS]B_|_waker$|^northd_output$/;

/** Returns how often each node of the incremental engine has recomputed, if it has. */
function recomputationsIn(stats: string): Record<string, number> {
  const nodes = [...stats.matchAll(/Node: (\w+)\s+- recompute:\s+(\d+)/g)];
  expect(nodes.map(([, name]) => name)).toEqual(expect.arrayContaining(["northd", "lflow"]));
  const counted = nodes.filter(([, name = "", count]) => !WITHOUT_WORK.test(name) && count !== "0");
  return Object.fromEntries(counted.map(([, name, count]) => [name, Number(count)]));
}

async function start() {
  const stack = new AsyncDisposableStack();
  const ovn = stack.use(await startOvn());
  const { nb, remote } = ovn;
  await nb.transact((tx) => {
    tx.insert("Logical_Switch", { name: "web" });
    tx.insert("Address_Set", { name: "pods" });
  });
  await ovn.nbctl("--wait=sb", "sync");

  /**
   * Waits until ovn-northd has processed all earlier changes, and then the results of its own writes. It must not write for that:
   * OVN 23.03 recomputes if any change arrives while it awaits the reply to its own transaction. Both programs serve all their
   * sockets in each run of their main loop, so the second answer proves that a whole run has followed the first question.
   */
  async function settle(): Promise<void> {
    for (let round = 0; round < 3; round++) {
      for (let answers = 0; answers < 2; answers++) await nb.select("NB_Global");
      for (let answers = 0; answers < 2; answers++) await ovn.northdCtl("status");
    }
  }

  /** Opens the clients, lets each write, and closes them. ovn-northd sees each step alone, so that none hides in another's run. */
  async function recomputations(retryWrites: boolean, write: Write, count: number = CLIENTS) {
    await settle();
    await ovn.northdCtl("inc-engine/clear-stats");
    const clients = await Promise.all(Array.from({ length: count }, () => openNorthbound({ remote, retryWrites })));
    for (const [number, client] of clients.entries()) {
      await write(client, number);
      await settle();
    }
    for (const client of clients) {
      await client.close();
      await settle();
    }
    return recomputationsIn(await ovn.northdCtl("inc-engine/show-stats"));
  }
  return { recomputations, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

const addAddress =
  (subnet: number): Write =>
  (client, number) =>
    client.transact((tx) => {
      tx.where("Address_Set", { name: "pods" }).mutate((row) => row.addresses.insert(`10.0.${subnet}.${number}`));
    });

const addPort =
  (prefix: string): Write =>
  (client, number) =>
    client.transact((tx) => {
      const port = tx.insert("Logical_Switch_Port", { name: `${prefix}${number}` });
      tx.where("Logical_Switch", { name: "web" }).mutate((row) => row.ports.insert(port));
    });

describe.skipIf(realOvs() === "skip")("with retryWrites, ovn-northd", { timeout: 120_000 }, () => {
  test("recomputes only the address sets, once, when the key row is created", async () => {
    await using ovn = await start();
    expect(await ovn.recomputations(true, addAddress(0), 1)).toEqual({ sync_to_sb_addr_set: 1, sync_to_sb: 1 });
  });

  test("recomputes nothing for 20 clients that update an address set", async () => {
    await using ovn = await start();
    await ovn.recomputations(true, addAddress(0), 1);
    expect(await ovn.recomputations(false, addAddress(1))).toEqual({});
    expect(await ovn.recomputations(true, addAddress(2))).toEqual({});
  });

  test("recomputes no more for 20 clients that create ports", async () => {
    await using ovn = await start();
    await ovn.recomputations(true, addAddress(0), 1);
    const plain = await ovn.recomputations(false, addPort("plain"));
    expect(plain).not.toEqual({});
    expect(await ovn.recomputations(true, addPort("keyed"))).toEqual(plain);
  });
});
