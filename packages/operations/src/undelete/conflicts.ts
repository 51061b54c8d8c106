/** Finds the present rows that have replaced a deleted row, such as a newer route for the same prefix. */
import { CONFLICT_RULES, type ConflictRule } from "@ovnha/ovn/internal";
import type { AnyRow } from "@ovnha/client/core";
import { elementsOf, type LostRows, type Reference, type TableRow } from "./lost-rows.ts";
import type { LiveRows, TableColumns } from "./key-conflicts.ts";

export type Conflict = {
  readonly lost: TableRow;
  readonly present: TableRow;
  /** What both rows have in common. */
  readonly subject: string;
  /** The rows already had that in common before the deletion, as ECMP routes do. */
  readonly hasCoexisted: boolean;
};

type TableRule = { readonly table: string; readonly rule: ConflictRule };

const SWITCH_PORTS = "Logical_Switch.ports";
const GROUP_PORTS = "Port_Group.ports";
/** The columns that describe a rule in a message, beyond its key. */
const DESCRIBING = ["name", "action"];

/** Returns the rules of these tables, and the rules of other tables with the same subjects. */
function rulesFor(tables: readonly string[]): TableRule[] {
  const subjects = new Set(tables.flatMap((table) => CONFLICT_RULES[table] ?? []).map(({ subject }) => subject));
  return Object.entries(CONFLICT_RULES).flatMap(([table, rules]) =>
    rules.filter(({ subject }) => subjects.has(subject)).map((rule) => ({ table, rule })),
  );
}

/** Returns the columns of the present database that {@link findConflicts} needs for rows of these tables. */
export function conflictColumns(tables: readonly string[]): TableColumns[] {
  return rulesFor(tables).flatMap(({ table, rule: { columns, parents = [], isPerSwitch } }): TableColumns[] => [
    [table, [...columns, ...DESCRIBING]],
    ...[...parents, ...(isPerSwitch ? [SWITCH_PORTS, GROUP_PORTS] : [])].map((place): TableColumns => {
      const [parent = "", column = ""] = place.split(".");
      return [parent, [column]];
    }),
  ]);
}

/** Returns whether a reference puts a row into a list of rules that can conflict. Lists of ports change too often to count. */
export function isInRuleList({ from, column, table }: Reference): boolean {
  const place = `${from.table}.${column.name}`;
  return column.name !== "ports" && (CONFLICT_RULES[table] ?? []).some(({ parents }) => parents?.includes(place));
}

/** Returns one conflict for each pair of a returning row and a present row. `restored` are the references that come back. */
export function findConflicts(
  { content }: LostRows,
  returning: readonly TableRow[],
  restored: readonly Reference[],
  live: LiveRows,
): Conflict[] {
  const liveRows = (table: string): Iterable<AnyRow> => live.tables.get(table)?.values() ?? [];
  const returningRows = (table: string): AnyRow[] => returning.flatMap((one) => (one.table === table ? one.row : []));
  const before = new Scopes((table) => content.tables.get(table) ?? [], []);
  const after = new Scopes((table) => [...liveRows(table), ...returningRows(table)], restored);
  const rules = rulesFor([...new Set(returning.map(({ table }) => table))]);

  const byKey = new Map<string, (TableRow & TableRule)[]>();
  for (const { table, rule } of rules)
    for (const row of returningRows(table))
      for (const key of rule.keys(row)) append(byKey, `${rule.subject} ${key}`, { table, rule, row });

  const conflicts = new Map<string, Conflict>();
  for (const { table, rule } of rules)
    for (const row of liveRows(table))
      for (const key of rule.keys(row))
        for (const lost of byKey.get(`${rule.subject} ${key}`) ?? []) {
          const present = { table, rule, row };
          const pair = `${lost.row._uuid} ${row._uuid}`;
          if (conflicts.get(pair)?.hasCoexisted === false || !after.compete(lost, present)) continue;
          const earlier = content.tables.get(table)?.get(row._uuid);
          const hasCoexisted =
            earlier !== undefined && rule.keys(earlier).includes(key) && before.compete(lost, { rule, row: earlier });
          conflicts.set(pair, { lost, present, subject: rule.subject, hasCoexisted });
        }
  return [...conflicts.values()];
}

function append<Item>(lists: Map<string, Item[]>, key: string, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

type RuleRow = { readonly rule: ConflictRule; readonly row: AnyRow };

/** The parents of rows in one state of the database. A column is indexed only when two rows have a common key. */
class Scopes {
  readonly #rowsOf: (table: string) => Iterable<AnyRow>;
  readonly #added: readonly Reference[];
  readonly #parents = new Map<string, Map<string, string[]>>();
  #switchesByGroup: Map<string, Set<string>> | undefined;

  constructor(rowsOf: (table: string) => Iterable<AnyRow>, added: readonly Reference[]) {
    this.#rowsOf = rowsOf;
    this.#added = added;
  }

  /** Returns whether two rows with a common key conflict in this state. */
  compete(first: RuleRow, second: RuleRow): boolean {
    if (first.rule.allows?.(first.row, second.row) === true) return false;
    if (first.rule.parents === undefined) return true;
    const scopes = new Set(this.#scopesOf(first));
    return this.#scopesOf(second).some((scope) => scopes.has(scope));
  }

  #scopesOf({ rule: { parents = [], isPerSwitch }, row }: RuleRow): string[] {
    const direct = parents.flatMap((place) => this.#parentsIn(place).get(row._uuid) ?? []);
    return isPerSwitch ? direct.flatMap((parent) => [...(this.#switchesOf(parent) ?? [parent])]) : direct;
  }

  #switchesOf(portGroup: string): Set<string> | undefined {
    if (this.#switchesByGroup === undefined) {
      const switches = new Map<string, Set<string>>();
      for (const [port, groups] of this.#parentsIn(GROUP_PORTS))
        for (const parent of this.#parentsIn(SWITCH_PORTS).get(port) ?? [])
          for (const group of groups) switches.set(group, (switches.get(group) ?? new Set<string>()).add(parent));
      this.#switchesByGroup = switches;
    }
    return this.#switchesByGroup.get(portGroup);
  }

  #parentsIn(place: string): Map<string, string[]> {
    const known = this.#parents.get(place);
    if (known !== undefined) return known;
    const [table = "", name = ""] = place.split(".");
    const parents = new Map<string, string[]>();
    for (const row of this.#rowsOf(table))
      for (const [child] of elementsOf(row[name])) append(parents, String(child), row._uuid);
    for (const { from, column, uuid } of this.#added)
      if (from.table === table && column.name === name) append(parents, uuid, from.row._uuid);
    this.#parents.set(place, parents);
    return parents;
  }
}
