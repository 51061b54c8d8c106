import { afterMutations } from "../datum/local.ts";
import { ValueError } from "../error/index.ts";
import { type Json, type JsonObject, stringifyJson } from "../wire/json.ts";
import { columnOf } from "../operation/condition.ts";
import type { TableSchema } from "../schema/schema.ts";
import type { OperationEncoder } from "../operation/encoder.ts";
import { valueSetOf } from "../value/collections.ts";
import { membersOf } from "../value/encoded-members.ts";
import { isNamedUuid } from "../value/uuid.ts";
import type { Row } from "../value/row-codec.ts";
import type { Value } from "../value/value.ts";
import { canDiffer, isSameEncoded } from "./large-writes.ts";
import { onlyRow } from "./references.ts";
import type { InsertedRow } from "./symbols.ts";

/** Stands for a value that only the server knows: the result of a condition on unknown rows. */
const UNCLEAR = Symbol("unclear");
type Written = Json | Mutated | typeof UNCLEAR;

/** A value after a mutation. It is calculated when the edit reads it. */
class Mutated {
  /** Undefined: the value that the row had before the transaction wrote to the column. */
  readonly before: Json | Mutated | undefined;
  readonly mutation: Json;
  /** What the first mutation changes. */
  readonly first: Json | undefined;

  constructor(before: Json | Mutated | undefined, mutation: Json) {
    this.before = before;
    this.mutation = mutation;
    this.first = before instanceof Mutated ? before.first : before;
  }

  /** All mutations of the column, in order. */
  get mutations(): Json[] {
    const all: Json[] = [];
    for (let each: Written | undefined = this; each instanceof Mutated; each = each.before) all.push(each.mutation);
    return all.reverse();
  }
}

/** A column that the transaction has written, and when. */
type Cell = { readonly at: number; readonly value: Written };
type OwnRow = {
  readonly cells: Map<string, Cell>;
  /** Position of the insert; -1 for rows of the replica. */
  readonly insertedAt: number;
  readonly inserted: InsertedRow | undefined;
  isDeleted: boolean;
};
type KeyIndex = { position: number; readonly ids: Map<string, Set<string>> };
type OwnTable = {
  readonly rows: Map<string, OwnRow>;
  /** The row of every write, in order; the indexes follow it. */
  readonly log: string[];
  /** Columns that a condition has written in rows that only the server knows. `_uuid` stands for a delete. */
  readonly unclear: Map<string, number>;
  readonly indexes: Map<string, KeyIndex>;
};

/** Looks up a row of the replica. */
export type BaseOf = (uuid: string) => Row | undefined;

/** A row with the transaction's own writes in it; `own` has the columns that do not come from the replica. */
export type OwnView = { readonly row: Row; readonly own: ReadonlySet<string> };

const NONE: ReadonlySet<string> = new Set();

/**
 * What the operations of one transaction so far have made of the replica's rows, so that a transaction reads its own
 * writes. Rows are named by uuid, inserted ones by their `uuid-name`.
 */
export class OwnWrites {
  readonly #encoder: OperationEncoder;
  readonly #tables = new Map<string, OwnTable>();
  #now = 0;

  constructor(encoder: OperationEncoder) {
    this.#encoder = encoder;
  }

  /** Takes note of an insert. */
  insert(inserted: InsertedRow, columns: JsonObject): void {
    const table = this.#table(inserted.table);
    const at = ++this.#now;
    const cells = new Map(Object.entries(columns).map(([column, value]): [string, Cell] => [column, { at, value }]));
    table.rows.set(inserted.namedUuid, { cells, insertedAt: at, inserted, isDeleted: false });
    table.log.push(inserted.namedUuid);
  }

  /** Takes note of an update, mutate or delete. */
  change(operation: JsonObject): void {
    const table = this.#table(operation["table"] as string);
    const at = ++this.#now;
    const id = onlyRow(operation["where"] as readonly Json[])?.[1];
    if (id === undefined) {
      for (const column of writtenColumns(operation)) table.unclear.set(column, at);
      return;
    }
    let row = table.rows.get(id);
    if (row === undefined) {
      row = { cells: new Map(), insertedAt: -1, inserted: undefined, isDeleted: false };
      table.rows.set(id, row);
    }
    if (operation["op"] === "delete") row.isDeleted = true;
    else if (operation["op"] === "update")
      for (const [column, value] of Object.entries(operation["row"] as JsonObject))
        row.cells.set(column, { at, value });
    else
      for (const mutation of operation["mutations"] as readonly (readonly [string, Json, Json])[]) {
        const before = writtenValue(table, row, mutation[0]);
        row.cells.set(mutation[0], { at, value: before === UNCLEAR ? UNCLEAR : new Mutated(before, mutation) });
      }
    table.log.push(id);
  }

