/** A small schema for tests of one server. */
import { defineSchema, type OpenOptions, openDatabase } from "@ovnha/client";

export const LAB_JSON = {
  name: "Lab",
  version: "2.0.0",
  tables: {
    Switch: {
      isRoot: true,
      indexes: [["name"]],
      columns: {
        name: { type: "string" },
        ports: { type: { key: { type: "uuid", refTable: "Port" }, min: 0, max: "unlimited" } },
        ids: { type: { key: "string", value: "string", min: 0, max: "unlimited" } },
      },
    },
    Port: { columns: { name: { type: "string" }, tag: { type: { key: "integer", min: 0, max: 1 } } } },
  },
} as const;

export const LAB = defineSchema(LAB_JSON);

/** The release before: no ports and no ids. */
export const OLDER_LAB = {
  name: "Lab",
  version: "1.0.0",
  tables: { Switch: { isRoot: true, columns: { name: { type: "string" } } } },
} as const;

/** The names of all switches, sorted. */
export async function switchNames(options: OpenOptions): Promise<unknown[]> {
  await using db = await openDatabase("Lab", options);
  return (await db.select("Switch", { columns: ["name"] })).map((row) => row["name"]).sort();
}
