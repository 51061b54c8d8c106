/** Plans the return of many rows, some of which newer rows may have replaced. */
import type { AnyRow } from "@ovnha/client/core";
import { plural } from "@ovnha/client/util/plural";
import { findConflicts } from "./conflicts.ts";
import { type Deletions, isBefore } from "./deletions.ts";
import { Draft, type UndeleteRisk } from "./draft.ts";
import { labelOf, type LostRows, type TableRow } from "./lost-rows.ts";
import { draftChanges, type NamedRow, namedRow, type UndeleteChanges } from "./plan.ts";
import { refusal } from "./refusals.ts";
import { remainingRows } from "./remaining.ts";
import { addressConflicts, type LiveRows, nameConflicts, type KeyConflict } from "./key-conflicts.ts";

export type BulkChanges = UndeleteChanges & { readonly skipped: readonly NamedRow[] };
type BulkOptions = {
  readonly accept?: readonly UndeleteRisk[] | undefined;
  readonly skipConflicts?: boolean | undefined;
};

/** Leaving out a row can reveal another conflict, or leave a child without its parent. */
const ROUNDS_MAX = 50;

const SKIP_HINT = "To restore the other rows, add --skip-conflicts";

export function planBulk(deleted: LostRows, deletions: Deletions, live: LiveRows, options: BulkOptions): BulkChanges {
  const { accept = [], skipConflicts = false } = options;
  const all = remainingRows(deleted, deletions, live);
  const revoked = revokedRows(all, deletions, live);
  const withheld = new Set(skipConflicts ? revoked : []);
  const ofOtherTables = [...deletions.rows.keys()].filter((uuid) => !all.rows.has(uuid));
  const skipped = new Set<TableRow>();
  const reasons = new Set<string>();
  const named = (): NamedRow[] => [...withheld, ...skipped].map((one) => namedRow(all, one));
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const leftOut = new Set([...ofOtherTables, ...[...withheld, ...skipped].map(({ row }) => row._uuid)]);
    const lost = { ...all, leftOut };
    const superseded = supersededRows(lost, deletions, live);
    for (const one of superseded) skipped.add(one);
    if (superseded.size > 0) continue;
    const { changes, obstructed } = draftChanges(lost, live, accept, true);
    if (skipConflicts && obstructed.size > 0) {
      for (const one of obstructed) skipped.add(one);
      for (const { text } of changes.blockers) reasons.add(text);
      continue;
    }
    for (const { text } of changes.blockers) reasons.delete(text);
    const warnings = [...revocationWarnings(revoked, skipConflicts), ...reasons, ...changes.warnings];
    if (changes.rows.length === 0) return { ...nothingToRestore(named().length), warnings, skipped: named() };
    const last = changes.blockers.at(-1);
    const blockers =
      last === undefined || obstructed.size === 0
        ? changes.blockers
        : changes.blockers.with(-1, { ...last, remedy: `${last.remedy}. ${SKIP_HINT}` });
    return { ...changes, blockers, warnings, skipped: named() };
  }
  const text = "the same rows were recreated and deleted too often in this period";
  return { ...refusal({ code: "AMBIGUOUS", text, remedy: "select only the last deletion" }), skipped: [] };
}

function nothingToRestore(skipped: number): UndeleteChanges {
  const text =
    skipped === 0
      ? "all selected rows exist again"
      : `later changes conflict with the ${plural(skipped, "row")} that would be restored`;
  return refusal({ code: "EXISTS", text, remedy: "there is nothing to undelete" });
}

function revocationWarnings([first, ...others]: readonly TableRow[], isSkipped: boolean): string[] {
  if (first === undefined) return [];
  const more = others.length === 0 ? "" : ` (and ${plural(others.length, "similar case")})`;
  const choice = isSkipped ? "restore such rows anyway, omit" : "leave such rows out, add";
  return [`${labelOf(first)} was recreated later, and then deleted again${more}. To ${choice} --skip-conflicts`];
}

/** Returns the requested rows that came back or were replaced, and were then deleted again. That may have been on purpose. */
function revokedRows(lost: LostRows, deletions: Deletions, live: LiveRows): TableRow[] {
  const { rows, references } = deletions.transient();
  const missing = lost.requested.filter(({ table, row }) => live.tables.get(table)?.has(row._uuid) !== true);
  const newer = asLiveRows([...rows.values()], live);
  const conflicts = findConflicts(lost, missing, [...lost.incoming, ...references], newer);
  const pairs = [
    ...missing.flatMap((one) => (rows.has(one.row._uuid) ? { lost: one, conflicting: one } : [])),
    ...nameConflicts(lost, missing, newer),
    ...conflicts.map((one) => ({ lost: one.lost, conflicting: one.present })),
  ];
  const revoked = new Set(pairs.filter((pair) => isReplaced(pair, deletions)).map((pair) => pair.lost.row));
  return missing.filter(({ row }) => revoked.has(row));
}

function asLiveRows(rows: readonly TableRow[], { schema }: LiveRows): LiveRows {
  const tables = new Map<string, Map<string, AnyRow>>();
  for (const { table, row } of rows) tables.getOrInsertComputed(table, () => new Map()).set(row._uuid, row);
  return { schema, tables };
}

function isReplaced({ lost, conflicting }: Omit<KeyConflict, "what">, { rows, created }: Deletions): boolean {
  const [creation, deletion] = [created.get(conflicting.row._uuid), rows.get(lost.row._uuid)?.by];
  return creation !== undefined && deletion !== undefined && !isBefore(creation, deletion);
}

/**
 * Returns the rows whose replacement is among the returning rows too. Two controllers can delete and recreate a row many
 * times, and only its last version may come back.
 */
function supersededRows(lost: LostRows, deletions: Deletions, live: LiveRows): Set<TableRow> {
  const draft = new Draft(lost, live, []);
  const returning = [...draft.returning.values()];
  const created = returning.filter(({ row }) => deletions.created.has(row._uuid));
  if (created.length === 0) return new Set();
  const newer = asLiveRows(created, live);
  const isSuperseded = (pair: Omit<KeyConflict, "what">): boolean =>
    pair.lost.row !== pair.conflicting.row && isReplaced(pair, deletions);
  const pairs = [
    ...nameConflicts(lost, returning, newer),
    ...addressConflicts(lost, returning, newer, isSuperseded),
    ...findConflicts(lost, returning, lost.incoming, newer).map((one) => ({
      lost: one.lost,
      conflicting: one.present,
    })),
  ];
  return new Set(pairs.filter(isSuperseded).flatMap((pair) => draft.units.get(pair.lost.row._uuid) ?? []));
}
