/** Real servers, ovn-northd, the exporter and Prometheus with the project's rules. `bench/alerts.ts` measures the times. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { parseSite } from "@ovnha/cluster/internal";
import { waitFor } from "@ovnha/testkit";
import { ALARMS, canLab, commandOf, monitorLab, SITE_FILE, startLab } from "@ovnha/testkit/lab";
import { makePki } from "@ovnha/testkit/pki";
import { hasProgram } from "@ovnha/testkit/prometheus";
import { expect, test } from "vitest";
import { memoryOf } from "../../src/site/memory.ts";

const DASHBOARD = new URL("../../../cluster/grafana/ovn-cluster.json", import.meta.url);
const canRun = canLab() && hasProgram("prometheus");

test.skipIf(!canRun)(
  "five faults fire alerts with the next command, and every panel has data",
  { timeout: 230_000 },
  async () => {
    await using lab = await startLab();
    const { operator } = lab;
    const { client } = await makePki(operator.host.path("root/pki"));
    const [ca, certificate, key] = [client.ca, client.cert, client.key].map((path) =>
      path.replace(operator.host.path("root"), "/root"),
    );
    // The certificates are only there for the panel of their expiry. The lab's servers speak plain TCP.
    const members = lab.members.map(({ name, address }) => ({
      ...{ name, ssh: `root@${address}` },
      nb: { remote: `tcp:${address}:6641`, address: `tcp:${address}:6643` },
      sb: { remote: `tcp:${address}:6642`, address: `tcp:${address}:6644` },
    }));
    operator.siteText = JSON.stringify({
      profile: "debian",
      members,
      backups: "/var/backups",
      tls: { ca, certificate, key },
    });
    await using prometheus = await monitorLab(lab, 3);
    const site = { ...parseSite(operator.siteText, SITE_FILE), path: SITE_FILE };
    const environment = { HOME: operator.host.path("root") };
    const atMs = Date.now();
    await memoryOf(site, { environment }).recordDecision({
      atMs,
      state: "idle",
      text: "",
      actionsToday: 0,
      actionsPerDay: 3,
    });
    await memoryOf(site, { environment }).recordDrill({
      atMs,
      outcome: "passed",
      pauses: [{ database: "OVN_Northbound", fault: "hand-over", member: "m1", writeMs: 80, readMs: 90 }],
    });
    for (const { labels } of ALARMS) expect(await prometheus.query(`ALERTS{${labels}}`)).toEqual([]);

    for (const { make } of ALARMS) await make(lab);
    for (const alarm of ALARMS) expect(await commandOf(prometheus, alarm)).toBe(alarm.command);

    const instance = (await prometheus.query("up"))[0]?.metric["instance"] ?? "";
    const { panels } = JSON.parse(readFileSync(DASHBOARD, "utf8")) as {
      panels: { title: string; targets: { expr: string }[] }[];
    };
    for (const { title, targets } of panels)
      for (const { expr } of targets)
        await waitFor(async () => (await prometheus.query(expr.replaceAll("$instance", instance))).length > 0, {
          what: `data for the panel ${title}`,
        });

    const text = await (await fetch(`http://${instance}/metrics`)).text();
    // Exit code 3 is for advice on style: the names of some older metrics follow other exporters.
    const { status, stderr } = spawnSync("promtool", ["check", "metrics"], { input: text, encoding: "utf8" });
    expect([0, 3], stderr).toContain(status);

    const { output } = await operator.ovnha(["doctor"]);
    for (const words of ["peer-down", "file-missing", "disk-full", "northd-down", "backup-stale"])
      expect(output).toContain(words);
  },
);
