/** Reads the names of a Northbound database's rows. A name survives when a row is created again with a new UUID. */
import { isClientTable } from "@ovnha/cluster/internal/core";
import { countDataRows } from "@ovnha/dbfile/internal";

/** A database with more named rows than this is not compared. */
const NAMES_MAX = 1_000_000;

/** Returns the named rows of a database file, such as `Logical_Switch sw0`. Undefined if there are too many. */
export async function namesIn(file: string, signal: AbortSignal | undefined): Promise<Set<string> | undefined> {
  const names = new Set<string>();
  const decoder = new TextDecoder();
  const onRow = (table: string, _uuid: string, row: Uint8Array): void => {
    if (names.size > NAMES_MAX || !isClientTable("nb", table)) return;
    const { name } = JSON.parse(decoder.decode(row)) as { readonly name?: unknown };
    if (typeof name === "string" && name !== "") names.add(`${table} ${name}`);
  };
  await countDataRows(file, { signal, includeUncommitted: true, untilBad: true, onRow });
  return names.size > NAMES_MAX ? undefined : names;
}
