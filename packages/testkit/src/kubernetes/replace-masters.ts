/** Trials in which nodes with new addresses replace the masters, as in a Cluster API upgrade. */
import assert from "node:assert/strict";
import { configurationOf } from "../lab/oracle/evidence.ts";
import { KEYS } from "../lab/server.ts";
import type { RawJson } from "../raw-client.ts";
import { type Item, isReady, NAMESPACE } from "./api.ts";
import { firstBackupRemoved, helm, keeperLog, NODE, TIDY_MS } from "./chart.ts";
import { KeeperPod } from "./keeper-pod.ts";
import { loseAllMasters } from "./keeper-restores.ts";
import { fetchPackage, IMAGE } from "./keeper.ts";
import { installKubeOvnChart } from "./kube-ovn-chart.ts";
import type { KubernetesLab } from "./lab.ts";
import { createOffsiteSecret } from "./offsite.ts";
import type { Oracle } from "./oracle.ts";
import { Replacement } from "./replacement.ts";
import type { Trial } from "./trial.ts";

export const CHECK: readonly string[] = ["protect", "--check", "--namespace", NAMESPACE];

export const REPLACE_MASTERS: Trial = {
  about: "clients write, all masters and ovnha's node are replaced as the manual says, and then all are wiped",
  holdsRefill: true,
  async install(lab) {
    await installKubeOvnChart(lab);
    await installOvnha(lab);
  },
  async act(lab, oracle) {
    const [keeperNode, gateNode] = [await nodeOf(lab, "ovnha"), await nodeOf(lab, "ovnha-gate")];
    const [plain = "", last = ""] = lab.nodes
      .map(({ name }) => name)
      .filter((name) => name !== keeperNode)
      .sort((a, b) => Number(a === gateNode) - Number(b === gateNode));

    const containers = await containerIds(lab);
    await mustEndProtected(lab, oracle, await replaceAsPlanned(lab, plain, "master4"));
    assert.equal(await containerIds(lab), containers, "ovnha's containers were restarted");
    await mustEndProtected(lab, oracle, await replaceAbruptly(lab, keeperNode, "master5"));
    await mustEndProtected(lab, oracle, await replaceUpgradingFirst(lab, last, "master0"));

    const keeper = new KeeperPod(lab, await nodeOf(lab, "ovnha"));
    await loseAllMasters(lab, oracle, keeper).finally(() => lab.note(keeper.log));
    await lab.until("the site to be protected again", async () => (await lab.operator.ovnha(CHECK)).code === 0);
  },
};

export const NEW_FIRST_MASTER: Trial = {
  about:
    "an upgrade without a quorum lets a new master bootstrap a cluster; the keeper contains it, and recover repairs",
  holdsRefill: true,
  async install(lab) {
    await installKubeOvnChart(lab);
    await installContainment(lab);
  },
  async damage(lab) {
    const [first, second] = [new Replacement(lab, "master1", "master0"), new Replacement(lab, "master2", "master4")];
    // The new nodes boot first. Kubernetes soon replaces the pods of deleted nodes, and an old pod on master0 would block it.
    for (const name of ["master0", "master4"]) await lab.addNode(name);
    for (const name of ["master1", "master2"]) await lab.removeNode(name);
    await lab.until("no leader", async () => (await lab.server("master3", "nb").row())?.leader === false);
    for (const each of [first, second]) await each.must("delete", "label");
    // The rollout waits for its first pod. On any node but master0, that pod never becomes Ready, and nothing bootstraps.
    await lab.kubectl("taint", "nodes", "master3", "master4", "lab:PreferNoSchedule");
    await helm(lab, "upgrade", "kube-ovn", "kubeovn/kube-ovn");
    await lab.until("master0 to bootstrap a cluster", async () => (await lab.server("master0", "nb").row())?.connected);
    await lab.kubectl("taint", "nodes", "master3", "master4", "lab-");
  },
  async act(lab, oracle) {
    const keeper = new KeeperPod(lab, NODE);
    await keeper.says(/^done: \(contain\)/).finally(() => lab.note(keeper.log));
    // Only the operator knows that the vanished masters will not return with newer data.
    const { output } = await lab.operator.ovnha(["recover", "--namespace", NAMESPACE, "--dry-run"]);
    const stopped = [...new Set(output.match(/--stopped [\d.]+\d/g))].flatMap((flag) => flag.split(" "));
    await lab.operator.must("recover", "--namespace", NAMESPACE, "--yes", ...stopped);
    await lab.kubectl("rollout", "status", "daemonset/ovs-ovn");
    await mustBeHealthy(lab, oracle);
  },
};

/** Installs the chart with every service and action, and without a named node. */
export function installOvnha(lab: KubernetesLab): Promise<void> {
  return installOnAnyNode(lab, "gate.enabled=true");
}

/** Installs the chart with an off-site copy, every action, no disk guard, and these further values. */
export async function installOnAnyNode(lab: KubernetesLab, ...values: readonly string[]): Promise<void> {
  await createOffsiteSecret(lab);
  await install(lab, [
    `offsite=s3://${(await lab.startBucket()).bucket}/site`,
    "hostPath.anyNode=true",
    "diskGuard.enabled=false",
    "keeper.may={start,remove-ids,remove-retired,rejoin,hand-over,contain,rebuild,restore}",
    "keeper.restoreMaxLostEntries=1000",
    ...values,
  ]);
}

/** Installs a keeper that contains a split brain, and leaves the rebuild to the operator. */
export function installContainment(lab: KubernetesLab): Promise<void> {
  return install(lab, [`hostPath.node=${NODE}`, "keeper.may={remove-retired,contain}", "backups.continuous=false"]);
}

