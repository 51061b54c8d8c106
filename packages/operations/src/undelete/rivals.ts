/** Finds the present rows that have taken a name or an address of a deleted one. Its return could cost them their traffic. */
import type { AnyRow, DatabaseSchema } from "@ovnha/ovsdb/core";
import { elementsOf, type LostRows, nameOf, type TableRow } from "./lost-rows.ts";

/** Some columns of the present rows, by table and uuid. */
export type LiveRows = {
  readonly schema: DatabaseSchema;
  readonly tables: ReadonlyMap<string, ReadonlyMap<string, AnyRow>>;
};

export type Rival = { readonly lost: TableRow; readonly rival: TableRow; readonly what: string };

const SWITCH_PORT = "Logical_Switch_Port";
/** ovn-northd binds both kinds of ports in one table, by their names. */
const PORTS = [SWITCH_PORT, "Logical_Router_Port"];
const ADDRESS_COLUMNS: Readonly<Record<string, readonly string[]>> = {
  [SWITCH_PORT]: ["addresses", "dynamic_addresses"],
  Logical_Router_Port: ["mac", "networks"],
  NAT: ["external_ip"],
  Load_Balancer: ["vips"],
};
const MAC = /^[0-9a-f]{1,2}(:[0-9a-f]{1,2}){5}$/;

/** Returns the tables and columns that must be read to find the rivals of a row of this table. */
export function rivalColumns(schema: DatabaseSchema, table: string): (readonly [string, readonly string[]])[] {
  const indexed = schema.tables.get(table)?.indexes.flat() ?? [];
  return [
    [table, ["name", ...indexed, ...(ADDRESS_COLUMNS[table] ?? [])]],
    ...(PORTS.includes(table) ? PORTS.map((port) => [port, ["name"]] as const) : []),
    ...(table === SWITCH_PORT ? [["Logical_Switch", ["ports"]] as const] : []),
  ];
}

/** A name need not be unique for the server, but ovn-nbctl and the clients find a switch or a router by it. */
export function nameRivals({ first }: LostRows, returning: readonly TableRow[], live: LiveRows): Rival[] {
  return rivalsBy(returning, live, ({ table, row }) => {
    const indexes = live.schema.tables.get(table)?.indexes ?? [];
    const keys = indexes.map((columns) => `${table} ${JSON.stringify(columns.map((name) => `${row[name]}`))}`);
    const name = nameOf(row);
    const group = PORTS.includes(table) ? "port" : table === first.table ? table : undefined;
    return name === undefined || group === undefined ? keys : [...keys, `${group} ${name}`];
  });
}

/** Rows that had the same address at that time are no rivals. Nor are IP addresses of ports on other switches. */
export function addressRivals(
  { content, incoming }: LostRows,
  returning: readonly TableRow[],
  live: LiveRows,
): Rival[] {
  const addressesOf = ({ table, row }: TableRow): string[] =>
    (ADDRESS_COLUMNS[table] ?? [])
      .flatMap((column) => elementsOf(row[column]).flatMap(([text]) => String(text).toLowerCase().split(" ")))
      .filter((word) => /[.:]/.test(word))
      .map((word) => `${table} ${word.replace(/\/\d+$/, "")}`);
  const switches = incoming.flatMap(({ from }) => live.tables.get("Logical_Switch")?.get(from.row._uuid) ?? []);
  const neighbours = new Set(switches.flatMap((row) => elementsOf(row["ports"]).map(([uuid]) => uuid)));
  return rivalsBy(returning, live, addressesOf).filter(({ rival: { table, row }, what }) => {
    const earlier = content.tables.get(table)?.get(row._uuid);
    if (earlier !== undefined && addressesOf({ table, row: earlier }).includes(`${table} ${what}`)) return false;
    return table !== SWITCH_PORT || MAC.test(what) || neighbours.has(row._uuid);
  });
}

/** `keysOf` returns texts that begin with a word for their kind. */
function rivalsBy(returning: readonly TableRow[], live: LiveRows, keysOf: (row: TableRow) => string[]): Rival[] {
  const wanted = new Map(returning.flatMap((lost) => keysOf(lost).map((key) => [key, lost] as const)));
  const rivals: Rival[] = [];
  for (const [table, rows] of live.tables)
    for (const row of rows.values())
      for (const key of keysOf({ table, row })) {
        const lost = wanted.get(key);
        if (lost !== undefined) rivals.push({ lost, rival: { table, row }, what: key.slice(key.indexOf(" ") + 1) });
      }
  return rivals;
}
