/** Continues a restore of which some rows are back already. */
import type { Deletions } from "./deletions.ts";
import { isChild, type LostRows, referencesOf, type TableRow } from "./lost-rows.ts";
import type { LiveRows } from "./key-conflicts.ts";

/** Treats the deleted rows that exist again like surviving rows, which get their deleted children and members back. */
export function remainingRows(lost: LostRows, deletions: Deletions, live: LiveRows): LostRows {
  const { content, rows } = lost;
  const exists = (table: string, uuid: string): boolean => live.tables.get(table)?.has(uuid) === true;
  const references = [...rows.values()]
    .filter(({ table, row }) => exists(table, row._uuid))
    .flatMap((one) => referencesOf(content, one))
    .filter(({ table, uuid }) => rows.has(uuid) && deletions.rows.has(uuid) && !exists(table, uuid));
  const children = references.filter((one) => isChild(content, one)).map(({ uuid }) => rows.get(uuid) as TableRow);
  return {
    ...lost,
    requested: [...new Set([...lost.requested, ...children])],
    incoming: [...lost.incoming, ...references],
  };
}
