/** What `doctor` looks up on real servers: the rows that an error names, a relay's listeners, and the warnings of ovn-northd. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { observe, readSite } from "@ovnha/cluster";
import { lookUpRows, reachOf } from "@ovnha/cluster/internal";
import { examine } from "@ovnha/operations";
import { realOvs } from "@ovnha/testkit";
import type { Loopback } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { ctl, daemon, doctor, logs, remotes, startNorthd, startOvn } from "./support.ts";

const words = (text: string): string[] => text.split(" ");
const nb = (lab: Loopback, text: string): Promise<string> => ctl(lab, "nb", ...words(text));

/** Returns the look-up for the error with which Southbound refuses a command. */
async function lookUpRefusal(lab: Loopback, command: string) {
  const error = await ctl(lab, "sb", ...words(command)).then(() => expect.unreachable(), String);
  const site = await readSite(lab.path);
  return lookUpRows(reachOf(site, new AbortController().signal), await observe(site), error);
}

describe.skipIf(realOvs() === "skip")("look-ups", { timeout: 240_000 }, () => {
  test("the Northbound row that blocks ovn-northd is named, and not its neighbour with the same address", async () => {
    const lab = await startOvn();
    const { log } = startNorthd(lab, "m1");
    for (const name of ["edge", "other"]) {
      await nb(lab, `lr-add ${name} -- lrp-add ${name} ${name}-port 02:00:00:00:00:01 192.0.2.1/24`);
      await nb(lab, `--wait=sb static-mac-binding-add ${name}-port 192.0.2.254 02:00:00:00:00:fe`);
    }
    const uuidOf = async (port: string): Promise<string> =>
      (await nb(lab, `--bare --columns=_uuid find Static_MAC_Binding logical_port=${port}`)).trim();
    const [leftover, neighbour] = [await uuidOf("edge-port"), await uuidOf("other-port")];
    await nb(lab, "lr-del edge");
    await logs(log, /referential integrity/);

    const { notices, logErrors } = await examine(await readSite(lab.path));
    const notice = notices.find(({ code }) => code === "northd-commit-fails");
    expect(notice?.command).toEqual(["ovn-nbctl", "list", "Static_MAC_Binding", leftover]);
    expect(notice?.text).toContain('"edge"');
    expect(JSON.stringify(notice)).not.toContain(neighbour.slice(0, 8));
    expect(JSON.stringify(logErrors)).not.toContain("referential integrity");

    await nb(lab, `--wait=sb destroy Static_MAC_Binding ${leftover}`);
  });

  test("an ovn-northd that was blocked only while a router was disabled is not reported", async () => {
    const lab = await startOvn();
    const { log } = startNorthd(lab, "m1");
    await nb(lab, "lr-add edge -- lrp-add edge uplink 02:00:00:00:00:01 192.0.2.1/24");
    await nb(lab, "--wait=sb static-mac-binding-add uplink 192.0.2.254 02:00:00:00:00:fe");
    await nb(lab, "set Logical_Router edge enabled=false");
    await logs(log, /referential integrity/);
    await nb(lab, "--wait=sb set Logical_Router edge enabled=true");

    const { notices } = await examine(await readSite(lab.path));
    expect(notices.map(({ code }) => code)).not.toContain("northd-commit-fails");
  });

  test("the setting whose value Southbound rejects is named", async () => {
    const lab = await startOvn();
    const { log } = startNorthd(lab, "m1");
    await nb(lab, "--wait=sb ls-add fine -- set Logical_Switch fine other_config:requested-tnl-key=77");
    await nb(lab, "ls-add huge -- set Logical_Switch huge other_config:requested-tnl-key=99999999");
    await logs(log, /not in the valid range/);

    const { notices } = await examine(await readSite(lab.path));
    const remedy = notices.find(({ code }) => code === "northd-commit-fails")?.remedy;
    expect(remedy).toContain('(name="huge", other_config:requested-tnl-key="99999999")');
    expect(remedy).not.toContain('"fine"');
  });

  test("a duplicate value leads to the row that has it, to its referrers, and to its source", async () => {
    const lab = await startOvn();
    await nb(lab, "ls-add s -- lsp-add s and -- create Address_Set name=web/1");
    await ctl(lab, "sb", ...words("chassis-add old geneve 192.0.2.7 -- create Address_Set name=web/1"));
    const datapath = (await ctl(lab, "sb", ...words("create Datapath_Binding tunnel_key=9"))).trim();
    const binding = `create Port_Binding logical_port=and datapath=${datapath} tunnel_key=`;
    await ctl(lab, "sb", ...words(`${binding}1`));

    expect(await lookUpRefusal(lab, "chassis-add new geneve 192.0.2.7")).toMatchObject({
      named: [{ table: "Encap", referrers: [{ table: "Chassis", rows: [{ names: { name: "old" } }] }] }],
      sources: [],
    });
    expect((await lookUpRefusal(lab, "create Address_Set name=web/1"))?.sources).toMatchObject([
      { table: "Address_Set", names: { name: "web/1" } },
    ]);
    expect((await lookUpRefusal(lab, `${binding}2`))?.sources).toMatchObject([{ table: "Logical_Switch_Port" }]);
  });

  test("many referrers are counted, and not read", async () => {
    const lab = await startOvn();
    const datapath = (await ctl(lab, "sb", ...words("create Datapath_Binding tunnel_key=9"))).trim();
    const rows = Array.from({ length: 50 }, (_, at) => `-- create MAC_Binding ip=10.0.0.${at} datapath=${datapath}`);
    await ctl(lab, "sb", ...rows.flatMap(words));
    expect((await lookUpRefusal(lab, `destroy Datapath_Binding ${datapath}`))?.named).toMatchObject([
      { uuid: datapath, referrers: [{ table: "MAC_Binding", count: 50, rows: [] }] },
    ]);
  });

  test("a warning of ovn-northd is shown without changing the exit code", async () => {
    const lab = await startOvn();
    startNorthd(lab, "m1");
    await nb(lab, "--wait=sb lr-add core -- lr-route-add core 0.0.0.0/0 203.0.113.77");
    expect(await doctor(lab)).toMatchObject({ code: 0, said: expect.stringContaining("203.0.113.77") });
  });

  test("a relay that runs with a malformed listener is not called down", async () => {
    const lab = await startOvn(["nb"]);
    const { ip } = lab.server("m1").host;
    const [control, log] = [join(lab.folder, "relay.ctl"), join(lab.folder, "relay.log")];
    const site = JSON.parse(readFileSync(lab.path, "utf8"));
    site.members.push({ name: "relay", sb: false, nb: { relay: true, remote: `tcp:${ip}:7999`, control, log } });
    writeFileSync(lab.path, JSON.stringify(site));
    const options = [`--remote=ptcp:${ip}:7999`, `--unixctl=${control}`, `--log-file=${log}`];
    writeFileSync(log, "");
    daemon(lab.folder, ["ovsdb-server", ...options, `relay:OVN_Northbound:${remotes(lab, "nb")}`]);
    await logs(log, /: connected$/);

    const { verdict } = await examine(await readSite(lab.path));
    const findings = verdict.databases[0]?.findings ?? [];
    expect(findings.find(({ code }) => code === "relay-disconnected")?.remedy.text).toContain(`ptcp:${ip}:7999`);
    expect(findings.map(({ title, remedy }) => `${title} ${remedy.text}`).join()).not.toMatch(
      /is down|start (?:it|them)/,
    );
  });
});
