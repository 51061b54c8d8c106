/** Reads what in a Kube-OVN cluster can obstruct a repair. Whatever this user cannot read is skipped. */
import { z } from "zod";
import { KUBE_OVN, KUBE_OVN_HCP } from "../../../site/layouts/kubernetes.ts";
import type { RepairObstacles, Site, UnsafeLeaderChecker } from "../../../site/site.ts";
import { DRY_RUN_NAME, failClosedWebhooks, repairObjects } from "../admission.ts";
import { unsafeLeaderChecker } from "../leader-checker.ts";
import { clusterOf } from "../live-site.ts";
import type { Cluster } from "../own-pods.ts";
import type { Workloads } from "../workloads.ts";
import { rejectionOf, TO_CREATE_PODS } from "./dry-run.ts";
import { kubectlGet, skipUnreadable } from "./kubectl-get.ts";
import { missingRights } from "./missing-rights.ts";
import { readMasters } from "./read-masters.ts";
import { readWorkloads, readWorkloadsAndAgents } from "./read-workloads.ts";

/** Returns how kubectl reaches a Kube-OVN site, or undefined for any other site. */
export function kubeOvnClusterOf(site: Site): Cluster | undefined {
  return [KUBE_OVN.name, KUBE_OVN_HCP.name].includes(site.profile.name) ? clusterOf(site) : undefined;
}

/** Returns the UID of Kube-OVN's database workload. Undefined for any other site, and if the workload cannot be read. */
export async function readWorkloadUid(site: Site, signal?: AbortSignal): Promise<string | undefined> {
  const at = kubeOvnClusterOf(site);
  return at && (await readWorkloads(at, signal).catch(skipUnreadable))?.central.uid;
}

/** Reads all obstacles, with about nine kubectl processes. It creates nothing. */
export async function readObstacles(site: Site, signal?: AbortSignal): Promise<RepairObstacles> {
  const at = kubeOvnClusterOf(site);
  if (at === undefined) return {};
  const reading = readWorkloadsAndAgents(at, signal).catch(skipUnreadable);
  const rejection = async (): Promise<string | undefined> => {
    // A read-only account would otherwise cause denied attempts to create privileged pods, which audits flag.
    if ((await missingRights(at, TO_CREATE_PODS)).length > 0) return undefined;
    const workloads = await reading;
    if (workloads?.isSelfManaged === true) return undefined;
    return workloads && rejectionOf(at, repairObjects(site, workloads.central), signal);
  };
  const [ofMasters, podRejection, webhooks] = await Promise.all([
    mastersAndChecker(at, reading, signal).catch(skipUnreadable),
    rejection().catch(skipUnreadable),
    readWebhooks(at, signal).catch(skipUnreadable),
  ]);
  return { ...ofMasters, podRejection, webhooks };
}

/** Reads only the masters and the leader checker, with three kubectl processes. Without the pods, it returns neither. */
export async function readMasterObstacles(at: Cluster, signal?: AbortSignal): Promise<RepairObstacles> {
  return (await mastersAndChecker(at, readWorkloads(at, signal), signal).catch(skipUnreadable)) ?? {};
}

async function mastersAndChecker(
  at: Cluster,
  reading: Promise<Workloads | undefined>,
  signal: AbortSignal | undefined,
): Promise<RepairObstacles> {
  const [workloads, pods] = await Promise.all([reading, centralPods(at, signal)]);
  return {
    leaderChecker: unsafeLeaderChecker([...pods, { spec: workloads?.central.podSpec }]),
    ...(workloads?.isSelfManaged === true ? { isSelfManaged: true } : {}),
    masters: workloads && (await readMasters(at, workloads, pods, signal)),
  };
}

/** Returns whether the site is a Kube-OVN that manages its own membership. False if its workloads cannot be read. */
export async function readIsSelfManaged(site: Site, signal?: AbortSignal): Promise<boolean> {
  if (site.platform !== undefined) return site.platform.isSelfManaged === true;
  const at = kubeOvnClusterOf(site);
  return at !== undefined && (await readWorkloads(at, signal).catch(skipUnreadable))?.isSelfManaged === true;
}

/** Returns the site's leader checker if it deletes database files. @throws RunnerError if the pods cannot be listed. */
export async function readLeaderChecker(site: Site, signal?: AbortSignal): Promise<UnsafeLeaderChecker | undefined> {
  const at = kubeOvnClusterOf(site);
  return at && unsafeLeaderChecker(await centralPods(at, signal));
}

const copiedPod = z.object({
  metadata: z.object({
    labels: z.unknown().optional(),
    annotations: z.unknown().optional(),
    ownerReferences: z.array(z.object({ apiVersion: z.string(), kind: z.string(), name: z.string(), uid: z.string() })),
  }),
  spec: z.looseObject({}),
});

/** Returns the API server's answer if it rejects a copy of an ovn-central pod. A deleted pod would then not be replaced. */
export async function centralPodRejection(site: Site): Promise<string | undefined> {
  const at = kubeOvnClusterOf(site);
  if (at === undefined) return undefined;
  const pods = await centralPods(at, undefined).catch(skipUnreadable);
  const pod = copiedPod.safeParse(pods?.[0]).data;
  if (pod === undefined) return undefined;
  const metadata = { ...pod.metadata, name: DRY_RUN_NAME };
  // No pod can be created with the containers that `kubectl debug` has added.
  const spec = { ...pod.spec, ephemeralContainers: undefined };
  return rejectionOf(at, [{ apiVersion: "v1", kind: "Pod", metadata, spec }]);
}

function centralPods(at: Cluster, signal: AbortSignal | undefined): Promise<unknown[]> {
  return kubectlGet(at, ["pods", `--selector=${at.selector ?? "app=ovn-central"}`], signal);
}

async function readWebhooks(at: Cluster, signal: AbortSignal | undefined): Promise<string[]> {
  const configurations = await kubectlGet(
    at,
    ["validatingwebhookconfigurations,mutatingwebhookconfigurations"],
    signal,
  );
  if (configurations.length === 0 || at.namespace === undefined) return [];
  const [namespace] = await kubectlGet(at, ["namespace", at.namespace], signal);
  return failClosedWebhooks(configurations, namespace);
}