async function install(lab: KubernetesLab, values: readonly string[]): Promise<void> {
  await fetchPackage(lab);
  const flags = [`image=${IMAGE}`, "keeper.evidenceSeconds=30", ...values].map((value) => `--set=${value}`);
  await helm(lab, "install", "ovnha", "deploy/chart", ...flags);
  await new KeeperPod(lab, await nodeOf(lab, "ovnha")).says(/^idle/);
  await firstBackupRemoved(lab);
}

async function replaceAsPlanned(lab: KubernetesLab, old: string, successor: string): Promise<Replacement> {
  const steps = new Replacement(lab, old, successor);
  await lab.addNode(successor);
  await steps.must("label", "unlabel", "drain");
  await lab.removeNode(old);
  await steps.must("delete");
  await upgradeWhenAdvised(lab, steps);
  return steps;
}

/** The keeper, its saved state and the local backups vanish with `old`. */
async function replaceAbruptly(lab: KubernetesLab, old: string, successor: string): Promise<Replacement> {
  const steps = new Replacement(lab, old, successor);
  await Promise.all([mustReportFrozenBackup(lab, old), lab.addNode(successor)]);
  await lab.removeNode(old);
  await steps.must("label", "unlabel", "delete");
  const { code } = await lab.operator.ovnha(CHECK);
  assert(code === 1 || code === 3, "protect --check does not report the loss of ovnha's node");
  await upgradeWhenAdvised(lab, steps);
  return steps;
}

async function mustReportFrozenBackup(lab: KubernetesLab, node: string): Promise<void> {
  const path = "/api/v1/events?fieldSelector=reason=ProtectionLost";
  const count = async (): Promise<number> => ((await lab.api.get(path)) as { items: RawJson[] }).items.length;
  const earlier = await count();
  await new KeeperPod(lab, node).freezeBackup();
  await lab.until("an Event about the lost protection", async () => (await count()) > earlier);
  lab.note(await lab.kubectl("get", "events", "--field-selector=source=ovnha-keeper"));
  assert.equal((await lab.operator.ovnha(CHECK)).code, 1, "protect --check does not report the frozen backup");
}

/** The keeper waits for a labelled successor, so a late label lets the upgrade come before the removal of the old voter. */
async function replaceUpgradingFirst(lab: KubernetesLab, old: string, successor: string): Promise<Replacement> {
  const steps = new Replacement(lab, old, successor);
  await steps.must("unlabel", "drain");
  await lab.removeNode(old);
  await steps.must("delete");
  await lab.addNode(successor);
  await Promise.all([steps.must("label", "upgrade"), untilVoters(lab, 4)]);
  return steps;
}

async function upgradeWhenAdvised(lab: KubernetesLab, steps: Replacement): Promise<void> {
  await untilVoters(lab, 2);
  assert.match((await steps.run("doctor")).output, /Upgrade\s+Kube-OVN\s+now/, "doctor does not name the next step");
  await steps.must("upgrade");
}

async function untilVoters(lab: KubernetesLab, count: number): Promise<void> {
  for (const key of KEYS)
    await lab.until(`${count} voters in ${key}`, async () => {
      const configurations = lab.servers(key).map((server) => configurationOf(server).catch(() => []));
      return (await Promise.all(configurations)).some((voters) => voters.length === count);
    });
  lab.note(`both databases have ${count} voters`);
}

async function mustEndProtected(lab: KubernetesLab, oracle: Oracle, steps: Replacement): Promise<void> {
  await untilVoters(lab, 3);
  await deleteChassis(lab, oracle, steps.oldNode);
  await nodeOf(lab, "ovnha-gate");
  lab.note("the gate is open");
  await lab.until("the manual's checks to pass", async () => (await steps.run("verify")).code === 0);
  lab.note(keeperLog(lab, await nodeOf(lab, "ovnha")));
  await mustBeHealthy(lab, oracle);
}

/** The real kube-ovn-controller does this for a deleted Node, and leaves the Chassis_Private row. The mock watches no nodes. */
async function deleteChassis(lab: KubernetesLab, oracle: Oracle, name: string): Promise<void> {
  const deletion = { op: "delete", table: "Chassis", where: [["hostname", "==", name]] };
  await lab.until(`the chassis ${name} to be deleted`, () => lab.servers("sb")[0]?.transact([deletion]));
  oracle.forgetChassis(name);
}

async function mustBeHealthy(lab: KubernetesLab, oracle: Oracle): Promise<void> {
  await lab.moreWrites();
  await oracle.acceptUpgrade();
  const complaints = await oracle.judge(TIDY_MS);
  assert.deepEqual(complaints, [], complaints.join("; "));
  lab.note(`every member has all ${lab.acknowledged().length} acknowledged writes`);
}

/** Waits for a Ready pod on a node that still exists, and returns the node's name. */
export function nodeOf(lab: KubernetesLab, app: string): Promise<string> {
  const isWanted = (pod: Item): boolean =>
    pod.metadata.labels?.["app"] === app && isReady(pod) && lab.nodes.some(({ name }) => name === pod.spec?.nodeName);
  return lab.until(`a Ready pod of ${app}`, async () => (await lab.api.list("pods")).find(isWanted)?.spec?.nodeName);
}

function containerIds(lab: KubernetesLab): Promise<string> {
  const output = "--output=jsonpath={.items[*].status.containerStatuses[*].containerID}";
  return lab.kubectl("get", "pods", "--selector=app in (ovnha,ovnha-gate)", output);
}
