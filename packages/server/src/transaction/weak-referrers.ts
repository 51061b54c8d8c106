/** Which rows refer weakly to a row: kept up to date by every commit, read when a row is deleted. */
import type { Datum } from "@ovnha/client/core";
import type { Change, Reference, Table } from "../table/table.ts";

/** Follows one change of a committed transaction. */
export function updateWeakReferrers({ table, uuid, before, after }: Change): void {
  const references = table.references.weak;
  const isChanged = ({ column: { position } }: Reference): boolean => {
    const old = before?.fields[position];
    const now = after?.fields[position];
    return old !== now && (old?.keys.length ?? 0) + (now?.keys.length ?? 0) > 0;
  };
  if (!references.some(isChanged)) return;
  for (const reference of references) {
    const old = before?.fields[reference.column.position];
    const now = after?.fields[reference.column.position];
    if (old === now) continue;
    for (const target of old?.[reference.part] ?? []) forget(reference.table, target as string, table, uuid);
  }
  // All columns: one of them may still refer to a row that another one has let go.
  if (after !== undefined)
    for (const { column, part, table: target } of references)
      for (const atom of (after.fields[column.position] as Datum)[part] ?? [])
        remember(target, atom as string, table, uuid);
}

function remember(target: Table, to: string, table: Table, uuid: string): void {
  let referrers = target.weakReferrers.get(to);
  if (referrers === undefined) {
    referrers = new Map();
    target.weakReferrers.set(to, referrers);
  }
  const uuids = referrers.get(table);
  if (uuids === undefined) referrers.set(table, new Set([uuid]));
  else uuids.add(uuid);
}

function forget(target: Table, to: string, table: Table, uuid: string): void {
  const referrers = target.weakReferrers.get(to);
  const uuids = referrers?.get(table);
  uuids?.delete(uuid);
  if (uuids?.size === 0) referrers?.delete(table);
  if (referrers?.size === 0) target.weakReferrers.delete(to);
}
