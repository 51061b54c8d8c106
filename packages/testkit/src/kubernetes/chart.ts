/** The founding story with nobody at the keyboard. The chart is installed and removed as docs/operate/install.md says. */
import { readdirSync } from "node:fs";
import { recordsBelow } from "../lab/oracle/evidence.ts";
import { succeeded } from "../lab/hub.ts";
import { DATABASES } from "../lab/server.ts";
import { textOf } from "../processes.ts";
import { Hopeless } from "../wait-for.ts";
import { AGENTS, agentsOn, pidOf } from "./agents.ts";
import { NAMESPACE } from "./api.ts";
import { mustLackNothing } from "./audit.ts";
import { addVolume, BACKUPS, fetchPackage, IMAGE } from "./keeper.ts";
import type { KubernetesLab } from "./lab.ts";
import { type Oracle, startOracle } from "./oracle.ts";
import type { Trial } from "./trial.ts";

/** The node of the keeper's volumes. The power cut takes it down too. */
const NODE = "master3";
const KEEPER = /ovnha\.mjs\0keep\0/;
const HELM_S = 330;
/** The keeper removes its pods a minute after their last use. */
const TIDY_MS = 240_000;

export const KEEPER_REBUILDS: Trial = {
  about: "helm installs a keeper with all rights; it heals the founding story alone; helm uninstall leaves OVN working",
  async install(lab) {
    await fetchPackage(lab);
    await addVolume(lab, NODE, BACKUPS, "20Gi");
    await addVolume(lab, NODE, "/var/lib/ovnha-state", "10Gi");
  },
  // The stage's oracle knows the site without the chart, so it judges what the removal leaves.
  async act(lab, withoutChart) {
    const may = "keeper.may={start,remove-ids,rejoin,hand-over,contain,rebuild}";
    const values = [`image=${IMAGE}`, may, "keeper.evidenceSeconds=60"].flatMap((value) => ["--set", value]);
    await helm(lab, "install", "ovnha", "deploy/chart", ...values);
    lab.note(await lab.kubectl("exec", "deployment/ovnha", "--", "ovnha", "status"));
    await lab.until("the keeper to be idle", () => lastEvent(lab) === "idle");
    const withChart = await startOracle(lab);
    try {
      await heal(lab, withChart, withoutChart);
    } finally {
      lab.note(keeperLog(lab));
    }
    mustLackNothing(lab);
    await mustBeLimited(lab);

    await helm(lab, "uninstall", "ovnha");
    const left = async (): Promise<string> => lab.kubectl("get", "pods,persistentvolumeclaims", "--output=name");
    await lab.until("the keeper and its claim to go", async () => !/\/ovnha-/.test(await left()));
    const hasBackup = recordsBelow(lab.node(NODE).path(BACKUPS), DATABASES.nb.name).includes("home-switch1");
    if (!hasBackup || !(await left()).includes("/ovn-backups")) throw new Error("the backups are gone");
    await lab.moreWrites();
  },
};

async function heal(lab: KubernetesLab, oracle: Oracle, other: Oracle): Promise<void> {
  await Promise.all(lab.nodes.map((node) => node.powerOff()));
  for (const name of ["master1", "master2"]) await lab.wipe(name);
  const acknowledged = lab.acknowledged().length;
  await Promise.all(lab.nodes.map((node) => node.powerOn()));
  const bootMs = performance.now();
  const since = (): string => `${Math.round((performance.now() - bootMs) / 1_000)} s after the last boot`;
  lab.note("the power was cut, master1 and master2 are wiped, and all have booted");
  await lab.until("the agents", () => lab.nodes.every((node) => agentsOn(node).length === AGENTS.length));
  for (const each of [oracle, other]) each.before();
  const keeper = await lab.until("the keeper", () => pidOf(lab.node(NODE), KEEPER));
  lab.note(`the keeper runs, ${since()}`);

  await lab.until("a write to the real cluster", () => {
    if (lab.acknowledged().length > acknowledged) return true;
    if (/ (failed|stopped): /.test(keeperLog(lab))) throw new Hopeless("the keeper has given up");
    return false;
  });
  lab.note(`the real cluster has acknowledged a write, ${since()} (goal: 180 s)`);
  lab.note(`the accidental cluster had acknowledged ${lab.acknowledged("other").length} writes`);

  const complaints = await oracle.judge(TIDY_MS);
  if (complaints.length > 0) throw new Error(complaints.join("; "));
  await lab.until("the keeper to be idle again", () => lastEvent(lab) === "idle");
  if (pidOf(lab.node(NODE), KEEPER) !== keeper) throw new Error("the keeper was restarted");
  if (!/ done: .*rebuild/.test(keeperLog(lab))) throw new Error("the keeper reports no rebuild");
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
    if (!/ovnha may (use|make) only/.test(answer)) throw new Error(`no policy has refused "${line}": ${answer}`);
  }
}

async function helm(lab: KubernetesLab, ...args: readonly string[]): Promise<void> {
  const { machine, home } = lab.operator;
  await machine.powerOn();
  lab.note(`operator$ helm ${args.join(" ")}`);
  lab.note(await succeeded(machine.start(["env", "-C", home, "helm", ...args, "--namespace", NAMESPACE], HELM_S)));
}

/** Reads the kubelet's files, because a kubectl twice a second would slow the repair that is timed. */
function keeperLog(lab: KubernetesLab): string {
  const pods = lab.node(NODE).path("var/log/pods");
  const files = readdirSync(pods, { recursive: true, encoding: "utf8" }).filter((path) =>
    /\/keeper\/\d+\.log$/.test(path),
  );
  return files
    .sort()
    .map((path) => textOf(`${pods}/${path}`).replace(/^\S+ \S+ \S /gm, ""))
    .join("");
}

function lastEvent(lab: KubernetesLab): string | undefined {
  return [...keeperLog(lab).matchAll(/^\S+ ([a-z-]+): /gm)].at(-1)?.[1];
}
