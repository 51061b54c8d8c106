/** The rows of the managed tables, indexed for planning. It follows a replica change by change, and does no I/O. */
import type { DatabaseSchema } from "@ovnha/client/core";
import { differenceOf } from "@ovnha/client/internal/core";
import { type Claim, claimsOf, KEY_MARK, type Marks, OWNER_MARK, ROW_MARK, readRowMark } from "./marks.ts";
import { mentionsOf } from "./mentions.ts";
import { PortAddresses } from "./port-addresses.ts";
import { type Column, keyOf, type Shape, shapesOf } from "./shape.ts";
import { GLOBAL } from "./tables.ts";

export type Values = Readonly<Record<string, unknown>>;

/** A row of the database. The object stays the same while the row exists. */
export type Stored = {
  readonly shape: Shape;
  readonly uuid: string;
  row: Values;
  key: string;
  marks: Marks;
  owner: string | undefined;
  claims: readonly Claim[];
  /** The parents of the row, and the rows that refer to it. */
  referrers: Link[];
  /** Is forgotten when the row changes, or gets or loses a parent. */
  settled: Settled | undefined;
  /** The settled children, by their column and their position in the last desired state. */
  positions: Map<Column, Settled[]> | undefined;
  mentions: readonly string[];
  /** Is computed when needed, and forgotten when the row changes, or the owner or key of a row in it. */
  additions: readonly Addition[] | undefined;
  /** Of a switch. It is made when it is first needed, and follows the ports from then on. */
  portAddresses: PortAddresses<Stored> | undefined;
};
/** A map key, set element, reference or child that the owner of a row has not put there. */
export type Addition = {
  readonly column: Column;
  readonly element: string | Stored;
  readonly owner: string | undefined;
};
export type Link = { readonly from: Stored; readonly column: Column };

/** A desired row that a plan has found to need no change. The next plan compares with it, which is much faster. */
export type Settled = {
  readonly owner: string;
  readonly given: Values;
  readonly size: number;
  readonly references: readonly Reference[];
  /** False once the row has forgotten it. */
  isValid: boolean;
  /** Stands for the last plan whose desired state had the row. */
  visit: symbol | undefined;
};
export type Reference = { readonly column: Column; readonly name: string; readonly target: object };

/** `row` is undefined if the row was deleted. */
export type RowUpdate = { readonly table: string; readonly uuid: string; readonly row: Values | undefined };

const NONE: readonly never[] = [];
const NO_MARKS: Marks = new Map();

/** Returns the elements of a set or of an optional value. */
export function elementsOf(value: unknown): ReadonlySet<string> {
  return value instanceof Set ? value : new Set(value === undefined ? NONE : [value as string]);
}

/** Replaces what a row remembers of the desired state. */
export function settle(stored: Stored, settled: Settled | undefined): void {
  if (stored.settled !== undefined) stored.settled.isValid = false;
  stored.settled = settled;
}

export class Inventory {
  readonly served: DatabaseSchema;
  readonly shapes: ReadonlyMap<string, Shape>;
  /** The row of NB_Global. A new database has none. */
  global: Stored | undefined;
  /**
   * They are called with each row before and after it changes, and with each row that gets or loses a referrer, or whose referrer
   * gets another key or owner.
   */
  readonly observers: Set<(row: Stored) => void> = new Set();
  readonly #rows = new Map<string, Stored>();
  readonly #byKey = new Map<Shape, Map<string, Stored[]>>();
  readonly #byWriter: Index = new Map();
  readonly #byMention: Index = new Map();
  /** By owner, the rows that have additions, or are not yet known to have none. */
  readonly #unchecked: Index = new Map();

  constructor(served: DatabaseSchema) {
    this.served = served;
    this.shapes = shapesOf(served);
    for (const shape of this.shapes.values()) if (shape.isGlobal) this.#byKey.set(shape, new Map());
  }

  get(uuid: string): Stored | undefined {
    return this.#rows.get(uuid);
  }

  /** Returns the rows with this key, in a table whose keys are global. */
  withKey(shape: Shape, key: string): readonly Stored[] {
    return this.#byKey.get(shape)?.get(key) ?? NONE;
  }

