/** Random match expressions, and the verdict of OVN's own parser on them. */
import * as fc from "fast-check";
import { FIELDS } from "../../src/expressions/fields.ts";
import type { DesiredState } from "../../src/index.ts";
import { type Ovn, vm } from "./ovn.ts";
import { traceWarnings } from "./trace-warnings.ts";

/** The names that the matches use. The group `far` has no port on the switch `sw`. */
export const NETWORK = {
  owner: "network",
  Logical_Switch: [
    { name: "sw", ports: [vm(1), { name: "vm6", addresses: ["02:00:00:00:00:06 2001:db8::6"] }] },
    { name: "other", ports: [vm(2)] },
  ],
  Logical_Router: [{ name: "gw" }],
  Port_Group: [
    { name: "web", ports: ["vm1"] },
    { name: "both", ports: ["vm1", "vm6"] },
    { name: "far", ports: ["vm2"] },
  ],
  Address_Set: [
    { name: "v4", addresses: ["10.0.0.1", "10.1.0.1"] },
    { name: "nets", addresses: ["10.0.0.0/8", "192.0.2.1"] },
    { name: "v6", addresses: ["2001:db8::1"] },
    { name: "macs", addresses: ["02:00:00:00:00:01"] },
    { name: "ports", addresses: ["80", "443"] },
    { name: "a.b_0" },
  ],
} as const satisfies DesiredState;

const words = (text: string): fc.Arbitrary<string> => fc.constantFrom(...text.split(" "));

const number = fc
  .tuple(fc.constantFrom(0, 1, 2, 3, 4, 6, 8, 12, 16, 20, 32, 48, 64, 96, 128), fc.constantFrom(-1n, 0n), fc.boolean())
  .map(([bits, offset, isHex]) => {
    const value = 2n ** BigInt(bits) + offset;
    return isHex ? `0x${value.toString(16)}` : String(value);
  });
const address = words(
  "10.0.0.1 10.0.0.1/8 10.0.0.0/255.0.0.0 10.0.0.0/33 10.0.0.300 10.0.0 010.0.0.1 10.0.0.0/08 :: ::1 fe80::/10 " +
    "2001:db8::1/129 ::ffff:1.2.3.4 1::2::3 abcd::/ffff:: 02:00:00:00:00:01 2:0:0:0:0:1 " +
    "ff:ff:ff:ff:ff:ff/01:00:00:00:00:00 02:00:00:00:00:01/24 0/0xff 1/0xff 0x10/0xf0 8/12 0X1f 0x 007 1e3",
);
const reference = words(
  "$v4 $nets $v6 $macs $ports $a.b_0 $web_ip4 $web_ip6 $both_ip6 $svc_monitor_mac $web $none @web @both @v4 @none " +
    String.raw`"vm1" "" "a\"b" "\u00e9" "\q" "\u0000" "\ud83d" "\ud83d\ude00" vm1`,
);
const value = fc.oneof(words("0 1"), number, address, reference);
const list = fc
  .tuple(fc.array(value, { maxLength: 3 }), fc.constantFrom(", ", " "), fc.constantFrom("", ","))
  .map(([items, separator, end]) => `{${items.join(separator)}${end}}`);
const values = fc.oneof({ weight: 4, arbitrary: value }, list);

/** Some patch versions of OVN have these fields and others lack them, so the check accepts them. */
const BACKPORTED = [
  "flags.localnet",
  "flags.from_ctrl",
  "flags.network_id",
  "flags.igmp_loopback",
  "nd_ns_mcast",
  "ct_proto",
];
export const CERTAIN_FIELDS: readonly string[] = [...FIELDS.keys()].filter((name) => !BACKPORTED.includes(name));

const name = fc.oneof(
  words("ip4.src ip6.dst tcp.dst eth.src inport ip.proto tcp ct.new"),
  fc.constantFrom(...CERTAIN_FIELDS),
);
const bits = words("[0] [1] [0..7] [0..15] [7..0] [31] [32] [0..127] [0x1] [] [1..]");
const field = fc.oneof(
  { weight: 5, arbitrary: name },
  fc.tuple(name, bits).map((parts) => parts.join("")),
);
const relation = fc.oneof(words("== == !="), words("== != < <= > >="));
const spaced = (...parts: fc.Arbitrary<string>[]) => fc.tuple(...parts).map((texts) => texts.join(" "));

