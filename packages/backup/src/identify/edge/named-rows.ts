/** Reads the names of a database's rows. A name survives when a row is created again with a new UUID. */
import { isKeyRow } from "@ovnha/client/internal/core";
import { type DatabaseKey, isClientTable } from "@ovnha/cluster/internal/core";
import { countDataRows } from "@ovnha/dbfile/internal";

/** A database with more rows than this is not compared. */
const NAMES_MAX = 1_000_000;

/** Returns the named rows of a database file, such as `Logical_Switch sw0`. Undefined if there are too many. */
export async function namesIn(
  file: string,
  signal: AbortSignal | undefined,
  key: DatabaseKey = "nb",
): Promise<Set<string> | undefined> {
  return (await readRows(file, signal, key))?.names;
}

/**
 * Returns the rows that clients have stored in a Northbound file. Those without a name are numbered, as in `ACL #3`, so two files
 * differ in them only if their counts do. For example, a controller's refill has every switch, but lacks the handmade ACLs.
 */
export async function rowsIn(file: string, signal: AbortSignal | undefined): Promise<Set<string> | undefined> {
  const { names, unnamed = [] } = (await readRows(file, signal, "nb")) ?? {};
  for (const [table, count] of unnamed)
    for (let number = 1; number <= count; number++) names?.add(`${table} #${number}`);
  return names;
}

type Rows = { readonly names: Set<string>; readonly unnamed: Map<string, number> };

async function readRows(file: string, signal: AbortSignal | undefined, key: DatabaseKey): Promise<Rows | undefined> {
  const names = new Set<string>();
  const unnamed = new Map<string, number>();
  let count = 0;
  const decoder = new TextDecoder();
  const onRow = (table: string, _uuid: string, row: Uint8Array): void => {
    const column = nameColumnOf(key, table);
    if (column === undefined || ++count > NAMES_MAX) return;
    const value = (JSON.parse(decoder.decode(row)) as Record<string, unknown>)[column];
    const name = rowName(table, value);
    if (name !== undefined) names.add(name);
    else if (!value) unnamed.set(table, (unnamed.get(table) ?? 0) + 1);
  };
  await countDataRows(file, { signal, includeUncommitted: true, untilBad: true, onRow });
  return count > NAMES_MAX ? undefined : { names, unnamed };
}

/** The chassis register again in any Southbound, so only its ports show whether it has the site's network. */
export function nameColumnOf(key: DatabaseKey, table: string): string | undefined {
  if (key === "sb" && table === "Port_Binding") return "logical_port";
  return isClientTable(key, table) ? "name" : undefined;
}

/** Returns a row's entry in a set of names. The row with the clients' write keys is not the site's data. */
export function rowName(table: string, name: unknown): string | undefined {
  if (typeof name !== "string" || name === "" || isKeyRow(table, JSON.stringify({ name }))) return undefined;
  return `${table} ${name}`;
}
