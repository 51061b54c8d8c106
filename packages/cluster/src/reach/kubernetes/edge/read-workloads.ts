/** Reads the workloads of Kube-OVN from the API server. */
import { addressesOfAll, outdatedDaemonSets } from "../outdated-pods.ts";
import type { PodSpec } from "../../../site/runner-spec.ts";
import { parseWorkloads, WORKLOAD_NAMES, type Workloads } from "../workloads.ts";
import { kubectlGet, skipUnreadable } from "./kubectl-get.ts";

/**
 * Returns undefined if the namespace has no ovn-central. One kubectl process asks for the workloads by name, so the size of the
 * cluster does not matter.
 *
 * @throws RunnerError if kubectl fails; ClusterError `INVALID_CONFIG` if it returns something else than workloads.
 */
export async function readWorkloads(at: Omit<PodSpec, "kind">, signal?: AbortSignal): Promise<Workloads | undefined> {
  return parseWorkloads(await kubectlGet(at, [...WORKLOAD_NAMES, "--ignore-not-found"], signal));
}

/** The other workloads with `OVN_DB_IPS`. The second list is for a role that allows only ovs-ovn. */
const OTHER_CLIENTS = [
  ["daemonset/ovs-ovn", "daemonset/ovs-ovn-dpdk", "deployment/ovn-ic-controller"],
  ["daemonset/ovs-ovn"],
];

/** Like {@link readWorkloads}, with as many of the other clients as this user may read. */
export async function readWorkloadsAndAgents(
  at: Omit<PodSpec, "kind">,
  signal?: AbortSignal,
): Promise<Workloads | undefined> {
  const get = (...words: readonly string[]): Promise<unknown[] | undefined> =>
    kubectlGet(at, words, signal).catch(skipUnreadable);
  for (const others of OTHER_CLIENTS) {
    const objects = await get(...WORKLOAD_NAMES, ...others, "--ignore-not-found");
    if (objects === undefined) continue;
    const workloads = parseWorkloads(objects);
    const clients = [...(workloads?.clients ?? [])];
    for (const { name, selector } of outdatedDaemonSets(objects)) {
      const addresses = addressesOfAll((await get("pods", `--selector=${selector}`)) ?? []);
      if (addresses !== undefined) clients.push({ name: `a running ${name} pod`, addresses });
    }
    return workloads && { ...workloads, clients };
  }
  return readWorkloads(at, signal);
}
