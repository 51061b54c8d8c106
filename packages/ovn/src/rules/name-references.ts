/** References by name between Northbound rows. ovsdb-server does not check them. The notation is that of mentions.ts. */
import { mentionsOf, namesOf, RESERVED_SET } from "../reconcile/mentions.ts";
import { TABLES, type TableEntry, TEXTS } from "../reconcile/tables.ts";

type Values = Readonly<Record<string, unknown>>;

export type NameReference = {
  /** Such as `match` or `options:router-port`. */
  readonly column: string;
  /** The reference is resolved if {@link definedNames} returns this for some row. */
  readonly mention: string;
  /** Such as `address set`. */
  readonly kind: string;
  readonly name: string;
  /** The tables and names of the rows that could define it, if rows are found by such a name. */
  readonly targets: readonly { readonly table: string; readonly name: string }[];
  /** Without the target, OVN cannot parse the match and ignores the entire rule. */
  readonly isRequired: boolean;
};

/** A column, optionally with the key in a map, and a function that returns the mentions in one of its texts. */
type Source = readonly [column: string, read: (text: string, row: Values) => readonly string[]];

const KINDS: Readonly<Record<string, string>> = {
  $: "address set",
  "@": "port group",
  '"': "port",
  "%": "meter",
  "^": "template variable",
  ">": "policy chain",
};

const port = (name: string): string[] => [`"${name.trim()}`];
const variables = (text: string): string[] => text.replace(/"(?:[^"\\]|\\.)*"/g, "").match(/\^[\w.]+/g) ?? [];
const expression = (match: string): string[] => [
  ...mentionsOf({ entry: { mentions: [["match", "match"]] } }, { match }),
  ...variables(match),
];

/** For every Northbound table, the references in addition to those that the reconciler follows (see {@link TEXTS}). */
export const FURTHER_REFERENCES: Readonly<Record<string, readonly Source[]>> = {
  ACL: [["match", variables]],
  Address_Set: [],
  BFD: [["logical_port", port]],
  Chassis_Template_Var: [],
  Connection: [],
  Copp: [],
  DHCP_Options: [],
  DHCP_Relay: [],
  DNS: [],
  Forwarding_Group: [],
  Gateway_Chassis: [],
  HA_Chassis: [],
  HA_Chassis_Group: [],
  Load_Balancer: [
    ["vips", variables],
    // A further part names the availability zone of a port that is in another database.
    ["ip_port_mappings", (text) => /^[^:]+(?=:(?:[\d.]+|\[.*\])$)/.exec(text)?.flatMap(port) ?? []],
  ],
  Load_Balancer_Group: [],
  Load_Balancer_Health_Check: [],
  Logical_Router: [],
  Logical_Router_Policy: [
    ["match", variables],
    ["jump_chain", (chain) => [`>${chain}`]],
  ],
  Logical_Router_Port: [
    ["options:routing-protocol-redirect", port],
    ["options:gateway_mtu_bypass", expression],
  ],
  Logical_Router_Static_Route: [],
  Logical_Switch: [["other_config:dhcp_relay_port", port]],
  Logical_Switch_Port: [["options:virtual-parents", (names) => names.split(",").flatMap(port)]],
  Logical_Switch_Port_Health_Check: [],
  Meter: [],
  Meter_Band: [],
  Mirror: [["sink", (sink, { type }) => (type === "lport" ? port(sink) : [])]],
  Mirror_Rule: [["match", expression]],
  NAT: [["match", variables]],
  NB_Global: [],
  Network_Function: [],
  Network_Function_Group: [],
  Network_Function_Health_Check: [],
  Port_Group: [],
  QoS: [["match", variables]],
  SSL: [],
  Sample: [],
  Sample_Collector: [],
  Sampling_App: [],
  Static_MAC_Binding: [["logical_port", port]],
};

/** The tables whose rows can refer to other rows by name. */
export const REFERRING_TABLES: readonly string[] = Object.entries(FURTHER_REFERENCES).flatMap(([table, sources]) =>
  sources.length > 0 || TEXTS[table]?.mentions !== undefined ? [table] : [],
);

/** The tables whose rows define names, with the column that {@link definedNames} reads. */
export const NAME_COLUMNS: Readonly<Record<string, string>> = {
  Address_Set: "name",
  Chassis_Template_Var: "variables",
  Logical_Router_Policy: "chain",
  Logical_Router_Port: "name",
  Logical_Switch_Port: "name",
  Meter: "name",
  Port_Group: "name",
};

/** Returns the names of a row that no row of any table may define too. */
export function uniqueNames(table: string, { name }: Values): readonly string[] {
  const entry = (TABLES as Readonly<Record<string, TableEntry>>)[table];
  return entry !== undefined && typeof name === "string" && name !== "" ? namesOf({ name: table, entry }, name) : [];
}

/** Returns all mentions that a row resolves. */
export function definedNames(table: string, row: Values): readonly string[] {
  const { name, chain, variables: values } = row;
  if (table === "Chassis_Template_Var" && values instanceof Map) return [...values.keys()].map((key) => `^${key}`);
  if (table === "Logical_Router_Policy") return chain ? [`>${chain}`] : [];
  // ovn-northd derives a chassis redirect port from a gateway port.
  return [...uniqueNames(table, row), ...(table === "Logical_Router_Port" ? port(`cr-${name}`) : [])];
}

/** Returns the references by name in a row, without the address sets that ovn-northd always provides. */
export function nameReferences(table: string, row: Values): NameReference[] {
  const followed = (TEXTS[table]?.mentions ?? []).flatMap((source) =>
    mentionsOf({ entry: { mentions: [source] } }, row).map((mention) => reference(source.slice(1).join(":"), mention)),
  );
  const further = (FURTHER_REFERENCES[table] ?? []).flatMap(([column, read]) =>
    textsIn(row, column).flatMap((text) => read(text, row).map((mention) => reference(column, mention))),
  );
  return [...followed, ...further].filter(
    ({ mention, name }) => name !== "" && !(mention.startsWith("$") && RESERVED_SET.test(name)),
  );
}

function textsIn(row: Values, place: string): string[] {
  const [column = "", key] = place.split(":");
  const value = row[column];
  if (!(value instanceof Map)) return typeof value === "string" ? [value] : [];
  if (key !== undefined) return value.has(key) ? [value.get(key)] : [];
  // Only `vips` has references in its keys too.
  return column === "vips" ? [...value].flat() : [...value.values()];
}

function reference(column: string, mention: string): NameReference {
  const [sign, name] = [mention.charAt(0), mention.slice(1)];
  const targets = Object.keys(NAME_COLUMNS)
    .map((table) => ({ table, name: table === "Port_Group" && sign === "$" ? name.replace(/_ip[46]$/, "") : name }))
    .filter((target) => uniqueNames(target.table, target).includes(mention));
  return { column, mention, kind: KINDS[sign] ?? "row", name, targets, isRequired: column === "match" && sign !== '"' };
}
