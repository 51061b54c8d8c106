/** Decides which rows and references come back, and collects the blockers, the warnings and the guards of the transactions. */
import { columnCodec, type ColumnSchema, type Json, type JsonObject } from "@ovnha/client/core";
import { plural } from "@ovnha/client/util/plural";
import { type Conflict, isInRuleList } from "./conflicts.ts";
import {
  elementsOf,
  hasSeparateChildren,
  isChild,
  labelOf,
  type LostRows,
  nameOf,
  type Reference,
  referencesOf,
  type TableRow,
  undeleteCommand,
} from "./lost-rows.ts";
import { type LiveRows, nameConflicts, PORTS, tablesFoundByName } from "./key-conflicts.ts";

export type UndeleteRisk = "MISSING_TARGET" | "ADDRESS_TAKEN" | "CONFLICT" | "SOURCE_CLUSTER";

export type UndeleteBlocker = {
  readonly code: UndeleteRisk | "NOT_FOUND" | "AMBIGUOUS" | "EXISTS" | "NAME_TAKEN";
  readonly text: string;
  readonly remedy: string;
};

/** The server scans a table for each name. Further names are checked only while planning, or by an index of the schema. */
const GUARDED_NAMES_MAX = 200;

export const byUuid = (uuid: string): Json[] => [["_uuid", "==", ["uuid", uuid]]];

/** Returns an operation that fails unless a row exists with these values, and meets these `conditions`. */
export function rowGuard(
  table: string,
  uuid: string,
  columns: JsonObject,
  conditions: readonly Json[] = [],
): JsonObject {
  const row = { _uuid: ["uuid", uuid], ...columns };
  return wait(table, [...byUuid(uuid), ...conditions], Object.keys(row), [row]);
}

/** `protects` are the UUIDs of the returning rows that depend on the condition. */
type Guard = { readonly operation: JsonObject; readonly protects: string[] };

