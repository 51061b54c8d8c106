/** The objects of an imitation of Kube-OVN. They have the names and the scheduling rules of its chart. */
import { type Item, NAMESPACE, type Words } from "./api.ts";
import type { Settings } from "./variants.ts";

export const IMAGE = "lab.invalid/kubeovn/kube-ovn:v1.17.6";
export const CNI_FOLDER = "/etc/cni/net.d";
const USER = 65534;

type Fields = Readonly<Record<string, unknown>>;
export type Manifest = Item & Fields;
/** For each volume: its name, where the container has it, and its source. */
type Mount = readonly [name: string, mountPath: string, source: Fields];

const onHost = (name: string, mountPath: string, path: string): Mount => [name, mountPath, { hostPath: { path } }];
const mountsOf = (mounts: readonly Mount[]): Fields[] => mounts.map(([name, mountPath]) => ({ name, mountPath }));
const tolerating = (...effects: readonly string[]): Fields[] => [
  ...effects.map((effect) => ({ effect, operator: "Exists" })),
  { key: "CriticalAddonsOnly", operator: "Exists" },
];
const readyAt = (port: number): Fields => ({ httpGet: { port, path: "/readyz" }, periodSeconds: 3, timeoutSeconds: 5 });

const RUN_OVN = onHost("host-run-ovn", "/var/run/ovn", "/run/ovn");
const RUN_OVS = onHost("host-run-ovs", "/var/run/openvswitch", "/run/openvswitch");
const LOG_OVN = onHost("host-log-ovn", "/var/log/ovn", "/var/log/ovn");
const LOG = onHost("kube-ovn-log", "/var/log/kube-ovn", "/var/log/kube-ovn");
const TLS: Mount = ["kube-ovn-tls", "/var/run/tls", { secret: { optional: true, secretName: "kube-ovn-tls" } }];
const PROBE = { exec: { command: ["bash", "/kube-ovn/ovn-healthcheck.sh"] }, periodSeconds: 15, timeoutSeconds: 45 };
const FROM_POD = {
  POD_IP: "status.podIP",
  POD_IPS: "status.podIPs",
  POD_NAME: "metadata.name",
  POD_NAMESPACE: "metadata.namespace",
  KUBE_NODE_NAME: "spec.nodeName",
};

export function manifest(apiVersion: string, kind: string, name: string, fields: Fields = {}): Manifest {
  const isGlobal = /^(Cluster|CustomResource|Namespace$|PersistentVolume$)/.test(kind);
  return { apiVersion, kind, metadata: isGlobal ? { name } : { name, namespace: NAMESPACE }, ...fields };
}

/** Returns the objects that give a service account these rights in all namespaces. */
export function rights(account: string, rules: readonly Fields[]): Manifest[] {
  const [apiGroup, name] = ["rbac.authorization.k8s.io", `system:${account}`];
  return [
    manifest("v1", "ServiceAccount", account),
    manifest(`${apiGroup}/v1`, "ClusterRole", name, { rules }),
    manifest(`${apiGroup}/v1`, "ClusterRoleBinding", account, {
      roleRef: { apiGroup, kind: "ClusterRole", name },
      subjects: [{ kind: "ServiceAccount", name: account, namespace: NAMESPACE }],
    }),
  ];
}

/** The masters' addresses, separated by commas, and their number. In a chart, both are template expressions. */
type Masters = { readonly list: string; readonly count: number | string };

type Workload = {
  readonly name: string;
  /** Default: the name. */
  readonly app?: string;
  readonly account: string;
  /** Without it, the workload is a DaemonSet. */
  readonly deployment?: { readonly replicas: Masters["count"]; readonly rollingUpdate: Fields };
  readonly isOnMasters?: boolean;
  readonly mounts?: readonly Mount[];
  /** An init container of root gives these to the user of the pod. */
  readonly owned?: readonly Mount[];
  readonly env?: Words;
  readonly container: Fields;
  readonly pod?: Fields;
};

/** Returns where a workload's pods may run. The chart selects masters by affinity, and other installers by a node selector. */
function placement({ masterLabel: [key, value], hasOperator, isHosted }: Settings, each: Workload): Fields {
  const nodeSelector = { "kubernetes.io/os": "linux" };
  if (each.deployment === undefined) return { nodeSelector };
  const apart = [{ labelSelector: { matchLabels: { app: each.name } }, topologyKey: "kubernetes.io/hostname" }];
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart } };
  if (!each.isOnMasters || isHosted) return { nodeSelector, affinity };
  if (hasOperator) return { nodeSelector: { ...nodeSelector, [key]: value }, affinity };
  const isMaster = value === "" ? { key, operator: "Exists" } : { key, operator: "In", values: [value] };
  const nodeSelectorTerms = [{ matchExpressions: [isMaster] }];
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  return { nodeSelector, affinity: { ...affinity, nodeAffinity } };
}

