/** What the API server returns about Kube-OVN, as far as ovnha reads it. */
export interface Setup {
  readonly namespace?: string;
  readonly addresses?: string;
  /** With "true", ovn-central is a StatefulSet without NODE_IPS. */
  readonly dynamicPeers?: "true" | "false";
  readonly image?: string;
  readonly hostFolder?: string;
  readonly isTls?: boolean;
  readonly user?: number;
  readonly nodeSelector?: object;
  readonly metadata?: object;
  readonly controller?: { readonly replicas: number; readonly args: readonly string[] };
  readonly agentArgs?: readonly string[];
}

export function workloadsOf(setup: Setup = {}): object[] {
  const { namespace = "kube-system", addresses = "10.0.0.3,10.0.0.1,10.0.0.2", controller } = setup;
  const workload = (kind: string, name: string, replicas: number | undefined, spec: object, more = {}): object => ({
    kind,
    metadata: { name, namespace, uid: `uid-of-${name}`, ...more },
    spec: { replicas, selector: { matchLabels: { app: name } }, template: { spec } },
  });
  const central = {
    nodeSelector: setup.nodeSelector ?? { "kube-ovn/role": "master" },
    containers: [
      {
        name: "ovn-central",
        image: setup.image,
        securityContext: { runAsUser: setup.user ?? 65534 },
        env: [
          { name: "ENABLE_SSL", value: String(setup.isTls === true) },
          ...(setup.dynamicPeers === undefined ? [] : [{ name: "DYNAMIC_PEERS", value: setup.dynamicPeers }]),
          ...(setup.dynamicPeers === "true" ? [] : [{ name: "NODE_IPS", value: addresses }]),
          { name: "POD_IP", valueFrom: {} },
        ],
        volumeMounts: [
          { name: "files", mountPath: "/etc/ovn" },
          { name: "keys", mountPath: "/var/run/tls" },
        ],
      },
    ],
    volumes: [
      { name: "files", hostPath: { path: setup.hostFolder ?? "/etc/origin/ovn" } },
      { name: "keys", secret: { secretName: "our-keys" } },
    ],
  };
  const agent = {
    initContainers: [
      { name: "install", command: setup.agentArgs, volumeMounts: [{ name: "cni", mountPath: "/etc/cni/net.d" }] },
    ],
    containers: [{ name: "cni-server" }],
    volumes: [{ name: "cni", hostPath: { path: "/etc/cni/net.d" } }],
  };
  return [
    workload(setup.dynamicPeers === "true" ? "StatefulSet" : "Deployment", "ovn-central", 3, central, setup.metadata),
    workload("Deployment", "kube-ovn-controller", controller?.replicas ?? 3, {
      containers: [{ name: "main", args: controller?.args }],
    }),
    workload("DaemonSet", "kube-ovn-cni", undefined, agent),
    workload("DaemonSet", "kube-ovn-pinger", undefined, { containers: [{ name: "pinger" }] }),
  ];
}

/** The node `masterN` has the address 10.0.0.N. */
export const NODES: readonly object[] = [1, 2, 3, 4].map((number) => ({
  metadata: { name: `master${number}` },
  status: { addresses: [{ address: `10.0.0.${number}` }, { address: `fd00::${number}` }] },
}));

/** A pod on `masterN` whose container does not run. */
export function crashedPod(number: number): object {
  return {
    metadata: { name: `ovn-central-x${number}`, namespace: "kube-system", labels: { app: "ovn-central" } },
    spec: { nodeName: `master${number}` },
    status: { hostIP: `10.0.0.${number}`, containerStatuses: [{ name: "ovn-central", state: { waiting: {} } }] },
  };
}
