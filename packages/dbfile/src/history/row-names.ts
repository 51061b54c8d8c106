/** Names for rows, so that a person need not read uuids. */
import type { Json, JsonObject, TableSchema } from "@ovnha/client/core";
import { columnReferences } from "../content/column-values.ts";
import type { FileRows } from "../replay/file-rows.ts";
import { wordsText } from "../rows/table-rows.ts";
import { parseInSlices } from "../scan/slices.ts";

/** The columns by which people know the rows of OVN that have no name. */
const KNOWN_BY: ReadonlyMap<string, readonly string[]> = new Map([
  ["ACL", ["direction", "priority", "match", "action"]],
  ["DHCP_Options", ["cidr"]],
  ["Load_Balancer_Health_Check", ["vip"]],
  ["Logical_Flow", ["pipeline", "table_id", "priority", "match"]],
  ["Logical_Router_Policy", ["priority", "match", "action"]],
  ["Logical_Router_Static_Route", ["ip_prefix", "nexthop"]],
  ["NAT", ["type", "external_ip", "logical_ip"]],
  ["QoS", ["direction", "priority", "match"]],
]);
const MADE_CHARS_MAX = 100;
/** The names of further rows are not looked up, so that the memory has a limit. */
const NAMES_MAX = 100_000;

/** Returns the text in a column. An optional one may be written as a set of one. */
export function textIn(value: Json | undefined): string | undefined {
  const text = Array.isArray(value) && Array.isArray(value[1]) ? value[1][0] : value;
  return typeof text === "string" && text !== "" ? text : undefined;
}

/** Returns the name of a row, or makes one of the columns that tell it from other rows. */
export function nameOf(table: Pick<TableSchema, "name"> & Partial<TableSchema>, row: JsonObject): string | undefined {
  const name = textIn(row["name"]);
  if (name !== undefined) return name;
  // ovn-northd notes the name of a switch or router in its datapath.
  const ids = table.name === "Datapath_Binding" ? row["external_ids"] : undefined;
  const pairs = Array.isArray(ids) && Array.isArray(ids[1]) ? ids[1] : [];
  for (const pair of pairs) if (Array.isArray(pair) && pair[0] === "name") return textIn(pair[1]);
  const parts = (KNOWN_BY.get(table.name) ?? table.indexes?.[0] ?? []).map((column) => {
    const type = table.columns?.get(column)?.type;
    // A file leaves out a number that is 0.
    const value = row[column] ?? (type?.key.type === "integer" && type.min === 1 ? 0 : undefined);
    return typeof value === "number" ? String(value) : textIn(value);
  });
  const made = parts.filter((part) => part !== undefined).join(" ");
  return made.length > MADE_CHARS_MAX ? `${made.slice(0, MADE_CHARS_MAX)}…` : made || undefined;
}

/** Returns the names of the rows that a table can refer to, by uuid. */
export function* namesFor(rows: FileRows, from: TableSchema): Generator<undefined, Map<string, string>> {
  const names = new Map<string, string>();
  function* note(table: string, uuid: Uint32Array, bytes: Uint8Array): Generator<undefined, void> {
    const name = nameOf(rows.schema.tables.get(table) ?? from, (yield* parseInSlices(bytes)) as JsonObject);
    if (name !== undefined) names.set(wordsText(uuid), name);
  }
  for (const table of new Set([...from.columns.values()].flatMap(columnReferences).map(({ target }) => target)))
    yield* rows.each(table, (uuid, bytes) => (names.size < NAMES_MAX ? note(table, uuid, bytes) : undefined));
  return names;
}
