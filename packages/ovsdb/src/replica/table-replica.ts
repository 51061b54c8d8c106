/** One table of a replica. */
import { matcherOf } from "../datum/local.ts";
import { ValueError } from "../error/index.ts";
import { encodeCondition } from "../operation/condition.ts";
import { hasWhere, rejectDroppedCondition } from "../operation/dropped-condition.ts";
import { synchronous } from "../safety.ts";
import { checkScope } from "../value/scope.ts";
import {
  isUuid,
  type OrRows,
  type RowWithUuid,
  type TableOfUuid,
  type Uuid,
  type UuidOrRow,
  uuidOfRow,
} from "../value/uuid.ts";
import { show } from "../value/atom-encoder.ts";
import { unpacked } from "../value/packed-row.ts";
import type { Row } from "../value/row-codec.ts";
import type { Value } from "../value/value.ts";
import { changesOfTable } from "./batch.ts";
import type { Change, ChangeKind } from "./change.ts";
import { ChangeStream } from "./change-stream.ts";
import type { Hub, Subscription } from "./hub.ts";
import type { IndexDefinition } from "./index-definition.ts";
import type { ChangesOptions } from "./stream-options.ts";
import type { KeyLike, MultiIndex, TableIndex, UniqueIndex } from "./table-index.ts";
import type { TableStore } from "./table-store.ts";
import { type UntilOptions, until } from "./until.ts";

/** A stream of changes. It is subscribed from the moment it is made; `return()`, its signal or `await using` end it. */
export type ChangesOf<R = Row> = AsyncIterableIterator<Change<R>> & AsyncDisposable;

/** The uuids of these rows, tagged with their table if that is known. */
export type UuidOf<R> = R extends { readonly _uuid: infer U extends Uuid } ? U : Uuid;

/** The tables that a value refers to. */
type TablesIn<V> =
  V extends ReadonlyMap<infer K, infer E> ? TableIn<K | E> : V extends ReadonlySet<infer E> ? TableIn<E> : TableIn<V>;
type TableIn<V> = V extends RowWithUuid<infer T> ? T : TableOfUuid<V>;
/** A row, or the uuid of one, that these columns can refer to. */
type Referred<R, C extends keyof R> = string extends keyof R
  ? Uuid | RowWithUuid
  : Uuid<TablesIn<R[C]>> | RowWithUuid<TablesIn<R[C]>>;

/** A unique index as a function: the row that has these values, in the order of the index's columns. */
export type Lookup<R = Row, K extends readonly unknown[] = readonly Value[]> = {
  (...key: { [P in keyof K]: UuidOrRow<K[P]> }): R | undefined;
  (...key: K): R | undefined;
};

/**
 * What a key of an index is: the column's value, a tuple for several columns, a member, or whatever the function gives.
 */
export type KeyOf<R, D> = D extends { readonly columns: infer C extends readonly (keyof R)[] }
  ? { readonly [I in keyof C]?: R[C[I] & keyof R] }
  : D extends { readonly each: infer C extends keyof R }
    ? R[C] extends ReadonlySet<infer M>
      ? M
      : R[C] extends ReadonlyMap<infer K, unknown>
        ? K
        : never
    : D extends { readonly column: infer C extends keyof R; readonly key: unknown }
      ? (R[C] extends ReadonlyMap<unknown, infer V> ? V : never) | undefined
      : D extends { readonly column: infer C extends keyof R }
        ? R[C]
        : D extends { readonly key: (row: never) => infer K }
          ? K
          : never;

/** The index that a definition makes. */
export type IndexOf<R, D> = D extends { readonly unique: true }
  ? UniqueIndex<R, KeyOf<R, D>>
  : MultiIndex<R, KeyOf<R, D>>;

/**
 * A table that follows the server. It changes in whole server updates only, never while your code runs without `await`;
 * rows are immutable and a changed row is a new object.
 *
 * `R` is the type of a row. `I` maps the names of the indexes to the values of their columns; without it, `byIndex` has
 * no members. `W` is the type of a condition.
 */
export class TableReplica<R = Row, I = unknown, W = never> implements Iterable<R> {
  readonly #store: TableStore;
  readonly #hub: Hub;
  #byIndex: { [name: string]: Lookup } | undefined;

  constructor(store: TableStore, hub: Hub) {
    this.#store = store;
    this.#hub = hub;
  }

