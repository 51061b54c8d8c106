/** Plans the transactions that bring deleted rows back, with their children and the references to them. */
import type { DatabaseSchema, JsonObject } from "@ovnha/client/core";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import { hasUnrequestedTag, vlanTagWarnings } from "../survey/vlan-tags.ts";
import { findBrokenNames, nameColumns } from "./broken-names.ts";
import { conflictColumns, findConflicts } from "./conflicts.ts";
import { Draft, isLimited, type UndeleteBlocker, type UndeleteRisk } from "./draft.ts";
import { dropRuleColumns, requireDropRules, returningDropRules } from "./drop-rules.ts";
import {
  descriptionOf,
  labelOf,
  type LostRows,
  nameOf,
  type Reference,
  referencesOf,
  type TableRow,
} from "./lost-rows.ts";
import { addressConflicts, isDynamic, type LiveRows, keyConflictColumns } from "./key-conflicts.ts";
import { scheduleRows, transactionsOf } from "./transactions.ts";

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
  /** The operations, as in RFC 7047 §5.2. They fail if a row on which the plan depends has changed. */
  readonly operations: readonly JsonObject[];
  /** How many of the `operations` each transaction has. The plan for one named row has only one transaction. */
  readonly transactions: readonly number[];
};

/** ovsdb-server needs about 0.7 s to insert 10,000 ports, and its election timer may be 1 s. */
const LARGE_ROWS = 5_000;
const LARGE =
  "this large transaction blocks each server for a second or more, which may trigger a leader election. To restore the rows in small transactions, select their deletion with --since and --until";

/** Returns the columns of the present database that {@link planChanges} needs, by table. */
export function neededColumns(all: LostRows, schema: DatabaseSchema): Map<string, string[]> {
  const { content, rows, incoming, isBulk } = all;
  const lost = [...rows.values()];
  const tables = [...new Set(lost.map(({ table }) => table))];
  const outgoing = lost.flatMap((one) => referencesOf(content, one));
  // An earlier attempt may have restored some of the rows, which then get their references back like surviving rows.
  const restorable = isBulk ? [...incoming, ...outgoing.filter(({ uuid }) => rows.has(uuid))] : incoming;
  const parts = [
    ...dropRuleColumns(all),
    ...conflictColumns(tables),
    ...nameColumns(lost),
    ...tables.flatMap((table) => keyConflictColumns(schema, table)),
    ...outgoing.map(({ table }) => [table, []] as const),
    ...restorable.map((one) => [one.from.table, isLimited(one) ? [one.column.name] : []] as const),
  ];
  const needed = new Map<string, string[]>();
  for (const [table, columns] of parts) {
    const known = schema.tables.get(table)?.columns;
    const merged = new Set([...(needed.get(table) ?? []), ...columns]);
    if (known !== undefined)
      needed.set(
        table,
        [...merged].filter((column) => known.has(column)),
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

/** Like {@link planChanges}. `obstructed` are the rows without which no newer row would block the plan. */
export function draftChanges(
  lost: LostRows,
  live: LiveRows,
  accept: readonly UndeleteRisk[],
  isByUuid: boolean,
): { readonly changes: UndeleteChanges; readonly obstructed: ReadonlySet<TableRow> } {
  const draft = new Draft(lost, live, accept);
  const returning = [...draft.returning.values()];
  const schedule = scheduleRows(lost, draft);
  const isPostponed = ({ from, column, uuid }: Reference): boolean =>
    (schedule.get(uuid) ?? 0) > (schedule.get(from.row._uuid) ?? 0) &&
    live.schema.tables.get(from.table)?.columns.has(column.name) === true;
  const postponed = returning.map((one) => referencesOf(lost.content, one).filter(isPostponed));
  const inserts = returning.map((one, at) => draft.insert(one, postponed[at] ?? []));
  const restored = requireDropRules(lost, live, draft).filter((reference) => draft.keeps(reference));
  draft.requireParents(restored);
  draft.refuseNames(isByUuid);
  for (const { lost: own, conflicting, what } of addressConflicts(lost, returning, live)) {
    const text = `${labelOf(conflicting)} now uses the address ${what}, which belonged to ${labelOf(own)}`;
    const effect = isDynamic(conflicting, what)
      ? "ovn-northd could move the running port to another IP address, and leave both ports with one MAC address"
      : "with a duplicate address, both could lose traffic";
    draft.risk(
      "ADDRESS_TAKEN",
      `${own.table} ${conflicting.table}`,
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
  const dropRules = returningDropRules(draft, restored);
  const transactions = transactionsOf(schedule, draft, inserts, [...postponed.flat(), ...restored], dropRules);
  const isLarge = !lost.isBulk && returning.length > LARGE_ROWS;
  const changes = {
    rows: returning.map(named),
    references: restored.map(({ from, column, uuid }) => ({ ...named(from), column: column.name, to: uuid })),
    blockers: draft.blockers.all(),
    warnings: [...draft.warnings.all().map(({ text }) => text), ...(isLarge ? [LARGE] : [])],
    operations: transactions.flat(),
    transactions: transactions.map(({ length }) => length),
  };
  return {
    changes,
    obstructed: new Set([...draft.obstructed].flatMap(({ row }) => draft.units.get(row._uuid) ?? [])),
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
