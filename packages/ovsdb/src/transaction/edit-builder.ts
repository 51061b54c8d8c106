import { meetsEncoded } from "../datum/local.ts";
import { ValueError } from "../error/index.ts";
import { type Json, type JsonObject, stringifyJson } from "../wire/json.ts";
import type { Operation, OperationEncoder } from "../operation/encoder.ts";
import { type Place, writesColumn } from "./written.ts";
import { checkScope } from "../value/scope.ts";
import { isNamedUuid, isUuid, uuidOfRow } from "../value/uuid.ts";
import type { Row } from "../value/row-codec.ts";
import type { Value } from "../value/value.ts";
import { type InsertOptions, type RowsTouched, TransactionBuilder } from "./builder.ts";
import { isCostlyToSend, type LargeRead } from "./large-reads.ts";
import { withDifferences } from "./large-writes.ts";
import type { LaidOperation, OperationRole } from "./layout.ts";
import { idOf, OwnWrites } from "./own-writes.ts";
import { onlyRow, References } from "./references.ts";
import {
  areTooMany,
  type Comparison,
  type Condition,
  compareFound,
  compareTable,
  conditionOf,
  hasChanged,
  type ReadableTable,
  type Search,
  search,
  uniqueKey,
} from "./searches.ts";
import { Survival } from "./survival.ts";
import type { InsertedRow } from "./symbols.ts";
import { checkColumns, rejectExtra, wrongCall } from "./wrong-call.ts";

export type { ReadableTable };

/** A row that was read, and the columns on which the edit depends. `row` is undefined if there was none. */
type RowRead = {
  readonly table: ReadableTable;
  readonly uuid: string;
  readonly row: Row | undefined;
  readonly columns: Set<string>;
  /** A {@link Search} verifies that the row is there. */
  isFound: boolean;
  /** Clauses that the row must still meet. */
  readonly meets: Json[];
};
/** Where a row that was given out comes from; `read` is undefined for a row that the edit inserts. */
type KnownRow = { readonly table: string; readonly id: string; readonly read: RowRead | undefined };

/**
 * A transaction that remembers what it read. The server commits it only if all of that still holds: the columns looked
 * at, the rows that met a condition, and that a row was missing (`verify` in the C client).
 */
export class EditBuilder extends TransactionBuilder {
  readonly #encoder: OperationEncoder;
  readonly #own: OwnWrites;
  /** By table and uuid. */
  readonly #reads = new Map<string, RowRead>();
  /** By table and condition. */
  readonly #searches = new Map<string, Search>();
  /** The rows that were given out. */
  readonly #known = new WeakMap<object, KnownRow>();
  /** Searches that found nothing, and that the server verifies when it checks its indexes at the commit. */
  readonly #leftToIndex: Search[] = [];
  #isCoarse = false;
  /** Made during `verify`, when the edit has all its writes. */
  #survival: Survival | undefined;

  constructor(encoder: OperationEncoder) {
    super(encoder);
    this.#encoder = encoder;
    this.#own = new OwnWrites(encoder);
  }

  /** See `Edit.read`. */
  read(table: ReadableTable, row: unknown): Row | undefined {
    if (table === undefined || table === null)
      throw wrongCall("the table is not in the replica", "tx.read(replica.Table, uuid)");
    const uuid = uuidOfRow(row);
    if (isNamedUuid(uuid)) {
      this.scope.run(() => checkScope(uuid, table.name, "_uuid"));
      return this.#readInserted(table, idOf(uuid));
    }
    if (!isUuid(uuid))
      throw new ValueError(table.name, "_uuid", `${JSON.stringify(uuid)} is not a uuid; give the _uuid of a row`);
    if (typeof table.get !== "function")
      throw wrongCall("the table must be a table of a replica", "tx.read(replica.Table, uuid)");
    return this.#readRow(table, idOf(uuid), false);
  }

