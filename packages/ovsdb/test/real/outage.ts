/** Clients that lose the network while they write, and write again only what they were told was not committed. */
import { readFileSync } from "node:fs";
import { canNetns, dumpRows, rawCall, realOvs, removeFolder, temporaryFolder, waitFor } from "@ovnha/testkit";
import { type NetnsCluster, startNetnsCluster } from "@ovnha/testkit/netns";
import { makePki } from "@ovnha/testkit/pki";
import { describe, expect, test } from "vitest";
import {
  type Database,
  defineSchema,
  filesTls,
  openDatabase,
  type OpenOptions,
  OutcomeUnknownError,
  TimeoutError,
  UnavailableError,
} from "../../src/index.ts";
import { systemClock } from "../../src/runtime/edge/clock.ts";

const PORT = 6642;

/** An outage has a length, and a writer has a pace. Everything else here waits for events. */
const pass = (ms: number): Promise<void> => new Promise((resolve) => void systemClock.after(ms, resolve));

/** As in OVN, rows say where the server listens, and after how much silence it gives a client up. */
const Outage = defineSchema({
  name: "Outage",
  tables: {
    Item: { isRoot: true, columns: { name: { type: "string" } } },
    Global: {
      isRoot: true,
      maxRows: 1,
      columns: {
        connections: { type: { key: { type: "uuid", refTable: "Connection" }, min: 0, max: "unlimited" } },
        external_ids: { type: { key: "string", value: "string", min: 0, max: "unlimited" } },
      },
    },
    Connection: {
      columns: {
        target: { type: "string" },
        inactivity_probe: { type: { key: "integer", min: 0, max: 1 } },
      },
    },
  },
} as const);

export type OutagePlan = {
  readonly transport: "tcp" | "ssl";
  readonly clients: number;
  /** Between two writes of one client. */
  readonly pauseMs: number;
  /** How long the servers keep a silent connection. */
  readonly inactivityProbeMs: number;
  /** One outage each. "clients" cuts them from all members; "leader" cuts the leader from everything. */
  readonly outages: readonly { readonly of: "clients" | "leader"; readonly ms: number }[];
  readonly options: Omit<OpenOptions, "remote">;
};

class Writer {
  readonly names: string[] = [];
  /** Replies that were lost, by what `resolve()` said in the end. */
  readonly told = { committed: 0, "not committed": 0 };
  readonly #name: string;
  readonly #db: Database<typeof Outage>;
  #isOver = false;
  readonly done: Promise<void>;

  constructor(name: string, db: Database<typeof Outage>, pauseMs: number) {
    this.#name = name;
    this.#db = db;
    this.done = this.#run(pauseMs);
  }

  stop(): void {
    this.#isOver = true;
  }

  async #run(pauseMs: number): Promise<void> {
    while (!this.#isOver) {
      await pass(pauseMs);
      const name = `${this.#name}-${this.names.length}`;
      while (!(await this.#write(name)));
      this.names.push(name);
    }
  }

  /** Whether the row is surely there; if not, it surely is not. */
  async #write(name: string): Promise<boolean> {
    try {
      await this.#db.transact((tx) => void tx.insert("Item", { name }), { once: true });
      return true;
    } catch (error) {
      if (error instanceof UnavailableError || error instanceof TimeoutError) return false;
      if (!(error instanceof OutcomeUnknownError)) throw error;
      for (;;) {
        const outcome = await error.resolve?.();
        if (outcome?.committed === "unknown" && outcome.canAskAgain) continue;
        if (typeof outcome?.committed !== "boolean") throw error;
        this.told[outcome.committed ? "committed" : "not committed"]++;
        return outcome.committed;
      }
    }
  }
}

/** Closed connections to this port whose data the kernel still tries to deliver (proc_net_tcp(5)). */
function undelivered(): number {
  const port = PORT.toString(16).toUpperCase().padStart(4, "0");
  const closing = new RegExp(`^ *\\d+: \\S+ [0-9A-F]{8}:${port} (?!01|02|06|07)`);
  return readFileSync("/proc/net/tcp", "utf8")
    .split("\n")
    .filter((line) => closing.test(line)).length;
}

