/** Finds the references by name that an undelete leaves broken, from the returning rows and to them. */
import { definedNames, NAME_COLUMNS, type NameReference, nameReferences, REFERRING_TABLES } from "@ovnha/ovn/internal";
import { labelOf, type LostRows, nameOf, type TableRow, undeleteCommand } from "./lost-rows.ts";
import type { LiveRows, TableColumns } from "./key-conflicts.ts";

export type BrokenName = {
  /** Problems of one kind are reported as one. */
  readonly kind: string;
  readonly text: string;
  readonly remedy: string;
  /** OVN would ignore a returning rule. */
  readonly disablesRule: boolean;
};

/** Other names are not put into a command, because a shell could interpret them. */
const PLAIN_NAME = /^\w[\w.-]*$/;

/** Returns the columns of the present database that {@link findBrokenNames} needs. */
export function nameColumns(rows: readonly TableRow[]): TableColumns[] {
  const refers = rows.some(({ table, row }) => nameReferences(table, row).length > 0);
  const defines = rows.some(({ table, row }) => definedNames(table, row).length > 0);
  return [
    ...(refers || defines ? Object.entries(NAME_COLUMNS) : []).map(
      ([table, column]): TableColumns => [table, [column]],
    ),
    ...(defines ? REFERRING_TABLES : []).map((table): TableColumns => [table, ["name"]]),
  ];
}

export function findBrokenNames(lost: LostRows, returning: readonly TableRow[], live: LiveRows): BrokenName[] {
  const own = new Map(returning.flatMap((one) => definedNames(one.table, one.row).map((name) => [name, one] as const)));
  const present = new Set<string>();
  for (const table of Object.keys(NAME_COLUMNS))
    for (const row of live.tables.get(table)?.values() ?? [])
      for (const name of definedNames(table, row)) present.add(name);
  const unresolved = returning.flatMap((from) =>
    nameReferences(from.table, from.row)
      .filter(({ mention }) => !own.has(mention) && !present.has(mention))
      .map((reference) => ({ from, reference })),
  );
  const former = new Map<string, TableRow>();
  for (const one of unresolved.length > 0 ? formerRows(lost, Object.keys(NAME_COLUMNS)) : [])
    for (const name of definedNames(one.table, one.row)) former.set(name, one);
  return [
    ...unresolved.map(({ from, reference }) => missingTarget(from, reference, former.get(reference.mention), live)),
    ...(own.size > 0 ? missingReferrers(lost, own, live) : []),
  ];
}

/** Yields the rows that existed at the deletion or shortly before it, the most recent last. `except` rows are not decoded. */
function* formerRows(lost: LostRows, tables: readonly string[], except?: LiveRows): Generator<TableRow> {
  const { content, deletedBefore, rows } = lost;
  const isWanted = (table: string, uuid: string): boolean => !rows.has(uuid) && !except?.tables.get(table)?.has(uuid);
  yield* deletedBefore.filter(({ table, row }) => tables.includes(table) && isWanted(table, row._uuid));
  for (const table of tables)
    for (const uuid of content.tables.get(table)?.uuids() ?? []) {
      const row = isWanted(table, uuid) ? content.tables.get(table)?.get(uuid) : undefined;
      if (row !== undefined) yield { table, row };
    }
}

function missingTarget(
  from: TableRow,
  reference: NameReference,
  target: TableRow | undefined,
  live: LiveRows,
): BrokenName {
  const { column, kind, name, isRequired } = reference;
  const effect = isRequired ? ", so OVN would ignore the rule" : "";
  return {
    kind: `target ${from.table} ${column} ${kind}`,
    text: `column ${column} of ${labelOf(from)} refers to the ${kind} ${name}, which does not exist${effect}`,
    remedy: remedyFor(reference, target, live),
    disablesRule: isRequired,
  };
}

function remedyFor({ kind, name, targets }: NameReference, target: TableRow | undefined, live: LiveRows): string {
  if (target !== undefined) {
    const now = live.tables.get(target.table)?.get(target.row._uuid);
    if (now === undefined) return `run ${undeleteCommand(target)}`;
    return `restore the name ${name} in ${labelOf({ table: target.table, row: now })}, which no longer has that name`;
  }
  if (targets.length === 0 || !PLAIN_NAME.test(name)) return `create or undelete the ${kind}`;
  return `run ${targets.map((one) => `\`ovnha undelete ${one.table} ${one.name}\``).join(" or ")}`;
}

/** Returns the deleted rows that used the name of a returning row, such as the switch port that attached a router. */
function missingReferrers(lost: LostRows, own: ReadonlyMap<string, TableRow>, live: LiveRows): BrokenName[] {
  const presentNames = new Map(
    REFERRING_TABLES.map((table) => [table, new Set([...(live.tables.get(table)?.values() ?? [])].map(nameOf))]),
  );
  const broken: BrokenName[] = [];
  for (const from of formerRows(lost, REFERRING_TABLES, live)) {
    const name = nameOf(from.row);
    const isRecreated = name !== undefined && presentNames.get(from.table)?.has(name) === true;
    const reference = nameReferences(from.table, from.row).find(({ mention }) => own.has(mention));
    const target = reference && own.get(reference.mention);
    if (isRecreated || reference === undefined || target === undefined) continue;
    broken.push({
      kind: `referrer ${from.table} ${reference.column}`,
      text: `${labelOf(from)}, which referred to ${labelOf(target)} in column ${reference.column}, was also deleted`,
      remedy: `to restore it too, run ${undeleteCommand(from)}`,
      disablesRule: false,
    });
  }
  return broken;
}
