/** Plans the one transaction that brings a deleted row back, with its children and the references to them. */
import { columnCodec, type DatabaseSchema, encodeAtom, type Json, type JsonObject } from "@ovnha/client/core";
import { plural } from "@ovnha/client/util/plural";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import { findBrokenNames, nameColumns } from "./broken-names.ts";
import { type Conflict, conflictColumns, findConflicts, isInRuleList } from "./conflicts.ts";
import {
  descriptionOf,
  elementsOf,
  isChild,
  labelOf,
  type LostRows,
  nameOf,
  type Reference,
  referencesOf,
  type TableRow,
  undeleteCommand,
} from "./lost-rows.ts";
import { addressRivals, isDynamic, type LiveRows, nameRivals, PORTS, rivalColumns } from "./rivals.ts";

export type UndeleteRisk = "MISSING_TARGET" | "ADDRESS_TAKEN" | "CONFLICT" | "SOURCE_CLUSTER";

export type UndeleteBlocker = {
  readonly code: UndeleteRisk | "NOT_FOUND" | "AMBIGUOUS" | "EXISTS" | "NAME_TAKEN";
  readonly text: string;
  readonly remedy: string;
};

export type NamedRow = {
  readonly table: string;
  readonly uuid: string;
  readonly name: string | undefined;
  /** The main columns of a row that has no name, such as the prefix and next hop of a route. */
  readonly description?: string | undefined;
};

export type UndeleteChanges = {
  /** The rows that come back; the first is the one that was asked for. */
  readonly rows: readonly NamedRow[];
  /** The present rows that get a reference back, and the uuid to which it leads. */
  readonly references: readonly (NamedRow & { readonly column: string; readonly to: string })[];
  /** Why the plan must not be carried out. */
  readonly blockers: readonly UndeleteBlocker[];
  /** What will differ from the time before the deletion. */
  readonly warnings: readonly string[];
  /** The transaction, as in RFC 7047 §5.2. It fails if a row on which the plan depends has changed. */
  readonly operations: readonly JsonObject[];
};

/** ovsdb-server needs about 0.7 s to insert 10,000 ports, and its election timer may be 1 s. */
const LARGE_ROWS = 5_000;
const LARGE = "this large transaction blocks each server for a second or more, which may trigger a leader election";

export const byUuid = (uuid: string): Json => [["_uuid", "==", ["uuid", uuid]]];
const isLimited = ({ column: { type } }: Reference): boolean => type.value !== undefined || Number.isFinite(type.max);

/** Returns the columns of the present database that {@link planChanges} needs, by table. */
export function neededColumns({ content, rows, incoming }: LostRows, schema: DatabaseSchema): Map<string, string[]> {
  const lost = [...rows.values()];
  const tables = [...new Set(lost.map(({ table }) => table))];
  const parts = [
    ...conflictColumns(tables),
    ...nameColumns(lost),
    ...tables.flatMap((table) => rivalColumns(schema, table)),
    ...lost.flatMap((one) => referencesOf(content, one).map(({ table }) => [table, []] as const)),
    ...incoming.map((one) => [one.from.table, isLimited(one) ? [one.column.name] : []] as const),
  ];
  const needed = new Map<string, string[]>();
  for (const [table, columns] of parts) {
    const known = schema.tables.get(table)?.columns;
    const all = new Set([...(needed.get(table) ?? []), ...columns]);
    if (known !== undefined)
      needed.set(
        table,
        [...all].filter((column) => known.has(column)),
      );
  }
  return needed;
}

