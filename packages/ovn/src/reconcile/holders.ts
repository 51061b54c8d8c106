/** Who holds a row, besides its owner. Matching, pruning and the lists of a plan all ask here. */
import { type Addition, elementsOf, type Inventory, type Link, type Stored } from "./inventory.ts";
import { MARK, PARENT_MARK, PARENT_UUID_MARK, readRecord } from "./marks.ts";
import type { Column } from "./shape.ts";

/** Returns the links to the parents of a row. The server accepts one row in several parents. */
export function parentsOf({ referrers }: Stored): Link[] {
  return referrers.filter(({ column }) => column.kind === "children");
}

/** Returns whether another program has put an own child into this parent. A port belongs into one parent only. */
export function isBorrowed({ shape, owner, marks }: Stored, { from, column }: Link): boolean {
  if (shape.isIndexed || column.kind !== "children") return false;
  if (owner === undefined) return true;
  if (from.owner === owner) return false;
  const uuid = marks.get(PARENT_UUID_MARK);
  return uuid === undefined ? marks.get(PARENT_MARK) !== `${from.shape.name} ${from.key}` : uuid !== from.uuid;
}

/** Returns the names that each owner has recorded for a column. */
export function recordsOf(
  { claims, marks }: Pick<Stored, "claims" | "marks">,
  column: Column,
): Map<string, Set<string>> {
  const records = new Map<string, Set<string>>();
  for (const { mark, owner, column: claimed } of claims) {
    if (claimed !== column.name) continue;
    const names = records.get(owner) ?? new Set<string>();
    records.set(owner, names);
    for (const name of readRecord(marks.get(mark))) names.add(name);
  }
  return records;
}

/** Returns the keys of a map, the elements of a set, or the rows of a column of children or references. */
export function contentsOf(inventory: Inventory, { row }: Stored, { name, kind, target }: Column): (string | Stored)[] {
  if (target !== "") return [...elementsOf(row[name])].flatMap((uuid) => inventory.get(uuid) ?? []);
  const keys = kind === "scalar" ? [] : [...(row[name] as ReadonlyMap<string, unknown>).keys()];
  return name === "external_ids" ? keys.filter((key) => !key.startsWith(MARK)) : keys;
}

/** Returns the owners that have put each of these elements into a column. */
export function writersIn(stored: Stored, column: Column, contents: readonly (string | Stored)[]): string[][] {
  if (column.kind === "children")
    return (contents as Stored[]).map(({ owner }) => (owner === undefined ? [] : [owner]));
  const records = [...recordsOf(stored, column)];
  const rows = column.kind === "reference" ? (contents as Stored[]) : [];
  const named = new Set(rows.map(({ owner, key }) => `${owner} ${key}`));
  // Among several rows with one name, a record means that of its owner.
  const has = (owner: string, names: Set<string>, row: Stored): boolean =>
    names.has(row.uuid) || (names.has(row.key) && (row.owner === owner || !named.has(`${owner} ${row.key}`)));
  return contents.map((element) =>
    records
      .filter(([owner, names]) => (typeof element === "string" ? names.has(element) : has(owner, names, element)))
      .map(([owner]) => owner)
      .sort(),
  );
}

/** Returns what is in a row and does not come from its owner. In a row without an owner, that is everything. */
export function additionsOf(inventory: Inventory, stored: Stored): readonly Addition[] {
  if (stored.additions !== undefined) return stored.additions;
  const { shape, row, owner } = stored;
  const additions: Addition[] = [];
  for (const column of shape.columns.values()) {
    const value = row[column.name] as { readonly size?: number } | undefined;
    if (column.kind === "scalar" || value === undefined || value.size === 0) continue;
    if (shape.entry.whole?.includes(column.name)) continue;
    const contents = contentsOf(inventory, stored, column);
    if (contents.length === 0) continue;
    for (const [index, writers] of writersIn(stored, column, contents).entries())
      if (owner === undefined || !writers.includes(owner))
        additions.push({ column, element: contents[index] as string | Stored, owner: writers[0] });
  }
  stored.additions = additions;
  return additions;
}
