/** Finds the present rows that have taken a name or an address of a deleted one. Its return could cost them their traffic. */
import { canonicalAddress, uniqueNames } from "@ovnha/ovn/internal";
import type { AnyRow, DatabaseSchema } from "@ovnha/client/core";
import { elementsOf, type LostRows, nameOf, type TableRow } from "./lost-rows.ts";

/** Some columns of the present rows, by table and uuid. */
export type LiveRows = {
  readonly schema: DatabaseSchema;
  readonly tables: ReadonlyMap<string, ReadonlyMap<string, AnyRow>>;
};

export type TableColumns = readonly [table: string, columns: readonly string[]];

export type KeyConflict = { readonly lost: TableRow; readonly conflicting: TableRow; readonly what: string };

const [SWITCH, SWITCH_PORT, ROUTER_PORT] = ["Logical_Switch", "Logical_Switch_Port", "Logical_Router_Port"];
export const PORTS: readonly string[] = [SWITCH_PORT, ROUTER_PORT];
/** Neutron takes the addresses of gateways, floating addresses and those of guests from one pool. */
const ADDRESS_COLUMNS: Readonly<Record<string, readonly string[]>> = {
  [SWITCH_PORT]: ["addresses", "dynamic_addresses"],
  [ROUTER_PORT]: ["mac", "networks"],
  NAT: ["external_ip", "external_mac"],
  Load_Balancer: ["vips"],
};
const MAC = /^[0-9a-f]{1,2}(:[0-9a-f]{1,2}){5}$/;
const WITH_PORT = /^(?:([\d.]+)|\[(.+)\]):\d+$/;

/** Returns the tables and columns that must be read to find the key conflicts of a row of this table. */
export function keyConflictColumns(schema: DatabaseSchema, table: string): TableColumns[] {
  const own = [table, ["name", ...(schema.tables.get(table)?.indexes.flat() ?? [])]] as const;
  if (!(table in ADDRESS_COLUMNS)) return [own];
  const holders = Object.entries(ADDRESS_COLUMNS).map(([other, columns]) => [other, ["name", ...columns]] as const);
  return [own, ...holders, [SWITCH, ["ports"]], [SWITCH_PORT, ["options"]]];
}

/** Returns the tables of the requested rows. Among many rows, rules are left out, because they often share a name. */
export function tablesFoundByName({ content, requested, isBulk }: LostRows): Set<string> {
  const tables = new Set(requested.map(({ table }) => table));
  return isBulk ? new Set([...tables].filter((table) => content.tables.get(table)?.schema.isRoot)) : tables;
}

/** A name need not be unique for the server, but ovn-nbctl and the clients find a switch or a router by it. */
export function nameConflicts(lost: LostRows, returning: readonly TableRow[], live: LiveRows): KeyConflict[] {
  const named = tablesFoundByName(lost);
  const keysOf = ({ table, row }: TableRow): string[] => {
    const indexes = live.schema.tables.get(table)?.indexes ?? [];
    // The name has a key of its own, which must not be counted twice.
    const others = indexes.filter((columns) => `${columns}` !== "name");
    const keys = others.map((columns) => `${table} ${JSON.stringify(columns.map((name) => `${row[name]}`))}`);
    const name = nameOf(row);
    const isUnique = name !== undefined && (named.has(table) || others.length < indexes.length);
    // ovn-northd merges both kinds of ports into one table, and address sets with those of port groups.
    const shared = uniqueNames(table, row).map((mention) => `name ${mention}`);
    return [...keys, ...shared, ...(isUnique ? [`${table} ${name}`] : [])];
  };
  const holders = holdersOf(live, keysOf);
  const keyConflicts = returning.flatMap((own) =>
    keysOf(own).flatMap((what) => (holders.get(what) ?? []).map((conflicting) => ({ lost: own, conflicting, what }))),
  );
  return [...new Map(keyConflicts.map((one) => [`${one.lost.row._uuid} ${one.conflicting.row._uuid}`, one])).values()];
}

/**
 * Returns one conflict per table for each address of a returning row, because thousands of NAT rules may share one. Rows that had the
 * same address at that time do not conflict. Nor do ports on two switches, unless it is a MAC address.
 */
