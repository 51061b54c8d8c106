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
  /** The node to which the chart's `hostPath.node` ties the pod. */
  readonly node?: string | undefined;
  readonly securityContext?: Manifest | undefined;
};

const CHART_USER = { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000 };

const affinitySchema = z.object({
  nodeAffinity: z.object({
    requiredDuringSchedulingIgnoredDuringExecution: z.object({
      nodeSelectorTerms: z.tuple([z.object({ matchFields: z.tuple([z.object({ values: z.tuple([z.string()]) })]) })]),
    }),
  }),
});
const podSchema = z.object({
  volumes: z.array(z.looseObject({ name: z.string() })),
  containers: z.array(z.object({ name: z.string() })).default([]),
  affinity: z.unknown().optional(),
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
  const { containers, affinity, ...pod } = data.spec.template.spec;
  const hasContinuousBackup = containers.some(({ name }) => name === "continuous-backup");
  const { uid, annotations } = data.metadata;
  const required = affinitySchema.safeParse(affinity).data?.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution;
  const node = required?.nodeSelectorTerms[0].matchFields[0].values[0];
  return { uid, node, hasContinuousBackup, offsite: annotations?.["ovnha.io/offsite"], ...pod };
}

const recordSchema = z.object({
  metadata: z.object({ uid: z.string().regex(/^[\w-]+$/) }),
  data: z.record(z.string(), z.string()),
});

/**
 * Parses the disk guard's record, which says where the backups are after the Deployment is gone. It has no volume if the backups
 * stayed behind on whichever node ran the pod. Returns undefined for a record of version 0.6, which names no place.
 */
export function parseGuardRecord(object: unknown): ChartDeployment | undefined {
  const record = recordSchema.safeParse(object).data;
  if (record === undefined) return undefined;
  const { "backup-node": node, "backup-path": path, "backup-claim": claimName, "backup-bucket": offsite } = record.data;
  const onClaim = claimName === undefined ? undefined : { persistentVolumeClaim: { claimName } };
  const source = node !== undefined && path !== undefined ? { hostPath: { path, type: "DirectoryOrCreate" } } : onClaim;
  if (source === undefined && offsite === undefined) return undefined;
  const volumes = source === undefined ? [] : [{ name: "backups", ...source }];
  return { uid: record.metadata.uid, hasContinuousBackup: false, offsite, volumes, node, securityContext: CHART_USER };
}

/** Returns whether the backups are in a directory of whichever node runs the pod, so that only a placed pod shows where. */
export function isOnUnknownNode({ node, volumes }: ChartDeployment): boolean {
  return node === undefined && volumes.some((volume) => volume.name === "backups" && "hostPath" in volume);
}

/**
 * Returns the spec of a pod that mounts the chart's volumes read-only, as the chart's user. It uses Kube-OVN's image, because a
 * missing ovnha image may be why the keeper is down. Without `node`, the scheduler places it where its claims can be mounted. It
 * lacks the keeper's node selector, which may be why that pod has no node.
 */
export function backupReaderOf(chart: ChartDeployment, central: Workload, node: string | undefined): Manifest {
  const { securityContext } = chart;
  const volumes = chart.volumes.filter(({ name }) => name === "backups" || name === "state");
  const container = {
    command: ["sh", "-c", WHILE_USED],
    securityContext: { allowPrivilegeEscalation: false },
    volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/volumes/${name}`, readOnly: true })),
  };
  return {
    ...podOnNode(central, node ?? "", container),
    securityContext,
    restartPolicy: "Never",
    volumes,
  };
}
