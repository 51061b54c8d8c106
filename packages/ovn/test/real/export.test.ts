/** A network that ovn-nbctl has made is exported and adopted. */
import { realOvs } from "@ovnha/testkit";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { addVms, startOvn, vm } from "../support/ovn.ts";
import { expectExport } from "../support/parties.ts";
import { clearRows, ownerOf, readRows, withoutMarks } from "../support/raw.ts";

const BASE = [
  "ls-add s1 -- ls-add s2 -- lr-add r -- lsp-add s1 p1 -- lsp-add s2 p2 -- lrp-add r rp 02:00:00:00:00:01 10.0.0.1/8",
  "--id=@p1 get Logical_Switch_Port p1 -- --id=@rp get Logical_Router_Port rp",
];
/** Each line stands alone. Those with `create` make rows that are shared, equal, or without a key. */
const WORK = [
  "lsp-set-addresses p1 unknown dynamic -- lsp-set-port-security p1 02:00:00:00:00:02 -- lsp-set-enabled p1 disabled",
  "set Logical_Switch_Port p2 type=localnet options:network_name=phys tag=7 external_ids:cms=1",
  "lsp-add s1 nested p1 5 -- set Logical_Switch s1 other_config:subnet=10.0.0.0/24",
  "set Logical_Router_Port rp mac=nonsense",
  "--log --name=rule acl-add s1 to-lport 0 ip4 allow-related",
  "--id=@a create ACL direction=to-lport priority=5 match=ip6 action=drop -- add Logical_Switch s1 acls @a -- add Logical_Switch s2 acls @a",
  "--id=@b create ACL direction=to-lport action=drop -- --id=@c create ACL direction=to-lport action=allow -- add Logical_Switch s2 acls @b @c",
  "add Logical_Switch s2 ports @p1",
  "qos-add s1 from-lport 1 ip4 dscp=0 rate=5",
  "lr-route-add r 0.0.0.0/0 10.0.0.2 -- --ecmp lr-route-add r 0.0.0.0/0 10.0.0.3 rp -- --policy=src-ip lr-route-add r ::/0 discard",
  "lr-nat-add r snat 192.0.2.1 10.0.0.0/8 -- lr-policy-add r 1 ip4 reroute 10.0.0.2,10.0.0.3",
  "--id=@s create Address_Set name=set addresses=10.0.0.1 -- --id=@n create NAT type=dnat external_ip=192.0.2.2 logical_ip=10.0.0.2 allowed_ext_ips=@s gateway_port=@rp -- add Logical_Router r nat @n",
  "lrp-set-gateway-chassis rp hv1 3 -- ha-chassis-group-add ha -- ha-chassis-group-add-chassis ha hv1 1",
  "create Port_Group name=pg ports=@p1",
  "--id=@l create Load_Balancer name=lb protocol=udp -- --id=@g create Load_Balancer_Group name=lbs load_balancer=@l -- add Logical_Switch s1 load_balancer @l -- add Logical_Router r load_balancer_group @g",
  "--id=@d create DHCP_Options cidr=10.0.0.0/8 options:router=10.0.0.1 -- set Logical_Switch_Port p1 dhcpv4_options=@d",
  "--id=@e create DHCP_Options cidr=10.0.0.0/8 -- set Logical_Switch_Port p2 dhcpv4_options=@e",
  "--id=@y create DNS records:a=10.0.0.1 -- --id=@z create DNS records:b=10.0.0.2 -- add Logical_Switch s1 dns_records @y @z",
  "meter-add m drop 10 pktps 5 -- copp-add c arp m",
];

const drop = { direction: "to-lport", priority: 2000, match: "tcp.dst == 22", action: "drop" } as const;

