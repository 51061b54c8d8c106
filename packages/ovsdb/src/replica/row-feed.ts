/** Adds rows to a replica: a whole snapshot, or an update. The rows become visible in one step. */
import { ClosedError, OvsdbError } from "../error/index.ts";
import { RowPacker, type RowSlab } from "../value/packed-row.ts";
import { type ByteCursor, Token } from "../wire/byte-cursor.ts";
import type { RowReader } from "../wire/message-spine.ts";
import type { Json } from "../wire/json.ts";
import type { Uuid } from "../value/uuid.ts";
import type { Row } from "../value/row-codec.ts";
import { type Batch, type BatchCause, TableChanges } from "./batch.ts";
import { InconsistencyError } from "./inconsistency.ts";
import {
  beforeColumns,
  INSERT,
  MODIFY,
  type MonitorVersion,
  readRowUpdate,
  rowsOfTables,
  type WireRowUpdate,
} from "./row-update.ts";
import { sameColumns, sameValue } from "./same-value.ts";
import type { RowRef } from "./table-rows.ts";
import type { RowStep, TableStore } from "./table-store.ts";

/** What a feed needs from its replica. */
export type FeedTarget = {
  readonly stores: ReadonlyMap<string, TableStore>;
  /** Informs streams and listeners; called once, when the whole replica has changed. */
  readonly publish: (cause: BatchCause, lists: readonly TableChanges[], lastId: string | undefined) => Batch;
  /** Forgets the feed, which has ended. */
  readonly forget: (feed: RowFeed) => void;
};

/** Rows on their way into a replica. They are not visible before `commit`. */
export abstract class RowFeed {
  readonly cause: BatchCause;
  protected readonly version: MonitorVersion;
  protected readonly target: FeedTarget;
  #isOpen = true;

  constructor(cause: BatchCause, version: MonitorVersion, target: FeedTarget) {
    this.cause = cause;
    this.version = version;
    this.target = target;
  }

  /** False once it was committed, discarded, or ended by an error in `add` or by another feed. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /**
   * Takes one row update in the wire form of the monitor version. An error discards the feed.
   *
   * @throws InconsistencyError if it contradicts the replica; `PROTOCOL` or `INTEGER_RANGE` if it cannot be read;
   * `CLOSED` if the feed is not open.
   */
  add(table: string, uuid: string, update: Json): void {
    this.#mustBeOpen();
    try {
      const store = this.target.stores.get(table);
      if (store === undefined) throw new InconsistencyError("unknown-table", table, uuid);
      if (uuid !== store.spec.hiddenRow) this.take(store, uuid, readRowUpdate(this.version, table, update));
    } catch (error) {
      this.discard();
      throw error;
    }
  }

  /** Takes a whole `<table-updates>` object; see {@link RowFeed.add}. */
  addAll(updates: Json): void {
    try {
      for (const [table, uuid, update] of rowsOfTables(updates)) this.add(table, uuid, update);
    } catch (error) {
      this.discard();
      throw error;
    }
  }

  /**
   * Changes the replica in one step and informs its streams and listeners. `lastId`: the transaction id that came with
   * these rows.
   */
  commit(lastId?: string, cause: BatchCause = this.cause): Batch {
    this.#mustBeOpen();
    const lists = this.apply();
    this.#close();
    return this.target.publish(cause, lists, lastId);
  }

  /** Discards the rows. The replica does not change. */
  discard(): void {
    if (!this.#isOpen) return;
    this.#close();
    this.drop();
  }

  #close(): void {
    this.#isOpen = false;
    this.target.forget(this);
  }

  #mustBeOpen(): void {
    if (!this.#isOpen) throw new ClosedError("these rows were already committed or discarded");
  }

  protected abstract take(store: TableStore, uuid: Uuid, update: WireRowUpdate): void;
  protected abstract apply(): TableChanges[];
  protected abstract drop(): void;
}

/**
 * The whole content of the replica, sent again. The difference to the old content is worked out as the rows arrive:
 * equal rows keep their objects, and commit swaps tables and indexes in time that does not depend on the count of rows,
 * save one scan of the old rows if some are gone; {@link SnapshotFeed.settle} does that scan in slices beforehand.
 */
export class SnapshotFeed extends RowFeed {
  protected override take(store: TableStore, uuid: Uuid, update: WireRowUpdate): void {
    if (update.kind !== "insert")
      throw new OvsdbError("PROTOCOL", `${store.spec.name}: a snapshot must not have "${update.kind}" rows`, {
        origin: "remote",
      });
    if (!store.addToShadow(store.spec.codec.decodeFull(uuid, update.columns)))
      throw new InconsistencyError("row-twice", store.spec.name, uuid);
  }

  /** Returns a reader that takes rows of a table from their bytes. What it refuses must be parsed and given to {@link add}. */
  readerOf(table: string): RowReader | undefined {
    const store = this.target.stores.get(table);
    const between = beforeColumns(this.version);
    return store && exceptHidden(store, (cursor) => this.isOpen && store.packToShadow(cursor, between));
  }

