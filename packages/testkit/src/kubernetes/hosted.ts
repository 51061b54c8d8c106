/** Makes ovn-central a StatefulSet, as the chart of Kube-OVN does for a hosted control plane. */
import type { Item } from "./api.ts";
import { type Manifest, manifest } from "./manifests.ts";

const NAMESPACE = "hcp";
const NAME = "ovn-central";
const CLAIM = "ovn-data";
const SERVICE = `${NAME}.${NAMESPACE}.svc`;
const ONLY_CHOWN = { runAsUser: 0, capabilities: { drop: ["ALL"], add: ["CHOWN"] } };

type Node = { readonly name: string; readonly address: string };

/** Returns the host of a member's Raft addresses. The first member has the index 0. */
export function hostedName(index: number): string {
  return `${NAME}-${index}.${SERVICE}.cluster.local`;
}

export function inNamespace(namespace: string, object: Manifest): Manifest {
  return { ...object, metadata: { ...object.metadata, namespace } };
}

/** Returns a volume in a folder of one node, which only this claim can get. */
export function localVolume(namespace: string, claim: string, node: string, path: string): Manifest {
  const terms = [{ matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }] }];
  return manifest("v1", "PersistentVolume", claim, {
    spec: {
      capacity: { storage: "1Gi" },
      accessModes: ["ReadWriteOnce"],
      claimRef: { namespace, name: claim },
      hostPath: { path, type: "DirectoryOrCreate" },
      nodeAffinity: { required: { nodeSelectorTerms: terms } },
    },
  });
}

export function claimTemplate(name: string): object {
  return { metadata: { name }, spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } };
}

/** The lab has no DNS. So the pods keep the network of their nodes, and find each other in /etc/hosts. */
function statefulSet({ spec }: Item, nodes: readonly Node[]): Manifest {
  const pod = spec?.template?.spec;
  const renamed = (name: string): string => (name === "host-config-ovn" ? CLAIM : name);
  const own = [
    { name: "NODE_IPS", value: nodes.map((_, index) => `${NAME}-${index}.${SERVICE}`).join(",") },
    { name: "POD_IP", value: `$(POD_NAME).${SERVICE}` },
    { name: "ENABLE_BIND_LOCAL_IP", value: "false" },
  ];
  const fit = ({ env = [], volumeMounts = [], ...rest }: NonNullable<typeof pod>["containers"][number]): object => ({
    ...rest,
    env: [...env.filter(({ name }) => !own.some((each) => each.name === name)), ...own],
    volumeMounts: volumeMounts.map((mount) => ({ ...mount, name: renamed(mount.name) })),
  });
  return manifest("apps/v1", "StatefulSet", NAME, {
    spec: {
      replicas: nodes.length,
      serviceName: NAME,
      podManagementPolicy: "Parallel",
      persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete", whenScaled: "Delete" },
      selector: { matchLabels: { app: NAME } },
      volumeClaimTemplates: [claimTemplate(CLAIM)],
      template: {
        ...spec?.template,
        spec: {
          ...pod,
          hostAliases: nodes.map(({ address }, index) => ({ ip: address, hostnames: [hostedName(index)] })),
          initContainers: pod?.initContainers?.map((each) => ({ ...fit(each), securityContext: ONLY_CHOWN })),
          containers: pod?.containers.map(fit),
          volumes: pod?.volumes?.filter(({ name }) => renamed(name) !== CLAIM),
        },
      },
    },
  });
}

/** Returns the objects with ovn-central in a namespace of its own. The volume of each pod is `folder` on its node. */
export function hosted(objects: readonly Manifest[], nodes: readonly Node[], folder: string): Manifest[] {
  const binding = manifest("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", NAMESPACE, {
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "system:ovn-ovs" },
    subjects: [{ kind: "ServiceAccount", name: "ovn-ovs", namespace: NAMESPACE }],
  });
  return [
    manifest("v1", "Namespace", NAMESPACE),
    inNamespace(NAMESPACE, manifest("v1", "ServiceAccount", "ovn-ovs")),
    binding,
    ...nodes.map(({ name }, index) => localVolume(NAMESPACE, `${CLAIM}-${NAME}-${index}`, name, folder)),
    ...objects.flatMap((each) => {
      if (each.kind === "Secret") return [each, inNamespace(NAMESPACE, each)];
      if (each.metadata.name === NAME) return [inNamespace(NAMESPACE, statefulSet(each, nodes))];
      // The monitor needs the folders of the databases.
      return each.metadata.name === "kube-ovn-monitor" ? [] : [each];
    }),
  ];
}
