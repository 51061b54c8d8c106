import { ValueError } from "../error/index.ts";
import type { Json, JsonObject } from "../wire/json.ts";
import type { Operation, OperationEncoder as Encoder } from "../operation/encoder.ts";
import { queryOf } from "../operation/dropped-condition.ts";
import { checkScope, TransactionScope } from "../value/scope.ts";
import { isNamedUuid, isUuid, type Uuid, uuidOfRow } from "../value/uuid.ts";
import { requireTargets } from "./expectations.ts";
import type { LaidOperation, OperationRole } from "./layout.ts";
import { recordMutations, type RowRecorder } from "./mutations.ts";
import { References, referringColumns } from "./references.ts";
import { type RowExpectationLike, rowExpectation } from "./rows.ts";
import { Survival } from "./survival.ts";
import { answered, InsertedRow, PendingCount, PendingRows } from "./symbols.ts";
import { checkColumns, rejectExtra, wrongCall } from "./wrong-call.ts";

/** How many operations one transaction may have; ovsdb-server itself has no limit but its memory. */
export const OPERATIONS_MAX = 1_000_000;

export type InsertOptions = {
  /**
   * A uuid chosen by the caller. ovsdb-server accepts it since version 2.13 (ovsdb-server(7) §5.2.1). If the caller
   * chooses the uuids of all inserted rows and the reply is lost, rows that exist do not prove that the transaction was
   * committed.
   */
  readonly uuid?: Uuid | undefined;
};

/** The number of rows that an operation changes. */
export class RowsTouched extends PendingCount {
  /** See `Touched.expect`. */
  expect(rows: RowExpectationLike, extra?: never): this {
    rejectExtra(extra, "expect({ min: 1, max: 5 })");
    const operation = this.operation as LaidOperation;
    if (this.scope?.isOpen !== true) throw alreadySent(operation.table);
    operation.expectation = rowExpectation(rows);
    return this;
  }
}

function alreadySent(table: string | undefined): ValueError {
  const reason = "the transaction was already sent; add operations only inside the function given to transact";
  return new ValueError(table, undefined, reason);
}

/** The rows that meet a condition. Each method adds one operation. */
export class Selection {
  readonly #builder: TransactionBuilder;
  readonly #encoder: Encoder;
  readonly #table: string;
  readonly #given: unknown;
  readonly #where: Json[];
  constructor(builder: TransactionBuilder, encoder: Encoder, table: string, where: unknown) {
    this.#builder = builder;
    this.#encoder = encoder;
    this.#table = table;
    this.#given = where;
    this.#where = builder.scope.run(() => encoder.where(table, where));
    // An assignment to a column would write nothing.
    Object.freeze(this);
  }

  /** Sets columns. A member that is `undefined` clears an optional column; a missing member leaves its column alone. */
  update(row: object, extra?: never): RowsTouched {
    const usage = "update({ column: value })";
    rejectExtra(extra, usage);
    checkColumns(row, usage);
    const encoded = this.#builder.scope.run(() => this.#encoder.updateRow(this.#table, row));
    if (Object.keys(row).length === 0) {
      throw new ValueError(
        this.#table,
        undefined,
        "an update without columns changes nothing; name at least one column",
      );
    }
    return this.#touch("update", { row: encoded });
  }

  /** Changes columns relative to their present value on the server. */
  mutate(write: (row: RowRecorder) => unknown, extra?: never): RowsTouched {
    const usage = "mutate((row) => row.column.insert(value))";
    rejectExtra(extra, usage);
    if (typeof write !== "function") throw wrongCall("mutate needs a function", usage);
    const mutations = this.#builder.scope.run(() => recordMutations(this.#table, this.#encoder, write));
    if (mutations.length === 0) {
      throw new ValueError(
        this.#table,
        undefined,
        "the mutate function made no change; call a method such as m.column.insert(…)",
      );
    }
    return this.#touch("mutate", { mutations });
  }

