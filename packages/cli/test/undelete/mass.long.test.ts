/** `undelete` for a transaction or a period, and what `doctor` shows about recent changes, on real servers with ovn-northd. */
import { readSite } from "@ovnha/cluster";
import { planUndelete, recentChanges, undelete } from "@ovnha/operations";
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { clear, column, NAMES, named, since, startBackup, transact } from "./mass.ts";
import { compact, flat, groupCommands, massDeletionOf, refused, rowsOf, startSite, undeleted, write } from "./site.ts";

describe.skipIf(realOvs() === "skip")("undelete of many rows", { timeout: 240_000 }, () => {
  test("selects a transaction, tables or a client", async () => {
    const site = await startSite(1);
    await write(site, ...NAMES.slice(0, 3).flatMap(groupCommands), "lr-add a", "lr-add b");
    const before = await rowsOf(site);
    const period = since();
    await write(site, "pg-del g0", "lr-del a");
    await write(site, "pg-del g1", "lr-del b");
    await transact(site, 'gc "ovnha recover" \u001b[2J', named("delete", "g2"));

    await refused(site, `${period} --client nobody`, "NOT_FOUND");
    await refused(site, `${period} --tables ACL`, "cannot exist without Port_Group");
    const text = await undeleted(site, `${period} --client gc`);
    expect(text).toMatch(/Port_Group: 1 row \(g2\) ACL: 2 rows .*first stop the client/);
    expect(text).toContain('by gc "ovnha recover" \\u001B[2J');
    const { out } = await site.ovnha("undelete", "Logical_Router", "a", "--dry-run", "--json");
    await undeleted(site, `--transaction ${JSON.parse(out).plan.found.deleted.index}`);
    expect([await column(site, "Port_Group"), await column(site, "Logical_Router")]).toEqual([["g0", "g2"], ["a"]]);
    await undeleted(site, `${period} --tables Port_Group`);
    expect(await column(site, "Logical_Router")).toEqual(["a"]);
    await undeleted(site, period);
    expect(await rowsOf(site)).toEqual(before);
    await refused(site, period, "all selected rows exist again");
    for (const words of [
      "Port_Group",
      `Port_Group g0 ${period}`,
      `${period} --transaction 3`,
      `${period} --tables Acl`,
    ])
      expect((await site.ovnha("undelete", ...words.split(" "), "--yes")).code, words).toBe(64);
  });

  test("restores the last state of each row, and the references that earlier steps removed", async () => {
    const site = await startSite(1);
    await write(
      site,
      ...NAMES.slice(0, 2).flatMap(groupCommands),
      "lb-add lb 10.0.0.1:80 10.0.0.2:80",
      "ls-lb-add first lb",
    );
    await write(site, "ls-add second", "lsp-add first moved", "lsp-add first passing");
    const [moved] = (await site.nbctl("get", "Logical_Switch_Port", "moved", "_uuid")).split("\n");
    const period = since();
    await write(site, "pg-del g0");
    await write(site, "lsp-add first new", "pg-set-ports g1 g1-port new passing", "acl-add g1 to-lport 3 ip drop");
    await write(site, `remove Logical_Switch first ports ${moved}`, `add Logical_Switch second ports ${moved}`);
    const before = new Map([...(await rowsOf(site))]);
    for (const command of ["ls-lb-del first lb", "lb-del lb", "lsp-del g1-port", "lsp-del moved", "pg-del g1"])
      await write(site, command);

    const own = await readSite(site.path);
    const plan = await planUndelete(own, { sinceMs: Date.parse(period.slice("--since ".length)) });
    // Another client may remove a member of a returning group while the operator reads the plan.
    await write(site, "lsp-del passing");
    await undelete(own, plan);
    const after = await rowsOf(site);
    const passing = /,?Logical_Switch_Port\{[^{}]*name="passing"[^{}]*\},?/;
    const withoutPassing = (row = ""): string => row.replace(passing, "").replaceAll(",", "");
    for (const [uuid, row] of before) expect(withoutPassing(after.get(uuid))).toBe(withoutPassing(row));
    expect(await column(site, "Port_Group")).toEqual(["g0", "g1"]);
  });

  test("never restores a row beside its replacement", async () => {
    const site = await startSite(1);
    await write(site, ...NAMES.slice(0, 3).flatMap(groupCommands), "lr-add r", "lr-route-add r 0.0.0.0/0 192.0.2.1");
    const period = since();
    for (const hop of [2, 3]) {
      await write(site, "pg-del g0", "lr-route-del r");
      await write(site, "pg-add g0", `acl-add g0 to-lport ${hop}0 ip drop`, `lr-route-add r 0.0.0.0/0 192.0.2.${hop}`);
    }
    await write(site, "lr-route-del r", "clear Port_Group g1 acls");
    await write(site, "pg-del g0", "pg-del g1", "pg-del g2");
    await write(site, "pg-add g1");

    expect(await refused(site, period, "NAME_TAKEN")).toContain("add --skip-conflicts");
    expect(await undeleted(site, `${period} --skip-conflicts`)).toContain("Rows that stay deleted");
    expect(await column(site, "Port_Group")).toEqual(["g0", "g1", "g2"]);
    expect(await column(site, "ACL", "priority")).toEqual(["1", "2", "30"]);
    expect(await column(site, "Logical_Router_Static_Route", "nexthop")).toEqual(["192.0.2.3"]);
  });

  test("keeps the revocations of other clients and of later transactions", async () => {
    const site = await startSite(1);
    await write(site, ...NAMES.slice(0, 4).flatMap(groupCommands), "acl-add first to-lport 9 ip allow");
    await clear(site, "g0");
    await write(site, "acl-del first");
    for (const name of ["g1", "g2", "g3"]) await clear(site, name);
    await write(site, "acl-add g1 to-lport 2 outport==@g1 allow");
    await write(site, "acl-del g1");

    const notice = await massDeletionOf(site);
    await site.follow(notice);
    expect(await column(site, "ACL", "priority")).toEqual(["1", "1", "1", "1", "2", "2", "2"]);
    await write(site, "acl-del g0 to-lport 2 outport==@g0");
    const period = /--since \S+ --until \S+ --client none/.exec(notice!.command)![0];
    await refused(site, `${period} --skip-conflicts`, "and then deleted again (and 1 similar case)");
    expect(await undeleted(site, period)).toContain("To leave such rows out, add --skip-conflicts");
    expect(await column(site, "ACL", "priority")).toHaveLength(8);
  });

  test("restores a table's rows with the children that went first, and only one version of each", async () => {
    const site = await startSite(1);
    const snat = (host: number) => `lr-nat-add r snat 192.0.2.1 10.0.0.${host}`;
    await write(site, ...NAMES.slice(0, 2).flatMap(groupCommands), "lr-add r", snat(1), snat(2));
    const period = since();
    await transact(site, "gc", { ...named("update", "g0"), row: { acls: ["set", []] } });
    await transact(site, "gc", named("delete", "g0"), named("delete", "g1"));
    await write(site, "pg-add g1", "acl-add g1 to-lport 7 ip drop", "lr-nat-del r");
    await transact(site, "gc", named("delete", "g1"));
    await write(site, snat(3));

    await undeleted(site, `${period} --client gc --tables Port_Group`);
    expect(await column(site, "ACL", "priority")).toEqual(["1", "2", "7"]);
    await undeleted(site, `${period} --tables NAT`);
    expect(await column(site, "NAT", "logical_ip")).toEqual(["10.0.0.1", "10.0.0.2", "10.0.0.3"]);
  });

  test("doctor says when a log was too long to search", async () => {
    const site = await startSite(1);
    const row = (text: string) => ({ external_ids: ["map", [["note", text.repeat(1 << 20)]]] });
    for (const text of "abcdefghi")
      await transact(site, undefined, { op: "insert", table: "Address_Set", row: { name: text, ...row(text) } });
    const doctor = async () => flat((await site.ovnha("doctor", "--samples", "1")).out);
    expect(await doctor()).toContain("Not checked: older deletions in the Northbound file of m1. If rows are missing");
    // The snapshot of a standalone file is no part of its log.
    await compact(site);
    expect(await doctor()).not.toContain("older deletions");
  });

  test("doctor reports deleted chassis until they have registered again", async () => {
    const site = await startSite(1);
    const hosts = [1, 2, 3];
    const register = () =>
      site.sbctl(...hosts.flatMap((host) => ["--", "chassis-add", `c${host}`, "geneve", `192.0.2.${host}`]));
    const notice = async () => (await site.judge("doctor")).notices.find(({ code }) => code === "chassis-deleted");
    await register();
    for (const host of hosts) await site.sbctl("chassis-del", `c${host}`);
    expect((await notice())?.text).toMatch(/^3 Southbound rows .*Chassis 3 of 3.*chassis-del c1/);
    await register();
    expect(await notice()).toBeUndefined();
  });

  test("works from the continuous backup after all members have compacted", async () => {
    const site = await startSite(3);
    const { recorded, stop } = startBackup(site);
    await write(site, ...NAMES.flatMap(groupCommands));
    await recorded();
    const before = await rowsOf(site);
    for (const name of NAMES) await site.nbctl("pg-del", name);
    const { path } = await recorded();
    await compact(site, ["m1", "m2"]);
    const { deletions } = await recentChanges(await readSite(site.path));
    expect(deletions).toMatchObject([{ transactions: 12, selection: { client: "ovn-nbctl", from: undefined } }]);

    await compact(site);
    await stop();
    const notice = await massDeletionOf(site);
    expect(notice).toMatchObject({
      text: expect.stringContaining("Port_Group 12 of 12"),
      command: expect.stringContaining(path),
    });
    await site.follow(notice);
    expect(await rowsOf(site)).toEqual(before);
    // Now no log shows that the rows are back.
    await compact(site);
    expect(await massDeletionOf(site)).toBeUndefined();
  });

  test("keeps the revocations that are only in a later file or in the logs", async () => {
    const site = await startSite(3);
    const { recorded, startFile, stop } = startBackup(site);
    const names = NAMES.slice(0, 6);
    await write(site, ...names.flatMap(groupCommands));
    await recorded();
    for (const name of names) await clear(site, name);
    await write(site, ...["g0", "g1"].map((name) => `acl-add ${name} to-lport 2 outport==@${name} allow`));
    await recorded();
    await startFile();
    await write(site, "acl-del g0");
    await recorded();
    await stop();
    await compact(site);
    await write(site, "acl-del g1");

    const notice = await massDeletionOf(site);
    const words = /--since \S+ --until \S+/.exec(notice!.command)![0];
    expect(notice?.command).toContain("--from");
    const withoutFrom = await undeleted(site, `${words} --skip-conflicts --dry-run`);
    await site.follow(notice);
    expect(await site.nbctl("acl-list", "g0", "--", "acl-list", "g1")).not.toContain("allow");
    expect(await column(site, "ACL", "priority")).toHaveLength(10);
    expect(withoutFrom).toContain("and then deleted again (and 1 similar case)");
  });

  test("restores what a client without comments has deleted before and after a compaction", async () => {
    const site = await startSite(3);
    const { recorded } = startBackup(site);
    await write(site, ...NAMES.flatMap(groupCommands), "acl-add first to-lport 9 ip allow");
    const [shared] = /[\w-]{36}/.exec(await site.nbctl("get", "Port_Group", "g7", "acls"))!;
    await write(site, `add Port_Group g6 acls ${shared}`);
    await recorded();
    for (const name of NAMES.slice(0, 6)) await transact(site, undefined, named("delete", name));
    await compact(site);
    await write(site, "acl-del first", `remove Port_Group g6 acls ${shared}`);
    await transact(site, undefined, { op: "delete", table: "Port_Group", where: [["name", "!=", "g6"]] });
    await recorded();

    const notice = await massDeletionOf(site);
    expect(notice).toMatchObject({
      text: expect.stringContaining("Port_Group 11 of 12"),
      command: expect.stringContaining("--client none"),
    });
    await site.follow(notice);
    expect(await column(site, "Port_Group")).toEqual(NAMES.toSorted());
    expect(await column(site, "ACL", "priority")).toEqual(NAMES.flatMap(() => ["1", "2"]).sort());
    expect(await site.nbctl("acl-list", "g6")).not.toContain("g7");
  });

  test("doctor shows changed settings only beside a fault", async () => {
    const site = await startSite(3);
    await write(site, "set NB_Global . options:use_logical_dp_groups=false options:e2e_timestamp=1");
    await site.sbctl("set-connection", `read-only`, `punix:${site.at("m1", "extra.sock")}`);
    const doctor = async () => flat((await site.ovnha("doctor", "--samples", "1")).out);
    expect(await doctor()).not.toContain("settings-changed");
    await site.stop("m3 sb");
    const text = await doctor();
    expect(text).toMatch(/settings-changed: OVN_Southbound .*Connection target=punix:.*read_only=true.*set-connection/);
    expect(text).toContain(": NB_Global options:use_logical_dp_groups. ");
    expect(text).not.toContain("mac_prefix");
  });
});
