/** Trials in which a new cluster has replaced the site's data and is in use. The keeper must alert, and leave that cluster in service. */
import assert from "node:assert/strict";
import { KEYS } from "../lab/server.ts";
import { Hopeless } from "../wait-for.ts";
import { NAMESPACE } from "./api.ts";
import { keeperState, NODE } from "./chart.ts";
import { boot } from "./damage.ts";
import { installAsInGuide, installWithoutGuard, temporaryPodsRemoved, upgradeAsInGuide } from "./guide.ts";
import { KeeperPod } from "./keeper-pod.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Oracle } from "./oracle.ts";
import { CHECK } from "./replace-masters.ts";
import type { Trial } from "./trial.ts";

/** Longer than the keeper waits for its evidence, so it has had the chance to act. */
const OBSERVED_MS = 120_000;
const NEW_PODS = 10;

export const NEW_CLUSTER: Readonly<Record<string, Trial>> = {
  "refill-unguarded": {
    about: "without the disk guard, all masters are wiped and the controller refills first; the keeper only alerts",
    install: installWithoutGuard,
    async act(lab, oracle) {
      const sinceMs = Date.now();
      await Promise.all(lab.nodes.map(({ name }) => lab.wipe(name)));
      // The keeper starts late, as it does when its pod moves to another node.
      await lab.kubectl("scale", "deployment/ovnha", "--replicas=0");
      await lab.kubectl("delete", "pod", "--selector=app=ovnha", "--force");
      await lab.pods.create("outage", NEW_PODS);
      await boot(lab);
      await untilInUse(lab, oracle, sinceMs);
      await lab.kubectl("scale", "deployment/ovnha", "--replicas=1");
      await mustOnlyAlert(lab, sinceMs);
    },
  },
  reinstalled: {
    about: "Kube-OVN is removed, and installed again on empty disks with fewer pods; the keeper only alerts",
    install: installAsInGuide,
    async act(lab, oracle) {
      const sinceMs = Date.now();
      await lab.uninstallKubeOvn();
      await lab.until("the keeper to notice", () => new KeeperPod(lab, NODE).log.includes("no ovn-central"));
      await lab.pods.reset("new", NEW_PODS);
      await lab.installKubeOvn();
      await untilInUse(lab, oracle, sinceMs);
      await mustOnlyAlert(lab, sinceMs);
      await mustProtectAgain(lab);
      await oracle.acceptUpgrade();
    },
  },
};

/** Runs the commands of the guide's section on a reinstallation. */
async function mustProtectAgain(lab: KubernetesLab): Promise<void> {
  const record = await lab.kubectl("get", "configmap/ovnha-disk-guard-record", "--ignore-not-found");
  assert.equal(record, "", "the disk guard's record has outlived ovn-central");
  await lab.operator.ovnha(["accept", "--yes", "--namespace", NAMESPACE]);
  await upgradeAsInGuide(lab);
  await lab.until("the new installation to be protected", async () => (await lab.operator.ovnha(CHECK)).code === 0);
  await temporaryPodsRemoved(lab);
}

/** Waits until all members serve the ports of all pods. From then on, the oracle requires the new cluster's rows and writes. */
async function untilInUse(lab: KubernetesLab, oracle: Oracle, sinceMs: number): Promise<void> {
  await untilWhilePassive(lab, sinceMs, "the new cluster to serve every pod's port", async () => {
    const missing = await Promise.all(KEYS.flatMap((key) => lab.servers(key)).map((each) => lab.pods.missingOn(each)));
    return missing.flat().length === 0;
  });
  await oracle.acceptNewCluster();
  lab.note("the new cluster has a port for every pod");
}

async function mustOnlyAlert(lab: KubernetesLab, sinceMs: number): Promise<void> {
  const keeper = new KeeperPod(lab, NODE);
  let firstMs: number | undefined;
  await untilWhilePassive(lab, sinceMs, "the keeper to examine the new cluster for long enough", async () => {
    const atMs = await keeper.nextRound();
    firstMs ??= atMs;
    return atMs - firstMs >= OBSERVED_MS;
  });
  lab.note(keeper.log);
  assert.equal(keeperState(lab), "needs-person", "the keeper does not alert");
  await lab.moreWrites(1, "other");
}

/** Waits for a condition, and throws as soon as the keeper has begun an action. */
async function untilWhilePassive(
  lab: KubernetesLab,
  sinceMs: number,
  what: string,
  condition: () => Promise<boolean>,
): Promise<void> {
  const keeper = new KeeperPod(lab, NODE);
  await lab.until(what, async () => {
    const isMet = await condition().catch(() => false);
    const action = keeper.events.find(({ atMs, name }) => atMs >= sinceMs && name === "acting");
    if (action === undefined) return isMet;
    lab.note(keeper.log);
    throw new Hopeless(`the keeper has acted: ${action.text}`);
  });
}
