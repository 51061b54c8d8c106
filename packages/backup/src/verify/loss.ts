/**
 * Compares a backup with the one before it. A backup without damage can still be worthless, if it was taken from an empty
 * database after all disks were wiped, or from a file that lost most of its records.
 */
import { isLearnedTable } from "@ovnha/cluster/core";
import { rowCount } from "../counts.ts";
import type { Manifest } from "../store/manifest.ts";

/** Changes of smaller tables mean nothing, unless the whole database is empty. */
const ROWS_MIN = 10;
/** If less than this part of the rows is left, the loss is large. */
const KEPT_MIN = 0.5;

type Described = Pick<Manifest, "database" | "createdAt" | "cluster" | "rows"> & {
  readonly file: Pick<Manifest["file"], "name">;
};

/**
 * Returns the backup to compare with: the newest verified one that was taken earlier, of the same cluster if there is one.
 * The log index decides if no clock does.
 */
export function previousOf<T extends Described>(backup: Described, verified: readonly T[]): T | undefined {
  const others = verified.filter(
    ({ database, file }) => database === backup.database && file.name !== backup.file.name,
  );
  const same = others.filter(({ cluster }) => cluster?.cid === backup.cluster?.cid);
  const newest = (list: readonly T[]): T | undefined =>
    list
      .filter(({ createdAt }) => Date.parse(createdAt) <= Date.parse(backup.createdAt))
      .sort((a, b) => Date.parse(b.createdAt) - Date.parse(a.createdAt))[0];
  const lastIndex = backup.cluster?.indexMax ?? backup.cluster?.index ?? 0;
  const indexOf = ({ cluster }: T): number => cluster?.index ?? 0;
  const byIndex = same
    .filter((other) => backup.cluster !== undefined && indexOf(other) <= lastIndex)
    .sort((a, b) => indexOf(b) - indexOf(a));
  return newest(same) ?? byIndex[0] ?? newest(others);
}

/** Returns one sentence for each large loss since `previous`. */
export function lossesSince(
  previous: Described,
  backup: Described,
): { readonly table?: string; readonly message: string }[] {
  const before = `the previous backup (${previous.file.name})`;
  const losses: { table?: string; message: string }[] = [];
  const [old, now] = [previous.cluster, backup.cluster];
  const lastIndex = now?.indexMax ?? now?.index;
  if (old?.cid === now?.cid && old?.index !== undefined && lastIndex !== undefined && lastIndex < old.index)
    losses.push({
      message: `this backup has older data than ${before}: the log index went back from ${old.index} to ${lastIndex}`,
    });
  const tables = Object.keys(previous.rows).filter((table) => !isLearnedTable(table));
  const sum = (rows: Described["rows"]): number => tables.reduce((total, table) => total + (rows[table] ?? 0), 0);
  const [rowsBefore, rowsNow] = [sum(previous.rows), sum(backup.rows)];
  if (isLarge(rowsBefore, rowsNow) || (rowsBefore > 0 && rowsNow === 0))
    losses.push({ message: `this backup has ${rowCount(rowsNow)}, down from ${rowsBefore} in ${before}` });
  for (const table of tables) {
    const [had, has] = [previous.rows[table] ?? 0, backup.rows[table] ?? 0];
    if (isLarge(had, has))
      losses.push({ table, message: `${table} has ${rowCount(has)}, down from ${had} in ${before}` });
  }
  if (losses.length > 0 && old?.cid !== now?.cid)
    losses.push({
      message: `the cluster ID has changed from ${old?.cid ?? "none"} to ${now?.cid ?? "none"}, so this may be a newly bootstrapped empty cluster`,
    });
  return losses;
}

function isLarge(before: number, now: number): boolean {
  return before >= ROWS_MIN && now < before * KEPT_MIN;
}
