/** Which rows are lost when a database is set aside. */
import { type DatabaseKey, isLearnedTable } from "@ovnha/cluster/internal/core";

/** The tables that clients fill. The others are filled by start scripts, or by ovn-northd, which computes them again. */
const CLIENT_TABLES = {
  nb: /^(?!(NB_Global|Connection|SSL)$)/,
  sb: /^(Chassis|Chassis_Private|Encap|MAC_Binding|FDB|IGMP_Group|Controller_Event|Learned_Route)$/,
};

/** The tables whose rows show that a database is the one with the network. They are small even in a large site. */
export const NETWORK_TABLES: readonly string[] = ["Logical_Switch", "Logical_Router", "Datapath_Binding"];

export function isClientTable(key: DatabaseKey, table: string): boolean {
  return CLIENT_TABLES[key].test(table);
}

/** Returns the row counts without the learned caches, whose size says nothing about lost data. */
export function withoutLearnedTables(rows: Readonly<Record<string, number>>): Record<string, number> {
  return Object.fromEntries(Object.entries(rows).filter(([table]) => !isLearnedTable(table)));
}

/** Returns how many rows clients have stored, from the rows of each table. */
export function clientRows(key: DatabaseKey, rows: Readonly<Record<string, number>>): number {
  return Object.entries(rows).reduce((sum, [table, count]) => sum + (isClientTable(key, table) ? count : 0), 0);
}
