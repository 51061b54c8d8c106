/** Keeps the keeper from undoing an operator's reinstallation. */
import { describeAdmissions } from "../../survey/admission.ts";
import { clustersOf } from "../../survey/clusters.ts";
import type { KeeperContext } from "../context.ts";
import type { Precondition } from "./precondition.ts";

/**
 * Returns whether the database workload was created anew since the keeper last saw the original clusters working.
 *
 * On the disks, a reinstallation looks like a wipe. For example, an operator runs Kube-OVN's cleanup script, and installs it again.
 * Only the Deployment's new UID shows that the empty cluster is intended.
 */
export function isReinstalled({ site, facts, recovery }: KeeperContext): boolean {
  const [known, present] = [facts.workloadUid, site.platform?.workloadUid];
  return known !== undefined && present !== undefined && known !== present && !recovery.every(({ works }) => works);
}

export const sameInstallation: Precondition<unknown> = {
  code: "same-installation",
  rule: "On Kubernetes, the database workload has the same UID as when the keeper last saw the original clusters working. Another UID shows that an operator has reinstalled OVN. On every platform, no operator has admitted a bootstrap that is still to come.",
  violations(context) {
    const admission = describeAdmissions(context.site, context.facts.observation);
    if (admission !== undefined && !context.recovery.every(({ outcome }) => outcome.kind === "healthy"))
      return [`${admission}, so the keeper changes nothing. To end that, run \`ovnha admit --withdraw\``];
    if (!isReinstalled(context)) return [];
    const hasSurvivor = context.recovery.some(({ servers, clusterId = "" }) => clustersOf(servers).has(clusterId));
    const back = hasSurvivor ? " A member still has the earlier data, which `ovnha recover` brings back." : "";
    return [`OVN was reinstalled, so the keeper changes nothing.${back} To keep the new cluster, run \`ovnha accept\``];
  },
};