  delete(extra?: never): RowsTouched {
    rejectExtra(extra, "tx.where(table, condition).delete()");
    return this.#touch("delete", {});
  }

  select(columns?: readonly string[]): PendingRows<Record<string, unknown>> {
    const members: Record<string, Json> = { where: this.#where };
    if (columns !== undefined) {
      if (!Array.isArray(columns)) throw wrongCall("the columns must be an array", 'select(["name"])');
      const names = this.#encoder.columns(this.#table, columns);
      // Without `_uuid`, the server would merge rows that have equal values.
      members["columns"] = names.includes("_uuid") ? names : ["_uuid", ...names];
    }
    const operation = this.#builder.add("caller", { op: "select", table: this.#table, ...members });
    return new PendingRows(operation, this.#builder.scope);
  }

  #touch(op: "update" | "mutate" | "delete", members: JsonObject): RowsTouched {
    this.#rejectMissingValues();
    const operation = { op, table: this.#table, where: this.#where, ...members };
    return new RowsTouched(this.#builder.add("caller", operation), this.#builder.scope);
  }

  /** With `{ tag: request.tag }`, a request without a tag would change all untagged rows. */
  #rejectMissingValues(): void {
    if (typeof this.#given !== "object" || Object.values(this.#given as object).some((value) => value !== undefined))
      return;
    const [column] = Object.keys(this.#given as object);
    const remedy = `if you mean all rows in which it is empty, write [["${column}", "==", undefined]]`;
    throw new ValueError(this.#table, column, `is undefined in the condition of a write; ${remedy}`);
  }
}

/**
 * Collects the operations of one transaction (RFC 7047 §5.2) and checks each call. Pure: nothing is sent.
 * `Transaction<Schema>` is its typed interface.
 */
export class TransactionBuilder {
  readonly operations: LaidOperation[] = [];
  /** @internal */
  readonly scope: TransactionScope = new TransactionScope();
  readonly #encoder: Encoder;
  readonly #inserted: InsertedRow[] = [];
  #nextId = 0;

  constructor(encoder: Encoder) {
    this.#encoder = encoder;
  }

  insert(table: string, row: object, options?: InsertOptions): InsertedRow {
    const usage = "tx.insert(table, { column: value })";
    if (typeof table !== "string") throw wrongCall("the table must be a name", usage);
    checkColumns(row, usage);
    if (options !== undefined && (typeof options !== "object" || Object.keys(options).some((name) => name !== "uuid")))
      rejectExtra(options, usage);
    const uuidName = `row${this.#nextId}`;
    const json = this.scope.run(() => this.#encoder.insert(table, row, { uuid: options?.uuid, uuidName }));
    const inserted = new InsertedRow(this.add("caller", json), table, uuidName, this.scope);
    this.#inserted.push(inserted);
    return inserted;
  }

  /** `where` is an object of equal columns, a list of `[column, function, value]`, or `true` for every row. */
  where(table: string, where: unknown, extra?: never): Selection {
    rejectExtra(extra, "tx.where(table, { column: value, column: value })");
    return new Selection(this, this.#encoder, table, where);
  }

  /** One row by its uuid; `table` is a name or a replica's table. */
  row(table: string | { readonly name: string }, row: unknown, extra?: never): Selection {
    rejectExtra(extra, "tx.row(table, uuid).update({ column: value })");
    if (table === undefined || table === null) throw wrongCall("the table is missing", "tx.row(table, uuid)");
    const uuid = uuidOfRow(row);
    const name = typeof table === "string" ? table : table.name;
    if (!isUuid(uuid) && !isNamedUuid(uuid))
      throw new ValueError(name, "_uuid", `${JSON.stringify(uuid)} is not a uuid; give the _uuid of a row`);
    return this.where(name, [["_uuid", "==", uuid]]);
  }

  select(
    table: string,
    options: { readonly where?: unknown; readonly columns?: readonly string[] } = {},
    extra?: never,
  ): PendingRows<Record<string, unknown>> {
    const { where, columns } = queryOf(this.#encoder, table, options, extra);
    return this.where(table, where).select(columns);
  }

  /**
   * The transaction continues only once the rows selected by `where` are (`==`) or are not (`!=`) these rows, compared
   * in `columns` (RFC 7047 §5.2.6). `timeout` is in milliseconds. It has no default, because without it the server
   * waits forever. With 0 the transaction fails at once if the rows differ.
   */
  waitUntil(
    table: string,
    wait: {
      readonly where: unknown;
      readonly columns?: readonly string[];
      readonly until: "==" | "!=";
      readonly rows: readonly object[];
      readonly timeout: number;
    },
  ): void {
    const json = this.scope.run(() => this.#encoder.wait(table, wait));
    this.add("caller", json);
  }

  /** Writes a text into the database's log with the transaction (RFC 7047 §5.2.9). */
  comment(text: string): void {
    if (text === undefined) throw wrongCall("the text is missing", "tx.comment(text)");
    this.add("caller", this.#encoder.comment(text));
  }

  /**
   * Fails the transaction unless this client holds the lock (RFC 7047 §5.2.10). `transact(…, { lock })` adds it for
   * you.
   */
  assertLock(name: string): void {
    this.add("lock", this.#encoder.assert(name));
  }

  /** Makes the transaction fail on purpose (RFC 7047 §5.2.8): a dry run. */
  abort(): void {
    this.add("caller", this.#encoder.abort());
  }

  /** With `durable`, the reply comes only when the change is on disk (RFC 7047 §5.2.7). Clusters always do that. */
  commit(durable: boolean): void {
    this.add("caller", this.#encoder.commit(durable));
  }

  /** @internal */
  add(role: OperationRole, json: Operation): LaidOperation {
    const { op, table } = json;
    if (!this.scope.isOpen) throw alreadySent(table);
    if (this.operations.length >= OPERATIONS_MAX)
      throw new ValueError(table, undefined, `a transaction can have at most ${OPERATIONS_MAX} operations; split it`);
    const operation: LaidOperation = { id: this.#nextId++, role, op, table, json, expectation: undefined };
    this.operations.push(operation);
    return operation;
  }

  /**
   * Refuses further operations: they would not be sent. `result` is what the builder function has returned.
   *
   * @internal
   *
   * @throws ValueError if the result has a placeholder of another transaction.
   */
  close(result?: unknown): void {
    this.scope.isOpen = false;
    if (typeof result === "object") this.scope.run(() => answered(result, checkScope));
  }

  /**
   * ovsdb-server deletes a row of a non-root table at once if no strong reference points to it. So each such row needs a parent, and
   * the parent must exist. Returns undefined if all inserted rows plainly exist after the commit.
   *
   * @internal
   *
   * @throws ValueError for the first inserted row without a reference in this transaction.
   */
  checkReferences(): Survival | undefined {
    const references = this.#referencesToInserted();
    requireTargets(this.operations, this.#encoder.schema, references);
    return references && new Survival(references);
  }

  #referencesToInserted(): References | undefined {
    if (this.#inserted.length === 0) return undefined;
    const dependent = this.#inserted.filter(({ table }) => !this.#encoder.isRoot(table));
    if (dependent.length === 0 && !this.operations.some(({ op }) => op === "delete")) return undefined;
    const { schema } = this.#encoder;
    const references = new References(this.operations, schema);
    for (const { table, namedUuid } of dependent) {
      if (references.holders.has(namedUuid)) continue;
      const columns = referringColumns(schema, table).map((each) => `${each.table}.${each.column.name}`);
      throw new ValueError(
        table,
        undefined,
        `no row refers to the inserted row, so ovsdb-server would delete it at once; in the same transaction, add it to ${columns.join(" or ")}`,
      );
    }
    return references;
  }
}