/** `isByUuid`: the operator has named this very row, so another one may keep a name that both had. */
export function planChanges(
  lost: LostRows,
  live: LiveRows,
  accept: readonly UndeleteRisk[],
  isByUuid: boolean,
): UndeleteChanges {
  const draft = new Draft(lost, live, accept);
  const returning = [...draft.returning.values()];
  const inserts = returning.map((one) => draft.insert(one));
  const restored = lost.incoming.filter((reference) => draft.keeps(reference));
  const { first, content } = lost;
  if (content.tables.get(first.table)?.schema.isRoot === false)
    draft.requireParent(restored.some((one) => one.isStrong && one.uuid === first.row._uuid));
  draft.refuseNames(isByUuid);
  for (const { lost: own, rival, what } of addressRivals(lost, returning, live)) {
    const text = `${labelOf(rival)} now uses the address ${what}, which belonged to ${labelOf(own)}`;
    const effect = isDynamic(rival, what)
      ? "ovn-northd could move the running port to another IP address, and leave both ports with one MAC address"
      : "with a duplicate address, both could lose traffic";
    draft.risk(
      "ADDRESS_TAKEN",
      `${own.table} ${rival.table}`,
      text,
      `${effect}. Check which of the two needs the address`,
    );
  }
  for (const conflict of findConflicts(lost, returning, restored, live)) draft.noteConflict(conflict);
  for (const { kind, text, remedy, disablesRule } of findBrokenNames(lost, returning, live)) {
    if (disablesRule) draft.risk("MISSING_TARGET", kind, text, `first ${remedy}`);
    else draft.warnings.add(kind, { text: withRemedy({ text, remedy }) });
  }
  const named = (one: TableRow): NamedRow => ({
    table: one.table,
    uuid: one.row._uuid,
    name: nameOf(one.row),
    description: descriptionOf(one, content.schema.tables.get(one.table)),
  });
  return {
    rows: returning.map(named),
    references: restored.map(({ from, column, uuid }) => ({ ...named(from), column: column.name, to: uuid })),
    blockers: draft.blockers.all(),
    warnings: [...draft.warnings.all().map(({ text }) => text), ...(returning.length > LARGE_ROWS ? [LARGE] : [])],
    operations: [...draft.guards.values(), ...inserts, ...mutationsOf(restored)],
  };
}

/** A port group may get thousands of ports back, and the server copies the whole set for each mutation. */
function mutationsOf(references: readonly Reference[]): JsonObject[] {
  const cells = new Map<string, { readonly first: Reference; readonly elements: Json[] }>();
  for (const one of references) {
    const { from, column, key, value } = one;
    const cell = cells.get(`${from.row._uuid} ${column.name}`) ?? { first: one, elements: [] };
    cells.set(`${from.row._uuid} ${column.name}`, cell);
    const element = encodeAtom(column.type.key.type, key);
    cell.elements.push(
      column.type.value && value !== undefined ? [element, encodeAtom(column.type.value.type, value)] : element,
    );
  }
  return [...cells.values()].map(({ first: { from, column }, elements }) => ({
    op: "mutate",
    table: from.table,
    where: byUuid(from.row._uuid),
    mutations: [[column.name, "insert", [column.type.value ? "map" : "set", elements]]],
  }));
}

/** Keeps the first remark of each kind, and counts the others: a port group may have lost 100,000 ports. */
class Remarks<Remark extends { readonly text: string }> {
  readonly #kinds = new Map<string, { readonly first: Remark; others: number }>();

  add(kind: string, remark: Remark): void {
    const known = this.#kinds.get(kind);
    if (known === undefined) this.#kinds.set(kind, { first: remark, others: 0 });
    else known.others++;
  }

  all(): Remark[] {
    return [...this.#kinds.values()].map(({ first, others }) =>
      others === 0 ? first : { ...first, text: `${first.text} (and ${plural(others, "similar case")})` },
    );
  }
}

class Draft {
  readonly returning = new Map<string, TableRow>();
  readonly blockers = new Remarks<UndeleteBlocker>();
  readonly warnings = new Remarks<{ readonly text: string }>();
  readonly guards = new Map<string, JsonObject>();
  readonly #lost: LostRows;
  readonly #live: LiveRows;
  readonly #accept: readonly UndeleteRisk[];
  /** The children that another row held too, so that the deletion has not taken them. */
  readonly #shared: ReadonlySet<string>;

