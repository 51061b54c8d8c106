/** Which rules the reconciler checks. `../real/matches.test.ts` compares the check itself with OVN. */
import { expect, test } from "vitest";
import { startNorthbound } from "../support/ovn.ts";

const drop = (match: string) => ({ direction: "to-lport", priority: 1, match, action: "drop" }) as const;
const withRules = (...matches: string[]) => ({
  owner: "me",
  Logical_Switch: [{ name: "sw", acls: matches.map(drop) }],
});
const clients = (...addresses: string[]) => ({ Address_Set: [{ name: "clients", addresses }] });

test("a faulty rule or address that is stored does not block other changes", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  await nb.transact((tx) => {
    tx.insert("Logical_Switch", { name: "sw", acls: [tx.insert("ACL", drop("ip4.src = $clients"))] });
    tx.insert("Address_Set", { name: "clients", addresses: ["nonsense"] });
  });
  await nb.apply(await nb.export("me"));
  const rules = withRules("ip4.src = $clients", "tcp");
  await nb.apply({ ...rules, ...clients("nonsense", "::1") });
  await expect(nb.apply({ ...rules, ...clients("nonsense", "10.0.0.300") })).rejects.toMatchObject({
    path: "Address_Set[0].addresses",
  });
  await nb.apply(rules);
  expect(await nb.select("ACL")).toHaveLength(2);
  const acls = [{ ...drop("ip4.src = $clients"), action: "reject" }] as const;
  await expect(nb.apply({ owner: "me", Logical_Switch: [{ name: "sw", acls }] })).rejects.toThrow('write "=="');
});

test("a set can come from the same state or from another owner", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  const rules = withRules("ip4.src == $clients");
  await expect(nb.apply(rules)).rejects.toMatchObject({ path: "Logical_Switch[0].acls[0].match" });
  expect((await nb.plan({ ...rules, ...clients() })).changes).toHaveLength(3);
  await nb.apply({ owner: "other", ...clients() });
  await nb.apply(rules);
  const { effects } = await nb.apply({ owner: "other" });
  expect(effects).toContainEqual(expect.objectContaining({ table: "ACL", owner: "me" }));
});

test("a change of a set must not disable a rule that works", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  const rules = withRules("ip4.src == $clients");
  await nb.apply({ ...rules, ...clients("10.0.0.1") });
  const removal = "takes away the Address_Set clients";
  await expect(nb.apply(rules)).rejects.toThrow(removal);
  await expect(nb.change("me", (verbs) => verbs.addressSet("clients").remove())).rejects.toThrow(removal);
  const renamed = { Address_Set: [{ name: "users", $renamedFrom: "clients" }] };
  await expect(nb.apply({ ...rules, ...renamed })).rejects.toThrow(removal);
  await expect(nb.change("other", (verbs) => verbs.addressSet("clients").add("::1"))).rejects.toThrow(
    "a set of their own",
  );
  await nb.apply({ ...withRules("ip6.src == $clients"), ...clients("::1") });
  await nb.apply({ ...withRules("ip4.src == $users"), ...renamed });
  await nb.apply({ owner: "me" });
  expect(await nb.select("Address_Set", { where: { name: "users" } })).toEqual([]);
});
