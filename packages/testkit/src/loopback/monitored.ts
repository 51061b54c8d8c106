/** A lab with backups, `ovnha metrics --listen` and Prometheus, and the faults that must fire an alert. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort, startProcess } from "../processes.ts";
import { type Prometheus, startPrometheus } from "../prometheus.ts";
import { waitFor } from "../wait-for.ts";
import { fault } from "./faults.ts";
import type { Loopback } from "./loopback.ts";
import { ovnhaProgram } from "../ovnha-program.ts";
import { ovnha } from "./ovnha.ts";

export type Alarm = {
  readonly fault: string;
  /** Selects the alert among the series `ALERTS`. */
  readonly labels: string;
  readonly command: string;
  readonly make: (lab: Loopback) => Promise<void> | void;
};

/** They can be made together: each database keeps its quorum. The lab needs `northd` and `disks`. */
export const ALARMS: readonly Alarm[] = [
  {
    fault: "a killed member",
    labels: 'alertname="OvnClusterMemberDown", member="m2", database="OVN_Northbound"',
    command: "ovnha doctor",
    make: (lab) => fault(lab, "dead", "m2", ["nb"]),
  },
  {
    fault: "a wiped disk",
    labels: 'alertname="OvnClusterFileMissing", database="OVN_Southbound"',
    command: "ovnha recover",
    make: (lab) => fault(lab, "wiped", "m3", ["sb"]),
  },
  {
    fault: "a dead ovn-northd",
    labels: 'alertname="OvnNorthdDown"',
    command: "ovnha doctor",
    make: (lab) =>
      void process.kill(Number(readFileSync(join(lab.folder, "m1/run/ovn-northd.pid"), "utf8")), "SIGKILL"),
  },
  {
    fault: "a full disk",
    labels: 'alertname="OvnClusterDiskFull", severity="critical", database="OVN_Southbound"',
    command: "ovnha doctor",
    make: (lab) => fault(lab, "full-disk", "m2", ["sb"]),
  },
  {
    fault: "a stale backup",
    labels: 'alertname="OvnBackupStale", database="OVN_Northbound"',
    command: "ovnha backup take",
    make(lab) {
      const createdAt = new Date(Date.now() - 27 * 3_600_000).toISOString();
      for (const name of readdirSync(backupsOf(lab)).filter((each) => each.endsWith(".manifest.json")))
        extend(join(backupsOf(lab), name), { createdAt });
    },
  },
];

const backupsOf = (lab: Loopback): string => join(lab.folder, "backups");

function extend(path: string, keys: object): void {
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, "utf8")), ...keys }));
}

/** Takes a backup, and resolves when Prometheus has seen ovn-northd. `site`: more keys for the site file. */
export async function monitorLab(lab: Loopback, scrapeSeconds: number, site: object = {}): Promise<Prometheus> {
  mkdirSync(backupsOf(lab));
  extend(lab.path, { backups: backupsOf(lab), ...site });
  const taken = await ovnha(lab, ["backup", "take"]);
  if (taken.code !== 0) throw new Error(taken.output);
  const address = `127.0.0.1:${await freePort()}`;
  const variables = Object.entries(lab.environment).map(([name, value]) => `${name}=${value}`);
  const command = [process.execPath, await ovnhaProgram(), "metrics", "--site", lab.path, "--listen", address];
  const exporter = startProcess("env", [...variables, ...command], join(lab.folder, "exporter.log"));
  const prometheus = await startPrometheus(address, scrapeSeconds);
  const end = async (): Promise<void> => {
    exporter.kill("SIGKILL");
    await prometheus[Symbol.asyncDispose]();
  };
  try {
    await waitFor(async () => (await prometheus.query("ovn_northd_up == 1")).length > 0, { what: "a scrape" });
  } catch (error) {
    await end();
    throw error;
  }
  return { query: prometheus.query, [Symbol.asyncDispose]: end };
}

/** Waits until the alert of a fault fires, and returns its command. */
export function commandOf({ query }: Prometheus, { fault: what, labels }: Alarm): Promise<string> {
  const find = async (): Promise<string | undefined> =>
    (await query(`ALERTS{alertstate="firing", ${labels}}`))[0]?.metric["command"];
  return waitFor(find, { what: `the alert for ${what}`, deadlineMs: 120_000 });
}
