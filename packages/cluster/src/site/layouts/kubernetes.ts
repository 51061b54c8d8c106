/** The profiles of servers in pods. */
import { cniDirectory, databaseDirectory, nodeDatabase, ROOT, runDirectory } from "../directories.ts";
import { type Command, DATABASE_KEYS, type LayoutProfile } from "../profile.ts";
import { databases, ON_EVERY_CHASSIS, reset } from "./parts.ts";

const KUBE_OVN_USER = { user: "65534", group: "65534" } as const;

const inPodOf = (workload: string, container: string): string[] => [
  "kubectl",
  "exec",
  "--namespace={namespace}",
  workload,
  `--container=${container}`,
  "--",
];

/** Deletes the pod on the member's node and waits until it is gone. Its controller starts another one if the node allows it. */
const deletePod = (selector: string): Command => [
  ...(["kubectl", "delete", "pod", "--namespace={namespace}"] as const),
  `--selector=${selector}`,
  "--field-selector=spec.nodeName={node}",
  "--wait=true",
];

/**
 * Source, also of `KUBE_OVN_HCP`: kubeovn/kube-ovn 1533681d: dist/images/start-db.sh,
 * charts/kube-ovn/templates/central-deploy.yaml, charts/kube-ovn-v2/templates/central/central-deployment.yaml.
 */
export const KUBE_OVN: LayoutProfile = {
  name: "kube-ovn",
  title: "Kube-OVN, files on the hosts, servers in pods",
  databases: databases({
    database: (key) => `/etc/origin/ovn/ovn${key}_db.db`,
    companions: (key) => [`/etc/origin/ovn/ovn${key}_db.hdr`],
    run: "/var/run/ovn",
    log: (key) => `/var/log/ovn/ovsdb-server-${key}.log`,
    // The Deployment selects nodes by this label. Without it, no new pod starts on the node.
    stop: () => [["kubectl", "label", "node", "{node}", "kube-ovn/role-"], deletePod("app=ovn-central")],
    start: () => [["kubectl", "label", "node", "{node}", "kube-ovn/role=master", "--overwrite"]],
    // A hold that an interrupted plan has left would keep the new pod away.
    restart: () => [deletePod("app in (ovn-central,ovnha-hold)")],
  }),
  pods: {
    namespace: "kube-system",
    selector: "app=ovn-central",
    container: "ovn-central",
    databaseFolder: "/etc/ovn",
  },
  bracketsAddresses: true,
  owner: KUBE_OVN_USER,
  fileMode: 0o600,
  control: "together",
  commandsAt: "here",
  form: "standalone",
  stopAll: [
    ["kubectl", "scale", "deployment", "ovn-central", "--namespace={namespace}", "--replicas=0"],
    [
      "kubectl",
      "wait",
      "pod",
      "--namespace={namespace}",
      "--selector=app=ovn-central",
      "--for=delete",
      "--timeout=180s",
    ],
  ],
  startAll: [["kubectl", "scale", "deployment", "ovn-central", "--namespace={namespace}", "--replicas={replicas}"]],
  freeze: [["kubectl", "scale", "deployment", "kube-ovn-controller", "--namespace={namespace}", "--replicas=0"]],
  thaw: [
    [
      "kubectl",
      "scale",
      "deployment",
      "kube-ovn-controller",
      "--namespace={namespace}",
      "--replicas={controllerReplicas}",
    ],
  ],
  northd: true,
  clients: [
    {
      who: "ovs-ovn",
      command: ["kubectl", "rollout", "restart", "daemonset", "ovs-ovn", "--namespace={namespace}"],
      note: "in batches, and only when all members are connected; agents that stay up keep their flows",
      at: "here",
    },
  ],
  // All pods of Kube-OVN have one image, so the template is also in those of ovn-central, which need no CNI to start.
  proof: {
    cni: { file: "/etc/cni/net.d/01-kube-ovn.conflist", template: "/kube-ovn/01-kube-ovn.conflist" },
    pods: ["app=ovn-central", "app=kube-ovn-controller"],
    ping: [
      ...(["kubectl", "exec", "--namespace={namespace}", "daemonset/kube-ovn-pinger", "--"] as const),
      ...["ping", "-c1", "-W2", "{joinGateway}"],
    ],
  },
  directories: [
    databaseDirectory("/etc/origin/ovn", KUBE_OVN_USER),
    nodeDatabase("/etc/origin/openvswitch"),
    cniDirectory("01-kube-ovn.conflist"),
    runDirectory("/var/run/ovn"),
    runDirectory("/var/run/openvswitch"),
  ],
  values: { namespace: "kube-system", controllerReplicas: "3", joinGateway: "100.64.0.1" },
};

