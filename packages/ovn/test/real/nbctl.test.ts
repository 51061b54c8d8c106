/** The reconciler refuses a value if ovn-nbctl does. Each case is given to both, and neither writes it. */
import { realOvs } from "@ovnha/testkit";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type DesiredState, DesiredStateError } from "../../src/index.ts";
import { addVms, type Ovn, startOvn, vm } from "../support/ovn.ts";

type Case = readonly [words: readonly string[], tables: object];

const MAC = "02:00:00:00:00:aa";
const MACS = [MAC, "2:0:0:0:0:AA", "nonsense", "", "02:00:00:00:00", `${MAC}:01`, `${MAC} `, "02-00-00-00-00-aa"];
const IPS = [
  "10.0.0.9",
  "fd00::9",
  "::ffff:10.0.0.9",
  "x",
  "10.0.0",
  "10.0.0.256",
  "010.0.0.9",
  "fd00:::9",
  "10.0.0.9/8",
];
const NETWORKS = [
  ...IPS,
  "0.0.0.0/0",
  "::/0",
  "10.0.0.0/33",
  "fd00::/129",
  "10.0.0.0/255.0.0.0",
  "10.0.0.0/255.0.255.0",
  "10.0.0.0/",
];

const inSwitch = (columns: object): object => ({ Logical_Switch: [{ name: "sw", $existing: true, ...columns }] });
const inRouter = (columns: object): object => ({ Logical_Router: [{ name: "lr", $existing: true, ...columns }] });
const port = (columns: object): object => inSwitch({ ports: [{ name: "p", ...columns }] });
const LSP = ["lsp-add", "sw", "p", "--"];
const rule = { direction: "to-lport", priority: 1, match: "ip4" };
const RULE = ["sw", "to-lport", "1", "ip4"];

const addresses = (...addresses: string[]): Case => [
  [...LSP, "lsp-set-addresses", "p", ...addresses],
  port({ addresses }),
];
const type = (type: string): Case => [[...LSP, "lsp-set-type", "p", type], port({ type })];
const routerPort = (mac: string, network: string): Case => [
  ["lrp-add", "lr", "p", mac, network],
  inRouter({ ports: [{ name: "p", mac, networks: [network] }] }),
];
const route = (ip_prefix: string, nexthop: string, ...out: string[]): Case => [
  ["--ecmp", "lr-route-add", "lr", ip_prefix, nexthop, ...out].slice(nexthop === "discard" ? 1 : 0),
  inRouter({ static_routes: [{ ip_prefix, nexthop, output_port: out[0] }] }),
];
const nat = (type: string, external_ip: string, logical_ip: string, more: object = {}, ...flags: string[]): Case => [
  [
    ...flags,
    "lr-nat-add",
    "lr",
    type,
    external_ip,
    logical_ip,
    ...Object.values(more).filter((value) => typeof value === "string"),
  ],
  inRouter({ nat: [{ type, external_ip, logical_ip, ...more }] }),
];
const reroute = (...nexthops: string[]): Case => [
  ["lr-policy-add", "lr", "1", "ip4", "reroute", ...(nexthops.length === 0 ? [] : [nexthops.join()])],
  inRouter({ policies: [{ priority: 1, match: "ip4", action: "reroute", nexthops }] }),
];
const vip = (key: string, backends: string): Case => [
  ["lb-add", "lb", key, backends],
  { Load_Balancer: [{ name: "lb", vips: { [key]: backends } }] },
];
const group = (vip: string, vmac: string, child: string): Case => [
  ["fwd-group-add", "g", "sw", vip, vmac, child],
  inSwitch({ forwarding_groups: [{ name: "g", vip, vmac, child_port: [child] }] }),
];
const familyOf = (text: string): string => (text.includes(":") ? "fd00::1" : "10.0.0.1");