  get name(): string {
    return this.#store.spec.name;
  }

  /** The replicated columns, without `_uuid`. */
  get columns(): readonly string[] {
    return this.#store.spec.columns;
  }

  /** Count of rows. */
  get size(): number {
    return this.#store.size;
  }

  /** The replica's `version` when this table last changed; 0 if it never did. */
  get version(): number {
    return this.#store.version;
  }

  /**
   * Returns the present row for a uuid, or for a row from another time, replica or view.
   *
   * @throws ValueError if the text is not a uuid, such as a name.
   */
  get(wanted: UuidOf<R> | { readonly _uuid: UuidOf<R> }): R | undefined {
    const uuid = uuidOfRow(wanted) as Uuid;
    if (typeof uuid !== "string") checkScope(uuid, this.name, "_uuid");
    const row = this.#store.get(uuid) as R | undefined;
    if (row !== undefined || typeof uuid !== "string") return row;
    if (!isUuid(uuid))
      throw new ValueError(
        this.name,
        "_uuid",
        `${JSON.stringify(uuid)} is not a uuid; to find a row by another column, use find, byIndex or index`,
      );
    return this.#store.get(uuid.toLowerCase()) as R | undefined;
  }

  /** @throws ValueError as {@link get}. */
  has(wanted: UuidOf<R> | { readonly _uuid: UuidOf<R> }): boolean {
    return this.get(wanted) !== undefined;
  }

