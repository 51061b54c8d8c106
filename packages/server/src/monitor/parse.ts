/** Requests for monitors, and for new conditions (RFC 7047 §4.1.5, ovsdb-server(7)). */
import type { Json } from "@ovnha/client/core";
import { syntaxError } from "../error.ts";
import { type Clause, parseCondition } from "../operation/condition.ts";
import { isObject, Members } from "../operation/members.ts";
import type { Database } from "../table/database.ts";
import { UUID } from "../table/row.ts";
import type { Column, Table } from "../table/table.ts";
import type { Kind, MonitoredTable, MonitorVersion } from "./update.ts";

const KINDS: readonly Kind[] = ["initial", "insert", "delete", "modify"];

/** @throws OperationError */
export function parseMonitor(requests: Json, database: Database, version: MonitorVersion): Map<string, MonitoredTable> {
  if (!isObject(requests)) throw syntaxError(requests, "monitor-requests must be object");
  const tables = new Map<string, MonitoredTable>();
  for (const [name, json] of Object.entries(requests)) {
    const table = database.tables.get(name);
    if (table === undefined) throw syntaxError(undefined, `no table named ${name}`);
    const monitored: MonitoredTable = { table, columns: [], kinds: new Set(), condition: [] };
    tables.set(name, monitored);
    const all = Array.isArray(json) ? (json as readonly Json[]) : [json];
    monitored.condition = all.map((request) => addRequest(monitored, request, version))[0] ?? [];
  }
  return tables;
}

/** Returns its condition. Of several requests for one table, only that of the first counts. */
function addRequest(monitored: MonitoredTable, json: Json, version: MonitorVersion): readonly Clause[] {
  const { table } = monitored;
  const members = new Members(json, `table ${table.schema.name}`);
  const where = version === 1 ? undefined : members.optional("where", "array");
  const columns = members.optional("columns", "array");
  const select = members.optional("select", "object");
  const wrong = members.finish();
  if (wrong !== undefined) throw wrong;
  const kinds = new Set(select === undefined ? KINDS : parseSelect(select, table));
  for (const kind of kinds) monitored.kinds.add(kind);
  for (const column of columns === undefined
    ? table.columns.filter(({ position }) => position !== UUID)
    : parseNames(columns, table)) {
    if (monitored.columns.some((each) => each.column === column))
      throw syntaxError(columns, `column ${column.name} mentioned more than once`);
    monitored.columns.push({ column, kinds });
  }
  return parseCondition(where ?? [], table);
}

function parseSelect(json: Json, table: Table): Kind[] {
  const members = new Members(json, `table ${table.schema.name} select`);
  const found = KINDS.filter((kind) => members.optional(kind, "boolean") ?? true);
  const wrong = members.finish();
  if (wrong !== undefined) throw wrong;
  return found;
}

function parseNames(json: readonly Json[], table: Table): Column[] {
  return json.map((name) => {
    if (typeof name !== "string") throw syntaxError(json, "array of column names expected");
    const column = table.byName.get(name);
    if (column === undefined) throw syntaxError(json, `${name} is not a valid column name`);
    return column;
  });
}

/**
 * The new conditions of a `monitor_cond_change`, by table.
 * @throws OperationError; then no condition changes. ovsdb-server keeps those that it has read by then, and sends no update
 * for them, which no client can want.
 */
export function parseConditions(
  requests: Json,
  database: Database,
  { tables, version }: { readonly tables: ReadonlyMap<string, MonitoredTable>; readonly version: MonitorVersion },
): Map<MonitoredTable, readonly Clause[]> {
  if (!isObject(requests)) throw syntaxError(undefined, "monitor-cond-change-requests must be object");
  const found = new Map<MonitoredTable, readonly Clause[]>();
  for (const [name, json] of Object.entries(requests)) {
    if (!database.tables.has(name)) throw syntaxError(undefined, `no table named ${name}`);
    const monitored = tables.get(name);
    if (monitored === undefined) throw syntaxError(undefined, `no table named ${name} in monitor session`);
    if (!Array.isArray(json)) throw syntaxError(undefined, `table ${name} no monitor-cond-change JSON array`);
    for (const request of json as readonly Json[]) {
      const members = new Members(request, `table ${name}`);
      const columns = members.optional("columns", "array");
      const where = members.optional("where", "array");
      const wrong = members.finish();
      if (wrong !== undefined) throw wrong;
      if (columns !== undefined) throw syntaxError(request, "changing columns is unsupported");
      // A plain `monitor` has no conditions, and ovsdb-server does not even read them.
      if (version > 1) found.set(monitored, parseCondition(where ?? [], monitored.table));
    }
  }
  return found;
}
