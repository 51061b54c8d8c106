/** A trial in which all masters lose their databases, the backups and the keeper's state, and only the bucket has the data. */
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { assignments, OFFSITE_LOSS_MS } from "../lab/bucket.ts";
import { cutPowerDuringWrites, mustHaveWrites } from "../lab/timed-writes.ts";
import { NAMESPACE } from "./api.ts";
import { firstBackupRemoved, helm, keeperLog, NODE, ONLY_PROPOSES } from "./chart.ts";
import { emptyCniFolders, powerCut } from "./damage.ts";
import { KeeperPod } from "./keeper-pod.ts";
import { fetchPackage, IMAGE } from "./keeper.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Trial } from "./trial.ts";

const INSTALL = ["install", "ovnha", "deploy/chart", `--set=image=${IMAGE},hostPath.node=${NODE}`, ONLY_PROPOSES];

export const OFFSITE: Trial = {
  about: "clients write, all masters and the chart's volumes are wiped, and a new machine recovers from the bucket",
  holdsRefill: true,
  async install(lab) {
    await fetchPackage(lab);
    await mustRefuseRam(lab);
    const s3 = await lab.startBucket();
    const install = [...INSTALL, `--set=offsite=s3://${s3.bucket}/site,retention.days=7`];
    await assert.rejects(helm(lab, ...install), /ovnha-offsite.*AWS_ACCESS_KEY_ID/);
    await createOffsiteSecret(lab);
    await helm(lab, ...install);
    assert.match(await s3.curl(s3.bucket), /<Key>site\/OVN_Northbound-/, "the first backup was not uploaded");
    await new KeeperPod(lab, NODE).says(/^idle/);
    await firstBackupRemoved(lab);
    lab.colleague.variables = assignments(s3.env);
  },
  async act(lab, oracle) {
    const earlier = lab.acknowledged();
    const cut = await cutPowerDuringWrites(lab.server("master1", "nb"), lab.nodes, OFFSITE_LOSS_MS);
    rmSync(lab.node(NODE).path("/var/backups/ovnha"), { recursive: true });
    await powerCut(lab, ["master1", "master2", "master3"]);
    await lab.moreWrites(2, "other");
    await emptyCniFolders(lab);
    // The restarted pod has no saved state, so it may upload the empty cluster. The recovery must not choose that.
    await new KeeperPod(lab, NODE).says(/^limits/, cut.atMs);
    oracle.before();

    await lab.colleague.must("recover", "--namespace", NAMESPACE, "--yes").finally(async () => {
      lab.note(keeperLog(lab));
      lab.note(await lab.kubectl("logs", "deployment/ovnha", "--container=continuous-backup"));
    });
    lab.note(await mustHaveWrites(lab.server("master1", "nb"), cut, earlier));
  },
};

/** Gives the chart the keys of the lab's bucket. */
export async function createOffsiteSecret(lab: KubernetesLab): Promise<void> {
  const literals = assignments((await lab.startBucket()).env).map((assignment) => `--from-literal=${assignment}`);
  await lab.kubectl("create", "secret", "generic", "ovnha-offsite", ...literals);
}

/** Most of a node's /var is in RAM, as on Harvester. */
async function mustRefuseRam(lab: KubernetesLab): Promise<void> {
  await assert.rejects(helm(lab, ...INSTALL, "--set=hostPath.path=/var/ovnha"), /ovnha-first-backup/);
  const log = await lab.kubectl("logs", "job/ovnha-first-backup", "--container=take");
  lab.note(log);
  assert.match(log, /acceptInRam/, "the first backup does not explain its refusal");
  await helm(lab, "uninstall", "ovnha");
  await lab.kubectl("wait", "--for=delete", "pod", "--selector=app=ovnha", "--timeout=3m");
}
