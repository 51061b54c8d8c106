/** Collects what some transactions have deleted: each row in its last state, and the references that were removed. */
import type { AnyRow } from "@ovnha/client/core";
import type { DatabaseContent } from "@ovnha/dbfile";
import type { RowSides, TransactionFacts } from "@ovnha/dbfile/internal";
import { PlanError } from "../plan/error.ts";
import {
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

export class Deletions {
  /** The last deletion of each row, by uuid, the oldest first. */
  readonly rows: Map<string, DeletedRow> = new Map();
  /** When the selected transactions have created a row, in ms since 1970. */
  readonly createdMs: Map<string, number> = new Map();
  #removals: Removal[] = [];

  /** Notes what a selected transaction has done to a row. @throws PlanError `ARGUMENT` if there are too many changes */
  add(by: TransactionFacts, { table, before, after }: RowSides): void {
    if (this.rows.size + this.createdMs.size + this.#removals.length > ITEMS_MAX)
      throw new PlanError("ARGUMENT", `the selection has more than ${ITEMS_MAX} changes`, {
        remedy: "restore a shorter period at a time, the latest first",
      });
    if (before === undefined) {
      if (after !== undefined) this.createdMs.set(after._uuid, by.dateMs ?? 0);
      return;
    }
    const referencesOf = (row: AnyRow): Reference[] => referencesIn(table, { table: table.name, row });
    const idOf = (reference: Reference): string => `${cellOf(reference)} ${reference.uuid}`;
    const kept = new Set(after === undefined ? [] : referencesOf(after).map(idOf));
    for (const reference of referencesOf(before))
      if (!kept.has(idOf(reference))) this.#removals.push({ reference, by, isOfDeletedRow: after === undefined });
    if (after !== undefined) return;
    this.rows.delete(before._uuid);
    this.rows.set(before._uuid, { table: table.name, row: before, by });
  }

  /** Adds the deletions of a file that reaches further back. Returns whether it has any that were not known. */
  addEarlier(earlier: Deletions): boolean {
    const added = [...earlier.rows].filter(([uuid]) => !this.rows.has(uuid));
    const known = [...this.rows];
    this.rows.clear();
    for (const [uuid, row] of [...added, ...known]) this.rows.set(uuid, row);
    for (const [uuid, atMs] of earlier.createdMs) this.createdMs.getOrInsert(uuid, atMs);
    const { rows } = this;
    // Files overlap, so a port's own deletion must come from the file that is used for the port.
    const isRepeated = ({ reference: { uuid } }: Removal): boolean =>
      earlier.rows.has(uuid) && rows.get(uuid) !== earlier.rows.get(uuid);
    this.#removals = [...earlier.#removals.filter((one) => !isRepeated(one)), ...this.#removals];
    return added.length > 0;
  }

  /** Returns the deleted rows of these tables with all that belongs to them. `content` is the state before the first deletion. */
  lost(content: DatabaseContent, tables: readonly string[] | undefined): LostRows {
    const selected = [...this.rows.values()].filter(({ table }) => tables?.includes(table) ?? true);
    const find = ({ table, uuid }: Reference): AnyRow | undefined =>
      this.rows.get(uuid)?.row ?? content.tables.get(table)?.get(uuid);
    const rows = withChildren(content, selected, find);
    const topmost = new Set(withoutChildren(content, [...rows.values()]));
    const holders = new Map<string, TableRow>();
    const incoming = new Map<string, Reference>();
    for (const { reference, by, isOfDeletedRow } of this.#removals) {
      const { from, table, uuid, isStrong } = reference;
      // A returning row brings its own references, and a port that was moved belongs only to its last parent.
      const isMove = isStrong && PORTS.includes(table) && this.rows.get(uuid)?.by.index !== by.index;
      if (!rows.has(uuid) || isMove || (isOfDeletedRow && rows.has(from.row._uuid))) continue;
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
}
