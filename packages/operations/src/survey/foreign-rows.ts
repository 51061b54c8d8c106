/** Finds the Northbound rows that Neutron's database repair deletes although Neutron did not create them. */
import type { AnyRow, DatabaseSchema } from "@ovnha/client/core";

const ROUTER_CHILDREN = ["ports", "static_routes", "nat"];

const OWNERSHIP_COLUMNS: ReadonlyMap<string, readonly string[]> = new Map([
  ["Port_Group", ["external_ids", "name"]],
  ["ACL", ["external_ids", "match"]],
  ["Logical_Router", ["external_ids", ...ROUTER_CHILDREN]],
  ["Logical_Router_Port", ["external_ids"]],
  ["Logical_Router_Static_Route", ["external_ids"]],
  ["NAT", ["external_ids"]],
]);

/** Returns the columns that {@link ForeignRows} reads, by table, as far as a schema has them. */
export function ownershipColumns({ tables }: DatabaseSchema): Map<string, string[]> {
  const present = new Map<string, string[]>();
  for (const [name, wanted] of OWNERSHIP_COLUMNS) {
    const columns = wanted.filter((column) => tables.get(name)?.columns.has(column));
    if (columns.length > 0) present.set(name, columns);
  }
  return present;
}

const DROP_GROUP = "neutron_pg_drop";
const DROP_MATCHES = [`inport == @${DROP_GROUP} && ip`, `outport == @${DROP_GROUP} && ip`];

/** Returns whether Neutron created a row. The script in docs/operate/rows.md applies the same rule. */
function isNeutrons(table: string, row: AnyRow): boolean {
  const ids = row["external_ids"];
  const keys = ids instanceof Map ? [...ids.keys()] : [];
  if (keys.some((key) => String(key).startsWith("neutron:"))) return true;
  // Neutron leaves these rows unmarked: its default drop rules, extra routes and SNAT rules.
  if (table === "Port_Group") return row["name"] === DROP_GROUP;
  if (table === "ACL") return DROP_MATCHES.includes(String(row["match"]));
  return (table === "NAT" || table === "Logical_Router_Static_Route") && keys.length === 0;
}

/**
 * Counts the foreign rows that the repair deletes: all port groups and ACLs, and the ports, routes and NAT rules of Neutron's
 * routers (ovn_db_sync.py in Neutron 21.0.0). Rows can be added in any order, and more than once.
 */
export class ForeignRows {
  readonly #tableByUuid = new Map<string, string>();
  readonly #onNeutronRouters = new Set<unknown>();

  add(table: string, row: AnyRow): void {
    if (!OWNERSHIP_COLUMNS.has(table)) return;
    if (!isNeutrons(table, row)) this.#tableByUuid.set(row._uuid, table);
    else if (table === "Logical_Router")
      for (const children of ROUTER_CHILDREN.map((column) => row[column]))
        if (children instanceof Set) for (const uuid of children) this.#onNeutronRouters.add(uuid);
  }

  /** Returns the number of such rows in each table that has any. */
  counts(): Record<string, number> {
    const counts: Record<string, number> = {};
    for (const [uuid, table] of this.#tableByUuid)
      if (table === "Port_Group" || table === "ACL" || this.#onNeutronRouters.has(uuid))
        counts[table] = (counts[table] ?? 0) + 1;
    return counts;
  }
}
