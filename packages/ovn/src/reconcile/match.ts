/** Walks a desired state, and finds the row of the database that each desired row means. */
import { DesiredStateError } from "./desired.ts";
import { isBorrowed, parentsOf } from "./holders.ts";
import {
  elementsOf,
  type Inventory,
  type Link,
  type Reference,
  type Settled,
  type Stored,
  type Values,
} from "./inventory.ts";
import { KEY_MARK } from "./marks.ts";
import { type Column, canonicalKeyOf, keyOf, quoted, type Shape } from "./shape.ts";
import { isAsBefore } from "./snapshot.ts";
import { GLOBAL } from "./tables.ts";

/** The member in which a verb gives the {@link Mode} of a row. */
export const MODE: unique symbol = Symbol("mode");
/** The member in which a verb says that it has made up the name of a port, so the port must not move. */
export const DERIVED: unique symbol = Symbol("derived");

/**
 * - "own": the row is to exist, and to be the owner's.
 * - "existing": it must exist, and is not the owner's.
 * - "find": it must exist, and keeps the owner that it has.
 * - "remove", "remove if exists": it is to be deleted.
 */
export type Mode = "own" | "existing" | "find" | "remove" | "remove if exists";

/** A desired row. `stored` is undefined if the database lacks it. */
export type Wanted = {
  readonly shape: Shape;
  readonly given: Values & { readonly [MODE]?: Mode; readonly [DERIVED]?: true };
  readonly parent: Wanted | undefined;
  /** The column of the parent that holds it. */
  readonly column: Column | undefined;
  readonly index: number;
  readonly mode: Mode;
  /** The value of `$adoptFrom` or `$adopt`, which nested rows inherit. */
  readonly adopts: boolean | string;
  key: string;
  stored: Stored | undefined;
  /** The row that it would adopt if no other parent had it too. The new row takes its place in this parent. */
  original?: Stored;
};

export type MatchOptions = {
  /** What the state does not name stays as it is. */
  readonly isPartial: boolean;
};

export const OWNER_NAME: RegExp = /^[\w./-]{1,64}$/;
export const NOT_PLAIN =
  "must be a plain object; if it is a class instance, copy its properties, and if it is a promise, await it";
const UNDEFINED = "is undefined; pass an array of rows, or omit the property to delete all of this owner's rows in it";

/** @throws DesiredStateError */
export function checkOwner(owner: unknown): string {
  if (typeof owner === "string" && OWNER_NAME.test(owner)) return owner;
  throw new DesiredStateError("owner", "must be the name of your program: 1 to 64 letters, digits and _./-");
}

export function isRemoved({ mode }: Wanted): boolean {
  return mode === "remove" || mode === "remove if exists";
}

/** Returns whether `$adopt` allows to take something from this owner, or from none. */
export function mayTake({ adopts }: Wanted, owner: string | undefined): boolean {
  return typeof adopts === "string" ? owner === undefined || owner === adopts : adopts;
}

export function describeOwner({ owner }: Stored): string {
  return owner === undefined ? "has no owner" : `belongs to ${quoted(owner)}`;
}

export class Matching {
  readonly inventory: Inventory;
  readonly owner: string;
  readonly options: MatchOptions;
  /** Parents come before their children. */
  readonly rows: Wanted[] = [];
  readonly byStored: Map<Stored, Wanted> = new Map();
  /** The rows that are new or get a new key, in the tables whose keys are global. */
  readonly fresh: Map<Shape, Map<string, Wanted>> = new Map();
  /** The number of own rows that are not in {@link rows}, because they are settled and at their last position. */
  skipped = 0;
  /** A reference counts by its name, also if it is given as a uuid. */
  readonly nameOf = (name: unknown): unknown => this.inventory.get(name as string)?.row["name"] ?? name;
  readonly #skippedReferences: [Wanted, Reference][] = [];
  readonly #maySkip: boolean;
  readonly #visit = Symbol("visit");

