/** Notices that lead through the replacement of a Kube-OVN master. */
import { compareMasters, type MasterComparison, OF_ABSENT_MASTER } from "./compare-masters.ts";
import { replacementStep } from "./replacement-step.ts";
import { ofOvn } from "./databases.ts";
import type { NoticeDefinition, NoticeFacts } from "./types.ts";

/** Compares the masters with the voters of OVN's databases. Returns undefined for a site that is not Kube-OVN. */
export function comparedMasters(facts: Pick<NoticeFacts, "kubernetes" | "verdict">): MasterComparison | undefined {
  const masters = facts.kubernetes?.masters;
  return masters && compareMasters(masters, ofOvn(facts));
}

export const MASTER_NOTICES: readonly NoticeDefinition[] = [
  {
    code: "master-replacement",
    severity: "warning",
    title: "the replacement of a Kube-OVN master is unfinished",
    explanation:
      "The nodes with the master label, NODE_IPS and the Raft voters differ. Kube-OVN never removes an old voter, so an upgrade at the wrong moment can lose the quorum. The severity is info while the only difference is an additional labelled node.",
    remedy:
      "Take the step that the notice names. The order is: label the new node, unlabel and drain the old node, remove its voter, and upgrade Kube-OVN.",
    command: ["ovnha", "doctor"],
    check(facts) {
      const comparison = comparedMasters(facts);
      const step = comparison && replacementStep(comparison, facts.kubernetes ?? {});
      if (comparison === undefined || step === undefined) return undefined;
      const { stage, retired } = comparison;
      // A plan may have removed a label to stop a member, and finishing that plan restores the label.
      if (stage === "label" && (facts.leftovers?.plans.length ?? 0) > 0) return undefined;
      if (stage === "unlabel") return { ...step, severity: "info" };
      return retired.length > 0 || stage === "await-rollout" ? { ...step, explains: OF_ABSENT_MASTER } : step;
    },
  },
  {
    code: "client-addresses-stale",
    severity: "warning",
    title: "Kube-OVN's clients do not know every master",
    explanation:
      "kube-ovn-controller and ovs-ovn connect to the addresses in OVN_DB_IPS. The controller cannot reach a leader that is missing from this list, and no client can connect once every listed master is gone.",
    remedy:
      "Add the missing addresses to OVN_DB_IPS, in the configuration that generates these workloads. Then make sure that their pods restart. If a DaemonSet has the strategy OnDelete, delete its pods one at a time.",
    command: ["ovnha", "doctor"],
    check(facts) {
      const { staleClients = [], retired = [] } = comparedMasters(facts) ?? {};
      const { nodeIps = [] } = facts.kubernetes?.masters ?? {};
      // `NODE_IPS` itself is out of date while it lists a retired master.
      if (staleClients.length === 0 || retired.some((host) => nodeIps.includes(host))) return undefined;
      const sentences = staleClients.map(
        ({ name, addresses }) =>
          `OVN_DB_IPS of ${name} lacks ${nodeIps.filter((host) => !addresses.includes(host)).join(", ")}.`,
      );
      return { text: sentences.join(" ") };
    },
  },
];
