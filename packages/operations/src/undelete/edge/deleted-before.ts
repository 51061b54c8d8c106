/** Reads the rows that a log deleted shortly before another deletion. Scripts delete related rows one transaction at a time. */
import type { DatabaseContent, DbFile, FoundRow, TableRows } from "@ovnha/dbfile";
import { NAME_COLUMNS, REFERRING_TABLES } from "@ovnha/ovn/internal";
import type { Json, JsonObject } from "@ovnha/client/core";
import { stateAt, transactionsOf } from "../../survey/edge/member-logs.ts";
import type { TableRow } from "../lost-rows.ts";

/** Earlier writes count as unrelated work. In ms. */
export const STEPS_MS = 60_000;
/** A larger part of a transaction is a snapshot or an import. */
export const BYTES_MAX: number = 16 << 20;
const ROWS_MAX = 100_000;

type Deletion = NonNullable<FoundRow["deleted"]>;
type Change = { readonly index: number; readonly table: string; readonly uuid: string; readonly change: Json };

/** Returns the last state of the rows that define or use names, and that were deleted in the minute before `deletion`. */
export async function readDeletedBefore(
  file: DbFile,
  content: DatabaseContent,
  deletion: Deletion,
  signal: AbortSignal | undefined,
): Promise<TableRow[]> {
  const uuids = new Set<string>();
  let firstIndex: number | undefined;
  for await (const { index, table, uuid, change } of changesBefore(file, deletion, signal)) {
    if (change !== null || content.tables.get(table)?.has(uuid) || uuids.size >= ROWS_MAX) continue;
    uuids.add(uuid);
    firstIndex ??= index;
  }
  if (firstIndex === undefined) return [];
  const start = await stateAt(file, { index: firstIndex - 1, dateMs: undefined, signal });
  // One replay and the later changes of these rows cost less than a replay for each deletion.
  const changed = new Map<string, JsonObject>();
  const deleted = new Map<string, TableRow>();
  for await (const { index, table, uuid, change } of changesBefore(file, deletion, signal)) {
    const rows = start?.content.tables.get(table);
    if (rows === undefined || index < firstIndex || !uuids.has(uuid)) continue;
    const old = changed.get(uuid) ?? rows.json(uuid) ?? {};
    changed.set(uuid, change === null ? {} : withChange(rows, uuid, old, change as JsonObject));
    if (change === null) deleted.set(uuid, { table, row: rows.decode(uuid, old) });
  }
  return [...deleted.values()];
}

async function* changesBefore(
  file: DbFile,
  deletion: Deletion,
  signal: AbortSignal | undefined,
): AsyncGenerator<Change> {
  const sinceMs = (deletion.dateMs ?? 0) - STEPS_MS;
  for await (const { index, dateMs = 0, isDiff, tables } of transactionsOf(file, signal)) {
    if (index >= deletion.index || dateMs < sinceMs || !isDiff) continue;
    for (const { name: table, span } of tables) {
      if (span.end - span.start > BYTES_MAX || !(table in NAME_COLUMNS || REFERRING_TABLES.includes(table))) continue;
      for (const [uuid, change = null] of Object.entries(file.json(span) as JsonObject))
        yield { index, table, uuid, change };
    }
  }
}

/** Applies a difference to a row. Columns that a later schema conversion added are left out. */
function withChange(rows: TableRows, uuid: string, old: JsonObject, change: JsonObject): JsonObject {
  const known = Object.fromEntries(Object.entries(change).filter(([column]) => rows.schema.columns.has(column)));
  if (Object.keys(old).length === 0) return known;
  const work = rows.newValues(uuid, old, known, true);
  let step = work.next();
  while (step.done !== true) step = work.next();
  return { ...old, ...step.value };
}
