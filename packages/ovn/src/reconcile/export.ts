/** Writes rows of the database as a desired state, whose adoption changes only marks. */
import { ValueError } from "@ovnha/client";
import { KEY_ROW_NAME, KEY_TABLE } from "@ovnha/client/internal/core";
import { contentsOf, parentsOf, isBorrowed, writersIn } from "./holders.ts";
import type { Inventory, Stored } from "./inventory.ts";
import { KEY_MARK } from "./marks.ts";
import { asJson } from "./plan.ts";
import { type Column, quoted } from "./shape.ts";
import { keyColumns, GLOBAL } from "./tables.ts";

/** Says whether a row without an owner is exported. `name` is its name or its cidr, and "" for a row of DNS. */
export type ExportFilter = (table: string, name: string) => boolean;

type Row = Record<string, unknown>;

/** Returns all that the owner has, so that applying the result deletes nothing, and the chosen rows without an owner. */
export function exportState(inventory: Inventory, owner: string, filter: ExportFilter): Row {
  const roots = [...inventory.shapes.values()].filter(({ entry }) => entry.parents === undefined);
  const rows = roots.map((shape) => sorted(inventory.rowsOf(shape)));
  const isChosen = (row: Stored): boolean =>
    row.owner === undefined && row.shape.name !== GLOBAL && !isKeyCopy(row) && filter(row.shape.name, row.key);
  const exporter = new Exporter(inventory, owner, new Set(rows.flat().filter(isChosen)));
  const state: Row = { owner };
  for (const [index, { name }] of roots.entries()) {
    const list = exporter.list(rows[index] ?? [], undefined);
    if (list.length > 0) state[name] = name === GLOBAL ? list[0] : list;
  }
  return state;
}

/** `ovsdb-client restore` gives the row with the clients' write keys another UUID, under which replicas show it. */
function isKeyCopy({ shape, key }: Stored): boolean {
  return shape.name === KEY_TABLE && key === KEY_ROW_NAME;
}

function sorted(rows: Stored[]): Stored[] {
  return rows.sort((a, b) => (a.key === b.key ? (a.uuid < b.uuid ? -1 : 1) : a.key < b.key ? -1 : 1));
}

function isLentTo(row: Stored, parent: Stored | undefined): boolean {
  return row.referrers.some((link) => link.from === parent && isBorrowed(row, link));
}

/** Refuses an own row that every desired state would change. `keys` has those of the own rows before it in its list. */
function checkListable(row: Stored, keys: Set<string>): void {
  const homes = parentsOf(row).filter((link) => !isBorrowed(row, link));
  const names = homes.map(({ from }) => `${from.shape.name} ${quoted(from.key)}`).sort();
  const refuse = (fault: string): never => {
    const what = `the owner's row ${row.uuid} (${row.key}) ${fault}`;
    throw new ValueError(row.shape.name, undefined, `${what}; remove one, or apply the owner's state first`);
  };
  if (homes.length > 1) refuse(`is in ${names.join(" and in ")}`);
  if (keys.has(row.key)) refuse("has the same key as another one");
  keys.add(row.key);
}

class Exporter {
  readonly #inventory: Inventory;
  readonly #owner: string;
  readonly #chosen: ReadonlySet<Stored>;

  constructor(inventory: Inventory, owner: string, chosen: ReadonlySet<Stored>) {
    this.#inventory = inventory;
    this.#owner = owner;
    this.#chosen = chosen;
  }

