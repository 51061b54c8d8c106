/** What the reconciler knows of OVN beyond the schema. It manages the tables that have an entry here, and no others. */
import { canonicalPrefix } from "./addresses.ts";

export type TableEntry = {
  /** The columns that tell one row from another: within its parent, unless the table is a root or they have an index. */
  readonly key: readonly string[];
  /** Another key, for the rows in which a column has a certain value. */
  readonly keyIf?: { readonly column: string; readonly is: string; readonly key: readonly string[] };
  /** The columns that hold the rows as children, each as `Table.column`. A root table has none. */
  readonly parents?: readonly string[];
  /** The columns that ovn-northd writes. They are not read, compared or written. */
  readonly northd?: readonly string[];
  /** If present, all other columns are treated as those of ovn-northd. */
  readonly only?: readonly string[];
  /** A table whose names the rows must not have, although the server accepts that. */
  readonly distinctFrom?: string;
  /** The sets that belong wholly to the owner of the row, because a second element changes what the first one means. */
  readonly whole?: readonly string[];
  /** A port is deleted although its parent is kept, or a group of another owner lists it. */
  readonly isPort?: true;
};

/** What the texts in the rows of a table mean. It is apart from {@link TABLES}, from which public types follow. */
export type TextEntry = {
  /** A column that a new row must have, although the server has a default. */
  readonly needs?: string;
  /** The columns in which several texts mean the same: a prefix, or a policy, whose default is "dst-ip". */
  readonly spellings?: Readonly<Record<string, "prefix" | "policy">>;
  /** The texts that name other rows: a sign of mentions.ts or "match", the column, and the key in a map. */
  readonly mentions?: readonly (readonly [sign: string, column: string, key?: string])[];
};

export const TABLES = {
  NB_Global: { key: [], only: ["options", "external_ids"] },
  Logical_Switch: { key: ["name"] },
  Logical_Switch_Port: {
    key: ["name"],
    parents: ["Logical_Switch.ports"],
    northd: ["up", "dynamic_addresses", "tag"],
    distinctFrom: "Logical_Router_Port",
    whole: ["addresses", "port_security"],
    isPort: true,
  },
  ACL: { key: ["direction", "priority", "match", "tier"], parents: ["Logical_Switch.acls", "Port_Group.acls"] },
  QoS: { key: ["direction", "priority", "match"], parents: ["Logical_Switch.qos_rules"] },
  Forwarding_Group: { key: ["name"], parents: ["Logical_Switch.forwarding_groups"] },
  Logical_Router: { key: ["name"] },
  Logical_Router_Port: {
    key: ["name"],
    parents: ["Logical_Router.ports"],
    northd: ["ipv6_prefix", "status"],
    distinctFrom: "Logical_Switch_Port",
    whole: ["networks"],
    isPort: true,
  },
  Gateway_Chassis: { key: ["name"], parents: ["Logical_Router_Port.gateway_chassis"] },
  NAT: {
    key: ["type", "external_ip", "gateway_port", "match"],
    keyIf: { column: "type", is: "snat", key: ["type", "logical_ip", "gateway_port", "match"] },
    parents: ["Logical_Router.nat"],
  },
  Logical_Router_Static_Route: {
    key: ["route_table", "policy", "ip_prefix", "nexthop", "output_port"],
    parents: ["Logical_Router.static_routes"],
  },
  Logical_Router_Policy: { key: ["chain", "priority", "match"], parents: ["Logical_Router.policies"] },
  HA_Chassis_Group: { key: ["name"] },
  HA_Chassis: { key: ["chassis_name"], parents: ["HA_Chassis_Group.ha_chassis"] },
  Port_Group: { key: ["name"] },
  Address_Set: { key: ["name"] },
  Load_Balancer: { key: ["name"] },
  Load_Balancer_Health_Check: { key: ["vip"], parents: ["Load_Balancer.health_check"] },
  Load_Balancer_Group: { key: ["name"] },
  DHCP_Options: { key: ["cidr"] },
  DNS: { key: [] },
  Meter: { key: ["name"] },
  Meter_Band: { key: ["action", "rate"], parents: ["Meter.bands"] },
  Copp: { key: ["name"] },
} as const;

const PORT = '"';
const METER = "%";
const MATCH = ["match", "match"] as const;

export const TEXTS: Readonly<Record<string, TextEntry>> = {
  Logical_Switch_Port: {
    mentions: [
      [PORT, "options", "router-port"],
      [PORT, "parent_name"],
      [PORT, "peer"],
    ],
  },
  ACL: { needs: "match", mentions: [MATCH, [METER, "meter"]] },
  QoS: { needs: "match", mentions: [MATCH] },
  Forwarding_Group: { mentions: [[PORT, "child_port"]] },
  Logical_Router_Port: { mentions: [[PORT, "peer"]] },
  NAT: { spellings: { logical_ip: "prefix", external_ip: "prefix" }, mentions: [MATCH, [PORT, "logical_port"]] },
  Logical_Router_Static_Route: {
    spellings: { policy: "policy", ip_prefix: "prefix", nexthop: "prefix" },
    mentions: [[PORT, "output_port"]],
  },
  Logical_Router_Policy: { needs: "match", mentions: [MATCH] },
  Copp: { mentions: [[METER, "meters"]] },
};

/** The table that has one row, which never has an owner. */
export const GLOBAL = "NB_Global";

/** Returns the key columns of a row. */
export function keyColumns(
  { entry: { key, keyIf } }: { readonly entry: TableEntry },
  row: Readonly<Record<string, unknown>>,
): readonly string[] {
  return keyIf !== undefined && row[keyIf.column] === keyIf.is ? keyIf.key : key;
}

/** Returns one text for all spellings of a value. */
export function canonical({ entry }: { readonly entry: TextEntry }, column: string, value: unknown): unknown {
  const spelling = entry.spellings?.[column];
  if (spelling === "policy") return value ?? "dst-ip";
  return spelling === "prefix" && typeof value === "string" ? canonicalPrefix(value) : value;
}