const anyCondition = fc.oneof(
  field,
  { weight: 4, arbitrary: spaced(field, relation, values) },
  spaced(values, relation, field),
  spaced(number, words("< <= > =="), field, words("< <= >="), number),
);
const validCondition = fc.constantFrom(
  ...["1", "0", "ip4", "ct.est", "tcp.dst == {80, 443}", "1024 <= udp.src <= 2047", "ip4.src != $v4"],
  ...["ip6.dst == fe80::/10", 'inport == "vm1"', "outport == @web", 'is_chassis_resident("vm1")', "reg0[3]"],
);

const { expression } = fc.letrec<{ expression: string; term: string }>((tie) => ({
  term: fc
    .tuple(
      fc.constantFrom("", "", "", "!"),
      fc.oneof(
        { maxDepth: 3 },
        { weight: 3, arbitrary: validCondition },
        anyCondition,
        tie("expression").map((inner) => `(${inner})`),
      ),
    )
    .map((parts) => parts.join("")),
  expression: fc
    .tuple(fc.array(tie("term"), { minLength: 1, maxLength: 3 }), fc.constantFrom(" && ", " || ", "&&"))
    .map(([terms, joint]) => terms.join(joint)),
}));

const slip = fc.oneof(
  words(`( ) { } ! = & | && || , . .. - / : " ' $ @ ; 0 a é /**/ /* //`),
  fc.constantFrom("", " ", "\n"),
);
const mistyped = fc.tuple(expression, fc.nat(), fc.nat(1), slip).map(([text, position, removed, added]) => {
  const index = position % (text.length + 1);
  return text.slice(0, index) + added + text.slice(index + removed);
});

export const anyMatch: fc.Arbitrary<string> = fc.oneof(
  anyCondition,
  anyCondition.map((text) => `!(${text})`),
  expression,
  mistyped,
);

export type RuleKind = "drop" | "allow-related" | "reject" | "QoS" | "policy";

/** Accompanies a reject rule, whose flow differs on a switch that tracks connections. */
const STATEFUL = { direction: "to-lport", priority: 2, match: "ip4", action: "allow-related" } as const;

/** Returns a desired state with one rule. */
export function stateWith(kind: RuleKind, match: string): DesiredState {
  const [owner, $existing] = ["rules", true] as const;
  const rule = { direction: "to-lport", priority: 1, match } as const;
  if (kind === "policy")
    return { owner, Logical_Router: [{ name: "gw", $existing, policies: [{ priority: 1, match, action: "drop" }] }] };
  const rules =
    kind === "QoS"
      ? { qos_rules: [{ ...rule, action: { dscp: 1 } }] }
      : { acls: [{ ...rule, action: kind }, ...(kind === "reject" ? [STATEFUL] : [])] };
  return { owner, Logical_Switch: [{ name: "sw", $existing, ...rules }] };
}

/** Stores the matches as rules in {@link NETWORK}, and returns for each whether ovn-trace can parse its flows. */
export async function parsedByOvn(ovn: Ovn, kind: RuleKind, matches: readonly string[]): Promise<boolean[]> {
  await ovn.nb.transact((tx) => {
    const rules = matches.map((match, index) => ({ priority: 1, match: `/* rule ${index} */ ${match}` }));
    const direction = "to-lport";
    if (kind === "policy") {
      const policies = rules.map((rule) => tx.insert("Logical_Router_Policy", { ...rule, action: "drop" }));
      tx.where("Logical_Router", { name: "gw" }).update({ policies });
    } else if (kind === "QoS") {
      const qos_rules = rules.map((rule) => tx.insert("QoS", { ...rule, direction, action: { dscp: 1 } }));
      tx.where("Logical_Switch", { name: "sw" }).update({ qos_rules });
    } else {
      const acls = rules.map((rule) => tx.insert("ACL", { ...rule, direction, action: kind }));
      if (kind === "reject") acls.push(tx.insert("ACL", STATEFUL));
      tx.where("Logical_Switch", { name: "sw" }).update({ acls });
    }
  });
  await ovn.nbctl("--wait=sb", "sync");
  const complaints = (await traceWarnings(ovn.remote)).filter((entry) => entry.includes("parsing expression failed"));
  const failed = new Set(complaints.map((entry) => Number(/\/\* rule (\d+) \*\//.exec(entry)?.[1])));
  return matches.map((_, index) => !failed.has(index));
}
