/** Judges a fall in the row counts of a database. It is one of the rules of `checkContinuity`. */
import { withoutKeyRows } from "@ovnha/client/internal/core";
import { clientRows, DATABASE_NAMES, isLearnedTable } from "@ovnha/cluster/internal/core";
import { rowCount } from "../counts.ts";
import { type Manifest, totalRows } from "../store/manifest.ts";

export type CountedRows = Pick<Manifest, "rows" | "keyRows">;

/** `table` is undefined for the whole database. */
export type RowDrop = { readonly table?: string; readonly before: number; readonly now: number };

/** `emptied` is an outage. `shrunk` may be intended, and only keeps a backup from being verified. */
export type RowLoss = { readonly kind: "emptied" | "shrunk"; readonly drops: readonly RowDrop[] };

/** Changes of smaller tables mean nothing, unless the whole database is empty. */
const ROWS_MIN = 10;
/** So many rows do not disappear between two backups in ordinary use, however they were deleted. */
const ORDINARY_DELETIONS_MAX = 1_000;
/** Deleting one of these rows also deletes its ports and rules. */
const NETWORK_TABLES = ["Logical_Switch", "Logical_Router"];
/** The size of Southbound's other tables depends on the traffic, or on the version of ovn-northd. */
const SOUTHBOUND_TABLES = ["SB_Global", "Chassis", "Datapath_Binding", "Port_Binding"];

/**
 * Returns the loss between two counts, if it is large. `logEntries` is the number of Raft log entries between them, if it is known.
 *
 * For example, a backup has 200 switches. If 20 are left, the database was emptied. If 80 are left after five log entries, a script
 * has deleted the others. If that took 120 entries, tenants may have deleted them one by one, which is no loss.
 */
export function findRowLoss(
  database: string,
  earlier: CountedRows,
  later: CountedRows,
  logEntries: number | undefined,
): RowLoss | undefined {
  const loss = compareCounts(database, earlier, later, logEntries);
  const [before, now] = [clientRowsIn(earlier), clientRowsIn(later)];
  if (loss === undefined || database !== DATABASE_NAMES.nb || before === 0) return loss;
  // The question of a recovery counts only the rows of clients, and can appear beside this loss.
  return { ...loss, drops: loss.drops.map((drop) => (drop.table === undefined ? { before, now } : drop)) };
}

function compareCounts(
  database: string,
  earlier: CountedRows,
  later: CountedRows,
  logEntries: number | undefined,
): RowLoss | undefined {
  const [had, has] = [withoutKeyRows(earlier), withoutKeyRows(later)];
  const all = { before: totalRows({ rows: had }), now: totalRows({ rows: has }) };
  const hasLostAll = all.before > 0 && all.now === 0;
  if (hasLostAll || (hasClientRows(database, earlier) && !hasClientRows(database, later)))
    return { kind: "emptied", drops: [all] };
  // A schema conversion can remove a table.
  const tables = Object.keys(had)
    .filter((table) => table in later.rows && isCompared(database, table))
    .map((table) => ({ table, before: had[table] ?? 0, now: has[table] ?? 0 }));

  // ovn-northd and the chassis fill Southbound again, and follow Northbound in batches of any size.
  if (database === DATABASE_NAMES.sb) {
    const drops = tables.filter(isAlmostAll);
    return drops.length === 0 ? undefined : { kind: "shrunk", drops };
  }

  const total = sumOf(tables);
  const drops = [total, ...tables].filter(isMostOf);
  if (drops.length === 0) return undefined;
  if (isAlmostAll(total)) return { kind: "emptied", drops };
  if (logEntries === undefined) return { kind: "shrunk", drops };

  const networks = sumOf(tables.filter(({ table }) => NETWORK_TABLES.includes(table)));
  const lostRows = Math.max(...drops.map(({ before, now }) => before - now));
  const deletions = networks.now < networks.before ? networks.before - networks.now : lostRows;
  if (logEntries < deletions) return { kind: isMostOf(total) ? "emptied" : "shrunk", drops };
  return lostRows > ORDINARY_DELETIONS_MAX ? { kind: "shrunk", drops } : undefined;
}

/** Returns false for a Northbound that has only the rows which start scripts and ovn-northd create. */
export function hasClientRows(database: string, counted: CountedRows): boolean {
  return database !== DATABASE_NAMES.nb || clientRowsIn(counted) > 0;
}

/** Returns how many rows clients have stored in a Northbound. */
export function clientRowsIn(counted: CountedRows): number {
  return clientRows("nb", withoutKeyRows(counted));
}

/** Returns whether the size of a table can show a loss. */
export function isCompared(database: string, table: string): boolean {
  return database === DATABASE_NAMES.sb ? SOUTHBOUND_TABLES.includes(table) : !isLearnedTable(table);
}

/** Returns the rest of a sentence that begins with the database or the table. `source` names the earlier count. */
export function describeDrop({ before, now }: RowDrop, source: string): string {
  return `has ${rowCount(now)}, down from ${before} in ${source}`;
}

function sumOf(drops: readonly RowDrop[]): RowDrop {
  return {
    before: drops.reduce((sum, { before }) => sum + before, 0),
    now: drops.reduce((sum, { now }) => sum + now, 0),
  };
}

function isMostOf({ before, now }: RowDrop): boolean {
  return before >= ROWS_MIN && now * 2 < before;
}

function isAlmostAll({ before, now }: RowDrop): boolean {
  return before >= ROWS_MIN && now * 10 <= before;
}
