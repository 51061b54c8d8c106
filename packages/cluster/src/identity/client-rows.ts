/** Which rows clients have stored. Only those can be lost, because start scripts and ovn-northd create the others again. */
import type { DatabaseKey } from "../site/profile.ts";

/** The tables that clients fill. The others are filled by start scripts, or by ovn-northd, which computes them again. */
const CLIENT_TABLES = {
  nb: /^(?!(NB_Global|Connection|SSL)$)/,
  sb: /^(Chassis|Chassis_Private|Encap|MAC_Binding|FDB|IGMP_Group|Controller_Event|Learned_Route)$/,
};

export function isClientTable(key: DatabaseKey, table: string): boolean {
  return CLIENT_TABLES[key].test(table);
}

/** Returns how many rows clients have stored, from the rows of each table. */
export function clientRows(key: DatabaseKey, rows: Readonly<Record<string, number>>): number {
  return Object.entries(rows).reduce((sum, [table, count]) => sum + (isClientTable(key, table) ? count : 0), 0);
}
