/** The rows of a small site, as arguments of ovn-nbctl and ovn-sbctl. They have every kind of OVSDB value that OVN commonly stores. */

const SWITCH = "Zürich-网络";

/** Northbound at the time $EARLY. */
export const FIRST_NORTHBOUND: readonly (readonly string[])[] = [
  ["ls-add", SWITCH],
  ["set", "Logical_Switch", SWITCH, "other_config:subnet=192.168.7.0/24", 'external_ids:owner="\\"Zoë\\"\\t\\\\ 🌍"'],
  ["lsp-add", SWITCH, "web"],
  ["lsp-set-addresses", "web", "02:00:00:00:07:0a 192.168.7.10 2001:db8::a"],
  ["lsp-add", SWITCH, "trunk-child", "web", "42"],
  ["lsp-add", SWITCH, "doomed"],
  ["lsp-set-addresses", "doomed", "dynamic"],
  ["lsp-set-enabled", "doomed", "disabled"],
  ["lr-add", "gateway"],
  ["lrp-add", "gateway", "inside", "02:00:00:00:07:01", "192.168.7.1/24", "2001:db8::1/64"],
  ["lr-nat-add", "gateway", "snat", "203.0.113.1", "192.168.7.0/24"],
  ["lb-add", "front", "203.0.113.2:443", "192.168.7.10:8443"],
  ["ls-lb-add", SWITCH, "front"],
  ["acl-add", SWITCH, "to-lport", "900", "tcp.dst == 22", "drop"],
  ["qos-add", SWITCH, "from-lport", "100", "ip4", "rate=4294967295"],
  ["set-connection", "ptcp:7641"],
];

/** The rows that a chassis would add. */
export const FIRST_SOUTHBOUND: readonly (readonly string[])[] = [
  ["chassis-add", "compute-ä", "geneve", "203.0.113.9"],
  ["set-connection", "ptcp:7642"],
];

/** These insert, change and delete rows, and change sets and maps, which a log stores as differences. */
export const LATER_NORTHBOUND: readonly (readonly string[])[] = [
  ["ls-add", "later"],
  ["lsp-del", "doomed"],
  ["lsp-add", SWITCH, "newcomer"],
  ["set", "Logical_Switch", SWITCH, "external_ids:owner=nobody", "external_ids:ticket=7"],
];
