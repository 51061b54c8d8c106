/** The refusals that Kubernetes and Kube-OVN's own automation make necessary. */
import type { Site } from "@ovnha/cluster/internal/core";
import {
  advised,
  type KubeOvnMasters,
  ovnha,
  REJECTION_REMEDY,
  type UnsafeLeaderChecker,
  waitingMasters,
} from "@ovnha/cluster/internal";
import type { PlanFinding } from "./plan.ts";

/**
 * The refusal for a Kube-OVN that removes members and rebuilds its cluster by itself. It does not know ovnha's operation lock.
 *
 * For example, ovnha stops the members for a rebuild. The controller in a pod that is still running finds no leader, and rebuilds
 * the cluster from its own file. The site then has two new clusters.
 */
export const SELF_MANAGED: PlanFinding = {
  code: "SELF_MANAGED",
  text: "ovn-central manages its own membership (DYNAMIC_PEERS), and a repair by ovnha would conflict with it",
  remedy:
    "let ovn-central repair the cluster, and read its logs if the fault persists. " +
    "To repair with ovnha, first redeploy ovn-central with NODE_IPS instead of DYNAMIC_PEERS",
};

/** Returns the refusal for a self-managed Kube-OVN, or undefined for any other site. */
export function selfManaged({ platform }: Site): PlanFinding | undefined {
  return platform?.isSelfManaged === true ? SELF_MANAGED : undefined;
}

/** Returns the refusal for a site whose API server rejects the pods of a repair, or undefined if it admits them. */
export function podsRejected({ platform }: Site): PlanFinding | undefined {
  if (platform?.podRejection === undefined) return undefined;
  return {
    code: "PODS_REJECTED",
    text:
      "the Kubernetes API server rejects the helper pods that ovnha needs to read disks and stop members: " +
      platform.podRejection,
    remedy: REJECTION_REMEDY,
  };
}

/** Returns the refusal for a change that leaves `count` servers. `change` is the subject of the sentence. */
export function tooFewServers(checker: UnsafeLeaderChecker, change: string, count: number): PlanFinding {
  const { version, fixedIn, serversMin } = checker;
  return {
    code: "LEADER_CHECKER",
    text:
      `${change} would leave the cluster with only ${count} of the ${serversMin} servers in NODE_IPS. ` +
      `Kube-OVN ${version} then deletes the leader's database file`,
    remedy: `first upgrade Kube-OVN to ${fixedIn}, and wait until every ovn-central pod has the new image`,
  };
}

/** Returns the refusal for a restart while the labelled nodes differ from `NODE_IPS`. A restart only deletes the pod. */
export function podMayNotReturn(masters: KubeOvnMasters | undefined): PlanFinding | undefined {
  if (masters?.labelled === undefined) return undefined;
  const labelled = masters.labelled.flatMap(({ addresses }) => addresses);
  const reasons = [
    ...waitingMasters(masters).map(({ name }) => `${name} has the master label but is not in NODE_IPS`),
    ...masters.nodeIps.filter((ip) => !labelled.includes(ip)).map((ip) => `the node at ${ip} lacks the master label`),
  ];
  if (reasons.length === 0) return undefined;
  return {
    code: "CANNOT_COME_BACK",
    text: `a deleted ovn-central pod might not return to its node, because ${reasons.join(", and ")}`,
    ...advised([
      "correct the labels, or finish the replacement of the master first.",
      { text: "{command} names the next step", command: ovnha("doctor") },
    ]),
  };
}
