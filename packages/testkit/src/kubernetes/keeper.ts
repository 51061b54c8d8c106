/** Installs the keeper in the cluster, with the manifests and the commands of packages/cli/deploy/README.md. */
import { chmodSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import type { KubernetesLab } from "./lab.ts";
import { manifest } from "./manifests.ts";
import { siteText } from "./site-file.ts";

const DEPLOY = fileURLToPath(new URL("../../../cli/deploy", import.meta.url));
export const IMAGE = "registry.example/ovnha:0.7.0";
export const BACKUPS = "/var/backups/ovn";

/** Gives the nodes the image, and the operator the folder `deploy`. Returns the folder of the manifests. */
export async function fetchPackage(lab: KubernetesLab): Promise<string> {
  await lab.importOvnha(IMAGE);
  cpSync(DEPLOY, lab.operator.machine.path("home/deploy"), { recursive: true });
  return `${lab.operator.home}/deploy/kubernetes`;
}

/** The lab has no storage class. Like the volumes of many provisioners, this one is a folder that every user can write to. */
export async function addVolume(lab: KubernetesLab, node: string, path: string, storage: string): Promise<void> {
  mkdirSync(lab.node(node).path(path), { recursive: true });
  chmodSync(lab.node(node).path(path), 0o777);
  const terms = [{ matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }] }];
  const spec = {
    capacity: { storage },
    accessModes: ["ReadWriteOnce"],
    local: { path },
    nodeAffinity: { required: { nodeSelectorTerms: terms } },
  };
  await lab.apply([manifest("v1", "PersistentVolume", basename(path), { spec })]);
}

/** The keeper runs on `node`, which has the only volume for backups. Returns after the first backup. */
export async function installKeeper(lab: KubernetesLab, node: string, acts: boolean = true): Promise<void> {
  const folder = await fetchPackage(lab);
  await addVolume(lab, node, BACKUPS, "20Gi");

  const limits = "keeper: { may: [start, remove-ids, rejoin, hand-over], evidenceSeconds: 30 }\n";
  const site = `${await siteText(lab)}backups: ${BACKUPS}\n${acts ? limits : ""}`;
  writeFileSync(lab.operator.machine.path("home/deploy/kubernetes/site.yaml"), site);
  if (acts) await lab.kubectl("apply", "--filename", `${folder}/keeper-rights.yaml`);
  await lab.kubectl("apply", "--kustomize", folder);
  await lab.kubectl("create", "job", "--from", "cronjob/ovnha-backup", "ovnha-first-backup");
  await lab.kubectl("wait", "--for", "condition=complete", "--timeout", "3m", "job/ovnha-first-backup");
  await lab.kubectl("delete", "job", "ovnha-first-backup", "--cascade=foreground");
  await lab.kubectl("exec", "deployment/ovnha", "--", "ovnha", "status");
  lab.note("the keeper is installed, and has a backup");
}
