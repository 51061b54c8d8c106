/** What one owner does must not reach another party. ovn-nbctl makes the rows of that party, and ovn-trace judges. */
import { realOvs, waitFor } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { type DesiredState, openSouthbound, StalePlanError } from "../../src/index.ts";
import { addVms, startOvn, vm } from "../support/ovn.ts";

const drop = { direction: "to-lport", priority: 2000, match: "tcp.dst == 22", action: "drop" } as const;
const SYNC = { wait: "sb" } as const;
const words = (line: string): string[] => line.split(" ");

describe.skipIf(realOvs() === "skip")("with ovn-northd", () => {
  test("adopting a switch copies an ACL that another switch has too", async () => {
    await using ovn = await startOvn();
    await ovn.nbctl(
      ...words("ls-add mine -- ls-add other -- --id=@a create ACL direction=to-lport priority=2000 action=drop"),
      'match="tcp.dst == 22"',
      ...words("-- add Logical_Switch mine acls @a -- add Logical_Switch other acls @a"),
      ...addVms("other", 1, 2),
      ...addVms("mine", 3, 4),
    );
    const state = (action: "allow" | "drop"): DesiredState => ({
      owner: "me",
      Logical_Switch: [{ name: "mine", $adopt: true, acls: [{ ...drop, action }] }],
    });
    const verdicts = () => Promise.all([ovn.delivers("other", 1, 2), ovn.delivers("mine", 3, 4)]);
    await ovn.nb.apply(state("drop"), SYNC);
    expect(await verdicts()).toEqual([false, false]);
    await ovn.nb.apply(state("allow"), SYNC);
    expect(await verdicts()).toEqual([false, true]);
  });

  test("two owners adopt their DHCP options with one $key, and a row of an owner is taken only by its name", async () => {
    await using ovn = await startOvn();
    await ovn.nbctl(...words("dhcp-options-create 10.1.0.0/24 -- dhcp-options-create 10.2.0.0/24"));
    const adopt = (owner: string, cidr: string, $adoptFrom?: string) =>
      ovn.nb.apply({ owner, DHCP_Options: [{ $key: "dhcp", $adopt: true, $adoptFrom, cidr }] });
    const owners = async () =>
      (await ovn.nb.select("DHCP_Options")).map((row) => `${row.cidr} ${row.external_ids.get("ovnha:owner")}`).sort();
    await adopt("red", "10.1.0.0/24");
    await adopt("blue", "10.2.0.0/24");
    expect(await owners()).toEqual(["10.1.0.0/24 red", "10.2.0.0/24 blue"]);
    await adopt("green", "10.1.0.0/24", "red");
    expect(await owners()).toEqual(["10.1.0.0/24 green", "10.2.0.0/24 blue"]);
    await ovn.nb.apply({ owner: "red", Logical_Switch: [{ name: "web" }] });
    const wrong = ovn.nb.apply({ owner: "green", Logical_Switch: [{ name: "web", $adoptFrom: "blue" }] });
    await expect(wrong).rejects.toThrow("exists and belongs to red");
  });

  test("a reference does not fall to the $key of another owner", async () => {
    await using ovn = await startOvn();
    const apply = (owner: string, hasZone: boolean, name = "zone") =>
      ovn.nb.apply({
        owner,
        DNS: hasZone ? [{ $key: "zone", records: { [owner]: "192.0.2.1" } }] : [],
        Logical_Switch: [{ name: owner, dns_records: [name] }],
      });
    await apply("red", true);
    const [red] = await ovn.nb.select("DNS");
    await expect(apply("blue", false)).rejects.toThrow("DNS zone is not a $key of this owner");
    await apply("blue", true);
    await expect(apply("blue", false)).rejects.toThrow("DNS zone would be deleted");
    await apply("green", false, red?._uuid);
    // Version 0.1 made such references, so one that exists stays valid.
    await apply("green", false);
    expect(await ovn.nbctl(...words("get Logical_Switch green dns_records"))).toContain(red?._uuid);
  });

  test("an own ACL is revoked after the operator has renamed its switch", async () => {
    await using ovn = await startOvn();
    await ovn.nbctl("ls-add", "old", ...addVms("old", 1, 2));
    await ovn.nb.apply({ owner: "me", Logical_Switch: [{ name: "old", $existing: true, acls: [drop] }] });
    await ovn.nbctl(...words("set Logical_Switch old name=new"));
    await ovn.nb.apply({ owner: "me" }, SYNC);
    expect(await ovn.delivers("new", 1, 2)).toBe(true);
  });

  test("a switch is renamed with all that others have in it, and is not replaced behind their rules", async () => {
    await using ovn = await startOvn();
    const { nb } = ovn;
    const state = (columns: { name: string; $renamedFrom?: string }): DesiredState => ({
      owner: "me",
      Logical_Switch: [{ ...columns, ports: [vm(1), vm(2)] }],
    });
    await nb.apply(state({ name: "old" }));
    await nb.apply({ owner: "security", Logical_Switch: [{ name: "old", $existing: true, acls: [drop] }] });
    await ovn.nbctl(...words("set Logical_Switch old other_config:operator=1"));
    await expect(nb.apply(state({ name: "new" }))).rejects.toThrow('security has in old; add $renamedFrom: "old"');
    const move = await nb.plan({ owner: "me", Logical_Switch: [{ name: "old" }, { name: "new", ports: [vm(1)] }] });
    expect(move.effects).toMatchObject([{ kind: "indirect", owner: "security", table: "ACL" }]);
    await nb.apply(state({ name: "new", $renamedFrom: "old" }), SYNC);
    expect((await nb.plan(state({ name: "new", $renamedFrom: "old" }))).changes).toEqual([]);
    expect([
      await ovn.delivers("new", 1, 2),
      await ovn.nbctl(...words("get Logical_Switch new other_config:operator")),
    ]).toEqual([false, '"1"\n']);
    await nb.apply({ owner: "security" }, SYNC);
    expect(await ovn.delivers("new", 1, 2)).toBe(true);
  });

  test("a plan names the rule that loses its address set and the port that loses its group", async () => {
    await using ovn = await startOvn();
    const { nb } = ovn;
    await ovn.nbctl("ls-add", "sw", ...addVms("sw", 1, 2));
    await nb.apply({ owner: "me", Address_Set: [{ name: "bad" }], Port_Group: [{ name: "pg", acls: [drop] }] });
    const early = await nb.plan({ owner: "me" });
    const acls = [{ ...drop, match: "ip4.src == $bad" }];
    await nb.apply({ owner: "security", Logical_Switch: [{ name: "sw", $existing: true, acls }] });
    await ovn.nbctl(...words("pg-set-ports pg vm2"));
    const error = (await early.apply().catch((thrown: unknown) => thrown)) as StalePlanError;
    expect(error).toBeInstanceOf(StalePlanError);
    expect(String(error.plan).split("\n").slice(3)).toEqual([
      "* another program: can affect Logical_Switch sw",
      "    through Address_Set bad",
      '* the owner security: can affect Logical_Switch sw / acls direction=to-lport priority=2000 match="ip4.src == $bad"',
      "    through Address_Set bad",
      "* another program: can affect Logical_Switch sw / ports vm2",
      "    through Port_Group pg",
      "* another program: removes entries from Port_Group pg",
    ]);
  });

  test.each(["red", "host"])("a plan names a guest in a switch of %s whose packets it takes", async (host) => {
    await using ovn = await startOvn();
    const { nb } = ovn;
    const state = (members: string[], ...ports: object[]) =>
      ({
        owner: "red",
        Logical_Switch: [{ name: "sw", $existing: host !== "red", ports: [vm(1), ...ports] }],
        Port_Group: [{ name: "pg", $existing: true, ports: members }],
      }) as DesiredState;
    const namesGuest = async (next: DesiredState): Promise<boolean> =>
      (await nb.apply(next, SYNC)).effects.some(({ owner }) => owner === "guest");
    await nb.apply({ owner: host, Logical_Switch: [{ name: "sw" }] });
    await nb.apply({ owner: "guest", Logical_Switch: [{ name: "sw", $existing: true, ports: [vm(5), vm(6)] }] });
    await nb.apply({ owner: "blue", Port_Group: [{ name: "pg", acls: [drop] }] });
    expect([await namesGuest(state([])), await ovn.delivers("sw", 5, 6)]).toEqual([false, true]);
    expect([await namesGuest(state(["vm1"])), await ovn.delivers("sw", 5, 6)]).toEqual([true, false]);
    expect([await namesGuest(state([])), await ovn.delivers("sw", 5, 6)]).toEqual([true, true]);
    expect(await namesGuest(state([], { name: "twin", addresses: ["2:0:0:0:0:6"] }))).toBe(true);
    expect(await namesGuest(state([]))).toBe(true);
  });

  test("a plan lists strangers, and $exclusive removes those without an owner", async () => {
    await using ovn = await startOvn();
    const { nb } = ovn;
    const state = ($exclusive: boolean): DesiredState => ({
      owner: "me",
      Address_Set: [{ name: "admins", addresses: ["192.0.2.1"], $exclusive }],
      Logical_Switch: [{ name: "sw", ports: [vm(1), vm(2)], acls: [drop], $exclusive }],
    });
    await nb.apply(state(false));
    await nb.apply({ owner: "guest", Logical_Switch: [{ name: "sw", $existing: true, ports: [vm(3)] }] });
    await ovn.nbctl(
      ...words(
        "add Address_Set admins addresses 0.0.0.0/0 -- acl-add sw to-lport 3000 ip4 allow -- set Logical_Switch_Port vm1 options:a=1",
      ),
    );
    await nb.apply(state(false), SYNC);
    expect(String(await nb.plan(state(false))).split("\n")).toEqual([
      "no changes",
      "? another program has added to Address_Set admins: addresses 0.0.0.0/0",
      "? another program has added to Logical_Switch sw: acls direction=to-lport priority=3000 match=ip4",
      "? the owner guest has added to Logical_Switch sw: ports vm3",
      "? another program has added to Logical_Switch sw / ports vm1: options a",
    ]);
    expect(await ovn.delivers("sw", 1, 2)).toBe(true);
    await nb.apply(state(true), SYNC);
    expect(await nb.plan(state(true))).toMatchObject({ isEmpty: true, strangers: [{ owner: "guest" }] });
    expect(await ovn.nbctl(...words("get Address_Set admins addresses -- lsp-get-options vm1"))).toBe(
      '["192.0.2.1"]\n',
    );
    expect(await ovn.delivers("sw", 1, 2)).toBe(false);
  });

  test("a VLAN is taken off", async () => {
    await using ovn = await startOvn();
    await using sb = await openSouthbound({ remote: ovn.remote });
    for (const tag_request of [100, undefined, 200, 0]) {
      const ports = [{ name: "uplink", type: "localnet", options: { network_name: "phys" }, tag_request }];
      await ovn.nb.apply({ owner: "me", Logical_Switch: [{ name: "sw", ports }] }, SYNC);
      // ovn-northd tags a new port in its second pass, which writes `sb_cfg` and Northbound's tag before Southbound's.
      await waitFor(async () => (await sb.select("Port_Binding"))[0]?.tag === (tag_request || undefined), {
        what: "the tag in Southbound",
      });
      await ovn.nbctl("--wait=sb", "sync");
      expect((await ovn.nb.select("Logical_Switch_Port"))[0]?.tag).toBe(tag_request || undefined);
    }
  });

  test("a route and a NAT rule are adopted in any spelling", async () => {
    await using ovn = await startOvn();
    await ovn.nbctl(
      ...words("lr-add r -- lr-route-add r 10.0.0.9/32 192.0.2.253 -- lr-nat-add r snat 192.0.2.1 10.0.0.1/8"),
    );
    const apply = (nexthop: string) => {
      const static_routes = [{ ip_prefix: "10.0.0.9/32", nexthop, policy: "dst-ip" } as const];
      const nat = [{ type: "snat", logical_ip: "10.0.0.1/8", external_ip: "192.0.2.1" } as const];
      return ovn.nb.apply({ owner: "me", Logical_Router: [{ name: "r", $adopt: true, static_routes, nat }] });
    };
    expect((await apply("192.0.2.253")).changes).toMatchObject(Array(3).fill({ action: "update", columns: [] }));
    expect((await apply("192.0.2.253")).changes).toEqual([]);
    await apply("192.0.2.252");
    expect(await ovn.nb.select("Logical_Router_Static_Route")).toMatchObject([{ nexthop: "192.0.2.252" }]);
  });

  test("an address set cannot have a name that ovn-northd gives to one of its own", async () => {
    await using ovn = await startOvn();
    const { nb } = ovn;
    await nb.apply({ owner: "red", Port_Group: [{ name: "web" }], Address_Set: [{ name: "db_ip6" }] }, SYNC);
    await using sb = await openSouthbound({ remote: ovn.remote });
    const made = (await sb.select("Address_Set")).map(({ name }) => name).filter((name) => name !== "db_ip6");
    expect(made).toEqual(expect.arrayContaining(["web_ip4", "web_ip6", "svc_monitor_mac"]));
    for (const name of made)
      await expect(nb.apply({ owner: "blue", Address_Set: [{ name }] })).rejects.toThrow("Address_Set[0].name");
    await expect(nb.apply({ owner: "blue", Port_Group: [{ name: "db" }] })).rejects.toThrow("Port_Group[0].name");
    await nb.apply({ owner: "red", Address_Set: [{ name: "web_ip4" }], Port_Group: [{ name: "db" }] }, SYNC);
  });
});
