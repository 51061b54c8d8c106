/** Fits a site of Kube-OVN to what its cluster says now. What the site file has changed stays as it is. */
import { hostOf } from "../../address.ts";
import { ClusterError } from "../../error.ts";
import { KUBE_OVN } from "../../site/layouts/kubernetes.ts";
import { type KubeOvnMasters, waitingMasters } from "../../site/masters.ts";
import {
  baseName,
  type ClientReset,
  type Command,
  type DatabaseKey,
  type DatabaseLayout,
  folderOf,
  type LayoutProfile,
  type NetworkProof,
} from "../../site/profile.ts";
import { resolveSite } from "../../site/resolve.ts";
import type { PodSpec } from "../../site/runner-spec.ts";
import type { PlatformState, Site, SiteMember } from "../../site/site.ts";
import { beforeJoin } from "./before-join.ts";
import { filePodOf } from "./file-pod.ts";
import { CentralHolds, FREEZE, freezeCommands, HOLD, thawCommands } from "./holds.ts";
import { needsLabel } from "./master-nodes.ts";
import { type Cluster, kubectl, selectorOf } from "./own-pods.ts";
import { podNameOf } from "./volumes.ts";
import type { Workload, Workloads } from "./workloads.ts";

/** A database pod or a hold, on its node. */
export type PlacedPod = { readonly app: string | undefined; readonly node: string | undefined };

/** The only label that is Kube-OVN's own. The commands of the profile remove it to stop a member. */
const OWN_LABEL = "kube-ovn/role";

/** Returns the pod of the first member if all members are nodes of Kube-OVN, or pods of StatefulSets. */
export function clusterOf({ profile, members }: Site): PodSpec | undefined {
  const pods = members.flatMap(({ tools }) => (tools.kind === "pod" ? [tools] : []));
  const isOnNodes = profile.name === KUBE_OVN.name && pods.every(({ node }) => node !== undefined);
  return (isOnNodes || profile.pods?.statefulSets !== undefined) && pods.length === members.length
    ? pods[0]
    : undefined;
}

/** A pod of a StatefulSet has the node of its volume as its host. */
function nodeOf({ name, tools, host }: SiteMember): string {
  return (tools.kind === "pod" ? tools.node : undefined) ?? (host.kind === "pod" ? host.node : undefined) ?? name;
}

/** Returns whether `address` is the first part of a DNS name, or all of it. */
function begins(name: string | undefined, address: string | undefined): boolean {
  return `${name}.`.startsWith(`${address}.`);
}

function addressOf({ addresses }: SiteMember): string | undefined {
  return hostOf(addresses.nb ?? addresses.sb ?? "");
}

/** Returns `live` where the site has what the profile says. */
function unlessOwn<T>(has: T, usual: T, live: T): T {
  return isSame(has, usual) ? live : has;
}

function isSame<T>(one: T, other: T): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

/** Everything that the parts of a site are fitted to. */
interface Fitting {
  readonly at: Cluster;
  readonly workloads: Workloads;
  readonly holds: CentralHolds;
  /** Starts the database pod on a node. Default: on all members. */
  readonly start: (node?: string) => Command[];
  readonly profile: LayoutProfile;
  /** The site if its file had no commands and paths of its own. */
  readonly usual: Site;
  /** Gives a member back its label, if a plan with the commands of the profile may have taken it. */
  readonly label: (member: SiteMember) => Command[];
}

