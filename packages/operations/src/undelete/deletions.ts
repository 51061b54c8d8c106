/** Collects what some transactions have deleted: each row in its last state, and the references that were removed. */
import type { AnyRow } from "@ovnha/client/core";
import type { DatabaseContent } from "@ovnha/dbfile";
import type { RowSides, TransactionFacts } from "@ovnha/dbfile/internal";
import { PlanError } from "../plan/error.ts";
import { OWN_ADDRESS_SETS } from "../plan/own-rows.ts";
import {
  isChild,
  type LostRows,
  type Reference,
  referencesIn,
  type TableRow,
  withChildren,
  withoutChildren,
} from "./lost-rows.ts";
import { PORTS } from "./key-conflicts.ts";

/** A transaction, and the file in which it was read. */
export type FiledTransaction = TransactionFacts & { readonly place: string };

export type DeletedRow = TableRow & { readonly by: FiledTransaction };
type Removal = { readonly reference: Reference; readonly by: FiledTransaction; readonly isOfDeletedRow: boolean };

/** The rows and references that are kept in memory. */
const ITEMS_MAX = 1_000_000;
/** The continuous backup dates a transaction when it arrives, so a time from a member's log is slightly earlier. In ms. */
export const ARRIVAL_MS = 500;

/** Each member dates the transactions of its own clients, so dates are compared only if there are no common indexes. */
export function isBefore(a: FiledTransaction, b: FiledTransaction): boolean {
  return a.place === b.place ? a.index < b.index : (a.dateMs ?? 0) < (b.dateMs ?? 0);
}

/** A column of one value and a key of a map can get only one reference back. */
function cellOf({ from, column: { name, type }, key }: Reference): string {
  return `${from.row._uuid} ${name} ${type.max === 1 && type.value === undefined ? "" : key}`;
}

const idOf = (reference: Reference): string => `${cellOf(reference)} ${reference.uuid}`;

function removedReferences({ table, before, after }: RowSides): Reference[] {
  const referencesOf = (row: AnyRow | undefined): Reference[] =>
    row === undefined ? [] : referencesIn(table, { table: table.name, row });
  const kept = new Set(referencesOf(after).map(idOf));
  return referencesOf(before).filter((reference) => !kept.has(idOf(reference)));
}

export class Deletions {
  /** The last deletion of each row, by uuid, the oldest first. */
  readonly rows: Map<string, DeletedRow> = new Map();
  /** The last creation of each row by any client since the start of the selection. */
  readonly created: Map<string, FiledTransaction> = new Map();
  #removals: Removal[] = [];
  /** What the transactions outside the selection have deleted and removed. Another file may have the creation of these rows. */
  readonly #unselected = { rows: new Map<string, DeletedRow>(), removals: new Map<string, Removal>() };

  get isFull(): boolean {
    const { rows, removals } = this.#unselected;
    return this.rows.size + this.created.size + this.#removals.length + rows.size + removals.size > ITEMS_MAX;
  }

  /** Notes a change from the start of the selection on. @throws PlanError `ARGUMENT` if there are too many changes */
  add(by: FiledTransaction, sides: RowSides, isSelected: boolean): void {
    const { table, before, after } = sides;
    if (this.isFull)
      throw new PlanError("ARGUMENT", `there are more than ${ITEMS_MAX} changes since the start of the selection`, {
        remedy: "restore a shorter period at a time, the latest first",
      });
    if (before === undefined) {
      if (after !== undefined && isBefore(this.created.getOrInsert(after._uuid, by), by))
        this.created.set(after._uuid, by);
      return;
    }
    for (const reference of removedReferences(sides)) {
      const removal = { reference, by, isOfDeletedRow: after === undefined };
      if (isSelected) this.#removals.push(removal);
      else this.#unselected.removals.set(idOf(reference), removal);
    }
    if (after !== undefined) return;
    if (table.name === "Address_Set" && Object.values<unknown>(OWN_ADDRESS_SETS).includes(before["name"])) return;
    const rows = isSelected ? this.rows : this.#unselected.rows;
    rows.delete(before._uuid);
    rows.set(before._uuid, { table: table.name, row: before, by });
  }

  /** Adds the deletions of a file that reaches further back. Returns whether it has any that were not known. */
  addEarlier(earlier: Deletions): boolean {
    const { rows } = this;
    const unselected = this.#unselected;
    // The continuous backup has no comments and its own clock, so it also selects changes that a log has ruled out. Only a row that
    // was created in the period can have been deleted twice.
    const isLeftOut = (uuid: string, by: FiledTransaction, known: DeletedRow | Removal | undefined): boolean =>
      known !== undefined &&
      (!(this.created.has(uuid) || earlier.created.has(uuid)) ||
        (known.by.dateMs ?? 0) <= (by.dateMs ?? 0) + ARRIVAL_MS);
    const added = [...earlier.rows].filter(
      ([uuid, { by }]) => !rows.has(uuid) && !isLeftOut(uuid, by, unselected.rows.get(uuid)),
    );
    const known = [...rows];
    rows.clear();
    for (const [uuid, row] of [...added, ...known]) rows.set(uuid, row);
    // Files overlap, so a port's own deletion must come from the file that is used for the port.
    const isRepeated = ({ reference: { uuid } }: Removal): boolean =>
      earlier.rows.has(uuid) && rows.get(uuid) !== earlier.rows.get(uuid);
    const removals = earlier.#removals.filter(
      (one) => !isRepeated(one) && !isLeftOut(one.reference.uuid, one.by, unselected.removals.get(idOf(one.reference))),
    );
    this.#removals = [...removals, ...this.#removals];
    for (const [uuid, by] of earlier.created) this.created.getOrInsert(uuid, by);
    for (const [uuid, row] of earlier.#unselected.rows) unselected.rows.getOrInsert(uuid, row);
    for (const [id, removal] of earlier.#unselected.removals) unselected.removals.getOrInsert(id, removal);
    return added.length > 0;
  }

  /** Returns the newly created rows that a transaction outside the selection has deleted, and the references from their parents. */
  transient(): { readonly rows: ReadonlyMap<string, TableRow>; readonly references: readonly Reference[] } {
    // A selected deletion can be in a second file too. It counts only if the row was created again after it.
    const isNew = (uuid: string): boolean => {
      const [creation, deletion] = [this.created.get(uuid), this.rows.get(uuid)?.by];
      return creation !== undefined && (deletion === undefined || !isBefore(creation, deletion));
    };
    const { rows, removals } = this.#unselected;
    return {
      rows: new Map([...rows].filter(([uuid]) => isNew(uuid))),
      references: [...removals.values()].flatMap(({ reference }) =>
        reference.isStrong && isNew(reference.uuid) ? reference : [],
      ),
    };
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
