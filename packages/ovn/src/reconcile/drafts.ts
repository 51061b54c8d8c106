/** What a plan does to each row, and the transaction that does it. */
import type { Transaction, Uuid } from "@ovnha/client";
import { elementsOf, type Inventory, type Link, type Stored, type Values } from "./inventory.ts";
import { KEY_MARK, type Marks, OWNER_MARK, ROW_MARK, readRowMark } from "./marks.ts";
import type { Wanted } from "./match.ts";
import type { ColumnChange } from "./plan.ts";
import type { Column, Shape } from "./shape.ts";
import { keyColumns, GLOBAL } from "./tables.ts";

/** A row of the database, or a desired row that it lacks. */
export type Target = Stored | Wanted;

export function isStored(target: Target): target is Stored {
  return "uuid" in target;
}

export function targetOf(wanted: Wanted): Target {
  return wanted.stored ?? wanted;
}

/** The elements are map keys, set elements or targets. `added` has the values of map keys too. */
type Edit = { readonly added: Map<unknown, unknown>; readonly removed: Set<unknown> };

export class Draft {
  readonly target: Target;
  /** "rely": the row must still exist with its key, and can get or lose children. */
  action: "rely" | "create" | "update" | "delete" | "keep";
  /** The uuid of a new row, if its marks need it. */
  uuid: string | undefined;
  readonly scalars: Record<string, unknown> = {};
  readonly edits: Map<Column, Edit> = new Map();
  /** Columns that must be unchanged, besides those that follow from the changes. */
  readonly verified: string[] = [];
  /** The keys, elements and rows that the desired state lists in a row of the database. */
  listed: Map<Column, ReadonlySet<unknown>> | undefined;
  readonly shown: ColumnChange[] = [];
  readonly notes: string[] = [];
  /** The owners whose marks in the row follow the new name of another row. */
  readonly rewritten: Set<string> = new Set();

  constructor(target: Target) {
    this.target = target;
    this.action = isStored(target) ? "rely" : "create";
  }

  edit(column: Column): Edit {
    let edit = this.edits.get(column);
    if (edit === undefined) {
      edit = { added: new Map(), removed: new Set() };
      this.edits.set(column, edit);
    }
    return edit;
  }

  /** Sets a key of `external_ids`, or removes it. */
  mark(key: string, value: string | undefined): void {
    const { target } = this;
    const old = isStored(target) ? target.marks.get(key) : undefined;
    const column = target.shape.columns.get("external_ids") as Column;
    // A later call for a key replaces an earlier one.
    this.edits.get(column)?.added.delete(key);
    this.edits.get(column)?.removed.delete(key);
    if (old === value) return;
    const edit = this.edit(column);
    if (old !== undefined) edit.removed.add(key);
    if (value !== undefined) edit.added.set(key, value);
  }
}

export class Drafts {
  readonly all: Map<Target, Draft> = new Map();
  readonly #inventory: Inventory;
  readonly #owner: string;
  #global: Target | undefined;

  constructor(inventory: Inventory, owner: string, global: Target | undefined) {
    this.#inventory = inventory;
    this.#owner = owner;
    this.#global = global;
  }

  of(target: Target): Draft {
    let draft = this.all.get(target);
    if (draft === undefined) {
      draft = new Draft(target);
      this.all.set(target, draft);
    }
    return draft;
  }

