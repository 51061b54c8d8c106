/** What the API server says of the chart's pods, backup schedule and gate. */
import { z } from "zod";
import { failing, type Installation, type Status, unknown, working } from "./facts.ts";

const containers = z.array(z.object({ name: z.string(), args: z.array(z.string()).default([]) })).default([]);
const volumes = z.array(z.object({ name: z.string() })).default([]);
const containerState = z.object({
  running: z.unknown().optional(),
  waiting: z.object({ reason: z.string().optional() }).optional(),
  terminated: z.object({ exitCode: z.number() }).optional(),
});
const containerStatuses = z.array(z.object({ name: z.string(), state: containerState.default({}) })).default([]);

type Container = { readonly name: string; readonly args: readonly string[] };
type ContainerStatus = {
  readonly name: string;
  readonly state: {
    readonly running?: unknown;
    readonly waiting?: { readonly reason?: string | undefined } | undefined;
    readonly terminated?: { readonly exitCode: number } | undefined;
  };
};

export type Pod = {
  readonly name: string;
  readonly app: string;
  readonly node: string | undefined;
  readonly isReady: boolean;
  readonly containers: readonly Container[];
  /** The names of its volumes. */
  readonly volumes: readonly string[];
  /** Those of the init containers come first. */
  readonly statuses: readonly ContainerStatus[];
};

const conditions = z.array(z.object({ type: z.string(), status: z.string() })).default([]);
const podSchema = z.object({
  metadata: z.object({
    name: z.string(),
    labels: z.object({ app: z.string() }),
    deletionTimestamp: z.never().optional(),
  }),
  spec: z.object({ nodeName: z.string().optional(), containers, volumes }),
  status: z.object({
    phase: z.enum(["Pending", "Running", "Unknown"]),
    conditions,
    containerStatuses,
    initContainerStatuses: containerStatuses,
  }),
});
const nodeSchema = z.object({ metadata: z.object({ name: z.string() }), status: z.object({ conditions }) });
const cronJobSchema = z.object({
  kind: z.literal("CronJob"),
  spec: z.object({ suspend: z.boolean().optional() }),
});
const budgetSchema = z.object({
  kind: z.literal("PodDisruptionBudget"),
  spec: z.object({ minAvailable: z.unknown() }),
});
const gateSchema = z.object({ kind: z.literal("Deployment"), metadata: z.object({ name: z.literal("ovnha-gate") }) });

function matching<T>(schema: z.ZodType<T>, objects: readonly unknown[]): T[] {
  return objects.map((object) => schema.safeParse(object).data).filter((data) => data !== undefined);
}

function isReady(status: z.infer<typeof nodeSchema>["status"]): boolean {
  return status.conditions.some((condition) => condition.type === "Ready" && condition.status === "True");
}

/** Parses pods, and leaves out those that have ended or are being deleted. */
export function parsePods(objects: readonly unknown[]): Pod[] {
  return matching(podSchema, objects).map(({ metadata, spec, status }) => ({
    name: metadata.name,
    app: metadata.labels.app,
    node: spec.nodeName,
    isReady: isReady(status),
    containers: spec.containers,
    volumes: spec.volumes.map(({ name }) => name),
    statuses: [...status.initContainerStatuses, ...status.containerStatuses],
  }));
}

/** Returns why the node of ovnha's pod cannot run it. The pod itself stays Running for a while after its node is gone. */
export function nodeFault(name: string, nodes: readonly unknown[], isPinned: boolean): Status | undefined {
  const node = matching(nodeSchema, nodes).find(({ metadata }) => metadata.name === name);
  if (node !== undefined)
    return isReady(node.status) ? undefined : failing(`The ovnha pod's node ${name} is not ready. Check that node.`);
  const remedy = isPinned ? "Set the chart's hostPath.node to another node" : "Check that the pod starts elsewhere";
  return failing(`The ovnha pod's node ${name} was deleted. ${remedy}.`);
}

/** Returns whether a container of a Deployment is running. */
export function containerStatus(deployment: string, pod: Pod | undefined, container: string): Status {
  if (pod === undefined) return failing(`The Deployment ${deployment} has no pod. Check its replicas and events.`);
  if (pod.node === undefined) return failing(`The pod ${pod.name} is not scheduled. Check its events.`);
  const state = pod.statuses.find(({ name }) => name === container)?.state;
  if (state?.running !== undefined) return working();
  const reason = state?.waiting?.reason ?? "stopped";
  return failing(`Not running in the pod ${pod.name} (${reason}). Check its events and logs.`);
}

/** Returns a failure if the keeper has found that the API server would reject the pods of a repair. */
export function admissionFault({ files }: Installation): Status | undefined {
  const rejection = files instanceof Error ? undefined : files.decision?.podRejection;
  return rejection === undefined ? undefined : failing(`${rejection} Run \`ovnha doctor\`.`);
}

/** Returns whether periodic backups are scheduled. */
export function scheduleStatus(objects: readonly unknown[] | Error): Status {
  if (objects instanceof Error) return unknown(objects.message);
  const [cronJob] = matching(cronJobSchema, objects);
  if (cronJob === undefined)
    return failing("The CronJob ovnha-backup is missing. Upgrade the chart to create it again.");
  return cronJob.spec.suspend === true ? failing("The CronJob ovnha-backup is suspended. Resume it.") : working();
}

/** Returns the status of the drain gate. Its pod is ready only while `ovnha gate` succeeds there. */
export function gateStatus(
  objects: readonly unknown[] | Error,
  pods: readonly Pod[],
  members: number,
): Status | undefined {
  if (objects instanceof Error) return { state: "not-found", text: objects.message };
  const [budget] = matching(budgetSchema, objects);
  if (budget === undefined && matching(gateSchema, objects).length === 0) return undefined;
  if (budget?.spec.minAvailable !== members)
    return failing(
      `The PodDisruptionBudget ovnha-gate is missing or has the wrong size. Upgrade the chart with gate.members=${members}.`,
    );
  const pod = pods.find(({ app }) => app === "ovnha-gate");
  const container = containerStatus("ovnha-gate", pod, "gate");
  if (container.state !== "working") return container;
  return pod?.isReady
    ? working("open")
    : failing(`The gate blocks all drains. The events of the pod ${pod?.name} say why.`);
}
