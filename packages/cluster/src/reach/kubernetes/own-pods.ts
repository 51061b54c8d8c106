/** What the pods that ovnha starts have in common, and the kubectl commands for them. */
import type { Command } from "../../site/profile.ts";
import { kubectlOptions, type PodSpec } from "../../site/runner-spec.ts";
import type { Container, Workload } from "./workloads.ts";

/** How kubectl finds the cluster and the namespace. */
export type Cluster = Omit<PodSpec, "kind">;

/** A manifest, or a part of one. */
export type Manifest = Readonly<Record<string, unknown>>;

export function kubectl(at: Cluster, ...words: readonly string[]): Command {
  return [at.kubectl ?? "kubectl", ...kubectlOptions(at), ...words];
}

/** `kubectl apply` would need the right to patch a hold that another plan has signed. */
export const CREATE: string =
  'text=$1; shift; printf %s "$text" | "$@" create --validate=false --filename=- || printf %s "$text" | "$@" get --output=name --filename=-';

/** Creates objects unless they exist. A command has no input, so a shell passes the manifests on; it does not read them. */
export function createCommand(at: Cluster, items: readonly Manifest[]): Command {
  return ["sh", "-c", CREATE, "ovnha", JSON.stringify({ apiVersion: "v1", kind: "List", items }), ...kubectl(at)];
}

export function mainContainer({ podSpec, container }: Workload): Container {
  return podSpec.containers.find(({ name }) => name === container) ?? { name: container };
}

export function selectorOf({ labels }: Pick<Workload, "labels">): string {
  return Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(",");
}

/**
 * Returns the spec of a pod with the image of `like`, which the node has already. It needs neither the scheduler nor the network
 * of the pods, so it starts on a node that is NotReady. Without a grace period, it can also be deleted while its node is off.
 */
export function podOnNode(like: Workload, node: string, container: Manifest): Manifest {
  const { imagePullSecrets, priorityClassName } = like.podSpec;
  return {
    nodeName: node,
    hostNetwork: true,
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 0,
    tolerations: [{ operator: "Exists" }],
    imagePullSecrets,
    priorityClassName,
    containers: [{ name: "ovnha", image: mainContainer(like).image, imagePullPolicy: "IfNotPresent", ...container }],
  };
}
