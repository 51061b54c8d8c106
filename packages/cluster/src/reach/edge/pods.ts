/** The pods of the databases, found from one of them. */
import { ClusterError } from "../../error.ts";
import type { KubernetesPlace } from "../../site/aim.ts";
import { databasesOfPod, type LayoutProfile } from "../../site/profile.ts";
import { type PodSpec, runnerOfPod } from "../../site/runner-spec.ts";
import type { MemberFile } from "../../site/site-file.ts";
import { getPods, type Pod } from "./pod-runner.ts";

export interface FoundPods {
  readonly profile: LayoutProfile;
  /** The pod from which the search began. */
  readonly spec: PodSpec;
  readonly node: string;
  /** The nodes of all pods by their addresses, as members. */
  readonly hosts: ReadonlyMap<string, MemberFile>;
  /** The names of all pods. */
  readonly names: readonly string[];
  /** Where each pod mounts its volume `data`, by pod name. */
  readonly dataMounts: ReadonlyMap<string, string | undefined>;
  /** What each member needs so that kubectl finds the same cluster. */
  readonly own: Pick<MemberFile, "pod">;
  /** The namespace, if it is not that of the profile. */
  readonly values: Readonly<Record<string, string>> | undefined;
}

/** @throws ClusterError `INVALID_CONFIG` if there is no such pod, or if its labels are those of no profile. */
export async function findPods(
  start: Pick<MemberFile, "pod"> & KubernetesPlace,
  profiles: readonly LayoutProfile[],
  signal: AbortSignal | undefined,
): Promise<FoundPods> {
  const named = runnerOfPod(start.pod, "", undefined, start.namespace);
  const asked = { ...named, context: start.context ?? named.context, kubeconfig: start.kubeconfig ?? named.kubeconfig };
  const which = asked.pod === undefined ? `--selector=${asked.selector}` : asked.pod;
  const [first] = await getPods(asked, [which], signal);
  const { name, labels = {} } = first?.metadata ?? {};
  const node = first?.spec?.nodeName;
  if (name === undefined || node === undefined)
    throw new ClusterError(
      "INVALID_CONFIG",
      `kubectl get pods ${which}: no matching pod is scheduled on a node; check the pod name and namespace`,
    );
  // The pods of Kube-OVN have the same labels in a Deployment and in a StatefulSet, but only the latter adds this one.
  const inSet = labels["statefulset.kubernetes.io/pod-name"] ?? "";
  const profile =
    profiles.find(({ pods }) => pods !== undefined && databasesOfPod(pods, inSet).length > 0) ??
    profiles.find(
      ({ pods }) => pods !== undefined && pods.statefulSets === undefined && hasLabels(labels, pods.selector),
    );
  if (profile?.pods === undefined) {
    const known = [...new Set(profiles.flatMap(({ pods }) => pods?.selector ?? []))].join(", ");
    throw new ClusterError(
      "INVALID_CONFIG",
      `pod ${name} is not an OVN database pod; specify a pod with one of the labels ${known}`,
    );
  }
  const { context, kubeconfig, kubectl } = asked;
  const spec = runnerOfPod({ ...asked, pod: name }, name, profile.pods, first?.metadata?.namespace);
  const access = Object.entries({ context, kubeconfig, kubectl }).filter(([, value]) => value !== undefined);
  const own = access.length === 0 ? {} : { pod: Object.fromEntries(access) };
  const all = await getPods(spec, [`--selector=${profile.pods.selector}`], signal);
  const hosts = all.flatMap(({ spec: at, status }): [string, MemberFile][] =>
    at?.nodeName === undefined || status?.hostIP === undefined ? [] : [[status.hostIP, { name: at.nodeName, ...own }]],
  );
  const names = all.flatMap(({ metadata }) => metadata?.name ?? []);
  const { namespace = profile.pods.namespace } = spec;
  const values = namespace === profile.pods.namespace ? undefined : { namespace };
  const dataMounts = new Map(all.map((pod) => [pod.metadata?.name ?? "", dataMountOf(pod)]));
  return { profile, spec, node, hosts: new Map(hosts), names, dataMounts, own, values };
}

function dataMountOf({ spec }: Pod): string | undefined {
  const mounts = spec?.containers?.flatMap(({ volumeMounts = [] }) => volumeMounts);
  return mounts?.find(({ name }) => name === "data")?.mountPath?.replace(/\/+$/, "");
}

function hasLabels(labels: Readonly<Record<string, string>>, selector: string): boolean {
  return selector.split(",").every((pair) => {
    const [key = "", value] = pair.split("=");
    return labels[key] === value;
  });
}
