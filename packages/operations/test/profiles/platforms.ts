/** Platforms as the sources that the profiles name describe them. Nothing here is taken from a profile. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";

export interface Platform {
  readonly profile: string;
  /** The namespace, and the label of the nodes. Undefined: the members are reached by ssh. */
  readonly cluster?: readonly [namespace: string, nodeLabel?: string];
  /** The pod of a server. */
  readonly pod?: (key: DatabaseKey, index: number) => string;
  readonly labels?: (key: DatabaseKey, pod: string) => Record<string, string>;
  /** The containers that have the sockets of a server. `""` is the host. */
  readonly containers: (key: DatabaseKey) => readonly string[];
  /** The folders in which they have them. */
  readonly run: readonly string[];
  /** The database file on the host. */
  readonly file?: (key: DatabaseKey) => string;
  /** What the spec of each pod has besides its node. */
  readonly spec?: object;
  /** The Raft address without its port. */
  readonly host: (key: DatabaseKey, index: number) => string;
}

const inSet = (pod: string): Record<string, string> => ({ "statefulset.kubernetes.io/pod-name": pod });

export const PLATFORMS: readonly Platform[] = [
  {
    profile: "kube-ovn",
    cluster: ["kube-system", "kube-ovn/role=master"],
    pod: (_, index) => `ovn-central-6f9d7c5b8-x2kq${index}`,
    labels: () => ({ app: "ovn-central" }),
    containers: () => ["ovn-central"],
    run: ["/var/run/ovn"],
    host: (_, index) => `tcp:[10.0.0.${index + 1}]`,
  },
  {
    profile: "kube-ovn-hcp",
    cluster: ["tenant-a"],
    pod: (_, index) => `ovn-central-${index}`,
    labels: (_, pod) => ({ app: "ovn-central", ...inSet(pod) }),
    containers: () => ["ovn-central"],
    run: ["/var/run/ovn"],
    host: (_, index) => `tcp:ovn-central-${index}.ovn-central.tenant-a.svc.cluster.local`,
  },
  {
    profile: "ovn-kubernetes",
    cluster: ["ovn-kubernetes", "k8s.ovn.org/ovnkube-db=true"],
    pod: (_, index) => `ovnkube-db-${index}`,
    labels: (_, pod) => ({ name: "ovnkube-db", "ovn-db-pod": "true", ...inSet(pod) }),
    containers: () => ["nb-ovsdb", "sb-ovsdb"],
    run: ["/var/run/ovn", "/var/run/openvswitch"],
    host: (_, index) => `tcp:10.0.0.${index + 1}`,
  },
  {
    profile: "openstack-k8s-operators",
    cluster: ["openstack"],
    pod: (key, index) => `ovsdbserver-${key}-${index}`,
    labels: (key, pod) => ({ service: `ovsdbserver-${key}`, ...inSet(pod) }),
    containers: (key) => [`ovsdbserver-${key}`],
    run: ["/etc/ovn"],
    host: (key, index) => `ssl:ovsdbserver-${key}-${index}.ovsdbserver-${key}.openstack.svc.cluster.local`,
  },
  {
    profile: "openstack-helm",
    cluster: ["openstack"],
    pod: (key, index) => `ovn-ovsdb-${key}-${index}`,
    labels: (key, pod) => ({ application: "ovn", component: `ovn-ovsdb-${key}`, ...inSet(pod) }),
    containers: () => ["ovsdb"],
    run: ["/var/run/ovn", "/var/run/openvswitch"],
    spec: {
      containers: [
        {
          name: "ovsdb",
          volumeMounts: [
            { name: "run-openvswitch", mountPath: "/var/run/ovn" },
            { name: "data", mountPath: "/var/lib/ovn" },
          ],
        },
      ],
      volumes: [
        { name: "run-openvswitch", hostPath: { path: "/run/openvswitch" } },
        { name: "data", persistentVolumeClaim: {} },
      ],
    },
    host: (key, index) => `tcp:ovn-ovsdb-${key}-${index}.ovn-ovsdb-${key}.openstack.svc.cluster.local`,
  },
  {
    profile: "microovn",
    containers: () => [""],
    run: ["/var/snap/microovn/common/run/ovn"],
    file: (key) => `/var/snap/microovn/common/data/central/db/ovn${key}_db.db`,
    host: (_, index) => `ssl:10.0.0.${index + 1}`,
  },
  {
    // As before April 2026: each container has only its own sockets.
    profile: "kolla",
    containers: (key) => [`ovn_${key}_db`],
    run: ["/run/ovn"],
    file: (key) => `/var/lib/docker/volumes/ovn_${key}_db/_data/ovn${key}.db`,
    host: (_, index) => `tcp:10.0.0.${index + 1}`,
  },
];

const RETRY = `E1225 21:55:10.504633    3804 memcache.go:265] "Unhandled Error" err="couldn't get current server API group list: Get \\"https://127.0.0.1:6443/api?timeout=32s\\": dial tcp 127.0.0.1:6443: connect: connection refused"\n`;