  /** Returns all rows of a table whose keys are global. */
  rowsOf(shape: Shape): Stored[] {
    return [...(this.#byKey.get(shape)?.values() ?? NONE)].flat();
  }

  /** Returns the rows that an owner has, or has written into. */
  writtenBy(owner: string): ReadonlySet<Stored> {
    return this.#byWriter.get(owner) ?? new Set();
  }

  /** Returns the rows whose texts have this mention. */
  mentioning(name: string): Iterable<Stored> {
    return this.#byMention.get(name) ?? NONE;
  }

  /** Returns the rows of an owner that can have additions. Those that are known to have none are left out. */
  withAdditions(owner: string): Iterable<Stored> {
    const rows = this.#unchecked.get(owner) ?? new Set();
    for (const row of rows) if (row.additions?.length === 0) remove(this.#unchecked, owner, row);
    return rows;
  }

  /** Returns the ports of a switch that have a MAC or IP address, as addresses.ts spells it. */
  portsWith(holder: Stored, address: string): Iterable<Stored> {
    if (holder.portAddresses === undefined) {
      holder.portAddresses = new PortAddresses();
      for (const uuid of elementsOf(holder.row["ports"])) {
        const port = this.#rows.get(uuid);
        if (port !== undefined) holder.portAddresses.set(port);
      }
    }
    return holder.portAddresses.get(address);
  }

  /** Takes the changes of whole transactions. */
  update(updates: Iterable<RowUpdate>): void {
    const changed: [Stored, Values, Values][] = [];
    for (const { table, uuid, row } of updates) {
      const shape = this.shapes.get(table);
      if (shape === undefined) continue;
      const stored = this.#rows.get(uuid) ?? newStored(shape, uuid);
      this.#notify(stored);
      changed.push([stored, stored.row, row ?? {}]);
      stored.row = row ?? {};
      if (row === undefined) this.#rows.delete(uuid);
      else this.#rows.set(uuid, stored);
      if (table === GLOBAL && (row !== undefined || this.global === stored)) this.global = row && stored;
    }
    // Links and keys need the other rows of the same transaction.
    for (const [stored, before, after] of changed) {
      this.#index(stored);
      if (before["addresses"] !== after["addresses"])
        for (const link of stored.referrers) followAddresses(link, stored, this.#rows.has(stored.uuid));
      for (const column of stored.shape.links)
        if (before[column.name] !== after[column.name]) this.#relink(stored, column, before, after);
    }
    for (const [stored] of changed) this.#notify(stored);
    if (!changed.some(([{ shape }]) => shape.name === GLOBAL)) return;
    for (const shape of this.shapes.values())
      if (!shape.columns.has("external_ids")) for (const stored of this.rowsOf(shape)) this.#index(stored);
  }

  #notify(row: Stored | undefined): void {
    if (row !== undefined) for (const observe of this.observers) observe(row);
  }

  #relink(from: Stored, column: Column, before: Values, after: Values): void {
    const [old, now] = [elementsOf(before[column.name]), elementsOf(after[column.name])];
    const { removed, added } = differenceOf(old, now);
    for (const uuid of [...removed, ...added]) {
      const target = this.#rows.get(uuid);
      if (target === undefined) continue;
      this.#notify(target);
      if (column.kind === "children") settle(target, undefined);
      followAddresses({ from, column }, target, now.has(uuid));
      if (now.has(uuid)) target.referrers.push({ from, column });
      else target.referrers = target.referrers.filter((link) => link.from !== from || link.column !== column);
    }
  }

  #index(stored: Stored): void {
    const { shape, row, uuid, owner, key } = stored;
    const byKey = this.#byKey.get(shape);
    const namesakes = byKey?.get(stored.key)?.filter((other) => other !== stored);
    if (namesakes?.length === 0) byKey?.delete(stored.key);
    else if (namesakes !== undefined) byKey?.set(stored.key, namesakes);
    for (const writer of writersOf(stored)) remove(this.#byWriter, writer, stored);
    for (const name of stored.mentions) remove(this.#byMention, name, stored);
    if (owner !== undefined) remove(this.#unchecked, owner, stored);
    settle(stored, undefined);
    if (!this.#rows.has(uuid)) return;

    stored.marks = (row["external_ids"] as Marks | undefined) ?? readRowMark(this.global?.marks.get(ROW_MARK + uuid));
    stored.owner = shape.name === GLOBAL ? undefined : stored.marks.get(OWNER_MARK);
    stored.claims = claimsOf(stored.marks);
    const chosen = shape.isNamed ? undefined : stored.marks.get(KEY_MARK);
    stored.key = chosen ?? keyOf(shape, row, (target) => this.#rows.get(target as string)?.row["name"]);
    const others = byKey?.get(stored.key);
    if (others === undefined) byKey?.set(stored.key, [stored]);
    else others.push(stored);
    for (const writer of writersOf(stored)) add(this.#byWriter, writer, stored);
    stored.mentions = mentionsOf(shape, row);
    for (const name of stored.mentions) add(this.#byMention, name, stored);
    this.#forgetAdditions(stored);
    if (owner === stored.owner && key === stored.key) return;
    for (const { from } of stored.referrers) this.#forgetAdditions(from);
    if (this.observers.size === 0) return;
    for (const { name } of shape.links)
      for (const target of elementsOf(row[name])) this.#notify(this.#rows.get(target));
  }

  #forgetAdditions(stored: Stored): void {
    stored.additions = undefined;
    if (stored.owner !== undefined && this.#rows.has(stored.uuid)) add(this.#unchecked, stored.owner, stored);
  }
}

function followAddresses({ from, column }: Link, port: Stored, isThere: boolean): void {
  if (column.name !== "ports") return;
  if (isThere) from.portAddresses?.set(port);
  else from.portAddresses?.delete(port);
}

type Index = Map<string, Set<Stored>>;

function add(index: Index, key: string, stored: Stored): void {
  if (index.get(key)?.add(stored) === undefined) index.set(key, new Set([stored]));
}

function remove(index: Index, key: string, stored: Stored): void {
  const rows = index.get(key);
  if (rows?.delete(stored) && rows.size === 0) index.delete(key);
}

function newStored(shape: Shape, uuid: string): Stored {
  return {
    shape,
    uuid,
    row: {},
    key: "",
    marks: NO_MARKS,
    owner: undefined,
    claims: NONE,
    referrers: [],
    settled: undefined,
    positions: undefined,
    mentions: NONE,
    additions: undefined,
    portAddresses: undefined,
  };
}

function writersOf({ owner, claims }: Stored): string[] {
  const writers = claims.map((claim) => claim.owner);
  if (owner !== undefined) writers.push(owner);
  return writers;
}
