/** Operations on real servers whose only network listeners come from the Connection table. */
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { takeBackup } from "@ovnha/backup";
import type { DatabaseKey, Site } from "@ovnha/cluster/internal/core";
import { localRunner } from "@ovnha/runner";
import { createFirstFile, freePort, realOvs, runCommand, SCHEMAS } from "@ovnha/testkit";
import { makePki } from "@ovnha/testkit/pki";
import { SERVICE, type ServiceCluster, siteOf, startServiceCluster } from "@ovnha/testkit/service-cluster";
import { describe, expect, test } from "vitest";
import {
  execute,
  planRecovery,
  planRestore,
  readSource,
  type RestorePlan,
  surveyRecovery,
  surveyRestore,
} from "../../../src/index.ts";
import { placesOf } from "../../../src/survey/edge/places.ts";
import { withKeptSettings } from "../../../src/survey/edge/server-settings.ts";

const LIMIT = { timeout: 120_000 };
const NAMES = { nb: "OVN_Northbound", sb: "OVN_Southbound" } as const;

type Lab = ServiceCluster & {
  readonly remote: string;
  readonly port: number;
  readonly listener: string;
  readonly ctl: (...words: string[]) => Promise<string>;
  readonly backUp: () => Promise<string>;
};

/** Starts one member with the options that ovn-ctl uses. */
async function startLab(key: DatabaseKey, scheme: "tcp" | "ssl" = "tcp"): Promise<Lab> {
  const [port, database] = [await freePort(), NAMES[key]];
  const remote = `${scheme}:127.0.0.1:${port}`;
  const options = [
    `--remote=db:${database},${key.toUpperCase()}_Global,connections`,
    `--private-key=db:${database},SSL,private_key`,
    `--certificate=db:${database},SSL,certificate`,
    `--ca-cert=db:${database},SSL,ca_cert`,
  ];
  const prepare = async (home: string) => ({ remote, start: [["sh", SERVICE, "start", home, ...options]] });
  const lab = await startServiceCluster(undefined, { key, names: ["m1"], prepare });
  const socket = lab.remotes.join();
  const ctl = (...words: string[]) => runCommand(`ovn-${key}ctl`, ["--timeout=30", `--db=${socket}`, ...words]);
  const backUp = async (): Promise<string> => {
    const into = join(lab.folder, "backups");
    mkdirSync(into);
    const { backups } = await takeBackup({ into, gzip: true, databases: [{ database, remote: socket }] });
    return backups[0]?.path ?? "";
  };
  await (key === "nb" ? ctl("ls-add", "restored") : ctl("init"));
  return { ...lab, remote, port, listener: `p${scheme}:${port}:127.0.0.1`, ctl, backUp };
}

async function plan(lab: Lab, site: Site, ...backups: string[]): Promise<RestorePlan> {
  const sources = await Promise.all(backups.map((path) => readSource(path)));
  const facts = await surveyRestore(site, { sources, workFolder: join(lab.folder, "work") });
  const planned = planRestore(site, facts, { accept: ["STILL_ALIVE", "SOURCE_SMALLER", "PAIR_APART"] });
  expect(planned.blockers).toEqual([]);
  return planned;
}

const keptBy = ({ warnings }: Pick<RestorePlan, "warnings">) => warnings.filter(({ code }) => code === "SETTINGS_KEPT");

