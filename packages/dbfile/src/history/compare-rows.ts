/**
 * Compares the rows of two files in little memory. Each table is divided into buckets by UUID, and a bucket has the sum of the
 * hashes of its rows. Only the rows of buckets with different sums are read into memory and compared value by value.
 */
import type { AnyRow, Json, JsonObject, TableSchema, Value } from "@ovnha/client/core";
import type { Budget } from "../budget.ts";
import type { FileRows } from "../replay/file-rows.ts";
import { TableRows } from "../rows/table-rows.ts";
import { hashWords } from "../rows/uuid-bytes.ts";
import { parseInSlices } from "../scan/slices.ts";

/** How many of the rows that a table had are missing or changed, and how many are new. */
export type TableChanges = {
  readonly table: string;
  readonly rows: number;
  readonly missing: number;
  readonly changed: number;
  readonly added: number;
};

const BUCKETS = 1 << 16;
/** Bytes of rows that are in memory at once. */
const BATCH_BYTES = 32 << 20;
/** What a row in memory needs besides its bytes. */
const ROW_BYTES = 80;

/** The upper half of the hash. A `RowMap` uses the lower bits, so rows with similar ones would crowd one part of it. */
const bucketOf = (uuid: Uint32Array): number => hashWords(uuid, 0, 4) >>> 16;

type Values = { readonly [column: string]: Value };

export type RowChanges = {
  readonly table: string;
  readonly uuid: string;
  readonly kind: "removed" | "added" | "changed";
  /** What only the first file has: of a set or a map, the elements that differ; of a removed row, all but the defaults. */
  readonly removed: Values;
  /** The same for the second file. */
  readonly added: Values;
};

/** Returns an element for each table of `before`; with `visit`, of either file. Columns that only one schema has are ignored. */
export function* compareFileRows(
  before: FileRows,
  after: FileRows,
  newBudget: () => Budget,
  batchBytes: number = BATCH_BYTES,
  visit?: (row: RowChanges, old: TableRows, now: TableRows) => Generator<undefined, void>,
): Generator<undefined, TableChanges[]> {
  const found: TableChanges[] = [];
  const sums = new Sums();
  for (const [table, schema] of new Map([...(visit ? after.schema.tables : []), ...before.schema.tables])) {
    const other = after.schema.tables.get(table) ?? schema;
    const columns = [...schema.columns.keys()].filter((name) => other.columns.has(name));
    sums.clear();
    const rows = yield* sums.add(before, schema, columns, 1);
    const total = rows + (yield* sums.add(after, other, columns, -1));
    const changes = { table, rows, missing: 0, changed: 0, added: 0 };
    for (const batch of total === 0 ? [] : sums.differing(batchBytes)) {
      const budget = newBudget();
      const [old, now] = [yield* load(before, schema, batch, budget), yield* load(after, other, batch, budget)];
      for (const uuid of new Set([...old.uuids(), ...now.uuids()])) {
        yield undefined;
        const [first, second] = [old.get(uuid), now.get(uuid)];
        // A row that the other file lacks is compared with the defaults.
        const removed = first === undefined ? {} : onlyIn(first, second ?? old.decode(uuid, {}));
        const added = second === undefined ? {} : onlyIn(second, first ?? now.decode(uuid, {}));
        const kind = second === undefined ? "removed" : first === undefined ? "added" : "changed";
        if (kind === "changed" && Object.keys({ ...removed, ...added }).length === 0) continue;
        changes[kind === "removed" ? "missing" : kind]++;
        if (visit !== undefined) yield* visit({ table, uuid, kind, removed, added }, old, now);
      }
    }
    found.push(changes);
  }
  return found;
}

function* load(
  from: FileRows,
  schema: TableSchema,
  batch: Set<number>,
  budget: Budget,
): Generator<undefined, TableRows> {
  const rows = new TableRows(schema, budget);
  yield* from.each(schema.name, (uuid, row) => {
    const work = batch.has(bucketOf(uuid)) ? rows.apply(uuid, row, false) : 0;
    return typeof work === "number" ? undefined : work;
  });
  return rows;
}

/** Returns what `row` has and `other` lacks, in the columns that both have. */
function onlyIn(row: AnyRow, other: AnyRow): Values {
  const values: Record<string, Value> = {};
  for (const column in row) {
    const rest = column in other ? without(row[column], other[column]) : undefined;
    if (rest !== undefined) values[column] = rest;
  }
  return values;
}

