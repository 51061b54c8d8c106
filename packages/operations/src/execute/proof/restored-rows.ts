/** Decides whether a restored database has the rows of its source. */
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import { NETWORK_TABLES } from "../../survey/client-rows.ts";

/** The number of rows in each table. */
export type RowCounts = Readonly<Record<string, number>>;

/** Returns the tables that show whether the network is there: those of the source's switches and routers, or datapaths. */
export function networkTablesOf(source: RowCounts): string[] {
  return NETWORK_TABLES.filter((table) => (source[table] ?? 0) > 0);
}

/** Returns the tables of which a working database has at least one row. ovn-northd adds the global row to any database. */
export function usedTablesOf(database: string, source: RowCounts): string[] {
  const used = Object.keys(source).filter((table) => (source[table] ?? 0) > 0);
  const globalTable = database === DATABASE_NAMES.nb ? "NB_Global" : "SB_Global";
  return used.length === 0 ? [] : [...new Set([...used, globalTable])];
}

export function countIn(rows: RowCounts, tables: readonly string[] = Object.keys(rows)): number {
  return tables.reduce((sum, table) => sum + (rows[table] ?? 0), 0);
}

export function networkNoun(database: string): string {
  return database === DATABASE_NAMES.nb ? "switches and routers" : "datapaths";
}

export type RowLoss = {
  /** `all`: the database is empty. `most`: it has other rows, but less than half of the network. */
  readonly extent: "all" | "most";
  /** Completes a sentence about the server or backup. */
  readonly text: string;
};

/**
 * Returns what a restored database lacks, or undefined if it has the rows of its source.
 *
 * Clients write as soon as a new cluster has a leader, so an exact comparison would fail on every busy site. Two losses cannot be
 * ordinary writes. No client deletes every row including the global one, and clients do not
 * delete most of a network within seconds. For example, after a restore of 100 switches, 97 or 120 switches pass, but 40
 * do not. A source without switches passes as long as the database has any row.
 */
export function findRowLoss(database: string, source: RowCounts, now: RowCounts): RowLoss | undefined {
  const used = usedTablesOf(database, source);
  if (used.length > 0 && countIn(now, used) === 0)
    return { extent: "all", text: `has no rows, but the source file had ${countIn(source)}` };
  const network = networkTablesOf(source);
  const [had, has] = [countIn(source, network), countIn(now, network)];
  if (has * 2 >= had) return undefined;
  return { extent: "most", text: `has too few ${networkNoun(database)}: ${has}, but the source file had ${had}` };
}
