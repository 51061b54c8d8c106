/** What OVN's schema accepts although no program means it, and what the reconciler does about it. */
import { channel } from "node:diagnostics_channel";
import { realOvs, waitFor } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { type DesiredState, openNorthbound, openSouthbound, StalePlanError } from "../../src/index.ts";
import { factsOf, namesOf, startNorthbound, startOvn } from "../support/ovn.ts";

const owner = "me";
const web = (...ports: string[]): DesiredState => ({
  owner,
  Logical_Switch: [{ name: "web", ports: ports.map((name) => ({ name })) }],
});
const rule = { direction: "to-lport", priority: 900, match: "ip4" } as const;

describe("garbage collection", () => {
  test("a port without a switch is refused, also if a port group names it", async () => {
    await using ovn = await startNorthbound();
    // @ts-expect-error Ports are children.
    const alone = ovn.nb.apply({ owner, Logical_Switch_Port: [{ name: "vm1" }] });
    await expect(alone).rejects.toThrow("Logical_Switch.ports");
    const grouped = ovn.nb.apply({ owner, Port_Group: [{ name: "pg", ports: ["vm1"] }] });
    await expect(grouped).rejects.toThrow("Port_Group[0].ports: Logical_Switch_Port vm1 does not exist");
  });

  test("a parent that is missing, or is deleted after the plan, is an error and not a lost port", async () => {
    await using ovn = await startNorthbound();
    const { nb } = ovn;
    const desired: DesiredState = {
      owner,
      Logical_Switch: [{ name: "web", $existing: true, ports: [{ name: "vm1" }] }],
    };
    await expect(nb.apply(desired)).rejects.toThrow("Logical_Switch web does not exist");
    await nb.transact((tx) => void tx.insert("Logical_Switch", { name: "web" }));
    const plan = await nb.plan(desired);
    await nb.transact((tx) => tx.where("Logical_Switch", true).delete());
    await expect(plan.apply()).rejects.toThrow("Logical_Switch web does not exist");
  });

  test("a port that a switch holds is deleted together with the reference", async () => {
    await using ovn = await startNorthbound();
    await ovn.nb.apply(web("vm1", "vm2"));
    expect(String(await ovn.nb.apply(web("vm1")))).toBe("- Logical_Switch web / ports vm2");
    expect(await namesOf(ovn.nb, "Logical_Switch_Port")).toEqual(["vm1"]);
  });

  test("the plan shows the ports of a deleted switch and the groups that shrink, and keeps the ports of others", async () => {
    await using ovn = await startNorthbound();
    const { nb } = ovn;
    await nb.apply({ owner, Logical_Switch: [...(web("vm1").Logical_Switch ?? []), { name: "old" }] });
    await nb.apply({
      owner: "guest",
      Logical_Switch: [{ name: "old", $existing: true, ports: [{ name: "theirs" }] }],
      Port_Group: [{ name: "pg", ports: ["vm1"] }],
    });
    expect(String(await nb.apply({ owner })).split("\n")).toEqual([
      "! Logical_Switch old is kept: 1 of its ports must stay for another owner",
      "- Logical_Switch web",
      "- Logical_Switch web / ports vm1 (is also removed from Port_Group pg)",
      "* the owner guest: changes Port_Group pg",
      "    through Logical_Switch web / ports vm1",
    ]);
    expect(await namesOf(nb, "Logical_Switch_Port")).toEqual(["theirs"]);
  });

  test("load balancers and DHCP options are deleted when they are no longer desired", async () => {
    await using ovn = await startNorthbound();
    await ovn.nb.apply({
      owner,
      Logical_Switch: [
        {
          name: "web",
          load_balancer: ["www"],
          dns_records: ["names"],
          ports: [{ name: "vm1", dhcpv4_options: "10.0.0.0/8" }],
        },
      ],
      Load_Balancer: [{ name: "www" }],
      DHCP_Options: [{ cidr: "10.0.0.0/8" }],
      DNS: [{ $key: "names", records: { vm1: "10.0.0.1" } }],
    });
    expect((await ovn.nb.apply({ owner })).changes).toHaveLength(5);
    expect(await factsOf(ovn.nb)).toEqual([]);
  });

  test("no weak reference to a deleted row stays in a row that the same transaction changes", async () => {
    await using ovn = await startNorthbound();
    const { nb } = ovn;
    await nb.apply({ ...web("vm1"), Load_Balancer: [{ name: "www" }] });
    const load_balancer = (await nb.select("Load_Balancer")).map((row) => row._uuid);
    await nb.transact((tx) => tx.where("Logical_Switch", true).update({ load_balancer }));
    expect((await nb.apply(web())).changes).toContainEqual(
      expect.objectContaining({
        action: "delete",
        row: "Load_Balancer www",
        notes: [expect.stringContaining("Logical_Switch web")],
      }),
    );
    expect((await nb.select("Logical_Switch"))[0]?.load_balancer.size).toBe(0);
  });

  test("a plan finds a taken name and a held row before anything is sent", async () => {
    await using ovn = await startNorthbound();
    const { nb } = ovn;
    await nb.apply({ owner, Address_Set: [{ name: "allowed" }] });
    const nat = [
      { type: "snat", logical_ip: "10.0.0.0/8", external_ip: "192.0.2.1", allowed_ext_ips: "allowed" } as const,
    ];
    await nb.apply({ owner: "guest", Logical_Router: [{ name: "gw", nat }] });
    await expect(nb.plan({ owner: "third", Address_Set: [{ name: "allowed" }] })).rejects.toThrow("belongs to me");
    expect(String(await nb.apply({ owner }))).toMatch(/^! Address_Set allowed is kept:\s+NAT .* refers to it$/);
  });
});

