/** The pairs of Northbound rows that ovsdb-server accepts, but that ovn-nbctl refuses or that compete for the same traffic. */
import { canonicalAddress, canonicalPrefix } from "../reconcile/addresses.ts";
import { canonical, keyColumns, TABLES, type TableEntry, TEXTS } from "../reconcile/tables.ts";

type Values = Readonly<Record<string, unknown>>;

/** Two rows conflict if rules with the same `subject` give them a common key, within one scope. */
export type ConflictRule = {
  /** What the rows have in common, as in "has the same …". */
  readonly subject: string;
  /** The columns that the rule reads. An older schema may lack some of them. */
  readonly columns: readonly string[];
  /** The rows must have a common parent in one of these columns, each written as `Table.column`. Default: the whole database. */
  readonly parents?: readonly string[] | undefined;
  /** A parent that is a port group stands for the switches of its ports, because ovn-northd applies its ACLs there. */
  readonly isPerSwitch?: boolean;
  readonly keys: (row: Values) => readonly string[];
  /** Returns true for two rows that can coexist in spite of a common key. */
  readonly allows?: (first: Values, second: Values) => boolean;
};

type ManagedTable = keyof typeof TABLES;

const entryOf = (table: ManagedTable): TableEntry => TABLES[table];

/** A column that an older schema lacks is equal to its default value. */
const joinKey = (values: readonly unknown[]): string => JSON.stringify(values.map((value) => String(value || "")));

function elementsOf(value: unknown): string[] {
  return value instanceof Set || value instanceof Map ? [...value.keys()].map(String) : [];
}

/** Compares the reconciler's key of the table, without the `ignored` columns. */
function sameKey(table: ManagedTable, subject: string, ignored: readonly string[] = []): ConflictRule {
  const entry = { ...entryOf(table), ...TEXTS[table] };
  return {
    subject,
    columns: [...entry.key, ...(entry.keyIf?.key ?? [])],
    parents: entry.parents,
    keys(row) {
      const columns = keyColumns({ entry }, row).filter((column) => !ignored.includes(column));
      const spelled = (column: string): unknown =>
        column === "match" ? withoutSpaces(row[column]) : canonical({ entry }, column, row[column]);
      return [joinKey(columns.map(spelled))];
    },
  };
}

/** Removes the spaces of a match expression, except those in strings. */
function withoutSpaces(match: unknown): string {
  return String(match ?? "").replace(/("(?:[^"\\]|\\.)*")|\s+/g, "$1");
}

/** Compares single values, and addresses in any spelling. */
function sameValues(subject: string, columns: readonly string[], parents?: readonly string[]): ConflictRule {
  const spelled = (value: unknown): unknown => {
    if (typeof value !== "string") return value;
    return value.includes("/") ? canonicalPrefix(value) : (canonicalAddress(value) ?? value);
  };
  return { subject, columns, parents, keys: (row) => [joinKey(columns.map((column) => spelled(row[column])))] };
}

function sameOption(subject: string, column: string, key: string, parents?: readonly string[]): ConflictRule {
  const keys = ({ [column]: map }: Values): string[] => (map instanceof Map && map.get(key) ? [map.get(key)] : []);
  return { subject, columns: [column], parents, keys };
}

function onlyIf(applies: (row: Values) => unknown, rule: ConflictRule): ConflictRule {
  return { ...rule, keys: (row) => (applies(row) ? rule.keys(row) : []) };
}

/** Without a `gateway_port`, ovn-northd chooses one, so only two explicit ports keep NAT rules apart. */
function haveDifferentGateways({ gateway_port: first }: Values, { gateway_port: second }: Values): boolean {
  return first !== undefined && second !== undefined && first !== second;
}

const SWITCH_PORTS = TABLES.Logical_Switch_Port.parents;
const ROUTER_PORTS = TABLES.Logical_Router_Port.parents;
const TUNNEL_KEY = "requested-tnl-key";

const SAME_PEER: ConflictRule = {
  subject: "peer port",
  columns: ["peer", "options"],
  keys: ({ peer, options }) => [peer, options instanceof Map && options.get("router-port")].filter(Boolean),
};

const SAME_ACL: ConflictRule = sameKey("ACL", "direction, priority and match");

/** Tenants can use the same CIDR, so only the `external_ids` show that two rows serve one subnet. Neutron counts its updates there. */
const SAME_DHCP_SUBNET: ConflictRule = {
  subject: "CIDR and external IDs",
  columns: ["cidr", "external_ids"],
  keys({ cidr, external_ids: ids }) {
    const pairs = (ids instanceof Map ? [...ids] : []).filter(([key]) => key !== "neutron:revision_number");
    return pairs.length === 0 ? [] : [joinKey([canonicalPrefix(String(cidr)), ...pairs.map(joinKey).sort()])];
  },
};

/** The name, or an index of the schema, is all that must be unique. */
const NAME_OR_INDEX: readonly ConflictRule[] = [];

