/** Prepares a site whose members are the pods of StatefulSets, as far as their volumes allow. */
import { folderOf } from "../../../site/profile.ts";
import { z } from "zod";
import { getPods, isDown } from "../../edge/pod-runner.ts";
import { runnerOf } from "../../edge/runners.ts";
import type { Site, SiteMember } from "../../../site/site.ts";
import { KUBE_OVN_HCP } from "../../../site/layouts/kubernetes.ts";
import { filePodOf, readerPodOf } from "../file-pod.ts";
import { liveSite, type PlacedPod } from "../live-site.ts";
import type { Cluster } from "../own-pods.ts";
import { boundVolumes, claimOf, domainOf, nodeSelectors, podNameOf, whyNoStop, withRaftAddresses } from "../volumes.ts";
import { type Workload, type Workloads, workloadsAmong } from "../workloads.ts";
import { kubectlGet } from "./kubectl-get.ts";

interface Asking {
  readonly at: Cluster;
  readonly signal: AbortSignal | undefined;
  readonly onNote: ((text: string) => void) | undefined;
}

/**
 * Returns a hosted control plane of Kube-OVN with file pods and holds. If its pods must not be stopped, it is treated like any other
 * StatefulSet.
 */
export async function hostedSite(
  site: Site,
  workloads: Workloads,
  pods: readonly PlacedPod[],
  asking: Asking,
): Promise<Site> {
  const { central } = workloads;
  const nodes = await nodesOfVolumes(site.members, () => central, asking);
  const why = whyNoStop(central, nodes);
  if (why !== undefined) {
    asking.onNote?.(`ovnha cannot replace database files in this cluster, because ${why}`);
    return withFilesOfStoppedPods(site, asking);
  }
  if (workloads.controller === undefined)
    asking.onNote?.(
      "kube-ovn-controller is not in this namespace, so ovnha will not stop it during a rebuild or a restore",
    );
  const placed = site.members.map((member, index) =>
    member.host.kind === "pod" ? { ...member, host: { ...member.host, node: nodes[index] } } : member,
  );
  const live = liveSite({ ...site, members: placed }, asking.at, workloads, pods);
  const started = await Promise.all(live.members.map((member) => start(member, asking)));
  const [domain] = started.flatMap((each) => each.domain ?? []);
  const members = started.map(({ member }) => (domain ? withRaftAddresses(member, workloads, domain) : member));
  return { ...live, members };
}

/** Lets a file pod read the volume of each member whose own pod does not run. The site gets no command that stops a pod. */
export async function withFilesOfStoppedPods(site: Site, asking: Asking): Promise<Site> {
  const { at, signal } = asking;
  const { statefulSets, selector } = site.profile.pods ?? {};
  const names = [...new Set(Object.values(statefulSets ?? {}))].map((name) => `statefulset/${name}`);
  const [objects, pods] = await Promise.all([
    kubectlGet(at, [...names, "--ignore-not-found"], signal),
    getPods({ ...at, kind: "pod" }, [`--selector=${selector}`], signal),
  ]);
  const setOf = ({ serves: [key] }: SiteMember): Workload | undefined =>
    workloadsAmong(objects).find(({ name }) => key !== undefined && name === statefulSets?.[key]);
  const stopped = site.members.filter((member) =>
    isDown(
      pods.find(({ metadata }) => metadata?.name === podNameOf(member)),
      setOf(member)?.container,
    ),
  );
  const nodes = await nodesOfVolumes(stopped, setOf, asking);
  const members = site.members.map(async (member) => {
    const [set, node] = [setOf(member), nodes[stopped.indexOf(member)]];
    if (set === undefined || node === undefined || member.host.kind !== "pod") return member;
    // The network of the pods may be the one that these databases serve, and then it is down.
    const needsNode = site.profile.name === KUBE_OVN_HCP.name;
    const pod = podNameOf(member);
    const filePod = needsNode ? filePodOf(set, node, undefined, pod) : readerPodOf(set, node, pod);
    return (await start({ ...member, host: { ...member.host, node, filePod } }, asking)).member;
  });
  return { ...site, members: await Promise.all(members) };
}

const named = z.object({ metadata: z.object({ name: z.string() }) });

/** Returns the node of each member's volume; undefined if it has no volume, or one that several nodes can have. */
async function nodesOfVolumes(
  members: readonly SiteMember[],
  setOf: (member: SiteMember) => Workload | undefined,
  { at, signal }: Asking,
): Promise<(string | undefined)[]> {
  const get = async (kind: string, names: readonly string[]): Promise<unknown[]> =>
    names.length === 0 ? [] : kubectlGet(at, [kind, ...names, "--ignore-not-found"], signal);
  const claims = members.map((member) => {
    const set = setOf(member);
    const [key = "nb"] = member.serves;
    return set && claimOf(set, podNameOf(member), folderOf(member.databases[key].file));
  });
  const volumes = boundVolumes(
    await get(
      "persistentvolumeclaims",
      claims.filter((name) => name !== undefined),
    ),
  );
  const selectors = nodeSelectors(await get("persistentvolumes", [...volumes.values()]));
  return Promise.all(
    claims.map(async (claim) => {
      const selector = selectors.get(volumes.get(claim ?? "") ?? "");
      const nodes = selector === undefined ? [] : await kubectlGet(at, ["nodes", `--selector=${selector}`], signal);
      return nodes.length === 1 ? named.safeParse(nodes[0]).data?.metadata.name : undefined;
    }),
  );
}

/** Starts the file pod of a member. The policy of a namespace may forbid it, and the database pod is then still asked. */
async function start(
  member: SiteMember,
  { signal, onNote }: Asking,
): Promise<{ readonly member: SiteMember; readonly domain?: string | undefined }> {
  const { host } = member;
  try {
    const { stdout } = await runnerOf(host).run("cat", ["/etc/resolv.conf"], { signal });
    return { member, domain: domainOf(stdout) };
  } catch (error) {
    signal?.throwIfAborted();
    if (!(error instanceof Error) || host.kind !== "pod") throw error;
    onNote?.(`the database files of ${member.name} can be read only while its pod is running: ${error.message}`);
    return { member: { ...member, host: { ...host, filePod: undefined } } };
  }
}