describe("names", () => {
  test("three controllers at once make one switch, and two switches of one name are told apart", async () => {
    await using ovn = await startNorthbound();
    await using second = await openNorthbound({ remote: ovn.remote });
    await using third = await openNorthbound({ remote: ovn.remote });
    const all = [ovn.nb, second, third];
    await Promise.all(all.map((nb) => nb.plan({ owner })));
    await Promise.all(all.map((nb) => nb.apply(web())));
    expect(await namesOf(ovn.nb, "Logical_Switch")).toEqual(["web"]);
    await ovn.nb.transact((tx) => void tx.insert("Logical_Switch", { name: "web" }));
    const guest = ovn.nb.change("guest", (verbs) => verbs.switch("web").port("vm1").ensure());
    await expect(guest).rejects.toThrow("is ambiguous: 2 rows");
    expect((await ovn.nb.plan(web())).changes).toEqual([]);
  });

  test("a switch port with the name of a router port is refused", async () => {
    await using ovn = await startNorthbound();
    const Logical_Router = [{ name: "gw", ports: [{ name: "p", mac: "02:00:00:00:00:01", networks: ["10.0.0.1/8"] }] }];
    const clash = { path: "Logical_Switch[0].ports[0].name", message: expect.stringContaining("Logical_Router_Port") };
    await expect(ovn.nb.apply({ ...web("p"), Logical_Router })).rejects.toMatchObject(clash);
    await ovn.nb.apply({ owner: "guest", Logical_Router });
    await expect(ovn.nb.apply(web("p"))).rejects.toMatchObject(clash);
  });

  test("a port that moves keeps its uuid, and leaves the old switch", async () => {
    await using ovn = await startNorthbound();
    const { nb } = ovn;
    await nb.apply(web("vm1"));
    const before = await nb.select("Logical_Switch_Port");
    const done = await nb.apply({ owner, Logical_Switch: [{ name: "web" }, { name: "db", ports: [{ name: "vm1" }] }] });
    expect(done.changes).toContainEqual(
      expect.objectContaining({
        action: "update",
        row: "Logical_Switch db / ports vm1",
        notes: [expect.stringContaining("Logical_Switch web")],
      }),
    );
    expect(await nb.select("Logical_Switch_Port", { columns: ["_uuid" as "name"] })).toEqual([
      { _uuid: before[0]?._uuid },
    ]);
    expect((await factsOf(nb)).filter((fact) => fact.endsWith(":vm1"))).toEqual(["Logical_Switch:db/ports:vm1"]);
  });

  test("a change of ports selects rows only by uuid, and does not grow with the other ports", async () => {
    await using ovn = await startNorthbound();
    const many = Array.from({ length: 200 }, (_, n) => `vm${n}`);
    await ovn.nb.apply(web(...many));
    const sent: string[] = [];
    const listen = (event: unknown): void => void sent.push(JSON.stringify(event));
    channel("ovnha:ovsdb:frame").subscribe(listen);
    await ovn.nb.apply(web("new", ...many.slice(1))).finally(() => channel("ovnha:ovsdb:frame").unsubscribe(listen));
    const request = (sent.find((text) => text.includes("mutate")) ?? "").replaceAll("\\", "");
    expect(new Set(request.match(/"where":\[(\["\w+"|\])/g))).toEqual(new Set(['"where":[["_uuid"']));
    expect(request.length).toBeLessThan(2_500);
  });
});

describe("rows without a key", () => {
  test("an ACL and a NAT rule are updated in place, and a second one needs a $key", async () => {
    await using ovn = await startNorthbound();
    const { nb } = ovn;
    const state = (action: "allow" | "drop", external_ip: string): DesiredState => ({
      owner,
      Logical_Switch: [{ name: "web", acls: [{ ...rule, action }] }],
      Logical_Router: [{ name: "gw", nat: [{ type: "snat", logical_ip: "10.0.0.0/8", external_ip }] }],
    });
    await nb.apply(state("drop", "192.0.2.1"));
    expect(String(await nb.apply(state("allow", "192.0.2.2"))).split("\n")).toEqual([
      "~ Logical_Router gw / nat type=snat logical_ip=10.0.0.0/8:",
      '    external_ip "192.0.2.1" -> "192.0.2.2"',
      "~ Logical_Switch web / acls direction=to-lport priority=900 match=ip4:",
      '    action "drop" -> "allow"',
    ]);
    const two = ($key?: string): DesiredState => ({
      owner,
      Logical_Switch: [
        {
          name: "web",
          acls: [
            { ...rule, action: "allow" },
            { ...rule, action: "allow", $key },
          ],
        },
      ],
    });
    await expect(nb.apply(two())).rejects.toMatchObject({
      path: "Logical_Switch[0].acls[1]",
      message: expect.stringContaining("Logical_Switch[0].acls[0]"),
    });
    await nb.apply(two("second"));
    expect(await nb.select("ACL")).toHaveLength(2);
    expect((await nb.plan(two("second"))).isEmpty).toBe(true);
  });

  test("a NAT rule whose gateway port is given as a uuid comes to rest", async () => {
    await using ovn = await startNorthbound();
    const ports = [{ name: "p", mac: "02:00:00:00:00:01", networks: ["10.0.0.1/8"] }];
    await ovn.nb.apply({ owner, Logical_Router: [{ name: "gw", ports }] });
    const gateway_port = (await ovn.nb.select("Logical_Router_Port"))[0]?._uuid;
    const nat = [{ type: "snat", logical_ip: "10.0.0.0/8", external_ip: "192.0.2.1", gateway_port } as const];
    const desired = { owner, Logical_Router: [{ name: "gw", ports, nat }] };
    await ovn.nb.apply(desired);
    expect((await ovn.nb.plan(desired)).changes).toEqual([]);
  });

  test("two instances that add the same ACL make one", async () => {
    await using ovn = await startNorthbound();
    await ovn.nb.apply(web());
    const desired: DesiredState = { owner, Logical_Switch: [{ name: "web", acls: [{ ...rule, action: "drop" }] }] };
    const plans = [await ovn.nb.plan(desired), await ovn.nb.plan(desired)];
    const [, second] = await Promise.allSettled(plans.map((plan) => plan.apply()));
    expect(second).toEqual({ status: "rejected", reason: expect.any(StalePlanError) });
    expect(await ovn.nb.select("ACL")).toHaveLength(1);
  });
});

describe.skipIf(realOvs() === "skip")("with ovn-northd", () => {
  const dynamic = (enabled: boolean): DesiredState => ({
    owner,
    Logical_Switch: [
      {
        name: "web",
        other_config: { subnet: "192.0.2.0/24" },
        ports: [{ name: "vm1", addresses: ["dynamic"], parent_name: "host", tag_request: 0, enabled }],
      },
    ],
  });
  const columns = ["up", "tag", "dynamic_addresses"] as const;
  const written = (ovn: Awaited<ReturnType<typeof startOvn>>) =>
    waitFor(
      async () =>
        (await ovn.nb.select("Logical_Switch_Port", { columns })).find((row) =>
          columns.every((name) => row[name] !== undefined),
        ),
      { what: "the columns of ovn-northd" },
    );

  test("a match that is nonsense is translated too, so waiting proves no validity", async () => {
    await using ovn = await startOvn();
    await ovn.nbctl("ls-add", "web", "--", "acl-add", "web", "to-lport", "1", "no such field", "drop");
    await ovn.nb.apply({ owner }, { wait: "sb" });
    await using sb = await openSouthbound({ remote: ovn.remote });
    const flows = await sb.select("Logical_Flow", { columns: ["match"] });
    expect(flows.some(({ match }) => match.includes("no such field"))).toBe(true);
  });

  test("up, tag and dynamic_addresses are neither compared nor reset", async () => {
    await using ovn = await startOvn();
    await ovn.nb.apply(dynamic(true), { wait: "sb" });
    const before = await written(ovn);
    expect((await ovn.nb.plan(dynamic(true))).changes).toEqual([]);
    expect(String(await ovn.nb.apply(dynamic(false)))).toBe("~ Logical_Switch web / ports vm1: enabled true -> false");
    expect(await ovn.nb.select("Logical_Switch_Port", { columns })).toEqual([before]);
  });

  test("NB_Global.options is owned key by key, so a dynamic port keeps its MAC address", async () => {
    await using ovn = await startOvn();
    const { nb } = ovn;
    const options = async () => Object.fromEntries((await nb.select("NB_Global"))[0]?.options ?? []);
    await nb.apply(dynamic(true), { wait: "sb" });
    const [port, before] = [await written(ovn), await options()];
    await nb.apply({ ...dynamic(true), NB_Global: { options: { mine: "1" } } }, { wait: "sb" });
    expect(await options()).toEqual({ ...before, mine: "1" });
    const taken = nb.apply({ ...dynamic(true), NB_Global: { options: { mac_prefix: "0a:00:01" } } });
    await expect(taken).rejects.toThrow("NB_Global.options: mac_prefix was set by another program");
    await nb.apply(dynamic(true), { wait: "sb" });
    expect([await written(ovn), await options()]).toEqual([port, before]);
  });

  test("waiting for hypervisors succeeds without any chassis, and untilUp does not", async () => {
    await using ovn = await startOvn();
    await ovn.nb.apply(web("vm1"), { wait: "hv" });
    expect(await ovn.nb.select("NB_Global", { columns: ["hv_cfg"] })).toMatchObject([{ hv_cfg: 1 }]);
    await expect(ovn.nb.untilUp("vm1", { timeoutMs: 300 })).rejects.toMatchObject({ code: "TIMEOUT" });
  });
});
