/** Plans the one transaction that brings deleted rows back, with their children and the references to them. */
import { type DatabaseSchema, encodeAtom, type Json, type JsonObject } from "@ovnha/client/core";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import { hasUnrequestedTag, vlanTagWarnings } from "../survey/vlan-tags.ts";
import { findBrokenNames, nameColumns } from "./broken-names.ts";
import { conflictColumns, findConflicts } from "./conflicts.ts";
import { byUuid, Draft, isLimited, type UndeleteBlocker, type UndeleteRisk } from "./draft.ts";
import {
  descriptionOf,
  labelOf,
  type LostRows,
  nameOf,
  type Reference,
  referencesOf,
  type TableRow,
} from "./lost-rows.ts";
import { addressRivals, isDynamic, type LiveRows, rivalColumns } from "./rivals.ts";

export type NamedRow = {
  readonly table: string;
  readonly uuid: string;
  readonly name: string | undefined;
  /** The main columns of a row that has no name, such as the prefix and next hop of a route. */
  readonly description?: string | undefined;
};

export type UndeleteChanges = {
  /** The rows that come back; those that were asked for are first. */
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
  return draftChanges(lost, live, accept, isByUuid).changes;
}

/** Like {@link planChanges}. `obstructed` are the requested rows without which no newer row would block the plan. */
export function draftChanges(
  lost: LostRows,
  live: LiveRows,
  accept: readonly UndeleteRisk[],
  isByUuid: boolean,
): { readonly changes: UndeleteChanges; readonly obstructed: ReadonlySet<TableRow> } {
  const draft = new Draft(lost, live, accept);
  const returning = [...draft.returning.values()];
  const inserts = returning.map((one) => draft.insert(one));
  const restored = lost.incoming.filter((reference) => draft.keeps(reference));
  draft.requireParents(restored);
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
      own,
    );
  }
  for (const conflict of findConflicts(lost, returning, restored, live)) draft.noteConflict(conflict);
  for (const { kind, text, remedy, disablesRule } of findBrokenNames(lost, returning, live)) {
    if (disablesRule) draft.risk("MISSING_TARGET", kind, text, `first ${remedy}`);
    else draft.warnings.add(kind, { text: withRemedy({ text, remedy }) });
  }
  const named = (one: TableRow): NamedRow => namedRow(lost, one);
  const changes = {
    rows: returning.map(named),
    references: restored.map(({ from, column, uuid }) => ({ ...named(from), column: column.name, to: uuid })),
    blockers: draft.blockers.all(),
    warnings: [...draft.warnings.all().map(({ text }) => text), ...(returning.length > LARGE_ROWS ? [LARGE] : [])],
    operations: [...draft.guards.values(), ...inserts, ...mutationsOf(restored)],
  };
  return {
    changes,
    obstructed: new Set([...draft.obstructed].flatMap(({ row }) => draft.owners.get(row._uuid) ?? [])),
  };
}

export function tagWarnings({ rows }: LostRows): string[] {
  const tagged = [...rows.values()].filter(({ table, row }) => hasUnrequestedTag(table, row));
  return vlanTagWarnings(tagged.length).map(({ text, remedy }) => `${text}; ${remedy}`);
}

export function namedRow({ content }: LostRows, one: TableRow): NamedRow {
  const description = descriptionOf(one, content.schema.tables.get(one.table));
  return { table: one.table, uuid: one.row._uuid, name: nameOf(one.row), description };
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
