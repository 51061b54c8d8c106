/** `undelete` with replacements, references by name, Neutron and the continuous backup, on real servers with ovn-northd. */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { followBackup } from "@ovnha/backup";
import { listStreams } from "@ovnha/backup/internal";
import { realOvs, runCommand, waitFor } from "@ovnha/testkit";
import { describe, expect, onTestFinished, test } from "vitest";
import { runWith } from "../support/terminal.ts";
import { compact, flat, follow, refused, startSite, undeleted, write } from "./site.ts";

describe.skipIf(realOvs() === "skip")("undelete", { timeout: 180_000 }, () => {
  test("refuses a route that was replaced, also during its question", async () => {
    const site = await startSite(1);
    const table = "Logical_Router_Static_Route";
    await write(site, "lr-add r", "lr-route-add r 0.0.0.0/0 192.0.2.254");
    const uuid = (await site.nbctl("--bare", "--columns=_uuid", "list", table)).trim();
    await write(site, "lr-route-del r");
    const answer = () => write(site, "lr-route-add r 0.0.0.0/0 192.0.2.253").then(() => true);
    const { code, err } = await runWith({ answer }, "undelete", table, uuid, "--site", site.path);
    expect([code, flat(err)]).toEqual([1, expect.stringContaining("another client changed")]);
    await refused(site, `${table} ${uuid}`, "(0.0.0.0/0 192.0.2.253) has the same prefix");
    const text = await undeleted(site, `${table} ${uuid} --accept conflict`);
    expect(text).toContain(`${table}: ${uuid.slice(0, 8)} (0.0.0.0/0 192.0.2.254)`);
    expect(text).not.toContain("Neutron");
    expect(await site.nbctl("lr-route-list", "r")).toContain("ecmp");
  });

  test("its commands bring back the address set of a drop rule, and the switch port of a router", async () => {
    const site = await startSite(1);
    const flow = 'inport=="a" && eth.src==0a:00:00:00:00:01 && eth.dst==0a:00:00:00:00:02 && ip4.src==10.0.0.11';
    const trace = async () => {
      await write(site, "sync");
      return runCommand("ovn-trace", [`--db=${site.sockets("sb")}`, "--minimal", "first", flow]);
    };
    await write(site, "lsp-add first a", "lsp-add first b", "lsp-set-addresses b 0a:00:00:00:00:02", "pg-add pg b");
    await write(site, "create Address_Set name=blocked addresses=10.0.0.11");
    await write(site, "acl-add pg to-lport 1000 outport==@pg&&ip4.src==$blocked drop");
    for (const command of ["destroy Address_Set blocked", "pg-del pg"]) await write(site, command);
    expect(await trace()).toContain("output");
    await follow(site, await refused(site, "Port_Group pg", "address set blocked, which does not exist"));
    await undeleted(site, "Port_Group pg");
    expect(await trace()).not.toContain("output");

    await write(site, "destroy Address_Set blocked");
    await write(site, "lr-add r", "lrp-add r r-s 02:00:00:00:00:01 10.0.0.1/24", "lsp-add first s-r");
    for (const command of ["lsp-set-options s-r router-port=r-s", "lsp-del s-r", "lr-del r"])
      await write(site, command);
    await follow(site, await undeleted(site, "Logical_Router r"));
    expect(await site.nbctl("lsp-get-options", "s-r")).toContain("router-port=r-s");
  });

  test("lists neither children nor rows that are back among the other deleted rows", async () => {
    const site = await startSite(1);
    await write(site, "lr-add r", "ls-add s", "lsp-add s vm");
    await write(site, "lr-del r", "ls-del s");
    const text = await undeleted(site, "Logical_Router r");
    expect(text).toContain("also deleted Logical_Switch s. To restore");
    expect(await follow(site, text)).not.toContain("also deleted");
  });

  test("names Neutron's synchronization, and so does the plan of a restore", async () => {
    const site = await startSite(1);
    const restoreWarnings = async () => {
      const [{ path }] = JSON.parse((await site.ovnha("backup", "take", "--db", "nb", "--json")).out).backups;
      const { plan } = JSON.parse((await site.ovnha("restore", path, "--dry-run", "--json")).out);
      return plan.warnings.map(({ code }: { code: string }) => code);
    };
    expect(await restoreWarnings()).not.toContain("NEUTRON_SYNC");
    await write(site, "lr-add r", 'set Logical_Router r external_ids:"neutron:revision_number"=3');
    expect(await restoreWarnings()).toContain("NEUTRON_SYNC");
    await write(site, "lr-del r");
    expect(await undeleted(site, "Logical_Router r")).toMatch(/another tenant.*Done.*neutron-ovn-db-sync-util/);
    await write(site, "pg-add policy", "acl-add first to-lport 1 ip drop");
    await write(site, "pg-del policy");
    expect(await undeleted(site, "Port_Group policy")).toMatch(/ACL: 1, Port_Group: 1.*sync-shared.py/);
  });

  test("finds the last state of a row in the continuous backup, after all members have compacted", async () => {
    const site = await startSite(3);
    const into = site.at("m1", "backups");
    const abort = new AbortController();
    const databases = [{ database: "OVN_Northbound", remote: site.sockets("nb") }];
    const following = followBackup({ databases, into, signal: abort.signal });
    const stop = () => {
      abort.abort();
      return following;
    };
    onTestFinished(stop);
    const recorded = async (...commands: string[]) => {
      await write(site, ...commands);
      const nowMs = Date.now();
      const current = async () => (await listStreams(into)).find(({ state }) => state.currentMs > nowMs);
      return waitFor(current, { what: "the continuous backup" });
    };
    await recorded("lr-add edge", "lr-add other");
    expect(await site.ovnha("backup", "take", "--db", "nb")).toMatchObject({ code: 0 });
    const earlier = await recorded("lrp-add edge new 02:00:00:00:00:01 10.0.0.1/24");
    const { path, state } = await recorded("lr-del edge", "lr-del other");
    await compact(site);
    const text = await undeleted(site, "Logical_Router edge");
    for (const part of [` in ${path}.`, "was deleted at", "Logical_Router_Port: new"]) expect(text).toContain(part);

    await stop();
    appendFileSync(path, "left by a crash\n");
    const statePath = `${path}.stream.json`;
    const gaps = [{ fromMs: state.startMs, toMs: state.currentMs }];
    writeFileSync(statePath, JSON.stringify({ ...JSON.parse(readFileSync(statePath, "utf8")), gaps }));
    const inGap = new Date(earlier.endMs).toISOString();
    await refused(site, `Logical_Router other --at ${inGap}`, "no file has its state");
    expect(await undeleted(site, `Logical_Router other --from ${path}`)).toContain("the continuous backup has a gap");
  });
});
