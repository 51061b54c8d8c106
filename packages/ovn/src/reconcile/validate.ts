/** Refuses a plan that writes what OVN cannot use. Values that the plan does not write are not checked. */
import { KEY_ROW_NAME, KEY_TABLE } from "@ovnha/client/internal/core";
import { ipsOfPortAddress } from "./addresses.ts";
import type { Planning } from "./compare.ts";
import { type Drafts, isStored, type Target, targetOf } from "./drafts.ts";
import { elementsOf, type Stored } from "./inventory.ts";
import { KEY_MARK } from "./marks.ts";
import type { Matching, Wanted } from "./match.ts";
import { RESERVED_SET } from "./mentions.ts";
import { canonicalKeyOf, type Column, quoted, type Shape } from "./shape.ts";
import { type Subject, VALUE_RULES } from "./value-rules.ts";

/** Call it when all changes are drafted. @throws DesiredStateError */
export function validate(planning: Planning): void {
  const { matching, drafts } = planning;
  /** The rows that are new in a parent, or get new addresses, by parent and column. */
  const arrivals = new Map<Wanted, Map<Column, Wanted[]>>();
  for (const wanted of matching.rows) {
    const draft = drafts.all.get(targetOf(wanted));
    if (draft?.action !== "create" && draft?.action !== "update") continue;
    const { shape, stored, parent, column } = wanted;
    const isNew = stored === undefined && wanted.original === undefined;
    const writes = (name: string): boolean => isNew || draft.shown.some((change) => change.column === name);
    const row = subjectOf(planning, wanted);
    for (const [columns, fault] of wanted.original === undefined ? (VALUE_RULES[shape.name] ?? []) : []) {
      const reason = columns.some(writes) && fault(row);
      if (reason) matching.refuse(wanted, columns[0], reason);
    }
    if (isNew && shape.entry.needs !== undefined && wanted.given[shape.entry.needs] === undefined)
      matching.refuse(wanted, shape.entry.needs, "must be given");
    if (shape.isNamed && writes("name")) checkName(matching, wanted, row);
    if (parent === undefined || column === undefined) continue;
    if (!writes("addresses") && !drafts.all.get(targetOf(parent))?.edits.get(column)?.added.has(draft.target)) continue;
    const columns = arrivals.get(parent) ?? new Map<Column, Wanted[]>();
    if (!columns.has(column)) arrivals.set(parent, columns.set(column, []));
    columns.get(column)?.push(wanted);
  }
  for (const [parent, columns] of arrivals) {
    for (const [column, rows] of columns) {
      if (column.target === "Logical_Switch_Port") checkIps(planning, rows, targetOf(parent), column);
      else if (rows[0]?.shape.entry.spellings !== undefined)
        checkSpellings(planning, rows, drafts.rowsAfter(targetOf(parent), column.name));
    }
  }
}

function subjectOf({ matching: { inventory, fresh }, drafts }: Planning, wanted: Wanted): Subject {
  const target = targetOf(wanted);
  const editOf = (name: string) => drafts.of(target).edits.get(wanted.shape.columns.get(name) as Column);
  return {
    text: (name) => String(drafts.valueAfter(target, name) ?? ""),
    entries: (name) => drafts.entriesAfter(target, name) as Map<string, unknown>,
    added: (name) => [...(editOf(name)?.added.keys() ?? [])] as string[],
    exists(table, name) {
      const shape = inventory.shapes.get(table) as Shape;
      const stays = (row: Stored): boolean =>
        drafts.all.get(row)?.action !== "delete" && drafts.valueAfter(row, "name") === name;
      return fresh.get(shape)?.has(name) === true || inventory.withKey(shape, name).some(stays);
    },
  };
}

/**
 * Each table has an index of its own, but ovn-northd puts several into one. It binds only one of two ports with one
 * name, and two address sets with one name make all its transactions fail, for every owner.
 */
