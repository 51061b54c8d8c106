/** Rows that two owners use, and rows that change their owner. */
import { expect, test } from "vitest";
import type { DesiredState } from "../../src/index.ts";
import { factsOf, namesOf, startNorthbound } from "../support/ovn.ts";

const owner = "me";
const rule = { direction: "to-lport", priority: 900, match: "ip4", action: "drop" } as const;
const web = (columns: object, name = owner): DesiredState => ({
  owner: name,
  Logical_Switch: [{ name: "web", ...columns }],
});

test.each([
  ["the ACL", web({})],
  ["its switch", { owner }],
])("an ACL stays in a group of another program, and only there, when %s is dropped", async (_what, next) => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  await nb.apply(web({ acls: [rule] }));
  const acls = (await nb.select("ACL")).map((row) => row._uuid);
  await nb.transact((tx) => void tx.insert("Port_Group", { name: "theirs", acls }));
  expect((await nb.apply(web({ acls: [rule] }))).changes).toEqual([]);
  expect(String(await nb.apply(next))).toContain(
    "Port_Group theirs still contains it; is removed from Logical_Switch web",
  );
  expect((await nb.apply(next)).isEmpty).toBe(true);
  expect((await factsOf(nb)).filter((fact) => fact.endsWith(":ip4"))).toEqual(["Port_Group:theirs/acls:ip4"]);
});

test("a load balancer is kept until another owner drops its reference", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  await nb.apply({ owner, Load_Balancer: [{ name: "www" }] });
  await nb.apply(web({ load_balancer: ["www"] }, "guest"));
  expect(String(await nb.apply({ owner }))).toBe("! Load_Balancer www is kept: Logical_Switch web refers to it");
  await nb.apply(web({}, "guest"));
  expect(String(await nb.apply({ owner }))).toBe("- Load_Balancer www");
});

test("a switch that is kept for the port of another owner keeps its ACLs, and loses its own ports", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  await nb.apply(web({ acls: [rule], ports: [{ name: "vm1" }] }));
  await nb.apply(web({ $existing: true, ports: [{ name: "theirs" }] }, "guest"));
  await nb.apply({ owner });
  expect([await namesOf(nb, "Logical_Switch_Port"), (await nb.select("ACL")).length]).toEqual([["theirs"], 1]);
});

test("a guest can neither add an address to a port, nor adopt rows by adopting the keys of their parent", async () => {
  await using ovn = await startNorthbound();
  await ovn.nb.apply(web({ ports: [{ name: "vm1" }] }));
  const guest = (columns: object) => ovn.nb.apply(web({ $existing: true, ...columns }, "guest"));
  await expect(guest({ $adopt: true, ports: [{ name: "vm1" }] })).rejects.toThrow("exists and belongs to me");
  await expect(guest({ ports: [{ name: "vm1", $existing: true, addresses: ["a"] }] })).rejects.toThrow(
    "only the owner",
  );
});

test("$adopt finds a row by its key columns, and gives it the $key", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  await nb.transact((tx) => {
    const dhcpv4_options = tx.insert("DHCP_Options", { cidr: "10.0.0.0/8" });
    const ports = [tx.insert("Logical_Switch_Port", { name: "vm1", dhcpv4_options })];
    tx.insert("Logical_Switch", { name: "web", ports, acls: [tx.insert("ACL", rule)] });
  });
  const before = await factsOf(nb);
  const desired = {
    ...web({ $adopt: true, acls: [{ ...rule, $key: "rule" }], ports: [{ name: "vm1", dhcpv4_options: "net" }] }),
    DHCP_Options: [{ $adopt: true, $key: "net", cidr: "10.0.0.0/8" }],
  };
  await nb.apply(desired);
  expect([await factsOf(nb), (await nb.plan(desired)).changes]).toEqual([before, []]);
});

test("a renamed load balancer keeps its references, and its former name means nothing", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  await nb.apply(web({}, "host"));
  const state = (name: string, ...load_balancer: string[]): DesiredState => ({
    ...web({ $existing: true, load_balancer }),
    Load_Balancer: [{ name, $renamedFrom: "old" }],
  });
  await nb.apply(state("old", "old"));
  await expect(nb.apply(state("new", "old"))).rejects.toThrow("Load_Balancer old would be deleted");
  await nb.apply(state("new", "new"));
  expect(await factsOf(nb)).toContain("Logical_Switch:web load_balancer new");
  await nb.apply(state("new"));
  expect(await factsOf(nb)).not.toContain("Logical_Switch:web load_balancer new");
});

