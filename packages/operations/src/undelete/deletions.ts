/** Collects what some transactions have deleted: each row in its last state, and the references that were removed. */
import type { AnyRow } from "@ovnha/client/core";
import type { DatabaseContent } from "@ovnha/dbfile";
import type { RowSides, TransactionFacts } from "@ovnha/dbfile/internal";
import { PlanError } from "../plan/error.ts";
import {
  isChild,
  type LostRows,
  type Reference,
  referencesIn,
  type TableRow,
  withChildren,
  withoutChildren,
} from "./lost-rows.ts";
import { PORTS } from "./rivals.ts";

export type DeletedRow = TableRow & { readonly by: TransactionFacts };
type Removal = { readonly reference: Reference; readonly by: TransactionFacts; readonly isOfDeletedRow: boolean };

/** The rows and references that are kept in memory. */
const ITEMS_MAX = 1_000_000;

/** A column of one value and a key of a map can get only one reference back. */
function cellOf({ from, column: { name, type }, key }: Reference): string {
  return `${from.row._uuid} ${name} ${type.max === 1 && type.value === undefined ? "" : key}`;
}

function removedReferences({ table, before, after }: RowSides): Reference[] {
  const referencesOf = (row: AnyRow | undefined): Reference[] =>
    row === undefined ? [] : referencesIn(table, { table: table.name, row });
  const idOf = (reference: Reference): string => `${cellOf(reference)} ${reference.uuid}`;
  const kept = new Set(referencesOf(after).map(idOf));
  return referencesOf(before).filter((reference) => !kept.has(idOf(reference)));
}

export class Deletions {
  /** The last deletion of each row, by uuid, the oldest first. */
  readonly rows: Map<string, DeletedRow> = new Map();
  /** When any client has created a row since the start of the selection, in ms since 1970. */
  readonly createdMs: Map<string, number> = new Map();
  /** The newly created rows that a transaction outside the selection has deleted, and the references from their parents. */
  readonly transient: { readonly rows: Map<string, TableRow>; references: Reference[] } = {
    rows: new Map(),
    references: [],
  };
  #removals: Removal[] = [];

  /** Notes a change from the start of the selection on. @throws PlanError `ARGUMENT` if there are too many changes */
  add(by: TransactionFacts, sides: RowSides, isSelected: boolean): void {
    const { table, before, after } = sides;
    const { transient } = this;
    if (this.rows.size + this.createdMs.size + this.#removals.length + transient.references.length > ITEMS_MAX)
      throw new PlanError("ARGUMENT", `there are more than ${ITEMS_MAX} changes since the start of the selection`, {
        remedy: "restore a shorter period at a time, the latest first",
      });
    if (before === undefined) {
      if (after !== undefined) this.createdMs.set(after._uuid, by.dateMs ?? 0);
      return;
    }
    for (const reference of removedReferences(sides))
      if (isSelected) this.#removals.push({ reference, by, isOfDeletedRow: after === undefined });
      else if (reference.isStrong && this.createdMs.has(reference.uuid)) transient.references.push(reference);
    if (after !== undefined) return;
    const deleted = { table: table.name, row: before, by };
    if (isSelected) {
      this.rows.delete(before._uuid);
      this.rows.set(before._uuid, deleted);
    } else if (this.createdMs.has(before._uuid)) transient.rows.set(before._uuid, deleted);
  }

  /** Adds the deletions of a file that reaches further back. Returns whether it has any that were not known. */
  addEarlier(earlier: Deletions): boolean {
    const added = [...earlier.rows].filter(([uuid]) => !this.rows.has(uuid));
    const known = [...this.rows];
    this.rows.clear();
    for (const [uuid, row] of [...added, ...known]) this.rows.set(uuid, row);
    for (const [uuid, atMs] of earlier.createdMs) this.createdMs.getOrInsert(uuid, atMs);
    const { rows, transient } = this;
    for (const [uuid, row] of earlier.transient.rows) transient.rows.getOrInsert(uuid, row);
    transient.references = [...earlier.transient.references, ...transient.references];
    // Files overlap, so a port's own deletion must come from the file that is used for the port.
    const isRepeated = ({ reference: { uuid } }: Removal): boolean =>
      earlier.rows.has(uuid) && rows.get(uuid) !== earlier.rows.get(uuid);
    this.#removals = [...earlier.#removals.filter((one) => !isRepeated(one)), ...this.#removals];
    return added.length > 0;
  }

  /** Returns the deleted rows of these tables with all that belongs to them. `content` is the state before the first deletion. */
  lost(content: DatabaseContent, tables: readonly string[] | undefined): LostRows {
    const selected = this.#select(content, tables);
    const find = ({ table, uuid }: Reference): AnyRow | undefined =>
      this.rows.get(uuid)?.row ?? content.tables.get(table)?.get(uuid);
    const rows = withChildren(content, selected, find);
    const topmost = new Set(withoutChildren(content, [...rows.values()]));
    const holders = new Map<string, TableRow>();
    const incoming = new Map<string, Reference>();
    for (const removal of this.#removals) {
      const { reference, isOfDeletedRow } = removal;
      const { from, uuid } = reference;
      // A returning row brings its own references.
      if (!rows.has(uuid) || this.#isMove(removal) || (isOfDeletedRow && rows.has(from.row._uuid))) continue;
      // The change of a large row lacks its name.
      const holder = holders.getOrInsertComputed(from.row._uuid, (id) => ({
        table: from.table,
        row: content.tables.get(from.table)?.get(id) ?? from.row,
      }));
      incoming.set(cellOf(reference), { ...reference, from: holder });
    }
    const requested = selected.filter((one) => topmost.has(one));
    return { content, requested, isBulk: true, rows, incoming: [...incoming.values()], deletedBefore: [] };
  }

  /** A client may remove a row's children before the row. Without them, a port group would return without its drop rules. */
  #select(content: DatabaseContent, tables: readonly string[] | undefined): DeletedRow[] {
    const selected = new Set([...this.rows.values()].filter(({ table }) => tables?.includes(table) ?? true));
    const byParent = Map.groupBy(
      this.#removals.filter((one) => isChild(content, one.reference) && !this.#isMove(one)),
      ({ reference }) => reference.from.row._uuid,
    );
    for (const { row } of selected)
      for (const { reference } of byParent.get(row._uuid) ?? []) {
        const child = this.rows.get(reference.uuid);
        if (child !== undefined) selected.add(child);
      }
    return [...selected];
  }

  /** A port that was moved belongs only to its last parent. */
  #isMove({ reference: { table, uuid, isStrong }, by }: Removal): boolean {
    return isStrong && PORTS.includes(table) && this.rows.get(uuid)?.by.index !== by.index;
  }
}