  constructor(lost: LostRows, live: LiveRows, accept: readonly UndeleteRisk[]) {
    this.#lost = lost;
    this.#live = live;
    this.#accept = accept;
    const { first, content, rows, incoming } = lost;
    this.#shared = new Set(
      incoming.flatMap(({ isStrong, uuid }) => (isStrong && uuid !== first.row._uuid ? uuid : [])),
    );
    this.returning.set(first.row._uuid, first);
    for (const parent of this.returning.values())
      for (const { table, uuid } of referencesOf(content, parent).filter((one) => isChild(content, one))) {
        const child = rows.get(uuid);
        if (child !== undefined && !this.#exists(table, uuid)) this.returning.set(uuid, child);
      }
  }

  /** Returns the operation that inserts a row as it was, without what it can no longer have. */
  insert(one: TableRow): JsonObject {
    const { table, row } = one;
    const gone = referencesOf(this.#lost.content, one).filter((reference) => !this.#mayStay(reference));
    const dropped = new Set(gone.map(({ column, key }) => `${column.name} ${key}`));
    const columns: Record<string, Json> = {};
    for (const [name, old] of this.#lost.content.schema.tables.get(table)?.columns ?? []) {
      const codec = columnCodec(table, old, "auto");
      if (codec.equal(row[name], codec.defaultValue)) continue;
      const column = this.#live.schema.tables.get(table)?.columns.get(name);
      const kept = elementsOf(row[name]).filter(([key]) => !dropped.has(`${name} ${key}`));
      const value = old.type.value === undefined ? kept.map(([key]) => key) : new Map(kept);
      if (column === undefined)
        this.warnings.add(`${table} ${name}`, {
          text: `${labelOf(one)} will be restored without column ${name}, which the schema no longer has`,
        });
      else if (kept.length > 0)
        columns[name] = columnCodec(table, column, "auto").encode(
          column.type.max > 1 || column.type.value ? value : kept[0]?.[0],
        );
    }
    return { op: "insert", table, uuid: row._uuid, row: columns };
  }

  /** Returns whether a reference of another row comes back. A value that was written since is never replaced. */
  keeps(reference: Reference): boolean {
    const { from, column, key, uuid } = reference;
    const target = this.returning.get(uuid);
    if (target === undefined || this.#shared.has(uuid)) return false;
    const now = this.#live.tables.get(from.table)?.get(from.row._uuid);
    const present = this.#live.schema.tables.get(from.table)?.columns.get(column.name);
    const elements = isLimited(reference) ? elementsOf(now?.[column.name]) : [];
    const warn = (kind: string, text: string): void =>
      this.warnings.add(`${kind} ${from.table} ${column.name}`, { text: `${labelOf(from)} ${text}` });
    if (now === undefined || present === undefined)
      warn("gone", `referred to ${labelOf(target)} in column ${column.name}, but no longer exists`);
    else if (elements.length >= present.type.max || elements.some(([other]) => other === key))
      warn("newer", `keeps its newer value in column ${column.name}, and will not refer to ${labelOf(target)} again`);
    else {
      const encoded = (): Json => columnCodec(from.table, present, "auto").encode(now[column.name]);
      const mustNotChange = isLimited(reference) || isInRuleList(reference);
      this.#guard(from.table, from.row._uuid, mustNotChange ? { [column.name]: encoded() } : {});
      return true;
    }
    return false;
  }

  /** The server would drop a row that nothing holds, and report a success. */
  requireParent(hasParent: boolean): void {
    if (hasParent) return;
    const { first, incoming } = this.#lost;
    const parent = incoming.find(({ isStrong, uuid }) => isStrong && uuid === first.row._uuid)?.from;
    const text = `${labelOf(first)} cannot exist without ${parent === undefined ? "a parent" : labelOf(parent)}`;
    let remedy = parent === undefined ? "recreate the row manually" : `first run ${undeleteCommand(parent)}`;
    if (parent !== undefined && this.#exists(parent.table, parent.row._uuid))
      remedy = "the parent row now refers to a newer row. To restore the old row, remove that reference first";
    this.blockers.add("parent", { code: "MISSING_TARGET", text, remedy });
  }

  refuseNames(isByUuid: boolean): void {
    const { first, content } = this.#lost;
    const name = nameOf(first.row);
    const namesakes = new Set<string>();
    for (const { lost, rival } of nameRivals(this.#lost, [...this.returning.values()], this.#live)) {
      const wasNamesake = lost === first && content.tables.get(first.table)?.get(rival.row._uuid)?.["name"] === name;
      const text = `${labelOf(rival)} (${rival.row._uuid.slice(0, 8)}) has the same name or unique key as the deleted ${labelOf(lost)}`;
      const remedy = wasNamesake
        ? `both rows had this name before the deletion. To select the deleted row by UUID, run ${undeleteCommand(first)}`
        : "if the newer row is in use, keep it, because it has replaced the deleted row. Otherwise rename the newer row, and try again";
      if (wasNamesake && isByUuid) namesakes.add(rival.row._uuid);
      else this.blockers.add(`name ${lost.table}`, { code: "NAME_TAKEN", text, remedy });
    }
    if (name === undefined) return;
    const rows = [...namesakes].map((uuid) => ({ _uuid: ["uuid", uuid] }));
    this.guards.set("name", wait(first.table, [["name", "==", name]], ["_uuid"], rows));
  }

  noteConflict({ lost, present, subject, hasCoexisted }: Conflict): void {
    const kind = `${lost.table} ${subject}`;
    const text = `${labelOf(present)} has the same ${subject} as ${labelOf(lost)}`;
    if (hasCoexisted) this.warnings.add(kind, { text: `${text}, as it did before the deletion` });
    else this.risk("CONFLICT", kind, text, "to restore the old row, delete or change the newer row first");
  }

  risk(code: UndeleteRisk, kind: string, text: string, remedy: string): void {
    const flag = `--accept ${code.toLowerCase().replace("_", "-")}`;
    if (this.#accept.includes(code)) this.warnings.add(`${code} ${kind}`, { text: `${text} (accepted)` });
    else this.blockers.add(`${code} ${kind}`, { code, text, remedy: `${remedy}. To proceed anyway, add ${flag}` });
  }

  #mayStay(reference: Reference): boolean {
    const { from, column, table, uuid } = reference;
    if (this.returning.has(uuid)) return true;
    const row = this.#lost.content.tables.get(table)?.get(uuid);
    if (row === undefined) return false;
    const target = { table, row };
    if (!this.#exists(table, uuid)) {
      const text = `column ${column.name} of ${labelOf(from)} referred to ${labelOf(target)}, which no longer exists`;
      this.risk("MISSING_TARGET", `${from.table} ${column.name}`, text, `first run ${undeleteCommand(target)}`);
    } else if (PORTS.includes(table) && this.#lost.rows.has(uuid) && !this.#shared.has(uuid))
      this.warnings.add("moved", {
        text: `${labelOf(target)} now belongs to another parent row, and will not be moved back`,
      });
    else {
      this.#guard(table, uuid, {});
      return true;
    }
    return false;
  }

  #exists(table: string, uuid: string): boolean {
    return this.#live.tables.get(table)?.has(uuid) === true;
  }

  /** The server drops a weak reference to a missing row silently, and a mutation of a missing row is no error either. */
  #guard(table: string, uuid: string, columns: JsonObject): void {
    const row = { _uuid: ["uuid", uuid], ...columns };
    this.guards.set(`${uuid} ${Object.keys(row)}`, wait(table, byUuid(uuid), Object.keys(row), [row]));
  }
}

function wait(table: string, where: Json, columns: readonly string[], rows: readonly JsonObject[]): JsonObject {
  return { op: "wait", timeout: 0, table, where, columns, until: "==", rows };
}
