/** The short forms in which a site file names hosts and pods. */
import { ClusterError } from "../error.ts";
import { type Command, databasesOfPod, type PodLayout } from "./profile.ts";
import type { MemberFile } from "./site-file.ts";
import type { RunnerSpec } from "./site.ts";

export type PodSpec = Extract<RunnerSpec, { readonly kind: "pod" }>;

/** The options with which kubectl finds the cluster and the namespace. */
export function kubectlOptions({ context, kubeconfig, namespace }: Omit<PodSpec, "kind">): string[] {
  return [
    ...(kubeconfig === undefined ? [] : [`--kubeconfig=${kubeconfig}`]),
    ...(context === undefined ? [] : [`--context=${context}`]),
    ...(namespace === undefined ? [] : [`--namespace=${namespace}`]),
  ];
}

/** Makes a command of a profile use the same kubectl and the same cluster as the commands in the pod. */
export function forClusterOf(tools: RunnerSpec | undefined, command: Command): Command {
  const [program, ...args] = command;
  if (program !== "kubectl" || tools?.kind !== "pod") return command;
  return [tools.kubectl ?? program, ...kubectlOptions({ ...tools, namespace: undefined }), ...args];
}

/** `[USER@]HOST[:PORT]`, or the same as a map. An IPv6 address with a port is in brackets. */
export function runnerOfSsh(ssh: NonNullable<MemberFile["ssh"]>): Extract<RunnerSpec, { readonly kind: "ssh" }> {
  if (typeof ssh !== "string") return { kind: "ssh", ...ssh };
  const match =
    /^(?:(?<user>[^@]+)@)?(?:\[(?<address>[^\]]+)\]|(?<host>[^:]+|[^:]*:[^:]*:.*?))(?::(?<port>\d+))?$/.exec(ssh);
  const { user, address, host = address, port } = match?.groups ?? {};
  if (host === undefined)
    throw new ClusterError("INVALID_CONFIG", `ssh: "${ssh}" is not [USER@]HOST[:PORT]; write it as root@10.0.0.1`);
  return {
    kind: "ssh",
    host,
    ...(user === undefined ? {} : { user }),
    ...(port === undefined ? {} : { port: Number(port) }),
  };
}

/** `[NAMESPACE/]POD[:CONTAINER]`, or the same as a map; what is missing comes from the profile and the member's name. */
export function runnerOfPod(
  pod: MemberFile["pod"],
  name: string,
  usual: PodLayout | undefined,
  namespace: string | undefined,
): PodSpec {
  const base = { kind: "pod", namespace: namespace ?? usual?.namespace, container: usual?.container } as const;
  if (typeof pod === "string") {
    const match = /^(?:(?<namespace>[^/:]+)\/)?(?<pod>[^/:]+)(?::(?<container>[^/:]+))?$/.exec(pod);
    if (match === null)
      throw new ClusterError(
        "INVALID_CONFIG",
        `pod: "${pod}" is not [NAMESPACE/]POD[:CONTAINER]; write it as openstack/ovsdbserver-nb-0`,
      );
    return runnerOfPod({ ...match.groups }, name, usual, namespace);
  }
  const found = defined({ ...base, ...defined(pod ?? {}) });
  if (usual?.statefulSets !== undefined) {
    const own = found.pod ?? name;
    const [key] = databasesOfPod(usual, own);
    if (key !== undefined) return { ...found, container: found.container ?? usual.statefulSets[key], pod: own };
    throw new ClusterError(
      "INVALID_CONFIG",
      `member ${name}: this profile names members after their database pods, and ${own} is not such a pod; use a name such as ${usual.statefulSets.nb}-0`,
    );
  }
  if (found.pod !== undefined) return found;
  const selector = found.selector ?? usual?.selector;
  if (selector === undefined)
    throw new ClusterError(
      "INVALID_CONFIG",
      `member ${name}: "pod" needs a pod name or a selector; set pod.selector to the labels of the database pods, such as app=ovn-central`,
    );
  return { ...found, selector, node: found.node ?? name };
}

/** Leaves out the keys whose value is undefined. */
export function defined<T extends object>(value: T): T {
  return Object.fromEntries(Object.entries(value).filter(([, of]) => of !== undefined)) as T;
}
