/** Connects to the running Northbound, and reads its rows. */
import { BackupError } from "@ovnha/backup";
import { readLiveRows } from "@ovnha/backup/internal";
import { type Database, openDatabase, type Uuid } from "@ovnha/client";
import { type AnyRow, type DatabaseSchema, type JsonObject, RowCodec } from "@ovnha/client/core";
import { clientRemotesOf, dialerOf, tlsOf } from "@ovnha/cluster/internal";
import { DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import { PlanError } from "../../plan/error.ts";
import { ForeignRows, ownershipColumns } from "../../survey/foreign-rows.ts";
import type { LostRows } from "../lost-rows.ts";
import type { LiveRows } from "../key-conflicts.ts";

/** The running database that the plan is for. */
export type LiveDatabase = {
  readonly site: Site;
  readonly clusterId: string | undefined;
  readonly schema: DatabaseSchema;
  readonly signal: AbortSignal | undefined;
};

export const DATABASE: string = DATABASE_NAMES.nb;

/** With the id of the cluster, no server of an accidental one is used. */
function remotesOf(site: Site, clusterId: string | undefined, database = DATABASE): string[] {
  const remotes = clientRemotesOf(site, [database]).get(database) ?? [];
  return [...remotes, ...(clusterId === undefined ? [] : [`cid:${clusterId}`])];
}

export function connect(
  site: Site,
  clusterId: string | undefined,
  signal: AbortSignal | undefined,
  database: string = DATABASE,
): Promise<Database> {
  const remote = remotesOf(site, clusterId, database);
  const transport = dialerOf(site);
  return openDatabase(database, { remote, server: "any", tls: tlsOf(site), signal, ...(transport && { transport }) });
}

/** The server would scan a table once for each name that it is asked for, so each table is read once, with few columns. */
export async function readLive(
  { site, clusterId, schema, signal }: LiveDatabase,
  needed: ReadonlyMap<string, readonly string[]>,
): Promise<LiveRows> {
  const tables = new Map([...needed.keys()].map((table) => [table, new Map<string, AnyRow>()]));
  const codecs = new Map(
    [...schema.tables].map(([name, table]) => [name, new RowCodec(table, needed.get(name) ?? [], () => "auto")]),
  );
  const onRow = (table: string, uuid: string, json: JsonObject): void => {
    const row = codecs.get(table)?.decodeFull(uuid as Uuid, json);
    if (row !== undefined) tables.get(table)?.set(uuid, row);
  };
  const servers = { remote: remotesOf(site, clusterId).join(","), site, tls: tlsOf(site), transport: dialerOf(site) };
  await readLiveRows(servers, DATABASE, { columns: () => needed, onRow, signal }).catch((cause: unknown) => {
    if (!(cause instanceof BackupError)) throw cause;
    throw new PlanError(signal?.aborted ? "ABORTED" : "NO_SOURCE", cause.message, { cause });
  });
  return { schema, tables };
}

/** Counts the rows of other clients that Neutron's repair would delete once the lost rows are back. */
export async function countForeignRows(database: LiveDatabase, lost: LostRows): Promise<Record<string, number>> {
  const foreign = new ForeignRows();
  const live = await readLive(database, ownershipColumns(database.schema));
  for (const [table, rows] of live.tables) for (const row of rows.values()) foreign.add(table, row);
  for (const { table, row } of lost.rows.values()) foreign.add(table, row);
  // Only a router's earlier state refers to its lost ports and routes.
  for (const { from } of lost.incoming) if (from.table === "Logical_Router") foreign.add(from.table, from.row);
  return foreign.counts();
}
