/** Random desired states over few names, so that they meet each other, and the facts that each must lead to. */
import * as fc from "fast-check";
import type { DesiredState, NorthboundDatabase } from "../../src/index.ts";
import { labelOf } from "./ovn.ts";

type Row = Record<string, unknown>;

const some = <T>(...values: T[]): fc.Arbitrary<T[]> => fc.shuffledSubarray(values);
const one = <const T>(...values: T[]): fc.Arbitrary<T> => fc.constantFrom(...values);
const map = fc.dictionary(one("a", "b", 'c:"d'), one("1", "2", ""), { noNullPrototype: true });
/** Rows with different values in `key`. The columns in `optional` are sometimes left out. */
const rows = (key: string, keys: unknown[], required: Row, optional: Row = {}): fc.Arbitrary<Row[]> => {
  const model = { [key]: one(...keys), ...required, ...optional } as Record<string, fc.Arbitrary<unknown>>;
  const row = fc.record(model, { requiredKeys: [key, ...Object.keys(required)], noNullPrototype: true });
  return fc.uniqueArray(row, { selector: (each) => each[key], maxLength: keys.length });
};
const rule = { direction: one("to-lport", "from-lport"), priority: one(0, 900) };
const acls = rows(
  "match",
  ["ip4", "ip6"],
  { ...rule, action: one("allow", "drop") },
  { log: fc.boolean(), options: map },
);
const NETWORKS = ["10.1.0.0/16", "10.2.0.0/16"];
const HOPS = ["10.0.0.1", "10.0.0.2"];
const vips = fc.dictionary(one("10.0.0.3", "10.0.0.4"), one(...HOPS, ""), { noNullPrototype: true });
const PORTS = ["p1", "p2", "p3"];
const MANY = Array.from({ length: 70 }, (_, n) => `10.0.0.${n}`);
const balanced = { load_balancer: some("lb1", "lb2", "x-lb"), load_balancer_group: some("g1") };
const ports = rows(
  "name",
  PORTS,
  {},
  {
    addresses: some("unknown", "dynamic"),
    enabled: fc.boolean(),
    type: one("", "localnet"),
    options: map,
    dhcpv4_options: one(...NETWORKS),
  },
);
const gateways = rows("name", ["c1"], { chassis_name: one("h1", "h2") }, { priority: one(1, 2) });
const router = {
  ...balanced,
  ports: rows(
    "name",
    ["rp1", "rp2"],
    { mac: one("02:00:00:00:00:01", "02:00:00:00:00:02"), networks: fc.subarray(NETWORKS, { minLength: 1 }) },
    { gateway_chassis: gateways },
  ),
  nat: rows(
    "logical_ip",
    NETWORKS,
    { type: one("snat"), external_ip: one(...HOPS) },
    { allowed_ext_ips: one("as1", "x-as"), gateway_port: one("rp1") },
  ),
  static_routes: rows("ip_prefix", NETWORKS, { nexthop: one(...HOPS) }, { options: map }),
  policies: rows("match", ["ip4"], { priority: one(1, 2), action: one("allow", "drop") }, { nexthops: some(...HOPS) }),
};
const inSwitch = { ...balanced, ports, acls, other_config: map, external_ids: map };
const qos_rules = rows("match", ["ip4"], { ...rule, bandwidth: one({ rate: 1 }, { rate: 2, burst: 3 }) });
const bands = one(...[[1], [2], [1, 2]].map((rates) => rates.map((rate) => ({ action: "drop", rate }))));

const loose = fc.record({
  NB_Global: fc.record({ options: map }),
  Logical_Switch: fc
    .tuple(
      rows("name", ["s1", "s2"], {}, { ...inSwitch, qos_rules }),
      rows("name", ["x-sw"], { $existing: one(true) }, inSwitch),
    )
    .map((lists) => lists.flat()),
  Logical_Router: rows("name", ["r1", "r2"], {}, router),
  Port_Group: rows("name", ["pg1", "pg2"], {}, { ports: some(...PORTS, "x-port"), acls }),
  Address_Set: fc
    .tuple(
      rows("name", ["as1"], {}, { addresses: fc.oneof(some("192.0.2.1", "192.0.2.2"), one(MANY, MANY.slice(1))) }),
      rows("name", ["x-as"], { $existing: one(true), addresses: some("192.0.2.1", "192.0.2.2") }),
    )
    .map((lists) => lists.flat()),
  Load_Balancer: rows(
    "name",
    ["lb1", "lb2"],
    {},
    { vips, protocol: one("tcp", "udp"), health_check: rows("vip", ["v1"], {}) },
  ),
  Load_Balancer_Group: rows("name", ["g1"], {}, { load_balancer: some("lb1", "x-lb") }),
  DHCP_Options: rows("cidr", NETWORKS, {}, { options: map }),
  DNS: rows("$key", ["d1"], { records: map }),
  Meter: rows("name", ["m1"], { unit: one("kbps", "pktps"), bands }),
});

