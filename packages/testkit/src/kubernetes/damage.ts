/** What happens to a site in Kubernetes. */
import { KEYS } from "../lab/server.ts";
import { AGENTS, agentsOn } from "./agents.ts";
import { isReady } from "./api.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Machine } from "./machine.ts";

/** Cuts the power of all nodes, wipes some, and boots all that are not in `stayOff`. Returns when their servers answer. */
export async function powerCut(
  lab: KubernetesLab,
  wiped: readonly string[],
  stayOff: readonly string[] = [],
): Promise<void> {
  await Promise.all(lab.nodes.map((node) => node.powerOff()));
  for (const name of wiped) await lab.wipe(name);
  lab.note(`the power is cut; wiped: ${wiped.join(", ") || "none"}; stay off: ${stayOff.join(", ") || "none"}`);
  const back = lab.nodes.filter(({ name }) => !stayOff.includes(name));
  await Promise.all(back.map((node) => node.powerOn()));
  for (const node of back)
    for (const key of KEYS) await lab.until(`${key} on ${node.name} to answer`, () => lab.server(node.name, key).row());
  lab.note("the nodes have booted, and their servers answer");
}

/** Boots nodes, and returns when their agents run. Their database servers may never start. */
export async function boot(lab: KubernetesLab, nodes: readonly Machine[] = lab.nodes): Promise<void> {
  await Promise.all(nodes.map((node) => node.powerOn()));
  await lab.until("the agents", () => nodes.every((node) => agentsOn(node).length === AGENTS.length));
}

/** Wipes one node while the others go on, and boots it. */
export async function reinstall(lab: KubernetesLab, name: string): Promise<void> {
  await lab.wipe(name);
  await lab.moreWrites();
  await lab.node(name).powerOn();
  await lab.until(`nb on ${name} to answer`, () => lab.server(name, "nb").row());
  lab.note(`${name} is wiped, and has booted`);
}

/** A boot refills the folders, so they are emptied when the agents run. Returns when the nodes are NotReady. */
export async function emptyCniFolders(lab: KubernetesLab): Promise<void> {
  const on = lab.nodes.filter((node) => node.isOn);
  for (const node of on) {
    const { name } = node;
    // The API server still shows the containers from before a power cut for a while, so the node itself is asked.
    await lab.until(`the agents on ${name}`, () => agentsOn(node).length === AGENTS.length);
    lab.emptyCniFolder(name);
  }
  await lab.until("the nodes to be NotReady", async () =>
    (await lab.api.list("nodes")).every((each) => !isReady(each) || !lab.node(each.metadata.name).isOn),
  );
  lab.note("the CNI folders are empty, and the nodes are NotReady");
}

/** The founding story. master1 creates a new cluster, master2 joins it, and the clients write to it. master3 has the content. */
export async function foundingStory(lab: KubernetesLab): Promise<void> {
  await powerCut(lab, ["master1", "master2"]);
  await lab.moreWrites(2, "other");
  if (!(await lab.pods.isRefillHeld())) await lab.pods.untilOn(lab.server("master1", "nb"));
  await lab.until(
    "an agent to register in the accidental cluster",
    async () => (await lab.server("master1", "sb").select("Chassis", ["name"])).length > 0,
  );
  lab.note("the controller and the agents write to the accidental cluster");
  // The file of the primary network is not Kube-OVN's to put back, and a hosted control plane has no node of the workloads.
  if (!lab.settings.hasOperator && !lab.settings.isHosted) await emptyCniFolders(lab);
}
