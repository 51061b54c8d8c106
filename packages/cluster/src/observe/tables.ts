/** Classifies OVN's tables, and counts rows without transferring them. */
import type { Json } from "@ovnha/client";

export type RowCounts = Readonly<Record<string, number>>;

const LEARNED_TABLES: readonly string[] = ["MAC_Binding", "FDB", "IGMP_Group", "Controller_Event", "Learned_Route"];

/** The Southbound tables that describe the network. Every OVN version has them, so counting them needs no schema. */
export const NETWORK_TABLES: readonly string[] = [
  "Chassis",
  "Datapath_Binding",
  "Port_Binding",
  "Logical_Flow",
  "Multicast_Group",
  "Address_Set",
  "Port_Group",
];

/** Returns whether the chassis fill this Southbound table from traffic. Such a table is a cache, so emptying it loses no data. */
export function isLearnedTable(table: string): boolean {
  return LEARNED_TABLES.includes(table);
}

/** Returns the number of rows in all tables. */
export function sumRows(counts: RowCounts): number {
  return Object.values(counts).reduce((sum, rows) => sum + rows, 0);
}

/** The rows of a table that meet all the conditions. */
export type Matching = { readonly table: string; readonly where: readonly Json[] };

/**
 * Returns a transaction that counts the matching rows. An update without columns changes nothing and returns the number of
 * matching rows (RFC 7047 §5.2.3). A select would build a reply with every row, which can block a server beyond its election timer.
 */
export function countTransaction(database: string, counted: readonly Matching[]): Json[] {
  const updates = counted.map(({ table, where }) => ({ op: "update", table, where: [...where], row: {} }));
  return [database, ...updates, { op: "abort" }];
}

/** Parses the reply to {@link countTransaction}. Returns undefined if the server refused it, as a read-only listener does. */
export function parseCounts(counted: readonly Matching[], results: Json): number[] | undefined {
  if (!Array.isArray(results)) return undefined;
  const counts = counted.map((_, index) => (results[index] as { readonly count?: Json } | null | undefined)?.count);
  return counts.every((count) => typeof count === "number") ? counts : undefined;
}
