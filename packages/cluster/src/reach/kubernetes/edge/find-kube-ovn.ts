/** Finds Kube-OVN with a kubeconfig and nothing else. */
import { resolve } from "node:path";
import { checkSafetyOptions } from "@ovnha/client/util/safety-options";
import { RunnerError } from "@ovnha/runner";
import { KUBERNETES_PLACE } from "@ovnha/runner/internal";
import { z } from "zod";
import { ClusterError } from "../../../error.ts";
import { aimFile, type KubernetesPlace } from "../../../site/aim.ts";
import { listForRunners } from "../../edge/pod-runner.ts";
import { formatSite } from "../../../site/format.ts";
import { KUBE_OVN, KUBE_OVN_HCP } from "../../../site/layouts/kubernetes.ts";
import { resolveSite } from "../../../site/resolve.ts";
import type { PodSpec } from "../../../site/runner-spec.ts";
import type { Site } from "../../../site/site.ts";
import { type Described, describeWorkloads } from "../describe-workloads.ts";
import type { Workloads } from "../workloads.ts";
import { contextOf } from "./kubeconfig.ts";
import { kubectlGet } from "./kubectl-get.ts";
import { readWorkloads } from "./read-workloads.ts";

const { namespace: USUAL_NAMESPACE = "", selector: SELECTOR = "" } = KUBE_OVN.pods ?? {};

interface FindOptions {
  /** Has `KUBECONFIG` and `HOME`. Default: that of this process. */
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Finds Kube-OVN in the namespace that `at` names, or else in that of the context, in kube-system or in hcp. The members are the nodes
 * that `NODE_IPS` lists, whether or not a server runs. `text` is a site file; `missing` says what could not be found out.
 *
 * Returns undefined if `at` is empty and no kubeconfig names a context.
 *
 * @throws ClusterError `INVALID_CONFIG` if there is no ovn-central; RunnerError if kubectl fails.
 */
export async function findKubeOvn(
  at: KubernetesPlace = {},
  { environment = process.env, signal }: FindOptions = {},
): Promise<{ readonly site: Site; readonly text: string; readonly missing: readonly string[] } | undefined> {
  checkSafetyOptions("findKubeOvn", at, KUBERNETES_PLACE, (message) => new ClusterError("INVALID_VALUE", message));
  const given = { context: at.context, kubeconfig: at.kubeconfig && resolve(at.kubeconfig) };
  const current = await contextOf(at, environment);
  if ((current ?? at.namespace ?? at.kubeconfig) === undefined) return undefined;
  // The context is stored, so that a running command is not affected if the current context changes.
  const fixed = { ...given, context: current?.context };
  const namespaces = new Set(
    at.namespace === undefined
      ? [current?.namespace ?? [], USUAL_NAMESPACE, KUBE_OVN_HCP.pods?.namespace ?? []].flat()
      : [at.namespace],
  );
  let failure: unknown;
  for (const namespace of namespaces) {
    // A user may have rights in only one of the namespaces. After any other failure, the next one may have another cluster.
    const found = await describeNamespace({ ...fixed, namespace }, signal).catch((error: unknown) => {
      if (!(error instanceof RunnerError) || !(error.isDenied === true || /forbidden/i.test(error.message)))
        throw error;
      failure ??= error;
    });
    if (found === undefined) continue;
    const { file, missing, uid } = found;
    const text = textOf({ ...found, file: aimFile(file, given) });
    const source = `Kube-OVN in ${namespace}${current === undefined ? "" : ` of ${current.context}`}`;
    const site = resolveSite(aimFile(file, fixed), source);
    const members = site.members.map((member) => ({ ...member, isPodOnly: true }));
    return { site: { ...site, members, text, workloadUid: uid }, text, missing };
  }
  if (failure !== undefined) throw failure;
  throw new ClusterError(
    "INVALID_CONFIG",
    `${current === undefined ? "Kubernetes" : `the context ${current.context}`} has no ovn-central in namespace ${[...namespaces].join(" or ")}. Use --context and --namespace to specify where Kube-OVN runs. For OpenStack, run "ovnha init --pod NAMESPACE/POD" with a database pod`,
  );
}

/** Returns the text of a site file for Kube-OVN. */
export function textOf({ file, facts, missing }: Described): string {
  const title = `The OVN databases of Kube-OVN. The members are in the order of NODE_IPS.`;
  return formatSite(file, [title, ...facts].join("\n"), missing);
}

/** Returns undefined if the namespace has no ovn-central. With `needsNodes`, an unreadable list of nodes is an error. */
export async function describeNamespace(
  at: Omit<PodSpec, "kind">,
  signal: AbortSignal | undefined,
  { needsNodes = false }: { readonly needsNodes?: boolean } = {},
): Promise<(Described & { readonly uid: string | undefined }) | undefined> {
  const asked = [
    readWorkloads(at, signal),
    listForRunners({ ...at, kind: "pod", selector: SELECTOR }, signal),
  ] as const;
  // If one kubectl fails, the other must not outlive the call.
  await Promise.allSettled(asked);
  const [workloads, pods] = await Promise.all(asked);
  if (workloads === undefined) return undefined;
  const described = describeWorkloads(workloads, await nodesOf(at, workloads, pods, needsNodes, signal));
  if (described.file.members.length > 0) return { ...described, uid: workloads.central.uid };
  throw new ClusterError(
    "INVALID_CONFIG",
    `cannot discover the members: ovn-central in ${workloads.namespace} has no NODE_IPS and no scheduled pod; list its node in a site file`,
  );
}

const ips = z.array(z.object({ ip: z.string() })).optional();
const placedPod = z.object({
  spec: z.object({ nodeName: z.string() }),
  status: z.object({ hostIP: z.string(), hostIPs: ips }),
});
const node = z.object({
  metadata: z.object({ name: z.string() }),
  status: z.object({ addresses: z.array(z.object({ address: z.string() })) }),
});

/** The list of all nodes is large and needs more rights, so it is read only for a member that has no pod. */
async function nodesOf(
  at: Omit<PodSpec, "kind">,
  { central, addresses }: Workloads,
  pods: readonly unknown[],
  needsNodes: boolean,
  signal: AbortSignal | undefined,
): Promise<Map<string, string>> {
  const names = new Map<string, string>();
  for (const { spec, status } of pods.flatMap((each) => placedPod.safeParse(each).data ?? []))
    for (const { ip } of [{ ip: status.hostIP }, ...(status.hostIPs ?? [])]) names.set(ip.toLowerCase(), spec.nodeName);
  if (central.kind === "StatefulSet" || addresses.every((address) => names.has(address.toLowerCase()))) return names;
  // Without the right, such a member goes by its address.
  const nodes = await kubectlGet(at, ["nodes"], signal).catch((error: unknown) => {
    if (!needsNodes && error instanceof RunnerError && error.code !== "CANCELED") return [];
    throw error;
  });
  for (const { metadata, status } of nodes.flatMap((each) => node.safeParse(each).data ?? []))
    for (const { address } of status.addresses) names.set(address.toLowerCase(), metadata.name);
  return names;
}
