/** The rows of one table and their indexes, and a second set of both while a snapshot arrives. */
import type { TableSchema } from "../schema/schema.ts";
import type { Uuid } from "../value/uuid.ts";
import { PackedRow, RowPacker, type RowSlab, type StoredRow, unpacked } from "../value/packed-row.ts";
import type { ByteCursor, Token } from "../wire/byte-cursor.ts";
import type { Row, RowCodec } from "../value/row-codec.ts";
import { TableChanges } from "./batch.ts";
import { compileIndex, type IndexDefinition, sameDefinition, type StoreIndexDefinition } from "./index-definition.ts";
import { sameColumns } from "./same-value.ts";
import { TableIndex } from "./table-index.ts";
import { type RowRef, TableRows } from "./table-rows.ts";

/** A table to replicate. */
export type TableSpec = {
  readonly name: string;
  readonly codec: RowCodec;
  readonly schema: TableSchema;
  /** The replicated columns, without `_uuid`. */
  readonly columns: readonly string[];
  /**
   * Indexes to have from the start, filled while the first snapshot arrives; `index` with the same definition gives
   * them.
   */
  readonly indexes?: readonly IndexDefinition[] | undefined;
  /** The uuid of a row that the replica leaves out. */
  readonly hiddenRow?: string | undefined;
};

/** A row before (undefined: it was not there) and after (undefined: it is gone). */
export type RowStep = { readonly before: Row | undefined; readonly after: Row | undefined };

type Shadow = {
  readonly rows: TableRows;
  readonly changes: TableChanges;
  /** The live rows that the snapshot has too. */
  readonly kept: Set<RowRef>;
  scan: Iterator<RowRef> | undefined;
  packer: RowPacker | undefined;
  scanned: boolean;
};

export class TableStore {
  #spec: TableSpec;
  #rows = new TableRows();
  #shadow: Shadow | undefined;
  readonly #indexes: { readonly definition: StoreIndexDefinition; readonly index: TableIndex }[] = [];
  readonly #report: (error: unknown) => void;
  /** The schema's indexes whose columns are all replicated, named by these, joined with "_". */
  readonly named: Map<string, TableIndex> = new Map();
  /** `version` of the replica when this table last changed. */
  version = 0;

  constructor(spec: TableSpec, report: (error: unknown) => void) {
    this.#spec = spec;
    this.#report = report;
    this.#addIndexes();
  }

  get spec(): TableSpec {
    return this.#spec;
  }

  get size(): number {
    return this.#rows.size;
  }

  get(uuid: Uuid): Row | undefined {
    return this.#rows.get(uuid);
  }

  /** Returns what names the row in {@link row} and {@link apply}. In a large table, the search is a third of an update. */
  find(uuid: Uuid): RowRef | undefined {
    return this.#rows.find(uuid);
  }

  /** Like {@link find}, for the last row of a packer. Returns its uuid if the table does not have it. */
  findPacked(slab: RowSlab, start: number): RowRef {
    return this.#rows.findPacked(slab, start);
  }

  row(ref: RowRef): Row | undefined {
    return this.#rows.row(ref);
  }

  values(): IterableIterator<Row> {
    return this.#rows.values();
  }

  rows(): Row[] {
    return this.#rows.rows();
  }

  /** Returns the rows that pass a test which reads only these columns. The other rows stay packed. */
  *select(columns: readonly string[], test: (row: Row) => boolean): Generator<Row> {
    const rows = this.#rows;
    const scratch = {};
    for (const ref of rows.refs()) if (test(rows.columns(ref, columns, scratch))) yield rows.row(ref) as Row;
  }

  /** Returns the rows of this moment, without unpacking them. */
  list(): StoredRow[] {
    return this.#rows.list();
  }

