/** The Kube-OVN mock as a Helm chart. Like the real chart, it reads the labelled nodes only at an installation or upgrade. */
import { mkdirSync, writeFileSync } from "node:fs";
import { helm } from "./chart.ts";
import type { KubernetesLab } from "./lab.ts";
import { kubeOvn } from "./manifests.ts";
import type { Settings } from "./variants.ts";

/** Helm prefers a directory to a repository of the same name, so the manual's commands work in the operator's home. */
const CHART = "kubeovn/kube-ovn";
const MASTERS = { list: "{{ join `,` $masters }}", count: "{{ len $masters }}" };

/** Makes the running mock a Helm release named kube-ovn. No pod restarts. */
export async function installKubeOvnChart(lab: KubernetesLab): Promise<void> {
  if (lab.settings.isHosted || lab.settings.hasOperator)
    throw new Error("the variants hosted and operator have no chart; choose another variant");
  const directory = lab.operator.machine.path(`home/${CHART}`);
  mkdirSync(`${directory}/templates`, { recursive: true });
  writeFileSync(`${directory}/Chart.yaml`, "{ apiVersion: v2, name: kube-ovn, version: 0.0.0 }\n");
  writeFileSync(`${directory}/templates/all.yaml`, templateOf(lab.settings));
  await helm(lab, "install", "kube-ovn", CHART, "--take-ownership");
}

function templateOf(settings: Settings): string {
  const objects = kubeOvn(settings, MASTERS).map((object) => JSON.stringify(object));
  return `{{ $masters := list }}
{{ range (lookup "v1" "Node" "" "").items }}
  {{ if hasKey .metadata.labels "${settings.masterLabel[0]}" }}
    {{ $masters = append $masters (first .status.addresses).address }}
  {{ end }}
{{ end }}
${objects.join("\n---\n").replace(`"${MASTERS.count}"`, MASTERS.count)}
`;
}
