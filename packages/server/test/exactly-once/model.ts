/** The part of the Northbound database that the workload writes, and a model of its rows. */
import { type Database, defineSchema } from "@ovnha/client";

const string = { type: "string" } as const;
const strings = { type: { key: "string", min: 0, max: "unlimited" } } as const;
const map = { type: { key: "string", value: "string", min: 0, max: "unlimited" } } as const;

export const Northbound = defineSchema({
  name: "OVN_Northbound",
  version: "7.0.0",
  tables: {
    Address_Set: {
      isRoot: true,
      indexes: [["name"]],
      columns: { name: string, addresses: strings, external_ids: map },
    },
    /** Its names need not be unique, so the server accepts a second copy of a row. */
    Logical_Switch: { isRoot: true, columns: { name: string } },
    /** Its `index` serves as a counter. */
    Mirror: {
      isRoot: true,
      indexes: [["name"]],
      columns: { name: string, filter: string, type: string, index: { type: "integer" } },
    },
  },
} as const);

export type NorthboundDatabase = Database<typeof Northbound>;

export const COUNTERS = ["sum", "edited", "swapped", "flag", "fenced"] as const;
export type Counter = (typeof COUNTERS)[number];
/** The address set whose elements all clients add and remove. */
export const SHARED_SET = "shared";

export type Model = {
  readonly counters: Record<Counter, number>;
  readonly addressSets: Map<string, Set<string>>;
  /** The names of the logical switches. */
  switches: string[];
};

export function firstModel(): Model {
  const counters = { sum: 0, edited: 0, swapped: 0, flag: 0, fenced: 0 };
  return { counters, addressSets: new Map([[SHARED_SET, new Set()]]), switches: [] };
}

/** Gives an empty database the rows of {@link firstModel}. */
export async function insertFirstRows(db: NorthboundDatabase): Promise<void> {
  await db.transact((tx) => {
    tx.insert("Address_Set", { name: SHARED_SET });
    for (const name of COUNTERS) tx.insert("Mirror", { name, filter: "to-lport", type: "gre" });
  });
}

export async function readModel(db: NorthboundDatabase): Promise<Model> {
  const counters = (await db.select("Mirror")).map(({ name, index }) => [name, index]);
  const addressSets = (await db.select("Address_Set")).map(
    ({ name, addresses }) => [name, new Set(addresses)] as const,
  );
  const switches = (await db.select("Logical_Switch")).map(({ name }) => name);
  return { counters: Object.fromEntries(counters), addressSets: new Map(addressSets), switches: switches.sort() };
}
