/** The rows at one place of a shape, with rows in place of their references. */
import { sameValue } from "../replica/same-value.ts";
import type { RowStep } from "../replica/table-store.ts";
import { EMPTY_MAP, EMPTY_SET, RowKeyedMap, ValueMap, ValueSet } from "../value/collections.ts";
import type { Row } from "../value/row-codec.ts";
import type { Uuid } from "../value/uuid.ts";
import type { Value } from "../value/value.ts";
import type { Link, Place } from "./shape.ts";

/** Reads a row of the replica. */
export type ReadRow = (table: string, uuid: Uuid) => Row | undefined;

type Entry = {
  /** The row of the replica from which `row` was made. Its references are the ones that are registered. */
  source: Row | undefined;
  row: Row | undefined;
  /** The rows at the place before this one that refer to it. Undefined at the front. */
  readonly referrers: Set<Uuid> | undefined;
};

type Join = {
  readonly link: Link;
  readonly key: JoinedRows | undefined;
  readonly value: JoinedRows | undefined;
  /** During an update: the rows in which this column leads to a row that has changed. */
  readonly stale: Set<Uuid>;
};

/**
 * A place behind a reference has only the rows that something refers to, and knows their referrers. A change therefore
 * travels to the front without a search.
 *
 * A server allows no reference to a missing row. If there is one nevertheless, it is left out. A row that must have the
 * reference is left out itself.
 */
export class JoinedRows {
  readonly #place: Place;
  readonly #read: (uuid: Uuid) => Row | undefined;
  readonly #joins = new Map<string, Join>();
  readonly #entries = new Map<Uuid, Entry>();
  /** Rows that have lost their last referrer. They stay until {@link sweep}, so that a row that moves keeps its object. */
  readonly #unused = new Set<Uuid>();
  readonly #isFront: boolean;

  /** Only the front has `admits`. */
  constructor(place: Place, read: ReadRow, admits?: (row: Row) => boolean) {
    this.#place = place;
    this.#isFront = admits !== undefined;
    this.#read = (uuid) => {
      const row = read(place.table, uuid);
      return row === undefined || admits?.(row) === false ? undefined : row;
    };
    for (const link of place.links) {
      const [key, value] = [link.key, link.value].map((behind) => behind && new JoinedRows(behind, read));
      this.#joins.set(link.column, { link, key, value, stale: new Set() });
    }
  }

  /**
   * Follows one whole update of the replica, and returns the rows that have changed at this place. `changed` has the uuids
   * of the inserted, updated and deleted rows by table. Call {@link sweep} afterwards.
   */
  update(changed: ReadonlyMap<string, readonly Uuid[]>): Map<Uuid, RowStep> {
    const due = new Set<Uuid>();
    for (const uuid of changed.get(this.#place.table) ?? [])
      if (this.#isFront || this.#entries.has(uuid)) due.add(uuid);
    for (const { key, value, stale } of this.#joins.values()) {
      for (const behind of [key, value]) {
        if (behind === undefined) continue;
        for (const uuid of behind.update(changed).keys())
          for (const referrer of behind.#entries.get(uuid)?.referrers ?? []) stale.add(referrer);
      }
      for (const uuid of stale) due.add(uuid);
    }
    const steps = new Map<Uuid, RowStep>();
    for (const uuid of due) {
      const entry = this.#entries.get(uuid) ?? { source: undefined, row: undefined, referrers: undefined };
      const before = entry.row;
      this.#refresh(uuid, entry, this.#read(uuid));
      if (entry.row !== before) steps.set(uuid, { before, after: entry.row });
      if (this.#isFront && entry.source === undefined) this.#entries.delete(uuid);
      else this.#entries.set(uuid, entry);
    }
    for (const { stale } of this.#joins.values()) stale.clear();
    return steps;
  }

  /** Forgets the rows that nothing refers to any more, here and at the places behind. */
  sweep(): void {
    for (const uuid of this.#unused) {
      this.#refresh(uuid, this.#entries.get(uuid) as Entry, undefined);
      this.#entries.delete(uuid);
    }
    this.#unused.clear();
    for (const { key, value } of this.#joins.values()) {
      key?.sweep();
      value?.sweep();
    }
  }

  #refresh(uuid: Uuid, entry: Entry, source: Row | undefined): void {
    for (const [column, { key, value, stale }] of this.#joins) {
      const [before, after] = [entry.source?.[column], source?.[column]];
      if (sameValue(before, after)) continue;
      if (key !== undefined) key.#repoint(uuid, keysOf(before), keysOf(after));
      if (value !== undefined) value.#repoint(uuid, valuesOf(before), valuesOf(after));
      if (entry.row !== undefined && source !== undefined) stale.add(uuid);
    }
    entry.source = source;
    entry.row = source && this.#build(source, entry.row);
  }

  /** Notes that a row of the place before this one refers to other rows now. */
  #repoint(referrer: Uuid, before: ReadonlySet<Uuid>, after: ReadonlySet<Uuid>): void {
    for (const uuid of before) {
      if (after.has(uuid)) continue;
      const referrers = this.#entries.get(uuid)?.referrers;
      referrers?.delete(referrer);
      if (referrers?.size === 0) this.#unused.add(uuid);
    }
    for (const uuid of after) {
      if (before.has(uuid)) continue;
      let entry = this.#entries.get(uuid);
      if (entry === undefined) {
        entry = { source: undefined, row: undefined, referrers: new Set() };
        this.#entries.set(uuid, entry);
        this.#refresh(uuid, entry, this.#read(uuid));
      }
      entry.referrers?.add(referrer);
      this.#unused.delete(uuid);
    }
  }

  /** Returns `old` if nothing differs. Otherwise each column that is the same keeps its object. */
  #build(source: Row, old: Row | undefined): Row | undefined {
    const row: Record<string, Value> = { _uuid: source._uuid };
    let isSame = old !== undefined;
    for (const column of this.#place.columns) {
      const join = this.#joins.get(column);
      let value = source[column];
      if (join !== undefined) {
        value = old === undefined || join.stale.has(source._uuid) ? (this.#follow(join, value) as Value) : old[column];
        if (value === undefined && join.link.isRequired) return undefined;
      }
      if (old !== undefined && sameValue(old[column], value)) value = old[column];
      else isSame = false;
      row[column] = value;
    }
    return isSame ? old : (row as Row);
  }

  #follow(join: Join, references: Value): unknown {
    const at = (behind: JoinedRows | undefined, atom: unknown): unknown =>
      behind === undefined ? atom : behind.#entries.get(atom as Uuid)?.row;
    if (typeof references !== "object") return at(join.key, references);
    if (references instanceof Map) {
      const map = join.key === undefined ? new ValueMap() : new RowKeyedMap();
      for (const pair of references) {
        const [key, value] = [at(join.key, pair[0]), at(join.value, pair[1])];
        if (key !== undefined && value !== undefined) map.put(key, value);
      }
      return map.size === 0 ? EMPTY_MAP : map;
    }
    const set = new ValueSet();
    for (const uuid of references) set.put(at(join.key, uuid));
    set.drop(undefined);
    return set.size === 0 ? EMPTY_SET : set;
  }
}

function keysOf(value: Value): ReadonlySet<Uuid> {
  if (value === undefined) return EMPTY_SET;
  if (value instanceof Set) return value;
  return new Set(value instanceof Map ? value.keys() : [value]);
}

function valuesOf(value: Value): ReadonlySet<Uuid> {
  return value instanceof Map ? new Set(value.values()) : EMPTY_SET;
}
