/** The content of a site file for the workloads of Kube-OVN. No server is asked, so it is the same in an outage. */
import { KUBE_OVN, KUBE_OVN_HCP } from "../../site/layouts/kubernetes.ts";
import { DATABASE_KEYS, type DatabaseKey, folderOf } from "../../site/profile.ts";
import type { MemberFile, ServerFile, SiteFile } from "../../site/site-file.ts";
import type { Workloads } from "./workloads.ts";

export interface Described {
  readonly file: SiteFile;
  /** Facts for people, which a site file has no key for. */
  readonly facts: readonly string[];
  readonly missing: readonly string[];
}

/** `nodes`: the names of nodes by their addresses; at least those of the members, as far as they are known. */
export function describeWorkloads(workloads: Workloads, nodes: ReadonlyMap<string, string>): Described {
  const { central, addresses, tls } = workloads;
  const isOnNodes = central.kind === "Deployment";
  const members = isOnNodes ? nodeMembers(workloads, nodes) : podMembers(workloads);
  const pod = central.container === central.name ? {} : { pod: { container: central.container } };
  const layout = { ...ownerOf(workloads), ...(isOnNodes ? layoutOf(workloads) : {}) };
  const file: SiteFile = {
    profile: (isOnNodes ? KUBE_OVN : KUBE_OVN_HCP).name,
    values: { namespace: workloads.namespace, ...(isOnNodes ? valuesOf(workloads) : {}) },
    ...(Object.keys(layout).length === 0 ? {} : { layout }),
    members: members.map((member) => ({ ...member, ...pod })),
    ...(addresses.length === 0 ? {} : { expected: { members: addresses.length } }),
    ...(tls === undefined ? {} : { tls: {} }),
  };
  const missing = (isOnNodes ? addresses : [])
    .filter((address) => !nodes.has(address.toLowerCase()))
    .map(
      (address) => `Fill in the node name for ${address}. NODE_IPS lists this address, but no matching node was found`,
    );
  return { file, facts: factsOf(workloads), missing };
}

function nodeMembers(workloads: Workloads, nodes: ReadonlyMap<string, string>): MemberFile[] {
  const { addresses, ports } = workloads;
  if (addresses.length === 0) return [...new Set(nodes.values())].map((name) => ({ name }));
  const isUsual = DATABASE_KEYS.every((key) => {
    const { clientPort, raftPort } = KUBE_OVN.databases[key];
    return ports[key].client === clientPort && ports[key].raft === raftPort;
  });
  return addresses.map((address) => {
    const server = (key: DatabaseKey): ServerFile => ({
      remote: `${schemeOf(workloads)}:${address.includes(":") ? `[${address}]` : address}:${ports[key].client}`,
      address: `${schemeOf(workloads)}:[${address}]:${ports[key].raft}`,
    });
    const name = nodes.get(address.toLowerCase()) ?? address;
    return isUsual ? { name, address } : { name, nb: server("nb"), sb: server("sb") };
  });
}

/** The addresses begin with the name of the pod. The servers add the domain of the cluster, so their Raft addresses are unknown. */
function podMembers({ central, addresses, isSelfManaged }: Workloads): MemberFile[] {
  const length = isSelfManaged === true ? Math.max(1, central.replicas) : 1;
  const pods = Array.from({ length }, (_, ordinal) => `${central.name}-${ordinal}`);
  const hosts = addresses.length === 0 || isSelfManaged === true ? pods : addresses;
  return hosts.map((host) => ({ name: host.replace(/\..*/, "") }));
}

function schemeOf({ tls }: Workloads): string {
  return tls === undefined ? "tcp" : "ssl";
}

/** A workload without replicas is probably stopped for a repair, so that number is not one to go back to. */
function valuesOf({ central, controller, joinGateway, addresses }: Workloads): Record<string, string> {
  const hasOwnReplicas = central.replicas > 0 && central.replicas !== addresses.length;
  return {
    ...(hasOwnReplicas ? { replicas: String(central.replicas) } : {}),
    ...(controller?.replicas ? { controllerReplicas: String(controller.replicas) } : {}),
    ...(joinGateway === undefined ? {} : { joinGateway }),
  };
}

function ownerOf({ user }: Workloads): SiteFile["layout"] {
  return user.user === KUBE_OVN.owner.user && user.group === KUBE_OVN.owner.group ? {} : { owner: user };
}

/** Only what differs from the profile is written, so that the rest goes on following the workloads. */
function layoutOf({ hostFolder, cni, pinger, joinGateway }: Workloads): SiteFile["layout"] {
  const usual = KUBE_OVN.proof ?? {};
  // In an empty folder, the file of a secondary network would become that of the primary one.
  const refill = cni?.isSecondary === false && { file: cni.file, template: cni.template };
  const [program = "kubectl", ...words] = usual.ping || [];
  const ping6 = [program, ...words.map((word) => (word === "ping" ? "ping6" : word))] as const;
  const canPing = pinger !== undefined && joinGateway !== undefined;
  const proof = {
    ...(JSON.stringify(refill) === JSON.stringify(usual.cni) ? {} : { cni: refill }),
    ...(canPing && !joinGateway.includes(":") ? {} : { ping: canPing && ping6 }),
  };
  return {
    ...(hostFolder === undefined || hostFolder === folderOf(KUBE_OVN.databases.nb.file) ? {} : { hostFolder }),
    ...(Object.keys(proof).length === 0 ? {} : { proof }),
  };
}

function factsOf({ central, hostFolder, user, tls, cni, isSelfManaged }: Workloads): string[] {
  const { kind, name, replicas, managedBy, podSpec } = central;
  const terms = podSpec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const affinity = terms.map(({ matchExpressions = [] }) =>
    matchExpressions.map(({ key, operator, values = [] }) => [key, operator, ...values].join(" ")).join(", "),
  );
  const labels = Object.entries(central.nodeSelector).map(([key, value]) => `${key}=${value}`);
  const selectors = [...labels, affinity.join(" or ")].filter((text) => text !== "");
  const files = hostFolder === undefined ? "on volumes" : `in ${hostFolder} on the nodes`;
  return [
    `The ${kind} ${name} has ${replicas} ${replicas === 1 ? "replica" : "replicas"}${managedBy === undefined ? "" : `, and is managed by ${managedBy}`}.`,
    ...(isSelfManaged === true ? ["It manages its own membership (DYNAMIC_PEERS), so ovnha does not repair it."] : []),
    ...(selectors.length === 0 ? [] : [`It selects nodes by ${selectors.join(", ")}.`]),
    `The database files are ${files}, and are owned by user ${user.user}.`,
    ...(tls === undefined
      ? []
      : [`The servers use TLS with the Secret ${tls.secret}. Commands that connect through the pods need no key.`]),
    ...(cni === undefined
      ? []
      : [
          `The CNI configuration file is ${cni.file}${cni.isSecondary ? ". It belongs to a secondary network, so ovnha never restores it" : ""}.`,
        ]),
  ];
}