/** Runs the plan; afterwards each name must be there exactly once. */
export async function surviveOutages(plan: OutagePlan): Promise<Record<keyof Writer["told"] | "rows", number>> {
  const folder = temporaryFolder();
  const pki = plan.transport === "ssl" ? await makePki(folder) : undefined;
  const cluster = await startNetnsCluster({
    schema: Outage.literal,
    clients: "tcp",
    extraArgs: ["--remote=db:Outage,Global,connections"],
    ...(pki === undefined ? {} : { tls: pki.server }),
  });
  const clients: Database<typeof Outage>[] = [];
  try {
    const leader = cluster.member(await cluster.waitForLeader());
    const connection = { target: `p${plan.transport}:${PORT}:0.0.0.0`, inactivity_probe: plan.inactivityProbeMs };
    await rawCall(leader.unix, "transact", [
      "Outage",
      { op: "insert", table: "Connection", row: connection, "uuid-name": "c" },
      { op: "insert", table: "Global", row: { connections: ["named-uuid", "c"] } },
    ]);
    const remote = cluster.members.map(({ tcp }) => `${plan.transport}:${String(tcp).split(":")[1]}:${PORT}`);
    const tls = pki === undefined ? undefined : filesTls({ ...pki.client, verifyHost: false });
    for (let count = 0; count < plan.clients; count++)
      clients.push(await openDatabase(Outage, { ...plan.options, remote, tls }));
    const writers = clients.map((db, index) => new Writer(`w${index}`, db, plan.pauseMs));
    const progress = async (): Promise<void> => {
      const start = writers.map(({ names }) => names.length);
      const isOn = (): boolean => writers.every(({ names }, index) => names.length > (start[index] ?? 0) + 1);
      await waitFor(isOn, { what: "every client to write again", deadlineMs: 240_000 });
    };
    await progress();
    for (const outage of plan.outages) {
      await cut(cluster, outage);
      await progress();
    }
    for (const writer of writers) writer.stop();
    await Promise.all(writers.map(({ done }) => done));
    await waitFor(() => undelivered() === 0, { what: "the kernel to have nothing left to deliver" });
    await cluster.waitConnected();
    const rows = (await dumpRows(cluster.member(await cluster.waitForLeader()).unix, "Outage")).get("Item");
    const found = [...(rows?.values() ?? [])].map(({ name }) => String(name)).sort();
    expect(found).toEqual(writers.flatMap(({ names }) => names).sort());
    const sum = (key: keyof Writer["told"]): number => writers.reduce((total, { told }) => total + told[key], 0);
    return { rows: found.length, committed: sum("committed"), "not committed": sum("not committed") };
  } finally {
    await Promise.all(clients.map((db) => db.close()));
    await cluster[Symbol.asyncDispose]();
    removeFolder(folder);
  }
}

async function cut(cluster: NetnsCluster, { of, ms }: OutagePlan["outages"][number]): Promise<void> {
  const all = [...cluster.members.keys()];
  const members = of === "clients" ? all : [await cluster.waitForLeader()];
  for (const member of members) {
    await cluster.cutClients(member);
    if (of === "leader") await cluster.isolate(member);
  }
  await pass(ms);
  for (const member of members) await cluster.heal(member);
}

/** The long tests of one transport: 100 clients, the default options, servers that keep a silent connection for 5 s to 3 minutes. */
export function testOutages(transport: OutagePlan["transport"]): void {
  describe.skipIf(realOvs() === "skip" || !canNetns())("100 clients that write while the network is away", () => {
    test.each([
      [180_000, 14_000],
      [60_000, 60_000],
      [5_000, 5_000],
    ])(
      `over ${transport}, inactivity probe %d ms, outage %d ms: nothing is written twice, and resolve() is never wrong`,
      { timeout: 600_000 },
      async (inactivityProbeMs, ms) => {
        const outages = (["clients", "leader"] as const).map((of) => ({ of, ms }));
        const told = await surviveOutages({
          transport,
          clients: 100,
          pauseMs: 500,
          inactivityProbeMs,
          outages,
          options: {},
        });
        expect(told.committed + told["not committed"]).toBeGreaterThan(0);
      },
    );
  });
}
