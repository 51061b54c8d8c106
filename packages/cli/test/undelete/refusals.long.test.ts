/** What `undelete` refuses, on a real server with ovn-northd. A refusal writes nothing. */
import { readFileSync, writeFileSync } from "node:fs";
import { realOvs, waitFor } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import type { OvnSite } from "../monitor/ovn-site.ts";
import { runWith } from "../support/terminal.ts";
import { compact, flat, follow, refused, startSite, undeleted, write } from "./site.ts";

describe.skipIf(realOvs() === "skip")("undelete", { timeout: 60_000 }, () => {
  test("says when and by what a row was deleted, and refuses a name that is taken or ambiguous", async () => {
    const site = await startSite(1);
    await write(site, "lr-add edge", "lrp-add edge uplink 02:00:00:00:00:01 10.0.0.1/24");
    const uuid = (await site.nbctl("get", "Logical_Router", "edge", "_uuid")).trim();
    expect(await refused(site, "Logical_Router edge", "EXISTS")).toContain("nothing to undelete");
    await write(site, "lr-del edge");
    await refused(site, "Logical_Router edge --at 2020-01-01T09:00", "no file has its state at 2020");
    await refused(site, `Logical_Router edge --from ${site.at("m1", "none.db")}`, "no readable backup");
    writeFileSync(site.at("m1", "packed.db.xz"), Buffer.from("fd377a585a0000", "hex"));
    const packed = await site.ovnha("undelete", "Logical_Router", "edge", "--from", site.at("m1", "packed.db.xz"));
    expect(packed.out).toMatch(/:\n +\S.*xz/);
    expect(packed.out).not.toContain("\\n");
    await write(site, "lr-add edge");
    expect(await refused(site, "Logical_Router edge", "NAME_TAKEN")).toMatch(
      /deleted at 20.* by ovn-nbctl.*lr-del edge/,
    );
    await write(site, "lr-del edge", "lsp-add first uplink");
    await refused(site, "Logical_Router edge", "AMBIGUOUS: 2 deleted");
    await refused(site, `Logical_Router ${uuid.slice(0, 8)}`, "Logical_Switch_Port uplink");
    await write(site, "lsp-del uplink");
    expect(await site.ovnha("undelete", "Logical_Router", uuid, "--dry-run")).toMatchObject({ code: 0 });
    expect(await undeleted(site, `Logical_Router ${uuid}`)).toContain("2 rows restored");
    expect((await site.nbctl("get", "Logical_Router", "edge", "_uuid")).trim()).toBe(uuid);
    await refused(
      site,
      "Logical_Router egde",
      "NOT_FOUND: no deleted Logical_Router egde was found in the Raft log on m1 (from 20",
    );
    const piped = await site.ovnha("undelete", "Logical_Router", "edge", "--from", "-");
    expect([piped.code, flat(piped.err)]).toEqual([64, expect.stringContaining("does not read standard input")]);
    const misspelled = await site.ovnha("undelete", "Logical_Ruter", "edge");
    expect([misspelled.code, misspelled.err]).toEqual([64, expect.stringContaining("you mean Logical_Router?")]);
  });

  test("warns about a VLAN tag without a request, which a backup of Neutron's rows counts too", async () => {
    const site = await startSite(1);
    await write(site, "ls-add sw", "lsp-add sw old", "lsp-add sw new", "lsp-add sw plain");
    await write(site, "set Logical_Switch_Port old tag=7", "set Logical_Switch_Port new tag=8 tag_request=8");
    await write(site, 'set Logical_Switch sw external_ids:"neutron:network_name"=sw');
    await site.ovnha("backup", "take", "--db", "nb", "--into", site.at("m1", "saved"));
    const { out } = await site.ovnha("restore", site.at("m1", "saved"));
    expect(flat(out)).toContain("VLAN tag of 1 restored port ");
    await write(site, "ls-del sw");
    expect(flat(await undeleted(site, "Logical_Switch sw"))).toContain("VLAN tag of 1 restored port ");
  });

  test("names a missing target or parent, and its command works", async () => {
    const site = await startSite(1);
    await write(
      site,
      "lb-add lb 10.0.0.1:80 10.0.1.1:80",
      "ls-add sw",
      "ls-lb-add sw lb",
      "lsp-add sw vm",
      "pg-add pg vm",
    );
    for (const command of ["lsp-del vm", "ls-del sw", "lb-del lb", "pg-del pg"]) await write(site, command);
    await refused(site, "Logical_Switch_Port vm --accept missing-target", "cannot exist without Logical_Switch sw");
    await follow(
      site,
      await refused(site, "Logical_Switch sw", "load_balancer of Logical_Switch sw referred to Load_Balancer lb"),
    );
    await undeleted(site, "Logical_Switch sw");
    expect(await undeleted(site, "Logical_Switch_Port vm")).toContain(
      "Port_Group pg referred to Logical_Switch_Port vm",
    );
    expect(await site.nbctl("ls-lb-list", "sw", "--", "lsp-get-ls", "vm")).toMatch(/10.0.0.1:80.*\(sw\)/s);
    for (const command of ["ls-del sw", "lb-del lb"]) await write(site, command);
    await undeleted(site, "Logical_Switch sw --accept missing-target");
    expect(await site.nbctl("ls-lb-list", "sw")).toBe("");
  });

  test("takes no address, child or reference from a later write", async () => {
    const site = await startSite(1);
    const port = (on: string, name: string, mac: number) => [
      `lsp-add ${on} ${name}`,
      `lsp-set-addresses ${name} =02:00:00:00:00:0${mac}_10.0.0.5`,
    ];
    await write(site, "ls-add sw", ...port("sw", "old", 1), "lsp-add sw mover");
    await write(site, "lsp-del old");
    await write(site, ...port("sw", "new", 2), ...port("first", "tenant", 3));
    const text = await refused(
      site,
      "Logical_Switch_Port old",
      "ADDRESS_TAKEN: Logical_Switch_Port new now uses the address 10.0.0.5",
    );
    expect(text).not.toContain("tenant");
    await undeleted(site, "Logical_Switch_Port old --accept address-taken");

    const mover = (await site.nbctl("get", "Logical_Switch_Port", "mover", "_uuid")).trim();
    await write(site, `add Logical_Switch first ports ${mover}`, "ls-del sw");
    expect(await undeleted(site, "Logical_Switch sw")).toContain("mover now belongs to another");
    expect(await site.nbctl("lsp-list", "sw")).not.toContain("mover");

    const options = async (cidr: string) => (await site.nbctl("create", "DHCP_Options", `cidr=${cidr}`)).trim();
    const [earlier, later] = [await options("10.0.0.0/24"), await options("10.0.1.0/24")];
    await write(site, `lsp-set-dhcpv4-options old ${earlier}`, `lsp-set-dhcpv4-options new ${earlier}`);
    await write(site, `dhcp-options-del ${earlier}`);
    await write(site, `lsp-set-dhcpv4-options new ${later}`);
    expect(await undeleted(site, `DHCP_Options ${earlier}`)).toContain(
      "new keeps its newer value in column dhcpv4_options",
    );
    const now = await site.nbctl("lsp-get-dhcpv4-options", "old", "--", "lsp-get-dhcpv4-options", "new");
    expect(now).toMatch(new RegExp(`${earlier}.*\\n${later}`));
  });

  test.each([["ls-add sw"], ["lb-del lb"], ["pg-del pg"]])(
    "writes nothing after %s during its question",
    async (command) => {
      const site = await startSite(1);
      await write(
        site,
        "lb-add lb 10.0.0.1:80 10.0.1.1:80",
        "ls-add sw",
        "ls-lb-add sw lb",
        "lsp-add sw vm",
        "pg-add pg vm",
      );
      await write(site, "ls-del sw");
      const answer = () => write(site, command).then(() => true);
      const { code, err } = await runWith({ answer }, "undelete", "Logical_Switch", "sw", "--site", site.path);
      expect([code, flat(err)]).toEqual([1, expect.stringContaining("nothing was written: another client changed")]);
      expect(await site.nbctl("list", "Logical_Switch_Port")).toBe("");
    },
  );

  test("names a damaged backup that it passes over, and searches the files that are given", async () => {
    const site = await startSite(1);
    const take = async () =>
      JSON.parse((await site.ovnha("backup", "take", "--db", "nb", "--json")).out).backups[0].path;
    await write(site, "lr-add edge");
    const [older, newer] = [await take(), await take()];
    writeFileSync(newer, readFileSync(newer, "utf8").replace('"edge"', '"edgy"'));
    await write(site, "lr-del edge");
    await compact(site);
    await refused(site, `Logical_Router edge --from ${newer}`, "was not searched: the file is corrupt");
    const text = await undeleted(site, "Logical_Router edge");
    for (const part of [`${newer} was not searched`, ` in ${older}.`]) expect(text).toContain(part);
  });

  test("sees an address in any table, but not on the switch of another tenant", async () => {
    const site = await startSite(1);
    const attach = (router: string, to: string, mac: number) => [
      `lrp-add ${router} ${router}-in 02:00:00:00:01:0${mac} 10.0.0.1/24`,
      `lsp-add ${to} ${router}-peer`,
      `lsp-set-options ${router}-peer router-port=${router}-in`,
    ];
    await write(site, "lr-add a", "lr-nat-add a dnat_and_snat 172.24.4.10 10.0.0.5", ...attach("a", "first", 1));
    await write(site, "lr-del a");
    await write(site, "ls-add tenant", "lr-add t", ...attach("t", "tenant", 2));
    expect(await site.ovnha("undelete", "Logical_Router", "a", "--dry-run")).toMatchObject({ code: 0 });
    await write(site, "lr-add b", "lrp-add b gateway 02:00:00:00:00:02 172.24.4.10/24", ...attach("b", "first", 3));
    await write(site, "lb-add floating 172.24.4.10:80 10.0.0.9:80");
    const text = await refused(
      site,
      "Logical_Router a",
      "Logical_Router_Port gateway now uses the address 172.24.4.10",
    );
    for (const part of [
      "b-in now uses the address 10.0.0.1",
      "Load_Balancer floating now uses the address 172.24.4.10",
    ])
      expect(text).toContain(part);
  });

  test("names the other steps of a deletion, and its --at brings them back", async () => {
    const site = await startSite(1);
    await write(
      site,
      "lsp-add first vm",
      "pg-add drop vm",
      "lr-add r",
      "lr-nat-add r snat 1.1.1.1 10.0.0.0/24",
      "ls-add peer",
    );
    for (const command of ["clear Port_Group drop ports", "lsp-del vm", "lr-nat-del r"]) await write(site, command);
    await write(site, "lr-del r", "ls-del peer");
    for (const [row, expected] of [
      ["Logical_Switch_Port vm", /link to Port_Group drop/],
      ["Logical_Router r", /also deleted Logical_Switch peer.* link to NAT/],
    ] as const) {
      const text = flat((await site.ovnha("undelete", ...row.split(" "), "--dry-run")).out);
      expect(text).toMatch(expected);
      expect(await undeleted(site, `${row} ${/--at \S+/.exec(text)![0]}`)).not.toContain("link to");
    }
    expect(await site.nbctl("lr-nat-list", "r")).toContain("1.1.1.1");
    expect(await site.nbctl("get", "Port_Group", "drop", "ports")).not.toContain("[]");
  });

  test("gives a shared rule back to both groups, and counts many missing ports in one line", async () => {
    const site = await startSite(1);
    await write(site, "pg-add a", "pg-add b", "acl-add a to-lport 1001 ip drop");
    const acl = (await site.nbctl("--bare", "--columns=_uuid", "list", "ACL")).trim();
    for (const command of [`add Port_Group b acls ${acl}`, "pg-del a", "pg-del b"]) await write(site, command);
    for (const name of ["a", "b"]) await undeleted(site, `Port_Group ${name}`);
    expect(await site.nbctl("acl-list", "b")).toContain("drop");
    await write(site, ...["x", "y", "z"].map((port) => `lsp-add first ${port}`), "pg-set-ports b x y z");
    for (const command of ["pg-del b", "ls-del first"]) await write(site, command);
    await refused(site, "Port_Group b", "no longer exists (and 2 similar cases)");
  });

  test("takes no row from Southbound, and writes to none of two standalone servers", async () => {
    const [site, other] = [await startSite(1), await startSite(1)];
    await write(site, "create Address_Set name=web");
    const [south] = JSON.parse((await site.ovnha("backup", "take", "--db", "sb", "--json")).out).backups;
    await write(site, "destroy Address_Set web");
    await refused(site, `Address_Set web --from ${south.path}`, "NOT_FOUND");
    const member = (one: OvnSite, name: string) => ({ ...JSON.parse(readFileSync(one.path, "utf8")).members[0], name });
    writeFileSync(site.path, JSON.stringify({ members: [member(other, "m2"), member(site, "m1")] }));
    expect(await site.ovnha("undelete", "Address_Set", "web", "--yes")).toMatchObject({ code: 3 });
  });

  test("does not take the log of a member that is down for the last state, and nor does restore --at", async () => {
    const site = await startSite(3);
    await write(site, "lr-add edge", "lr-add twice");
    await write(site, "lr-del twice");
    await waitFor(() => readFileSync(site.at("m3", "nb.db"), "utf8").includes("lr-del twice"), { what: "m3" });
    await site.stop("m3 nb");
    await undeleted(site, "Logical_Router twice");
    await write(site, "lrp-add edge new 02:00:00:00:00:01 10.0.0.1/24");
    expect(await site.ovnha("backup", "take", "--db", "nb")).toMatchObject({ code: 0 });
    const at = new Date().toISOString();
    await write(site, "lr-del edge", "lr-del twice");
    await compact(site, ["m2", "m1"]);
    expect(await undeleted(site, "Logical_Router edge")).toContain("Logical_Router_Port: new");
    expect(await undeleted(site, "Logical_Router twice")).toContain("log on m3 lacks the newest writes");
    const { code, err } = await site.ovnha("restore", "--at", at, "--dry-run");
    expect([code, flat(err)]).toEqual([
      3,
      expect.stringMatching(/m3 begins .* lacks the writes after .* last backup before/),
    ]);
  });
});
