/** Trials of the chart's disk guard on a site that lives on: upgrades, an API outage, one wiped master, and ovnha's removal. */
import assert from "node:assert/strict";
import { succeeded } from "../lab/hub.ts";
import { KEYS } from "../lab/server.ts";
import { pidOf } from "./agents.ts";
import { NAMESPACE } from "./api.ts";
import { helm, NODE, TIDY_MS } from "./chart.ts";
import { boot, reinstall } from "./damage.ts";
import { installAsInGuide, temporaryPodsRemoved, upgradeAsInGuide } from "./guide.ts";
import { KeeperPod } from "./keeper-pod.ts";
import { installKubeOvnChart } from "./kube-ovn-chart.ts";
import type { KubernetesLab } from "./lab.ts";
import { kubeOvn } from "./manifests.ts";
import type { Oracle } from "./oracle.ts";
import { CHECK } from "./replace-masters.ts";
import type { Trial } from "./trial.ts";

const START_SCRIPT = /^bash\0\/kube-ovn\/start-db\.sh/;
const SOUTHBOUND = /^ovsdb-server\0.*ovnsb_db\.db/;
const PATCH_S = 60;

export const DISK_GUARD: Trial = {
  about: "the disk guard survives upgrades, lets a wiped master join, and blocks nothing once ovnha is uninstalled",
  async install(lab) {
    await installKubeOvnChart(lab);
    await mustRefuseUnsafeRestart(lab);
    await upgradeAsInGuide(lab);
    await temporaryPodsRemoved(lab);
  },
  async act(lab, oracle) {
    await mustSurviveUpgrades(lab);
    await mustRestartPodsWithoutProof(lab);
    await oracle.acceptUpgrade();
    await mustRestartWithoutApi(lab);
    await mustLetFirstMasterJoin(lab, oracle);
    await mustEndWithRelease(lab, oracle);
  },
};

export const GUARD_AFTER_SPLIT: Trial = {
  about:
    "Kube-OVN is upgraded to split containers, and later wiped without ovnha's Deployment; its log admits a bootstrap",
  install: installAsInGuide,
  async act(lab, oracle) {
    await upgradeToSplit(lab);
    await mustGuardAgain(lab, /Unguarded: the databases of only 0 of 3/);

    await lab.kubectl("delete", "deployment/ovnha", "--cascade=foreground");
    const log = await wipeUntilBlocked(lab, oracle);
    assert.match(log, /Backups: master3:\/var\/backups\/ovnha/);
    const { output } = await lab.colleague.ovnha(["recover", "--namespace", NAMESPACE, "--dry-run"]);
    assert.match(output, /OVN_Northbound-\S+/, "recover names no backup");

    const [command = ""] = /kubectl .*\\\n.*admit-nb.*admit-sb.*/.exec(log) ?? [];
    await succeeded(lab.operator.machine.start(["sh", "-c", command], PATCH_S));
    await untilRefilled(lab, oracle);
  },
};

/** The upgrade keeps the patch, but only in the container that no longer runs a database. */
async function upgradeToSplit(lab: KubernetesLab): Promise<void> {
  const masters = { list: lab.nodes.map(({ address }) => address).join(","), count: lab.nodes.length };
  const objects = kubeOvn({ ...lab.settings, isSplit: true }, masters);
  await lab.apply(objects.filter(({ metadata }) => metadata.name === "ovn-central"));
  await lab.kubectl("rollout", "status", "deployment/ovn-central", "--timeout=280s");
}

/** The guard of version 0.6 has left no proof either. */
async function mustRestartPodsWithoutProof(lab: KubernetesLab): Promise<void> {
  await lab.kubectl("exec", "deployment/ovn-central", "--", "sh", "-c", "echo earlier >/var/run/ovn/.ovnha-guarded-sb");
  await mustGuardAgain(lab, /Unguarded: the pod/);
}

async function mustGuardAgain(lab: KubernetesLab, complaint: RegExp): Promise<void> {
  const { code, output } = await lab.operator.ovnha(CHECK);
  assert.equal(code, 1, "protect --check accepts a guard without proof");
  assert.match(output.replace(/\s+/g, " "), complaint);
  await upgradeAsInGuide(lab);
  await lab.until("the site to be protected again", async () => (await lab.operator.ovnha(CHECK)).code === 0);
  await temporaryPodsRemoved(lab);
}

