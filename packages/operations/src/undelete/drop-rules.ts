/** Keeps a restore of many rows from bringing back ports or allow rules without the drop rules that applied to them. */
import type { AnyRow } from "@ovnha/client/core";
import { CONFLICT_RULES } from "@ovnha/ovn/internal";
import { conflictColumns } from "./conflicts.ts";
import type { Draft } from "./draft.ts";
import {
  elementsOf,
  labelOf,
  type LostRows,
  type Reference,
  referencesOf,
  type TableRow,
  undeleteCommand,
} from "./lost-rows.ts";
import type { LiveRows, TableColumns } from "./key-conflicts.ts";

const GROUP = "Port_Group";
const HOLDERS: readonly string[] = [GROUP, "Logical_Switch"];

const isDropRule = ({ action }: AnyRow): boolean => action === "drop" || action === "reject";
const keyOf = (rule: AnyRow): string | undefined => CONFLICT_RULES["ACL"]?.[0]?.keys(rule)[0];
const rulesIn = (holder: AnyRow | undefined): string[] => elementsOf(holder?.["acls"]).map(([uuid]) => String(uuid));

/** Returns the columns of the present database that {@link requireDropRules} needs. */
export function dropRuleColumns({ isBulk, rows, incoming }: LostRows): TableColumns[] {
  const holders = [...rows.values(), ...incoming.map(({ from }) => from)];
  const hasHolders = isBulk && holders.some(({ table }) => HOLDERS.includes(table));
  return hasHolders ? [...conflictColumns(["ACL"]), [GROUP, ["name"]]] : [];
}

/**
 * Blocks the returning rows of each port group or switch that will lack one of its drop rules. Returns the references of
 * `lost.incoming`, in which a newer port group takes the place of a deleted one with the same name.
 */
export function requireDropRules(lost: LostRows, live: LiveRows, draft: Draft): readonly Reference[] {
  if (!lost.isBulk) return lost.incoming;
  const { content, rows, incoming, leftOut } = lost;
  const { returning } = draft;
  const own = [...rows.values()].filter(({ table }) => HOLDERS.includes(table));
  const byHolder = Map.groupBy(
    [...own.flatMap((one) => referencesOf(content, one)), ...incoming].filter(
      ({ from, column }) => HOLDERS.includes(from.table) && ["acls", "ports"].includes(column.name),
    ),
    ({ from }) => from.row._uuid as string,
  );
  const rowAfter = (table: string, uuid: string): AnyRow | undefined =>
    returning.get(uuid)?.row ?? live.tables.get(table)?.get(uuid);
  const rulesAfter = (holder: AnyRow | undefined): AnyRow[] =>
    [...rulesIn(holder), ...(byHolder.get(holder?._uuid ?? "") ?? []).map(({ uuid }) => uuid)].flatMap((uuid) =>
      (returning.get(uuid)?.table ?? "ACL") === "ACL" ? (rowAfter("ACL", uuid) ?? []) : [],
    );
  const groups = [...(live.tables.get(GROUP)?.keys() ?? []), ...own.map(({ row }) => row._uuid)];
  const groupsByName = new Map(
    groups
      .filter((uuid) => (rows.get(uuid)?.table ?? GROUP) === GROUP)
      .flatMap((uuid) => rowAfter(GROUP, uuid) ?? [])
      .map((row) => [row["name"], row]),
  );

  const moved = new Map<Reference, Reference>();
  for (const [uuid, references] of byHolder) {
    const { from } = references[0] as Reference;
    const present = rowAfter(from.table, uuid);
    // The children of a switch cannot return without it.
    if (present === undefined && from.table !== GROUP) continue;
    const holder = present ?? groupsByName.get(from.row["name"]);
    const members = references.filter((one) => returning.has(one.uuid) && (present || one.table !== "ACL"));
    if (present === undefined && holder !== undefined)
      for (const one of members) moved.set(one, { ...one, from: { table: GROUP, row: holder } });

    const former = [...rulesIn(from.row), ...references.flatMap((one) => (one.table === "ACL" ? one.uuid : []))];
    const needed = former
      .filter((rule) => present === undefined || leftOut?.has(rule))
      .flatMap((rule) => rows.get(rule)?.row ?? content.tables.get("ACL")?.get(rule) ?? [])
      .filter(isDropRule);
    const inForce = new Set(needed.length === 0 ? [] : rulesAfter(holder).map(keyOf));
    if (needed.every((rule) => inForce.has(keyOf(rule)))) continue;
    // The remaining drop rules stay out too, because without the allow rules they would cut the traffic of running ports.
    const exposed = returning.has(uuid) ? [uuid] : members.map((one) => one.uuid);
    for (const one of exposed) refuse(draft, returning.get(one) as TableRow, from, holder !== undefined);
  }
  return [...incoming.filter((one) => !moved.has(one)), ...moved.values()];
}

/** Returns the drop rules that come back, by the UUID of their port group or switch. `restored` are the references that come back. */
export function returningDropRules({ returning }: Draft, restored: readonly Reference[]): Map<string, string[]> {
  const byHolder = new Map<string, string[]>();
  const note = ({ row }: TableRow, uuid: string): void => {
    const rule = returning.get(uuid);
    if (rule?.table === "ACL" && isDropRule(rule.row)) byHolder.getOrInsert(row._uuid, []).push(uuid);
  };
  for (const holder of returning.values()) for (const uuid of rulesIn(holder.row)) note(holder, uuid);
  for (const { from, uuid } of restored) note(from, uuid);
  return byHolder;
}

function refuse(draft: Draft, exposed: TableRow, holder: TableRow, isReplaced: boolean): void {
  const whose = exposed.row._uuid === holder.row._uuid ? "its drop rules" : `the drop rules of ${labelOf(holder)}`;
  const remedy = isReplaced ? "first restore or recreate those rules" : `first run ${undeleteCommand(holder)}`;
  const text = `${labelOf(exposed)} would return without ${whose}`;
  draft.risk("MISSING_TARGET", `drop rules ${exposed.table}`, text, remedy, exposed);
}
