/** An operator in the shape of Harvester's kubeovn-operator: a Configuration owns the workloads, and a pod applies them again. */
import { NAMESPACE } from "./api.ts";
import { LAB } from "./machine.ts";
import { IMAGE, type Manifest, manifest, rights } from "./manifests.ts";

export const MANAGER = "kubeovn-operator";
const OWNER = { apiVersion: "kubeovn.io/v1", kind: "Configuration", name: "kubeovn" };
const LABELS = { "app.kubernetes.io/name": MANAGER, "app.kubernetes.io/instance": MANAGER };

const DEFINITION = manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "configurations.kubeovn.io", {
  spec: {
    group: "kubeovn.io",
    scope: "Namespaced",
    names: { kind: OWNER.kind, plural: "configurations" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
});

const POD = {
  serviceAccountName: MANAGER,
  hostNetwork: true,
  tolerations: [{ operator: "Exists" }],
  containers: [
    {
      name: MANAGER,
      image: IMAGE,
      command: ["/kube-ovn/start-operator.sh"],
      env: [{ name: "POD_NAMESPACE", value: NAMESPACE }],
      volumeMounts: [
        { name: "manifests", mountPath: "/manifests" },
        { name: "kubectl", mountPath: "/lab/kubectl", readOnly: true },
      ],
    },
  ],
  volumes: [
    { name: "manifests", configMap: { name: MANAGER } },
    { name: "kubectl", hostPath: { path: `${LAB}/programs/bin/kubectl` } },
  ],
};

type Cluster = {
  apply(objects: readonly Manifest[]): Promise<void>;
  kubectl(...args: readonly string[]): Promise<string>;
};

/** Creates the Configuration. Returns the objects with it as the owner of the workloads, and the operator's own objects. */
export async function underOperator(lab: Cluster, objects: readonly Manifest[]): Promise<Manifest[]> {
  await lab.apply([DEFINITION]);
  await lab.kubectl("wait", "--for=condition=Established", `crd/${DEFINITION.metadata.name}`);
  await lab.apply([manifest(OWNER.apiVersion, OWNER.kind, OWNER.name)]);
  const uid = await lab.kubectl("get", OWNER.kind, OWNER.name, "--output=jsonpath={.metadata.uid}");
  const ownerReferences = [{ ...OWNER, uid, controller: true, blockOwnerDeletion: true }];
  const isWorkload = ({ apiVersion }: Manifest): boolean => apiVersion === "apps/v1";
  const owned = objects
    .filter(isWorkload)
    .map((each) => ({ ...each, metadata: { ...each.metadata, ownerReferences } }));
  const data = Object.fromEntries(owned.map((each) => [each.metadata.name, JSON.stringify(each)]));
  return [
    ...objects.filter((each) => !isWorkload(each)),
    ...owned,
    ...rights(MANAGER, [{ apiGroups: ["apps", "kubeovn.io"], resources: ["*"], verbs: ["*"] }]),
    manifest("v1", "ConfigMap", MANAGER, { data }),
    manifest("apps/v1", "Deployment", MANAGER, {
      metadata: { name: MANAGER, namespace: NAMESPACE, labels: LABELS },
      spec: { replicas: 1, selector: { matchLabels: LABELS }, template: { metadata: { labels: LABELS }, spec: POD } },
    }),
  ];
}