describe.skipIf(realOvs() === "skip")("an export", () => {
  test("changes only marks when it is applied, and leaves no row without an owner but shared ones", async () => {
    await using ovn = await startOvn();
    await fc.assert(
      fc.property(fc.subarray(WORK), async (lines) => {
        await clearRows(ovn.remote);
        await ovn.nbctl(...(BASE[0] as string).split(" "));
        await ovn.nbctl("--wait=sb", "--", ...[BASE[1], ...lines].join(" -- ").split(" "));
        const first = await expectExport(ovn, "me");
        const rows = [...(await readRows(ovn.remote)).values()];
        const left = rows.filter((row) => ownerOf(row) === undefined && row.table !== "Load_Balancer_Group");
        const shared = lines.filter((line) => /s2 acls @a$|ports @p1$/.test(line));
        expect([left.length, (await ovn.nb.plan(first)).strangers]).toEqual([shared.length, []]);
        expect(String(await ovn.nb.plan(await ovn.nb.export("me")))).toBe("no changes");
      }),
      { seed: 1, numRuns: 8, examples: [[WORK]], endOnFailure: true },
    );
  });

  test("leaves a port in which another owner has set a whole column, and an $adopt names that owner", async () => {
    await using ovn = await startOvn();
    const { nb } = ovn;
    await ovn.nbctl(
      "ls-add",
      "s",
      ...addVms("s", 1, 2),
      ..."-- lr-add r -- lrp-add r rp 02:00:00:00:01:01 10.0.0.1/8".split(" "),
    );
    await ovn.nbctl("--", "lsp-add", "s", "vm3");
    const ports = [
      { name: "vm1", $existing: true, port_security: ["02:00:00:00:00:01 192.0.2.99"] },
      { ...vm(3), $existing: true },
    ] as const;
    await nb.apply({
      owner: "sec",
      Logical_Switch: [{ name: "s", $existing: true, ports }],
      Logical_Router: [
        { name: "r", $existing: true, ports: [{ name: "rp", $existing: true, networks: ["11.0.0.1/8"] }] },
      ],
    });
    const byHand = await nb.plan({ owner: "me", Logical_Switch: [{ name: "s", $adopt: true, ports: [vm(1)] }] });
    expect(byHand.effects).toContainEqual(
      expect.objectContaining({ kind: "remove", owner: "sec", row: "Logical_Switch s / ports vm1" }),
    );
    const state = await expectExport(ovn, "me");
    expect(state.Logical_Switch?.[0]?.ports?.map((port) => "$existing" in port)).toEqual([true, false, true]);
  });

  test("leaves an own rule in a switch of the operator, and refuses one that is in two own switches", async () => {
    await using ovn = await startOvn();
    const { nb } = ovn;
    const a = { name: "a", acls: [{ ...drop, external_ids: { note: "mine" } }] };
    await nb.apply({ owner: "me", Logical_Switch: [a] });
    const uuid = (await nb.select("ACL"))[0]?._uuid as string;
    await ovn.nbctl(..."ls-add b -- add Logical_Switch b acls".split(" "), uuid);
    expect((await expectExport(ovn, "me")).Logical_Switch).toEqual([a, { name: "b", $existing: true }]);
    const adoption = { owner: "me", Logical_Switch: [a, { name: "b", $adopt: true }] } as const;
    expect(String(await nb.apply(adoption))).toContain("removed from Logical_Switch b");
    expect((await nb.plan(adoption)).isEmpty).toBe(true);
    await ovn.nbctl(..."add Logical_Switch b acls".split(" "), uuid);
    await expect(nb.export("me")).rejects.toThrow(new RegExp(`${uuid} .* in Logical_Switch a and in Logical_Switch b`));
  });

  test("has what the owner has put into other rows, and only the rows that pass the filter", async () => {
    await using ovn = await startOvn();
    const { nb } = ovn;
    await ovn.nbctl(
      ..."ls-add in -- ls-add out -- --add-duplicate ls-add twin -- --add-duplicate ls-add twin".split(" "),
    );
    const guest = { name: "out", $existing: true, other_config: { a: "1" }, ports: [{ name: "p" }] } as const;
    await nb.apply({ owner: "me", NB_Global: { options: { b: "2" } }, Logical_Switch: [guest] });
    await nb.apply({ owner: "other", Address_Set: [{ name: "theirs" }] });
    const before = withoutMarks(await readRows(ovn.remote));
    await expect(nb.export("me")).rejects.toThrow("is not the only one named twin");
    const state = await nb.export("me", { filter: (_table, name) => name === "in" });
    expect(state).toEqual({
      owner: "me",
      NB_Global: { options: { b: "2" } },
      Logical_Switch: [{ name: "in", $adopt: true }, guest],
    });
    await nb.apply(state);
    expect(withoutMarks(await readRows(ovn.remote))).toEqual(before);
  });
});