  /** A row as the transaction has left it so far. Reading a column that only the server knows throws a ValueError. */
  view(table: string, id: string, base: Row | undefined): OwnView | undefined {
    const writes = this.#tables.get(table);
    const own = writes?.rows.get(id);
    if (writes === undefined || (own === undefined && writes.unclear.size === 0))
      return base === undefined ? undefined : { row: base, own: NONE };
    if ((writes.unclear.get("_uuid") ?? -1) > (own?.insertedAt ?? -1)) throw unclear(table, "_uuid");
    if (own?.isDeleted === true) return undefined;
    const source = own?.inserted === undefined ? base : this.#encoder.defaultRow(table);
    if (source === undefined) return undefined;
    const row: Record<string, unknown> = { ...source, _uuid: own?.inserted ?? source._uuid };
    const columns = new Set([...(own?.cells.keys() ?? []), ...writes.unclear.keys()].filter((name) => name in source));
    for (const column of columns) {
      const value = writtenValue(writes, own, column);
      if (value === undefined) continue;
      // The result depends on the value in the replica, so reading it counts as a read of that value.
      if (value instanceof Mutated && value.first === undefined) columns.delete(column);
      const get = (): unknown => {
        if (value === UNCLEAR) throw unclear(table, column);
        const json = value instanceof Mutated ? this.#calculate(table, column, value, source) : value;
        return this.#valueOf(table, column, json);
      };
      Object.defineProperty(row, column, { get, enumerable: true, configurable: true });
    }
    return { row: row as Row, own: own?.inserted === undefined ? columns : new Set(Object.keys(row)) };
  }

