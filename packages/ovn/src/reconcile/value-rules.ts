/** What ovn-nbctl refuses or OVN ignores in one row, although the schema allows it. A value that some release accepts is accepted. */
import { addressFault } from "../expressions/addresses.ts";
import { isMac, isPortAddress, parseEndpoint, parseIp, parseNetwork } from "./addresses.ts";

/** A row as it is after the plan. */
export type Subject = {
  /** Returns a single value as text, and "" if there is none. */
  text(column: string): string;
  /** Returns the keys of a map with their values, or the elements of a set. */
  entries(column: string): ReadonlyMap<string, unknown>;
  /** Returns the keys or elements that the plan writes. */
  added(column: string): readonly string[];
  exists(table: string, name: string): boolean;
};

/** The columns whose change makes the rule apply, and a function that gives the fault. The first column is its place. */
type Rule = readonly [columns: readonly string[], fault: (row: Subject) => string | false | undefined];
type Test = (text: string, row: Subject) => unknown;

const PORT_TYPES = ["router", "localnet", "localport", "l2gateway", "vtep", "external", "virtual", "remote", "switch"];
const COPP_PROTOCOLS = (
  "arp arp-resolve bfd dhcpv4-opts dhcpv4-relay dhcpv6-opts dns event-elb icmp4-error icmp6-error igmp nd-na nd-ns " +
  "nd-ns-resolve nd-ra-opts reject svc-monitor tcp-reset"
).split(" ");
const A_MAC = "a MAC address, such as 02:00:00:00:00:01";
const A_NETWORK = "an IP address with an optional length, such as 192.0.2.1/24";
const A_PORT_ADDRESS =
  '"MAC", "MAC IP …", "dynamic", "router" or "unknown"; a MAC and its IP addresses are one element';

const isNot = (text: string, what: string): string => `${JSON.stringify(text)} is not ${what}`;
const orEmpty =
  (test: Test): Test =>
  (text, row) =>
    text === "" || test(text, row);
const isIn =
  (table: string): Test =>
  (name, row) =>
    row.exists(table, name);

function value(column: string, test: Test, what: string, ...others: string[]): Rule {
  return [[column, ...others], (row) => !test(row.text(column), row) && isNot(row.text(column), what)];
}

function elements(column: string, test: Test, what: string): Rule {
  return [[column], (row) => row.added(column).flatMap((text) => (test(text, row) ? [] : isNot(text, what)))[0]];
}

function never(columns: readonly string[], isWrong: (row: Subject) => unknown, fault: string): Rule {
  return [columns, (row) => Boolean(isWrong(row)) && fault];
}

