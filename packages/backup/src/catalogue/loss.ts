/**
 * Compares a backup with the one before it. A backup without damage can still be worthless, if it was taken from an empty
 * database after all disks were wiped, or from a file that lost most of its records.
 */
import { withoutKeyRows } from "@ovnha/client/internal/core";
import { isLearnedTable } from "@ovnha/cluster/internal/core";
import { type Described, previousOf } from "./baseline.ts";
import { hasSameData, type Subject } from "./clusters.ts";
import { rowCount } from "../counts.ts";
import type { Manifest } from "../store/manifest.ts";

/** Changes of smaller tables mean nothing, unless the whole database is empty. */
const ROWS_MIN = 10;
/** If less than this part of the rows is left, the loss is large. */
const KEPT_MIN = 0.5;

type Loss = { readonly table?: string; readonly message: string };

/** Returns the reasons not to mark an undamaged backup as verified, given the verified backups in its directory. */
export function findLosses(manifest: Manifest, verified: readonly Manifest[]): Loss[] {
  const { file, doubt } = manifest;
  // A backup with a mark was compared before it got the mark.
  if (verified.some((other) => other.file.name === file.name)) return [];
  const previous = previousOf(manifest, verified);
  return [
    ...(doubt === undefined || verified.some((other) => settlesDoubt(other, manifest)) ? [] : [{ message: doubt }]),
    ...(previous === undefined || wasReinstalled(previous, manifest) ? [] : lossesSince(previous, manifest)),
  ];
}

/** An operator who has accepted a cluster with other data has also accepted that it lacks the earlier rows. */
function wasReinstalled(previous: Manifest, backup: Manifest): boolean {
  const subjectOf = ({ cluster, globalRow }: Manifest): Subject => ({ clusterId: cluster?.cid, globalRow });
  const isComparable = backup.identity === "accepted" && previous.globalRow !== undefined;
  return isComparable && !hasSameData(subjectOf(previous), subjectOf(backup));
}

/** A verified backup confirms its cluster, unless the doubt arose later and no operator has accepted the cluster. */
function settlesDoubt(verified: Manifest, doubted: Manifest): boolean {
  if (verified.cluster?.cid !== doubted.cluster?.cid) return false;
  return verified.doubt !== undefined || Date.parse(verified.createdAt) >= Date.parse(doubted.createdAt);
}

/** Returns one sentence for each large loss since `previous`. */
export function lossesSince(previous: Described, backup: Described): Loss[] {
  const before = `the previous backup (${previous.file.name})`;
  const losses: Loss[] = [];
  const [old, now] = [previous.cluster, backup.cluster];
  const lastIndex = now?.indexMax ?? now?.index;
  if (old?.cid === now?.cid && old?.index !== undefined && lastIndex !== undefined && lastIndex < old.index)
    losses.push({
      message: `this backup has older data than ${before}: the log index went back from ${old.index} to ${lastIndex}`,
    });
  const [earlier, later] = [withoutKeyRows(previous), withoutKeyRows(backup)];
  const tables = Object.keys(earlier).filter((table) => !isLearnedTable(table));
  const sum = (rows: Described["rows"]): number => tables.reduce((total, table) => total + (rows[table] ?? 0), 0);
  const [rowsBefore, rowsNow] = [sum(earlier), sum(later)];
  if (isLarge(rowsBefore, rowsNow) || (rowsBefore > 0 && rowsNow === 0))
    losses.push({ message: `this backup has ${rowCount(rowsNow)}, down from ${rowsBefore} in ${before}` });
  for (const table of tables) {
    const [had, has] = [earlier[table] ?? 0, later[table] ?? 0];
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
