/** Reads what Kubernetes says about the masters of Kube-OVN. */
import type { KubeOvnMasters, MasterNode } from "../../../site/masters.ts";
import { databaseContainers, unknownImage, versionOfImage } from "../leader-checker.ts";
import { needsLabel, nodeSelectorsOf, parseNodes } from "../master-nodes.ts";
import { type Cluster, mainContainer } from "../own-pods.ts";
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
    isRollingOut: databaseContainers(pods).some((container) => container.addresses.join() !== addresses.join()),
    unknownImage: unknownImage([...pods, { spec: central.podSpec }]),
    onEmptyDisk: addresses.length > 1 ? "cluster" : modelOfOneMaster(central),
  };
}

/** Since v1.17.0, a single address in `NODE_IPS` means standalone databases, unless the node has clustered files. */
function modelOfOneMaster(central: Workload): KubeOvnMasters["onEmptyDisk"] {
  const version = versionOfImage(mainContainer(central).image ?? "");
  if (version === undefined) return undefined;
  return version.localeCompare("1.17.0", "en", { numeric: true }) < 0 ? "cluster" : "standalone";
}

async function labelledNodes(at: Cluster, central: Workload, signal?: AbortSignal): Promise<MasterNode[] | undefined> {
  // With this variable, the Raft addresses need not be those that the Nodes report.
  const hasOwnAddress = central.podSpec.containers.some(({ env }) =>
    env?.some(({ name }) => name === "DB_CLUSTER_ADDR"),
  );
  if (hasOwnAddress || !needsLabel(central)) return undefined;
  const objects: unknown[] = [];
  for (const selector of nodeSelectorsOf(central))
    objects.push(...(await kubectlGet(at, ["nodes", `--selector=${selector}`], signal)));
  return parseNodes(objects);
}

/** Returns the internal addresses of a Node. The list is empty if the Node does not exist or cannot be read. */
export async function readNodeAddresses(at: Cluster, name: string, signal?: AbortSignal): Promise<readonly string[]> {
  const objects = await kubectlGet(at, ["nodes", `--field-selector=metadata.name=${name}`], signal).catch(
    skipUnreadable,
  );
  return parseNodes(objects ?? [])?.find((node) => node.name === name)?.addresses ?? [];
}
