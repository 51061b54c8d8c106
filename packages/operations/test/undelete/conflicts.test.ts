/** A deleted row does not come back beside its replacement. */
import { CONFLICT_RULES } from "@ovnha/ovn/internal";
import { expect, test } from "vitest";
import { codesOf, type Given, map, planOf, refs, rooted } from "./plans.ts";

const RULE = { direction: "to-lport", priority: 5, match: "udp && ip4" };
const ROUTE = "Logical_Router_Static_Route";
const NAT = { external_ip: "192.0.2.5", logical_ip: "10.0.0.5" };
const tunnel = (key: number) => map({ "requested-tnl-key": `${key}` });
const peer = (name: string) => ({ options: map({ "router-port": name }) });
const dhcp = (subnet: string, revision: number) => ({
  cidr: "10.0.0.0/24",
  external_ids: map({ subnet_id: subnet, "neutron:revision_number": `${revision}` }),
});

/** The table, the deleted row, how its replacement differs, and a further difference that makes the newer row harmless. */
const CASES: readonly (readonly [string, object, object, object | undefined])[] = [
  ["ACL", { ...RULE, action: "allow" }, { action: "drop", match: "udp&&ip4" }, { tier: 1 }],
  ["BFD", { logical_port: "p", dst_ip: "fd00::1" }, { dst_ip: "fd00::0:1" }, { logical_port: "q" }],
  ["DHCP_Options", dhcp("a", 1), dhcp("a", 2), dhcp("b", 2)],
  ["DHCP_Options", dhcp("a", 1), { options: map({ mtu: "1400" }) }, { cidr: "10.0.1.0/24" }],
  ["DNS", { records: map({ vm: "10.0.0.1" }) }, { records: map({ VM: "10.0.0.2" }) }, { records: map({}) }],
  ["Forwarding_Group", { vip: "10.0.0.1" }, { name: "b", vmac: "2:0:0:0:0:1" }, { vip: "10.0.0.2" }],
  ["Gateway_Chassis", { chassis_name: "c" }, { name: "b" }, { chassis_name: "d" }],
  ["HA_Chassis", { chassis_name: "c" }, { priority: 2 }, { chassis_name: "d" }],
  ["Load_Balancer_Health_Check", { vip: "[fd00::1]:80" }, { vip: "[fd00::01]:80" }, { vip: "[fd00::1]:81" }],
  ["Logical_Router", { options: tunnel(1) }, {}, { options: tunnel(2) }],
  ["Logical_Router_Policy", { match: "udp", action: "allow" }, { action: "drop" }, { chain: "c" }],
  ["Logical_Router_Port", { networks: "10.0.0.1/24" }, { networks: "10.0.0.2/24" }, { networks: "10.0.1.1/24" }],
  ["Logical_Router_Port", { peer: "p" }, {}, { peer: "q" }],
  [ROUTE, { ip_prefix: "10.0.0.1/8" }, { ip_prefix: "10.0.0.0/8", nexthop: "discard" }, { route_table: "t" }],
  [ROUTE, { ip_prefix: "::/0" }, { policy: "dst-ip" }, { policy: "src-ip" }],
  ["Logical_Switch", { other_config: tunnel(1) }, {}, { other_config: tunnel(2) }],
  ["Logical_Switch_Port", { parent_name: "vm", tag_request: 0, tag: 1 }, {}, { tag: 2 }],
  ["Logical_Switch_Port", peer("p"), {}, peer("q")],
  ["Logical_Switch_Port", { options: tunnel(1) }, {}, { options: tunnel(2) }],
  ["Logical_Switch_Port", { options: map({ network_name: "physnet" }) }, {}, { options: map({}) }],
  ["Logical_Switch_Port_Health_Check", { protocol: "tcp", port: 80 }, {}, { port: 81 }],
  ["Meter_Band", { action: "drop", rate: 1 }, { rate: 2 }, undefined],
  ["Mirror_Rule", { match: "udp", action: "skip" }, { action: "mirror" }, { priority: 1 }],
  ["NAT", { ...NAT, type: "snat" }, { external_ip: "192.0.2.6", logical_ip: "10.0.0.5/32" }, { match: "udp" }],
  ["NAT", { ...NAT, type: "dnat_and_snat" }, { external_ip: "192.0.2.6" }, { type: "dnat" }],
  ["NB_Global", {}, {}, undefined],
  ["QoS", { ...RULE, action: map({ dscp: 1 }) }, { bandwidth: map({ rate: 1 }) }, { action: map({}) }],
  ["Static_MAC_Binding", { logical_port: "p", ip: "fd00::1" }, { ip: "fd00::01" }, { logical_port: "q" }],
];