/** @throws ClusterError `INVALID_CONFIG` if the site is that of another cluster. */
export function liveSite(
  site: Site,
  at: Cluster,
  workloads: Workloads,
  pods: readonly PlacedPod[],
  masters?: KubeOvnMasters,
): Site {
  const { central, controller } = workloads;
  const addresses = workloads.addresses.map((address) => address.toLowerCase());
  const own = site.members.flatMap((member) => addressOf(member) ?? []);
  if (own.length > 0 && addresses.length > 0 && !own.some((host) => addresses.some((one) => begins(host, one))))
    throw new ClusterError(
      "INVALID_CONFIG",
      `${site.source} has members at ${own.join(", ")}, but kubectl is connected to a cluster with databases at ${addresses.join(", ")}; select the right cluster with --context, or correct the site file`,
    );
  const written = site.members.map(({ name, tools }) => ({ name, pod: tools.kind === "pod" ? tools : undefined }));
  const isSet = central.kind === "StatefulSet";
  const role = isSet ? undefined : central.nodeSelector[OWN_LABEL];
  const hasPod = (member: SiteMember): boolean =>
    pods.some(({ app, node }) => app !== FREEZE && node === nodeOf(member));
  const lacksLabel = (member: SiteMember): boolean =>
    masters?.labelled?.some(({ name }) => name === nodeOf(member)) === false;
  // A pod outlives its node's label, but would not come back after a stop.
  const mayLackLabel = (member: SiteMember): boolean => !hasPod(member) || lacksLabel(member);
  // A member is named by its address if no Node has that address.
  const hasNoNode = (member: SiteMember): boolean =>
    nodeOf(member) === addressOf(member) && !hasPod(member) && lacksLabel(member);
  const waiting = masters === undefined ? [] : waitingMasters(masters).map(({ name }) => name);
  // While a new master waits, a missing label was removed on purpose.
  const hasSuccessor = waiting.length > 0;
  const nodes = site.members.map(nodeOf);
  // During a rollout, a pod on such a node may still have the previous NODE_IPS, and be a voter.
  const avoided = masters?.isRollingOut === true ? [] : waiting.filter((node) => !nodes.includes(node));
  const fitting: Fitting = {
    at,
    workloads,
    holds: new CentralHolds(
      at,
      central,
      new Map(isSet ? site.members.map((one) => [nodeOf(one), podNameOf(one)]) : []),
    ),
    start: (node) =>
      avoided.length === 0
        ? fitting.holds.start(node)
        : fitting.holds.startAvoiding(node === undefined ? nodes : [node], avoided),
    profile: site.profile,
    usual: resolveSite({ profile: site.profile.name, values: site.profile.values, members: written }, site.source),
    label: (member) =>
      role === undefined || hasPod(member) || hasSuccessor || hasNoNode(member)
        ? []
        : [kubectl(at, "label", "node", nodeOf(member), `${OWN_LABEL}=${role}`, "--overwrite")],
  };
  const scaleUp = central.replicas === 0 ? [scale(at, central, String(site.members.length))] : [];
  const replicas = site.profile.values["controllerReplicas"] ?? "1";
  const scaleUpController = controller?.replicas === 0 ? [scale(at, controller, replicas)] : [];
  // A plan with the commands of the profile has scaled both down. A controller alone may be down on purpose.
  const profile = fitProfile(site, fitting, scaleUp, scaleUp.length > 0 ? scaleUpController : []);
  const cniFolder = profile.proof?.cni ? folderOf(profile.proof.cni.file) : undefined;
  // Every command would wait for a file pod that cannot start without a Node.
  const members = site.members.map((member, index) => ({
    ...fitMember(member, index, fitting, cniFolder),
    ...(hasNoNode(member) ? { host: member.host } : {}),
  }));
  const rank = (member: SiteMember): number =>
    addresses.findIndex((one) => begins(one, isSet ? podNameOf(member) : addressOf(member)));
  const isHeld = (member: SiteMember): boolean => pods.some(({ app, node }) => app === HOLD && node === nodeOf(member));
  const startObstacles: Record<string, NonNullable<PlatformState["startObstacles"]>[string]> = {};
  // A plan can take the replica away from a node that is down.
  const withReplica = site.members.filter(
    (member) =>
      pods.some(({ app, node }) => app !== FREEZE && app !== HOLD && node === nodeOf(member)) &&
      masters?.labelled?.some(({ name, isReady }) => name === nodeOf(member) && isReady),
  );
  for (const member of hasSuccessor || hasOwnStart(site, fitting.usual) ? [] : site.members) {
    if (lacksLabel(member) && fitting.label(member).length === 0) startObstacles[member.name] = "no-label";
    else if (scaleUp.length === 0 && withReplica.filter((other) => other !== member).length >= central.replicas)
      startObstacles[member.name] = "no-replica";
  }
  return {
    ...site,
    profile,
    // Only the first address creates a cluster from a standalone file.
    members: members.some((member) => rank(member) < 0) ? members : members.sort((a, b) => rank(a) - rank(b)),
    platform: {
      held: site.members.filter(isHeld).map(({ name }) => name),
      ...(isSet ? { needsAllPods: true } : {}),
      isFrozen: pods.some(({ app }) => app === FREEZE),
      unlabelled: !isSet && needsLabel(central) ? site.members.filter(mayLackLabel).map(({ name }) => name) : [],
      startObstacles,
      masters,
      installedMs: central.createdMs,
      workloadUid: central.uid,
      scaleUp,
      scaleUpController,
    },
  };
}

/** Returns whether the site file has its own start commands, which may label a node or scale a workload. */
function hasOwnStart(site: Site, usual: Site): boolean {
  const startsOf = ({ profile, members }: Site): unknown[] => [
    profile.startAll,
    ...members.flatMap(({ databases: { nb, sb } }) => [nb.start, sb.start]),
  ];
  return !isSame(startsOf(site), startsOf(usual));
}

function scale(at: Cluster, { kind, name }: Workload, replicas: string): Command {
  return kubectl(at, "scale", kind.toLowerCase(), name, `--replicas=${replicas}`);
}

