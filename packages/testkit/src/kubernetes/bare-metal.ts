/** The two procedures of docs/operate/install.md: protect Kube-OVN without a storage class, and restore from the chart's backups. */
import { recordsBelow } from "../lab/oracle/evidence.ts";
import { DATABASES } from "../lab/server.ts";
import { NAMESPACE } from "./api.ts";
import { helm, keeperLog, ONLY_PROPOSES } from "./chart.ts";
import { emptyCniFolders, powerCut } from "./damage.ts";
import { fetchPackage, IMAGE } from "./keeper.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Trial } from "./trial.ts";

const NODE = "master3";
const DIRECTORY = "/var/backups/ovnha";
const INSTALL = ["install", "ovnha", "deploy/chart", `--set=image=${IMAGE},backups.continuous=false`, ONLY_PROPOSES];

export const BARE_METAL: Trial = {
  about: "the chart installs without a storage class; after all masters are wiped, new machines find its backups",
  holdsRefill: true,
  variants: ["tls"],
  async install(lab) {
    await fetchPackage(lab);
  },
  async act(lab, oracle) {
    await mustRefuseWithoutStorage(lab);
    await installOnHostPath(lab);
    await mustExplainFailedBackup(lab);
    await lab.moreWrites();
    const saved = lab.acknowledged();
    await saveEmergencyBackup(lab);

    await powerCut(lab, ["master1", "master2", "master3"]);
    await lab.moreWrites(2, "other");
    await emptyCniFolders(lab);
    oracle.before();
    await lab.until("the keeper's pod to restart", () => inKeeper(lab, "echo running").catch(() => false));
    const { output, kubectlCalls } = await lab.colleague.ovnha(["recover", "--namespace", NAMESPACE, "--dry-run"]);
    if (!/OVN_Northbound-\S+\.db/.test(output)) throw new Error("recover names no backup");
    if (!kubectlCalls.some((call) => call.includes("--container=keeper")))
      throw new Error("recover did not use the keeper's pod");

    await lab.kubectl("scale", "deployment/ovnha", "--replicas=0");
    await lab.kubectl("delete", "pod", "--selector=app=ovnha");
    await lab.operator.must("restore", "--namespace", NAMESPACE, "--yes");
    const ports = await lab.server(NODE, "nb").select("Logical_Switch_Port", ["name"]);
    const lost = saved.filter((name) => !ports.some((port) => port["name"] === name));
    if (lost.length > 0) throw new Error(`${lost.length} ports of the emergency backup were not restored`);
    await helm(lab, "uninstall", "ovnha");
    if (!recordsBelow(lab.node(NODE).path(`${DIRECTORY}/ovn-backups`), DATABASES.nb.name).includes("home-switch1"))
      throw new Error("the backups are gone after helm uninstall");
  },
};

function inKeeper(lab: KubernetesLab, script: string): Promise<string> {
  return lab.kubectl("exec", "deployment/ovnha", "--", "sh", "-ec", script);
}

async function mustRefuseWithoutStorage(lab: KubernetesLab): Promise<void> {
  const answer = String(await helm(lab, ...INSTALL, "--timeout=20s").catch((error: Error) => error.message));
  lab.note(answer);
  if (!/--set hostPath\.node=/.test(answer)) throw new Error("helm does not name the missing storage");
  if ((await lab.kubectl("get", "persistentvolumeclaims", "--output=name")).includes("ovn-backups"))
    throw new Error("the refused installation has created objects");
}

async function installOnHostPath(lab: KubernetesLab): Promise<void> {
  await lab.until("the kubelet to report the image", async () =>
    JSON.stringify((await lab.api.list("nodes")).find(({ metadata }) => metadata.name === NODE)).includes(IMAGE),
  );
  await helm(lab, ...INSTALL, "--set", "imagePullPolicy=Never", "--set", `hostPath.node=${NODE}`);
  await lab.until("the keeper to be idle", () => / idle: /.test(keeperLog(lab)));
  lab.note(keeperLog(lab));
  lab.note(await inKeeper(lab, "ovnha backup list; test -w /var/backups/ovn"));
  const mode = (await inKeeper(lab, "stat -L -c %a /var/run/tls/key")).trim();
  if (mode !== "440") throw new Error(`the TLS key has mode ${mode}`);
}

/** Runs the backup job against client ports that are closed. Its error must be about those ports, and not about kubectl. */
async function mustExplainFailedBackup(lab: KubernetesLab): Promise<void> {
  const create = ["create", "job", "closed-ports", "--from=cronjob/ovnha-backup", "--dry-run=client", "--output=json"];
  const job = JSON.parse(await lab.kubectl(...create));
  const members = lab.nodes.map(({ name, address }) => ({ name, address, nb: `tcp:${address}:1` }));
  job.metadata.namespace = NAMESPACE;
  job.spec.backoffLimit = 0;
  Object.assign(job.spec.template.spec.initContainers.at(-1), {
    command: ["sh", "-c", 'echo "$0" >/tmp/site.yaml; ovnha backup take --site /tmp/site.yaml --db nb --into /tmp'],
    args: [JSON.stringify({ profile: "kube-ovn", members })],
  });
  await lab.apply([job]);
  await lab.kubectl("wait", "job/closed-ports", "--for=condition=failed", "--timeout=3m");
  const log = await lab.kubectl("logs", "job/closed-ports", "--container=take");
  lab.note(log);
  if (!log.includes("from any server") || log.includes("kubectl"))
    throw new Error("the backup job hides the cause of its failure");
  await lab.kubectl("delete", "job", "closed-ports");
}

/** Puts the newest backup where the keeper saves an emergency backup if the backup directory is not writable. */
async function saveEmergencyBackup(lab: KubernetesLab): Promise<void> {
  lab.note(await inKeeper(lab, 'cd "$XDG_STATE_HOME"/ovnha/*/; ovnha backup take --into rescued'));
}
