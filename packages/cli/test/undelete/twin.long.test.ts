/** After an undelete, real OVN has the rows and the verdicts of a twin in which nothing was deleted. */
import { realOvs, runCommand, waitFor } from "@ovnha/testkit";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { OvnSite } from "../monitor/ovn-site.ts";
import { compact, rowsOf, startSite, write } from "./site.ts";

const hex = (number: number) => number.toString(16).padStart(2, "0");
const mac = (run: number, net: number, host: number) => `02:00:00:${hex(run)}:0${net}:${hex(host)}`;

/** Two switches behind a router, with all kinds of children and references. Each run has its own names. */
function network(run: number, ports: number): string[] {
  const n = `n${run}`;
  const nets = [1, 2].flatMap((net) => [
    `ls-add ${n}sw${net}`,
    `set Logical_Switch ${n}sw${net} other_config:subnet=10.0.${net}.0/24 other_config:exclude_ips=10.0.${net}.1..10.0.${net}.99`,
    `lrp-add ${n}r ${n}rp${net} ${mac(run, net, 254)} 10.0.${net}.254/24`,
    `lsp-add ${n}sw${net} ${n}up${net}`,
    `set Logical_Switch_Port ${n}up${net} type=router addresses=router options:router-port=${n}rp${net}`,
    `acl-add ${n}sw${net} to-lport 900 tcp.dst==2${net} drop`,
    `qos-add ${n}sw${net} from-lport 10 udp dscp=${net}`,
    ...Array.from({ length: ports }, (_, at) => [
      `lsp-add ${n}sw${net} ${n}p${net}${at + 1}`,
      `lsp-set-addresses ${n}p${net}${at + 1} =${mac(run, net, at + 1)}_10.0.${net}.${at + 1}`,
    ]).flat(),
    `lsp-add ${n}sw${net} ${n}dyn${net}`,
    `lsp-set-addresses ${n}dyn${net} =${mac(run, net, 100)}_dynamic`,
  ]);
  return [
    `lr-add ${n}r`,
    ...nets,
    `lr-nat-add ${n}r snat 172.16.${run}.1 10.0.0.0/16`,
    `lr-route-add ${n}r 0.0.0.0/0 10.0.1.253`,
    `lr-policy-add ${n}r 10 tcp.dst==25 drop`,
    `lb-add ${n}lb 172.17.${run}.1:80 10.0.2.1:80 tcp`,
    `--id=@c create Load_Balancer_Health_Check vip="172.17.${run}.1:81"`,
    `add Load_Balancer ${n}lb health_check @c`,
    `ls-lb-add ${n}sw1 ${n}lb`,
    `lr-lb-add ${n}r ${n}lb`,
    `pg-add ${n}pg ${n}p11 ${n}p12 ${n}p21`,
    `acl-add ${n}pg to-lport 1000 =outport==@${n}pg_&&_tcp.dst==23 drop`,
    "--id=@a create ACL direction=to-lport priority=5 action=drop match=udp",
    `add Logical_Switch ${n}sw1 acls @a`,
    `add Logical_Switch ${n}sw2 acls @a`,
  ];
}

const VICTIMS = [
  ["Logical_Router", "lr-del", "r"],
  ["Logical_Switch", "ls-del", "sw1"],
  ["Logical_Switch", "ls-del", "sw2"],
  ["Logical_Switch_Port", "lsp-del", "p11"],
  ["Logical_Switch_Port", "lsp-del", "p21"],
  ["Logical_Switch_Port", "lsp-del", "dyn1"],
  ["Logical_Router_Port", "lrp-del", "rp2"],
  ["Load_Balancer", "lb-del", "lb"],
  ["Port_Group", "pg-del", "pg"],
] as const;

/** Each write names the rows that it needs. */
const LATER: readonly ((n: string, run: number) => string[])[] = [
  (n) => [`ls-add ${n}later`],
  (n, run) => [`lsp-add ${n}sw1 ${n}new`, `lsp-set-addresses ${n}new =${mac(run, 1, 50)}_10.0.1.50`],
  (n) => [`lsp-del ${n}p22`],
  (n) => [`lsp-add ${n}sw2 ${n}member`, `ls-add ${n}other`],
  (n) => [`set Port_Group ${n}pg external_ids:later=1`],
  (n, run) => [`lb-add ${n}lb 172.17.${run}.2:80 10.0.2.2:80 tcp`],
  (n, run) => [`lb-add ${n}lb2 172.18.${run}.1:80 10.0.2.1:80 tcp`, `ls-lb-add ${n}sw1 ${n}lb2`],
  (n) => [`lr-route-add ${n}r 192.0.2.0/24 10.0.2.253`],
  (n) => [`acl-add ${n}sw2 to-lport 950 tcp.dst==24 drop`],
];

