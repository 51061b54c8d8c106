/** Prepares a site of Kube-OVN for a plan that stops servers or changes files. */
import { RunnerError } from "@ovnha/runner";
import { z } from "zod";
import { runnerOf } from "../../edge/runners.ts";
import { KUBE_OVN, KUBE_OVN_HCP } from "../../../site/layouts/kubernetes.ts";
import type { PlatformState, Site } from "../../../site/site.ts";
import { repairObjects } from "../admission.ts";
import { FREEZE, HOLD } from "../holds.ts";
import { unsafeLeaderChecker } from "../leader-checker.ts";
import { clusterOf, liveSite, type PlacedPod } from "../live-site.ts";
import type { Cluster } from "../own-pods.ts";
import { lackText, roleText, TO_REPAIR } from "../rights.ts";
import { rejectionOf } from "./dry-run.ts";
import { hasFileJobs } from "./file-pod-runner.ts";
import { kubectlGet } from "./kubectl-get.ts";
import { missingRights } from "./missing-rights.ts";
import { hostedSite, withFilesOfStoppedPods } from "./on-volumes.ts";
import { readGuardOfPlatform } from "./read-disk-guard.ts";
import { readMasters } from "./read-masters.ts";
import { readWorkloads } from "./read-workloads.ts";

export interface WorkloadOptions {
  readonly signal?: AbortSignal | undefined;
  /** Called with what the operator should know, such as why the workloads cannot be read. */
  readonly onNote?: ((text: string) => void) | undefined;
}

/** No plan may change such a site, so it gets no file pods and no commands. */
const SELF_MANAGED: PlatformState = {
  isSelfManaged: true,
  held: [],
  isFrozen: false,
  unlabelled: [],
  scaleUp: [],
  scaleUpController: [],
};

const placed = z.object({
  metadata: z.object({ labels: z.object({ app: z.string().optional() }).optional() }).optional(),
  spec: z.object({ nodeName: z.string().optional() }).optional(),
});

/**
 * Returns a site of Kube-OVN with the paths and commands that fit its workloads now. For each member without ssh, it starts a
 * pod that reaches the files of its node or its volume. These pods are removed a minute after their last use, or when the process
 * ends. Of another StatefulSet, they only read the files of pods that do not run.
 *
 * If the API server rejects these pods, `platform.podRejection` has its answer, and files are read through the database pods.
 *
 * A Kube-OVN that manages its own membership gets only `platform.isSelfManaged`.
 *
 * Any other site is returned as it is, and so is one whose workloads cannot be read.
 *
 * @throws ClusterError `INVALID_CONFIG` if kubectl reaches another cluster than that of the site.
 */
export async function withWorkloads(site: Site, options: WorkloadOptions = {}): Promise<Site> {
  const { signal, onNote } = options;
  const pod = clusterOf(site);
  if (pod === undefined) return site;
  if (site.platform !== undefined) return startFilePods(site, signal).then(() => site);
  const { namespace, context, kubeconfig, kubectl } = pod;
  return fitted(site, { namespace, context, kubeconfig, kubectl }, options).catch((error: unknown) => {
    if (!(error instanceof RunnerError) || signal?.aborted === true) throw error;
    onNote?.(`using only the site file, because the Kubernetes workloads could not be read: ${error.message}`);
    return site;
  });
}

async function fitted(site: Site, at: Cluster, { signal, onNote }: WorkloadOptions): Promise<Site> {
  // A command of the site file may scale a StatefulSet down, which deletes its volumes. Without file pods, no plan runs it.
  const stops = [site.profile.stopAll, ...site.members.flatMap(({ databases: { nb, sb } }) => [nb.stop, sb.stop])];
  if (site.profile.pods?.statefulSets !== undefined && stops.flat().length > 0) return site;
  const isHosted = site.profile.name === KUBE_OVN_HCP.name;
  if (!isHosted && site.profile.name !== KUBE_OVN.name) return withFilesOfStoppedPods(site, { at, signal, onNote });
  const [workloads, listed, missing] = await Promise.all([
    readWorkloads(at, signal),
    kubectlGet(at, ["pods", `--selector=app in (ovn-central,${HOLD},${FREEZE})`], signal),
    missingRights(at, site.members.some(({ host }) => host.kind === "pod") ? TO_REPAIR : []),
  ]);
  if (workloads?.isSelfManaged === true) return { ...site, platform: SELF_MANAGED };
  const { namespace = "" } = at;
  if (missing.length > 0) onNote?.(`${lackText(missing, namespace)}. Before a repair, ${roleText(missing, namespace)}`);
  const pods = listed.map((item): PlacedPod => {
    const { metadata, spec } = placed.safeParse(item).data ?? {};
    return { app: metadata?.labels?.app, node: spec?.nodeName };
  });
  if (workloads === undefined || isHosted !== (workloads.central.kind === "StatefulSet")) return site;
  const leaderChecker = unsafeLeaderChecker([...listed, { spec: workloads.central.podSpec }]);
  const dryRun = (of: Site, hasFilePods = false): Promise<string | undefined> =>
    rejectionOf(at, repairObjects(of, workloads.central, hasFilePods), signal);
  if (isHosted) {
    const hosted = await hostedSite(site, workloads, pods, { at, signal, onNote });
    return withObstacles(hosted, { leaderChecker, podRejection: hosted.platform && (await dryRun(hosted)) });
  }
  if (workloads.hostFolder === undefined) return site;
  if (workloads.controller?.replicas === 0 && workloads.central.replicas > 0)
    onNote?.(
      `${workloads.controller.name} is scaled to 0. ovnha will scale it back up only if it has a record of scaling it down`,
    );
  const withFilePods = async (): Promise<[live: Site, podRejection: string | undefined]> => {
    const live = liveSite(site, at, workloads, pods, await readMasters(at, workloads, listed, signal));
    const rejection = await dryRun(live, hasFileJobs());
    // A quota may have room for the first pod only.
    const hasFailed = rejection === undefined && !(await startFilePods(live, signal));
    return [live, hasFailed ? await dryRun(live) : rejection];
  };
  const [[live, podRejection], guard] = await Promise.all([
    withFilePods(),
    readGuardOfPlatform(at, workloads.central, listed, signal),
  ]);
  return withObstacles(live, { leaderChecker, podRejection, ...guard });
}

/** Records the obstacles in the site, and removes rejected file pods so that no command waits for them. */
function withObstacles(site: Site, obstacles: Partial<PlatformState>): Site {
  if (site.platform === undefined) return site;
  const members = site.members.map((member) =>
    obstacles.podRejection !== undefined && member.host.kind === "pod"
      ? { ...member, host: { ...member.host, filePod: undefined } }
      : member,
  );
  return { ...site, members, platform: { ...site.platform, ...obstacles } };
}

/** Starts the file pods, and returns whether all of them run. Later commands have time limits that are too short for that. */
async function startFilePods(site: Site, signal: AbortSignal | undefined): Promise<boolean> {
  const hosts = site.members.map(({ host }) => host).filter(({ kind }) => kind === "pod");
  const results = await Promise.allSettled(hosts.map((host) => runnerOf(host).run("true", [], { signal })));
  signal?.throwIfAborted();
  return results.every(({ status }) => status === "fulfilled");
}
