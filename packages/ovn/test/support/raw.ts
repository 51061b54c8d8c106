/** The Northbound database as JSON-RPC gives it. This shares no code with the client or the reconciler. */
import { dumpRows, type RawJson, rawCall } from "@ovnha/testkit";

export type RawRow = { readonly table: string; readonly uuid: string; readonly columns: Record<string, RawJson> };
export type RawRows = ReadonlyMap<string, RawRow>;

const DATABASE = "OVN_Northbound";
const OF_SERVERS = ["_version", "up", "tag", "dynamic_addresses"];

/** Returns the rows by uuid, without NB_Global, the row of the write keys, and the columns that the servers write. */
export async function readRows(remote: string): Promise<RawRows> {
  const rows = new Map<string, RawRow>();
  for (const [table, list] of await dumpRows(remote, DATABASE)) {
    for (const [uuid, row] of table === "NB_Global" ? [] : list) {
      if (row["name"] === "ovnha_write_keys") continue;
      const columns = Object.fromEntries(Object.entries(row).filter(([name]) => !OF_SERVERS.includes(name)));
      rows.set(uuid, { table, uuid, columns });
    }
  }
  return rows;
}

/** Deletes all rows but those of NB_Global and the write keys. */
export async function clearRows(remote: string): Promise<void> {
  const tables = new Set([...(await readRows(remote)).values()].map(({ table }) => table));
  const where = (table: string) => (table === "Address_Set" ? [["name", "!=", "ovnha_write_keys"]] : []);
  const operations = [...tables].map((table) => ({ op: "delete", table, where: where(table) }));
  await rawCall(remote, "transact", [DATABASE, ...operations]);
}

export function mapOf(row: RawRow | undefined, column: string): Map<string, string> {
  return new Map((row?.columns[column] as ["map", [string, string][]] | undefined)?.[1]);
}

export function ownerOf(row: RawRow | undefined): string | undefined {
  return mapOf(row, "external_ids").get("ovnha:owner");
}

export function uuidsOf(row: RawRow | undefined, column: string): string[] {
  return JSON.stringify(row?.columns[column] ?? "").match(/[0-9a-f-]{36}/g) ?? [];
}

export function rowsIn(rows: RawRows, table: string): RawRow[] {
  return [...rows.values()].filter((row) => row.table === table);
}

/** Returns a row as text, without the keys of `external_ids` that begin with `prefix`. */
export function textOf(row: RawRow | undefined, prefix: string): string {
  const external_ids = [...mapOf(row, "external_ids")].filter(([key]) => !key.startsWith(prefix));
  return JSON.stringify({ ...row?.columns, external_ids }, (_key, value) =>
    typeof value === "object" && !Array.isArray(value) ? Object.fromEntries(Object.entries(value).sort()) : value,
  );
}

/** Returns all rows as text, without the marks of ownership. */
export function withoutMarks(rows: RawRows): string[] {
  return [...rows.values()].map((row) => textOf(row, "ovnha:")).sort();
}

export function named(rows: RawRows, name: string): RawRow | undefined {
  return [...rows.values()].find(({ columns }) => columns["name"] === name);
}

/** Returns the keys of a map, or the texts or uuids of a set. */
export function elementsIn(row: RawRow | undefined, column: string): string[] {
  const value = row?.columns[column] ?? ["set", []];
  const [tag, list] = Array.isArray(value) ? (value as [string, RawJson[]]) : [];
  if (tag === "map") return [...mapOf(row, column).keys()];
  return (tag === "set" ? (list ?? []) : [value]).map((atom) => String(Array.isArray(atom) ? atom[1] : atom));
}