/** Returns undefined if nothing is left. The types may differ, because a later schema can turn an atom into a set. */
function without(value: Value, other: Value): Value {
  const isKept = (atom: Value): boolean => (other instanceof Set ? other.has(atom) : other === atom);
  if (typeof value !== "object") return isKept(value) ? undefined : value;
  const rest =
    value instanceof Map
      ? new Map([...value].filter(([key, atom]) => !(other instanceof Map) || other.get(key) !== atom))
      : new Set([...value.keys()].filter((atom) => !isKept(atom)));
  return rest.size === 0 ? undefined : rest;
}

/** Equal values may have different hashes, which costs only time. Different values have the same one with a chance of 2^-64. */
class Sums {
  readonly #sums = new Int32Array(2 * BUCKETS);
  readonly #bytes = new Float64Array(BUCKETS);
  /** The hash that is being computed. */
  #high = 0;
  #low = 0;

  clear(): void {
    this.#sums.fill(0);
    this.#bytes.fill(0);
  }

  /** Adds or subtracts the rows of a table, and returns their number. */
  *add(from: FileRows, schema: TableSchema, names: readonly string[], sign: 1 | -1): Generator<undefined, number> {
    const { codec } = new TableRows(schema);
    // A default is not encoded, because it may break the constraints of its column. Only plain atoms are compared with it.
    const usual = names.map((name) => codec.codec(name)?.defaultValue);
    const sums = this;
    let rows = 0;
    yield* from.each(schema.name, function* (uuid, bytes) {
      const row = (yield* parseInSlices(bytes)) as JsonObject;
      const bucket = bucketOf(uuid);
      rows++;
      sums.#bytes[bucket] = (sums.#bytes[bucket] as number) + bytes.length + ROW_BYTES;
      sums.#begin(uuid, 0);
      sums.#put(bucket, sign);
      for (let column = 0; column < names.length; column++) {
        const value = row[names[column] as string];
        if (value === undefined || value === usual[column]) continue;
        // The order of the elements does not matter, and a set of one is the same as its atom.
        const isMany = Array.isArray(value) && (value[0] === "set" || value[0] === "map") && Array.isArray(value[1]);
        for (const element of isMany ? (value[1] as Json[]) : [value]) {
          sums.#begin(uuid, column + 1);
          sums.#mixValue(element);
          sums.#put(bucket, sign);
        }
      }
    });
    return rows;
  }

  /** Returns the buckets whose sums are not zero, in groups whose rows fit into memory. */
  differing(batchBytes: number): Set<number>[] {
    const batches: Set<number>[] = [];
    let bytes = Number.POSITIVE_INFINITY;
    for (let bucket = 0; bucket < BUCKETS; bucket++) {
      if (this.#sums[2 * bucket] === 0 && this.#sums[2 * bucket + 1] === 0) continue;
      if (bytes >= batchBytes) {
        batches.push(new Set());
        bytes = 0;
      }
      batches.at(-1)?.add(bucket);
      bytes += this.#bytes[bucket] as number;
    }
    return batches;
  }

  #begin(uuid: Uint32Array, column: number): void {
    this.#high = this.#low = column + 1;
    for (const word of uuid) this.#mix(word);
  }

  #mixValue(value: Json): void {
    if (Array.isArray(value)) {
      for (const part of value) this.#mixValue(part);
      this.#mix(-value.length);
      return;
    }
    const text = typeof value === "string" ? value : String(value);
    for (let at = 0; at < text.length; at++) this.#mix(text.charCodeAt(at));
    this.#mix(typeof value === "string" ? ~text.length : 1 << 16);
  }

  #mix(word: number): void {
    const high = Math.imul(this.#high ^ word, 0x9e3779b1);
    const low = Math.imul(this.#low ^ word, 0x85ebca6b);
    this.#high = high ^ (high >>> 15);
    this.#low = low ^ (low >>> 13);
  }

  #put(bucket: number, sign: number): void {
    this.#mix(1);
    this.#mix(2);
    this.#sums[2 * bucket] = (this.#sums[2 * bucket] as number) + sign * this.#high;
    this.#sums[2 * bucket + 1] = (this.#sums[2 * bucket + 1] as number) + sign * this.#low;
  }
}