const CASES: Readonly<Record<string, readonly Case[]>> = {
  "switch ports": [
    ...[
      "",
      "router",
      "localnet",
      "localport",
      "l2gateway",
      "vtep",
      "external",
      "virtual",
      "remote",
      "ruoter",
      "Router",
    ].map(type),
    ...[
      "unknown",
      "dynamic",
      "router",
      "dynamic 10.0.0.9",
      "dynamic fd00::9",
      "dynamic x",
      "Unknown",
      "10.0.0.9",
      ...MACS,
    ].map((text) => addresses(text)),
    ...["dynamic", "10.0.0.9 fd00::9", "10.0.0.9/24", "junk", "192.0.2.1", "10.0.0.9 192.0.2.1/24", "FD00:0::2"].map(
      (text) => addresses(`${MAC} ${text}`),
    ),
    addresses(MAC, "10.0.0.9"),
    addresses(`${MAC} 10.0.0.9`, "unknown"),
    [["lsp-add", "sw", "p", "vm1"], port({ parent_name: "vm1" })],
    [["lsp-add", "sw", "p", "vm1", "0"], port({ parent_name: "vm1", tag_request: 0 })],
  ],
  "router ports": [
    ...MACS.map((mac) => routerPort(mac, "10.0.0.1/8")),
    ...NETWORKS.map((text) => routerPort(MAC, text)),
  ],
  routes: [
    ...NETWORKS.map((text) => route(text, familyOf(text))),
    ...[...IPS, "discard", ""].map((text) => route(text.includes(":") ? "::/0" : "0.0.0.0/0", text)),
    ...["rp", "none"].flatMap((out) => [route("10.0.0.0/8", "10.0.0.1", out), route("10.0.0.0/8", "discard", out)]),
    route("172.16.0.1/12", "10.0.0.1"),
    route("172.16.0.0/12", "10.0.0.2"),
    route("172.16.0.0/12", "discard"),
    route("192.168.0.0/16", "10.0.0.1"),
  ],
  policies: [
    reroute(),
    ...IPS.map((text) => reroute(text)),
    reroute("10.0.0.1", "10.0.0.2"),
    reroute("10.0.0.1", "fd00::1"),
  ],
  NAT: [
    ...IPS.flatMap((text) => [nat("dnat", text, familyOf(text)), nat("dnat", familyOf(text), text)]),
    ...NETWORKS.map((text) => nat("snat", familyOf(text), text)),
    nat("snat", "10.0.0.1", "fd00::/8"),
    nat("snat", "10.0.0.1", "172.16.0.1/12"),
    ...["dnat", "dnat_and_snat"].flatMap((type) => [
      nat(type, "10.0.0.1", "10.0.0.2", { logical_port: "vm1", external_mac: MAC }),
      nat(type, "10.0.0.1", "10.0.0.2", { options: { stateless: "true" } }, "--stateless"),
    ]),
    ...["snat", "dnat"].map((type) =>
      nat(type, "10.0.0.1", "10.0.0.2", { options: { add_route: "true" } }, "--add-route"),
    ),
    nat("dnat_and_snat", "10.0.0.1", "10.0.0.2", { logical_port: "none", external_mac: MAC }),
    nat("dnat_and_snat", "10.0.0.1", "10.0.0.2", { logical_port: "vm1", external_mac: "x" }),
    ...["1", "1-65535", "0", "5-5", "1-65536", "1-", "x", "1-2-3"].map((external_port_range) =>
      nat("snat", "10.0.0.1", "10.0.0.2", { external_port_range }, "--portrange"),
    ),
  ],
  "load balancers": [
    ...IPS.flatMap((text) => [vip(text, familyOf(text)), vip(familyOf(text), text)]),
    ...[
      "10.0.0.2:80,10.0.0.3:81",
      "",
      "10.0.0.2:80,",
      "10.0.0.2",
      "10.0.0.2:65536",
      "10.0.0.2:80, 10.0.0.3:80",
      "[fd00::2]:80",
    ].map((text) => vip("10.0.0.1:80", text)),
    ...["[fd00::2]:80", "[fd00::2]", "fd00::2"].flatMap((text) => [vip("[fd00::1]:80", text), vip("[fd00::1]", text)]),
    vip("10.0.0.1:http", "10.0.0.2:80"),
    [
      ["--template", "lb-add", "lb", "^vip:80", "^backends"],
      { Load_Balancer: [{ name: "lb", options: { template: "true" }, vips: { "^vip:80": "^backends" } }] },
    ],
  ],
  "other tables": [
    ...NETWORKS.map((cidr): Case => [["dhcp-options-create", cidr], { DHCP_Options: [{ cidr }] }]),
    ...["m", "__m"].map(
      (name): Case => [
        ["meter-add", name, "drop", "1", "kbps"],
        { Meter: [{ name, unit: "kbps", bands: [{ action: "drop", rate: 1 }] }] },
      ],
    ),
    ...["arp", "apr"].map(
      (key): Case => [["copp-add", "c", key, "m"], { Copp: [{ name: "c", meters: { [key]: "m" } }] }],
    ),
    ...["allow", "drop"].map(
      (action): Case => [
        ["--label=1", "acl-add", ...RULE, action],
        inSwitch({ acls: [{ ...rule, action, label: 1 }] }),
      ],
    ),
    [
      ["acl-add", "sw", "to-lport", "1", "drop"],
      inSwitch({ acls: [{ direction: "to-lport", priority: 1, action: "drop" }] }),
    ],
    ...[0, 63, 64].map(
      (dscp): Case => [["qos-add", ...RULE, `dscp=${dscp}`], inSwitch({ qos_rules: [{ ...rule, action: { dscp } }] })],
    ),
    ...["rate", "burst"].map(
      (key): Case => [
        ["qos-add", ...RULE, `${key}=1`],
        inSwitch({ qos_rules: [{ ...rule, bandwidth: { [key]: 1 } }] }),
      ],
    ),
    ...[
      group("10.0.0.1", MAC, "vm1"),
      group("fd00::1", MAC, "vm1"),
      group("10.0.0.1", "x", "vm1"),
      group("10.0.0.1", MAC, "none"),
    ],
  ],
};

