/** A test server with clients that use write keys, and a view of those keys. */
import { defineSchema, type OpenOptions, openDatabase } from "@ovnha/client";
import { systemClock } from "@ovnha/client/transport";
import { onTestFinished } from "vitest";
import { startServer } from "../../src/index.ts";

const map = { type: { key: "string", value: "string", min: 0, max: "unlimited" } } as const;
const name = { type: "string" } as const;
const tables = {
  Host: {
    isRoot: true,
    columns: {
      name,
      n: { type: "integer" },
      ids: map,
      ports: { type: { key: { type: "uuid", refTable: "Port" }, min: 0, max: "unlimited" } },
    },
  },
  Port: { columns: { name, n: { type: "integer" }, kind: { type: "string", mutable: false } }, indexes: [["name"]] },
  Address_Set: { isRoot: true, columns: { name, external_ids: map }, indexes: [["name"]] },
} as const;

/** The keys are in the row of `Global`. */
export const Site = defineSchema({
  name: "Site",
  version: "1.0.0",
  tables: { ...tables, Global: { isRoot: true, maxRows: 1, columns: { name, external_ids: map } } },
} as const);
/** The keys have a row of their own in `Address_Set`. */
export const North = defineSchema({
  name: "OVN_Northbound",
  version: "1.0.0",
  tables,
} as const) as never as typeof Site;
/** There is no place for the keys. */
export const Bare = defineSchema({ name: "Bare", version: "1.0.0", tables } as const) as never as typeof Site;

export async function stage(schema = Site) {
  const server = await startServer({ schema, rows: { Host: [{ name: "web", n: 0 }] } });
  const opened: AsyncDisposable[] = [];
  onTestFinished(async () => {
    for (const each of [...opened, server]) await each[Symbol.asyncDispose]();
  });
  let aheadMs = 0;
  const clock = { ...systemClock, wallMs: () => Date.now() + aheadMs };
  const open = async (options: Partial<OpenOptions> = {}) => {
    const backoff = { minMs: 1, maxMs: 1 };
    const db = await openDatabase(schema, { remote: server.remote, retryWrites: true, backoff, clock, ...options });
    opened.push(db);
    return db;
  };
  const other = await open({ retryWrites: false });
  const table = schema === Site ? "Global" : "Address_Set";
  return {
    server,
    open,
    /** A client without the option. */
    other,
    skipTime: (ms: number) => (aheadMs += ms),
    counter: async () => (await other.select("Host", { where: { name: "web" } }))[0]?.n,
    /** The keys of all clients. */
    async keys(): Promise<string[]> {
      const reply = await other.transactRaw([{ op: "select", table, where: [], columns: ["external_ids"] }]);
      return JSON.stringify(reply).match(/ovnha:writer:[\w-]+/g) ?? [];
    },
    deleteKeys: () => other.transactRaw([{ op: "delete", table, where: [] }]),
    clearKeys: () => other.transactRaw([{ op: "update", table, where: [], row: { external_ids: ["map", []] } }]),
  };
}

type Client = Awaited<ReturnType<Awaited<ReturnType<typeof stage>>["open"]>>;

export function increment(db: Client, options: Parameters<Client["transact"]>[1] = {}): Promise<number> {
  return db.transact((tx) => tx.where("Host", { name: "web" }).mutate((row) => row.n.add(1)), options);
}
