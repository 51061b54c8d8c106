/** Outages in which nobody types a command. The chart is installed and removed as docs/operate/install.md says. */
import { existsSync, readdirSync } from "node:fs";
import { recordsBelow } from "../lab/oracle/evidence.ts";
import { succeeded } from "../lab/hub.ts";
import { mustMeetOutageGoal } from "../lab/outage-goal.ts";
import { DATABASES } from "../lab/server.ts";
import { textOf } from "../processes.ts";
import { Hopeless } from "../wait-for.ts";
import { AGENTS, agentsOn, pidOf } from "./agents.ts";
import { NAMESPACE } from "./api.ts";
import { mustLackNothing } from "./audit.ts";
import { emptyCniFolders } from "./damage.ts";
import { addVolume, BACKUPS, fetchPackage, IMAGE } from "./keeper.ts";
import type { KubernetesLab } from "./lab.ts";
import { type Oracle, startOracle } from "./oracle.ts";
import type { Trial } from "./trial.ts";

/** The node of the keeper's volumes. The power cut takes it down too. */
export const NODE = "master3";
export const KEEPER = /ovnha\.mjs\0keep\0/;
/** A keeper that may repair nothing gets no disk guard either. */
export const ONLY_PROPOSES = "--set-json=keeper.may=[]";
const HELM_S = 330;
/** The keeper removes its pods a minute after their last use. */
export const TIDY_MS = 240_000;

type Outage = {
  /** The keeper gets its rights from a helm upgrade. */
  readonly isUpgraded?: boolean;
  readonly wiped: readonly string[];
  /** Happens while all nodes are off. */
  readonly meanwhile?: (lab: KubernetesLab) => Promise<unknown>;
  /** Happens when their agents run again. */
  readonly afterBoot?: (lab: KubernetesLab) => Promise<unknown>;
  readonly afterWrite?: (lab: KubernetesLab) => Promise<unknown>;
};

export const CHART: Readonly<Record<string, Trial>> = {
  "keeper-rebuilds": trialOf("the founding story", { wiped: ["master1", "master2"], afterBoot: emptyCniFolders }),
  "keeper-evicted": trialOf("a power cut that wipes master2 and master3, and evicts the keeper's pod", {
    isUpgraded: true,
    wiped: ["master2", "master3"],
    async meanwhile(lab) {
      await reportNetwork(lab, false);
      // Kubernetes does this to the pods of a node that is off for five minutes. The next pod has only the volumes of the first.
      await lab.kubectl("delete", "pod", "--selector=app=ovnha", "--wait=false");
    },
    afterWrite: (lab) => reportNetwork(lab, true),
  }),
};

/** Kube-OVN's agent reports whether its node reaches the gateway, and Kubernetes taints a node that does not. */
async function reportNetwork(lab: KubernetesLab, works: boolean): Promise<void> {
  const patch = { status: { conditions: [{ type: "NetworkUnavailable", status: works ? "False" : "True" }] } };
  const names = lab.nodes.map(({ name }) => name);
  await lab.kubectl("patch", "node", ...names, "--subresource=status", `--patch=${JSON.stringify(patch)}`);
  await lab.until("the taints to follow", async () =>
    (await lab.api.list("nodes")).every(
      ({ spec }) => (spec?.taints ?? []).some(({ key }) => key.endsWith("/network-unavailable")) !== works,
    ),
  );
}

function trialOf(story: string, outage: Outage): Trial {
  return {
    about: `the chart's keeper heals this alone, and helm uninstall leaves OVN working: ${story}`,
    holdsRefill: true,
    async install(lab) {
      await fetchPackage(lab);
      await addVolume(lab, NODE, BACKUPS, "20Gi");
      await addVolume(lab, NODE, "/var/lib/ovnha-state", "10Gi");
    },
    // The stage's oracle knows the site without the chart, so it judges what the removal leaves.
    async act(lab, withoutChart) {
      await install(lab, outage);
      const withChart = await startOracle(lab);
      const seconds = await heal(lab, outage, withChart, withoutChart).finally(() => lab.note(keeperLog(lab)));
      mustLackNothing(lab);
      await mustBeLimited(lab);
      await uninstall(lab);
      mustMeetOutageGoal(seconds);
    },
  };
}

export async function install(lab: KubernetesLab, { isUpgraded }: Outage): Promise<void> {
  const may = "keeper.may={start,remove-ids,rejoin,hand-over,contain,rebuild}";
  const rights = ["--set", may, "--set", "keeper.evidenceSeconds=60"];
  const values = [`--set=image=${IMAGE},backups.continuous=false`, ...(isUpgraded ? [ONLY_PROPOSES] : rights)];
  await helm(lab, "install", "ovnha", "deploy/chart", ...values);
  if (isUpgraded) await helm(lab, "upgrade", "ovnha", "deploy/chart", "--reuse-values", ...rights);
  await lab.until("the keeper to be idle", () => / limits: .*rebuild\n\S+ idle: /.test(keeperLog(lab)));
  await lab.kubectl("exec", "deployment/ovnha", "--", "ovnha", "status");
  await firstBackupRemoved(lab);
}