  /** `isInOwn` says whether the parent is the owner's in the exported state. */
  list(rows: readonly Stored[], parent: Stored | undefined, isInOwn = false): Row[] {
    const counts = new Map<string, number>();
    for (const { key } of rows) counts.set(key, (counts.get(key) ?? 0) + 1);
    const ownKeys = new Set<string>();
    return rows.flatMap<Row>((row) => {
      const isFree = parent === undefined ? this.#chosen.has(row) : isInOwn && row.owner === undefined;
      if (row.owner === this.#owner) {
        if (isLentTo(row, parent)) return [];
        checkListable(row, ownKeys);
      }
      const isOwn = row.owner === this.#owner || (isFree && this.#isAdoptable(row));
      const contents = this.#contents(row, isOwn);
      if (!isOwn && !isFree && Object.keys(contents).length === 0) return [];
      const flags = isOwn ? (row.owner === undefined ? { $adopt: true } : {}) : { $existing: true };
      const key = this.#key(row, counts.get(row.key) === 1);
      return row.shape.name === GLOBAL ? contents : { ...key, ...flags, ...this.#scalars(row, isOwn), ...contents };
    });
  }

  /** A row that cannot get an owner without a change, now or at the next apply, is listed as existing. */
  #isAdoptable(row: Stored): boolean {
    const { shape, claims } = row;
    if (parentsOf(row).length > 1) return false;
    if (claims.some(({ owner, column }) => owner !== this.#owner && shape.entry.whole?.includes(column))) return false;
    const children = shape.children.flatMap((column) => contentsOf(this.#inventory, row, column) as Stored[]);
    return !children.some((child) => child.owner === this.#owner && isLentTo(child, row));
  }

  /** A row that its columns do not identify gets its uuid as `$key`, by which `$adopt` finds it. */
  #key({ shape, key, uuid, marks, owner }: Stored, isUnique: boolean): Row {
    if (shape.name === GLOBAL) return {};
    if (!shape.isNamed) {
      if (marks.has(KEY_MARK) && owner === this.#owner) return { $key: key };
      return owner === this.#owner || (isUnique && key !== "" && !marks.has(KEY_MARK)) ? {} : { $key: uuid };
    }
    if (key !== "" && (isUnique || owner === this.#owner)) return { name: key };
    const fault = key === "" ? "has no name" : `is not the only one named ${quoted(key)}`;
    throw new ValueError(
      shape.name,
      "name",
      `the row ${uuid} ${fault}; rename it, or leave it out with the option filter`,
    );
  }

  #scalars({ shape, row }: Stored, isOwn: boolean): Row {
    const scalars: Row = {};
    for (const { name, kind, codec, isRequired } of shape.columns.values()) {
      const isNeeded = (isRequired || name === shape.entry.needs) && kind === "scalar";
      if (kind !== "scalar" || (row[name] === codec.defaultValue && !isNeeded)) continue;
      if (isOwn || keyColumns(shape, row).includes(name)) scalars[name] = asJson(row[name]);
    }
    return scalars;
  }

  /** Returns the children, keys and elements of a row: in an own row also those that no owner has recorded. */
  #contents(stored: Stored, isOwn: boolean): Row {
    const result: Row = {};
    for (const column of stored.shape.columns.values()) {
      const all = contentsOf(this.#inventory, stored, column);
      const writers = writersIn(stored, column, all);
      const isWhole = stored.shape.entry.whole?.includes(column.name) === true;
      const isMine = (index: number): boolean =>
        writers[index]?.includes(this.#owner) || (isOwn && (isWhole || writers[index]?.length === 0));
      const elements =
        column.kind === "children"
          ? this.list(sorted(all as Stored[]), stored, isOwn)
          : all.filter((_, index) => isMine(index));
      if (elements.length > 0) result[column.name] = this.#value(stored, column, elements);
    }
    return result;
  }

  #value({ row }: Stored, { name, kind, type }: Column, elements: readonly unknown[]): unknown {
    if (kind === "children") return elements;
    const texts = (
      kind === "reference" ? (elements as Stored[]).map((to) => this.#nameOf(to)) : (elements as string[])
    ).toSorted();
    if (kind === "map")
      return Object.fromEntries(texts.map((key) => [key, asJson((row[name] as Map<string, unknown>).get(key))]));
    return type.max === 1 ? texts[0] : texts;
  }

  #nameOf({ shape, key, uuid, marks, owner }: Stored): string {
    const isUnique = key !== "" && this.#inventory.withKey(shape, key).length === 1 && !marks.has(KEY_MARK);
    return owner === this.#owner || isUnique ? key : uuid;
  }
}