  /**
   * Whether this value is what the column has by now. "base" if so and the value comes from the replica, so that it
   * must be verified.
   */
  has(table: string, id: string, column: string, json: Json, base: Row | undefined): boolean | "base" {
    const writes = this.#tables.get(table);
    const own = writes?.rows.get(id);
    const written = writes === undefined ? undefined : writtenValue(writes, own, column);
    if (written !== undefined) return isPlain(written) && canonicalText(written) === canonicalText(json);
    const source = own?.inserted === undefined ? base : this.#encoder.defaultRow(table);
    if (source === undefined || !(column in source)) return false;
    if (!this.#isSame(table, column, source[column], json)) return false;
    return own?.inserted === undefined ? "base" : true;
  }

  #isSame(table: string, column: string, value: Value, json: Json): boolean {
    const { type } = columnOf(this.#encoder.table(table), column);
    if (!canDiffer(value, type)) return canonicalText(this.#encode(table, column, value)) === canonicalText(json);
    return isSameEncoded(value, json);
  }

  /** True if the transaction has written or deleted this row by its uuid. */
  isWritten(table: string, id: string): boolean {
    return this.#tables.get(table)?.rows.has(id) === true;
  }

  /** @throws ValueError if only the server knows which rows there are, or what they have in these columns. */
  checkKnown(table: string, columns: readonly string[]): void {
    const writes = this.#tables.get(table);
    for (const column of ["_uuid", ...columns]) if (writes?.unclear.has(column)) throw unclear(table, column);
  }

  /** Written rows whose columns now have these values, found in time that does not depend on the number of writes. */
  matching(table: string, where: JsonObject, baseOf: BaseOf): string[] {
    const writes = this.#tables.get(table);
    if (writes === undefined) return [];
    const columns = Object.keys(where);
    const shape = columns.join();
    let index = writes.indexes.get(shape);
    if (index === undefined) {
      index = { position: 0, ids: new Map() };
      writes.indexes.set(shape, index);
    }
    for (; index.position < writes.log.length; index.position++) {
      const id = writes.log[index.position] as string;
      const key = this.#keyOf(table, writes, id, columns, baseOf);
      if (key === undefined) continue;
      const ids = index.ids.get(key);
      if (ids === undefined) index.ids.set(key, new Set([id]));
      else ids.add(id);
    }
    const wanted = columns.map((column) => canonicalText(where[column] as Json)).join("\0");
    // A row stays under the keys that it had before its last write, so each one is checked again.
    return [...(index.ids.get(wanted) ?? [])].filter(
      (id) => this.#keyOf(table, writes, id, columns, baseOf) === wanted,
    );
  }

  /** Undefined for a row that is deleted or unknown. */
  #keyOf(table: string, writes: OwnTable, id: string, columns: readonly string[], baseOf: BaseOf): string | undefined {
    const own = writes.rows.get(id) as OwnRow;
    const source = own.inserted === undefined ? baseOf(id) : this.#encoder.defaultRow(table);
    if (own.isDeleted || source === undefined) return undefined;
    const texts = columns.map((column) => {
      if (column === "_uuid") return canonicalText([own.inserted === undefined ? "uuid" : "named-uuid", id]);
      const written = own.cells.get(column)?.value;
      if (written !== undefined && !isPlain(written)) throw unclear(table, column);
      return canonicalText(written ?? this.#encode(table, column, source[column]));
    });
    return texts.join("\0");
  }

  #calculate(table: string, column: string, { first, mutations }: Mutated, source: Row): Json {
    const { type } = columnOf(this.#encoder.schema.tables.get(table) as TableSchema, column);
    const json = afterMutations(first ?? this.#encode(table, column, source[column]), mutations, type);
    if (json !== undefined) return json;
    throw new ValueError(
      table,
      column,
      "has no value after a mutation earlier in this edit, because the result does not fit the column; check the value before you mutate it",
    );
  }

  #encode(table: string, column: string, value: Value): Json {
    return this.#encoder.compareRow(table, { [column]: value })[column] as Json;
  }

  /** As a replica gives it; a reference to an inserted row is the object that `insert` returned. */
  #valueOf(table: string, column: string, json: Json): unknown {
    if (!stringifyJson(json).includes('["named-uuid",'))
      return this.#encoder.decodeRow(table, { [column]: json })[column];
    const atom = (inner: Json): unknown => {
      if (!Array.isArray(inner)) return inner;
      const [tag, name] = inner as readonly string[] as [string, string];
      if (tag === "uuid") return name;
      for (const { rows } of this.#tables.values()) if (rows.get(name)?.inserted) return rows.get(name)?.inserted;
      return { namedUuid: name };
    };
    const members = membersOf(json);
    const kind = this.#encoder.columnKind(table, column);
    if (kind === "set") return valueSetOf(members.map(atom));
    if (kind === "map")
      return new Map((members as readonly (readonly [Json, Json])[]).map(([key, value]) => [atom(key), atom(value)]));
    return atom(json);
  }

  #table(name: string): OwnTable {
    let table = this.#tables.get(name);
    if (table === undefined) {
      table = { rows: new Map(), log: [], unclear: new Map(), indexes: new Map() };
      this.#tables.set(name, table);
    }
    return table;
  }
}

/** What the transaction has written into a column of a row; undefined if nothing. */
function writtenValue(writes: OwnTable, own: OwnRow | undefined, column: string): Written | undefined {
  const cell = own?.cells.get(column);
  const isOverwritten = (writes.unclear.get(column) ?? -1) > (cell?.at ?? own?.insertedAt ?? -1);
  return isOverwritten ? UNCLEAR : cell?.value;
}

function isPlain(written: Written): written is Json {
  return written !== UNCLEAR && !(written instanceof Mutated);
}

/** The columns that an operation writes; `_uuid` stands for a delete. */
function writtenColumns(operation: JsonObject): string[] {
  if (operation["op"] === "delete") return ["_uuid"];
  if (operation["op"] === "update") return Object.keys(operation["row"] as JsonObject);
  return (operation["mutations"] as readonly (readonly [string, Json, Json])[]).map(([name]) => name);
}

function unclear(table: string, column: string): ValueError {
  const what = column === "_uuid" ? "rows were deleted by a condition" : "was changed by a mutation or a condition";
  return new ValueError(
    table,
    column === "_uuid" ? undefined : column,
    `${what} earlier in this edit, so only the server knows the result; read before that change, or change rows with tx.update and tx.delete`,
  );
}

/**
 * One text for equal values: the members of sets and maps are sorted, and reals have the 15 digits that ovsdb-server
 * prints.
 */
function canonicalText(json: Json): string {
  const texts = membersOf(json).map((member) =>
    typeof member === "number" && !Number.isInteger(member) ? member.toPrecision(15) : stringifyJson(member),
  );
  return texts.sort().join();
}

/** The name of a row in {@link OwnWrites}, from its `_uuid`. */
export function idOf(uuid: unknown): string {
  return isNamedUuid(uuid) ? uuid.namedUuid : String(uuid).toLowerCase();
}
