/**
 * Reduces a transaction to the rows that it creates and deletes, and the settings that it changes. A record does not say whether
 * a row is new, and reading the snapshot would take too long. A row counts as new if the record sets its identifying column.
 */
import { type Fields, fieldsOf, parseTransaction, programOf } from "./transactions.ts";
import type { LoggedTransaction, RowEvent } from "./types.ts";

/** The identifying column of each table in which that is not `name`. */
const KEY_COLUMNS: ReadonlyMap<string, string> = new Map([
  ["ACL", "match"],
  ["DHCP_Options", "cidr"],
  ["Logical_Router_Policy", "match"],
  ["Logical_Router_Static_Route", "ip_prefix"],
  ["NAT", "logical_ip"],
  ["QoS", "match"],
]);

const SETTING_TABLES: readonly string[] = ["Connection", "SSL", "NB_Global", "SB_Global"];
/** A line without any of these changes no setting and no chassis. */
const MAY_MATTER = /"(?:Connection|SSL|[NS]B_Global|Chassis)":/;
/** The servers report the state of a listener in these columns. */
const STATE_COLUMNS: readonly string[] = ["status", "is_connected", "external_ids"];
/** Options in which controllers keep a heartbeat, such as ovn-kubernetes's `e2e_timestamp`. */
const COUNTER_OPTION = /(?:timestamp|_cfg|_at)$/;
/** ovn-northd writes this with `mac_prefix` when it first sees a database, and without it after an upgrade. */
const VERSION_OPTION = "northd_internal_version";
const IDENTIFIER = /^[\w-]{1,100}$/;
const VALUE_CHARACTERS_MAX = 60;

/**
 * Returns undefined for a line that has nothing of interest. Without `withRows`, only the rows of Chassis count, and most lines are
 * not even parsed.
 */
export function scanLine(line: string, withRows: boolean, path: string | undefined): LoggedTransaction | undefined {
  if (!withRows && !MAY_MATTER.test(line)) return undefined;
  const transaction = parseTransaction(line);
  const { _date: atMs, _comment: text } = transaction;
  const comment = typeof text === "string" ? text : undefined;
  // The snapshot of a standalone file has the form of a transaction.
  if (typeof atMs !== "number" || comment?.startsWith("compacting database") === true) return undefined;
  const rows: RowEvent[] = [];
  const settings: string[] = [];
  for (const table in transaction) {
    const changes = fieldsOf(transaction[table]);
    if (SETTING_TABLES.includes(table)) settings.push(...settingsIn(table, changes, comment));
    else if (withRows ? IDENTIFIER.test(table) : table === "Chassis") addRowEvents(rows, table, changes);
  }
  return rows.length + settings.length === 0 ? undefined : { atMs, comment, rows, settings, path };
}

function addRowEvents(events: RowEvent[], table: string, changes: Fields): void {
  const keyColumn = KEY_COLUMNS.get(table) ?? "name";
  for (const uuid in changes) {
    const change = changes[uuid];
    const key = fieldsOf(change)[keyColumn];
    if (change === null) events.push({ table, uuid, key: undefined });
    else if (typeof key === "string") events.push({ table, uuid, key });
  }
}

function settingsIn(table: string, changes: Fields, comment: string | undefined): string[] {
  // The continuous backup has no comments, but in Southbound, ovn-northd writes the options.
  const isByNorthd = comment === undefined ? table === "SB_Global" : programOf(comment) === "ovn-northd";
  const texts = Object.values(changes).flatMap((change) => {
    if (change === null) return `${table} deleted`;
    const parts = table.endsWith("_Global")
      ? globalSettings(fieldsOf(change), isByNorthd)
      : listenerSettings(fieldsOf(change));
    return parts.length === 0 ? [] : `${table} ${parts.join(" ")}`;
  });
  return [...new Set(texts)];
}

/**
 * The difference of a map does not show whether a pair was added or removed, so only the keys are named. Apart from its version,
 * ovn-northd only copies options from Northbound, or derives them from the chassis.
 */
function globalSettings({ options, ipsec }: Fields, isByNorthd: boolean): string[] {
  const keys = keysOf(options).filter((key) => !COUNTER_OPTION.test(key));
  if (keys.includes(VERSION_OPTION) && keys.includes("mac_prefix")) return [];
  if (isByNorthd) return keys.includes(VERSION_OPTION) ? [`options:${VERSION_OPTION}`] : [];
  return [...keys.map((key) => `options:${key}`), ...(ipsec === undefined ? [] : [`ipsec=${ipsec === true}`])];
}

function listenerSettings(row: Fields): string[] {
  return Object.entries(row)
    .filter(([column]) => !STATE_COLUMNS.includes(column))
    .sort(([a], [b]) => Number(b === "target") - Number(a === "target") || a.localeCompare(b))
    .map(([column, value]) =>
      typeof value === "object" ? column : `${column}=${String(value).slice(0, VALUE_CHARACTERS_MAX)}`,
    );
}

function keysOf(map: unknown): string[] {
  const pairs: unknown = Array.isArray(map) ? map[1] : undefined;
  return Array.isArray(pairs) ? pairs.filter(Array.isArray).map(([key]) => String(key)) : [];
}

/**
 * Joins logs that overlap into one, the oldest transaction first. `logs` has the most recent log first. Their clocks differ, so
 * a repeated change is recognized by its rows or settings.
 */
export function joinLogs(logs: readonly (readonly LoggedTransaction[])[]): LoggedTransaction[] {
  const idOf = ({ uuid, key }: RowEvent): string => (key === undefined ? uuid : `+${uuid}`);
  const known = new Set<string>();
  const parts = logs.map((log, rank) => {
    const own =
      known.size === 0
        ? log
        : log.map(({ rows, settings, ...rest }) => ({
            ...rest,
            rows: rows.filter((row) => !known.has(idOf(row))),
            settings: settings.filter((text) => !known.has(text)),
          }));
    if (rank < logs.length - 1)
      for (const { rows, settings } of own) for (const id of [...rows.map(idOf), ...settings]) known.add(id);
    return own;
  });
  return parts.reverse().flat();
}