  /** See `Edit.readWhere`. */
  readWhere(table: ReadableTable, where: unknown, extra?: never): readonly Row[] {
    rejectExtra(extra, "tx.readWhere(replica.Table, { column: value, column: value })");
    if (table === undefined || table === null)
      throw wrongCall("the table is not in the replica", "tx.readWhere(replica.Table, where)");
    if (typeof table.get !== "function")
      throw wrongCall("the table must be a table of a replica", "tx.readWhere(replica.Table, where)");
    // A table that an older server lacks is empty.
    if (!this.#encoder.schema.tables.has(table.name)) return [];
    const condition = conditionOf(this.scope.run(() => this.#encoder.where(table.name, where)));
    const { found } = this.#search(table, condition);
    this.#own.checkKnown(table.name, condition.columns);
    const rows: (Row | undefined)[] = [];
    for (const { _uuid } of found)
      if (!this.#own.isWritten(table.name, _uuid)) rows.push(this.#readRow(table, _uuid, true));
    for (const id of this.#own.matching(table.name, condition.equal, (uuid) => table.get(uuid))) {
      const row = isUuid(id) ? this.#readRow(table, id, false) : this.#readInserted(table, id);
      if (row !== undefined && this.#meets(table.name, row, condition)) rows.push(row);
    }
    return rows.filter((row) => row !== undefined);
  }

  /** Tests a written row, which can refer to rows that have no uuid yet. */
  #meets(table: string, row: Row, { others }: Condition): boolean {
    return others.every((clause) => {
      if (typeof clause === "boolean") return clause;
      const [column] = clause;
      const json = this.#encode(table, column, row[column]);
      return meetsEncoded(this.#encoder.table(table), json, clause);
    });
  }

  #encode(table: string, column: string, value: unknown): Json {
    return this.scope.run(() => this.#encoder.compareRow(table, { [column]: value })[column] as Json);
  }

  /** See `Edit.update`. */
  update(row: object, patch: Readonly<Record<string, unknown>>, extra?: never): RowsTouched | undefined {
    const usage = "tx.update(row, { column: value })";
    checkColumns(patch, usage);
    rejectExtra(extra, usage);
    const { table, id, read } = this.#knownRow(row);
    const changed: Record<string, unknown> = {};
    for (const [column, value] of Object.entries(patch)) {
      // A copy of the row, as in `{ ...row, name }`, has its uuid too.
      const isOwnUuid = column === "_uuid" && value === (row as Row)._uuid;
      if (isOwnUuid || this.#encoder.isAbsentDefault(table, column, value)) continue;
      const json = this.#encode(table, column, value);
      const has = this.#own.has(table, id, column, json, read?.row);
      if (has === false) changed[column] = value;
      // The column is left out because of its value in the replica, so that value must still be there.
      else if (has === "base") read?.columns.add(column);
    }
    if (Object.keys(changed).length === 0) return undefined;
    return this.row(table, (row as Row)._uuid).update(changed);
  }

  /** See `Edit.delete`. */
  delete(row: object, extra?: never): RowsTouched {
    rejectExtra(extra, "tx.delete(row)");
    return this.row(this.#knownRow(row).table, (row as Row)._uuid).delete();
  }

  override insert(table: string, row: object, options?: InsertOptions): InsertedRow {
    const inserted = super.insert(table, row, options);
    this.#own.insert(inserted, (inserted.operation as LaidOperation).json["row"] as JsonObject);
    return inserted;
  }

  /** @internal */
  override add(role: OperationRole, json: Operation): LaidOperation {
    const operation = super.add(role, json);
    if (json.op === "update" || json.op === "mutate" || json.op === "delete") this.#own.change(json);
    return operation;
  }

  /**
   * Adds a `wait` with timeout 0 for everything that was read: it fails immediately if the server has other values.
   * With `mayBeCoarse`, one `wait` for a whole table can stand for many searches; see {@link isCoarse}.
   *
   * Returns the large values from the tables that pass `hasVersions`. They get no `wait` here, so the caller must verify them.
   */
  verify(mayBeCoarse = true, hasVersions: (table: ReadableTable) => boolean = () => false): LargeRead[] {
    this.#sendDifferences();
    const scans = new Map<ReadableTable, Search[]>();
    for (const each of this.#searches.values()) {
      const { table, found, where, equal } = each;
      const [only] = found;
      if (only !== undefined && found.length === 1 && uniqueKey(this.#encoder.table(table.name), each) !== undefined)
        this.#rowRead(table, only._uuid).meets.push(...where);
      else if (equal["_uuid"] !== undefined) this.#compare(table, compareFound(each));
      else if (scans.get(table)?.push(each) === undefined) scans.set(table, [each]);
    }
    for (const [table, searches] of scans) this.#verifyScans(table, searches, mayBeCoarse);
    const largeReads: LargeRead[] = [];
    for (const { table, uuid, row, columns, isFound, meets } of this.#reads.values()) {
      if ((isFound && columns.size + meets.length === 0) || !this.#encoder.schema.tables.has(table.name)) continue;
      const where: Json[] = [["_uuid", "==", ["uuid", uuid]], ...meets];
      const names = ["_uuid"];
      const large = [...columns].filter((column) => isCostlyToSend(row?.[column]) && hasVersions(table));
      if (large.length > 0) largeReads.push({ table, row: row as Row, columns: large });
      for (const column of columns) {
        if (large.includes(column)) continue;
        const range = this.#isReal(table.name, column) ? printedAlike(row?.[column]) : undefined;
        if (range === undefined) names.push(column);
        else where.push([column, ">=", range.min], [column, "<=", range.max]);
      }
      const seen = row === undefined ? [] : [Object.fromEntries(names.map((name) => [name, row[name]]))];
      const rows = seen.map((values) => this.#encoder.compareRow(table.name, values));
      this.#compare(table, { where, columns: names, rows });
    }
    return largeReads;
  }

  #sendDifferences(): void {
    const laid = withDifferences(this.operations, this.#encoder.schema, (table, uuid, column) => {
      const read = this.#reads.get(`${table} ${uuid}`);
      return read?.columns.has(column) === true ? read.row?.[column] : undefined;
    });
    // An operation can become two, but none is dropped.
    for (const [position, operation] of laid.entries()) this.operations[position] = operation;
  }

  #verifyScans(table: ReadableTable, all: readonly Search[], mayBeCoarse: boolean): void {
    const searches: Search[] = [];
    for (const each of all)
      (areTooMany(all.length, table) && this.#takesKey(each) ? this.#leftToIndex : searches).push(each);
    if (mayBeCoarse && areTooMany(searches.length, table)) {
      this.#isCoarse = true;
      this.#compare(table, compareTable(this.#encoder, table, searches));
    } else for (const each of searches) this.#compare(table, compareFound(each));
  }

  /**
   * Whether the edit inserts the row that it did not find, so that a unique index refuses the commit if there is one.
   * The index sees the two rows only if both outlast the commit with that key.
   */
  #takesKey(each: Search): boolean {
    const { table, found } = each;
    const key = found.length === 0 ? uniqueKey(this.#encoder.table(table.name), each) : undefined;
    if (key === undefined) return false;
    this.#survival ??= new Survival(new References(this.operations, this.#encoder.schema));
    const survival = this.#survival;
    if (survival.references.mayFreeKey(table.name, Object.keys(key))) return false;
    const isVerified = (parent: string, uuid: string): boolean =>
      this.#reads.get(`${parent} ${uuid}`)?.row !== undefined;
    return this.#own
      .matching(table.name, key, (uuid) => table.get(uuid))
      .some((id) => {
        const row = survival.references.inserted.get(id);
        return row !== undefined && survival.isKeptGiven(row, isVerified);
      });
  }

  #compare(table: ReadableTable, { where, columns, rows }: Comparison): void {
    this.add("verify", { op: "wait", table: table.name, timeout: 0, where, columns, until: "==", rows });
  }

  /** Whether the verification can fail although everything that was read still holds. */
  get isCoarse(): boolean {
    return this.#isCoarse;
  }

  /** Returns whether the replica now has a row that the edit did not find, and whose absence it left to an index. */
  hasLostKey(): boolean {
    return this.#leftToIndex.some(hasChanged);
  }

  #isReal(table: string, column: string): boolean {
    const type = this.#encoder.schema.tables.get(table)?.columns.get(column)?.type;
    return type?.key.type === "real" && type.max === 1 && type.value === undefined;
  }

  /**
   * Returns a key for each column of a row that the edit both reads and writes, and for each search that its own insert would
   * satisfy. Two edits with a common key cannot both commit.
   */
  contestedKeys(): string[] {
    const keys: string[] = [];
    for (const { role, op, table, json } of this.operations) {
      if (role !== "caller" || json["where"] === undefined || op === "select" || op === "wait") continue;
      const read = this.#reads.get(`${table} ${onlyRow(json["where"] as readonly Json[])?.[1]}`);
      for (const column of read?.columns ?? [])
        if (writesColumn(json, column)) keys.push(`${table} ${read?.uuid} ${column}`);
    }
    for (const [key, { table, equal }] of this.#searches)
      if (!this.#own.matching(table.name, equal, (uuid) => table.get(uuid)).every(isUuid)) keys.push(key);
    return keys;
  }

  /** Returns the rows that the edit has read, and the tables that it has searched. */
  placesRead(): Place[] {
    const rows = [...this.#reads.values()].map(({ table, uuid }) => ({ table: table.name, uuid }));
    return [...rows, ...[...this.#searches.values()].map(({ table }) => ({ table: table.name }))];
  }

  /** Returns whether the replica has changed since the reads. */
  hasMoved(): boolean {
    for (const { table, uuid, row } of this.#reads.values()) if (table.get(uuid) !== row) return true;
    return [...this.#searches.values()].some(hasChanged);
  }

  #rowRead(table: ReadableTable, uuid: string): RowRead {
    const key = `${table.name} ${uuid}`;
    let read = this.#reads.get(key);
    if (read === undefined) {
      read = { table, uuid, row: table.get(uuid), columns: new Set(), isFound: false, meets: [] };
      this.#reads.set(key, read);
    }
    return read;
  }

  #readRow(table: ReadableTable, uuid: string, isFound: boolean): Row | undefined {
    const read = this.#rowRead(table, uuid);
    read.isFound ||= isFound;
    const view = this.#own.view(table.name, uuid, read.row);
    if (view === undefined) return undefined;
    const { columns } = read;
    // A column that an older server lacks has its default value, so there is nothing to verify.
    const served = this.#encoder.schema.tables.get(table.name)?.columns;
    const note = (target: Row, column: string | symbol): void => {
      if (typeof column !== "string" || !(column in target) || view.own.has(column)) return;
      if (served?.has(column) === true || column === "_version") columns.add(column);
    };
    const row = new Proxy(view.row, {
      get: (target, column) => {
        note(target, column);
        return Reflect.get(target, column);
      },
      set: (_target, column) => refuseAssignment(table.name, column),
      deleteProperty: (_target, column) => refuseAssignment(table.name, column),
      ownKeys(target) {
        for (const column of Object.keys(target)) note(target, column);
        return Reflect.ownKeys(target);
      },
    });
    this.#known.set(row, { table: table.name, id: uuid, read });
    return row;
  }

  #readInserted(table: ReadableTable, id: string): Row | undefined {
    const row = this.#own.view(table.name, id, undefined)?.row;
    if (row !== undefined) this.#known.set(row, { table: table.name, id, read: undefined });
    return row;
  }

  #search(table: ReadableTable, condition: Condition): Search {
    const key = `${table.name} ${stringifyJson(condition.where)}`;
    let known = this.#searches.get(key);
    if (known === undefined) {
      known = search(this.#encoder, table, condition);
      this.#searches.set(key, known);
    }
    return known;
  }

  #knownRow(row: object): KnownRow {
    const known = this.#known.get(row);
    if (known === undefined)
      throw new ValueError(
        undefined,
        undefined,
        "this row was not read in this edit; get it with tx.read or tx.readWhere first",
      );
    return known;
  }
}

/** An assignment would change the replica's own row, and write nothing. */
function refuseAssignment(table: string, column: string | symbol): never {
  const name = String(column);
  throw new ValueError(table, name, `a row must not be changed; write tx.update(row, { ${name}: value })`);
}

/**
 * The reals that ovsdb-server prints like this one. It prints 15 digits and keeps 17, so what was read is rarely equal
 * to what the server has.
 */
function printedAlike(value: Value): { readonly min: number; readonly max: number } | undefined {
  if (typeof value !== "number" || value === 0) return undefined;
  const exponent = Number(value.toExponential().split("e")[1]);
  const half = 10 ** (exponent - 14) / 2;
  return { min: value - half, max: value + half };
}
