/** What one owner does must not reach another party. ovn-nbctl makes the rows of that party, and ovn-trace judges. */
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import type { DesiredState } from "../../src/index.ts";
import { addVms, startOvn } from "../support/ovn.ts";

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
    const adopt = (owner: string, cidr: string, $adopt: true | string = true) =>
      ovn.nb.apply({ owner, DHCP_Options: [{ $key: "dhcp", $adopt, cidr }] });
    const owners = async () =>
      (await ovn.nb.select("DHCP_Options")).map((row) => `${row.cidr} ${row.external_ids.get("ovnha:owner")}`).sort();
    await adopt("red", "10.1.0.0/24");
    await adopt("blue", "10.2.0.0/24");
    expect(await owners()).toEqual(["10.1.0.0/24 red", "10.2.0.0/24 blue"]);
    await adopt("green", "10.1.0.0/24", "red");
    expect(await owners()).toEqual(["10.1.0.0/24 green", "10.2.0.0/24 blue"]);
    await ovn.nb.apply({ owner: "red", Logical_Switch: [{ name: "web" }] });
    const wrong = ovn.nb.apply({ owner: "green", Logical_Switch: [{ name: "web", $adopt: "blue" }] });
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
});