export function addressConflicts(
  lost: LostRows,
  returning: readonly TableRow[],
  live: LiveRows,
  isWanted: (pair: Omit<KeyConflict, "what">) => boolean = () => true,
): KeyConflict[] {
  const switchOf = switchesOf(lost, returning, live);
  const routers = routersOfNat(lost, live);
  const wanted = new Set(returning.flatMap(addressesOf));
  const holders = holdersOf(live, (one) => {
    const addresses = addressesOf(one).filter((address) => wanted.has(address));
    const earlier = addresses.length === 0 ? undefined : lost.content.tables.get(one.table)?.get(one.row._uuid);
    const former = earlier === undefined ? [] : addressesOf({ table: one.table, row: earlier });
    return addresses.filter((address) => !former.includes(address)).map((address) => `${one.table} ${address}`);
  });
  const competes = (own: TableRow, conflicting: TableRow, what: string): boolean => {
    const { table, row } = conflicting;
    // Load balancers can share an address, each with its own port.
    if (table === "Load_Balancer" && own.table === table)
      return [own, conflicting].every((one) => wordsOf(one).includes(what));
    // The SNAT rules of one router share its address, as those of ovn-kubernetes's pods do.
    const isOnOneRouter = routers.has(row._uuid) && routers.get(row._uuid) === routers.get(own.row._uuid);
    if (isOnOneRouter && [own.row, row].every(({ type }) => type === "snat")) return false;
    const isOnOneSwitch = switchOf(own) !== undefined && switchOf(own) === switchOf(conflicting);
    return MAC.test(what) || !PORTS.includes(table) || !PORTS.includes(own.table) || isOnOneSwitch;
  };
  return returning.flatMap((own) =>
    addressesOf(own).flatMap((what) =>
      Object.keys(ADDRESS_COLUMNS).flatMap((table) => {
        const isConflicting = (conflicting: TableRow): boolean =>
          competes(own, conflicting, what) && isWanted({ lost: own, conflicting });
        const conflicting = holders.get(`${table} ${what}`)?.find(isConflicting);
        return conflicting === undefined ? [] : { lost: own, conflicting, what };
      }),
    ),
  );
}

/** Returns whether ovn-northd has assigned this address to the port. */
export function isDynamic({ row }: TableRow, address: string): boolean {
  return String(row["dynamic_addresses"] ?? "")
    .split(" ")
    .some((word) => canonicalAddress(word) === address);
}

function wordsOf({ table, row }: TableRow): string[] {
  return (ADDRESS_COLUMNS[table] ?? [])
    .flatMap((column) => elementsOf(row[column]).flatMap(([text]) => String(text).toLowerCase().split(/\s+/)))
    .filter((word) => /[.:]/.test(word))
    .map((word) => canonicalAddress(word) ?? word);
}

function addressesOf(one: TableRow): string[] {
  const words = wordsOf(one).flatMap((word) => [word, word.replace(WITH_PORT, "$1$2")]);
  return [...new Set(words)];
}

/** Returns the existing router of each NAT rule, by their UUIDs. */
function routersOfNat({ incoming }: LostRows, live: LiveRows): Map<unknown, string> {
  const routers = new Map<unknown, string>();
  for (const { from, table, uuid } of incoming) if (table === "NAT") routers.set(uuid, from.row._uuid);
  for (const row of live.tables.get("Logical_Router")?.values() ?? [])
    for (const [uuid] of elementsOf(row["nat"])) routers.set(uuid, row._uuid);
  return routers;
}

/** Returns a function for the switch that a port will be on. A router's port is on that of its peer. */
function switchesOf(
  { incoming }: LostRows,
  returning: readonly TableRow[],
  live: LiveRows,
): (port: TableRow) => string | undefined {
  const rowsOf = (table: string): AnyRow[] => [
    ...(live.tables.get(table)?.values() ?? []),
    ...returning.flatMap((one) => (one.table === table ? one.row : [])),
  ];
  const byUuid = new Map<unknown, string>();
  for (const { from, uuid } of incoming) if (from.table === SWITCH) byUuid.set(uuid, from.row._uuid);
  for (const row of rowsOf(SWITCH)) for (const [uuid] of elementsOf(row["ports"])) byUuid.set(uuid, row._uuid);
  const byPeer = new Map<unknown, string | undefined>();
  for (const row of rowsOf(SWITCH_PORT))
    for (const [key, peer] of elementsOf(row["options"]))
      if (key === "router-port") byPeer.set(peer, byUuid.get(row._uuid));
  return ({ table, row }) => (table === ROUTER_PORT ? byPeer.get(row["name"]) : byUuid.get(row._uuid));
}

/** Returns the present rows by each of their keys. */
function holdersOf(live: LiveRows, keysOf: (row: TableRow) => string[]): Map<string, TableRow[]> {
  const holders = new Map<string, TableRow[]>();
  for (const [table, rows] of live.tables)
    for (const row of rows.values())
      for (const key of keysOf({ table, row })) holders.getOrInsertComputed(key, () => []).push({ table, row });
  return holders;
}
