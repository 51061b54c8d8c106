/** Compares a running database with a backup by the names of their rows. */
import type { DatabaseSchema } from "@ovnha/client/core";
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { nameColumnOf, RowNames, rowsIn } from "../../identify/edge/named-rows.ts";
import type { Servers } from "./ask.ts";
import { readLiveRows } from "./live-rows.ts";

/** Returns whether a running database has all `RowNames` of a file. Undefined if the file has none, or a side cannot be read. */
export async function hasNamedRowsOf(
  file: string,
  servers: Servers,
  { database, clusterId }: { readonly database: string; readonly clusterId: string | undefined },
  signal: AbortSignal | undefined,
): Promise<boolean | undefined> {
  const key = database === DATABASE_NAMES.sb ? "sb" : "nb";
  try {
    const saved = await rowsIn(file, signal, key);
    if (saved === undefined || saved.size === 0) return undefined;
    const live = new RowNames(key);
    const { row } = await readLiveRows(servers, database, {
      columns: (schema) => nameColumns(key, schema),
      onRow: (table, _uuid, columns) => live.add(table, columns),
      signal,
    });
    return row.cid === clusterId ? live.toSet()?.isSupersetOf(saved) : undefined;
  } catch {
    signal?.throwIfAborted();
    return undefined;
  }
}

function nameColumns(key: DatabaseKey, { tables }: DatabaseSchema): Map<string, string[]> {
  return new Map(
    [...tables].flatMap(([table, { columns }]): [string, string[]][] => {
      const column = nameColumnOf(key, table);
      if (column === undefined) return [];
      if (columns.has(column)) return [[table, [column]]];
      // The rows are only counted, so any column will do.
      return key === "nb" ? [[table, [...columns.keys()].slice(0, 1)]] : [];
    }),
  );
}