  /** @throws DesiredStateError. With `maySkip`, it can have the wrong place, or mean only that a row must be compared. */
  constructor(inventory: Inventory, desired: unknown, options: MatchOptions, maySkip: boolean) {
    this.#maySkip = maySkip;
    this.inventory = inventory;
    this.options = options;
    if (!isRecord(desired)) throw new DesiredStateError("state", NOT_PLAIN);
    const { owner, ...tables } = desired;
    this.owner = checkOwner(owner);
    for (const [table, rows] of Object.entries(tables)) {
      const shape = inventory.shapes.get(table);
      if (shape === undefined || shape.entry.parents !== undefined)
        throw new DesiredStateError(table, this.#whyNoTable(shape));
      if (rows === undefined) throw new DesiredStateError(table, UNDEFINED);
      this.#list(shape, table === GLOBAL ? [rows] : rows, undefined, undefined);
    }
    for (const [parent, { column, name, target }] of this.#skippedReferences)
      if (this.resolve(parent, column, name) !== target)
        this.refuse(parent, undefined, `${name} now refers to a different row`);
  }

  /** Returns whether the desired state has the row, and does not remove it. */
  isWanted(stored: Stored): boolean {
    const wanted = this.byStored.get(stored);
    return wanted === undefined ? stored.settled?.visit === this.#visit : !isRemoved(wanted);
  }

  /** As {@link isBorrowed}, but a parent that the plan adopts counts as the owner's already, as it will in the next plan. */
  staysBorrowed(stored: Stored, link: Link): boolean {
    const isAdopted = stored.owner === this.owner && this.byStored.get(link.from)?.mode === "own";
    return !isAdopted && isBorrowed(stored, link);
  }

  refuse(wanted: Wanted, column: string | undefined, reason: string): never {
    throw new DesiredStateError(`${this.#path(wanted)}${column === undefined ? "" : `.${column}`}`, reason);
  }

  /** Returns the row that a reference names: a desired row, or else the only row of the database with that name. */
  resolve(from: Wanted, column: Column, name: unknown): Stored | Wanted {
    const shape = this.inventory.shapes.get(column.target) as Shape;
    if (typeof name !== "string" || name === "") this.refuse(from, column.name, `needs the name of a ${shape.name}`);
    const fresh = this.fresh.get(shape)?.get(name);
    if (fresh !== undefined) return fresh.stored ?? fresh;
    let found = this.inventory.withKey(shape, name);
    const byUuid = found.length === 0 ? this.inventory.get(name) : undefined;
    if (byUuid?.shape === shape) found = [byUuid];
    const isRenamed = (row: Stored): boolean => shape.isNamed && row !== byUuid && this.byStored.get(row)?.key !== name;
    for (const stored of found)
      if (this.isWanted(stored) && !(this.byStored.has(stored) && isRenamed(stored))) return stored;
    // A name of the owner never falls to the row of another party, and a `$key` has a meaning only for its owner.
    const own = found.filter((row) => row.owner === this.owner);
    const isInReach = (row: Stored): boolean =>
      row === byUuid || !row.marks.has(KEY_MARK) || elementsOf(from.stored?.row[column.name]).has(row.uuid);
    const meant = own.length > 0 ? own : found.filter(isInReach);
    const staying = meant.filter((row) => !this.byStored.has(row) && (this.options.isPartial || own.length === 0));
    if (staying.length === 1) return staying[0] as Stored;
    const what = `${shape.name} ${quoted(name)}`;
    if (staying.length > 1) {
      const uuids = staying.map(({ uuid }) => uuid).join(", ");
      this.refuse(from, column.name, `${what} is ambiguous; give one of the uuids ${uuids} in its place`);
    }
    if (meant.length === 0 && found.length > 0)
      this.refuse(
        from,
        column.name,
        `${what} is not a $key of this owner; add the row, or refer to an existing row by its UUID`,
      );
    const state = found.length === 0 ? "does not exist" : "would be deleted";
    return this.refuse(from, column.name, `${what} ${state}; add it to the desired state, or remove the reference`);
  }

  #whyNoTable(shape: Shape | undefined): string {
    if (shape !== undefined) return `its rows are children; list them in ${shape.entry.parents?.join(" or ")}`;
    const roots = [...this.inventory.shapes.values()].filter(({ entry }) => entry.parents === undefined);
    return `is not a table that the reconciler manages on this server; use ${roots.map(({ name }) => name).join(", ")}`;
  }

  #path({ shape, parent, column, index, key }: Wanted): string {
    if (shape.name === GLOBAL) return GLOBAL;
    const list = parent === undefined ? shape.name : `${this.#path(parent)}.${column?.name}`;
    // The caller of a verb has seen no list.
    return `${list}[${this.options.isPartial ? JSON.stringify(key) : index}]`;
  }

