/** The types of transactions on a known schema. {@link TransactionBuilder} and `EditBuilder` implement them. */
import type { AnySchema } from "../schema/define.ts";
import type {
  ColumnName,
  InsertOf,
  MutatorsOf,
  RowOf,
  TableName,
  UpdateOf,
  WhereAmong,
  WhereOf,
} from "../schema/row-types.ts";
import type { Given, NamedUuid, OrRows, RowWithUuid, Uuid, UuidOrRow } from "../value/uuid.ts";
import type { InsertOptions } from "./builder.ts";
import type { RowExpectationLike } from "./rows.ts";
import type { InsertedRow, PendingCount, PendingRows } from "./symbols.ts";

/** A table of a replica with rows of type `R`. */
type TableWith<R> = { readonly name: string; get(uuid: never): R | undefined };
type TableOf<R> = R extends { readonly _uuid: Uuid<infer T> } ? T : string;

/**
 * A row that this transaction inserts. Inside the transaction, use it wherever a uuid is expected. If the function
 * returns it, `transact` resolves with the row's uuid in its place. Any other transaction refuses it.
 */
export type NewRow<T extends string> = InsertedRow<T> & NamedUuid<T>;

/** The number of rows that an operation changes. If the function returns it, `transact` resolves with the number. */
export interface Touched extends PendingCount {
  /**
   * If another number of rows matches, nothing is committed, and `transact` rejects with `ExpectationError`. The default is
   * `{ min: 1 }` for an update or mutation of a row by its uuid, or of the parent of a new or moved row. Bounds other than
   * "at least one" and "none" take a second request, unless the row is given by its uuid.
   */
  expect(rows: RowExpectationLike): this;
}

/** The rows that meet a condition. Each method adds one operation of RFC 7047 §5.2. */
export interface RowsOf<S extends AnySchema, T extends TableName<S>> {
  /** Sets columns. `undefined` clears an optional column. Columns that are not named keep their value. */
  update(row: OrRows<UpdateOf<S, T>>): Touched;
  /** Changes columns relative to the value that they have on the server, as in `(m) => m.ports.insert(port)`. */
  mutate(write: (row: MutatorsOf<S, T>) => unknown): Touched;
  delete(): Touched;
  /** Every row has `_uuid`, whether `columns` names it or not. */
  select<C extends ColumnName<S, T> | "_uuid" = ColumnName<S, T>>(columns?: readonly C[]): PendingRows<RowOf<S, T, C>>;
}

/**
 * Collects the operations of one transaction (RFC 7047 §5.2). Each call checks its arguments against the server's
 * schema and throws a `ValueError`. Nothing is sent before the function returns.
 */
export interface Transaction<S extends AnySchema = AnySchema> {
  /**
   * A row of a table that is not a root table needs a row that refers to it, in the same transaction. If the function
   * returns the row and it would not exist, `transact` rejects with `ExpectationError`.
   */
  insert<T extends TableName<S>>(table: T, row: OrRows<InsertOf<S, T>>, options?: InsertOptions): NewRow<T>;
  /**
   * Selects rows: by columns that all have these values, as in `{ name: "sw0" }`, by a list of clauses that all hold,
   * as in `[["nb_cfg", ">", 5]]`, or every row with `true`.
   */
  where<T extends TableName<S>>(table: T, where: OrRows<WhereOf<S, T>>): RowsOf<S, T>;
  /** One row, given as itself or by its uuid. The table is given by name, as a table of a replica, or as a view. */
  row<R extends object>(
    table: TableWith<R>,
    uuid: Uuid<Given<TableOf<R>>> | NamedUuid<Given<TableOf<R>>> | RowWithUuid<Given<TableOf<R>>>,
  ): RowsOf<S, TableOf<R> & TableName<S>>;
  row<T extends TableName<S>>(
    table: T,
    uuid: Uuid<Given<T>> | NamedUuid<Given<T>> | RowWithUuid<Given<T>>,
  ): RowsOf<S, T>;
  /** Reads rows inside the transaction. If the function returns the result, `transact` resolves with the rows. */
  select<T extends TableName<S>, C extends ColumnName<S, T> | "_uuid" = ColumnName<S, T>>(
    table: T,
    options?: { readonly where?: OrRows<WhereOf<S, T>>; readonly columns?: readonly C[] },
  ): PendingRows<RowOf<S, T, C>>;
  /**
   * Lets the transaction continue only once the selected rows are, or are not, these rows (RFC 7047 §5.2.6). `timeout`
   * is in milliseconds; with 0 the transaction fails at once if the rows differ.
   */
  waitUntil<T extends TableName<S>>(
    table: T,
    wait: {
      readonly where: OrRows<WhereOf<S, T>>;
      readonly columns?: readonly (ColumnName<S, T> | "_uuid" | "_version")[];
      readonly until: "==" | "!=";
      readonly rows: readonly Partial<RowOf<S, T>>[];
      readonly timeout: number;
    },
  ): void;
  /** Writes a text into the database's log with the transaction. */
  comment(text: string): void;
  /** Fails the transaction unless this client holds the lock. Prefer the option `lock` of `transact`. */
  assertLock(name: string): void;
  /** Makes the transaction fail on purpose. Prefer the option `dryRun` of `transact`. */
  abort(): void;
  /** With `durable`, the reply waits until the change is on disk. Clusters always do that. */
  commit(durable: boolean): void;
}

/**
 * A transaction that reads from a replica. The server commits it only if everything that was read through it still holds;
 * otherwise the function runs again. What the function reads from the replica directly is not verified. Reads include
 * the writes that the same edit has made before. See `Database.edit`.
 *
 * ```ts
 * await db.edit(nb, (tx) => {
 *   const [found] = tx.readWhere(nb.Logical_Switch, { name: "sw0" });
 *   if (found === undefined) tx.insert("Logical_Switch", { name: "sw0" });
 *   else tx.update(found, { other_config: new Map(found.other_config).set("mtu", "1400") });
 * });
 * ```
 *
 * An edit that inserts rows is never applied twice. For others, ovsdb-server may do so when the cluster is slow; set
 * `retryWrites` where that matters, for example when you count.
 */
export interface Edit<S extends AnySchema = AnySchema> extends Transaction<S> {
  /**
   * A row by its uuid; `undefined` if there is none, which is verified too. The columns that the function looks at are
   * verified.
   */
  read<R extends object>(
    table: TableWith<R>,
    uuid: Uuid<Given<TableOf<R>>> | NamedUuid<Given<TableOf<R>>> | RowWithUuid<Given<TableOf<R>>>,
  ): R | undefined;
  /**
   * All rows that meet a condition as in {@link Transaction.where}. It is verified that the same rows still meet it, so
   * an empty result allows to insert a row that must not exist twice. `_uuid` of a row that this edit inserted is the
   * object that `insert` returned.
   */
  readWhere<R extends object>(
    table: TableWith<R>,
    where:
      | { readonly [C in keyof R]?: R[C] | UuidOrRow<R[C]> }
      | OrRows<WhereAmong<S, Given<TableOf<R>> & TableName<S>, keyof Given<R>>>
      | true,
  ): readonly R[];
  /**
   * Sets columns of a row that was read. Columns that have these values already are not sent. `undefined` if nothing
   * is.
   */
  update<T extends TableName<S>>(
    row: { readonly _uuid: Uuid<T> },
    patch: OrRows<UpdateOf<S, Given<T>>>,
  ): Touched | undefined;
  /** Deletes a row that was read. */
  delete(row: { readonly _uuid: Uuid }): Touched;
}
