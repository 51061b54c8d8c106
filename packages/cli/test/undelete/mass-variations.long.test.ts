/** Mass deletions that a compaction, a controller or a second operator has complicated, on real servers with ovn-northd. */
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { readSite } from "@ovnha/cluster";
import { planUndelete, undelete } from "@ovnha/operations";
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import type { OvnSite } from "../monitor/ovn-site.ts";
import { clear, column, NAMES, named, since, startBackup, transact } from "./mass.ts";
import { compact, flat, groupCommands, massDeletionOf, refused, rowsOf, startSite, undeleted, write } from "./site.ts";

const portsOf = async (site: OvnSite, table: string, name: string): Promise<string[]> => {
  const uuids = (await site.nbctl("--bare", "--columns=ports", "list", table, name)).split(/\s+/).filter(Boolean);
  if (uuids.length === 0) return [];
  const names = await site.nbctl("--bare", "--columns=name", "list", "Logical_Switch_Port", ...uuids);
  return names.split(/\s+/).filter(Boolean).sort();
};

describe.skipIf(realOvs() === "skip")("undelete of many rows", { timeout: 240_000 }, () => {
  test("restores what a named client has deleted before and after a compaction", async () => {
    const site = await startSite(3);
    const { recorded } = startBackup(site);
    await write(site, ...NAMES.flatMap(groupCommands), "lr-add edge", "pg-add revoked");
    await recorded();
    const comment = `gc: "it's" $(id) \u001b[2J\u009b\n${"x".repeat(10_000)}`;
    await transact(site, comment, named("delete", "g0"));
    await transact(site, comment, { op: "delete", table: "Logical_Router", where: [] });
    await compact(site);
    await transact(site, undefined, named("delete", "revoked"));
    for (const name of NAMES.slice(1)) await transact(site, comment, named("delete", name));
    await recorded();

    const { out } = await site.ovnha("doctor", "--samples", "1");
    expect(flat(out)).toMatch(/Port_Group 12 of 1\d, Logical_Router 1 of 1/);
    expect(out).not.toMatch(/(?!\n)\p{Cc}|x{200}/u);
    await site.follow(await massDeletionOf(site));
    expect(await column(site, "Port_Group")).toEqual(NAMES.toSorted());
    expect(await column(site, "Logical_Router")).toEqual(["edge"]);
  });

  test("doctor says that it could not search compacted history without the continuous backup", async () => {
    const site = await startSite(3);
    const doctor = async () => flat((await site.ovnha("doctor", "--samples", "1")).out);
    expect(await doctor()).not.toContain("compaction");
    await compact(site);
    expect(await doctor()).toMatch(/Not checked: deletions before the last compaction of m\d\. .*continuous backup/);
    await startBackup(site).recorded();
    expect(await doctor()).not.toContain("compaction");
  });

  test("leaves out only the children that newer rows have replaced", async () => {
    const site = await startSite(1);
    const floating = (router: string, host: number) =>
      `lr-nat-add ${router} dnat_and_snat 192.0.2.${host} 10.0.0.${host}`;
    await write(
      site,
      "ls-add net",
      ...["a", "b", "c"].map((port) => `lsp-add net ${port}`),
      "lr-add r",
      "lr-add other",
    );
    await write(site, floating("r", 1), floating("r", 2), "lr-route-add r 0.0.0.0/0 192.0.2.254");
    await write(site, "lb-add lb 10.1.0.1:80 10.0.0.2:80", "ls-lb-add net lb", "create Address_Set name=peers");
    await write(site, "acl-add net to-lport 5 ip4.src==$peers drop");
    const period = since();
    await write(site, "ls-del net", "lr-del r", "lb-del lb", "--all destroy Address_Set");
    await write(site, "lsp-add first b", floating("other", 2), "create Address_Set name=peers");

    expect(await undeleted(site, `${period} --skip-conflicts`)).toMatch(
      /stay deleted.*Logical_Switch_Port: 1 row \(b\)/,
    );
    expect(await portsOf(site, "Logical_Switch", "net")).toEqual(["a", "c"]);
    expect(await column(site, "NAT", "external_ip")).toEqual(["192.0.2.1", "192.0.2.2"]);
    expect(await site.nbctl("acl-list", "net", "--", "ls-lb-list", "net", "--", "lr-route-list", "r")).toMatch(
      /drop.*10\.1\.0\.1:80.*192\.0\.2\.254/s,
    );
    await refused(site, `${period} --skip-conflicts`, "EXISTS");
  });

  test("restores no port or allow rule without its drop rules", async () => {
    const site = await startSite(1);
    const names = ["kept", "allowed", "emptied", "recreated", "opposed"];
    await write(site, ...names.flatMap(groupCommands), "lsp-add first stays");
    await write(site, "pg-set-ports opposed opposed-port stays", "acl-add opposed to-lport 7 tcp drop");
    await write(site, "pg-set-ports allowed allowed-port stays", "acl-add allowed to-lport 8 udp allow");
    const period = since();
    await write(site, ...names.flatMap((name) => [`pg-del ${name}`, `lsp-del ${name}-port`]));
    await write(site, "pg-add emptied", "pg-add recreated", "acl-add recreated to-lport 1 outport==@recreated drop");
    await write(site, "acl-add first to-lport 7 tcp allow", "acl-add first to-lport 8 udp drop");

    // The random UUIDs decide which of the four ports is named.
    expect(await refused(site, `${period} --tables Logical_Switch_Port`, "MISSING_TARGET")).toMatch(
      /(\w+)-port would return without the drop rules of Port_Group \1 \(and 3 similar cases\)/,
    );
    await undeleted(site, `${period} --skip-conflicts`);
    expect(await column(site, "Port_Group")).toEqual(["allowed", "emptied", "kept", "recreated"]);
    expect(await portsOf(site, "Logical_Switch", "first")).toEqual([
      "allowed-port",
      "kept-port",
      "recreated-port",
      "stays",
    ]);
    expect(await portsOf(site, "Port_Group", "recreated")).toEqual(["recreated-port"]);
    expect(await site.nbctl("acl-list", "allowed")).not.toContain("udp");
  });

  test("restores no port before the rules that were cleared from its group", async () => {
    const site = await startSite(1);
    await write(site, ...groupCommands("g"));
    const period = since();
    await clear(site, "g");
    await write(site, "lsp-del g-port");
    await refused(site, `${period} --tables Logical_Switch_Port`, "without the drop rules of Port_Group g");
    await undeleted(site, `${period} --tables ACL`);
    await undeleted(site, `${period} --tables Logical_Switch_Port`);
    expect(await portsOf(site, "Port_Group", "g")).toEqual(["g-port"]);
  });

  test("keeps a revocation that a member with a slow clock has dated before the deletion", async () => {
    const site = await startSite(1);
    await write(site, ...groupCommands("g"));
    const period = since();
    await clear(site, "g");
    const untilMs = Date.now();
    await write(site, "acl-add g to-lport 2 outport==@g allow");
    await write(site, "acl-del g");
    const copy = site.at("m1", "copy.db");
    const slowed = (date: string): string => `${Number(date) - (Number(date) > untilMs ? 3_600_000 : 0)}`;
    const records = readFileSync(site.at("m1", "nb.db"), "utf8")
      .match(/^\{.*\n/gm)!
      .map((line) => line.replace(/(?<="_date":)\d+/, slowed))
      .map((body) => `OVSDB JSON ${Buffer.byteLength(body)} ${createHash("sha1").update(body).digest("hex")}\n${body}`);
    writeFileSync(copy, records.join(""));
    await compact(site);
    await undeleted(site, `${period} --skip-conflicts --from ${copy}`);
    expect(await column(site, "ACL", "action")).toEqual(["drop"]);
  });

  test("notices a taken address although another tenant's port had it too", async () => {
    const site = await startSite(1);
    const port = (net: string, name: string, mac: number) => [
      `lsp-add ${net} ${name}`,
      `lsp-set-addresses ${name} =02:00:00:00:00:0${mac}_10.0.0.5`,
    ];
    await write(site, "ls-add second", ...port("first", "a", 1), ...port("second", "b", 2));
    const period = since();
    for (const name of ["a", "b"]) await write(site, `lsp-del ${name}`);
    await write(site, ...port("second", "new", 3));
    await undeleted(site, `${period} --skip-conflicts`);
    expect(await column(site, "Logical_Switch_Port")).toEqual(["a", "new"]);
  });

  test("a second operator is told that the rows are back", async () => {
    const site = await startSite(1);
    await write(site, ...NAMES.flatMap(groupCommands));
    const before = await rowsOf(site);
    const sinceMs = Date.now();
    await write(site, ...NAMES.map((name) => `pg-del ${name}`));
    const own = await readSite(site.path);
    const [first, second] = [await planUndelete(own, { sinceMs }), await planUndelete(own, { sinceMs })];
    await undelete(own, first);
    await expect(undelete(own, second)).rejects.toThrow("nothing was written: another client has restored");
    expect(await rowsOf(site)).toEqual(before);
  });

  test("a large restore filters before it connects, and continues after an interruption", async () => {
    const site = await startSite(1);
    const numbers = Array.from({ length: 400 }, (_, number) => number);
    const ports = numbers.map((number) => `p${number}`);
    await write(site, "ls-add net", ...ports.map((port) => `lsp-add net ${port}`), `pg-add all ${ports.join(" ")}`);
    await write(site, ...numbers.map((n) => `acl-add all to-lport ${n} tcp.dst==${n} ${n % 2 ? "drop" : "allow"}`));
    const before = await rowsOf(site);
    const period = since();
    await write(site, "ls-del net", "pg-del all");

    const own = await readSite(site.path);
    const sinceMs = Date.parse(period.slice("--since ".length));
    let interruptions = 0;
    for (; interruptions < 10; interruptions++) {
      const plan = await planUndelete(own, { sinceMs });
      if (plan.transactions.length === 1) break;
      await transact(site, undefined, ...(plan.operations.slice(0, plan.transactions[0]) as never[]));
      const priorities = (await column(site, "ACL", "priority")).map(Number);
      const present = await portsOf(site, "Logical_Switch", "net");
      expect(Math.min(...priorities)).toBe(numbers.length - priorities.length);
      expect(present.length === 0 || priorities.length === numbers.length).toBe(true);
      expect(await portsOf(site, "Port_Group", "all")).toEqual(present);
    }
    expect(interruptions).toBeGreaterThan(0);
    await undeleted(site, period);
    expect(await rowsOf(site)).toEqual(before);

    const again = since();
    await write(site, "ls-del net", "pg-del all");
    expect(await undeleted(site, again)).toMatch(/in \d+ transactions/);
    expect(await rowsOf(site)).toEqual(before);
  });
});