  /** Returns the draft of NB_Global. It creates the row in a new database, as ovn-northd and ovn-nbctl do. */
  global(): Draft {
    this.#global ??= bareWanted(this.#inventory.shapes.get(GLOBAL) as Shape, undefined);
    return this.of(this.#global);
  }

  /** Sets marks of a row, and removes those without a value. A new row without `external_ids` needs its uuid first. */
  setMarks(target: Target, marks: ReadonlyMap<string, string | undefined>): void {
    const draft = this.of(target);
    if (target.shape.columns.has("external_ids")) {
      for (const [mark, value] of marks) draft.mark(mark, value);
      return;
    }
    const [uuid, others] = isStored(target) ? [target.uuid, this.marksAfter(target)] : [draft.uuid, []];
    const text = JSON.stringify(Object.fromEntries([...others, ...marks]));
    this.global().mark(ROW_MARK + uuid, text === "{}" ? undefined : text);
  }

  /** Returns the marks of a row as they are after the plan. */
  marksAfter(row: Stored): Marks {
    if (row.shape.columns.has("external_ids")) return this.entriesAfter(row, "external_ids") as Marks;
    const edit = this.#global && this.#editOf(this.#global, "external_ids");
    const key = ROW_MARK + row.uuid;
    const text = edit?.added.get(key) as string | undefined;
    return text !== undefined || edit?.removed.has(key) ? readRowMark(text) : row.marks;
  }

  /** Drafts the deletion of a row, and of the links to it from rows that stay. Returns the links. */
  drop(stored: Stored, stays: (row: Stored) => boolean = () => true): Link[] {
    const draft = this.of(stored);
    draft.action = "delete";
    draft.verified.push(...stored.shape.holds);
    const links = stored.referrers.filter(({ from }) => stays(from));
    // Weak references too: ovsdb-server 3.1 can leave one behind in a row that the same transaction changes.
    for (const { from, column } of links) this.of(from).edit(column).removed.add(stored);
    return links;
  }

  /** Returns a single value as it is after the plan. */
  valueAfter(target: Target, name: string): unknown {
    const scalars = this.all.get(target)?.scalars;
    if (scalars !== undefined && name in scalars) return scalars[name];
    return isStored(target) ? target.row[name] : undefined;
  }

  /** Returns the keys of a map with their values, or the elements of a set, as they are after the plan. */
  entriesAfter(target: Target, name: string): ReadonlyMap<unknown, unknown> {
    const edit = this.#editOf(target, name);
    if (!isStored(target)) return edit?.added ?? new Map();
    const entries = new Map((target.row[name] as Map<unknown, unknown> | undefined)?.entries());
    for (const key of edit?.removed ?? []) entries.delete(key);
    for (const [key, value] of edit?.added ?? []) entries.set(key, value);
    return entries;
  }

  /** Returns the rows that a column has before or after the plan. */
  rowsAround(target: Target, name: string): Target[] {
    const rows = [...(this.#editOf(target, name)?.added.keys() ?? [])] as Target[];
    for (const uuid of elementsOf(isStored(target) ? target.row[name] : undefined)) {
      const row = this.#inventory.get(uuid);
      if (row !== undefined) rows.push(row);
    }
    return rows;
  }

  /** Returns the rows that a column has after the plan. */
  rowsAfter(target: Target, name: string): Target[] {
    const removed = this.#editOf(target, name)?.removed;
    return this.rowsAround(target, name).filter((row) => removed?.has(row) !== true);
  }

  #editOf(target: Target, name: string): Edit | undefined {
    return this.all.get(target)?.edits.get(target.shape.columns.get(name) as Column);
  }

  get hasWrites(): boolean {
    for (const { action, edits } of this.all.values())
      if (edits.size > 0 || (action !== "rely" && action !== "keep")) return true;
    return false;
  }

  /**
   * Adds the operations. Each change makes one of its own verifications or an index fail, so if a transaction is sent
   * twice, or by two instances, the server commits at most one.
   */
  write(tx: Transaction): void {
    for (const draft of this.all.values()) {
      const { target, scalars } = draft;
      if (isStored(target)) verifyStored(tx, draft, target);
      else this.#verifyAbsent(tx, target);
      if (isStored(target) && target.shape.isNamed && "name" in scalars)
        this.#verifyAbsent(tx, { shape: target.shape, key: String(scalars["name"]), given: {} });
    }
    const inserted = new Map<Target, unknown>();
    const idOf = (target: Target): unknown => {
      if (isStored(target)) return target.uuid;
      if (!inserted.has(target)) inserted.set(target, insert(tx, this.of(target), idOf));
      return inserted.get(target);
    };
    for (const draft of this.all.values()) {
      const uuid = idOf(draft.target);
      if (isStored(draft.target)) change(tx, draft, uuid as Uuid, idOf);
    }
  }

  /** Each such check scans the table, so it is made only where neither an index nor a parent guards the key. */
  #verifyAbsent(tx: Transaction, { shape, key, given }: Pick<Wanted, "shape" | "key" | "given">): void {
    if (shape.isIndexed || !shape.isGlobal || shape.name === GLOBAL) return;
    const expect = (where: Values | readonly unknown[], rows: readonly Stored[]): void =>
      tx.waitUntil(shape.name, {
        where: where as Values,
        columns: ["_uuid"],
        until: "==",
        rows: rows.map(({ uuid }) => ({ _uuid: uuid as Uuid })),
        timeout: 0,
      });
    if (given["$key"] !== undefined) {
      expect([["external_ids", "includes", { [OWNER_MARK]: this.#owner, [KEY_MARK]: key }]], []);
      return;
    }
    const column = shape.entry.key[0] as string;
    // A row with a `$key` can have the same value in the key column.
    const same = shape.isNamed ? [] : this.#inventory.rowsOf(shape).filter(({ row }) => row[column] === key);
    expect({ [column]: key }, same);
  }
}

/** Returns a desired row in which the owner wants nothing. */
export function bareWanted(shape: Shape, stored: Stored | undefined): Wanted {
  const [parent, column, key] = [undefined, undefined, stored?.key ?? ""];
  return { shape, given: {}, parent, column, index: 0, mode: "existing", adopts: false, key, stored };
}

/** Selects the row by its uuid. Of a set it checks only the elements that change, so other writers rarely conflict. */
function verifyStored(tx: Transaction, draft: Draft, { shape, row, uuid }: Stored): void {
  if (draft.action === "keep" && draft.edits.size === 0) return;
  const where: [string, "==" | "includes" | "excludes", unknown][] = [["_uuid", "==", uuid]];
  const columns = new Set(["_uuid", ...keyColumns(shape, row), ...draft.verified, ...Object.keys(draft.scalars)]);
  if (draft.action === "update" || draft.action === "delete") columns.add("external_ids");
  for (const [column, { added, removed }] of draft.edits) {
    if (column.kind === "map" || column.type.max === 1) {
      columns.add(column.name);
      continue;
    }
    const atoms = (elements: Iterable<unknown>): unknown[] =>
      column.kind === "set" ? [...elements] : [...(elements as Iterable<Target>)].filter(isStored).map((to) => to.uuid);
    const absent = atoms(added.keys());
    if (removed.size > 0) where.push([column.name, "includes", atoms(removed)]);
    if (absent.length > 0) where.push([column.name, "excludes", absent]);
  }
  const names = [...columns].filter(
    (name) => name === "_uuid" || shape.columns.has(name) || shape.holds.includes(name),
  );
  const seen = Object.fromEntries(names.map((name) => [name, name === "_uuid" ? uuid : row[name]]));
  tx.waitUntil(shape.name, { where, columns: names, until: "==", rows: [seen as never], timeout: 0 });
}

type IdOf = (target: Target) => unknown;

function encoded(column: Column, elements: Iterable<unknown>, idOf: IdOf): unknown[] {
  return column.target === "" ? [...elements] : Array.from(elements as Iterable<Target>, idOf);
}

function insert(tx: Transaction, { target, scalars, edits, uuid }: Draft, idOf: IdOf): unknown {
  const row = { ...scalars };
  for (const [column, { added }] of edits) {
    const value = column.kind === "map" ? added : encoded(column, added.keys(), idOf);
    row[column.name] = column.type.max === 1 ? [...value][0] : value;
  }
  return tx.insert(target.shape.name, row, { uuid: uuid as Uuid | undefined });
}

function change(tx: Transaction, { target, action, scalars, edits }: Draft, uuid: Uuid, idOf: IdOf): void {
  if (action !== "delete" && action !== "update" && edits.size === 0) return;
  const row = tx.row(target.shape.name, uuid);
  // A child is deleted as well as taken from its parent: if a new reference holds it, the server then refuses.
  if (action === "delete") return void row.delete();
  if (Object.keys(scalars).length > 0) row.update(scalars);
  for (const [column, { added, removed }] of edits) {
    const gone = encoded(column, removed, idOf);
    const come = column.kind === "map" ? added : encoded(column, added.keys(), idOf);
    if (column.type.max === 1) {
      row.update({ [column.name]: [...come][0] });
      continue;
    }
    // The server checks the size of a column after each mutation.
    const insertsFirst = column.type.min > 0;
    row.mutate((columns) => {
      const mutators = columns[column.name];
      if (insertsFirst && added.size > 0) mutators?.insert(come);
      if (gone.length > 0) mutators?.delete(gone);
      if (!insertsFirst && added.size > 0) mutators?.insert(come);
    });
  }
}