const REFERENCES: Readonly<Record<string, string>> = {
  load_balancer: "Load_Balancer",
  load_balancer_group: "Load_Balancer_Group",
  dhcpv4_options: "DHCP_Options",
  allowed_ext_ips: "Address_Set",
  gateway_port: "ports",
  ports: "ports",
};
const isRows = (value: unknown): value is Row[] => Array.isArray(value) && typeof value[0] === "object";

/** Removes second uses of a unique name, and references to rows that the state lacks. */
function repaired(given: Row): DesiredState {
  const state = JSON.parse(JSON.stringify(given)) as Row;
  const all: Row[] = [];
  const names = new Set<string>();
  const collect = (parent: Row): void => {
    for (const [column, value] of Object.entries(parent)) {
      if (!isRows(value)) continue;
      const kept = value.filter((row) => row["name"] === undefined || !names.has(`${column} ${row["name"]}`));
      parent[column] = kept;
      for (const row of kept) names.add(`${column} ${labelOf(row)}`);
      all.push(...kept);
      for (const row of kept) collect(row);
    }
  };
  collect(state);
  for (const row of all) {
    for (const [column, list] of Object.entries(REFERENCES)) {
      const value = row[column];
      const exists = (name: string): boolean => name.startsWith("x-") || names.has(`${list} ${name}`);
      if (typeof value === "string" && !exists(value)) delete row[column];
      if (Array.isArray(value) && !isRows(value)) row[column] = value.filter(exists);
    }
  }
  return { owner: "me", ...state };
}

/** States of the owner "me". They use the rows of {@link addStrangers}, whose names begin with "x-". */
export const states: fc.Arbitrary<DesiredState> = loose.map(repaired);

/** Adds rows and keys without an owner. */
export async function addStrangers(nb: NorthboundDatabase): Promise<void> {
  await nb.transact((tx) => {
    tx.insert("NB_Global", { options: { "x-key": "1" } });
    tx.insert("Address_Set", { name: "x-as", addresses: ["x-address"] });
    tx.insert("Logical_Switch", {
      name: "x-sw",
      other_config: { "x-key": "1" },
      ports: [tx.insert("Logical_Switch_Port", { name: "x-port" })],
      acls: [tx.insert("ACL", { direction: "to-lport", priority: 900, match: "x-match", action: "drop" })],
      load_balancer: [tx.insert("Load_Balancer", { name: "x-lb2" })],
    });
    tx.insert("Load_Balancer", { name: "x-lb" });
  });
}

/** Returns the lines of `factsOf` that a state stands for. */
export function factsOfState({ owner: _owner, NB_Global, ...tables }: DesiredState): string[] {
  const facts: string[] = [];
  const visit = (row: Row, path: string): void => {
    if (row["$existing"] !== true) facts.push(path);
    for (const [column, value] of Object.entries(row)) {
      if (column.startsWith("$") || (column === "name" && row["$existing"] === true)) continue;
      if (isRows(value)) for (const child of value) visit(child, `${path}/${column}:${labelOf(child)}`);
      else if (Array.isArray(value)) facts.push(...value.map((element) => `${path} ${column} ${element}`));
      else if (typeof value === "object")
        facts.push(...Object.entries(value ?? {}).map(([key, inner]) => `${path} ${column} ${key}=${inner}`));
      else if (value || column === "enabled") facts.push(`${path} ${column} ${value}`);
    }
  };
  visit({ ...NB_Global, $existing: true }, "NB_Global:");
  for (const [table, list] of Object.entries(tables))
    for (const row of list ?? []) visit(row, `${table}:${labelOf(row)}`);
  return facts;
}
