/** Reads the workloads of Kube-OVN from the API server. */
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

/** Like {@link readWorkloads}, with ovs-ovn among the clients if this user may read it. Roles of earlier versions do not allow that. */
export async function readWorkloadsAndAgents(
  at: Omit<PodSpec, "kind">,
  signal?: AbortSignal,
): Promise<Workloads | undefined> {
  const words = [...WORKLOAD_NAMES, "daemonset/ovs-ovn", "--ignore-not-found"];
  const objects = await kubectlGet(at, words, signal).catch(skipUnreadable);
  return objects === undefined ? readWorkloads(at, signal) : parseWorkloads(objects);
}
