/** Where the Helm chart stores backups, and a temporary pod that reads them while the keeper's pod is not running. */
import { z } from "zod";
import { WHILE_USED } from "./file-pod.ts";
import { type Manifest, podOnNode } from "./own-pods.ts";
import type { Workload } from "./workloads.ts";

/** The reader's label `app`. It differs from that of the file pods, which other processes use to reach a member's files. */
export const BACKUP_READER = "ovnha-backup-reader";

/** Local copies of the chart's backups are in a directory with this prefix and the Deployment's UID. */
export const CHART_BACKUPS_PREFIX = "chart-backups-";

/** The backup directory and the parent of the keeper's state directory `ovnha`, as a container sees them. */
export type ChartPaths = { readonly backups: string; readonly state: string };
export const KEEPER_PATHS: ChartPaths = { backups: "/var/backups/ovn", state: "/var/lib/ovnha" };
/** The reader mounts whole volumes, because the kubelet would create a missing subPath as root and lock the keeper out. */
export const READER_PATHS: ChartPaths = { backups: "/volumes/backups", state: "/volumes/state/keeper" };

export type ChartDeployment = {
  readonly uid: string;
  readonly hasContinuousBackup: boolean;
  /** The address of the off-site copy. */
  readonly offsite?: string | undefined;
  readonly volumes: readonly (Manifest & { readonly name: string })[];
  readonly affinity?: unknown;
  readonly nodeSelector?: unknown;
  readonly securityContext?: Manifest | undefined;
};

const podSchema = z.object({
  volumes: z.array(z.looseObject({ name: z.string() })),
  containers: z.array(z.object({ name: z.string() })).default([]),
  affinity: z.unknown().optional(),
  nodeSelector: z.unknown().optional(),
  securityContext: z.looseObject({}).optional(),
});
const deploymentSchema = z.object({
  metadata: z.object({ uid: z.string().regex(/^[\w-]+$/), annotations: z.record(z.string(), z.string()).optional() }),
  spec: z.object({ template: z.object({ spec: podSchema }) }),
});

/** Parses the chart's Deployment. Returns undefined for an object without a backup volume. */
export function parseChartDeployment(object: unknown): ChartDeployment | undefined {
  const { data } = deploymentSchema.safeParse(object);
  if (!data?.spec.template.spec.volumes.some(({ name }) => name === "backups")) return undefined;
  const { containers, ...pod } = data.spec.template.spec;
  const hasContinuousBackup = containers.some(({ name }) => name === "continuous-backup");
  const { uid, annotations } = data.metadata;
  return { uid, hasContinuousBackup, offsite: annotations?.["ovnha.io/offsite"], ...pod };
}

/**
 * Returns the spec of a pod that mounts the chart's volumes read-only, as the chart's user. It uses Kube-OVN's image, because a
 * missing ovnha image may be why the keeper is down. Without `node`, the scheduler places it as it would place the keeper.
 */
export function backupReaderOf(chart: ChartDeployment, central: Workload, node: string | undefined): Manifest {
  const { affinity, nodeSelector, securityContext } = chart;
  const volumes = chart.volumes.filter(({ name }) => name === "backups" || name === "state");
  const container = {
    command: ["sh", "-c", WHILE_USED],
    securityContext: { allowPrivilegeEscalation: false },
    volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/volumes/${name}`, readOnly: true })),
  };
  return {
    ...podOnNode(central, node ?? "", container),
    affinity,
    nodeSelector,
    securityContext,
    restartPolicy: "Never",
    volumes,
  };
}
