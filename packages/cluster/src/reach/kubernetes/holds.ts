/**
 * A hold is a pod that keeps other pods away: the scheduler respects its anti-affinity, so they stay Pending. Unlike a label or a
 * replica count, it changes nothing that belongs to someone else, so no operator takes it back and nothing has to be remembered.
 * It outlives ovnha on purpose: a server must not start between two steps that exchange its files.
 */
import type { Command } from "../../site/profile.ts";
import { createCommand, type Cluster, kubectl, type Manifest, podOnNode, selectorOf } from "./own-pods.ts";
import type { Workload } from "./workloads.ts";

/** The label `app` of a pod that keeps the database pod away from its node. */
export const HOLD = "ovnha-hold";
/** The label `app` of a pod that keeps the controllers away from all nodes. */
export const FREEZE = "ovnha-freeze";

/** Annotations of a hold, which {@link signHolds} fills in. */
export const PLAN_NOTE = "ovnha/plan";
export const BY_NOTE = "ovnha/by";
const ANNOTATIONS = {
  "kubernetes.io/description":
    'An ovnha operation uses this pod to keep OVN pods Pending. Do not delete it: a server that starts without its database file can bootstrap an empty cluster. Run "ovnha status" to see whether the operation is still running. If it is not, run "ovnha recover" to finish the operation and remove this pod.',
  [PLAN_NOTE]: "",
  [BY_NOTE]: "",
};

/** Returns the command with the plan and its operator in the holds that it creates. Other commands stay as they are. */
export function signHolds([program, ...args]: Command, plan: string, by: string): Command {
  // Matches only these two annotations, because a plan that an earlier version stored has a different description.
  const unsigned = JSON.stringify({ [PLAN_NOTE]: "", [BY_NOTE]: "" }).slice(1, -1);
  const signed = JSON.stringify({ [PLAN_NOTE]: plan, [BY_NOTE]: by }).slice(1, -1);
  return [program, ...args.map((word) => word.replaceAll(unsigned, () => signed))];
}

const ONE_NODE = "kubernetes.io/hostname";
/** All nodes that can run these pods have the same value. */
const ALL_NODES = "kubernetes.io/os";

/** Where a pod of ovnha runs. `name` is the end of its name. */
type Post = { readonly node: string; readonly name: string };

function holdPod(app: string, post: Post, like: Workload, away: readonly Workload[], topologyKey: string): Manifest {
  const terms = away.map(({ labels }) => ({ labelSelector: { matchLabels: labels }, topologyKey }));
  const securityContext = { runAsUser: 65_534, allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: `${app}-${post.name}`, labels: { app }, annotations: ANNOTATIONS },
    spec: {
      ...podOnNode(like, post.node, { command: ["sleep", "2147483647"], securityContext }),
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
    },
  };
}

/** Returns a hold for a server-side dry run. Its name differs from that of a real hold on the node. */
export function sampleHold(central: Workload, node: string): Manifest {
  return holdPod(HOLD, { node, name: "dry-run" }, central, [central], ONE_NODE);
}

/** Returns the option that selects the pods on `node`. "" means those without a node, and undefined means all. */
function onNode(node: string | undefined): string[] {
  return node === undefined ? [] : [`--field-selector=spec.nodeName=${node}`];
}

function deletePods(at: Cluster, selector: string, node: string | undefined, ...options: readonly string[]): Command {
  return kubectl(at, "delete", "pod", `--selector=${selector}`, ...onNode(node), ...options);
}

/** A node that shuts down ends its pods. The scheduler ignores those, but their names would keep new holds from being created. */
function putHolds(at: Cluster, app: string, pods: readonly Manifest[]): Command[] {
  const ended = "--field-selector=status.phase!=Running,status.phase!=Pending";
  return [deletePods(at, `app=${app}`, undefined, ended), createCommand(at, pods)];
}

/** The scheduler may look at a Pending pod again only after minutes, but it looks at a new one at once. */
function renewPending(at: Cluster, workload: Workload): Command {
  return deletePods(at, selectorOf(workload), "", "--wait=false");
}

/** Waits up to 30 s for a pod on each node. A later check reports a member that did not start. */
const AWAIT_SCHEDULED =
  'nodes=$1; shift; tries=30; for node in $nodes; do until "$@" --field-selector="spec.nodeName=$node" | grep -q . || [ $((tries -= 1)) -le 0 ]; do sleep 1; done; done';

