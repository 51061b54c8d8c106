/** What the operations of a transaction do to strong references, which alone keep rows of non-root tables (RFC 7047 §3.2). */
import type { BaseType, ColumnSchema, DatabaseSchema, TableSchema } from "../schema/schema.ts";
import type { Json, JsonObject } from "../wire/json.ts";
import type { LaidOperation } from "./layout.ts";

/** An insert. `at` orders it among all writes of the transaction. */
export type Insertion = {
  readonly operation: LaidOperation;
  readonly table: string;
  readonly name: string;
  readonly at: number;
};

/** An operation that writes a strong reference. Rows are named by their `uuid-name` if they are inserted, or else by uuid. */
export type Holder = {
  readonly operation: LaidOperation;
  readonly table: string;
  readonly column: ColumnSchema;
  /** The row that gets the reference; undefined if a condition selects it. */
  readonly row: string | undefined;
  readonly target: string;
  readonly targetTable: string;
  readonly at: number;
};

/** When something was last done to the rows of a table. */
class LastWrite {
  #toAny = -1;
  #byCondition = -1;
  readonly #byRow = new Map<string, number>();

  note(row: string | undefined, at: number): void {
    this.#toAny = at;
    if (row === undefined) this.#byCondition = at;
    else this.#byRow.set(row, at);
  }

  mayFollow(row: string | undefined, at: number): boolean {
    return (row === undefined ? this.#toAny : Math.max(this.#byCondition, this.#byRow.get(row) ?? -1)) > at;
  }
}

/** The strong references that a transaction writes and removes. */
export class References {
  readonly schema: DatabaseSchema;
  /** By `uuid-name`. */
  readonly inserted: Map<string, Insertion> = new Map();
  /** By target. */
  readonly holders: Map<string, Holder[]> = new Map();
  /** The `uuid-name` of each uuid that the caller chose. */
  readonly #names = new Map<string, string>();
  /** By "table" for deletes, by column for replaced values, and by "table column target" for removed references. */
  readonly #removals = new Map<string | ColumnSchema, LastWrite>();
  /** Tables that get a row. */
  readonly #grown = new Set<string>();
  /** The columns that are updated or mutated, by table. */
  readonly #changed = new Map<string, Set<string>>();
  /** Tables whose rows may lose a reference. */
  readonly #released = new Set<string>();
  /** The operations that may take rows of a table from their parents. */
  readonly #releasers = new Map<string, Set<LaidOperation>>();
  #hasAllReleased = false;
  #now = 0;

  constructor(operations: readonly LaidOperation[], schema: DatabaseSchema) {
    this.schema = schema;
    for (const { op, json } of operations)
      if (op === "insert" && typeof json["uuid"] === "string")
        this.#names.set(json["uuid"].toLowerCase(), json["uuid-name"] as string);
    for (const operation of operations) if (operation.table !== undefined) this.#read(operation, operation.table);
  }

  /** Whether a later operation may delete this row, or with `undefined` any row of the table. */
  mayBeDeleted(table: string, row: string | undefined, at: number): boolean {
    return this.#removals.get(table)?.mayFollow(row, at) === true;
  }

  /** Whether the reference may be missing at the end from a row that the operation has selected. */
  mayBeUndone({ operation, table, column, row, target, at }: Holder): boolean {
    // A mutation leaves an entry of a map alone if its key is there.
    if (column.type.value !== undefined && (operation.op === "mutate" || hasWeakPart(column))) return true;
    if (this.#removals.size === 0) return false;
    return [column, `${table} ${column.name} ${target}`].some(
      (each) => this.#removals.get(each)?.mayFollow(row, at) === true,
    );
  }

  /** Whether the server may delete the target without this reference, because it is new or loses its parent in another operation. */
  mayDependOn({ operation, target, targetTable }: Holder): boolean {
    if (this.inserted.has(target)) return this.schema.tables.get(targetTable)?.isRoot === false;
    return (
      this.#releasers
        .get(targetTable)
        ?.values()
        .some((other) => other !== operation) === true
    );
  }

  insertsInto(table: string): boolean {
    return this.#grown.has(table);
  }

  /** Whether a condition selects the same rows wherever it stands in the transaction. */
  isStable(table: string, where: readonly Json[]): boolean {
    if (this.#grown.has(table) || this.#removals.has(table)) return false;
    return where.every((clause) => !Array.isArray(clause) || !this.#changed.get(table)?.has(clause[0]));
  }

  /** Whether a row that has a key in these columns may lose it, or be gone, before the server checks its indexes. */
  mayFreeKey(table: string, columns: readonly string[]): boolean {
    if (this.#removals.has(table) || this.mayRelease(table)) return true;
    const types = this.schema.tables.get(table)?.columns;
    return columns.some((name) => {
      const column = types?.get(name);
      return this.#changed.get(table)?.has(name) === true || (column !== undefined && hasWeakPart(column));
    });
  }

  /** Whether the server may delete rows of this table that existed before, because they lose their last reference. */
  mayRelease(table: string): boolean {
    if (!this.#hasAllReleased) {
      this.#hasAllReleased = true;
      for (const { columns } of this.schema.tables.values())
        for (const column of columns.values()) if (hasWeakPart(column)) this.#release(column);
      // The loop also visits the tables that it adds.
      for (const name of this.#released) this.#releaseAll(name);
    }
    return this.#released.has(table);
  }

  #read(operation: LaidOperation, table: string): void {
    const { op, json } = operation;
    if (op === "select" || op === "wait") return;
    const at = ++this.#now;
    const row = op === "insert" ? (json["uuid-name"] as string) : this.#rowOf(json["where"] as readonly Json[]);
    if (op === "insert") {
      this.inserted.set(row as string, { operation, table, name: row as string, at });
      this.#grown.add(table);
    } else if (op === "delete") {
      this.#remove(table, row, at);
      this.#releaseAll(table, operation);
      return;
    }
    const strong = strongColumns(this.schema.tables.get(table));
    if (op === "mutate") {
      for (const [name, mutator, value] of json["mutations"] as readonly [string, string, Json][]) {
        this.#change(table, name);
        const column = strong.find((each) => each.name === name);
        if (column !== undefined) this.#write({ operation, table, column, row }, mutator, value);
      }
      return;
    }
    const values = json["row"] as JsonObject;
    if (op === "update") for (const name in values) this.#change(table, name);
    for (const column of strong)
      if (Object.hasOwn(values, column.name))
        this.#write({ operation, table, column, row }, op, values[column.name] as Json);
  }

  #change(table: string, column: string): void {
    this.#changed.set(table, (this.#changed.get(table) ?? new Set<string>()).add(column));
  }

  /** `how` is "insert", "update", or the mutator "delete". */
  #write(
    { operation, table, column, row }: Omit<Holder, "target" | "targetTable" | "at">,
    how: string,
    value: Json,
  ): void {
    const at = ++this.#now;
    if (how !== "insert") this.#release(column, operation);
    const isReplaced = how === "update" || (how === "delete" && column.type.value !== undefined);
    if (isReplaced) this.#remove(column, row, at);
    if (isReplaced && how === "delete") return;
    forStrongTargets(column, value, (atom, targetTable) => {
      const target = this.#nameOf(atom);
      if (how === "delete") this.#remove(`${table} ${column.name} ${target}`, row, at);
      else if (target !== row) this.#hold({ operation, table, column, row, target, targetTable, at });
    });
  }

  #hold(holder: Holder): void {
    const known = this.holders.get(holder.target);
    if (known === undefined) this.holders.set(holder.target, [holder]);
    else known.push(holder);
  }

  #remove(key: string | ColumnSchema, row: string | undefined, at: number): void {
    const last = this.#removals.get(key) ?? new LastWrite();
    this.#removals.set(key, last);
    last.note(row, at);
  }

