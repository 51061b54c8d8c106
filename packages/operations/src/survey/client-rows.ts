/** Which rows are lost when a database is set aside. */
import { isLearnedTable } from "@ovnha/cluster/internal/core";

export { clientRows, isClientTable } from "@ovnha/cluster/internal/core";

/** The tables whose rows show that a database is the one with the network. They are small even in a large site. */
export const NETWORK_TABLES: readonly string[] = ["Logical_Switch", "Logical_Router", "Datapath_Binding"];

/** Returns the row counts without the learned caches, whose size says nothing about lost data. */
export function withoutLearnedTables(rows: Readonly<Record<string, number>>): Record<string, number> {
  return Object.fromEntries(Object.entries(rows).filter(([table]) => !isLearnedTable(table)));
}
