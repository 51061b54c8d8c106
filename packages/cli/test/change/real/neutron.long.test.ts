/** Follows the advice of `restore` with the real Neutron. packages/testkit/README.md says how to get it. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs, runCommand } from "@ovnha/testkit";
import { type Loopback, ovnha } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";
import { ctl, remotes, startNorthd, startOvn } from "../../reports/support.ts";

const NEUTRON = process.env["OVNHA_NEUTRON"];
const MANUAL = new URL("../../../../../docs/operate/rows.md", import.meta.url);
const CONFIG = "--config-file /etc/neutron/neutron.conf --config-file /etc/neutron/plugins/ml2/ml2_conf.ini".split(" ");
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g;
/** Neutron reports every router port as changed, without comparing it. */
const DIFFERENCE = /WARNING \S+ovn_db_sync (?!.*needs to be updated for networks changed)/;
const FOREIGN_TABLES = ["ACL", "Logical_Router_Port", "Logical_Router_Static_Route", "NAT", "Port_Group"];

/** Neutron needs neither Keystone nor a message queue with these settings, and contacts only the lab. */
function configure(lab: Loopback): void {
  const main = `[DEFAULT]
core_plugin = ml2
service_plugins = ovn-router
auth_strategy = noauth
transport_url = fake:/
state_path = ${lab.folder}
log_file = ${lab.folder}/neutron.log
[database]
connection = sqlite:///${lab.folder}/neutron.sqlite
[oslo_concurrency]
lock_path = ${lab.folder}
`;
  const ml2 = `[ml2]
mechanism_drivers = ovn
type_drivers = geneve
tenant_network_types = geneve
extension_drivers = port_security,qos
[ml2_type_geneve]
vni_ranges = 1:10
max_header_size = 38
[ovn]
ovn_nb_connection = ${remotes(lab, "nb")}
ovn_sb_connection = ${remotes(lab, "sb")}
`;
  mkdirSync(join(lab.folder, "plugins/ml2"), { recursive: true });
  writeFileSync(join(lab.folder, "neutron.conf"), main);
  writeFileSync(join(lab.folder, "plugins/ml2/ml2_conf.ini"), ml2);
}

/** Runs Neutron's Python in the lab's directory, which also stands for /etc/neutron. */
async function python(lab: Loopback, args: readonly string[]): Promise<{ out: string; log: string }> {
  const log = join(lab.folder, "neutron.log");
  writeFileSync(log, "");
  const variables = [`PYTHONPATH=${NEUTRON}/usr/lib/python3/dist-packages`, `XDG_CACHE_HOME=${lab.folder}`];
  const command = ["/usr/bin/python3", ...args.map((arg) => arg.replace("/etc/neutron", lab.folder))];
  const out = await runCommand("env", ["-C", lab.folder, ...variables, ...command], 180_000).catch((cause) => {
    throw new Error(`Neutron failed: ${readFileSync(log, "utf8").slice(-4_000)}`, { cause });
  });
  return { out, log: readFileSync(log, "utf8") };
}

/** Makes changes through Neutron, and returns the IDs in its SQL database, by Northbound table. */
async function tenant(lab: Loopback, phase: "early" | "late"): Promise<Record<string, string[]>> {
  return JSON.parse((await python(lab, [join(import.meta.dirname, "neutron-tenant.py"), phase, ...CONFIG])).out);
}

async function neutronIdsIn(lab: Loopback, table: string): Promise<string[]> {
  const column = table.startsWith("Logical_") ? "name" : "external_ids";
  return [...((await ctl(lab, "nb", "--bare", `--columns=${column}`, "list", table)).match(UUID) ?? [])].sort();
}

