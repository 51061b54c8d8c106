/** A trial of the chart's disk guard on a site that lives on: upgrades, an API outage, one wiped master, and ovnha's removal. */
import assert from "node:assert/strict";
import { KEYS } from "../lab/server.ts";
import { pidOf } from "./agents.ts";
import { helm, NODE, TIDY_MS } from "./chart.ts";
import { boot, reinstall } from "./damage.ts";
import { installAsInGuide, temporaryPodsRemoved, upgradeAsInGuide } from "./guide.ts";
import { KeeperPod } from "./keeper-pod.ts";
import { installKubeOvnChart } from "./kube-ovn-chart.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Oracle } from "./oracle.ts";
import { CHECK } from "./replace-masters.ts";
import type { Trial } from "./trial.ts";

const START_SCRIPT = /^bash\0\/kube-ovn\/start-db\.sh/;
const SOUTHBOUND = /^ovsdb-server\0.*ovnsb_db\.db/;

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
    await oracle.acceptUpgrade();
    await mustRestartWithoutApi(lab);
    await mustLetFirstMasterJoin(lab, oracle);
    await mustEndWithRelease(lab, oracle);
  },
};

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
  await Promise.all(lab.nodes.map(({ name }) => lab.wipe(name)));
  await boot(lab);
  await lab.until("all masters to say that they are blocked", async () => {
    const log = await lab.kubectl("logs", "--selector=app=ovn-central").catch(() => "");
    return log.match(/BLOCKED[\s\S]*?ovnha recover --namespace kube-system/g)?.length === lab.nodes.length;
  });
  assert.deepEqual(oracle.emptyClusters(), []);

  await helm(lab, "uninstall", "ovnha");
  await lab.until("a new cluster to serve every pod's port", async () => {
    const servers = KEYS.flatMap((key) => lab.servers(key));
    const missing = await Promise.all(servers.map((each) => lab.pods.missingOn(each))).catch(() => undefined);
    return missing?.flat().length === 0;
  });
  await oracle.acceptNewCluster();
  await oracle.acceptUpgrade();
}