/** Returns the containers of the split layout. The first has no probes, and a startup probe gives the others ten minutes. */
function splitUp(joint: Fields & { readonly env: readonly Fields[] }): Fields[] {
  const { readinessProbe, livenessProbe, ...common } = joint;
  const probes = { readinessProbe, livenessProbe, startupProbe: { ...PROBE, failureThreshold: 40 } };
  return ["manager", "nb", "sb", "northd"].map((component) => ({
    ...common,
    ...(component !== "manager" && { name: `ovn-${component}`, ...probes }),
    command: ["bash", "/kube-ovn/start-ovn-component.sh"],
    env: [...joint.env, { name: "OVN_CENTRAL_COMPONENT", value: component }],
  }));
}

function workload(settings: Settings, each: Workload): Manifest {
  const { hasTls } = settings;
  const { name, app = name, deployment, mounts = [], owned = [] } = each;
  const image = { image: IMAGE, imagePullPolicy: "IfNotPresent" };
  const init = {
    name: "hostpath-init",
    ...image,
    command: ["chown", "-R", `${USER}:${USER}`, ...owned.map(([, path]) => path)],
    securityContext: { privileged: true, runAsUser: 0 },
    volumeMounts: mountsOf(owned),
  };
  const container = {
    name,
    ...image,
    securityContext: { runAsUser: USER, privileged: false },
    env: [
      ...Object.entries({ ENABLE_SSL: String(hasTls), ...each.env }).map(([name, value]) => ({ name, value })),
      ...Object.entries(FROM_POD).map(([name, fieldPath]) => ({ name, valueFrom: { fieldRef: { fieldPath } } })),
    ],
    volumeMounts: mountsOf([...owned, ...mounts]),
    ...each.container,
  };
  const spec = {
    tolerations: deployment ? tolerating("NoSchedule") : tolerating("NoSchedule", "NoExecute"),
    ...placement(settings, each),
    priorityClassName: deployment ? "system-cluster-critical" : "system-node-critical",
    serviceAccountName: each.account,
    hostNetwork: true,
    ...(owned.length > 0 && { initContainers: [init] }),
    containers: settings.isSplit && name === "ovn-central" ? splitUp(container) : [container],
    volumes: [...owned, ...mounts].map(([name, , source]) => ({ name, ...source })),
    ...each.pod,
  };
  return manifest("apps/v1", deployment ? "Deployment" : "DaemonSet", name, {
    spec: {
      ...(deployment && {
        replicas: deployment.replicas,
        strategy: { type: "RollingUpdate", rollingUpdate: deployment.rollingUpdate },
      }),
      selector: { matchLabels: { app } },
      template: { metadata: { labels: { app, component: "network", type: "infra" } }, spec },
    },
  });
}

