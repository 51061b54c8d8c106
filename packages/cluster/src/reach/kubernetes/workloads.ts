/** What the workloads of Kube-OVN say about its databases. */
import { z } from "zod";
import { ClusterError } from "../../error.ts";
import type { DatabaseClient } from "../../site/masters.ts";
import type { DatabaseKey, Owner } from "../../site/profile.ts";
import { firstAddressOf } from "./subnet.ts";

type Labels = Readonly<Record<string, string>>;

/** A part of a manifest that is passed on as the API server wrote it. */
type Passed = Readonly<Record<string, unknown>>;

export interface SecurityContext extends Passed {
  readonly runAsUser?: number | undefined;
  readonly runAsGroup?: number | undefined;
}

export interface Container {
  readonly name: string;
  readonly image?: string | undefined;
  readonly imagePullPolicy?: string | undefined;
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[] | undefined;
  readonly env?: readonly { readonly name: string; readonly value?: string | undefined }[] | undefined;
  readonly securityContext?: SecurityContext | undefined;
  readonly lifecycle?: { readonly preStop?: Passed | undefined } | undefined;
  readonly volumeMounts?: readonly (Passed & { readonly name: string; readonly mountPath: string })[] | undefined;
}

export interface Volume extends Passed {
  readonly name: string;
  readonly hostPath?: (Passed & { readonly path: string }) | undefined;
  readonly secret?: (Passed & { readonly secretName: string }) | undefined;
}

export interface Requirement {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[] | undefined;
}

interface NodeTerms {
  readonly nodeSelectorTerms: readonly { readonly matchExpressions?: readonly Requirement[] | undefined }[];
}

export interface Affinity extends Passed {
  readonly nodeAffinity?:
    | { readonly requiredDuringSchedulingIgnoredDuringExecution?: NodeTerms | undefined }
    | undefined;
}

/** The `spec` of the template of a workload's pods. */
export interface PodTemplate {
  readonly containers: readonly Container[];
  readonly initContainers?: readonly Container[] | undefined;
  readonly volumes?: readonly Volume[] | undefined;
  readonly imagePullSecrets?: readonly Passed[] | undefined;
  readonly priorityClassName?: string | undefined;
  readonly serviceAccountName?: string | undefined;
  readonly securityContext?: SecurityContext | undefined;
  readonly affinity?: Affinity | undefined;
  readonly tolerations?: readonly Passed[] | undefined;
  readonly nodeSelector?: Labels | undefined;
}

export interface Workload {
  readonly kind: "Deployment" | "StatefulSet";
  readonly name: string;
  readonly uid?: string | undefined;
  readonly replicas: number;
  /** In ms since 1970. */
  readonly createdMs?: number | undefined;
  /** The labels by which it selects its pods. */
  readonly labels: Labels;
  /** Its own annotations, not those of its pods. */
  readonly annotations: Labels;
  readonly nodeSelector: Labels;
  /** The name of its main container. */
  readonly container: string;
  readonly podSpec: PodTemplate;
  /** The volumes of a StatefulSet of which each pod has its own. */
  readonly claims?: readonly string[] | undefined;
  /** Who writes the workload, for people: `Configuration kubeovn`, `Argo CD`, `Flux` or `Helm`. */
  readonly managedBy?: string | undefined;
  /** The object whose operator keeps the workload as that object describes it. */
  readonly owner?: { readonly apiVersion: string; readonly kind: string; readonly name: string } | undefined;
}