/**
 * Source: ovn-kubernetes/ovn-kubernetes e815766e: helm/ovn-kubernetes/charts/ovnkube-db-raft/templates/statefulset.yaml,
 * dist/images/ovndb-raft-functions.sh, go-controller/pkg/ovndbmanager/ovndbmanager.go.
 */
export const OVN_KUBERNETES: LayoutProfile = {
  name: "ovn-kubernetes",
  title: "ovn-kubernetes in raft mode (until 2026), files on the hosts",
  databases: databases({
    database: (key) => `/var/lib/openvswitch/ovn${key}_db.db`,
    // The pods also have these two folders under OVN's usual names; the hosts do not.
    run: "/var/run/openvswitch",
    log: (key) => `/var/log/openvswitch/ovsdb-server-${key}.log`,
    stop: () => [["kubectl", "label", "node", "{node}", "k8s.ovn.org/ovnkube-db-"], deletePod("ovn-db-pod=true")],
    start: () => [["kubectl", "label", "node", "{node}", "k8s.ovn.org/ovnkube-db=true", "--overwrite"]],
    restart: () => [deletePod("ovn-db-pod=true")],
  }),
  pods: {
    namespace: "ovn-kubernetes",
    selector: "ovn-db-pod=true",
    container: "nb-ovsdb",
    databaseFolder: "/etc/ovn",
  },
  owner: ROOT,
  fileMode: 0o640,
  control: "together",
  commandsAt: "here",
  form: "cluster",
  stopAll: [
    ["kubectl", "scale", "statefulset", "ovnkube-db", "--namespace={namespace}", "--replicas=0"],
    [
      "kubectl",
      "wait",
      "pod",
      "--namespace={namespace}",
      "--selector=ovn-db-pod=true",
      "--for=delete",
      "--timeout=180s",
    ],
  ],
  startAll: [["kubectl", "scale", "statefulset", "ovnkube-db", "--namespace={namespace}", "--replicas={replicas}"]],
  freeze: [],
  thaw: [],
  clients: [
    ...DATABASE_KEYS.map((key) => ({
      who: "ovn-northd",
      command: reset(inPodOf("deployment/ovnkube-master", "ovn-northd"), "ovn-northd", key),
      note: "this resets only one pod; repeat the command with the name of each other pod",
    })),
    {
      who: "ovn-controller",
      command: reset(inPodOf("daemonset/ovnkube-node", "ovn-controller"), "ovn-controller", "sb"),
      note: `substitute each pod's name to run this ${ON_EVERY_CHASSIS}`,
    },
  ],
  directories: [
    databaseDirectory("/var/lib/openvswitch"),
    cniDirectory("10-ovn-kubernetes.conf"),
    runDirectory("/var/run/openvswitch"),
  ],
  values: { namespace: "ovn-kubernetes" },
};

/** Whether a pod can be stopped depends on its volume and its hooks, so only `withWorkloads` adds such commands. */
const ON_VOLUMES = {
  control: "each",
  commandsAt: "here",
  form: "cluster",
  stopAll: [],
  startAll: [],
  freeze: [],
  thaw: [],
  clients: [],
  directories: [databaseDirectory("/etc/ovn")],
} as const;

