/** A small database with every kind of column, and readers of its rows. */
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { createStandalone } from "@ovnha/dbfile";
import { type Json, parseSchema } from "@ovnha/client/core";
import { ovsdbTransact } from "./ovsdb-client.ts";
import { temporaryFolder } from "./processes.ts";
import { dumpRows } from "./raw-client.ts";
import { startStandalone } from "./server.ts";

export const LAB_SCHEMA = {
  name: "Lab",
  version: "1.2.3",
  tables: {
    Switch: {
      isRoot: true,
      columns: {
        name: { type: "string" },
        ports: { type: { key: { type: "uuid", refTable: "Port" }, min: 0, max: "unlimited" } },
        options: { type: { key: "string", value: "string", min: 0, max: "unlimited" } },
        session: { type: "string", ephemeral: true },
      },
      indexes: [["name"]],
    },
    Port: {
      columns: {
        name: { type: "string" },
        tag: { type: { key: { type: "integer", minInteger: 0, maxInteger: 4095 }, min: 0, max: 1 } },
        size: { type: "integer" },
        weight: { type: "real" },
        up: { type: "boolean" },
        mode: { type: { key: { type: "string", enum: ["set", ["access", "trunk"]] }, min: 0, max: 1 } },
        peer: { type: { key: { type: "uuid", refTable: "Port", refType: "weak" }, min: 0, max: 1 } },
      },
    },
    Empty: { isRoot: true, columns: { note: { type: "string" } } },
    Bare: { isRoot: true, columns: { seen: { type: "integer", ephemeral: true } } },
  },
} as const;

const ODD_NAMES = ["plain", 'quo"te', "back\\slash", "new\nline", "é☂😀", "tab\t", ""];

/** The columns of each port, and of the switch that it belongs to. `portId` returns a reference to a port. */
function rowsOf(portId: (index: number) => readonly [string, string]): { port: object; switch: object }[] {
  return ODD_NAMES.map((name, index) => ({
    port: {
      name,
      ...(index % 2 === 0 ? { tag: index } : {}),
      weight: index / 3,
      up: index % 3 === 0,
      ...(index % 2 === 1 ? { mode: "trunk" } : {}),
      ...(index > 0 ? { peer: portId(index - 1) } : {}),
    },
    switch: { name: `sw ${name}`, ports: ["set", [portId(index)]], options: ["map", [["k", name]]] },
  }));
}

/** Inserts rows with every kind of value: unusual strings, long integers, strong and weak references. */
export async function fillLab(remote: string): Promise<void> {
  const operations = rowsOf((index) => ["named-uuid", `p${index}`]).flatMap((rows, index) => [
    { op: "insert", table: "Port", "uuid-name": `p${index}`, row: rows.port },
    { op: "insert", table: "Switch", row: { ...rows.switch, session: "lost" } },
  ]);
  const answers = await ovsdbTransact(remote, "Lab", [
    ...operations,
    { op: "insert", table: "Bare", row: { seen: 1 } },
    { op: "insert", table: "Bare", row: {} },
  ]);
  for (const answer of answers) if ("error" in answer) throw new Error(JSON.stringify(answer));
  const row = { size: 2n ** 63n - 1n };
  await ovsdbTransact(remote, "Lab", [{ op: "update", table: "Port", where: [["name", "==", "plain"]], row }]);
}

/** Writes a standalone file with the rows of {@link fillLab}. It needs no server. */
export async function writeLab(path: string): Promise<void> {
  const uuid = (kind: string, index: number): string =>
    `${kind}000000-0000-4000-8000-${String(index).padStart(12, "0")}`;
  const rows = rowsOf((index) => ["uuid", uuid("a0", index)]);
  const long = { size: 9223372036854775807n };
  await createStandalone({
    path,
    schema: parseSchema(LAB_SCHEMA as unknown as Json),
    rows: [
      ...rows.map(({ port }, index) => ({
        table: "Port",
        uuid: uuid("a0", index),
        columns: { ...port, ...(index === 0 ? long : {}) },
      })),
      ...rows.map((row, index) => ({ table: "Switch", uuid: uuid("b0", index), columns: { ...row.switch } })),
      ...[0, 1].map((index) => ({ table: "Bare", uuid: uuid("c0", index), columns: {} })),
    ],
  });
}

export type Rows = Map<string, Map<string, Record<string, unknown>>>;

/** Returns every row of a server, without the columns that a database file never holds. */
export async function persistentRows(remote: string, database = "Lab"): Promise<Rows> {
  const tables = await dumpRows(remote, database);
  for (const rows of tables.values())
    for (const row of rows.values()) {
      delete row["_version"];
      if (database !== "Lab") continue;
      delete row["session"];
      delete row["seen"];
    }
  return tables;
}

/** Returns the rows that a real ovsdb-server reads from a file, which may be compressed. */
export async function rowsOfFile(path: string, database = "Lab"): Promise<Rows> {
  const folder = temporaryFolder();
  const copy = join(folder, "copy.db");
  if (path.endsWith(".gz")) writeFileSync(copy, gunzipSync(readFileSync(path)));
  else copyFileSync(path, copy);
  await using server = await startStandalone({ databaseFiles: [copy], listen: "unix", dir: folder });
  return await persistentRows(server.unix, database);
}

/** Returns all names in a folder, including hidden ones. */
export function namesIn(folder: string): string[] {
  return readdirSync(folder).sort();
}