function checkName(matching: Matching, wanted: Wanted, row: Subject): void {
  const { shape, key } = wanted;
  const refuse = (reason: string): never => matching.refuse(wanted, "name", reason);
  const other = shape.entry.distinctFrom;
  if (other !== undefined && row.exists(other, key))
    refuse(`a ${other} has the name ${quoted(key)} too; rename one of them`);
  if (shape.name === "Address_Set" && RESERVED_SET.test(key))
    refuse(`ovn-northd generates an address set ${key} itself; choose another name`);
  if (shape.name === KEY_TABLE && key === KEY_ROW_NAME)
    refuse(`the client stores its write keys in the address set ${key}; choose another name`);
  const group = shape.name === "Address_Set" ? /^(.*)_ip[46]$/.exec(key)?.[1] : undefined;
  const sets = shape.name === "Port_Group" ? [`${key}_ip4`, `${key}_ip6`] : [];
  const set = sets.find((name) => row.exists("Address_Set", name));
  if (set !== undefined || (group !== undefined && row.exists("Port_Group", group)))
    refuse(
      `the Address_Set ${set ?? key} would clash with the one that ovn-northd generates for the Port_Group ${group ?? key}; rename one`,
    );
}

function ipsOf(drafts: Drafts, port: Target): readonly string[] {
  return [...drafts.entriesAfter(port, "addresses").keys()].flatMap((text) => ipsOfPortAddress(text as string));
}

function checkIps({ matching, drafts }: Planning, arrivals: readonly Wanted[], holder: Target, column: Column): void {
  const claims = new Map<string, Wanted>();
  for (const wanted of arrivals) {
    const { stored } = wanted;
    const wasThere = stored?.referrers.some((link) => link.from === holder && link.column === column);
    const old = wasThere ? [...elementsOf(stored?.row["addresses"])].flatMap(ipsOfPortAddress) : [];
    for (const ip of ipsOf(drafts, targetOf(wanted))) if (!old.includes(ip)) claims.set(ip, wanted);
  }
  // Any other port of the switch has a claimed address after the plan only if it has it now.
  const ports = new Set(arrivals.map(targetOf));
  if (isStored(holder))
    for (const ip of claims.keys()) for (const port of matching.inventory.portsWith(holder, ip)) ports.add(port);
  const removed = drafts.all.get(holder)?.edits.get(column)?.removed;
  for (const port of ports) {
    if (removed?.has(port) === true) continue;
    for (const ip of ipsOf(drafts, port)) {
      const wanted = claims.get(ip);
      if (wanted !== undefined && targetOf(wanted) !== port)
        matching.refuse(
          wanted,
          "addresses",
          `the port ${quoted(port.key)} of this switch has ${ip} too; choose another address`,
        );
    }
  }
}

/** Refuses a new rule that differs from another one only in its spelling, and a route beside one that discards. */
function checkSpellings({ matching, drafts }: Planning, arrivals: readonly Wanted[], rows: readonly Target[]): void {
  const valuesOf = (row: Target) => (isStored(row) ? row.row : row.given);
  const keyOf = (row: Target, changes = {}): string =>
    canonicalKeyOf(row.shape, { ...valuesOf(row), ...changes }, matching.nameOf);
  const prefixOf = (row: Target): string => keyOf(row, { nexthop: "", output_port: "" });
  const hasKey = (row: Target): boolean =>
    isStored(row)
      ? row.marks.has(KEY_MARK) || matching.byStored.get(row)?.given["$key"] !== undefined
      : row.given["$key"] !== undefined;
  const counts = new Map<string, number>();
  const count = (key: string): void => void counts.set(key, (counts.get(key) ?? 0) + 1);
  for (const row of rows) {
    if (!hasKey(row)) count(`key ${keyOf(row)}`);
    count(`prefix ${prefixOf(row)}`);
    if (drafts.valueAfter(row, "nexthop") === "discard") count(`discard ${prefixOf(row)}`);
  }
  for (const wanted of arrivals) {
    if (wanted.given["$key"] !== undefined || wanted.original !== undefined) continue;
    if ((counts.get(`key ${keyOf(wanted)}`) ?? 0) > 1)
      matching.refuse(
        wanted,
        undefined,
        "another row of this parent has the same key; remove one, or give each a $key",
      );
    if (counts.has(`discard ${prefixOf(wanted)}`) && counts.get(`prefix ${prefixOf(wanted)}`) !== 1)
      matching.refuse(wanted, "nexthop", 'a prefix with the nexthop "discard" can have no other route; remove one');
  }
}