/** Returns whether a reference can be in the way of a newer one. */
export function isLimited({ column: { type } }: Reference): boolean {
  return type.value !== undefined || Number.isFinite(type.max);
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

export class Draft {
  readonly returning: Map<string, TableRow> = new Map();
  /** The requested row with which each returning row comes back. */
  readonly owners: Map<string, TableRow> = new Map();
  /** For each returning row, the topmost row that cannot return without it. That is often the row itself. */
  readonly units: Map<string, TableRow> = new Map();
  /** The returning rows that a newer row blocks, or that have no parent. */
  readonly obstructed: Set<TableRow> = new Set();
  readonly blockers: Remarks<UndeleteBlocker> = new Remarks();
  readonly warnings: Remarks<{ readonly text: string }> = new Remarks();
  readonly guards: Map<string, Guard> = new Map();
  readonly #lost: LostRows;
  readonly #live: LiveRows;
  readonly #accept: readonly UndeleteRisk[];
  /** The children that another row held too, so that the deletion has not taken them. */
  readonly #shared: ReadonlySet<string>;

  constructor(lost: LostRows, live: LiveRows, accept: readonly UndeleteRisk[]) {
    this.#lost = lost;
    this.#live = live;
    this.#accept = accept;
    const { requested, isBulk, content, rows, incoming, leftOut } = lost;
    const isWanted = ({ table, row }: TableRow): boolean => !this.#exists(table, row._uuid) && !leftOut?.has(row._uuid);
    for (const one of requested.filter(isWanted)) {
      this.returning.set(one.row._uuid, one);
      this.owners.set(one.row._uuid, one);
      this.units.set(one.row._uuid, one);
    }
    // The references of a bulk deletion are those that it has removed.
    const held = isBulk ? [] : incoming.filter(({ isStrong, uuid }) => isStrong && !this.returning.has(uuid));
    this.#shared = new Set(held.map(({ uuid }) => uuid));
    for (const parent of this.returning.values())
      for (const { uuid } of referencesOf(content, parent).filter((one) => isChild(content, one))) {
        const child = rows.get(uuid);
        if (child === undefined || !isWanted(child)) continue;
        this.returning.set(uuid, child);
        this.owners.set(uuid, this.owners.get(parent.row._uuid) ?? parent);
        this.units.set(uuid, hasSeparateChildren(parent) ? child : (this.units.get(parent.row._uuid) ?? parent));
      }
  }

  /** Returns the operation that inserts a row as it was, without what it can no longer have and the `postponed` references. */
  insert(one: TableRow, postponed: readonly Reference[]): JsonObject {
    const { table, row } = one;
    const gone = referencesOf(this.#lost.content, one).filter((reference) => !this.#mayStay(reference));
    const dropped = new Set([...gone, ...postponed].map(({ column, key }) => `${column.name} ${key}`));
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
    const returned = this.returning.get(from.row._uuid)?.row;
    const now = returned ?? this.#live.tables.get(from.table)?.get(from.row._uuid);
    const present = this.#live.schema.tables.get(from.table)?.columns.get(column.name);
    const elements = isLimited(reference) ? elementsOf(now?.[column.name]) : [];
    const warn = (kind: string, text: string): void =>
      this.warnings.add(`${kind} ${from.table} ${column.name}`, { text: `${labelOf(from)} ${text}` });
    if (now === undefined || present === undefined)
      warn("gone", `referred to ${labelOf(target)} in column ${column.name}, but no longer exists`);
    else if (elements.length >= present.type.max || elements.some(([other]) => other === key))
      warn("newer", `keeps its newer value in column ${column.name}, and will not refer to ${labelOf(target)} again`);
    else if (returned !== undefined) return true;
    else {
      const mustNotChange = isLimited(reference) || isInRuleList(reference);
      this.#guard(uuid, from.table, from.row._uuid, mustNotChange ? present : undefined);
      return true;
    }
    return false;
  }

  /** The server would drop a row that nothing holds, and report a success. `restored` are the references that come back. */
  requireParents(restored: readonly Reference[]): void {
    const { content, incoming } = this.#lost;
    const held = new Set(restored.flatMap(({ isStrong, uuid }) => (isStrong ? uuid : [])));
    const parents = new Map(incoming.flatMap(({ isStrong, uuid, from }) => (isStrong ? [[uuid, from] as const] : [])));
    for (const one of new Set(this.owners.values())) {
      if (content.tables.get(one.table)?.schema.isRoot !== false || held.has(one.row._uuid)) continue;
      const parent = parents.get(one.row._uuid);
      const text = `${labelOf(one)} cannot exist without ${parent === undefined ? "a parent" : labelOf(parent)}`;
      let remedy = parent === undefined ? "recreate the row manually" : `first run ${undeleteCommand(parent)}`;
      if (parent !== undefined && this.#exists(parent.table, parent.row._uuid))
        remedy = "the parent row now refers to a newer row. To restore the old row, remove that reference first";
      this.blockers.add("parent", { code: "MISSING_TARGET", text, remedy });
      this.obstructed.add(one);
    }
  }

  refuseNames(isByUuid: boolean): void {
    const { content } = this.#lost;
    const namesakes = new Map<string, Set<string>>();
    for (const { lost, conflicting } of nameConflicts(this.#lost, [...this.returning.values()], this.#live)) {
      const name = nameOf(lost.row);
      const isRequested = this.owners.get(lost.row._uuid) === lost;
      const wasNamesake = isRequested && content.tables.get(lost.table)?.get(conflicting.row._uuid)?.["name"] === name;
      if (wasNamesake && isByUuid && name !== undefined) {
        namesakes.getOrInsert(`${lost.table} ${name}`, new Set()).add(conflicting.row._uuid);
        continue;
      }
      const text = `${labelOf(conflicting)} (${conflicting.row._uuid.slice(0, 8)}) has the same name or unique key as the deleted ${labelOf(lost)}`;
      const remedy =
        wasNamesake && name !== undefined
          ? `both rows had this name before the deletion. To select the deleted row by UUID, run ${undeleteCommand(lost)}`
          : "if the newer row is in use, keep it, because it has replaced the deleted row. Otherwise rename the newer row, and try again";
      this.blockers.add(`name ${lost.table}`, { code: "NAME_TAKEN", text, remedy });
      this.obstructed.add(lost);
    }
    this.#guardNames(namesakes);
  }

  #guardNames(namesakes: ReadonlyMap<string, ReadonlySet<string>>): void {
    const tables = tablesFoundByName(this.#lost);
    const isIndexed = (table: string): boolean =>
      this.#live.schema.tables.get(table)?.indexes.some((columns) => `${columns}` === "name") === true;
    const named = [...new Set(this.owners.values())].filter(
      ({ table, row }) => tables.has(table) && nameOf(row) !== undefined && !(this.#lost.isBulk && isIndexed(table)),
    );
    for (const { table, row } of named.slice(0, GUARDED_NAMES_MAX)) {
      const name = nameOf(row) ?? "";
      const rows = [...(namesakes.get(`${table} ${name}`) ?? [])].map((uuid) => ({ _uuid: ["uuid", uuid] }));
      const operation = wait(table, [["name", "==", name]], ["_uuid"], rows);
      this.guards.getOrInsert(`${table} ${name}`, { operation, protects: [] }).protects.push(row._uuid);
    }
  }

  noteConflict({ lost, present, subject, hasCoexisted }: Conflict): void {
    const kind = `${lost.table} ${subject}`;
    const text = `${labelOf(present)} has the same ${subject} as ${labelOf(lost)}`;
    if (hasCoexisted) this.warnings.add(kind, { text: `${text}, as it did before the deletion` });
    else this.risk("CONFLICT", kind, text, "to restore the old row, delete or change the newer row first", lost);
  }

  /** `obstructed` is the returning row, if a newer row is in its way. */
  risk(code: UndeleteRisk, kind: string, text: string, remedy: string, obstructed?: TableRow): void {
    const flag = `--accept ${code.toLowerCase().replace("_", "-")}`;
    if (this.#accept.includes(code)) return this.warnings.add(`${code} ${kind}`, { text: `${text} (accepted)` });
    this.blockers.add(`${code} ${kind}`, { code, text, remedy: `${remedy}. To proceed anyway, add ${flag}` });
    if (obstructed !== undefined) this.obstructed.add(obstructed);
  }

  #mayStay(reference: Reference): boolean {
    const { from, column, table, uuid } = reference;
    if (this.returning.has(uuid)) return true;
    if (this.#lost.leftOut?.has(uuid) && isChild(this.#lost.content, reference)) return false;
    // On a busy site, some of the ports in many port groups always come and go. The server drops a weak reference to them itself.
    const isOptional = this.#lost.isBulk && !reference.isStrong;
    if (isOptional && this.#exists(table, uuid)) return true;
    const row = this.#lost.content.tables.get(table)?.get(uuid);
    // A row that was created during the period has no earlier state.
    if (row === undefined) return this.#exists(table, uuid);
    const target = { table, row };
    if (!this.#exists(table, uuid)) {
      const text = `column ${column.name} of ${labelOf(from)} referred to ${labelOf(target)}, which no longer exists`;
      const kind = `${from.table} ${column.name}`;
      if (isOptional) this.warnings.add(kind, { text });
      else this.risk("MISSING_TARGET", kind, text, `first run ${undeleteCommand(target)}`);
    } else if (PORTS.includes(table) && this.#lost.rows.has(uuid) && !this.#shared.has(uuid))
      this.warnings.add("moved", {
        text: `${labelOf(target)} now belongs to another parent row, and will not be moved back`,
      });
    else {
      this.#guard(from.row._uuid, table, uuid);
      return true;
    }
    return false;
  }

  #exists(table: string, uuid: string): boolean {
    return this.#live.tables.get(table)?.has(uuid) === true;
  }

  /** The server drops a weak reference to a missing row silently, and a mutation of a missing row is no error either. */
  #guard(dependent: string, table: string, uuid: string, unchanged?: ColumnSchema): void {
    const create = (): Guard => {
      const value = this.#live.tables.get(table)?.get(uuid)?.[unchanged?.name ?? ""];
      const columns = unchanged && { [unchanged.name]: columnCodec(table, unchanged, "auto").encode(value) };
      return { operation: rowGuard(table, uuid, columns ?? {}), protects: [] };
    };
    this.guards.getOrInsertComputed(`${uuid} ${unchanged?.name}`, create).protects.push(dependent);
  }
}

function wait(table: string, where: Json, columns: readonly string[], rows: readonly JsonObject[]): JsonObject {
  return { op: "wait", timeout: 0, table, where, columns, until: "==", rows };
}