export const KUBE_OVN_HCP: LayoutProfile = {
  ...ON_VOLUMES,
  name: "kube-ovn-hcp",
  title: "Kube-OVN with a hosted control plane, files on the volumes of a StatefulSet",
  databases: databases({
    database: (key) => `/etc/ovn/ovn${key}_db.db`,
    companions: (key) => [`/etc/ovn/ovn${key}_db.hdr`],
    run: "/var/run/ovn",
    log: (key) => `/var/log/ovn/ovsdb-server-${key}.log`,
    restart: () => [
      [
        "kubectl",
        "delete",
        "pod",
        "--namespace={namespace}",
        "ovnha-hold-{pod}",
        "{pod}",
        "--ignore-not-found",
        "--wait=true",
      ],
    ],
  }),
  pods: {
    namespace: "hcp",
    selector: "app=ovn-central",
    databaseFolder: "/etc/ovn",
    statefulSets: { nb: "ovn-central", sb: "ovn-central" },
  },
  owner: KUBE_OVN_USER,
  fileMode: 0o600,
  northd: true,
  clients: [
    {
      who: "ovn-controller",
      command: ["ovn-appctl", "-t", "ovn-controller", "sb-cluster-state-reset"],
      note: "in each ovs-ovn pod of the workload cluster",
    },
  ],
  proof: { pods: ["app=ovn-central"] },
  caution: "Do not scale the StatefulSet down: Kubernetes then deletes the volumes with the databases",
  values: { namespace: "hcp" },
};

/** Source: openstack-k8s-operators/ovn-operator 0a0ad59d: internal/ovndbcluster/statefulset.go, templates/ovndbcluster/. */
export const OPENSTACK_K8S_OPERATORS: LayoutProfile = {
  ...ON_VOLUMES,
  name: "openstack-k8s-operators",
  title: "The ovn-operator of openstack-k8s-operators, one StatefulSet for each database",
  databases: databases({ database: (key) => `/etc/ovn/ovn${key}_db.db`, run: "/etc/ovn", log: () => "/dev/null" }),
  pods: {
    namespace: "openstack",
    selector: "service in (ovsdbserver-nb,ovsdbserver-sb)",
    databaseFolder: "/etc/ovn",
    statefulSets: { nb: "ovsdbserver-nb", sb: "ovsdbserver-sb" },
  },
  owner: ROOT,
  fileMode: 0o640,
  caution: "If a pod other than number 0 is deleted, its server leaves the cluster and its file is removed",
  values: { namespace: "openstack" },
};

/**
 * Source: openstack/openstack-helm 0ee5adef: ovn/templates/, ovn/values.yaml. Its image (openstack/openstack-helm-images: ovn/) has
 * Ubuntu's packages, and runs dist/images/ovndb-raft-functions.sh of ovn-kubernetes 5359e7d7.
 *
 * That script looks for the database in /etc/ovn, but Ubuntu's packages store it in /var/lib/ovn. Every pod except pod 0 therefore
 * waits for a leader before it starts its server.
 */
export const OPENSTACK_HELM: LayoutProfile = {
  ...ON_VOLUMES,
  name: "openstack-helm",
  title: "The openstack-helm ovn chart, one StatefulSet for each database",
  databases: databases({
    database: (key) => `/var/lib/ovn/ovn${key}_db.db`,
    run: "/var/run/ovn",
    log: (key) => `/var/log/ovn/ovsdb-server-${key}.log`,
    restart: () => [["kubectl", "delete", "pod", "--namespace={namespace}", "{pod}", "--wait=true"]],
  }),
  pods: {
    namespace: "openstack",
    selector: "component in (ovn-ovsdb-nb,ovn-ovsdb-sb)",
    container: "ovsdb",
    databaseFolder: "/var/lib/ovn",
    statefulSets: { nb: "ovn-ovsdb-nb", sb: "ovn-ovsdb-sb" },
    onlyRestarts: true,
  },
  owner: ROOT,
  fileMode: 0o640,
  directories: [databaseDirectory("/var/lib/ovn")],
  caution:
    "Do not delete a pod while its database has no leader: the new pod may wait for a leader before it starts its server",
  values: { namespace: "openstack" },
};