export interface Workloads {
  readonly namespace: string;
  readonly central: Workload;
  readonly controller?: Workload | undefined;
  readonly monitor?: Workload | undefined;
  /** `NODE_IPS`, in order: the first one creates a cluster. Empty if the one server is not clustered, or with `isSelfManaged`. */
  readonly addresses: readonly string[];
  /** With `DYNAMIC_PEERS=true`, a controller in each pod finds the peers, removes members and rebuilds the cluster. */
  readonly isSelfManaged?: boolean | undefined;
  /** The workloads that have `OVN_DB_IPS`. Without it, a client connects through a Service. */
  readonly clients?: readonly DatabaseClient[] | undefined;
  readonly ports: Readonly<Record<DatabaseKey, { readonly client: number; readonly raft: number }>>;
  /** The folder of the database files on the nodes. Undefined if they are on volumes. */
  readonly hostFolder?: string | undefined;
  readonly user: Owner;
  /** Undefined without TLS. `folder` is where the pods see the secret. */
  readonly tls?: { readonly secret: string; readonly folder: string } | undefined;
  /** `file` is on the nodes, and `template` is in the image. */
  readonly cni?: { readonly file: string; readonly template: string; readonly isSecondary: boolean } | undefined;
  /** Of two families, the first. */
  readonly joinGateway?: string | undefined;
  /** The name of the DaemonSet. */
  readonly pinger?: string | undefined;
}

/** The names are the same in every way to install Kube-OVN. Its charts give the workloads themselves no labels. */
const CENTRAL = "ovn-central";
const CONTROLLER = "kube-ovn-controller";
const MONITOR = "kube-ovn-monitor";
const AGENT = "kube-ovn-cni";
const PINGER = "kube-ovn-pinger";

/** What `kubectl get` is asked for. */
export const WORKLOAD_NAMES: readonly string[] = [
  `deployment/${CENTRAL}`,
  `statefulset/${CENTRAL}`,
  `deployment/${CONTROLLER}`,
  `deployment/${MONITOR}`,
  `daemonset/${AGENT}`,
  `daemonset/${PINGER}`,
];

/** Where the start script of Kube-OVN expects the databases and the certificates. */
const DATABASE_FOLDER = "/etc/ovn";
const TLS_FOLDER = "/var/run/tls";

const labels = z.record(z.string(), z.string());
const passed = z.looseObject({});
const securityContext = z.looseObject({ runAsUser: z.number().optional(), runAsGroup: z.number().optional() });
const container = z.object({
  name: z.string(),
  image: z.string().optional(),
  imagePullPolicy: z.string().optional(),
  command: z.array(z.string()).optional(),
  args: z.array(z.string()).optional(),
  env: z.array(z.object({ name: z.string(), value: z.string().optional() })).optional(),
  securityContext: securityContext.optional(),
  lifecycle: z.object({ preStop: passed.optional() }).optional(),
  volumeMounts: z.array(z.looseObject({ name: z.string(), mountPath: z.string() })).optional(),
});
const volume = z.looseObject({
  name: z.string(),
  hostPath: z.looseObject({ path: z.string() }).optional(),
  secret: z.looseObject({ secretName: z.string() }).optional(),
});
const requirement = z.looseObject({ key: z.string(), operator: z.string(), values: z.array(z.string()).optional() });
const terms = z.looseObject({
  nodeSelectorTerms: z.array(z.looseObject({ matchExpressions: z.array(requirement).optional() })),
});
const affinity = z.looseObject({
  nodeAffinity: z.looseObject({ requiredDuringSchedulingIgnoredDuringExecution: terms.optional() }).optional(),
});
const item = z.object({
  kind: z.enum(["Deployment", "StatefulSet", "DaemonSet"]),
  metadata: z.object({
    creationTimestamp: z.string().nullish(),
    name: z.string(),
    namespace: z.string(),
    uid: z.string().optional(),
    labels: labels.optional(),
    annotations: labels.optional(),
    ownerReferences: z.array(z.object({ apiVersion: z.string(), kind: z.string(), name: z.string() })).optional(),
  }),
  spec: z.object({
    replicas: z.number().optional(),
    selector: z.object({ matchLabels: labels.optional() }),
    volumeClaimTemplates: z.array(z.object({ metadata: z.object({ name: z.string() }) })).optional(),
    template: z.object({
      spec: z.object({
        containers: z.array(container).min(1),
        initContainers: z.array(container).optional(),
        volumes: z.array(volume).optional(),
        imagePullSecrets: z.array(passed).optional(),
        priorityClassName: z.string().optional(),
        serviceAccountName: z.string().optional(),
        securityContext: securityContext.optional(),
        affinity: affinity.optional(),
        tolerations: z.array(passed).optional(),
        nodeSelector: labels.optional(),
      }),
    }),
  }),
});
type Item = z.infer<typeof item>;

