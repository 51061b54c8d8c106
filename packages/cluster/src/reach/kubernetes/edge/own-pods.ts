/** Finds the pods that ovnha has started for a site of Kube-OVN. */
import { KUBE_OVN, KUBE_OVN_HCP } from "../../../site/layouts/kubernetes.ts";
import type { Site, SiteMember } from "../../../site/site.ts";
import { listOwnPods } from "../../edge/pod-runner.ts";
import { BY_NOTE, FREEZE, HOLD, PLAN_NOTE } from "../holds.ts";
import { clusterOf } from "../live-site.ts";

/** A hold, or else a pod that runs and reaches the files of its node. */
export type OwnPod = {
  readonly name: string;
  readonly node: string | undefined;
  readonly keepsAway: "databases" | "controllers" | undefined;
  /** The kind and id of the plan that has made a hold, and its operator. Holds of earlier releases have neither. */
  readonly plan: string | undefined;
  readonly by: string | undefined;
  /** When the pod was created, in ms since 1970. */
  readonly atMs: number | undefined;
};

/**
 * Returns the pods of ovnha; none for another platform. Unless `isFresh`, it may use a listing that the runners have just made.
 * @throws RunnerError if kubectl fails.
 */
export async function ownPodsOf(site: Site, isFresh: boolean, signal?: AbortSignal): Promise<OwnPod[]> {
  const at = [KUBE_OVN.name, KUBE_OVN_HCP.name].includes(site.profile.name) ? clusterOf(site) : undefined;
  if (at === undefined) return [];
  const pods = await listOwnPods({ ...at, selector: KUBE_OVN.pods?.selector }, isFresh, signal);
  return pods.flatMap(({ metadata: { name = "", labels, annotations, creationTimestamp } = {}, spec, status }) => {
    const app = labels?.["app"];
    const keepsAway = app === HOLD ? "databases" : app === FREEZE ? "controllers" : undefined;
    // The scheduler respects a hold from its creation until it has ended.
    if (status?.phase !== "Running" && (status?.phase !== "Pending" || keepsAway === undefined)) return [];
    const [plan, by] = [PLAN_NOTE, BY_NOTE].map((key) => annotations?.[key] || undefined);
    return [
      { name, node: spec?.nodeName, keepsAway, plan, by, atMs: Date.parse(creationTimestamp ?? "") || undefined },
    ];
  });
}

/** Returns the site with the file pods of another process as the hosts of its members, whose own pods may be held. */
export function throughFilePods(site: Site, pods: readonly OwnPod[]): Site {
  const files = pods.filter(({ keepsAway }) => keepsAway === undefined);
  const members = site.members.map((member, index): SiteMember => {
    const { host } = member;
    if (host.kind !== "pod") return member;
    // The site does not know the node of a StatefulSet's pod, and any member's folder has the claims.
    const found = host.node === undefined ? files[index] : files.findLast(({ node }) => node === host.node);
    const { kind, namespace, context, kubeconfig, kubectl } = host;
    return found ? { ...member, host: { kind, pod: found.name, namespace, context, kubeconfig, kubectl } } : member;
  });
  return { ...site, members };
}
