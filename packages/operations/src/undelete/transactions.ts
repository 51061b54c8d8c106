/**
 * Divides a large restore into transactions. A server answers no heartbeat while it applies one, so each must take much less than
 * an election timeout. Their order makes it safe to stop after any of them.
 */
import { encodeAtom, type Json, type JsonObject } from "@ovnha/client/core";
import { byUuid, type Draft, rowGuard } from "./draft.ts";
import {
  hasSeparateChildren,
  isChild,
  type LostRows,
  type Reference,
  referencesOf,
  type TableRow,
} from "./lost-rows.ts";
import { PORTS } from "./key-conflicts.ts";

/** ovsdb-server needs about 35 ms to insert this many rows. */
const TRANSACTION_ROWS = 500;
/** A port counts as this many rows, because ovn-northd writes several Southbound rows for it. */
const ROWS_PER_PORT = 2;
/** This many elements of sets and maps cost a server as much as one row. */
const ELEMENTS_PER_ROW = 20;

const RULES: readonly string[] = ["ACL", "Logical_Router_Policy"];
const STAGE = { containers: 0, rules: 1, traffic: 2, ports: 3, dependents: 4 };

/** The number of the transaction that inserts each returning row, by UUID. */
export type Schedule = ReadonlyMap<string, number>;

/**
 * NAT rules, routes and load balancers return after all rules that filter their traffic, and ports after those. Rules return in the
 * order in which OVN evaluates them, so that in each direction a packet gets either its present verdict or its final one.
 */
export function scheduleRows({ content, incoming, isBulk }: LostRows, { returning, units }: Draft): Schedule {
  if (!isBulk) return new Map(returning.keys().map((uuid) => [uuid, 0]));
  // A child that was removed before its parent's deletion is no part of the parent's last state.
  const parents = new Map(
    incoming
      .filter((one) => isChild(content, one) && returning.has(one.from.row._uuid) && !hasSeparateChildren(one.from))
      .map(({ uuid, from }) => [uuid, from]),
  );
  const unitOf = ({ row }: TableRow): TableRow => {
    const unit = units.get(row._uuid) as TableRow;
    const parent = parents.get(unit.row._uuid);
    return parent === undefined ? unit : unitOf(parent);
  };
  const stageOf = (unit: TableRow): number => {
    // A reference that cannot be empty cannot be added later.
    if (referencesOf(content, unit).some(({ column, uuid }) => column.type.min > 0 && returning.has(uuid)))
      return STAGE.dependents;
    if (RULES.includes(unit.table)) return STAGE.rules;
    if (PORTS.includes(unit.table)) return STAGE.ports;
    return content.tables.get(unit.table)?.schema.isRoot && unit.table !== "Load_Balancer"
      ? STAGE.containers
      : STAGE.traffic;
  };
  const ordered = [...Map.groupBy(returning.values(), unitOf)]
    .map(([unit, rows]) => {
      const { tier = 0, priority = 0 } = unit.row;
      return { rows, stage: stageOf(unit), tier: Number(tier), priority: Number(priority) };
    })
    .sort((a, b) => a.stage - b.stage || a.tier - b.tier || b.priority - a.priority);
  const schedule = new Map<string, number>();
  let [number, weight] = [0, 0];
  for (const { rows } of ordered) {
    const own = rows.reduce((sum, one) => sum + weightOf(one), 0);
    if (weight > 0 && weight + own > TRANSACTION_ROWS) [number, weight] = [number + 1, 0];
    weight += own;
    for (const { row } of rows) schedule.set(row._uuid, number);
  }
  return schedule;
}

function weightOf({ table, row }: TableRow): number {
  const sizes = Object.values(row).map((value) => (value instanceof Set || value instanceof Map ? value.size : 0));
  return (
    (PORTS.includes(table) ? ROWS_PER_PORT : 1) +
    Math.floor(sizes.reduce((sum, size) => sum + size, 0) / ELEMENTS_PER_ROW)
  );
}

/** Returns the operations of each transaction. A reference is written together with the later of its two rows. */
export function transactionsOf(
  schedule: Schedule,
  { guards }: Draft,
  inserts: readonly JsonObject[],
  references: readonly Reference[],
  dropRules: ReadonlyMap<string, readonly string[]>,
): JsonObject[][] {
  const numberOf = (uuid: unknown): number => schedule.get(String(uuid)) ?? 0;
  const firstOf = (uuids: readonly string[]): number => uuids.map(numberOf).reduce((a, b) => Math.min(a, b));
  const guardsIn = Map.groupBy(guards.values(), ({ protects }) => firstOf(protects));
  const referencesIn = Map.groupBy(references, ({ from, uuid }) => Math.max(numberOf(from.row._uuid), numberOf(uuid)));
  return [...Map.groupBy(inserts, ({ uuid }) => numberOf(uuid))]
    .sort(([a], [b]) => a - b)
    .map(([number, own]) => {
      const added = referencesIn.get(number) ?? [];
      // A port must not return if its port group or its drop rules were deleted again after an earlier transaction.
      const earlier = added.filter(({ from }) => numberOf(from.row._uuid) < number);
      const holders = new Map(earlier.map(({ from }) => [from.row._uuid, from.table]));
      return [
        ...(guardsIn.get(number) ?? []).map(({ operation }) => operation),
        ...holders.entries().map(([uuid, table]) => {
          const rules = (dropRules.get(uuid) ?? []).filter((rule) => numberOf(rule) < number);
          return holderGuard(table, uuid, rules);
        }),
        ...own,
        ...mutationsOf(added),
      ];
    });
}

/** Returns an operation that fails unless a row exists, and still has these ACLs. */
function holderGuard(table: string, uuid: string, rules: readonly string[]): JsonObject {
  const hasRules = ["acls", "includes", ["set", rules.map((rule) => ["uuid", rule])]];
  return rowGuard(table, uuid, {}, rules.length === 0 ? [] : [hasRules]);
}

/** A port group may get thousands of ports back, and the server copies the whole set for each mutation. */
function mutationsOf(references: readonly Reference[]): JsonObject[] {
  const cells = Map.groupBy(references, ({ from, column }) => `${from.row._uuid} ${column.name}`);
  return [...cells.values()].map((own) => {
    const { from, column } = own[0] as Reference;
    const { type } = column;
    const elements = [...new Map(own.map(({ key, value }) => [key, value]))].map(([key, value]): Json => {
      const element = encodeAtom(type.key.type, key);
      return type.value && value !== undefined ? [element, encodeAtom(type.value.type, value)] : element;
    });
    const mutation = [column.name, "insert", [type.value ? "map" : "set", elements]];
    return { op: "mutate", table: from.table, where: byUuid(from.row._uuid), mutations: [mutation] };
  });
}