  /** The index of that definition; made, and filled from all rows at once, if there is none yet. */
  index(definition: StoreIndexDefinition): TableIndex {
    const known = this.#indexes.find((entry) => sameDefinition(entry.definition, definition));
    if (known !== undefined) return known.index;
    const reader = compileIndex(this.#spec.schema, this.#spec.columns, definition, this.#report);
    const index = new TableIndex(reader, (ref) => this.#rows.row(ref));
    for (const ref of this.#rows.refs()) index.add(this.#rows, ref);
    const coming = this.#shadow?.rows;
    if (coming !== undefined) for (const ref of coming.refs()) index.addToShadow(coming, ref);
    this.#indexes.push({ definition, index });
    return index;
  }

  /** One row of an update whose consistency has been checked. A row that was not packed is named by its uuid. */
  apply(ref: RowRef, { before, after }: RowStep): void {
    if (after === undefined) this.#rows.delete(ref);
    else this.#rows.set(ref, after);
    for (const { index } of this.#indexes) index.change(ref, before, after);
  }

  /**
   * Starts an empty shadow; a new spec (after a schema conversion) holds for its rows, and for all from the swap on.
   */
  openShadow(spec: TableSpec | undefined): void {
    this.dropShadow();
    if (spec !== undefined) {
      this.#spec = spec;
      this.#addIndexes();
    }
    const changes = new TableChanges(this.#spec.name, this.#spec.columns);
    this.#shadow = {
      rows: new TableRows(),
      changes,
      kept: new Set(),
      scan: undefined,
      packer: undefined,
      scanned: false,
    };
  }

  /** False if the shadow has the row already. */
  addToShadow(row: Row): boolean {
    const shadow = this.#shadow as Shadow;
    if (!shadow.rows.add(row._uuid, row)) return false;
    this.#added(shadow, row._uuid);
    return true;
  }

  /** Takes the row at the cursor; see {@link RowPacker.pack}. False if it must be parsed and given to {@link addToShadow}. */
  packToShadow(cursor: ByteCursor, between: Token): boolean {
    const shadow = this.#shadow as Shadow;
    shadow.packer ??= new RowPacker(this.#spec.codec);
    const start = shadow.packer.pack(cursor, between);
    const number = start === -1 ? -1 : shadow.rows.addPacked(shadow.packer.slab as RowSlab, start);
    if (number !== -1) this.#added(shadow, number);
    return number !== -1;
  }

  #added(shadow: Shadow, ref: RowRef): void {
    if (this.size > 0) this.#compare(shadow, ref);
    for (const { index } of this.#indexes) index.addToShadow(shadow.rows, ref);
  }

  /**
   * A row equal to the live one keeps that object. Any other is unpacked: it would keep a whole slab of equal rows in memory,
   * and so each resync could add the size of the table.
   */
  #compare(shadow: Shadow, ref: RowRef): void {
    const after = shadow.rows.stored(ref);
    const old = this.#rows.find(after._uuid);
    const before = old === undefined ? undefined : this.#rows.stored(old);
    if (old !== undefined) shadow.kept.add(old);
    if (before !== undefined && this.#isSame(before, after)) shadow.rows.set(ref, before);
    else shadow.changes.note(before, shadow.rows.row(ref));
  }

  #isSame(one: StoredRow, other: StoredRow): boolean {
    if (one instanceof PackedRow && other instanceof PackedRow && one.hasBytesOf(other)) return true;
    return sameColumns(unpacked(one), unpacked(other), this.#spec.columns);
  }

  /** Looks for rows that the snapshot no longer has, at most so many at a time. True when all have been looked at. */
  settleShadow(rowsMax: number): boolean {
    const shadow = this.#shadow as Shadow;
    if (shadow.scanned) return true;
    if (shadow.kept.size < this.#rows.size) {
      shadow.scan ??= this.#rows.refs();
      for (let count = 0; count < rowsMax; count++) {
        const { value: ref, done } = shadow.scan.next();
        if (done === true) break;
        if (!shadow.kept.has(ref)) shadow.changes.note(this.#rows.stored(ref), undefined);
        if (count === rowsMax - 1) return false;
      }
    }
    shadow.scanned = true;
    return true;
  }

  /** Makes the new rows visible in one step. */
  swapShadow(): TableChanges {
    const shadow = this.#shadow as Shadow;
    if (this.size === 0) shadow.changes.noteAll(shadow.rows);
    this.#rows = shadow.rows;
    for (const { index } of this.#indexes) index.swap();
    this.#shadow = undefined;
    return shadow.changes;
  }

  dropShadow(): void {
    this.#shadow = undefined;
    for (const { index } of this.#indexes) index.dropShadow();
  }

  #addIndexes(): void {
    const { schema, columns, indexes = [] } = this.#spec;
    for (const index of schema.indexes) {
      if (!index.every((column) => columns.includes(column))) continue;
      const name = index.join("_");
      if (!this.named.has(name)) this.named.set(name, this.index({ columns: index, unique: true }));
    }
    for (const definition of indexes) this.index(definition);
  }
}