test("a rule whose marks lack the uuid of its foreign parent only gets that mark", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  const external_ids = { "ovnha:owner": owner, "ovnha:parent": "Logical_Switch web" };
  await nb.transact(
    (tx) => void tx.insert("Logical_Switch", { name: "web", acls: [tx.insert("ACL", { ...rule, external_ids })] }),
  );
  expect(await nb.plan({ owner })).toMatchObject({ changes: [{ action: "delete" }] });
  const done = await nb.apply(web({ $existing: true, acls: [rule] }));
  expect(done).toMatchObject({ changes: [{ action: "update", columns: [] }], effects: [] });
});

test("a rule without $key is accepted beside one that has it, whether that is new or not", async () => {
  await using ovn = await startNorthbound();
  const plain = { type: "snat", logical_ip: "10.0.0.0/8", external_ip: "192.0.2.1" } as const;
  const keyed = { ...plain, $key: "second", external_ip: "192.0.2.2" };
  for (const nat of [[plain, keyed], [keyed], [plain, keyed]]) {
    await ovn.nb.apply({ owner, Logical_Router: [{ name: "r", nat }] });
    expect(await ovn.nb.select("NAT")).toHaveLength(nat.length);
  }
});

test("the references of another owner follow renamed load balancers, also in a group", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  const balancers = (suffix: string) => ["a", "b"].map((name) => ({ name: name + suffix, $renamedFrom: name }));
  const guest = (...load_balancer: string[]): DesiredState => ({
    ...web({ load_balancer }, "guest"),
    Load_Balancer_Group: [{ name: "group", $existing: true, load_balancer }],
  });
  const mine = (suffix: string, ...load_balancer: string[]): DesiredState => ({
    owner,
    Load_Balancer: balancers(suffix),
    Load_Balancer_Group: [{ name: "group", load_balancer }],
  });
  await nb.apply(mine("", "a"));
  await nb.apply(guest("a", "b"));
  const { effects } = await nb.apply(mine("2", "a2"));
  const changed = effects.filter(({ kind }) => kind === "change").map((effect) => `${effect.owner} ${effect.row}`);
  expect(changed).toEqual(["guest Load_Balancer_Group group", "guest Logical_Switch web"]);
  for (const state of [mine("2", "a2"), guest("a2", "b2")]) expect((await nb.plan(state)).changes).toEqual([]);
  expect((await nb.plan({ owner })).changes).toContainEqual(
    expect.objectContaining({ action: "keep", row: "Load_Balancer b2" }),
  );
  await nb.apply(guest());
  const references = (await factsOf(nb)).filter((fact) => fact.includes(" load_balancer "));
  expect(references).toEqual(["Load_Balancer_Group:group load_balancer a2"]);
});

test("a rule with the marks of 0.1 can be revoked after its switch is renamed, and all guests are named", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  await nb.apply(web({ ports: [{ name: "vm1" }] }));
  await nb.apply(web({ $existing: true, other_config: { a: "1" } }, "keys"));
  await nb.apply(web({ $existing: true, ports: [{ name: "vm1", $existing: true, options: { a: "1" } }] }, "nested"));
  const external_ids = { "ovnha:owner": "sec", "ovnha:parent": "Logical_Switch web" };
  await nb.transact((tx) => {
    const acl = tx.insert("ACL", { ...rule, external_ids });
    tx.where("Logical_Switch", { name: "web" }).mutate((row) => row.acls.insert([acl]));
  });
  const { effects } = await nb.apply(web({ name: "new", $renamedFrom: "web", ports: [{ name: "vm1" }] }));
  expect(effects.map((effect) => effect.owner).sort()).toEqual(["keys", "nested", "sec"]);
  await nb.apply({ owner: "sec" });
  expect(await nb.select("ACL")).toEqual([]);
});

test("a new rule in an adopted switch names the ports that its former owner keeps there", async () => {
  await using ovn = await startNorthbound();
  await ovn.nb.apply(web({ ports: [{ name: "vm1" }] }, "old"));
  const { effects } = await ovn.nb.plan(web({ $adopt: true, acls: [rule] }));
  expect(effects).toMatchObject([
    { kind: "adopt", owner: "old" },
    { kind: "indirect", owner: "old", row: "Logical_Switch web / ports vm1" },
  ]);
});
