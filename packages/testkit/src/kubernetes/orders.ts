/** What other processes can ask of a lab that stays up. */
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { foundingStory } from "./damage.ts";
import { installKubeOvnChart } from "./kube-ovn-chart.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Machine } from "./machine.ts";
import type { Oracle } from "./oracle.ts";

const JUDGE_MS = 20_000;

export const ORDERS = `off NODE...        cut the power
on NODE...         boot
wipe NODE...       cut the power, and empty the folder of the databases
add NODE...        boot a new node, from master0 to master9
remove NODE...     cut the power for good
chart              put Kube-OVN under Helm; the chart is ~/kubeovn/kube-ovn
empty-cni NODE...  empty the CNI folder
founding           make the founding story, and return when it is complete
ready              wait until all nodes and pods are Ready
before             tell the oracle that the damage is complete
judge              compare the site with its healthy state`;

async function follow(
  lab: KubernetesLab,
  oracle: Oracle | undefined,
  [verb, ...names]: readonly string[],
): Promise<string> {
  const nodes = (): Machine[] => names.map((name) => lab.node(name));
  if (verb === "off") await Promise.all(nodes().map((node) => node.powerOff()));
  else if (verb === "on") await Promise.all(nodes().map((node) => node.powerOn()));
  else if (verb === "wipe") await Promise.all(names.map((name) => lab.wipe(name)));
  else if (verb === "add") for (const name of names) await lab.addNode(name);
  else if (verb === "remove") for (const name of names) await lab.removeNode(name);
  else if (verb === "chart") await installKubeOvnChart(lab);
  else if (verb === "empty-cni") for (const name of names) lab.emptyCniFolder(name);
  else if (verb === "founding") await foundingStory(lab).then(() => oracle?.before());
  else if (verb === "ready") await lab.until("Ready", async () => (await lab.notReady()).length === 0);
  else if (verb === "before" && oracle !== undefined) oracle.before();
  else if (verb === "judge" && oracle !== undefined) {
    const complaints = await oracle.judge(JUDGE_MS);
    if (complaints.length > 0) throw new Error(complaints.join("\n"));
  } else throw new Error(`The orders are:\n${ORDERS}`);
  return "done";
}

export function takeOrders(lab: KubernetesLab, oracle: Oracle | undefined): void {
  createServer(async (request, response) => {
    try {
      response.end(await follow(lab, oracle, JSON.parse(await text(request))));
    } catch (error) {
      response.writeHead(400).end((error as Error).message);
    }
  }).listen(`${lab.folder}/orders.sock`);
}
