/** Installs the keeper in the cluster, with the manifests and the commands of docs/operate/install.md. */
import { chownSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { KubernetesLab } from "./lab.ts";
import { siteText } from "./site-file.ts";

const DEPLOY = fileURLToPath(new URL("../../../cli/deploy/kubernetes", import.meta.url));
const IMAGE = "registry.example/ovnha:0.2.0";
const BACKUPS = "/var/backups/ovn";

/** Gives the nodes the image, and the operator the manifests. Returns their folder. */
export async function fetchPackage(lab: KubernetesLab): Promise<string> {
  await lab.importOvnha(IMAGE);
  cpSync(DEPLOY, lab.operator.machine.path("home/deploy"), { recursive: true });
  return `${lab.operator.home}/deploy`;
}

/** The keeper runs on `node`, which has the only volume for backups. Returns after the first backup. */
export async function installKeeper(lab: KubernetesLab, node: string, acts: boolean = true): Promise<void> {
  const folder = await fetchPackage(lab);
  mkdirSync(lab.node(node).path(BACKUPS), { recursive: true });
  chownSync(lab.node(node).path(BACKUPS), 1000, 1000);
  const terms = [{ matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }] }];
  const volume = {
    capacity: { storage: "20Gi" },
    accessModes: ["ReadWriteOnce"],
    hostPath: { path: BACKUPS },
    nodeAffinity: { required: { nodeSelectorTerms: terms } },
  };
  await lab.apply([
    { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "backups" }, spec: volume as object },
  ]);

  const limits = "keeper: { may: [start, remove-ids, rejoin, hand-over], evidenceSeconds: 30 }\n";
  const site = `${await siteText(lab)}backups: ${BACKUPS}\n${acts ? limits : ""}`;
  writeFileSync(lab.operator.machine.path("home/deploy/site.yaml"), site);
  if (acts) await lab.kubectl("apply", "--filename", `${folder}/keeper-rights.yaml`);
  await lab.kubectl("apply", "--kustomize", folder);
  await lab.kubectl("create", "job", "--from", "cronjob/ovnha-backup", "ovnha-first-backup");
  await lab.kubectl("wait", "--for", "condition=complete", "--timeout", "3m", "job/ovnha-first-backup");
  await lab.kubectl("delete", "job", "ovnha-first-backup", "--cascade=foreground");
  await lab.kubectl("exec", "deployment/ovnha", "--", "ovnha", "status");
  lab.note("the keeper is installed, and has a backup");
}
