import { ValueError } from "../error/index.ts";
import { argumentError } from "../safety.ts";
import { checkSafetyOptions } from "../util/safety-options.ts";
import type { Json, JsonObject } from "../wire/json.ts";
import type { Operation, OperationEncoder as Encoder } from "../operation/encoder.ts";
import { queryOf } from "../operation/dropped-condition.ts";
import { checkScope, TransactionScope } from "../value/scope.ts";
import { isNamedUuid, isUuid, type Uuid, uuidOfRow } from "../value/uuid.ts";
import type { LaidOperation, OperationRole } from "./layout.ts";
import { recordMutations, type RowRecorder } from "./mutations.ts";
import { References, referringColumns } from "./references.ts";
import { type RowExpectationLike, rowExpectation } from "./rows.ts";
import { Survival } from "./survival.ts";
import { answered, InsertedRow, PendingCount, PendingRows } from "./symbols.ts";
import { rejectDryRun, wrongCall } from "./wrong-call.ts";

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
  readonly #builder: TransactionBuilder;
  readonly #operation: LaidOperation;
  readonly #where: Json[];
  constructor(builder: TransactionBuilder, operation: LaidOperation, where: Json[]) {
    super(operation, builder.scope);
    this.#builder = builder;
    this.#operation = operation;
    this.#where = where;
  }

  /**
   * `transact` rejects with `ExpectationError` if another number of rows is changed. The server checks "at least one"
   * and "none", and commits nothing if they are not met. Other numbers are known only after the commit; `error.details`
   * says so.
   */
  expect(rows: RowExpectationLike): this {
    if (typeof rows !== "number") {
      if (rows === undefined || rows === null) throw wrongCall("the number of rows is missing", "expect({ min: 1 })");
      checkSafetyOptions("expect", rows, { options: { min: "number", max: "number" } }, argumentError);
    }
    const expectation = rowExpectation(rows);
    this.#operation.expectation = expectation;
    const table = this.#operation.table;
    if (table !== undefined && (expectation.min >= 1 || expectation.max === 0)) {
      const until = expectation.min >= 1 ? "!=" : "==";
      this.#builder.add(
        "expect",
        { op: "wait", table, timeout: 0, where: this.#where, columns: ["_uuid"], until, rows: [] },
        { expectation, before: this.#operation },
      );
    }
    return this;
  }
}

/** The rows that meet a condition. Each method adds one operation. */
export class Selection {
  readonly #builder: TransactionBuilder;
  readonly #encoder: Encoder;
  readonly #table: string;
  readonly #where: Json[];
  constructor(builder: TransactionBuilder, encoder: Encoder, table: string, where: Json[]) {
    this.#builder = builder;
    this.#encoder = encoder;
    this.#table = table;
    this.#where = where;
  }

  /** Sets columns. A member that is `undefined` clears an optional column; a missing member leaves its column alone. */
  update(row: object, extra?: never): RowsTouched {
    rejectDryRun(extra);
    if (row === undefined || row === null) throw wrongCall("the new values are missing", "update({ column: value })");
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
    rejectDryRun(extra);
    if (typeof write !== "function")
      throw wrongCall("mutate needs a function", "mutate((row) => row.column.insert(value))");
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
    rejectDryRun(extra);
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
    const operation = { op, table: this.#table, where: this.#where, ...members };
    return new RowsTouched(this.#builder, this.#builder.add("caller", operation), this.#where);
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
    if (row === undefined || row === null) throw wrongCall("the row is missing", usage);
    if (row instanceof Promise) throw wrongCall("the row is a promise; await it before the transaction", usage);
    rejectDryRun(options);
    const uuidName = `row${this.#nextId}`;
    const json = this.scope.run(() => this.#encoder.insert(table, row, { uuid: options?.uuid, uuidName }));
    const inserted = new InsertedRow(this.add("caller", json), table, uuidName, this.scope);
    this.#inserted.push(inserted);
    return inserted;
  }

  /** `where` is an object of equal columns, a list of `[column, function, value]`, or `true` for every row. */
  where(table: string, where: unknown): Selection {
    const clauses = this.scope.run(() => this.#encoder.where(table, where));
    return new Selection(this, this.#encoder, table, clauses);
  }

  /** One row by its uuid; `table` is a name or a replica's table. */
  row(table: string | { readonly name: string }, row: unknown): Selection {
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
  ): PendingRows<Record<string, unknown>> {
    const { where, columns } = queryOf(this.#encoder, table, options);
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
  add(
    role: OperationRole,
    json: Operation,
    more: { readonly expectation?: LaidOperation["expectation"]; readonly before?: LaidOperation } = {},
  ): LaidOperation {
    const { op, table } = json;
    if (!this.scope.isOpen)
      throw new ValueError(
        table,
        undefined,
        "the transaction was already sent; add operations only inside the function given to transact",
      );
    if (this.operations.length >= OPERATIONS_MAX)
      throw new ValueError(table, undefined, `a transaction can have at most ${OPERATIONS_MAX} operations; split it`);
    const operation: LaidOperation = { id: this.#nextId++, role, op, table, json, expectation: more.expectation };
    // An expectation applies right before its operation, because earlier operations may have made the rows.
    if (more.before === undefined) this.operations.push(operation);
    else this.operations.splice(this.operations.lastIndexOf(more.before), 0, operation);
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

  /** @internal Runs a function on a closed builder, and returns the operations that it adds. They are not kept. */
  tryOut(build: () => void): LaidOperation[] {
    const count = this.operations.length;
    this.scope.isOpen = true;
    try {
      build();
      return this.operations.slice(count);
    } finally {
      this.scope.isOpen = false;
      this.operations.length = count;
    }
  }

  /**
   * ovsdb-server deletes a row of a non-root table at once if no strong reference points to it. An insert would then
   * return the uuid of a row that never exists. Returns undefined if all inserted rows plainly exist after the commit.
   *
   * @internal
   *
   * @throws ValueError for the first inserted row without a reference in this transaction.
   */
  checkReferences(): Survival | undefined {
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
    return new Survival(references);
  }
}