/** Adds rows of another controller: on its own objects, and on a router and a port group of Neutron. */
async function addForeignRows(lab: Loopback, ids: Record<string, string[]>): Promise<void> {
  const router = `Logical_Router neutron-${ids["Logical_Router"]?.[0]}`;
  const acl = "ACL direction=to-lport priority=2000 match=udp action=drop";
  const children = [
    ["Port_Group policy acls", acl],
    ["Port_Group neutron_pg_drop acls", acl],
    ["Logical_Switch switch0 acls", acl],
    [`${router} ports`, 'Logical_Router_Port name=lrp-transit mac="02:00:00:00:00:01" networks=203.0.113.1/24'],
    [`${router} static_routes`, "Logical_Router_Static_Route ip_prefix=10.9.0.0/16 nexthop=203.0.113.2"],
    [`${router} nat`, "NAT type=snat logical_ip=10.8.0.0/16 external_ip=203.0.113.1"],
  ];
  const nbctl = (line: string) => ctl(lab, "nb", ...line.split(" "));
  await nbctl("create Port_Group name=policy external_ids:owner=other");
  for (const [parent, row] of children)
    await nbctl(`-- --id=@row create ${row} external_ids:owner=other -- add ${parent} @row`);
  // The repair ignores other routers, so this port must not be counted.
  await nbctl("lr-add other -- lrp-add other lrp-other 02:00:00:00:00:02 10.7.0.1/24");
}

async function foreignRows(lab: Loopback): Promise<string[]> {
  const finds = FOREIGN_TABLES.flatMap((table) => ["--", "find", table, "external_ids:owner=other"]);
  return (await ctl(lab, "nb", "--format=csv", "--no-headings", ...finds)).split("\n").filter(Boolean).sort();
}

/** Runs ovnha, and returns its output as one line. */
async function succeeds(lab: Loopback, ...args: string[]): Promise<string> {
  const { code, output } = await ovnha(lab, args);
  expect(code, output).toBe(0);
  return output.replaceAll(/\s+/g, " ");
}

test.skipIf(realOvs() === "skip" || NEUTRON === undefined)(
  "after a restore, the advice brings Northbound into agreement with Neutron, and keeps another controller's rows",
  async () => {
    const lab = await startOvn();
    startNorthd(lab, "m1");
    configure(lab);
    const early = await tenant(lab, "early");
    await succeeds(lab, "backup", "take", "--into", "unshared");
    expect(await succeeds(lab, "restore", "unshared", "--dry-run", "--accept", "still-alive")).toContain(
      "`neutron-ovn-db-sync-util ",
    );

    await addForeignRows(lab, early);
    const foreign = await foreignRows(lab);
    expect(foreign).toHaveLength(7);
    await succeeds(lab, "backup", "take", "--into", "shared");
    const late = await tenant(lab, "late");
    const [, advice = ""] = (await succeeds(lab, "restore", "shared", "--yes", "--accept", "still-alive")).split(
      "Next step:",
    );
    expect(advice).toContain("(ACL: 3, Logical_Router_Port: 1, Logical_Router_Static_Route: 1, NAT: 1, Port_Group: 1)");
    for (const [table, ids] of Object.entries(early)) expect(await neutronIdsIn(lab, table), table).toEqual(ids);

    const section = readFileSync(MANUAL, "utf8").split(`# ${/script from "(.*?)"/.exec(advice)?.[1]}\n`)[1];
    const script = /```python\n(.*?)```/s.exec(section!)![1]!.replaceAll(/^ {3}/gm, "");
    const log = /`python3 (.*?)`/.exec(advice)![1]!.split(" ");
    const repair = log.with(-1, "repair");
    writeFileSync(join(lab.folder, log[0]!), script);
    expect((await python(lab, log)).log).toMatch(DIFFERENCE);
    await python(lab, repair);

    const after = (await python(lab, log)).log;
    expect(after).toContain("Sync completed for Southbound");
    expect(after).not.toMatch(DIFFERENCE);
    for (const [table, ids] of Object.entries(late)) expect(await neutronIdsIn(lab, table), table).toEqual(ids);
    expect(await foreignRows(lab)).toEqual(foreign);
    await ctl(lab, "nb", "--wait=sb", "sync");
    const bound = await ctl(lab, "sb", "--bare", "--columns=logical_port", "list", "Port_Binding");
    expect(new Set(bound.match(UUID))).toEqual(new Set(late["Logical_Switch_Port"]));

    // Without the script, the repair deletes all the rows that ovnha has counted.
    await python(lab, ["-c", "from neutron.cmd.ovn.neutron_ovn_db_sync_util import main; main()", ...repair.slice(1)]);
    expect(await foreignRows(lab)).toEqual([]);
  },
  600_000,
);
