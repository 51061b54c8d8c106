/**
 * The questions that tell standalone servers apart, and their answers. In `_Server`, an active server and its standby look
 * the same: standalone, connected and leader.
 */
import type { Json } from "@ovnha/client";
import { type MemberObservation, serverRowOf, statusOf } from "./types.ts";

/** What a server that is no member of a cluster does. `"unknown"`: it is standalone, and did not say more. */
export type ServerRole = "active" | "standby" | "relay" | "unknown";

/** Returns the role of a server; undefined if it is a member of a cluster, or did not answer. */
export function roleOf(seen: MemberObservation): ServerRole | undefined {
  const row = serverRowOf(seen);
  const { takesWrites, sync } = seen.standalone ?? {};
  if (row?.model === "clustered") return undefined;
  if (isRelay(seen)) return "relay";
  if (takesWrites === true) return "active";
  if (sync?.isStandby === true) return "standby";
  // The control socket of a relay also says "active".
  if (row === undefined) return hasNoCluster(seen) && seen.server?.ok !== true ? "unknown" : undefined;
  // An active server can have an address that is only for reading.
  if (sync !== undefined) return "active";
  return takesWrites === false ? "standby" : "unknown";
}

/** Whether the process has never opened a clustered database. */
export function hasNoCluster({ status }: MemberObservation): boolean {
  return status?.ok === true && status.value.type === "unknown-command";
}

/** A standby refuses `commit` as it refuses every write. On an active server, `abort` ends the empty transaction. */
export function writeQuestion(database: string): Json[] {
  return [database, { op: "commit", durable: false }, { op: "abort" }];
}

/** Returns whether the server takes writes; undefined for an answer that shows neither. */
export function readWriteAnswer(results: Json | undefined): boolean | undefined {
  const errors = (Array.isArray(results) ? results : []).map((result) => (result as { error?: Json } | null)?.error);
  if (errors[0] === "not allowed") return false;
  return errors[0] === undefined && errors[1] === "aborted" ? true : undefined;
}

/** Every process gives its rows of `_Server` new uuids, so they show that two addresses lead to one server. */
export function processQuestion(database: string): Json[] {
  return ["_Server", { op: "select", table: "Database", where: [["name", "==", database]], columns: ["_uuid"] }];
}

/** The tables that are compared. The first has one row, which is as old as the database. All releases of OVN have them. */
const COMPARED: ReadonlyMap<string, readonly string[]> = new Map([
  ["OVN_Northbound", ["NB_Global", "Logical_Switch", "Logical_Router", "Logical_Switch_Port"]],
  ["OVN_Southbound", ["SB_Global", "Chassis", "Datapath_Binding", "Port_Binding"]],
  ["OVN_IC_Northbound", ["IC_NB_Global", "Transit_Switch"]],
  ["OVN_IC_Southbound", ["IC_SB_Global", "Availability_Zone", "Datapath_Binding", "Port_Binding"]],
]);

/** The rows of the compared tables as sorted texts, by table. */
export type Marks = ReadonlyMap<string, readonly string[]>;

/** Selects the uuids of the compared tables, and `nb_cfg`. Undefined for a database that is not one of OVN. */
export function marksQuestion(database: string): Json[] | undefined {
  const selects = COMPARED.get(database)?.map((table) => ({
    op: "select",
    table,
    where: [],
    columns: /^[NS]B_Global$/.test(table) ? ["_uuid", "nb_cfg"] : ["_uuid"],
  }));
  return selects && [database, ...selects];
}

/** Reads the answer to {@link marksQuestion}. Undefined if a table is missing in it. */
export function readMarks(database: string, results: Json | undefined): Marks | undefined {
  const marks = new Map<string, string[]>();
  for (const [index, table] of (COMPARED.get(database) ?? []).entries()) {
    const rows = rowsIn(results, index);
    if (rows === undefined) return undefined;
    marks.set(table, rows.map((row) => `${uuidOf(row)} ${String(row?.["nb_cfg"] ?? "")}`).sort());
  }
  return marks;
}

type Row = Readonly<Record<string, Json>> | null;

function rowsIn(results: Json | undefined, index: number): Row[] | undefined {
  const rows = Array.isArray(results) ? (results[index] as { rows?: Json } | null | undefined)?.rows : undefined;
  return Array.isArray(rows) ? (rows as Row[]) : undefined;
}

function uuidOf(row: Row | undefined): string | undefined {
  const uuid = row?.["_uuid"];
  return Array.isArray(uuid) && typeof uuid[1] === "string" ? uuid[1] : undefined;
}

/** Returns the uuid of the first row of the first result. */
export function firstUuid(results: Json | undefined): string | undefined {
  return uuidOf(rowsIn(results, 0)?.[0]);
}

/** Returns the tables in which two servers differ, each with both numbers of rows. */
export function differences(own: Marks, other: Marks): string[] {
  return [...own].flatMap(([table, rows]) => {
    const others = other.get(table) ?? [];
    if (rows.length !== others.length)
      return [`${table} has ${rows.length} ${rows.length === 1 ? "row" : "rows"} instead of ${others.length}`];
    return rows.every((row, index) => row === others[index]) ? [] : [`${table} has different rows`];
  });
}

/** Returns whether a server is a relay. The server's own answer takes precedence over the site file. */
export function isRelay(seen: MemberObservation): boolean {
  const row = serverRowOf(seen);
  return row === undefined ? seen.asked.isRelay === true && statusOf(seen) === undefined : row.model === "relay";
}