  /**
   * After the last row, before commit: looks at so many old rows at most. True when there is nothing left to look at.
   */
  settle(rowsMax: number): boolean {
    if (!this.isOpen) return true;
    for (const store of this.target.stores.values()) if (!store.settleShadow(rowsMax)) return false;
    return true;
  }

  protected override apply(): TableChanges[] {
    this.settle(Number.POSITIVE_INFINITY);
    return Array.from(this.target.stores.values(), (store) => store.swapShadow());
  }

  protected override drop(): void {
    for (const store of this.target.stores.values()) store.dropShadow();
  }
}

/** An update of the rows that are there. Every row is checked against the replica and decoded before one is changed. */
export class UpdateFeed extends RowFeed {
  readonly #steps = new Map<TableStore, Map<RowRef, RowStep>>();
  readonly #readers = new Map<TableStore, RowReader>();

  /** Returns a reader that takes rows of a table from their bytes. What it refuses must be parsed and given to {@link add}. */
  readerOf(table: string): RowReader | undefined {
    const store = this.target.stores.get(table);
    if (store === undefined || this.version === 1) return undefined;
    if (!this.#readers.has(store)) {
      const packer = new RowPacker(store.spec.codec);
      this.#readers.set(
        store,
        exceptHidden(store, (cursor) => this.isOpen && this.#read(store, packer, cursor)),
      );
    }
    return this.#readers.get(store);
  }

  /** A row that contradicts the replica is refused too, so that {@link add} reports it. */
  #read(store: TableStore, packer: RowPacker, cursor: ByteCursor): boolean {
    const { position } = cursor;
    let start = packer.pack(cursor, MODIFY);
    const isInsert = start === -1;
    if (isInsert) {
      cursor.position = position;
      start = packer.pack(cursor, INSERT);
      if (start === -1) return false;
    }
    const rows = packer.slab as RowSlab;
    const ref = store.findPacked(rows, start);
    const before = store.row(ref);
    const steps = this.#stepsOf(store);
    if (steps.has(ref) || isInsert !== (before === undefined)) return false;
    const after = before === undefined ? rows.unpack(start) : rows.modify(start, before);
    if (after !== undefined) steps.set(ref, { before, after });
    return after !== undefined;
  }

  #stepsOf(store: TableStore): Map<RowRef, RowStep> {
    let steps = this.#steps.get(store);
    if (steps === undefined) {
      steps = new Map();
      this.#steps.set(store, steps);
    }
    return steps;
  }

  protected override take(store: TableStore, uuid: Uuid, update: WireRowUpdate): void {
    const steps = this.#stepsOf(store);
    const ref = store.find(uuid) ?? uuid;
    if (steps.has(ref)) throw new InconsistencyError("row-twice", store.spec.name, uuid);
    steps.set(ref, stepOf(store, uuid, store.row(ref), update));
  }

  protected override apply(): TableChanges[] {
    const lists: TableChanges[] = [];
    for (const [store, steps] of this.#steps) {
      const changes = new TableChanges(store.spec.name, store.spec.columns);
      for (const [ref, step] of steps) {
        if (step.before === step.after) continue;
        store.apply(ref, step);
        changes.note(step.before, step.after);
      }
      lists.push(changes);
    }
    return lists;
  }

  protected override drop(): void {
    this.#steps.clear();
  }
}

/** Leaves the hidden row to {@link RowFeed.add}, which drops it. */
function exceptHidden({ spec: { hiddenRow } }: TableStore, read: RowReader): RowReader {
  if (hiddenRow === undefined) return read;
  const hidden = new Token(`"${hiddenRow}"`);
  return (cursor) => !cursor.skip(hidden) && read(cursor);
}

/** What an update does to one row; the same row on both sides if it changes nothing. */
function stepOf(store: TableStore, uuid: Uuid, before: Row | undefined, update: WireRowUpdate): RowStep {
  const { codec, columns, name } = store.spec;
  if (update.kind === "insert") {
    if (before !== undefined) throw new InconsistencyError("insert-of-known-row", name, uuid);
    return { before, after: codec.decodeFull(uuid, update.columns) };
  }
  if (before === undefined) {
    throw new InconsistencyError(
      update.kind === "delete" ? "delete-of-unknown-row" : "modify-of-unknown-row",
      name,
      uuid,
    );
  }
  if (update.kind === "delete") return { before, after: undefined };
  if (update.kind === "replace") {
    const after = codec.replace(uuid, update.columns);
    return { before, after: sameColumns(before, after, columns) ? before : after };
  }
  const after: Row = codec.applyModify(before, update.columns);
  for (const column in update.columns) if (!sameValue(before[column], after[column])) return { before, after };
  return { before, after: before };
}
