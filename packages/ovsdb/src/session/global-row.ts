/** Follows the global row of an OVN database. It is created once for each installation, so it identifies the data. */
import { isJsonObject, type Json, type JsonObject } from "../wire/json.ts";
import { isUuid } from "../value/uuid.ts";
import { hangUp } from "./links.ts";
import { request } from "./messages.ts";
import type { GlobalRow, LinkState, SessionState } from "./types.ts";

/** Open_vSwitch is not listed, because hosts routinely recreate that database and expect their agents to fill it. */
const GLOBAL_TABLES: ReadonlyMap<string, string> = new Map([
  ["OVN_Northbound", "NB_Global"],
  ["OVN_Southbound", "SB_Global"],
  ["OVN_IC_Northbound", "IC_NB_Global"],
  ["OVN_IC_Southbound", "IC_SB_Global"],
]);

const GLOBAL_MONITOR = ["ovnha", "global"] as const;

/** Starts the monitor of the global row, if the database has one. */
export function monitorGlobalRow(state: SessionState, link: LinkState): void {
  const { database } = state.options;
  const table = GLOBAL_TABLES.get(database);
  if (table === undefined || link.pending.values().some(({ kind }) => kind === "global-row")) return;
  const requests = { [table]: { columns: ["options"] } };
  request(state, link, "monitor", [database, GLOBAL_MONITOR, requests], { kind: "global-row" });
}

/** Returns whether a monitor id belongs to the monitor of the global row. */
export function isGlobalMonitor(id: Json | undefined): boolean {
  return Array.isArray(id) && id[0] === GLOBAL_MONITOR[0] && id[1] === GLOBAL_MONITOR[1];
}

/** Takes the first content of that monitor. */
export function onGlobalReply(state: SessionState, link: LinkState, result: Json): void {
  state.globalRow = undefined;
  onGlobalUpdate(state, link, result);
}

/** Takes a change of the global row. */
export function onGlobalUpdate(state: SessionState, link: LinkState, updates: Json | undefined): void {
  const table = GLOBAL_TABLES.get(state.options.database) ?? "";
  const rows = isJsonObject(updates) ? updates[table] : undefined;
  if (!isJsonObject(rows)) return;
  const known = state.globalRow?.uuid;
  const isDeleted = known !== undefined && known in rows && newRow(rows[known]) === undefined;
  if (isDeleted && link.row?.model === "relay") return leaveRelay(state, link, `the relay has lost the ${table} row`);
  if (isDeleted) state.globalRow = undefined;
  for (const [uuid, update] of Object.entries(rows)) {
    const row = newRow(update);
    if (row !== undefined && isUuid(uuid)) state.globalRow = { table, uuid, mac: macOf(row) };
  }
}

/** The server has replaced its database. A relay starts with an empty one, and loads whatever its source has now. */
export function onGlobalMonitorCanceled(state: SessionState, link: LinkState): void {
  if (link.row?.model === "relay") leaveRelay(state, link, "the relay has replaced its database");
  else monitorGlobalRow(state, link);
}

/** A relay keeps its connections when its source is wiped. The next connection checks its data. */
function leaveRelay(state: SessionState, link: LinkState, why: string): void {
  state.linksTouched = true;
  hangUp(state, link, state.nowMs, { deliberate: true, why });
}

function newRow(update: Json | undefined): JsonObject | undefined {
  return isJsonObject(update) && isJsonObject(update["new"]) ? update["new"] : undefined;
}

/** Returns the `select` operation whose rows {@link isSameInstallation} takes. */
export function selectGlobalRow({ table }: GlobalRow): JsonObject {
  return { op: "select", table, where: [], columns: ["_uuid", "options"] };
}

/**
 * Returns whether a selected row belongs to the known installation, or undefined if the row does not show that.
 *
 * `ovsdb-client restore` changes the UUID, but keeps the address that ovn-northd draws at random for a new Northbound. In
 * Southbound, the same address proves nothing, because ovn-northd copies it into a wiped database too.
 */
export function isSameInstallation({ table, uuid, mac }: GlobalRow, row: Json | undefined): boolean | undefined {
  if (Object(Object(row)._uuid)[1] === uuid) return true;
  if (mac === undefined) return undefined;
  if (macOf(row) !== mac) return false;
  return table === "NB_Global" ? true : undefined;
}

function macOf(row: Json | undefined): string | undefined {
  const entries: unknown = Object(Object(row).options)[1];
  if (!Array.isArray(entries)) return undefined;
  const mac: unknown = entries.find((entry) => Object(entry)[0] === "svc_monitor_mac")?.[1];
  return typeof mac === "string" ? mac : undefined;
}