function workloads(settings: Settings, { list, count }: Masters): Workload[] {
  const { hostFolder, cniPriority, joinNetwork, hasOperator, isSingle } = settings;
  const files = onHost("host-config-ovn", "/etc/ovn", hostFolder);
  const cni = onHost("cni-conf", CNI_FOLDER, CNI_FOLDER);
  const secondary = hasOperator ? ["--non-primary-cni-mode=true"] : [];
  const installCni = {
    name: "install-cni",
    image: IMAGE,
    command: [
      "/kube-ovn/install-cni.sh",
      `--cni-conf-dir=${CNI_FOLDER}`,
      "--cni-conf-file=/kube-ovn/01-kube-ovn.conflist",
      `--cni-conf-name=${cniPriority}-kube-ovn.conflist`,
    ],
    securityContext: { privileged: true, runAsUser: 0 },
    volumeMounts: mountsOf([cni]),
  };
  return [
    {
      name: "ovn-central",
      account: "ovn-ovs",
      isOnMasters: true,
      deployment: { replicas: count, rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } },
      owned: [RUN_OVN, files, LOG_OVN],
      mounts: [TLS],
      env: {
        NODE_IPS: list,
        ENABLE_BIND_LOCAL_IP: "true",
        OVN_LEADER_PROBE_INTERVAL: "5",
        ...(settings.deletesFiles && { LAB_DELETES_FILES: "true" }),
      },
      container: {
        ...(settings.deletesFiles && { image: IMAGE.replace(":v1.17.6", ":v1.15.10") }),
        command: ["bash", "/kube-ovn/start-db.sh"],
        readinessProbe: PROBE,
        livenessProbe: { ...PROBE, initialDelaySeconds: 30, failureThreshold: 10 },
      },
      pod: {
        tolerations: tolerating("NoSchedule", "NoExecute"),
        ...(settings.isSplit && { shareProcessNamespace: true }),
      },
    },
    {
      name: "kube-ovn-controller",
      account: "ovn",
      // The chart starts one for each master. Another number shows whether a plan restores what it found.
      deployment: { replicas: isSingle ? 1 : 2, rollingUpdate: { maxSurge: "0%", maxUnavailable: "100%" } },
      owned: [LOG],
      mounts: [TLS],
      env: { OVN_DB_IPS: list },
      container: {
        args: [
          "/kube-ovn/start-controller.sh",
          "--default-ls=ovn-default",
          "--default-cidr=10.16.0.0/16",
          "--default-gateway=10.16.0.1",
          "--cluster-router=ovn-cluster",
          "--node-switch=join",
          `--node-switch-cidr=${joinNetwork}.0/16`,
          ...secondary,
        ],
        readinessProbe: readyAt(10660),
      },
    },
    {
      name: "kube-ovn-monitor",
      account: "kube-ovn-app",
      isOnMasters: true,
      deployment: { replicas: 1, rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } },
      owned: [LOG],
      mounts: [RUN_OVN, files, TLS],
      container: { command: ["/kube-ovn/start-ovn-monitor.sh"] },
    },
    {
      name: "ovs-ovn",
      app: "ovs",
      account: "ovn-ovs",
      owned: [
        RUN_OVN,
        RUN_OVS,
        LOG_OVN,
        onHost("host-config-openvswitch", "/etc/openvswitch", hostFolder.replace(/ovn$/, "openvswitch")),
      ],
      mounts: [TLS],
      env: { OVN_DB_IPS: list },
      container: {
        name: "openvswitch",
        command: ["/kube-ovn/start-ovs.sh"],
        readinessProbe: {
          exec: { command: ["bash", "/kube-ovn/ovs-healthcheck.sh"] },
          periodSeconds: 5,
          timeoutSeconds: 45,
        },
      },
      pod: { hostPID: true },
    },
    {
      name: "kube-ovn-cni",
      account: "kube-ovn-cni",
      mounts: [RUN_OVS, cni],
      env: { LAB_GATEWAY: `${joinNetwork}.1` },
      container: {
        name: "cni-server",
        command: ["bash", "/kube-ovn/start-cniserver.sh"],
        args: ["--node-switch=join", ...secondary],
        securityContext: { runAsUser: 0, capabilities: { add: ["NET_ADMIN", "DAC_OVERRIDE"] } },
        volumeMounts: mountsOf([RUN_OVS]),
        readinessProbe: readyAt(10665),
      },
      pod: { initContainers: [installCni] },
    },
    {
      name: "kube-ovn-pinger",
      account: "kube-ovn-app",
      container: {
        name: "pinger",
        command: ["bash", "-c", ". /kube-ovn/common.sh; pause infinity"],
        // The image has no file capabilities, so only root can ping.
        securityContext: { runAsUser: 0 },
      },
      pod: { hostNetwork: false, dnsPolicy: "Default" },
    },
  ];
}

export function kubeOvn(settings: Settings, masters: Masters): Manifest[] {
  const ports = { nb: 6641, sb: 6642, northd: 6643 };
  return [
    ...rights("ovn-ovs", [{ apiGroups: [""], resources: ["pods"], verbs: ["get", "list", "patch"] }]),
    ...rights("ovn", [{ apiGroups: [""], resources: ["configmaps"], verbs: ["get"] }]),
    ...["kube-ovn-app", "kube-ovn-cni"].map((name) => manifest("v1", "ServiceAccount", name)),
    ...Object.entries(ports).map(([name, port]) =>
      manifest("v1", "Service", `ovn-${name}`, {
        spec: {
          ports: [{ name: `ovn-${name}`, port }],
          selector: { app: "ovn-central", [`ovn-${name}-leader`]: "true" },
        },
      }),
    ),
    ...workloads(settings, masters).map((each) => workload(settings, each)),
  ];
}