  #release({ type }: ColumnSchema, by?: LaidOperation): void {
    for (const base of [type.key, type.value]) {
      if (!isStrong(base) || this.schema.tables.get(base.refTable)?.isRoot !== false) continue;
      this.#released.add(base.refTable);
      const releasers = this.#releasers.get(base.refTable) ?? new Set();
      if (by === undefined || releasers.has(by)) continue;
      this.#releasers.set(base.refTable, releasers.add(by));
      // A row that the server deletes releases its own children.
      this.#releaseAll(base.refTable, by);
    }
  }

  #releaseAll(table: string, by?: LaidOperation): void {
    for (const column of this.schema.tables.get(table)?.columns.values() ?? []) this.#release(column, by);
  }

  #rowOf(where: readonly Json[]): string | undefined {
    const atom = onlyRow(where);
    return atom && this.#nameOf(atom);
  }

  #nameOf([tag, id]: UuidAtom): string {
    if (tag === "named-uuid") return id;
    const uuid = id.toLowerCase();
    return this.#names.get(uuid) ?? uuid;
  }
}

type UuidAtom = readonly [tag: string, id: string];

/** The row of the condition `_uuid == …`; undefined for any other condition. */
export function onlyRow(where: readonly Json[]): UuidAtom | undefined {
  const [clause] = where;
  if (where.length !== 1 || !Array.isArray(clause) || clause[0] !== "_uuid" || clause[1] !== "==") return undefined;
  return clause[2] as UuidAtom;
}

function isStrong(base: BaseType | undefined): base is BaseType & { readonly refTable: string } {
  return base?.refType === "strong";
}

/** The server removes a whole entry of a map when its weak part refers to no row. */
function hasWeakPart({ type }: ColumnSchema): boolean {
  return type.key.refType === "weak" || type.value?.refType === "weak";
}

const STRONG_COLUMNS = new WeakMap<TableSchema, readonly ColumnSchema[]>();

function strongColumns(table: TableSchema | undefined): readonly ColumnSchema[] {
  if (table === undefined) return [];
  let columns = STRONG_COLUMNS.get(table);
  if (columns === undefined) {
    columns = [...table.columns.values()].filter(({ type }) => isStrong(type.key) || isStrong(type.value));
    STRONG_COLUMNS.set(table, columns);
  }
  return columns;
}

/** Calls `take` with each strong reference in an encoded value, and the table that it refers to. */
function forStrongTargets({ type }: ColumnSchema, json: Json, take: (atom: UuidAtom, table: string) => void): void {
  const [tag, members] = json as readonly [string, readonly Json[]];
  const { key, value } = type;
  if (tag === "map")
    for (const pair of members as readonly (readonly [UuidAtom, UuidAtom])[]) {
      if (isStrong(key)) take(pair[0], key.refTable);
      if (isStrong(value)) take(pair[1], value.refTable);
    }
  else if (isStrong(key)) for (const atom of tag === "set" ? members : [json]) take(atom as UuidAtom, key.refTable);
}

/** The columns that can hold a strong reference to rows of this table. */
export function referringColumns(schema: DatabaseSchema, table: string): { table: string; column: ColumnSchema }[] {
  const found: { table: string; column: ColumnSchema }[] = [];
  for (const { name, columns } of schema.tables.values())
    for (const column of columns.values())
      if ([column.type.key, column.type.value].some((base) => isStrong(base) && base.refTable === table))
        found.push({ table: name, column });
  return found;
}