function fitProfile(
  { profile, members }: Site,
  fitting: Fitting,
  scaleUp: readonly Command[],
  wake: readonly Command[],
): LayoutProfile {
  const { at, workloads, holds, label } = fitting;
  const { central, controller, monitor, user } = workloads;
  const usual = fitting.usual.profile;
  const nodes = members.map(nodeOf);
  // kube-ovn-monitor starts a restore of its own if it keeps finding a database in a bad state.
  const writers = [controller, monitor].filter((one) => one !== undefined);
  const hasOwnStop = !isSame([profile.stopAll, profile.startAll], [usual.stopAll, usual.startAll]);
  const hasOwnFreeze = !isSame([profile.freeze, profile.thaw], [usual.freeze, usual.thaw]);
  return {
    ...profile,
    owner: unlessOwn(profile.owner, usual.owner, user),
    ...(hasOwnStop
      ? {}
      : { stopAll: holds.stopAll(nodes), startAll: [...members.flatMap(label), ...scaleUp, ...fitting.start()] }),
    ...(hasOwnFreeze
      ? {}
      : { freeze: freezeCommands(at, central, writers, nodes), thaw: [...wake, ...thawCommands(at, writers)] }),
    // A hosted control plane has the same start script, but its agents are in another cluster.
    ...(central.kind === "StatefulSet"
      ? { control: KUBE_OVN.control, form: KUBE_OVN.form }
      : { clients: unlessOwn(profile.clients, usual.clients, [agentReset(at)]) }),
    proof: fitProof(profile.proof ?? {}, fitting, wake.length > 0),
  };
}

const RESET_EACH = `pods=$("$@" get pods --selector=app=ovs --output=name) || exit; code=0; for pod in $pods; do "$@" exec "$pod" -- ovn-appctl -t ovn-controller sb-cluster-state-reset || code=1; done; exit $code`;

/** Unlike a restart of the agents, this does no harm while the databases are down. */
function agentReset(at: Cluster): ClientReset {
  const command = ["sh", "-c", RESET_EACH, "ovnha", ...kubectl(at)] as const;
  return { who: "ovn-controller", command, note: "in each ovs-ovn pod, one at a time", at: "here" };
}

function fitProof(proof: NetworkProof, { at, workloads, usual }: Fitting, wakesController: boolean): NetworkProof {
  const { central, controller, cni, pinger, joinGateway } = workloads;
  const was = usual.profile.proof ?? {};
  const running = controller !== undefined && (controller.replicas > 0 || wakesController) ? [controller] : [];
  const ping = joinGateway?.includes(":") === true ? "ping6" : "ping";
  return {
    // The file of a secondary network would become the primary one in an empty folder.
    cni: unlessOwn(proof.cni, was.cni, cni?.isSecondary === false && { file: cni.file, template: cni.template }),
    pods: unlessOwn(proof.pods, was.pods, [central, ...running].map(selectorOf)),
    ping: unlessOwn(
      proof.ping,
      was.ping,
      pinger !== undefined &&
        joinGateway !== undefined &&
        kubectl(at, "exec", `daemonset/${pinger}`, "--", ping, "-c1", "-W2", joinGateway),
    ),
  };
}

function fitMember(member: SiteMember, index: number, fitting: Fitting, cniFolder: string | undefined): SiteMember {
  const { workloads, holds, label } = fitting;
  const { host } = member;
  const node = nodeOf(member);
  const pod = workloads.central.kind === "StatefulSet" ? podNameOf(member) : undefined;
  const layout = (key: DatabaseKey): DatabaseLayout => {
    const has = member.databases[key];
    const usual = fitting.usual.members[index]?.databases[key] ?? has;
    const { file } = KUBE_OVN.databases[key];
    // With `layout.hostFolder` too, these are paths of the node, which a pod does not see.
    const { companions } = fitting.profile.databases[key];
    const onHost = (path: string): string => `${workloads.hostFolder}/${baseName(path)}`;
    const live = host.kind === "pod" ? has.file : unlessOwn(has.file, file, onHost(file));
    const isUsual = isSame([has.stop, has.start], [usual.stop, usual.start]);
    const start = [...label(member), ...fitting.start(node)];
    return {
      ...has,
      file: live,
      companions: unlessOwn(
        has.companions,
        companions,
        companions.map((path) => `${folderOf(live)}/${baseName(path)}`),
      ),
      beforeJoin: [beforeJoin(workloads, key, { ...has, file: live }, addressOf(member))],
      // The command that stops all members may have made a hold, also if the site file stops a single one in its own way.
      ...(isUsual
        ? { stop: holds.stop(node), start, keepAway: holds.keepAway(node) }
        : { start: has.start.length === 0 ? [] : [...has.start, ...fitting.start(node)] }),
    };
  };
  return {
    ...member,
    host: host.kind === "pod" ? { ...host, filePod: filePodOf(workloads.central, node, cniFolder, pod) } : host,
    databases: { nb: layout("nb"), sb: layout("sb") },
  };
}
