/** Reads what Kubernetes says about the masters of Kube-OVN. */
import type { KubeOvnMasters, MasterNode } from "../../../site/masters.ts";
import { unknownImage } from "../leader-checker.ts";
import { needsLabel, nodeSelectorsOf, parseNodes } from "../master-nodes.ts";
import type { Cluster } from "../own-pods.ts";
import type { Workload, Workloads } from "../workloads.ts";
import { kubectlGet, skipUnreadable } from "./kubectl-get.ts";

/** Lists the labelled nodes, usually with one kubectl process. Returns undefined unless the databases are clustered on nodes. */
export async function readMasters(
  at: Cluster,
  { central, addresses, clients = [] }: Workloads,
  pods: readonly unknown[],
  signal?: AbortSignal,
): Promise<KubeOvnMasters | undefined> {
  if (central.kind !== "Deployment" || addresses.length === 0) return undefined;
  return {
    nodeIps: addresses.map((address) => address.toLowerCase()),
    labelled: await labelledNodes(at, central, signal).catch(skipUnreadable),
    clients,
    unknownImage: unknownImage([...pods, { spec: central.podSpec }]),
  };
}

async function labelledNodes(at: Cluster, central: Workload, signal?: AbortSignal): Promise<MasterNode[] | undefined> {
  if (!needsLabel(central)) return undefined;
  const objects: unknown[] = [];
  for (const selector of nodeSelectorsOf(central))
    objects.push(...(await kubectlGet(at, ["nodes", `--selector=${selector}`], signal)));
  return parseNodes(objects);
}