async function traces(site: OvnSite, run: number): Promise<string[]> {
  const from = `inport=="n${run}p12" && eth.src==${mac(run, 1, 2)} && ip4.src==10.0.1.2 && ip.ttl==64`;
  const targets = [
    [mac(run, 1, 1), "10.0.1.1", [22, 23]],
    [mac(run, 1, 100), "10.0.1.100", [22]],
    [mac(run, 1, 254), "10.0.2.1", [443, 22, 23, 25]],
    [mac(run, 1, 254), `172.17.${run}.1`, [80]],
  ] as const;
  const found: string[] = [];
  for (const [target, address, ports] of targets)
    for (const port of ports) {
      const flow = `${from} && eth.dst==${target} && ip4.dst==${address} && tcp.dst==${port}`;
      found.push(
        await runCommand("ovn-trace", [`--db=${site.sockets("sb")}`, "--minimal", "--ct=new", `n${run}sw1`, flow]),
      );
    }
  // The first line has the tunnel key of the port, which ovn-northd chooses freely.
  return found.map((text) => text.replace(/^#.*\n/, ""));
}

test.skipIf(realOvs() === "skip")(
  "an undelete leaves what a twin without the deletion has",
  { timeout: 900_000 },
  async () => {
    const [site, twin] = await Promise.all([startSite(3), startSite(1)]);
    const both = (commands: readonly string[]) => Promise.all([site, twin].map((one) => write(one, ...commands)));
    const scene = fc.record({
      victim: fc.constantFrom(...VICTIMS),
      ports: fc.integer({ min: 2, max: 4 }),
      later: fc.shuffledSubarray([...LATER]),
      compacted: fc.constantFrom([], ["m1", "m2"], site.names),
    });
    const sources = new Set<string>();
    let run = 0;
    const check = fc.property(scene, async ({ victim: [table, verb, name], ports, later, compacted }) => {
      const n = `n${++run}`;
      await both(network(run, ports));
      await both([
        `wait-until Logical_Switch_Port ${n}dyn1 dynamic_addresses!=[] up=false`,
        `wait-until Logical_Switch_Port ${n}dyn2 dynamic_addresses!=[]`,
      ]);
      expect(await site.ovnha("backup", "take", "--db", "nb")).toMatchObject({ code: 0 });
      const before = await rowsOf(site);
      await write(site, `${verb} ${n}${name}`);
      const after = await rowsOf(site);
      const deleted = [...before.keys()].filter((uuid) => !after.has(uuid));
      const gone = deleted.flatMap(
        (uuid) => /[{,]name="(\w+)"[^{]*$|^\w+{[^{]*name="(\w+)"/.exec(before.get(uuid)!)?.slice(1) ?? [],
      );
      const needsGone = (commands: string[]) =>
        [n + name, ...gone].some((one) => `${commands.join(" ")} `.includes(` ${one} `));
      for (const commands of later.map((make) => make(n, run))) if (!needsGone(commands)) await both(commands);
      await compact(site, compacted);

      const { code, out, err } = await site.ovnha("undelete", table, n + name, "--yes", "--json");
      expect(code, out + err).toBe(0);
      const { plan } = JSON.parse(out);
      sources.add(plan.found.deleted === undefined ? "backup" : "log");
      if (compacted.length < 3) expect(plan.found.deleted.comment).toContain(`${verb} ${n}${name}`);
      expect(plan.rows.map(({ uuid }: { uuid: string }) => uuid).sort()).toEqual(deleted.sort());
      await both(["sync"]);
      const texts = async (one: OvnSite) => [...(await rowsOf(one)).values()].sort();
      // ovn-northd writes `up` of a new port in a transaction of its own.
      await waitFor(
        async () => (await texts(site)).every((text) => !/^Logical_Switch_Port/.test(text) || text.includes("up=")),
        { what: "ovn-northd" },
      );
      expect(await texts(site)).toEqual(await texts(twin));
      const [own, wanted] = await Promise.all([traces(site, run), traces(twin, run)]);
      expect(own).toEqual(wanted);
      expect(own.map((text) => /output\("n\d+(\w+)/.exec(text)?.[1] ?? "-").join(" ")).toMatch(/^p11 - dyn1 p21 - - -/);
    });
    await fc.assert(check, { numRuns: 24, endOnFailure: true });
    expect(sources).toEqual(new Set(["log", "backup"]));
  },
);