describe.skipIf(realOvs() === "skip")("ovn-nbctl", () => {
  let ovn: Ovn;
  beforeAll(async () => {
    ovn = await startOvn();
    const lines = [
      `ls-add sw -- lsp-add sw six -- lr-add lr -- lrp-add lr rp ${MAC} 10.9.0.1/16 -- lr-nat-add lr snat 10.0.0.7 172.16.0.0/12`,
      "lr-route-add lr 172.16.0.0/12 10.0.0.1 -- lr-route-add lr 192.168.0.0/16 discard",
    ];
    await ovn.nbctl(
      ...lines.join(" -- ").split(" "),
      ...addVms("sw", 1),
      "--",
      "lsp-set-addresses",
      "six",
      `${MAC} fd00::2`,
    );
  });
  afterAll(() => ovn[Symbol.asyncDispose]());

  const refusalOf = (tables: object) =>
    ovn.nb.plan({ owner: "me", ...tables } as DesiredState).then(
      () => undefined,
      (error: unknown) => (error instanceof DesiredStateError ? error : Promise.reject(error)),
    );

  test.each(Object.entries(CASES))("agrees on %s", async (_name, cases) => {
    const differences: string[] = [];
    const verdicts = new Set<boolean>();
    for (const [words, tables] of cases) {
      const theirs = await ovn.nbctl("--dry-run", "--", ...words).then(() => undefined, String);
      const ours = await refusalOf(tables);
      verdicts.add(theirs === undefined);
      if ((theirs === undefined) !== (ours === undefined))
        differences.push(`${JSON.stringify(words)}: ${theirs ?? ours}`);
    }
    expect([differences, verdicts.size]).toEqual([[], 2]);
  });

  test("of a newer release accepts these", async () => {
    const routes = [
      { ip_prefix: "10.0.0.0/8", nexthop: "fd00::1" },
      { ip_prefix: "::/0", output_port: "rp" },
    ];
    expect(await refusalOf({ ...port({ type: "switch" }), ...inRouter({ static_routes: routes }) })).toBeUndefined();
  });

  test("cannot leave these out, and the error has the place", async () => {
    const paths = [
      await refusalOf(inRouter({ ports: [{ name: "p", networks: ["10.0.0.1/8"] }] })),
      await refusalOf(inRouter({ nat: [{ type: "snat", logical_ip: "10.0.0.0/8" }] })),
      await refusalOf(inSwitch({ ports: [vm(7), { ...vm(7), name: "twin" }] })),
    ].map((error) => error?.path);
    expect(paths).toEqual([
      "Logical_Router[0].ports[0].mac",
      "Logical_Router[0].nat[0].external_ip",
      "Logical_Switch[0].ports[1].addresses",
    ]);
  });

  test("can be bypassed, and such a row blocks no other work", async () => {
    const twin = `addresses="${vm(8).addresses[0]}"`;
    await ovn.nbctl(
      "ls-add",
      "odd",
      ...addVms("odd", 8, 9),
      "--",
      "set",
      "Logical_Switch_Port",
      "vm9",
      "type=ruoter",
      twin,
    );
    const odd = { ...vm(8), name: "vm9", type: "ruoter", enabled: false };
    await ovn.nb.apply({ owner: "odd", Logical_Switch: [{ name: "odd", $adopt: true, ports: [vm(8), odd, vm(10)] }] });
    expect(await ovn.nbctl("lsp-get-enabled", "vm9")).toBe("disabled\n");
  });
});
