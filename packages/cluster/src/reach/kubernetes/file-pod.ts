/** The short-lived pod through which the files of a member are reached, whether or not its database pod runs. */
import type { Command } from "../../site/profile.ts";
import type { RunnerSpec } from "../../site/site.ts";
import { createCommand, kubectl, type Manifest, mainContainer, podOnNode } from "./own-pods.ts";
import type { Container, Workload } from "./workloads.ts";

/** The label `app` of these pods and their Jobs. */
export const FILES = "ovnha-files";

/** The pod ends if this file was not touched for {@link IDLE_S}, as after a crash of ovnha. */
export const SIGN_OF_LIFE = "/dev/shm/ovnha";
const IDLE_S = 60;
/** A pod that never starts cannot end itself. */
const DEADLINE_S = 7_200;

/** The shell script of a pod that exits when it is no longer used. */
export const WHILE_USED: string = `idle=0; while [ $idle -lt ${IDLE_S} ]; do sleep 5; idle=$((idle + 5)); ! rm ${SIGN_OF_LIFE} 2>/dev/null || idle=0; done`;

/**
 * Returns the spec of the pod. It has the database pod's folders of the node at the same paths, and `cniFolder` at its own. `pod`
 * is the name of the database pod, if that has volumes of its own.
 */
export function filePodOf(central: Workload, node: string, cniFolder: string | undefined, pod?: string): Manifest {
  const { securityContext } = mainContainer(central);
  const volumeMounts = mountsOf(central);
  const lasting = [
    ...(central.podSpec.volumes ?? []).filter(({ hostPath }) => hostPath !== undefined),
    ...(pod === undefined ? [] : (central.claims ?? [])).map((name) => ({
      name,
      persistentVolumeClaim: { claimName: `${name}-${pod}` },
    })),
  ];
  const mounts = volumeMounts.filter(({ name, readOnly }) => !readOnly && lasting.some((one) => one.name === name));
  const cni = cniFolder === undefined ? [] : [{ name: "ovnha-cni", path: cniFolder }];
  const container = {
    command: ["sh", "-c", WHILE_USED],
    // As root, it can use a folder that the node has just made. It tells a stopped server by the open files of the node's processes.
    securityContext: {
      runAsUser: 0,
      capabilities: { add: ["SYS_PTRACE"] },
      seLinuxOptions: securityContext?.["seLinuxOptions"] ?? central.podSpec.securityContext?.["seLinuxOptions"],
    },
    volumeMounts: [...mounts, ...cni.map(({ name, path }) => ({ name, mountPath: path }))],
  };
  return {
    ...podOnNode(central, node, container),
    hostPID: true,
    // The domain of the cluster is a part of the Raft addresses of a StatefulSet, and /etc/resolv.conf then names it.
    ...(pod === undefined ? {} : { dnsPolicy: "ClusterFirstWithHostNet" }),
    restartPolicy: "Never",
    volumes: [
      ...lasting.filter(({ name }) => mounts.some((mount) => mount.name === name)),
      ...cni.map(({ name, path }) => ({ name, hostPath: { path, type: "DirectoryOrCreate" } })),
    ],
  };
}

/**
 * Returns the spec of a pod that only reads the volume of `pod`. It has the account and the rights of that pod, and nothing of the
 * node, so that OpenShift and Pod Security admit it. It cannot see whether a server runs.
 */
export function readerPodOf(set: Workload, node: string, pod: string): Manifest {
  const volumes = (set.podSpec.volumes ?? []).filter(({ hostPath }) => hostPath === undefined);
  const spec = filePodOf({ ...set, podSpec: { ...set.podSpec, volumes } }, node, undefined, pod);
  const [container] = spec["containers"] as readonly Manifest[];
  return {
    ...spec,
    hostPID: false,
    hostNetwork: false,
    serviceAccountName: set.podSpec.serviceAccountName,
    securityContext: set.podSpec.securityContext,
    containers: [{ ...container, securityContext: mainContainer(set).securityContext }],
  };
}

/** Where the init container of `ovnha backup check-dirs` remembers the member. It refuses new files until a plan lets it forget. */
const IDENTITY_FOLDER = "/var/lib/ovnha";

function mountsOf(central: Workload): NonNullable<Container["volumeMounts"]> {
  const { volumeMounts: own = [] } = mainContainer(central);
  const all = [...own, ...(central.podSpec.initContainers ?? []).flatMap(({ volumeMounts = [] }) => volumeMounts)];
  const identity = all.find(({ mountPath }) => mountPath === IDENTITY_FOLDER);
  return identity === undefined || own.includes(identity) ? own : [...own, identity];
}

/** Kubernetes deletes a Job that has ended, together with its pod. It would keep a bare pod. */
export function fileJob(name: string, labels: Readonly<Record<string, string>>, spec: Manifest): Manifest {
  const all = { app: FILES, ...labels };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name, labels: all },
    spec: {
      backoffLimit: 0,
      ttlSecondsAfterFinished: 0,
      activeDeadlineSeconds: DEADLINE_S,
      template: { metadata: { labels: all }, spec },
    },
  };
}

/** The commands with which a person starts such a pod, waits for it, opens a shell in it, and removes it. `exec` lacks `-- COMMAND`. */
export type FilePodByHand = Readonly<Record<"start" | "wait" | "exec" | "enter" | "remove", Command>>;

/** Returns undefined if the files of this place are not reached through a pod of ovnha. `number` tells the members apart. */
export function filePodByHand(host: RunnerSpec, number: number): FilePodByHand | undefined {
  if (host.kind !== "pod" || host.filePod === undefined) return undefined;
  const name = `${FILES}-${number}`;
  const [container] = host.filePod["containers"] as readonly Manifest[];
  const spec = { ...host.filePod, containers: [{ ...container, command: ["sleep", String(DEADLINE_S)] }] };
  return {
    start: createCommand(host, [fileJob(name, {}, spec)]),
    wait: kubectl(host, "wait", "--for=jsonpath={.status.ready}=1", "--timeout=3m", `job/${name}`),
    exec: kubectl(host, "exec", `job/${name}`),
    enter: kubectl(host, "exec", "--stdin", "--tty", `job/${name}`, "--", "sh"),
    remove: kubectl(host, "delete", "job", name),
  };
}
