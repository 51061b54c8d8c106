/** The verbs of `change`. */
import { expect, test } from "vitest";
import type { OvnVerbs } from "../../src/index.ts";
import { factsOf, namesOf, startNorthbound } from "../support/ovn.ts";

const rule = { direction: "to-lport", priority: 900, match: "ip4" } as const;
const snat = { type: "snat", logical_ip: "192.0.2.0/24" } as const;
const link = { mac: "02:00:00:00:00:01", networks: ["192.0.2.1/24"] };

function build(ovn: OvnVerbs): void {
  ovn.loadBalancer("www").ensure({ vips: { "203.0.113.80:80": "192.0.2.10:80" } });
  ovn
    .switch("web")
    .ensure({ other_config: { subnet: "192.0.2.0/24" } })
    .attach("www");
  ovn
    .switch("web")
    .port("vm1")
    .ensure({ addresses: ["dynamic"], enabled: true });
  ovn.switch("web").acl(rule).ensure({ action: "drop" });
  ovn.router("gw").ensure().connect("web", link).nat(snat).ensure({ external_ip: "203.0.113.1" });
}

test("the verbs make the rows of the same desired state, once", async () => {
  await using ovn = await startNorthbound();
  await ovn.nb.change("me", build);
  expect((await ovn.nb.change("me", build)).changes).toEqual([]);
  const plan = await ovn.nb.plan({
    owner: "me",
    Load_Balancer: [{ name: "www", vips: { "203.0.113.80:80": "192.0.2.10:80" } }],
    Logical_Switch: [
      {
        name: "web",
        other_config: { subnet: "192.0.2.0/24" },
        load_balancer: ["www"],
        acls: [{ ...rule, action: "drop" }],
        ports: [
          { name: "vm1", addresses: ["dynamic"], enabled: true },
          { name: "web-gw", type: "router", addresses: ["router"], options: { "router-port": "gw-web" } },
        ],
      },
    ],
    Logical_Router: [
      { name: "gw", ports: [{ name: "gw-web", ...link }], nat: [{ ...snat, external_ip: "203.0.113.1" }] },
    ],
  });
  expect(String(plan)).toBe("no changes");
});

test("a verb changes only what it names", async () => {
  await using ovn = await startNorthbound();
  const lines = async (write: (verbs: OvnVerbs) => unknown) => String(await ovn.nb.change("me", write)).split("\n");
  await lines(build);
  expect(await lines((verbs) => verbs.switch("web").ensure().port("vm1").ensure({ enabled: undefined }))).toEqual([
    "~ Logical_Switch web / ports vm1: enabled - true",
  ]);
  await lines((verbs) => [verbs.loadBalancer("api").ensure(), verbs.switch("web").attach("api")]);
  expect(await lines((verbs) => verbs.switch("web").detach("www"))).toEqual([
    '~ Logical_Switch web: load_balancer - ["www"]',
  ]);
  expect(await factsOf(ovn.nb)).toContain("Logical_Switch:web load_balancer api");
  await lines((verbs) => verbs.router("gw").disconnect("web").nat(snat).remove());
  expect([await namesOf(ovn.nb, "Logical_Switch_Port"), await ovn.nb.select("NAT")]).toEqual([["vm1"], []]);
  expect(await lines((verbs) => verbs.switch("web").remove())).toHaveLength(3);
});

test("one change detaches and removes a load balancer", async () => {
  await using ovn = await startNorthbound();
  await ovn.nb.change("me", build);
  await ovn.nb.change("me", (verbs) => [verbs.switch("web").detach("www"), verbs.loadBalancer("www").remove()]);
  expect((await factsOf(ovn.nb)).filter((fact) => fact.includes("www"))).toEqual([]);
});

test("connect does not take the port of another router or switch whose names give the same name", async () => {
  await using ovn = await startNorthbound();
  const connect = (router: string, name: string) =>
    ovn.nb.change("me", (verbs) => [verbs.switch(name).ensure(), verbs.router(router).ensure().connect(name, link)]);
  await connect("gw", "a-web");
  await expect(connect("gw-a", "web")).rejects.toThrow("gw already has a port");
  await expect(connect("web-gw", "a")).rejects.toThrow("a-web already has a port");
});

test("a missing name, and a row that another owner has or needs, are errors", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  await nb.change("me", build);
  await nb.change("guest", (verbs) => verbs.switch("web").port("theirs").ensure());
  const before = await factsOf(nb);
  const cases: [(verbs: OvnVerbs) => unknown, string][] = [
    [(verbs) => verbs.switch("wbe").port("vm2").ensure(), 'Logical_Switch["wbe"]: Logical_Switch wbe does not exist'],
    [(verbs) => verbs.switch("web").port("vm2").remove(), "vm2 does not exist in web"],
    [(verbs) => verbs.switch("web").port("theirs").remove(), "belongs to guest"],
    [(verbs) => verbs.switch("web").port("theirs").ensure(), "belongs to guest"],
    [(verbs) => verbs.switch("web").remove(), "cannot be removed: 1 of its ports"],
    [(verbs) => verbs.switch("web").attach("none"), "Load_Balancer none does not exist"],
    [(verbs) => verbs.router("gw").connect("none", link), "Logical_Switch none does not exist"],
    [(verbs) => verbs.switch("web").detach("none"), "Load_Balancer none does not exist"],
    [(verbs) => verbs.switch("web").ensure(Object.create({ other_config: {} })), "must be a plain object"],
    [async (verbs) => verbs.switch("new").ensure(), "must not be async"],
  ];
  for (const [write, message] of cases) await expect(nb.change("me", write)).rejects.toThrow(message);
  await nb.change("me", (verbs) => verbs.switch("web").port("vm2").remove({ ifExists: true }));
  expect(await factsOf(nb)).toEqual(before);
});

test.each(["switch", "router"] as const)("removing a %s removes both ports of connect", async (kind) => {
  await using ovn = await startNorthbound();
  await ovn.nb.change("me", build);
  await ovn.nb.change("me", (verbs) => verbs[kind](kind === "switch" ? "web" : "gw").remove());
  const ports = [...(await namesOf(ovn.nb, "Logical_Switch_Port")), ...(await namesOf(ovn.nb, "Logical_Router_Port"))];
  expect(ports).toEqual(kind === "switch" ? [] : ["vm1"]);
});

test("verbs start from port groups, address sets and other tables too", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  await nb.change("me", (verbs) => {
    verbs.switch("web").ensure({ ports: [{ name: "a" }, { name: "b" }] });
    verbs.portGroup("pg").ensure().add("a", "b").acl(rule).ensure({ action: "drop" });
    verbs.addressSet("set").ensure().add("10.0.0.1", "10.0.0.2");
    verbs.row("DNS", { $key: "zone" }).ensure({ records: { a: "10.0.0.1" } });
  });
  await nb.change("guest", (verbs) => verbs.addressSet("set").add("10.0.0.3"));
  await nb.change("me", (verbs) => [verbs.portGroup("pg").delete("a"), verbs.addressSet("set").delete("10.0.0.1")]);
  await expect(nb.change("me", (verbs) => verbs.addressSet("set").delete("10.0.0.3"))).rejects.toThrow("another");
  expect((await factsOf(nb)).filter((fact) => / (ports|addresses|records|action) /.test(fact))).toEqual([
    "Address_Set:set addresses 10.0.0.2",
    "Address_Set:set addresses 10.0.0.3",
    "DNS: records a=10.0.0.1",
    "Port_Group:pg ports b",
    "Port_Group:pg/acls:ip4 action drop",
  ]);
});
