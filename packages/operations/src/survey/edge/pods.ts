/** Asks Kubernetes whether pods are running and ready. */
import type { Host } from "@ovnha/backup/internal";
import { kubectlOptions } from "@ovnha/cluster/internal";
import type { Site } from "@ovnha/cluster/internal/core";
import { parsePods, type Pod } from "../pods.ts";

const KUBECTL_MS = 15_000;
/** The pod of `drain-gate.yaml` is ready only while the gate is open, so the gate must not wait for it. */
const GATE_POD = "ovnha-gate-";

/** All pods of a node, or those with some labels in the namespace of the site. */
type Which = { readonly node: string } | { readonly selector: string };

/** Returns the pods, or the reason why they are not known. `here` is the machine on which kubectl runs. */
export async function listPods(site: Site, here: Host, of: Which): Promise<Pod[] | string> {
  const spec = site.members.map(({ tools }) => tools).find((tools) => tools.kind === "pod");
  const namespace = "node" in of ? undefined : (spec?.namespace ?? site.profile.values["namespace"]);
  const filter =
    "node" in of ? ["--all-namespaces", `--field-selector=spec.nodeName=${of.node}`] : [`--selector=${of.selector}`];
  const kubectl = [spec?.kubectl ?? "kubectl", ...kubectlOptions({ ...spec, namespace })];
  const { exitCode, stdout, stderr } = await here
    .exec([...kubectl, "get", "pods", ...filter, "--output=json"], { timeoutMs: KUBECTL_MS })
    .catch((error: Error) => ({ exitCode: undefined, stdout: "", stderr: error.message }));
  if (exitCode !== 0) return `kubectl cannot list the pods ${textOf(of)}: ${stderr.trim().slice(0, 500)}`;
  return parsePods(stdout) ?? `cannot parse the kubectl output for the pods ${textOf(of)}`;
}

/** Returns why the pods that {@link listPods} has returned are not ready, in sentences. Empty if there are some, and all are ready. */
export function whyNotReady(pods: readonly Pod[] | string, of: Which): string[] {
  if (typeof pods === "string") return [pods];
  if (pods.length === 0) return [`there is no pod ${textOf(of)}`];
  return pods
    .filter(({ name, isReady }) => !isReady && !name.startsWith(GATE_POD))
    .map(({ name }) => `pod ${name} ${textOf(of)} is not ready`);
}

function textOf(of: Which): string {
  return "node" in of ? `on node ${of.node}` : `matching ${of.selector}`;
}