/**
 * Reads the objects that `kubectl get` returned for {@link WORKLOAD_NAMES}. Returns undefined if ovn-central is not among them.
 * @throws ClusterError `INVALID_CONFIG` if one of them is not a workload.
 */
export function parseWorkloads(objects: readonly unknown[]): Workloads | undefined {
  const parsed = z.array(item).safeParse(objects);
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    throw new ClusterError(
      "INVALID_CONFIG",
      `cannot parse the Kube-OVN workloads (items.${issue?.path.join(".")}: ${issue?.message}); describe the cluster in a site file instead`,
    );
  }
  const named = (name: string): Item | undefined => parsed.data.find(({ metadata }) => metadata.name === name);
  const found = named(CENTRAL);
  if (found === undefined) return undefined;
  const [controller, monitor, agent] = [named(CONTROLLER), named(MONITOR), named(AGENT)];
  const central = workloadOf(found);
  const { podSpec } = central;
  const main = mainOf(found);
  const user = main.securityContext?.runAsUser ?? podSpec.securityContext?.runAsUser ?? 0;
  // Without `runAsGroup`, a container uses the primary group of its user. For the users 0 and 65534, GID equals UID.
  const group = main.securityContext?.runAsGroup ?? podSpec.securityContext?.runAsGroup ?? user;
  const secret = volumeAt(podSpec, main, TLS_FOLDER)?.secret?.secretName ?? "";
  const port = (name: string, usual: number): number => Number(variableOf(main, name)) || usual;
  const isTls = !["", "false"].includes(variableOf(main, "ENABLE_SSL"));
  return {
    namespace: found.metadata.namespace,
    central,
    controller: controller && workloadOf(controller),
    monitor: monitor && workloadOf(monitor),
    addresses: addressesIn(variableOf(main, "NODE_IPS")),
    ...(variableOf(main, "DYNAMIC_PEERS") === "true" ? { isSelfManaged: true } : {}),
    clients: parsed.data.map(clientOf).filter(({ addresses }) => addresses.length > 0),
    ports: {
      nb: { client: port("NB_PORT", 6641), raft: port("NB_CLUSTER_PORT", 6643) },
      sb: { client: port("SB_PORT", 6642), raft: port("SB_CLUSTER_PORT", 6644) },
    },
    hostFolder: hostFolderOf(podSpec, main, DATABASE_FOLDER),
    user: { user: String(user), group: String(group) },
    tls: isTls ? { secret, folder: TLS_FOLDER } : undefined,
    cni: agent && cniOf(agent, controller),
    joinGateway: controller && gatewayOf(controller),
    pinger: named(PINGER)?.metadata.name,
  };
}

/** Returns the workloads among any objects. */
export function workloadsAmong(objects: readonly unknown[]): Workload[] {
  return objects.flatMap((each) => item.safeParse(each).data ?? []).map(workloadOf);
}

/** Splits the value of `NODE_IPS` or `OVN_DB_IPS`. */
export function addressesIn(value: string): string[] {
  return value.match(/[^\s,]+/g) ?? [];
}

function clientOf(from: Item): DatabaseClient {
  return { name: from.metadata.name, addresses: addressesIn(variableOf(mainOf(from), "OVN_DB_IPS").toLowerCase()) };
}

function workloadOf(from: Item): Workload {
  const { kind, metadata, spec } = from;
  const [owner] = metadata.ownerReferences ?? [];
  return {
    kind: kind === "StatefulSet" ? kind : "Deployment",
    name: metadata.name,
    uid: metadata.uid,
    createdMs: Date.parse(metadata.creationTimestamp ?? "") || undefined,
    replicas: spec.replicas ?? 1,
    labels: spec.selector.matchLabels ?? {},
    annotations: metadata.annotations ?? {},
    nodeSelector: spec.template.spec.nodeSelector ?? {},
    container: mainOf(from).name,
    podSpec: spec.template.spec,
    claims: spec.volumeClaimTemplates?.map((claim) => claim.metadata.name),
    managedBy: owner === undefined ? toolOf(metadata) : `${owner.kind} ${owner.name}`,
    owner,
  };
}

