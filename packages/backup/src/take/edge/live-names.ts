/** Compares a running database with a backup by the names of their rows. */
import type { DatabaseSchema, JsonObject } from "@ovnha/client/core";
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { nameColumnOf, namesIn, rowName } from "../../identify/edge/named-rows.ts";
import type { Servers } from "./ask.ts";
import { readLiveRows } from "./live-rows.ts";

/** Returns whether a running database has every named row of a file. Undefined if the file has none, or a side cannot be read. */
export async function hasNamedRowsOf(
  file: string,
  servers: Servers,
  { database, clusterId }: { readonly database: string; readonly clusterId: string | undefined },
  signal: AbortSignal | undefined,
): Promise<boolean | undefined> {
  const key = database === DATABASE_NAMES.sb ? "sb" : "nb";
  try {
    const missing = await namesIn(file, signal, key);
    if (missing === undefined || missing.size === 0) return undefined;
    const onRow = (table: string, _uuid: string, row: JsonObject): void => {
      missing.delete(rowName(table, row[nameColumnOf(key, table) ?? ""]) ?? "");
    };
    const { row } = await readLiveRows(servers, database, {
      columns: (schema) => nameColumns(key, schema),
      onRow,
      signal,
    });
    return row.cid === clusterId ? missing.size === 0 : undefined;
  } catch {
    signal?.throwIfAborted();
    return undefined;
  }
}

function nameColumns(key: DatabaseKey, { tables }: DatabaseSchema): Map<string, string[]> {
  return new Map(
    [...tables].flatMap(([table, { columns }]): [string, string[]][] => {
      const column = nameColumnOf(key, table);
      return column !== undefined && columns.has(column) ? [[table, [column]]] : [];
    }),
  );
}