/** What kubectl 1.34 and OpenSSH print if they do not get through. The last line has the reason. */
export const FAILURES = {
  kubectl: [
    'Error from server (Forbidden): pods is forbidden: User "viewer" cannot list resource "pods" in API group "" in the namespace "hcp"',
    `${RETRY.repeat(5)}The connection to the server 127.0.0.1:6443 was refused - did you specify the right host or port?`,
    "Unable to connect to the server: net/http: TLS handshake timeout",
    'error: Internal error occurred: error sending request: Post "https://127.0.0.1:10250/exec/hcp/ovn-central-0/ovn-central": dial tcp 127.0.0.1:10250: connect: connection refused',
  ],
  ssh: [
    "root@10.0.0.1: Permission denied (publickey).",
    "ssh: connect to host 10.0.0.1 port 22: Connection refused",
    "ssh: connect to host 10.0.0.1 port 22: Connection timed out",
  ],
} as const;

const INDEXES = [0, 1, 2];

/** Writes three healthy members of a platform, and `kubectl` and `ssh` that reach them, into a folder. */
export function writePlatform(folder: string, platform: Platform): void {
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), `${text}\n`, { mode: 0o700 });
  };
  const script = fileURLToPath(new URL("stand-in.sh", import.meta.url));
  for (const name of ["kubectl", "ssh"]) write(name, `#!/bin/sh\nset -- '${folder}' ${name} "$@"\n. '${script}'`);
  const pods = new Set<string>();
  for (const key of ["nb", "sb"] as const)
    for (const index of INDEXES) {
      const hostIP = `10.0.0.${index + 1}`;
      const place = platform.pod?.(key, index) ?? hostIP;
      if (platform.file !== undefined) write(`at/${hostIP}${platform.file(key)}`, "");
      for (const container of platform.containers(key))
        for (const run of platform.run) {
          const socket = `at/${place}${container && `.${container}`}${run}/ovn${key}_db`;
          write(`${socket}.ctl`, statusOf(platform, key, index));
          write(`${socket}.sock`, rowOf(key, index));
        }
      const labels = platform.labels?.(key, place);
      if (labels === undefined) continue;
      const metadata = { name: place, namespace: platform.cluster?.[0], labels };
      const containerStatuses = platform.containers(key).map((name) => ({ name, state: { running: {} } }));
      const status = { hostIP, containerStatuses, phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
      write(
        `${place}.json`,
        JSON.stringify({ metadata, spec: { ...platform.spec, nodeName: `node${index + 1}` }, status }),
      );
      const selectors = Object.entries(labels).map((pair) => pair.join("="));
      if ("service" in labels) selectors.push("service in (ovsdbserver-nb,ovsdbserver-sb)");
      if ("component" in labels) selectors.push("component in (ovn-ovsdb-nb,ovn-ovsdb-sb)");
      pods.add(`${place} node${index + 1} ${selectors.join(" ")}`);
    }
  write("pods", [...pods].join("\n"));
  write("cluster", platform.cluster?.join(" ") ?? "");
}

const uuid = (short: string): string => `${short}0000-0000-4000-8000-000000000000`;
const shortOf = (key: DatabaseKey, index: number | "c"): string => `${key === "nb" ? "a" : "b"}00${index}`;

/** The first member leads. */
function statusOf({ host }: Platform, key: DatabaseKey, self: number): string {
  const id = (index: number | "c"): string => shortOf(key, index);
  const address = (index: number): string => `${host(key, index)}:${key === "nb" ? 6643 : 6644}`;
  const links = INDEXES.filter((index) => index !== self).map((index) => `->${id(index)} <-${id(index)}`);
  const progress = self === 0 ? " next_index=9 match_index=8" : "";
  const line = (index: number): string =>
    `    ${id(index)} (${id(index)} at ${address(index)})${index === self ? ` (self)${progress}` : `${progress} last msg 100 ms ago`}`;
  return `${id(self)}
Name: ${DATABASE_NAMES[key]}
Cluster ID: ${id("c")} (${uuid(id("c"))})
Server ID: ${id(self)} (${uuid(id(self))})
Address: ${address(self)}
Status: cluster member
Role: ${self === 0 ? "leader" : "follower"}
Term: 3
Leader: ${self === 0 ? "self" : id(0)}
Vote: ${self === 0 ? "self" : id(0)}

Election timer: 5000
Log: [2, 9]
Entries not yet committed: 0
Entries not yet applied: 0
Connections: ${links.join(" ")}
Disconnections: 0
Servers:
${INDEXES.map(line).join("\n")}`;
}

function rowOf(key: DatabaseKey, index: number): string {
  const ids = { cid: ["uuid", uuid(shortOf(key, "c"))], sid: ["uuid", uuid(shortOf(key, index))] };
  const row = { name: DATABASE_NAMES[key], model: "clustered", connected: true, leader: index === 0, index: 8, ...ids };
  return JSON.stringify([{ rows: [row] }, { rows: [] }]);
}