/** Argo CD and Flux also install charts, so their marks count before those of Helm. */
function toolOf({ labels: own = {}, annotations = {} }: Item["metadata"]): string | undefined {
  const keys = Object.keys({ ...own, ...annotations });
  if (keys.some((key) => key.startsWith("argocd.argoproj.io/"))) return "Argo CD";
  if (keys.some((key) => key.includes(".toolkit.fluxcd.io/"))) return "Flux";
  return own["app.kubernetes.io/managed-by"];
}

function mainOf({ metadata, spec }: Item): Container {
  const { containers } = spec.template.spec;
  return containers.find(({ name }) => name === metadata.name) ?? containers[0] ?? { name: metadata.name };
}

function variableOf({ env = [] }: Container, name: string): string {
  return env.findLast((variable) => variable.name === name)?.value ?? "";
}

function volumeAt({ volumes = [] }: PodTemplate, { volumeMounts = [] }: Container, path: string): Volume | undefined {
  const mount = volumeMounts.find(({ mountPath }) => withoutSlash(mountPath) === withoutSlash(path));
  return volumes.find(({ name }) => name === mount?.name);
}

/** Returns the folder of the node that a container sees at `path`. */
export function hostFolderOf(pod: PodTemplate, inside: Container, path: string): string | undefined {
  const folder = volumeAt(pod, inside, path)?.hostPath?.path;
  return folder === undefined ? undefined : withoutSlash(folder);
}

function withoutSlash(path: string): string {
  return path.replace(/(?<=.)\/+$/, "");
}

function containersOf({ spec }: Item): Container[] {
  return [...(spec.template.spec.initContainers ?? []), ...spec.template.spec.containers];
}

/** Returns the value of `--name=VALUE` or `--name VALUE`; "true" for an option that stands alone. */
function optionOf(containers: readonly Container[], name: string): string | undefined {
  const words = containers.flatMap(({ command = [], args = [] }) => [...command, ...args]);
  const at = words.findLastIndex((word) => word === `--${name}` || word.startsWith(`--${name}=`));
  const [word, next = "-"] = [words[at], words[at + 1]];
  if (word === undefined) return undefined;
  if (word.includes("=")) return word.slice(word.indexOf("=") + 1).trim() || undefined;
  return next.startsWith("-") ? "true" : next;
}

/** An option that is not given has the default of Kube-OVN's program. */
function cniOf(agent: Item, controller: Item | undefined): Workloads["cni"] {
  const containers = containersOf(agent);
  const inside = optionOf(containers, "cni-conf-dir") ?? "/etc/cni/net.d";
  const [folder] = containers.flatMap((each) => hostFolderOf(agent.spec.template.spec, each, inside) ?? []);
  if (folder === undefined) return undefined;
  const name = optionOf(containers, "cni-conf-name") ?? "01-kube-ovn.conflist";
  const isDeclared = [agent, controller].some(
    (each) => each !== undefined && optionOf(containersOf(each), "non-primary-cni-mode") === "true",
  );
  return {
    file: `${folder}/${name}`,
    template: optionOf(containers, "cni-conf-file") ?? "/kube-ovn/01-kube-ovn.conflist",
    // The first file by name is the primary network. Releases without the option step back by a high number.
    isSecondary: isDeclared || Number.parseInt(name, 10) > 10,
  };
}

function gatewayOf(controller: Item): string | undefined {
  const containers = containersOf(controller);
  const [gateway] = optionOf(containers, "node-switch-gateway")?.split(",") ?? [];
  const [subnet = "100.64.0.0/16"] = optionOf(containers, "node-switch-cidr")?.split(",") ?? [];
  return gateway ?? firstAddressOf(subnet);
}
