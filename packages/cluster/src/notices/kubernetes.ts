/** Notices about what in a Kube-OVN cluster can obstruct a repair. */
import type { NoticeDefinition } from "./types.ts";

/** What to do when the API server rejects a pod. */
export const REJECTION_REMEDY: string =
  "exempt this namespace from the admission webhook, quota or Pod Security level named in the API server's error. If the webhook is down, set its failurePolicy to Ignore until the network works again";

const WEBHOOKS_SHOWN_MAX = 10;

export const KUBERNETES_NOTICES: readonly NoticeDefinition[] = [
  {
    code: "pods-rejected",
    severity: "critical",
    title: "the API server rejects the pods that a repair needs",
    explanation:
      "ovnha needs helper pods to read disks and stop members, but the API server rejected them in a dry run. The severity drops to warning while the databases have no critical finding.",
    remedy: `Before any repair, ${REJECTION_REMEDY}.`,
    command: ["ovnha", "doctor"],
    check({ kubernetes, verdict }) {
      if (kubernetes?.podRejection === undefined) return undefined;
      const critical = verdict.databases.flatMap(({ findings }) =>
        findings.filter(({ severity }) => severity === "critical"),
      );
      return {
        text: `The API server rejects the pods that a repair needs: ${kubernetes.podRejection}.`,
        severity: critical.length > 0 ? "critical" : "warning",
        // A disk or a network can be repaired without a new pod. The other remedies have to wait.
        explains: critical.filter(({ remedy }) => remedy.kind !== "repair").map(({ code }) => code),
      };
    },
  },
  {
    code: "leader-checker-unsafe",
    severity: "warning",
    title: "this Kube-OVN version deletes database files when a member is removed",
    explanation:
      "In Kube-OVN v1.15.9, v1.15.10, v1.16.0 and v1.16.1, a leader that lists fewer servers than NODE_IPS deletes its database file. ovnha refuses every plan that would cause this.",
    remedy: "Upgrade Kube-OVN to v1.15.11, v1.16.2 or later.",
    command: ["ovnha", "doctor"],
    check({ kubernetes }) {
      if (kubernetes?.leaderChecker === undefined) return undefined;
      const { version, fixedIn, serversMin } = kubernetes.leaderChecker;
      return {
        text: `Kube-OVN ${version} deletes the database file of a leader that lists fewer than ${serversMin} servers, so ovnha refuses to replace or remove a member.`,
        remedy: `Upgrade Kube-OVN to ${fixedIn}. Until then, do not run cluster/kick or cluster/leave, and do not add an address to NODE_IPS.`,
      };
    },
  },
  {
    code: "self-managed",
    severity: "info",
    title: "Kube-OVN manages its own membership, so ovnha does not repair it",
    explanation:
      "With DYNAMIC_PEERS=true, ovn-central removes silent members and rebuilds the cluster by itself. Two tools that repair one cluster could each keep different data, so ovnha only examines it, backs it up and alerts.",
    remedy: "If a fault persists, read the logs of the ovn-central pods.",
    command: ["kubectl", "get", "pods", "--all-namespaces", "--selector=app=ovn-central"],
    check: ({ kubernetes }) =>
      kubernetes?.isSelfManaged === true
        ? { text: "ovn-central manages its own membership (DYNAMIC_PEERS), so ovnha does not repair it." }
        : undefined,
  },
  {
    code: "webhook-fail-closed",
    severity: "info",
    title: "an admission webhook could block a repair",
    explanation:
      "A webhook with failurePolicy: Fail rejects new pods while its backend is unreachable. A backend on the pod network can fail together with OVN.",
    remedy: "If a webhook runs on the pod network, exclude Kube-OVN's namespace in its namespaceSelector.",
    command: ["kubectl", "get", "validatingwebhookconfigurations,mutatingwebhookconfigurations"],
    check({ kubernetes }) {
      const { webhooks = [] } = kubernetes ?? {};
      if (webhooks.length === 0) return undefined;
      const more = webhooks.length > WEBHOOKS_SHOWN_MAX ? ` and ${webhooks.length - WEBHOOKS_SHOWN_MAX} more` : "";
      const names = webhooks.slice(0, WEBHOOKS_SHOWN_MAX).join(", ");
      return {
        text: `The following admission webhooks would block ovnha's repair pods if their backends went down: ${names}${more}.`,
      };
    },
  },
];