/** Returns the rows in which row 2 has taken the place of row 1 in its parent. */
function replaced(table: string, columns: object): Given[] {
  const ancestors = JSON.stringify(rooted([table, 1, {}]).slice(1));
  return [[table, 2, columns], ...JSON.parse(ancestors.replace(JSON.stringify(refs(1)), JSON.stringify(refs(2))))];
}

test("every table with a conflict rule has a case", () => {
  const tables = Object.keys(CONFLICT_RULES).filter((table) => CONFLICT_RULES[table]!.length > 0);
  expect(new Set(CASES.map(([table]) => table))).toEqual(new Set(tables));
});

test.each(CASES)("%s %j conflicts with %j, but not with %j", async (table, old, newer, harmless) => {
  const before = rooted([table, 1, old]);
  expect(codesOf(await planOf(before, replaced(table, { ...old, ...newer })))).toEqual(["CONFLICT"]);
  if (harmless === undefined) return;
  expect(codesOf(await planOf(before, replaced(table, { ...old, ...newer, ...harmless })))).toEqual([]);
});

test("a route on another router is no conflict, and an earlier ECMP route is only a warning", async () => {
  const route = (id: number): Given => [ROUTE, id, { ip_prefix: "0.0.0.0/0", nexthop: `192.0.2.${id}` }];
  const router = (...routes: number[]): Given => ["Logical_Router", 11, { static_routes: refs(...routes) }];
  const apart = await planOf([route(1), router(1)], [router(), ...rooted(route(2))]);
  expect(apart).toMatchObject({ blockers: [], warnings: [] });
  const ecmp = await planOf([route(1), route(2), router(1, 2)], [route(2), router(2)]);
  expect(ecmp).toMatchObject({ blockers: [], warnings: [expect.stringContaining("before the deletion")] });
  const moved = await planOf([route(1), router(1), ...rooted(route(2))], [route(2), router(2)]);
  expect(codesOf(moved)).toEqual(["CONFLICT"]);
});

test("DHCP options without external_ids can belong to different tenants", async () => {
  const options = (id: number): Given => ["DHCP_Options", id, { cidr: "10.0.0.0/24" }];
  expect(codesOf(await planOf([options(1)], [options(2)]))).toEqual([]);
});

test("the ACLs of two port groups conflict if they disagree on one switch", async () => {
  const ports = [3, 4].flatMap((id) => rooted(["Logical_Switch_Port", id, { name: `vm${id}` }]));
  const group = (id: number, action: string, port: number): Given[] => [
    ["Port_Group", id, { name: `group${id}`, acls: refs(id + 20), ports: refs(port) }],
    ["ACL", id + 20, { ...RULE, action }],
    ...ports,
  ];
  expect(codesOf(await planOf(group(1, "allow", 3), group(2, "drop", 3)))).toEqual(["CONFLICT"]);
  expect(codesOf(await planOf(group(1, "allow", 3), group(2, "allow", 3)))).toEqual([]);
  expect(codesOf(await planOf(group(1, "allow", 3), group(2, "drop", 4)))).toEqual([]);
});

test.each<[Given, Given, string]>([
  [["Port_Group", 1, { name: "web" }], ["Address_Set", 2, { name: "web_ip4" }], "NAME_TAKEN"],
  [["Logical_Router", 1, { options: tunnel(7) }], ["Logical_Switch", 2, { other_config: tunnel(7) }], "CONFLICT"],
])("%j and %j exclude each other", async (first, second, code) => {
  expect(codesOf(await planOf([first], [second]))).toEqual([code]);
  expect(codesOf(await planOf([second], [first]))).toEqual([code]);
});

test.each([
  [{ addresses: "0a:00:00:00:00:02 fd00:0:0:0:0:0:0:13" }, "both could lose traffic"],
  [{ addresses: "A:0:0:0:0:1" }, "both could lose traffic"],
  [{ dynamic_addresses: "0a:00:00:00:00:02 fd00::13" }, "move the running port"],
])("an address is taken by %j", async (newer, remedy) => {
  const before = rooted(["Logical_Switch_Port", 1, { addresses: "0a:00:00:00:00:01 fd00::13" }]);
  const { blockers } = await planOf(before, replaced("Logical_Switch_Port", newer));
  expect(blockers).toMatchObject([{ code: "ADDRESS_TAKEN", remedy: expect.stringContaining(remedy) }]);
});