/** Repeats a command until it prints nothing, and fails if it fails. The step's time limit ends the wait. */
const AWAIT_EMPTY = 'while output=$("$@") || exit; [ -n "$output" ]; do sleep 1; done';

/** The commands that stop and start the database pods. */
export class CentralHolds {
  readonly #at: Cluster;
  readonly #central: Workload;
  readonly #pods: ReadonlyMap<string, string>;

  /** `pods`: the names of a StatefulSet's pods by their nodes. A restart knows only the pod, so its hold is named after it. */
  constructor(at: Cluster, central: Workload, pods: ReadonlyMap<string, string> = new Map()) {
    this.#at = at;
    this.#central = central;
    this.#pods = pods;
  }

  stop(node: string): Command[] {
    return [...this.#hold([node]), ...this.#deleteAndWait(node)];
  }

  /** The pod of a node that is off never ends, but its kubelet does not start it again once it is marked as deleted. */
  keepAway(node: string): Command[] {
    return [...this.#hold([node]), this.#delete(node, false)];
  }

  /** A start script that waits for a quorum does not end at a signal. The usual 30 s of grace would only prolong the outage. */
  stopAll(nodes: readonly string[]): Command[] {
    return [...this.#hold(nodes), ...this.#deleteAndWait(undefined, "--grace-period=5")];
  }

  /** Default: on all nodes. */
  start(node?: string): Command[] {
    return [deletePods(this.#at, `app=${HOLD}`, node), renewPending(this.#at, this.#central)];
  }

  /**
   * Starts the pods on `nodes` while `others` have the master label too. A replica that is scheduled there cannot start, and its
   * member would stay down. So those nodes are held until the members have their pods.
   */
  startAvoiding(nodes: readonly string[], others: readonly string[]): Command[] {
    const release = (node: string): Command => deletePods(this.#at, `app=${HOLD}`, node);
    const listPods = kubectl(this.#at, "get", "pods", `--selector=${selectorOf(this.#central)}`, "--output=name");
    return [
      ...others.flatMap((node) => this.keepAway(node)),
      ...nodes.map(release),
      renewPending(this.#at, this.#central),
      ["sh", "-c", AWAIT_SCHEDULED, "ovnha", nodes.join(" "), ...listPods],
      ...others.map(release),
    ];
  }

  #hold(nodes: readonly string[]): Command[] {
    const central = this.#central;
    return putHolds(
      this.#at,
      HOLD,
      nodes.map((node) => holdPod(HOLD, { node, name: this.#pods.get(node) ?? node }, central, [central], ONE_NODE)),
    );
  }

  #delete(node: string | undefined, waits: boolean, ...options: readonly string[]): Command {
    return deletePods(this.#at, selectorOf(this.#central), node, `--wait=${waits}`, ...options);
  }

  #deleteAndWait(node: string | undefined, ...options: readonly string[]): Command[] {
    if (this.#central.kind === "Deployment") return [this.#delete(node, true, ...options)];
    // A StatefulSet reuses its pods' names, and kubectl 1.34 can then wait forever for the deletion of a new pod.
    // See https://github.com/kubernetes/kubernetes/issues/135562.
    const pods = [`--selector=${selectorOf(this.#central)}`, ...onNode(node)];
    const output = "--output=jsonpath={.items[*].metadata.deletionTimestamp}";
    const listTerminating = kubectl(this.#at, "get", "pods", ...pods, output);
    return [this.#delete(node, false, ...options), ["sh", "-c", AWAIT_EMPTY, "ovnha", ...listTerminating]];
  }
}

/** Stops the pods of `writers`. There is a hold on every member, because Kubernetes deletes the pods of a node that is removed. */
export function freezeCommands(
  at: Cluster,
  central: Workload,
  writers: readonly Workload[],
  nodes: readonly string[],
): Command[] {
  if (writers.length === 0) return [];
  return [
    ...putHolds(
      at,
      FREEZE,
      nodes.map((node) => holdPod(FREEZE, { node, name: node }, central, writers, ALL_NODES)),
    ),
    // Some of them may be on a node that is off.
    ...writers.map((writer) => deletePods(at, selectorOf(writer), undefined, "--now", "--wait=false")),
  ];
}

export function thawCommands(at: Cluster, writers: readonly Workload[]): Command[] {
  if (writers.length === 0) return [];
  return [deletePods(at, `app=${FREEZE}`, undefined), ...writers.map((writer) => renewPending(at, writer))];
}
