/** The writes of the part `large-rows-client`: what one call costs the client and the server, beside a simpler call. */
import { openNorthbound } from "@ovnha/ovn";
import type { OvsdbServer } from "@ovnha/testkit";
import { cpuMsOf, isInstalled } from "./idl.ts";
import { NAME } from "./large-rows-server.ts";
import { timed } from "./programs.ts";
import { atMost, type Goal, ROUNDS, roundsRow } from "./rounds.ts";
import type { Row } from "./table.ts";

const CALLS = 20;

type Cost = { readonly client: number; readonly server: number };
type Call = { readonly name: string; readonly costs: Cost[]; readonly measure: () => Promise<Cost> };

export const showMs = (ms: number): string => `${ms.toPrecision(3)} ms`;

/** Measures the calls in alternation, after a round that warms them up. */
async function takeTurns(calls: readonly Call[]): Promise<void> {
  for (const { measure } of calls) await measure();
  for (let round = 0; round < ROUNDS; round++) for (const { costs, measure } of calls) costs.push(await measure());
}

export async function measureWrites(server: OvsdbServer): Promise<Row[]> {
  await using db = await openNorthbound({ remote: server.unix });
  let serial = 0;
  const newAddress = (): string => `192.168.${++serial >> 8}.${serial & 255}`;

  const call = (name: string, run: () => Promise<unknown>): Call => ({
    name,
    costs: [],
    async measure() {
      const [before, serverBefore] = [process.cpuUsage(), cpuMsOf(server.pid)];
      for (let count = 0; count < CALLS; count++) await run();
      const { user, system } = process.cpuUsage(before);
      return { client: (user + system) / 1000 / CALLS, server: (cpuMsOf(server.pid) - serverBefore) / CALLS };
    },
  });
  const nbctl = (name: string, words: () => string[]): Call => ({
    name,
    costs: [],
    async measure() {
      const serverBefore = cpuMsOf(server.pid);
      const [usage] = timed("ovn-nbctl", [`--db=${server.unix}`, ...words()]);
      return { client: usage?.cpuMs ?? Number.NaN, server: cpuMsOf(server.pid) - serverBefore };
    },
  });
  const addAddress = (retryWrites: boolean) => () =>
    db.transact((tx) => tx.where("Address_Set", { name: NAME }).mutate((row) => row.addresses.insert(newAddress())), {
      retryWrites,
    });
  const mutate = call("mutate", addAddress(false));
  const retried = call("retryWrites", addAddress(true));
  await takeTurns([mutate, retried]);

  // Following a table costs time too, so each replica is opened only when the calls without it are done.
  const sets = await db.replicate({ Address_Set: true });
  const ports = await db.replicate({ Logical_Switch_Port: ["name", "external_ids"] });
  const find = (where: object) => () =>
    db.edit(ports, (tx) => tx.readWhere(ports.Logical_Switch_Port, where as never).length);
  const edit = call("edit", () =>
    db.edit(sets, (tx) => {
      for (const row of tx.readWhere(sets.Address_Set, { name: NAME }))
        tx.update(row, { addresses: [...row.addresses, newAddress()] });
    }),
  );
  const byName = call("by name", find({ name: "pod7" }));
  const byPair = call("by a pair", find([["external_ids", "includes", { vendor: "kube-ovn", pod: "default/pod7" }]]));
  const change = call("change", () =>
    db.change("bench", (ovn) => {
      const addresses = [`0a:00:00:00:00:02 ${newAddress()}`];
      ovn.switch(NAME).port(`vm${serial}`).ensure({ addresses });
      ovn.portGroup(NAME).add(`vm${serial}`);
    }),
  );
  const add = nbctl("ovn-nbctl add", () => ["add", "Address_Set", NAME, "addresses", newAddress()]);
  const lspAdd = nbctl("ovn-nbctl lsp-add", () => {
    const address = `0a:00:00:00:00:02 ${newAddress()}`;
    return ["lsp-add", NAME, `vm${serial}`, "--", "lsp-set-addresses", `vm${serial}`, address];
  });

  const hasNbctl = isInstalled("ovn-nbctl");
  await takeTurns([edit, byName, byPair, ...(hasNbctl ? [add] : [])]);
  await Promise.all([sets.close(), ports.close()]);
  await takeTurns([change, ...(hasNbctl ? [lspAdd] : [])]);

  const row = (what: string, side: keyof Cost, ours: Call, rival: Call, goal?: Goal): Row =>
    roundsRow({
      promise: `${what}: ${side} CPU`,
      rival: rival.name,
      ours: ours.costs.map((cost) => cost[side]),
      theirs: rival.costs.map((cost) => cost[side]),
      show: showMs,
      ...(goal && { goal }),
    });
  const editing = "edit adds one address to 20,000";
  const adding = "nb.change adds one port to a switch and a group of 20,000";
  return [
    row("retryWrites adds one address to 20,000", "client", retried, mutate, atMost(2)),
    row(editing, "server", edit, mutate),
    row(editing, "server", edit, add),
    row(editing, "client", edit, mutate),
    row(editing, "client", edit, add),
    row("readWhere finds one of 20,000 ports by external_ids", "client", byPair, byName),
    row(adding, "client", change, lspAdd),
  ];
}
