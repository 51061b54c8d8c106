/** Trials of the manifests in deploy/kubernetes, each installed with the commands that it documents. */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { RECOVER } from "../lab/interruptions.ts";
import { KEYS } from "../lab/server.ts";
import { Hopeless } from "../wait-for.ts";
import { type Item, isReady } from "./api.ts";
import { mustUseExactly } from "./audit.ts";
import { reinstall } from "./damage.ts";
import { fetchPackage, installKeeper } from "./keeper.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Oracle } from "./oracle.ts";
import type { Trial } from "./trial.ts";

/** The keeper waits for several rounds before it acts, and removes its pods a minute after their last use. */
const KEEPER_MS = 480_000;

export const DEPLOYED: Readonly<Record<string, Trial>> = {
  "keeper-rejoins": {
    about: "master3 keeps only its .hdr files, and its pod crashes; the keeper rejoins it, and needs all of its rights",
    install: (lab) => installKeeper(lab, "master2"),
    damage: (lab) => keepOnlyHeaders(lab, "master3"),
    async act(lab, oracle) {
      const complaints = await oracle.judge(KEEPER_MS);
      const log = await lab.kubectl("logs", "deployment/ovnha", "--container=keeper");
      lab.note(log);
      if (complaints.length > 0 || !/ done: \(rejoin\).*master3/.test(log))
        throw new Error("the keeper did not repair master3");
      await mustUseExactly(lab, "ovnha-keeper");
    },
  },
  "check-dirs": {
    about: "check-dirs.patch.yaml keeps the servers of a wiped master1 off, until recover gives it new files",
    variants: ["folder"],
    async install(lab) {
      const patch = `${await fetchPackage(lab)}/check-dirs.patch.yaml`;
      await lab.kubectl("patch", "deployment", "ovn-central", "--patch-file", patch);
      await lab.kubectl("rollout", "status", "deployment/ovn-central");
    },
    async damage(lab) {
      await lab.wipe("master1");
      await lab.node("master1").powerOn();
      await lab.until("the check to refuse", async () => /REFUSED WIPED/.test(await checkLog(lab, "master1")));
      for (const key of KEYS)
        if (existsSync(lab.node("master1").path(`${lab.hostFolder}/ovn${key}_db.db`)))
          throw new Error(`${key} has started on master1`);
    },
    async act(lab, oracle) {
      await lab.operator.must(...RECOVER);
      await mustBeHealthy(oracle);
      // The check has remembered files that were still to join. The next start shows whether it accepts what became of them.
      await lab.kubectl("delete", "pod", "--selector=app=ovn-central", "--field-selector=spec.nodeName=master1");
    },
  },
  "drain-gate": {
    about: "with drain-gate.yaml, a drain waits while an old id votes, although all database pods are Ready",
    async install(lab) {
      await installKeeper(lab, "master2", false);
      await lab.kubectl("apply", "--filename", `${lab.operator.home}/deploy/kubernetes/drain-gate.yaml`);
      await lab.until("a drain to be allowed", () => mayDrain(lab, "master2"));
    },
    async damage(lab) {
      // A gate on the wiped node would be shut only because its own pod restarts.
      const [gate] = await podsOf(lab, "ovnha-gate");
      await reinstall(lab, gate?.spec?.nodeName === "master3" ? "master1" : "master3");
      await lab.until("the gate to shut", async () => !(await podsOf(lab, "ovnha-gate")).some(isReady));
    },
    async act(lab) {
      const areReady = async (): Promise<boolean> => (await podsOf(lab, "ovn-central")).filter(isReady).length === 3;
      // A pod that is not Ready would refuse the drain too, and one that has restarted is reported late.
      await lab.until("a refusal while all database pods are Ready", async () => {
        if (!(await areReady())) return false;
        if (await mayDrain(lab, "master2")) throw new Hopeless("a drain is allowed while an old id votes");
        return areReady();
      });
      await lab.until("the gate to name the old id", async () =>
        /duplicate-address/.test(await lab.kubectl("exec", "deployment/ovnha-gate", "--", "sh", "-c", "ovnha gate; :")),
      );
      await lab.operator.must(...RECOVER);
      await lab.until("a drain to be allowed again", () => mayDrain(lab, "master2"));
    },
  },
};

async function mustBeHealthy(oracle: Oracle): Promise<void> {
  const complaints = await oracle.judge();
  if (complaints.length > 0) throw new Error(complaints.join("; "));
}

async function podsOf(lab: KubernetesLab, app: string): Promise<Item[]> {
  return (await lab.api.list("pods")).filter(({ metadata }) => metadata.labels?.["app"] === app);
}

/** The start script then makes files that join, but not the files of the listeners, so its servers never start. */
async function keepOnlyHeaders(lab: KubernetesLab, name: string): Promise<void> {
  const node = lab.node(name);
  const folder = node.path(lab.hostFolder);
  await lab.until("the .hdr files", () => KEYS.every((key) => existsSync(`${folder}/ovn${key}_db.hdr`)));
  await node.powerOff();
  for (const file of readdirSync(folder)) if (!file.endsWith(".hdr")) rmSync(`${folder}/${file}`, { recursive: true });
  await lab.moreWrites();
  await node.powerOn();
  lab.note(`${name} has only its .hdr files, and has booted`);
}

/** Returns what the check has printed in the database pod of a node; nothing while its kubelet does not answer. */
async function checkLog(lab: KubernetesLab, node: string): Promise<string> {
  const pod = (await podsOf(lab, "ovn-central")).find(({ spec }) => spec?.nodeName === node);
  return lab.kubectl("logs", `pod/${pod?.metadata.name}`, "--container=check-dirs").catch(() => "");
}

/** Asks whether the database pod of a node may be evicted. */
function mayDrain(lab: KubernetesLab, node: string): Promise<boolean> {
  return lab.kubectl("drain", node, "--dry-run=server", "--pod-selector=app=ovn-central", "--timeout=4s").then(
    (output) => /evicting pod \S*ovn-central-/.test(output),
    (error: Error) => {
      if (/disruption budget/.test(error.message)) return false;
      throw error;
    },
  );
}