  #list(shape: Shape, rows: unknown, parent: Wanted | undefined, column: Column | undefined): void {
    if (!Array.isArray(rows)) {
      if (parent === undefined) throw new DesiredStateError(shape.name, "must be an array of rows");
      this.refuse(parent, column?.name, "must be an array of rows");
    }
    const siblings = shape.isGlobal ? undefined : this.#childrenByKey(parent?.stored, column);
    const withKey = (key: string): readonly Stored[] => siblings?.get(key) ?? this.inventory.withKey(shape, key);
    let spelt: Map<string, Stored[]> | undefined;
    const withColumns = ({ given }: Wanted): readonly Stored[] => {
      const found = withKey(this.#keyOf({ shape, given }));
      if (found.length > 0 || shape.entry.spellings === undefined) return found;
      // Rows with a `$key` stay out of this search, as they do with the exact spelling.
      spelt ??= this.#childrenByKey(parent?.stored, column, ({ row, key, marks }) =>
        marks.has(KEY_MARK) ? key : canonicalKeyOf(shape, row, this.nameOf),
      );
      return spelt.get(canonicalKeyOf(shape, given, this.nameOf)) ?? [];
    };
    const fresh = this.fresh.get(shape) ?? new Map<string, Wanted>();
    if (shape.isGlobal) this.fresh.set(shape, fresh);
    const positions = this.#maySkip && column !== undefined ? parent?.stored?.positions?.get(column) : undefined;
    for (let index = 0; index < rows.length; index++) {
      if (positions !== undefined && this.#skip(positions[index], rows[index], parent as Wanted)) continue;
      const wanted = this.#read(shape, rows[index], parent, column, index);
      const { key, given } = wanted;
      let stored = this.#choose(wanted, this.#candidates(wanted, withKey, withColumns));
      const isAdopted = wanted.mode === "own" && stored?.owner !== this.owner;
      if (stored !== undefined && isAdopted && !shape.isGlobal && parentsOf(stored).length > 1)
        [wanted.original, stored] = [stored, undefined];
      const twin = (stored && this.byStored.get(stored)) ?? fresh.get(key);
      // A row that several parents share can be listed in each, as long as the owner wants nothing in it.
      if (twin?.mode === "existing" && twin.parent !== parent && wanted.mode === "existing" && isBare(wanted)) continue;
      if (twin !== undefined || stored?.settled?.visit === this.#visit) {
        const remedy = shape.isNamed ? "remove or rename one" : "remove one, or give each a $key";
        this.refuse(wanted, undefined, `has the same key as ${this.#path(twin ?? wanted)} (${key}); ${remedy}`);
      }
      if (stored === undefined && isRemoved(wanted)) continue;
      const holder = given[DERIVED] && stored?.referrers.find((link) => link.column === column)?.from;
      if (holder !== undefined && holder !== parent?.stored)
        this.refuse(
          wanted,
          undefined,
          `${quoted(holder.key)} already has a port with this generated name; create the ports with port(), and choose different names`,
        );
      wanted.stored = stored;
      if (stored?.key !== key) fresh.set(key, wanted);
      if (stored !== undefined) this.byStored.set(stored, wanted);
      if (stored?.settled !== undefined) stored.settled.visit = this.#visit;
      this.rows.push(wanted);
      if (isRemoved(wanted)) continue;
      for (const inner of shape.children) {
        const children = given[inner.name];
        if (children !== undefined)
          this.#list(this.inventory.shapes.get(inner.target) as Shape, children, wanted, inner);
        else if (inner.name in given) this.refuse(wanted, inner.name, UNDEFINED);
      }
    }
  }

  /** Looking a row up by its name costs several times more than this comparison, because it misses the CPU's caches. */
  #skip(settled: Settled | undefined, row: unknown, parent: Wanted): boolean {
    if (settled?.isValid !== true || settled.owner !== this.owner || settled.visit === this.#visit) return false;
    if (!isRecord(row) || !isAsBefore(settled, row)) return false;
    settled.visit = this.#visit;
    this.skipped++;
    for (const reference of settled.references) this.#skippedReferences.push([parent, reference]);
    return true;
  }

