/** The API server rejects new pods during an outage. */
import { RECOVER } from "../lab/interruptions.ts";
import { mustHaveCode } from "../lab/json-report.ts";
import { NAMESPACE } from "./api.ts";
import { foundingStory } from "./damage.ts";
import { mustShow } from "./held.ts";
import type { KubernetesLab } from "./lab.ts";
import { suspendDeletions } from "./leader-checker.ts";
import { manifest } from "./manifests.ts";
import type { Trial } from "./trial.ts";

/** Its Service does not exist, so every call fails. */
const DEAD_WEBHOOK = manifest("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "policy", {
  metadata: { name: "policy" },
  webhooks: [
    {
      name: "pods.policy.invalid",
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      failurePolicy: "Fail",
      clientConfig: { service: { namespace: NAMESPACE, name: "policy" } },
      rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
    },
  ],
});
const WEBHOOK_ANSWER = /failed calling webhook "pods\.policy\.invalid"/;
const POD_SECURITY = "pod-security.kubernetes.io/enforce";

export const ADMISSION: Trial = {
  about: "two masters are wiped, and a dead webhook, Pod Security and a quota in turn reject the pods of a repair",
  holdsRefill: true,
  // The variant only lets this trial share a lab with the leader checker's trials.
  variants: ["v1.15.10"],
  async act(lab, oracle) {
    using _suspended = suspendDeletions(lab);
    await lab.operator.must("backup", "take", "--into", "backups");
    await lab.apply([DEAD_WEBHOOK]);
    const whileHealthy = await lab.colleague.ovnha(["doctor", "--json"]);
    const restart = await lab.colleague.ovnha(["restart", "--dry-run"]);
    await foundingStory(lab);
    oracle.before();

    const commands = [RECOVER, ["restore", "backups", "--yes"], ["doctor"]];
    await Promise.all(commands.map((command) => mustReport(lab, command, WEBHOOK_ANSWER)));
    mustShow(restart.output, WEBHOOK_ANSWER);
    mustHaveCode(whileHealthy, "webhook-fail-closed", "validatingwebhookconfiguration/policy");
    await lab.kubectl("delete", "validatingwebhookconfiguration", "policy");

    await lab.kubectl("label", "namespace", NAMESPACE, `${POD_SECURITY}=baseline`);
    await mustReport(lab, ["doctor"], /violates PodSecurity/);
    await lab.kubectl("label", "namespace", NAMESPACE, `${POD_SECURITY}-`);

    await lab.kubectl("create", "quota", "few-pods", "--hard=pods=1");
    await lab.kubectl("wait", "quota/few-pods", "--for=jsonpath={.status.used.pods}", "--timeout=200s");
    await mustReport(lab, RECOVER, /pods-rejected.*exceeded quota: few-pods/);
    await lab.kubectl("delete", "quota", "few-pods");

    // The controller has kept writing to the new cluster. On a slow machine it is now too large to be discarded without consent.
    await lab.operator.must(...RECOVER, "--accept", "second-cluster");
  },
};

/** Runs a command that must fail with the API server's answer, and must not offer to override a check. */
async function mustReport(lab: KubernetesLab, command: readonly string[], answer: RegExp): Promise<void> {
  const { code, output } = await lab.operator.ovnha(command);
  mustShow(output, answer);
  if (code === 0) throw new Error(`ovnha ${command[0]} exited with 0`);
  if (/--accept|--stopped/.test(output)) throw new Error(`ovnha ${command[0]} offers a flag:\n${output}`);
}