export const VALUE_RULES: Readonly<Record<string, readonly Rule[]>> = {
  Logical_Switch_Port: [
    value(
      "type",
      orEmpty((type) => PORT_TYPES.includes(type)),
      `a type of port; use ${PORT_TYPES.join(", ")} or ""`,
    ),
    elements("addresses", isPortAddress, A_PORT_ADDRESS),
    never(
      ["parent_name"],
      (row) => row.text("parent_name") && !row.text("tag_request"),
      "needs a tag_request; 0 lets OVN choose",
    ),
    never(["peer", "type"], (row) => row.text("peer") && row.text("type") !== "switch", 'needs the type "switch"'),
  ],
  Logical_Router_Port: [value("mac", isMac, A_MAC), elements("networks", parseNetwork, A_NETWORK)],
  Logical_Router_Static_Route: [
    value("ip_prefix", parseNetwork, A_NETWORK),
    value(
      "nexthop",
      isNexthop,
      'an IP address or "discard"; only a route with an output_port can have none',
      "output_port",
    ),
    value("output_port", orEmpty(isIn("Logical_Router_Port")), "the name of a router port"),
    never(
      ["output_port", "nexthop"],
      (row) => row.text("output_port") && row.text("nexthop") === "discard",
      'must be left out with "discard"',
    ),
  ],
  Logical_Router_Policy: [
    elements("nexthops", parseIp, "an IP address"),
    [["nexthops", "nexthop", "action"], nexthopsFault],
    never(
      ["jump_chain", "action"],
      (row) => row.text("action") === "jump" && !row.text("jump_chain"),
      'must be given for "jump"',
    ),
  ],
  NAT: [
    value("external_ip", parseIp, "an IP address"),
    value(
      "logical_ip",
      isLogicalIp,
      "an address of the family of external_ip; only snat takes a network",
      "external_ip",
      "type",
    ),
    value("external_mac", orEmpty(isMac), A_MAC),
    value("logical_port", orEmpty(isIn("Logical_Switch_Port")), "the name of a switch port"),
    value("external_port_range", orEmpty(isPortRange), "a port or a range, such as 1024-65535"),
    [["type", "external_mac", "options"], natTypeFault],
    never(["priority", "match"], (row) => Number(row.text("priority")) && !row.text("match"), "needs a match"),
  ],
  ACL: [
    never(
      ["label", "action"],
      (row) => Number(row.text("label")) && !["allow", "allow-related"].includes(row.text("action")),
      'needs the action "allow" or "allow-related"',
    ),
  ],
  QoS: [
    never(["action"], (row) => Number(row.entries("action").get("dscp")) > 63, "dscp must be 0 to 63"),
    never(
      ["action", "bandwidth"],
      (row) => row.entries("action").size === 0 && !row.entries("bandwidth").has("rate"),
      "the rule does nothing; give dscp or mark here, or a rate in bandwidth",
    ),
  ],
  Forwarding_Group: [
    value("vip", (text) => parseIp(text)?.bits === 32, "an IPv4 address"),
    value("vmac", isMac, A_MAC),
    elements("child_port", isIn("Logical_Switch_Port"), "the name of a switch port"),
  ],
  Load_Balancer: [
    [
      ["vips"],
      (row) =>
        row
          .added("vips")
          .map((vip) => vipFault(vip, row))
          .find(Boolean),
    ],
  ],
  Address_Set: [[["addresses"], (row) => row.added("addresses").values().map(addressFault).find(Boolean)]],
  DHCP_Options: [value("cidr", parseNetwork, A_NETWORK)],
  Meter: [
    never(
      ["name"],
      (row) => row.text("name").startsWith("__"),
      'OVN reserves names that begin with "__"; choose another',
    ),
  ],
  Copp: [elements("meters", (key) => COPP_PROTOCOLS.includes(key), `a protocol; use ${COPP_PROTOCOLS.join(", ")}`)],
};

function isNexthop(text: string, row: Subject): boolean {
  return text === "" ? row.text("output_port") !== "" : text === "discard" || parseIp(text) !== undefined;
}

function nexthopsFault(row: Subject): string | false {
  const families = new Set([...row.entries("nexthops").keys()].map((text) => parseIp(text)?.bits));
  if (families.has(32) && families.has(128)) return "has IPv4 and IPv6 addresses; give one family";
  return (
    row.text("action") === "reroute" && families.size === 0 && !row.text("nexthop") && 'must be given for "reroute"'
  );
}

function isLogicalIp(text: string, row: Subject): boolean {
  const logical = row.text("type") === "snat" ? parseNetwork(text) : parseIp(text);
  return logical !== undefined && logical.bits === parseIp(row.text("external_ip"))?.bits;
}

function isPortRange(text: string): boolean {
  const [low = 0, high, ...rest] = text.split("-").map((part) => Number.parseInt(part, 10));
  return low > 0 && rest.length === 0 && (high === undefined || (low < high && high <= 65_535));
}

function natTypeFault(row: Subject): string | false {
  const [type, options] = [row.text("type"), row.entries("options")];
  if (type === "snat" && options.get("add_route") === "true") return "snat cannot have options:add_route; leave it out";
  const isSpecial = row.text("external_mac") !== "" || options.get("stateless") === "true";
  return isSpecial && type !== "dnat_and_snat" && 'must be "dnat_and_snat" with external_mac or options:stateless';
}

function vipFault(key: string, row: Subject): string | undefined {
  // The addresses of a template are variables of each chassis.
  if (row.entries("options").get("template") === "true") return undefined;
  const vip = parseEndpoint(key);
  if (vip === undefined) return isNot(key, "IP, IP:PORT or [IPv6]:PORT");
  for (const text of String(row.entries("vips").get(key)).split(",").filter(Boolean)) {
    const backend = parseEndpoint(text);
    if (backend?.bits !== vip.bits || backend.port > 0 !== vip.port > 0)
      return isNot(
        text,
        `an IPv${vip.bits === 32 ? 4 : 6} address ${vip.port > 0 ? "with" : "without"} a port, as ${key} needs`,
      );
  }
  return undefined;
}
