/** Reads the names of a database's rows. A name survives when a row is created again with a new UUID. */
import { isKeyRow } from "@ovnha/client/internal/core";
import { type DatabaseKey, isClientTable } from "@ovnha/cluster/internal/core";
import { countDataRows } from "@ovnha/dbfile/internal";

/** A database with more named rows than this is not compared. */
const NAMES_MAX = 1_000_000;

/** Returns the named rows of a database file, such as `Logical_Switch sw0`. Undefined if there are too many. */
export async function namesIn(
  file: string,
  signal: AbortSignal | undefined,
  key: DatabaseKey = "nb",
): Promise<Set<string> | undefined> {
  const names = new Set<string>();
  const decoder = new TextDecoder();
  const onRow = (table: string, _uuid: string, row: Uint8Array): void => {
    const column = nameColumnOf(key, table);
    if (names.size > NAMES_MAX || column === undefined) return;
    const name = rowName(table, (JSON.parse(decoder.decode(row)) as Record<string, unknown>)[column]);
    if (name !== undefined) names.add(name);
  };
  await countDataRows(file, { signal, includeUncommitted: true, untilBad: true, onRow });
  return names.size > NAMES_MAX ? undefined : names;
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