  #read(shape: Shape, row: unknown, parent: Wanted | undefined, column: Column | undefined, index: number): Wanted {
    const given: Wanted["given"] = isRecord(row) ? row : {};
    const mode = given[MODE] ?? (given["$existing"] === true || shape.name === GLOBAL ? "existing" : "own");
    const adopt = given["$adoptFrom"] ?? given["$adopt"] ?? (parent?.mode === "own" && parent.adopts);
    const adopts = typeof adopt === "string" ? adopt : adopt === true;
    const wanted: Wanted = { shape, given, parent, column, index, mode, adopts, key: "", stored: undefined };
    if (given !== row) this.refuse(wanted, undefined, NOT_PLAIN);
    if (shape.name === GLOBAL) return wanted;
    const { key } = shape.entry;
    const isChosen = !shape.isNamed && (given["$key"] !== undefined || key.length === 0);
    const member = isChosen ? "$key" : key.length === 1 ? key[0] : undefined;
    const text = member === undefined ? this.#keyOf(wanted) : given[member];
    if (typeof text !== "string" || text === "") {
      const remedy = member === undefined ? `give ${key.join(", ")}` : "give a string that is not empty";
      this.refuse(wanted, member, `the row has no key; ${remedy}`);
    }
    wanted.key = text;
    return wanted;
  }

  #keyOf({ shape, given }: Pick<Wanted, "shape" | "given">): string {
    return keyOf(shape, given, this.nameOf);
  }

  #childrenByKey(
    parent: Stored | undefined,
    column: Column | undefined,
    keyOfChild: (child: Stored) => string = ({ key }) => key,
  ): Map<string, Stored[]> {
    const byKey = new Map<string, Stored[]>();
    for (const uuid of elementsOf(parent?.row[column?.name ?? ""])) {
      const child = this.inventory.get(uuid);
      // If an own row is in two parents, the first one keeps it, and the second one gets a new row.
      if (child === undefined || (child.owner === this.owner && this.byStored.has(child))) continue;
      const key = keyOfChild(child);
      byKey.getOrInsertComputed(key, () => []).push(child);
    }
    return byKey;
  }

  /** Returns the rows that a desired row can mean. Each owner has its own range of `$key`. */
  #candidates(
    wanted: Wanted,
    withKey: (key: string) => readonly Stored[],
    withColumns: (wanted: Wanted) => readonly Stored[],
  ): readonly Stored[] {
    const { shape, given, key, mode, adopts, parent, column } = wanted;
    const found = withKey(key);
    if (shape.isNamed) {
      const former = given["$renamedFrom"];
      if (found.length > 0 || mode !== "own" || typeof former !== "string") return found;
      return withKey(former).filter(({ owner }) => owner === this.owner);
    }
    if (given["$key"] === undefined) return found.length > 0 ? found : withColumns(wanted);
    const named = this.inventory.get(key);
    const isInParent = parent === undefined || elementsOf(parent.stored?.row[column?.name ?? ""]).has(key);
    const byUuid = named?.shape === shape && isInParent ? [named] : [];
    if (mode !== "own") return found.length > 0 ? found : byUuid;
    if (found.some(({ owner }) => owner === this.owner)) return found;
    if (adopts === false) return [];
    // The rows in an adopted parent come from the owner of that parent.
    const source = adopts === true ? (parent?.mode === "own" ? parent.stored?.owner : undefined) : adopts;
    const isFree = (row: Stored): boolean =>
      row.owner !== this.owner && (row.owner === undefined || row.owner === source) && !this.byStored.has(row);
    if (byUuid.some(isFree)) return byUuid;
    const columns = this.#keyOf(wanted);
    const marked = found.filter(
      (row) => isFree(row) && (row.owner !== undefined || this.#keyOf({ shape, given: row.row }) === columns),
    );
    // A row that is adopted does not have its `$key` yet.
    return marked.length > 0 || shape.entry.key.length === 0 ? marked : withColumns(wanted).filter(isFree);
  }

  /** Returns the row that is meant among those with the right key. */
  #choose(wanted: Wanted, candidates: readonly Stored[]): Stored | undefined {
    const { shape, mode, key, parent, column } = wanted;
    let own: Stored | undefined;
    // All instances of a program choose the same one of several own rows.
    for (const row of candidates) if (row.owner === this.owner && (own === undefined || row.uuid < own.uuid)) own = row;
    if (mode === "own" && own !== undefined) return own;
    if (shape.name === GLOBAL) return this.inventory.global;
    if (mode === "own" && candidates.length === 0) return undefined;
    const what = `${shape.name} ${shape.isNamed ? quoted(key) : key}`;
    const stored = own ?? candidates[0];
    if (own === undefined && candidates.length > 1)
      this.refuse(wanted, undefined, `${what} is ambiguous: ${candidates.length} rows match; rename or delete some`);
    const isThere = parent === undefined || elementsOf(parent.stored?.row[column?.name ?? ""]).has(stored?.uuid ?? "");
    if (stored === undefined || (mode !== "own" && !isThere)) {
      if (mode === "remove if exists") return undefined;
      const place = parent === undefined ? "" : ` in ${quoted(parent.key)}`;
      this.refuse(wanted, undefined, `${what} does not exist${place}; correct its key, or create it first`);
    }
    if (isRemoved(wanted) && own === undefined)
      this.refuse(wanted, undefined, `${what} ${describeOwner(stored)}; to remove it, first take it over with $adopt`);
    if (mode === "own" && !mayTake(wanted, stored.owner)) {
      const adopt = stored.owner === undefined ? "$adopt: true" : `$adoptFrom: "${stored.owner}"`;
      const remedy = `give yours ${shape.isNamed ? "another name" : "a $key"}, or add ${adopt} to take it over`;
      const share = this.options.isPartial ? "" : ", or $existing: true to add to it";
      this.refuse(wanted, undefined, `${what} exists and ${describeOwner(stored)}; ${remedy}${share}`);
    }
    return stored;
  }
}

function isBare({ shape, given }: Wanted): boolean {
  return Object.keys(given).every((name) => name.startsWith("$") || shape.columns.get(name)?.kind === "scalar");
}

/** Other objects can have members that are not listed, and these would count as left out. */
export function isRecord(value: unknown): value is Values {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  // The last test accepts the plain objects of another realm, such as those of node:vm.
  return prototype === Object.prototype || prototype === null || Object.getPrototypeOf(prototype) === null;
}