describe.skipIf(realOvs() === "skip")("with listeners from the database", () => {
  test("a restore keeps the working listeners, and ovn-northd reconnects over TCP", LIMIT, async () => {
    await using nb = await startLab("nb");
    await using sb = await startLab("sb");
    const other = `ptcp:${await freePort()}:127.0.0.1`;
    await nb.ctl("set-connection", `ptcp:${nb.port}:127.0.0.9`, other);
    const backups = [await nb.backUp(), await sb.backUp()];
    for (const lab of [nb, sb]) await lab.ctl("--inactivity-probe=60000", "set-connection", lab.listener);
    // The lab ends every process that runs in its directory.
    const start = 'cd "$0" && OVN_RUNDIR=$0 ovn-northd --detach --no-chdir --pidfile "$@" >/dev/null 2>&1';
    await runCommand("sh", ["-c", start, nb.folders.join(), `--ovnnb-db=${nb.remote}`, `--ovnsb-db=${sb.remote}`]);
    await nb.ctl("--wait=sb", "sync");

    const site = siteOf({ nb, sb });
    const planned = await plan(nb, site, ...backups);
    expect(keptBy(planned)).toHaveLength(2);
    expect(await execute(planned, { site })).toMatchObject({ outcome: "done" });
    expect((await nb.ctl("get-connection")).trim().split("\n").sort()).toEqual([nb.listener, other].sort());
    expect(await sb.ctl("get", "Connection", ".", "inactivity_probe")).toContain("60000");
    await nb.ctl("--wait=sb", "sync");
  });

  test("a restore keeps the working SSL row", LIMIT, async () => {
    await using nb = await startLab("nb", "ssl");
    const { server, client } = await makePki(join(nb.folder, "pki"));
    await nb.ctl("set-ssl", ...["key", "cert", "ca"].map((name) => join(nb.folder, `missing-${name}.pem`)));
    await nb.ctl("set-connection", nb.listener);
    const backup = await nb.backUp();
    await nb.ctl("set-ssl", server.key, server.cert, server.ca);

    const site = siteOf({ nb }, { tls: { ca: client.ca, certificate: client.cert, key: client.key } });
    expect(await execute(await plan(nb, site, backup), { site })).toMatchObject({ outcome: "done" });
    const keys = ["-p", client.key, "-c", client.cert, "-C", client.ca];
    expect(await runCommand("ovn-nbctl", [...keys, `--db=${nb.remote}`, "ls-list"])).toContain("restored");
  });

  test("the monitor for servers without a leader finds the same settings as a query", LIMIT, async () => {
    await using nb = await startLab("nb");
    const backup = await nb.backUp();
    await nb.ctl("set-connection", nb.listener);
    const [places, source] = [placesOf(nb.site, undefined, undefined), await readSource(backup)];
    const keptFrom = async (connected: boolean) => {
      const servers = nb.site.members.map((member) => ({ member, connected }));
      return (await withKeptSettings(places, source, servers, undefined)).keptSettings;
    };
    expect(await keptFrom(false)).toMatchObject({ listeners: [{ target: nb.listener }] });
    expect(await keptFrom(false)).toEqual(await keptFrom(true));
  });

  test("a restore does not keep a wrong listener or an SSL row with missing files", LIMIT, async () => {
    await using nb = await startLab("nb");
    await nb.ctl("set-connection", nb.listener);
    const backup = await nb.backUp();
    await nb.ctl("set-connection", `ptcp:${nb.port}:127.0.0.9`);
    await nb.ctl("set-ssl", ...["key", "cert", "ca"].map((name) => join(nb.folder, `missing-${name}.pem`)));
    expect(keptBy(await plan(nb, nb.site, backup))).toEqual([]);
  });

  test.for(["backup", "new cluster"])("a recovery after a wipe uses the listener of the %s", LIMIT, async (owner) => {
    await using nb = await startLab("nb");
    if (owner === "backup") await nb.ctl("set-connection", nb.listener);
    await nb.backUp();
    const [clusterId] = await nb.cids();
    await nb.service("stop", 0);
    for (const { file, address, start } of Object.values(nb.servers)) {
      rmSync(file);
      await createFirstFile(file, SCHEMAS.northbound, address);
      await runCommand("sh", start.flat().slice(1));
    }
    await nb.connected();
    if (owner !== "backup") await nb.ctl("set-connection", nb.listener);

    const expected = { members: 1, clusterIds: { [NAMES.nb]: clusterId } };
    const site = siteOf({ nb }, { backups: join(nb.folder, "backups"), expected });
    const planned = planRecovery(site, await surveyRecovery(site, { workFolder: join(nb.folder, "work") }));
    expect(keptBy(planned)).toHaveLength(owner === "backup" ? 0 : 1);
    expect(await execute(planned, { site })).toMatchObject({ outcome: "done" });
    expect(await runCommand("ovn-nbctl", [`--db=${nb.remote}`, "ls-list"])).toContain("restored");
  });

  test("on Kube-OVN, Neutron's keys in the data add a note, although the plan has no warning", LIMIT, async () => {
    await using nb = await startLab("nb");
    await nb.ctl("set", "Logical_Switch", "restored", 'external_ids:"neutron:mtu"=1442');
    const planned = { ...(await plan(nb, nb.site, await nb.backUp())), warnings: [] };
    const site = { ...nb.site, profile: { ...nb.site.profile, name: "kube-ovn" } };
    const { notes } = await execute(planned, { site, runners: { m1: localRunner() } });
    expect(notes.join()).toContain("can delete Neutron's ACLs");
  });

  test(
    "an operation that closes a client address fails, also when resumed, until its remedy is run",
    LIMIT,
    async () => {
      await using nb = await startLab("nb");
      const planned = await plan(nb, nb.site, await nb.backUp());
      await nb.ctl("set-connection", nb.listener);

      const options = { site: nb.site, takesBack: true, pollMs: 5 };
      const stopped = {
        outcome: "stopped",
        reason: expect.stringContaining(nb.remote),
        canUndo: false,
        canResume: true,
      };
      expect(await execute(planned, options)).toMatchObject(stopped);
      const resumed = await execute(planned, options);
      expect(resumed).toMatchObject(stopped);
      const command = resumed.outcome === "stopped" ? resumed.repair?.split("\n").at(-1) : undefined;
      await runCommand("sh", ["-c", command ?? "false"]);
      expect(await execute(planned, options)).toMatchObject({ outcome: "done" });
    },
  );
});
