/** What a repair must leave in Kubernetes as it found it. */
import { readdirSync } from "node:fs";
import type { Item } from "./api.ts";
import { type KubernetesLab, workloadOf } from "./lab.ts";
import { CNI_FOLDER } from "./manifests.ts";

/** Kubernetes itself changes these. */
const AUTOMATIC = /^(deployment\.kubernetes\.io|deprecated\.daemonset|node\.kubernetes\.io\/(not-ready|unreachable))/;

/** Matches a Job that the backup's CronJob started on schedule, and its pods. Kubernetes keeps them as the CronJob's history. */
const SCHEDULED_BACKUP = /^(jobs|pod) ovnha-backup-\d+(-\w+)?$/;

function leavesOf(path: string, value: unknown): string[] {
  if (typeof value !== "object" || value === null) return value === undefined ? [] : [`${path} = ${value}`];
  return Object.entries(value).flatMap(([key, each]) => (AUTOMATIC.test(key) ? [] : leavesOf(`${path}.${key}`, each)));
}

function factsOf(kind: string, { metadata: { name, labels, annotations }, spec }: Item): string[] {
  const taints = spec?.taints?.filter(({ key }) => !AUTOMATIC.test(key));
  return leavesOf(`${kind} ${name}: `, { labels, annotations, spec: { ...spec, taints } });
}

/** Returns a line for each fact. A pod is one only if no workload owns it, and its node is on. */
export async function shapeOf(lab: KubernetesLab): Promise<string[]> {
  const described = ["nodes", "deployments", "statefulsets", "daemonsets"] as const;
  const named = ["jobs", "configmaps", "secrets"] as const;
  const lists = await Promise.all(
    [...described, ...named].map(async (kind) => [kind, await lab.api.list(kind)] as const),
  );
  const workloads = lists.flatMap(([kind, items]) =>
    /^(deployments|statefulsets|daemonsets)$/.test(kind) ? items : [],
  );
  const isOff = (name: string | undefined): boolean => lab.nodes.some((node) => node.name === name && !node.isOn);
  const strays = (await lab.api.list("pods")).filter(({ metadata, spec }) => {
    const owner = workloadOf(metadata.ownerReferences?.[0]);
    return !workloads.some((each) => each.metadata.name === owner) && !isOff(spec?.nodeName);
  });
  return [
    ...lists.flatMap(([kind, items]) =>
      items.flatMap((item) =>
        described.some((each) => each === kind) ? factsOf(kind, item) : [`${kind} ${item.metadata.name}`],
      ),
    ),
    ...strays.map(({ metadata }) => `pod ${metadata.name}`),
    ...lab.nodes.flatMap((node) =>
      readdirSync(node.path(CNI_FOLDER)).map((file) => `CNI file ${file} on ${node.name}`),
    ),
  ].filter((fact) => !SCHEDULED_BACKUP.test(fact));
}