/** Kubernetes removes the first backup's pod after Helm has returned, and the oracle must not take it for a part of the site. */
export async function firstBackupRemoved(lab: KubernetesLab): Promise<void> {
  await lab.until("the pod of the first backup to go", async () =>
    (await lab.api.list("pods")).every(({ metadata }) => !metadata.name.startsWith("ovnha-first-backup")),
  );
}

async function uninstall(lab: KubernetesLab): Promise<void> {
  await helm(lab, "uninstall", "ovnha");
  const left = async (): Promise<string> => lab.kubectl("get", "pods,persistentvolumeclaims", "--output=name");
  await lab.until("the keeper and its claim to go", async () => !/\/ovnha-/.test(await left()));
  const hasBackup = recordsBelow(lab.node(NODE).path(BACKUPS), DATABASES.nb.name).includes("home-switch1");
  if (!hasBackup || !(await left()).includes("/ovn-backups")) throw new Error("the backups are gone");
  await lab.moreWrites();
}

/** Returns the seconds from the last boot to the first acknowledged write. A keeper that has lost its memory never gets there. */
async function heal(lab: KubernetesLab, outage: Outage, oracle: Oracle, other: Oracle): Promise<number> {
  await Promise.all(lab.nodes.map((node) => node.powerOff()));
  for (const name of outage.wiped) await lab.wipe(name);
  await outage.meanwhile?.(lab);
  const [real, accidental] = [lab.acknowledged().length, lab.acknowledged("other").length];
  await Promise.all(lab.nodes.map((node) => node.powerOn()));
  const bootMs = performance.now();
  const sinceBoot = (): number => Math.ceil((performance.now() - bootMs) / 1_000);
  lab.note(`the power was cut, ${outage.wiped.join(" and ")} are wiped, and all have booted`);
  await lab.until("the agents", () => lab.nodes.every((node) => agentsOn(node).length === AGENTS.length));
  for (const each of [oracle, other]) each.before();
  const keeper = await lab.until("the keeper", () => pidOf(lab.node(NODE), KEEPER));
  lab.note(`the keeper runs, ${sinceBoot()} s after the last boot`);
  await outage.afterBoot?.(lab);

  await lab.until("a write to the real cluster", () => {
    if (lab.acknowledged().length > real) return true;
    if (/ (failed|stopped|needs-person): /.test(keeperLog(lab))) throw new Hopeless("the keeper has given up");
    return false;
  });
  const seconds = sinceBoot();
  lab.note(`writes have returned, ${seconds} s after the last boot`);
  lab.note(`an accidental cluster had acknowledged ${lab.acknowledged("other").length - accidental} writes`);
  await outage.afterWrite?.(lab);

  const complaints = await oracle.judge(TIDY_MS);
  if (complaints.length > 0) throw new Error(complaints.join("; "));
  await lab.until("the keeper to be idle again", () => keeperState(lab) === "idle");
  if (pidOf(lab.node(NODE), KEEPER) !== keeper) throw new Error("the keeper was restarted");
  if (!/ done: \(rebuild\)/.test(keeperLog(lab))) throw new Error("the keeper reports no rebuild");
  return seconds;
}

/** The admission policies of a keeper that rebuilds still refuse what a recovery does not need. */
async function mustBeLimited(lab: KubernetesLab): Promise<void> {
  for (const line of [
    "delete pod --selector=app=ovs --dry-run=server",
    "exec daemonset/kube-ovn-cni -- true",
    "run other --image=none --dry-run=server",
  ]) {
    const as = `--as=system:serviceaccount:${NAMESPACE}:ovnha`;
    const answer = await lab.kubectl(as, ...line.split(" ")).catch((error: Error) => error.message);
    if (!/ovnha may (use|create) only/.test(answer)) throw new Error(`no policy has refused "${line}": ${answer}`);
  }
}

export async function helm(lab: KubernetesLab, ...args: readonly string[]): Promise<void> {
  const { machine, home } = lab.operator;
  await machine.powerOn();
  lab.note(`operator$ helm ${args.join(" ")}`);
  lab.note(await succeeded(machine.start(["env", "-C", home, "helm", ...args, "--namespace", NAMESPACE], HELM_S)));
}

/** Reads the kubelet's files, because a kubectl twice a second would slow the repair that is timed. */
export function keeperLog(lab: KubernetesLab, node: string = NODE): string {
  const pods = lab.node(node).path("var/log/pods");
  // The kubelet removes the folders of the keeper's short-lived pods at any time, so those are not entered.
  const folders = readdirSync(pods).map((pod) => `${pods}/${pod}/keeper`);
  const files = folders.filter(existsSync).flatMap((each) => readdirSync(each).map((name) => `${each}/${name}`));
  // Each file begins with a time.
  const texts = files.map(textOf).sort();
  return texts.join("").replace(/^\S+ \S+ \S /gm, "");
}

/** Other events, such as a change of quorum or of the protection, can follow the last change of state. */
export function keeperState(lab: KubernetesLab): string | undefined {
  return [...keeperLog(lab).matchAll(/^\S+ (idle|waiting|acting|stopped|needs-person): /gm)].at(-1)?.[1];
}
