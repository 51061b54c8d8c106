/** All masters are wiped under the chart's keeper, and the operator's machine has never seen the site. */
import assert from "node:assert/strict";
import { cpSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { RECOVER } from "../lab/interruptions.ts";
import { AGENTS, agentsOn } from "./agents.ts";
import { install, keeperLog, keeperState, NODE, TIDY_MS } from "./chart.ts";
import { addVolume, BACKUPS, fetchPackage } from "./keeper.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Trial } from "./trial.ts";

const HIDDEN = `${BACKUPS}-hidden`;
const NETWORK_STEPS = ["where /etc/cni/net.d is empty", "ovn-northd updates", "are ready", "can reach its gateway"];

export const ALL_WIPED: Trial = {
  about: "all masters are wiped; recover on a new machine refuses the empty cluster, and restore brings the rows back",
  holdsRefill: true,
  async install(lab) {
    await fetchPackage(lab);
    await addVolume(lab, NODE, BACKUPS, "20Gi");
    await addVolume(lab, NODE, "/var/lib/ovnha-state", "10Gi");
    await install(lab, { wiped: [] });
  },
  async damage(lab) {
    await lab.kubectl("create", "job", "--from", "cronjob/ovnha-backup", "last-backup");
    await lab.kubectl("wait", "--for", "condition=complete", "--timeout", "5m", "job/last-backup");
    await lab.kubectl("delete", "job", "last-backup", "--cascade=foreground");
    // The oracle requires every write that a file in the operator's home directory contains.
    copyBackups(lab);
    await Promise.all(lab.nodes.map((node) => node.powerOff()));
    for (const { name } of lab.nodes) await lab.wipe(name);
    await Promise.all(lab.nodes.map((node) => node.powerOn()));
    await lab.until("the agents", () => lab.nodes.every((node) => agentsOn(node).length === AGENTS.length));
    await mustOnlyAlert(lab).finally(() => lab.note(keeperLog(lab)));
    // With a backup in reach, recover would rebuild from it. Without one, only the members' records show the loss.
    moveFiles(lab, BACKUPS, HIDDEN);
  },
  async act(lab, oracle) {
    const emptyClusters = await servingClusters(lab);
    const refusal = await lab.colleague.ovnha(RECOVER);
    if (refusal.code === 0) throw new Error("ovnha recover reports success, although no member has the data");
    if (!/ovnha\s+restore/.test(refusal.output)) throw new Error("ovnha recover does not name ovnha restore");
    assert.deepEqual(await servingClusters(lab), emptyClusters, "ovnha recover has changed what the members serve");

    moveFiles(lab, HIDDEN, BACKUPS);
    const { output } = await lab.operator.must("restore", "backups", "--work", "work", "--yes");
    const missing = NETWORK_STEPS.filter((title) => !output.replace(/\s+/g, " ").includes(title));
    if (missing.length > 0) throw new Error(`ovnha restore has left out: ${missing.join("; ")}`);
    await lab
      .until("the keeper to be idle again", () => keeperState(lab) === "idle")
      .finally(() => lab.note(keeperLog(lab)));
    const complaints = await oracle.judge(TIDY_MS);
    if (complaints.length > 0) throw new Error(complaints.join("; "));
  },
};

/** `restore` writes a fresh backup to the directory in the backup's site file, and the operator shares /var with the real machine. */
function copyBackups(lab: KubernetesLab): void {
  const copy = lab.operator.machine.path("home/backups");
  cpSync(lab.node(NODE).path(BACKUPS), copy, { recursive: true });
  for (const name of readdirSync(copy).filter((each) => each.endsWith(".site.yaml"))) {
    const text = readFileSync(`${copy}/${name}`, "utf8");
    writeFileSync(`${copy}/${name}`, text.replace(BACKUPS, `${lab.operator.home}/backups`));
  }
}

function moveFiles(lab: KubernetesLab, from: string, to: string): void {
  const [source, target] = [lab.node(NODE).path(from), lab.node(NODE).path(to)];
  mkdirSync(target, { recursive: true });
  for (const name of readdirSync(source)) renameSync(`${source}/${name}`, `${target}/${name}`);
}

/** This keeper may `contain` but not `restore`, so it must leave the empty cluster in service for the controller to refill. */
async function mustOnlyAlert(lab: KubernetesLab): Promise<void> {
  await lab.until("the keeper to raise an alert", () => keeperState(lab) === "needs-person");
  if (/ acting: /.test(keeperLog(lab))) throw new Error("the keeper has acted, although no restore can follow");
  await lab.until("all members to serve the empty cluster", async () => {
    return (await servingClusters(lab)).every((clusterId) => clusterId !== undefined);
  });
}

/** Returns the ID of the Northbound cluster that each member serves. */
async function servingClusters(lab: KubernetesLab): Promise<(string | undefined)[]> {
  const rows = await Promise.all(lab.servers("nb").map((server) => server.row()));
  return rows.map((row) => (row?.connected === true ? row.cid : undefined));
}
