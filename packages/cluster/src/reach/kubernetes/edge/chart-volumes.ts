/** Reaches the volumes of the Helm chart from a machine that has only a kubeconfig. */
import { type Runner, RunnerError } from "@ovnha/runner";
import { z } from "zod";
import { KUBE_OVN } from "../../../site/layouts/kubernetes.ts";
import type { PodSpec } from "../../../site/runner-spec.ts";
import type { Site } from "../../../site/site.ts";
import { runnerOf } from "../../edge/runners.ts";
import {
  BACKUP_READER,
  backupReaderOf,
  type ChartDeployment,
  type ChartPaths,
  isOnUnknownNode,
  KEEPER_PATHS,
  parseChartDeployment,
  parseGuardRecord,
  READER_PATHS,
} from "../chart-volumes.ts";
import { DISK_GUARD_RECORD } from "../disk-guard.ts";
import { clusterOf } from "../live-site.ts";
import { FilePodRunner } from "./file-pod-runner.ts";
import { kubectlGet } from "./kubectl-get.ts";
import { hasGuardVolume } from "./read-disk-guard.ts";
import { readWorkloads } from "./read-workloads.ts";

/** A recovery waits for both, so a node that is off or a volume that does not attach must not delay it for long. */
const KEEPER_ANSWER_MS = 15_000;
const READER_START_MS = 60_000;

export type ChartVolumes = ChartPaths & {
  /** Identifies this installation of the chart. */
  readonly uid: string;
  readonly runner: Runner;
};

const podSchema = z.object({
  metadata: z.object({ name: z.string(), deletionTimestamp: z.string().optional() }),
  spec: z.object({ nodeName: z.string() }),
  status: z.object({ phase: z.enum(["Pending", "Running", "Unknown"]) }),
});

/**
 * Returns a runner in the keeper's container or, if that does not answer, in a temporary pod with the same volumes.
 * Returns undefined if the site is not Kube-OVN, or neither the chart's Deployment nor the disk guard's record names a volume.
 * @throws RunnerError if the volumes cannot be reached.
 */
export async function reachChartVolumes(site: Site, signal?: AbortSignal): Promise<ChartVolumes | undefined> {
  const found = await findChart(site, signal);
  if (found === undefined || found.chart.volumes.length === 0) return undefined;
  const { at, chart } = found;
  const pods = await kubectlGet(at, ["pods", "--selector=app=ovnha"], signal);
  const placed = pods.flatMap((each) => podSchema.safeParse(each).data ?? []);
  // An evicted pod stays listed for as long as its node is dead.
  const pod = placed.find(({ metadata }) => metadata.deletionTimestamp === undefined) ?? placed[0];
  if (pod?.status.phase === "Running") {
    const runner = runnerOf({ ...at, pod: pod.metadata.name, container: "keeper" });
    const answer = await runner.run("true", [], { timeoutMs: KEEPER_ANSWER_MS, signal }).catch(() => undefined);
    if (answer?.exitCode === 0) return { uid: chart.uid, runner, ...KEEPER_PATHS };
  }
  // A ReadWriteOnce volume may still be attached to the node of the keeper's pod.
  const node = chart.node ?? pod?.spec.nodeName;
  if (node === undefined && isOnUnknownNode(chart))
    throw new RunnerError("UNREACHABLE", "the ovnha pod has no node, and the backups are on the node that last ran it");
  const runner = await startReader({ ...at, node }, chart, signal);
  return { uid: chart.uid, runner, ...READER_PATHS };
}

/** Returns the address of the site's off-site copy, from the site file or else from the Helm chart, if that can be read. */
export async function findOffsiteAddress(site: Site, signal?: AbortSignal): Promise<string | undefined> {
  return site.offsite ?? (await findChart(site, signal).catch(() => undefined))?.chart.offsite;
}

type InstalledChart = { readonly at: PodSpec; readonly chart: ChartDeployment };

async function findChart(site: Site, signal: AbortSignal | undefined): Promise<InstalledChart | undefined> {
  const member = site.profile.name === KUBE_OVN.name ? clusterOf(site) : undefined;
  if (member === undefined) return undefined;
  const { kind, namespace, context, kubeconfig, kubectl } = member;
  const at: PodSpec = { kind, namespace, context, kubeconfig, kubectl };
  const [deployment] = await kubectlGet(at, ["deployment/ovnha", "--ignore-not-found"], signal);
  const chart = parseChartDeployment(deployment) ?? parseGuardRecord(await readGuardRecord(at, signal));
  return chart && { at, chart };
}

/** A user of a site that never had the guard needs no permission to read its record. */
async function readGuardRecord(at: PodSpec, signal: AbortSignal | undefined): Promise<unknown> {
  try {
    return (await kubectlGet(at, [`configmap/${DISK_GUARD_RECORD}`, "--ignore-not-found"], signal))[0];
  } catch (error) {
    const workloads = await readWorkloads(at, signal);
    if (workloads !== undefined && hasGuardVolume(workloads.central)) throw error;
    return undefined;
  }
}

async function startReader(at: PodSpec, chart: ChartDeployment, signal: AbortSignal | undefined): Promise<Runner> {
  const workloads = await readWorkloads(at, signal);
  if (workloads === undefined)
    throw new RunnerError(
      "UNREACHABLE",
      "cannot read the backup volume: the ovnha pod is not responding, and a temporary pod cannot be created because ovn-central was not found",
    );
  const node = at.node ?? "the backup volume's node";
  const pod = backupReaderOf(chart, workloads.central, at.node);
  const runner = new FilePodRunner({ ...at, node }, pod, runnerOf, { app: BACKUP_READER });
  const deadline = AbortSignal.timeout(READER_START_MS);
  try {
    await runner.run("true", [], { signal: signal === undefined ? deadline : AbortSignal.any([signal, deadline]) });
    return runner;
  } catch (cause) {
    if (!deadline.aborted) throw cause;
    const message = `a pod with the backup volume did not start on ${node} within ${READER_START_MS / 1_000} s`;
    throw new RunnerError("UNREACHABLE", message, { cause });
  }
}
