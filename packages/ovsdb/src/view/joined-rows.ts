/** The rows at one place of a shape, with rows in place of their references. */
import { sameValue } from "../replica/same-value.ts";
import type { RowStep } from "../replica/table-store.ts";
import { EMPTY_MAP, EMPTY_SET, RowKeyedMap, ValueMap, ValueSet } from "../value/collections.ts";
import { asCollection, type Difference, differenceOf, isLarge, toggleElements } from "../value/difference.ts";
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
  /** During an update: the rows in which this column has changed, each with the references that came, went or lead to a change. */
  readonly stale: Map<Uuid, Set<Uuid>>;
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
  /** The rows that have changed in this update, until {@link sweep}. */
  #steps = new Map<Uuid, RowStep>();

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
      this.#joins.set(link.column, { link, key, value, stale: new Map() });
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
          for (const referrer of behind.#entries.get(uuid)?.referrers ?? []) markStale(stale, referrer, [uuid]);
      }
      for (const uuid of stale.keys()) due.add(uuid);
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
    this.#steps = steps;
    return steps;
  }

  /** Forgets the rows that nothing refers to any more, here and at the places behind. */
  sweep(): void {
    for (const uuid of this.#unused) {
      this.#refresh(uuid, this.#entries.get(uuid) as Entry, undefined);
      this.#entries.delete(uuid);
    }
    this.#unused.clear();
    this.#steps = new Map();
    for (const { key, value } of this.#joins.values()) {
      key?.sweep();
      value?.sweep();
    }
  }

  #refresh(uuid: Uuid, entry: Entry, source: Row | undefined): void {
    for (const [column, { key, value, stale }] of this.#joins) {
      const [before, after] = [entry.source?.[column], source?.[column]];
      if (sameValue(before, after)) continue;
      const keys = differenceOf<Uuid>(asCollection(before), asCollection(after));
      if (key !== undefined) key.#repoint(uuid, keys);
      if (value !== undefined) value.#repoint(uuid, differenceOf(valuesOf(before), valuesOf(after)));
      if (entry.row !== undefined && source !== undefined) markStale(stale, uuid, [...keys.removed, ...keys.added]);
    }
    entry.source = source;
    entry.row = source && this.#build(source, entry.row);
  }

  /** Notes that a row of the place before this one refers to other rows now. */
  #repoint(referrer: Uuid, { removed, added }: Difference<Uuid>): void {
    for (const uuid of removed) {
      const referrers = this.#entries.get(uuid)?.referrers;
      referrers?.delete(referrer);
      if (referrers?.size === 0) this.#unused.add(uuid);
    }
    for (const uuid of added) {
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
    // V8 would allocate a literal with members in its old generation, because the first rows live long. Each outdated row would then keep
    // its large sets in memory until a full garbage collection.
    const row: Record<string, Value> = {};
    row["_uuid"] = source._uuid;
    let isSame = old !== undefined;
    for (const column of this.#place.columns) {
      const join = this.#joins.get(column);
      let value = source[column];
      if (join !== undefined) {
        value = this.#join(join, source, old) as Value;
        if (value === undefined && join.link.isRequired) return undefined;
      }
      if (old !== undefined && sameValue(old[column], value)) value = old[column];
      else isSame = false;
      row[column] = value;
    }
    return isSame ? old : (row as Row);
  }

  /** Returns a column with rows in place of its references. */
  #join(join: Join, source: Row, old: Row | undefined): unknown {
    const references = source[join.link.column];
    if (old === undefined) return this.#follow(join, references);
    const joined = old[join.link.column];
    const touched = join.stale.get(source._uuid);
    if (touched === undefined) return joined;
    // A small set is made again, which keeps its order.
    if (join.key !== undefined && joined instanceof Set && references instanceof Set && isLarge(joined))
      return join.key.#replaceRows(joined, references, touched);
    return this.#follow(join, references);
  }

  /** Returns a set of this place's rows in which those with the `touched` uuids are up to date. */
  #replaceRows(old: ReadonlySet<unknown>, references: ReadonlySet<unknown>, touched: Iterable<Uuid>): unknown {
    const toggled = new Set<Row>();
    for (const uuid of touched) {
      const present = this.#entries.get(uuid)?.row;
      const earlier = this.#steps.has(uuid) ? this.#steps.get(uuid)?.before : present;
      const before = old.has(earlier) ? earlier : undefined;
      const after = references.has(uuid) ? present : undefined;
      if (before === after) continue;
      if (before !== undefined) toggled.add(before);
      if (after !== undefined) toggled.add(after);
    }
    return toggleElements(old, toggled);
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

function markStale(stale: Join["stale"], referrer: Uuid, references: readonly Uuid[]): void {
  const touched = stale.get(referrer) ?? new Set();
  for (const uuid of references) touched.add(uuid);
  stale.set(referrer, touched);
}

function valuesOf(value: Value): ReadonlySet<Uuid> {
  return value instanceof Map ? new Set(value.values()) : EMPTY_SET;
}