/** The rules of every Northbound table. Names, indexes, and addresses that rows of several tables share are checked separately. */
export const CONFLICT_RULES: Readonly<Record<string, readonly ConflictRule[]>> = {
  ACL: [
    SAME_ACL,
    {
      ...SAME_ACL,
      subject: "direction, priority and match on one switch",
      columns: [...SAME_ACL.columns, "action"],
      isPerSwitch: true,
      allows: (first, second) => first["action"] === second["action"],
    },
  ],
  Address_Set: NAME_OR_INDEX,
  BFD: [sameValues("port and destination", ["logical_port", "dst_ip"])],
  Chassis_Template_Var: NAME_OR_INDEX,
  Connection: NAME_OR_INDEX,
  Copp: NAME_OR_INDEX,
  DHCP_Options: [SAME_DHCP_SUBNET],
  DHCP_Relay: NAME_OR_INDEX,
  DNS: [
    {
      subject: "DNS name",
      columns: ["records"],
      parents: ["Logical_Switch.dns_records"],
      keys: ({ records }) => elementsOf(records).map((name) => name.toLowerCase()),
    },
  ],
  Forwarding_Group: [
    { ...sameKey("Forwarding_Group", "forwarding group name"), parents: undefined },
    sameValues("virtual IP address", ["vip"], TABLES.Forwarding_Group.parents),
    sameValues("virtual MAC address", ["vmac"], TABLES.Forwarding_Group.parents),
  ],
  Gateway_Chassis: [sameValues("gateway chassis", ["chassis_name"], TABLES.Gateway_Chassis.parents)],
  HA_Chassis: [sameKey("HA_Chassis", "chassis")],
  HA_Chassis_Group: NAME_OR_INDEX,
  Load_Balancer: NAME_OR_INDEX,
  Load_Balancer_Group: NAME_OR_INDEX,
  Load_Balancer_Health_Check: [
    sameValues("VIP", TABLES.Load_Balancer_Health_Check.key, TABLES.Load_Balancer_Health_Check.parents),
  ],
  Logical_Router: [sameOption("datapath tunnel key", "options", TUNNEL_KEY)],
  Logical_Router_Policy: [sameKey("Logical_Router_Policy", "chain, priority and match")],
  Logical_Router_Port: [
    SAME_PEER,
    sameOption("port tunnel key", "options", TUNNEL_KEY, ROUTER_PORTS),
    {
      subject: "subnet",
      columns: ["networks"],
      parents: ROUTER_PORTS,
      keys: ({ networks }) => elementsOf(networks).map(canonicalPrefix),
    },
  ],
  // A second next hop turns a route into ECMP, which ovn-nbctl does only with --ecmp.
  Logical_Router_Static_Route: [sameKey("Logical_Router_Static_Route", "prefix", ["nexthop", "output_port"])],
  Logical_Switch: [sameOption("datapath tunnel key", "other_config", TUNNEL_KEY)],
  Logical_Switch_Port: [
    SAME_PEER,
    sameOption("port tunnel key", "options", TUNNEL_KEY, SWITCH_PORTS),
    sameOption("physical network", "options", "network_name", SWITCH_PORTS),
    {
      subject: "parent port and VLAN tag",
      columns: ["parent_name", "tag", "tag_request"],
      keys: ({ parent_name: parent, tag, tag_request: requested }) =>
        parent && (requested || tag) ? [joinKey([parent, requested || tag])] : [],
    },
  ],
  Logical_Switch_Port_Health_Check: [
    sameValues("health check target", ["protocol", "src_ip", "address", "port"], ["Logical_Switch_Port.health_checks"]),
  ],
  Meter: NAME_OR_INDEX,
  // Of two bands that drop, the lower rate overrides the other.
  Meter_Band: [sameKey("Meter_Band", "action", ["rate"])],
  Mirror: NAME_OR_INDEX,
  Mirror_Rule: [sameValues("priority and match", ["priority", "match"], ["Mirror.mirror_rules"])],
  NAT: [
    sameKey("NAT", "type and address to translate", ["gateway_port"]),
    sameValues("type and addresses", ["type", "external_ip", "logical_ip"], TABLES.NAT.parents),
    // With two floating addresses, either can become the source address of the guest.
    onlyIf(
      ({ type }) => type === "dnat_and_snat",
      sameValues("logical IP address", ["logical_ip", "match"], TABLES.NAT.parents),
    ),
  ].map((rule) => ({ ...rule, allows: haveDifferentGateways })),
  NB_Global: [sameKey("NB_Global", "role (the only global row)")],
  Network_Function: NAME_OR_INDEX,
  Network_Function_Group: NAME_OR_INDEX,
  Network_Function_Health_Check: NAME_OR_INDEX,
  Port_Group: NAME_OR_INDEX,
  // Marking and rate limiting are separate stages, so one rule for each can have the same match.
  QoS: ["action", "bandwidth"].map((column) => {
    const rule = sameKey("QoS", `direction, priority and match for its ${column}`);
    return onlyIf((row) => elementsOf(row[column]).length > 0, { ...rule, columns: [...rule.columns, column] });
  }),
  // NB_Global refers to only one row.
  SSL: [],
  Sample: NAME_OR_INDEX,
  Sample_Collector: NAME_OR_INDEX,
  Sampling_App: NAME_OR_INDEX,
  Static_MAC_Binding: [sameValues("port and IP address", ["logical_port", "ip"])],
};
