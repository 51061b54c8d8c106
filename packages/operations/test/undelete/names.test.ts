/** An undelete reports the references by name that it leaves broken, in both directions. */
import { REFERRING_TABLES } from "@ovnha/ovn/internal";
import { expect, test } from "vitest";
import { codesOf, type Given, map, planOf, rooted } from "./plans.ts";

const named = (table: string): Given => [table, 2, { name: "x" }];
const PORT = named("Logical_Switch_Port");
const ROUTER_PORT = named("Logical_Router_Port");
const SET = named("Address_Set");
const METER: Given = ["Meter", 2, { name: "x", unit: "kbps" }];
const VARIABLE: Given = ["Chassis_Template_Var", 2, { variables: map({ x: "1" }) }];

const CASES: readonly (readonly [table: string, columns: object, target: Given, isRefused: boolean])[] = [
  ["ACL", { match: "ip4.src == $x" }, SET, true],
  ["ACL", { match: "ip4.src == $x_ip4" }, named("Port_Group"), true],
  ["ACL", { match: "tcp.dst == ^x" }, VARIABLE, true],
  ["ACL", { match: 'inport == "x" && eth.src != $svc_monitor_mac' }, PORT, false],
  ["ACL", { meter: "x" }, METER, false],
  ["BFD", { logical_port: "x" }, ROUTER_PORT, false],
  ["Copp", { meters: map({ arp: "x" }) }, METER, false],
  ["Forwarding_Group", { child_port: "x" }, PORT, false],
  ["Load_Balancer", { ip_port_mappings: map({ "[fd00::1]": "x:[fd00::2]" }) }, PORT, false],
  ["Load_Balancer", { vips: map({ "^x:80": "" }) }, VARIABLE, false],
  ["Logical_Router_Policy", { match: "ip4.src == $x" }, SET, true],
  ["Logical_Router_Policy", { jump_chain: "x" }, ["Logical_Router_Policy", 2, { chain: "x" }], false],
  ["Logical_Router_Port", { peer: "x" }, ROUTER_PORT, false],
  ["Logical_Router_Static_Route", { output_port: "x" }, ROUTER_PORT, false],
  ["Logical_Switch", { other_config: map({ dhcp_relay_port: "x" }) }, PORT, false],
  ["Logical_Switch_Port", { options: map({ "router-port": "x" }) }, ROUTER_PORT, false],
  ["Logical_Switch_Port", { options: map({ "virtual-parents": "x" }) }, PORT, false],
  ["Mirror", { type: "lport", sink: "x" }, PORT, false],
  ["Mirror_Rule", { match: "ip4.src == $x" }, SET, true],
  ["NAT", { logical_port: "x" }, PORT, false],
  ["QoS", { match: "inport == @x" }, named("Port_Group"), true],
  ["QoS", { match: 'is_chassis_resident("cr-x")' }, ROUTER_PORT, false],
  ["Static_MAC_Binding", { logical_port: "x" }, ROUTER_PORT, false],
];

test("every table with references by name has a case", () => {
  expect(new Set(CASES.map(([table]) => table))).toEqual(new Set(REFERRING_TABLES));
});

test.each(CASES)("%s %j refers to %j", async (table, columns, target, isRefused) => {
  const [users, targets] = [rooted([table, 1, columns]).reverse(), rooted(target).reverse()];
  expect(await planOf([...users, ...targets], targets)).toMatchObject({ blockers: [], warnings: [] });
  const broken = await planOf([...users, ...targets], []);
  expect(codesOf(broken)).toEqual(isRefused ? ["MISSING_TARGET"] : []);
  expect(broken.blockers[0]?.remedy ?? broken.warnings[0]).toContain(`ovnha undelete ${target[0]} 00000002`);
  const { warnings } = await planOf([...targets, ...users], []);
  expect(warnings).toContainEqual(expect.stringContaining(`ovnha undelete ${table} 00000001`));
});

test("a target that the file lacks is named in the command, unless a shell would interpret the name", async () => {
  const warningFor = async (name: string) => (await planOf([["Copp", 1, { meters: map({ arp: name }) }]], [])).warnings;
  expect(await warningFor("x")).toEqual([expect.stringContaining("`ovnha undelete Meter x`")]);
  expect(await warningFor("x; y")).toEqual([expect.stringContaining("or undelete the meter")]);
});

test("a renamed target is not offered for an undelete", async () => {
  const before = [...rooted(["ACL", 1, { match: "ip4.src == $x" }]).reverse(), SET];
  const { blockers } = await planOf(before, [["Address_Set", 2, { name: "y" }]]);
  expect(blockers[0]?.remedy).toMatch(/\bx\b.*Address_Set y\b/);
});