  /**
   * Returns the rows of this table that refer to a row, in any replicated column or in the given one:
   * `nb.Logical_Switch.referringTo(port)`. The first call fills an index; later calls do not read the table.
   *
   * @throws ValueError if `target` is neither a row nor a uuid, or if no such column is replicated.
   */
  referringTo<C extends Exclude<keyof R & string, "_uuid">>(target: Referred<R, C>, column?: C): R[] {
    const uuid = uuidOfRow(target) as Uuid;
    checkScope(uuid, this.name, column);
    if (!isUuid(uuid)) throw new ValueError(this.name, column, `${show(uuid)} is not a uuid; give a row or its _uuid`);
    const { schema, columns } = this.#store.spec;
    const isReference = (name: string): boolean => {
      const type = schema.columns.get(name)?.type;
      return (type?.key.refTable ?? type?.value?.refTable) !== undefined;
    };
    const names = column === undefined ? columns.filter(isReference) : [column];
    if (names.length === 0)
      throw new ValueError(this.name, undefined, "no replicated column is a reference; add one to the selection");
    const found = names.flatMap((references) => this.#store.index({ references }).get(uuid.toLowerCase()) as Row[]);
    return [...new Set(found)] as R[];
  }

  /**
   * All rows, in no particular order. A loop that awaits in between sees the changes made meanwhile; {@link rows} is
   * one moment.
   */
  [Symbol.iterator](): IterableIterator<R> {
    return this.#store.values() as IterableIterator<R>;
  }

  /** Returns all rows at this moment, as a new array. */
  rows(): R[];
  rows(condition?: unknown): R[] {
    if (condition === false || condition instanceof Object)
      throw new ValueError(this.name, undefined, "rows takes no condition; write filter({ column: value })");
    return this.#store.rows() as R[];
  }

  /**
   * Returns the first row that meets a predicate or a condition, as {@link filter} takes them. It reads every row; for frequent
   * lookups, use {@link index}.
   */
  find(test: ((row: R) => boolean) | OrRows<W>): R | undefined {
    for (const row of this.#matching(test)) return row;
    return undefined;
  }

  /**
   * Returns all rows that meet a predicate, or a condition as in `tx.where`, such as `[["tag", ">", 5]]`. A condition selects the
   * rows that it selects on the server. It reads every row.
   *
   * @throws ValueError if the condition does not fit the table, or names a column that is not replicated.
   */
  filter(test: ((row: R) => boolean) | OrRows<W>): R[] {
    return [...this.#matching(test)];
  }

  *#matching(test: unknown): Generator<R> {
    if (typeof test === "function") {
      for (const row of this) if (synchronous(test(row), "filter, find or until")) yield row;
      return;
    }
    const { schema, columns } = this.#store.spec;
    const clauses = encodeCondition(schema, test);
    const read = clauses.flatMap((clause) => (Array.isArray(clause) ? [clause[0] as string] : []));
    for (const column of read)
      if (column !== "_uuid" && !columns.includes(column))
        throw new ValueError(this.name, column, "is not replicated; add it to the columns of the replica or view");
    yield* this.#store.select(read, matcherOf(schema, clauses)) as Generator<R>;
  }

  /**
   * Lookup by the unique indexes of the schema, named by their columns joined with "_": `byIndex.name("sw0")`,
   * `byIndex.datapath_tunnel_key(datapath, 5)`. An index is there only if all its columns are replicated. If only
   * the program's schema has the index, several rows can share a key, and the result is one of them.
   */
  get byIndex(): { readonly [N in keyof I]: Lookup<R, I[N] & readonly unknown[]> } {
    if (this.#byIndex === undefined || Object.keys(this.#byIndex).length !== this.#store.named.size) {
      this.#byIndex = Object.create(null) as { [name: string]: Lookup };
      for (const [name, index] of this.#store.named) this.#byIndex[name] = lookup(index);
    }
    return this.#byIndex as never;
  }

  /**
   * Returns an index by any key. It follows every change and resync; see {@link IndexDefinition}. Filling it takes time
   * once, in proportion to the rows; the same definition gives the same index again.
   *
   * @throws ValueError if a column is not replicated or not of the right kind.
   */
  index<const D extends IndexDefinition<R>>(definition: D): IndexOf<R, D> {
    return this.#store.index(definition as unknown as IndexDefinition) as unknown as IndexOf<R, D>;
  }

  /** Returns the rows of the table and then its changes, one row at a time. */
  changes(options: ChangesOptions<R> = {}): ChangesOf<R> {
    const usage = "changes({ where: (row) => row.column === value })";
    rejectDroppedCondition(this.#store.spec.schema, options, usage);
    if (options.where !== undefined && options.where !== true && typeof options.where !== "function")
      throw new ValueError(this.name, undefined, `the condition of changes must be a function; write ${usage}`);
    return new ChangeStream(this.#store, this.#hub, options as unknown as ChangesOptions) as unknown as ChangesOf<R>;
  }

  /**
   * Calls `listener` for each change when the whole update has been applied, in the order inserted, updated, deleted.
   * "change" means every kind; "initial" rows are those of the first snapshot. To unsubscribe, call the result,
   * or hold it with `using`.
   *
   * An error that a listener throws becomes an uncaught exception, which ends the process by default, so catch errors in the
   * listener. The other listeners still run.
   */
  on<K extends ChangeKind | "change">(
    kind: K,
    listener: (
      row: R,
      change: K extends ChangeKind
        ? Extract<Change<R>, { kind: K | (K extends "initial" | "insert" ? "initial" | "insert" : K) }>
        : Change<R>,
    ) => void,
  ): Subscription {
    if (typeof listener !== "function") throw new TypeError("the listener is not a function");
    const call = listener as unknown as (row: Row, change: unknown) => void;
    return this.#hub.onTable(this.name, (changes, batch) => {
      for (const change of changesOfTable(batch.cause, changes, kind)) {
        try {
          call(change.row, change);
        } catch (error) {
          this.#hub.report(error);
        }
      }
    });
  }

  /**
   * Resolves with a row for which the predicate returns true, now or as soon as there is one.
   *
   * @throws ClosedError when the replica closes; the signal's reason; whatever the predicate throws.
   */
  until(predicate: (row: R) => boolean, options: UntilOptions = {}): Promise<R> {
    // With a limit or a signal, these may be the options that the program also passes to `select`.
    if (hasWhere(options) && options.timeoutMs === undefined && options.signal === undefined) {
      const reason = "until has no option where; write until((row) => row.column === value)";
      return Promise.reject(new ValueError(this.name, undefined, reason));
    }
    return until<R>(
      this.#hub,
      () => this.find(predicate),
      (settle) =>
        this.#hub.onTable(this.name, ({ inserted, updated }) =>
          settle(() => {
            const holds = (row: Row): boolean => synchronous(predicate(row as R), "until");
            const found = inserted.find((row) => holds(unpacked(row))) ?? updated.find(({ row }) => holds(row))?.row;
            return found && (unpacked(found) as R);
          }),
        ),
      options,
    );
  }
}

function lookup(index: TableIndex): Lookup {
  return (...key) => {
    const found = index.get((key.length === 1 ? key[0] : key) as KeyLike);
    return (Array.isArray(found) ? found[0] : found) as Row | undefined;
  };
}
