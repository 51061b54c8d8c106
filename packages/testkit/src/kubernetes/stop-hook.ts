/** A StatefulSet with the names of openstack-k8s-operators, whose pod crashes and has a hook that removes its file. */
import { copyFileSync, existsSync, mkdirSync } from "node:fs";
import { claimTemplate, inNamespace, localVolume } from "./hosted.ts";
import { IMAGE, manifest } from "./manifests.ts";
import { writeSite } from "./site-file.ts";
import type { Trial } from "./trial.ts";

const NAMESPACE = "openstack";
const NAME = "ovsdbserver-nb";
const FOLDER = "/var/lib/ovn/openstack";
const FILE = "ovnnb_db.db";

const CONTAINER = {
  name: NAME,
  image: IMAGE,
  command: ["false"],
  lifecycle: { preStop: { exec: { command: ["rm", `/etc/ovn/${FILE}`] } } },
  volumeMounts: [{ name: "etc-ovn", mountPath: "/etc/ovn" }],
};

export const STOP_HOOK: Trial = {
  about: "the file of a crashing pod of openstack-k8s-operators is read from its volume, and no plan stops that pod",
  async install(lab) {
    const node = lab.node("master2");
    mkdirSync(node.path(FOLDER), { recursive: true });
    copyFileSync(node.path(`${lab.hostFolder}/${FILE}`), node.path(`${FOLDER}/${FILE}`));
    const labels = { service: NAME };
    const template = { metadata: { labels }, spec: { containers: [CONTAINER] } };
    // Without a replica, the oracle waits for no pod.
    const spec = {
      replicas: 0,
      selector: { matchLabels: labels },
      template,
      volumeClaimTemplates: [claimTemplate("etc-ovn")],
    };
    await lab.apply([
      manifest("v1", "Namespace", NAMESPACE),
      localVolume(NAMESPACE, `etc-ovn-${NAME}-0`, node.name, FOLDER),
      inNamespace(NAMESPACE, manifest("apps/v1", "StatefulSet", NAME, { spec })),
    ]);
    await lab.until("the namespace", async () =>
      (await lab.api.list("configmaps")).some(({ metadata }) => metadata.namespace === NAMESPACE),
    );
  },
  async act(lab) {
    const kubectl = (...args: readonly string[]): Promise<string> => lab.kubectl(`--namespace=${NAMESPACE}`, ...args);
    await kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=baseline");
    await kubectl("scale", "statefulset", NAME, "--replicas=1");
    await lab.until("the pod to crash", async () => /CrashLoopBackOff|Error/.test(await kubectl("get", "pods")));
    writeSite(lab, `profile: openstack-k8s-operators\nmembers: [{ name: ${NAME}-0 }]\n`);
    const { code, output, kubectlCalls } = await lab.operator.ovnha(["recover", "--yes"]);
    await kubectl("scale", "statefulset", NAME, "--replicas=0");
    if (code === 0) throw new Error("ovnha recover reports success");
    if (!output.includes(lab.node("master3").address))
      throw new Error("ovnha does not name the members that the file lists");
    if (kubectlCalls.some((call) => / (delete pod|scale) /.test(call))) throw new Error("ovnha has stopped a pod");
    if (!existsSync(lab.node("master2").path(`${FOLDER}/${FILE}`))) throw new Error("the file is gone");
  },
};
