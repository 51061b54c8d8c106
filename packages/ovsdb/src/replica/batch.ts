/** The changes of one server update or one snapshot. */
import { PackedRow, type StoredRow, unpacked } from "../value/packed-row.ts";
import type { Row } from "../value/row-codec.ts";
import { type Change, type ChangeKind, RowChange, type UpdateChange } from "./change.ts";
import { TableRows } from "./table-rows.ts";

/**
 * - "snapshot": the first content of the replica.
 * - "update": a transaction on the server.
 * - "condition": rows that came or went because the replica's own conditions changed.
 * - "resync": everything missed while away, or a reload; always the difference to what was known, never delete all and
 *   insert all.
 */
export type BatchCause = "snapshot" | "update" | "condition" | "resync";

/** Changes of one table. A row is in at most one of the lists. */
export type TableBatch<R = Row> = {
  readonly inserted: readonly R[];
  /** `row` is the new row, `old` the earlier values of the columns that changed. */
  readonly updated: readonly UpdateChange<R>[];
  /** The rows as they were last. */
  readonly deleted: readonly R[];
};

/** A table's changes as the replica collects them. Inserted and deleted rows may still be packed. */
export class TableChanges {
  readonly table: string;
  readonly columns: readonly string[];
  readonly updated: RowChange[] = [];
  readonly deleted: StoredRow[] = [];
  #inserted: StoredRow[] | TableRows = [];

  constructor(table: string, columns: readonly string[]) {
    this.table = table;
    this.columns = columns;
  }

  get count(): number {
    const inserted = this.#inserted instanceof TableRows ? this.#inserted.size : this.#inserted.length;
    return inserted + this.updated.length + this.deleted.length;
  }

  get inserted(): StoredRow[] {
    this.listNow();
    return this.#inserted as StoredRow[];
  }

  /** See {@link noteAll}. */
  listNow(): void {
    if (this.#inserted instanceof TableRows) this.#inserted = this.#inserted.list();
  }

  /**
   * All rows of a table that was empty are inserted. They are not listed yet, because a first snapshot rarely has a listener.
   * Call {@link listNow} before the table changes again if the list is needed after that.
   */
  noteAll(rows: TableRows): void {
    this.#inserted = rows;
  }

  /** Adds the change of one row. `before` or `after` is undefined if the row did not exist then. */
  note(before: StoredRow | undefined, after: StoredRow | undefined): void {
    if (before === undefined) this.inserted.push(after as StoredRow);
    else if (after === undefined) this.deleted.push(before);
    else this.updated.push(new RowChange("update", this.table, unpacked(after), unpacked(before), this.columns));
  }

  /** Returns the lists for a program. One that has packed rows is unpacked when it is first read. */
  toBatch(): TableBatch {
    const { updated, deleted } = this;
    const inserted = this.#inserted;
    // An object with getters is slow to make, and `console.log` does not show its rows.
    if (Array.isArray(inserted) && !inserted.some(isPacked) && !deleted.some(isPacked))
      return { inserted, updated, deleted } as TableBatch;
    const changes = this;
    let insertedRows: Row[] | undefined;
    let deletedRows: Row[] | undefined;
    return {
      get inserted() {
        insertedRows ??= changes.inserted.map(unpacked);
        return insertedRows;
      },
      updated: updated as UpdateChange<Row>[],
      get deleted() {
        deletedRows ??= changes.deleted.map(unpacked);
        return deletedRows;
      },
    };
  }
}

function isPacked(row: StoredRow): boolean {
  return row instanceof PackedRow;
}

/**
 * One step of the replica. Its lists are kept as they were, so a batch can be read at any later time. `T` maps the
 * names of the tables to their row types.
 */
export class Batch<T = Record<string, Row>> {
  readonly cause: BatchCause;
  /** Only tables in which something changed. */
  readonly tables: { readonly [N in keyof T]?: TableBatch<T[N]> };
  /** The replica's `version` that this step made. */
  readonly version: number;
  /** How many steps this batch stands for; more than 1 if a slow reader had them coalesced. */
  readonly steps: number;
  readonly #lists: readonly TableChanges[];

  constructor(cause: BatchCause, lists: readonly TableChanges[], version: number, steps = 1) {
    this.cause = cause;
    this.version = version;
    this.steps = steps;
    this.#lists = lists.filter((list) => list.count > 0);
    const tables: Record<string, TableBatch> = Object.create(null);
    for (const list of this.#lists) tables[list.table] = list.toBatch();
    this.tables = tables as Batch<T>["tables"];
  }

  /** Count of changes in all tables. */
  get size(): number {
    return this.#lists.reduce((sum, list) => sum + list.count, 0);
  }

  /** For the streams: the lists behind `tables`. */
  get lists(): readonly TableChanges[] {
    return this.#lists;
  }

  /** All changes, table by table: inserted, updated, deleted. Made while you read; a snapshot's rows are "initial". */
  get changes(): Iterable<Change<T[keyof T]>> {
    return { [Symbol.iterator]: () => changesOf(this.cause, this.#lists) as Iterator<Change<T[keyof T]>> };
  }
}

function* changesOf(cause: BatchCause, lists: readonly TableChanges[]): Generator<RowChange> {
  for (const list of lists) yield* changesOfTable(cause, list);
}

/** Returns the changes of one table: inserted, updated, deleted. Rows of other kinds than the wanted one stay packed. */
export function* changesOfTable(
  cause: BatchCause,
  list: TableChanges,
  wanted: ChangeKind | "change" = "change",
): Generator<RowChange> {
  const kind = cause === "snapshot" ? "initial" : "insert";
  if (wanted === "change" || wanted === kind)
    for (const row of list.inserted) yield new RowChange(kind, list.table, unpacked(row), undefined, list.columns);
  if (wanted === "change" || wanted === "update") yield* list.updated;
  if (wanted === "change" || wanted === "delete")
    for (const row of list.deleted) yield new RowChange("delete", list.table, unpacked(row), undefined, list.columns);
}