/** A master without its label would not get its pod back. */
async function mustRefuseUnsafeRestart(lab: KubernetesLab): Promise<void> {
  const [label, value] = lab.settings.masterLabel;
  await lab.kubectl("label", "node/master2", `${label}-`);
  await assert.rejects(installAsInGuide(lab), /ovnha-disk-guard/);
  const log = await lab.kubectl("logs", "job/ovnha-disk-guard");
  lab.note(log);
  assert.match(log, /CANNOT_COME_BACK|master label/);
  assert.doesNotMatch(await lab.kubectl("get", "deployment/ovn-central", "--output=json"), /BASH_ENV/);
  await lab.kubectl("label", "node/master2", `${label}=${value}`);
}

async function mustSurviveUpgrades(lab: KubernetesLab): Promise<void> {
  const template = (): Promise<string> =>
    lab.kubectl("get", "deployment/ovn-central", "--output=jsonpath={.spec.template}");
  const patched = await template();
  const { env } = JSON.parse(patched).spec.containers[0];
  assert.equal(
    env.at(-1).name,
    "BASH_ENV",
    "the patch has moved the variables that Kube-OVN's scripts read by position",
  );
  await helm(lab, "upgrade", "kube-ovn", "kubeovn/kube-ovn");
  await helm(lab, "upgrade", "kube-ovn", "kubeovn/kube-ovn", "--server-side=false");
  await lab.installKubeOvn();
  await upgradeAsInGuide(lab);
  assert.equal(await template(), patched, "an upgrade has changed ovn-central");
  await lab.operator.must(...CHECK);
}

async function mustRestartWithoutApi(lab: KubernetesLab): Promise<void> {
  const node = lab.node("master2");
  const before = pidOf(node, SOUTHBOUND);
  await lab.withoutApi(async () => {
    await node.run("sh", "-c", `kill -KILL ${pidOf(node, START_SCRIPT)}`);
    await lab.until("the container to restart", () => (pidOf(node, SOUTHBOUND) ?? before) !== before);
    for (const key of KEYS)
      await lab.until(`${key} to connect`, async () => (await lab.server(node.name, key).row())?.connected);
  });
}

async function mustLetFirstMasterJoin(lab: KubernetesLab, oracle: Oracle): Promise<void> {
  const keeper = new KeeperPod(lab, NODE);
  await reinstall(lab, "master1");
  const bootedMs = Date.now();
  await boot(lab);
  oracle.before();
  const done = await keeper.says(/^done: \(remove-ids\)/, bootedMs);
  await keeper.says(/^idle/, done.atMs);
  const complaints = [...(await oracle.judge(TIDY_MS)), ...oracle.emptyClusters()];
  assert.deepEqual(complaints, [], complaints.join("; "));
}

async function mustEndWithRelease(lab: KubernetesLab, oracle: Oracle): Promise<void> {
  await lab.kubectl("scale", "deployment/ovnha", "--replicas=0");
  await lab.kubectl("wait", "--for=delete", "pod", "--selector=app=ovnha");
  await wipeUntilBlocked(lab, oracle);
  await helm(lab, "uninstall", "ovnha");
  await untilRefilled(lab, oracle);
}

/** Returns the last lines of the masters' logs. */
async function wipeUntilBlocked(lab: KubernetesLab, oracle: Oracle): Promise<string> {
  await Promise.all(lab.nodes.map(({ name }) => lab.wipe(name)));
  await boot(lab);
  const log = await lab.until("all masters to say that they are blocked", async () => {
    const text = await lab.kubectl("logs", "--selector=app=ovn-central").catch(() => "");
    const explanations = text.match(/BLOCKED Northbound and Southbound[\s\S]*?ovnha recover --namespace kube-system/g);
    return explanations?.length === lab.nodes.length ? text : undefined;
  });
  assert.deepEqual(oracle.emptyClusters(), []);
  return log;
}

async function untilRefilled(lab: KubernetesLab, oracle: Oracle): Promise<void> {
  await lab.until("a new cluster to serve every pod's port", async () => {
    const servers = KEYS.flatMap((key) => lab.servers(key));
    const missing = await Promise.all(servers.map((each) => lab.pods.missingOn(each))).catch(() => undefined);
    return missing?.flat().length === 0;
  });
  await oracle.acceptNewCluster();
  await oracle.acceptUpgrade();
}
