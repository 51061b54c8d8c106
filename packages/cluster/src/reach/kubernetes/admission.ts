/** The objects that a repair creates, and the admission webhooks that can reject them. */
import { z } from "zod";
import type { Site } from "../../site/site.ts";
import { FILES, fileJob, filePodOf } from "./file-pod.ts";
import { FREEZE, HOLD, sampleHold } from "./holds.ts";
import type { Manifest } from "./own-pods.ts";
import type { Workload } from "./workloads.ts";

/** The name of a pod in a server-side dry run. The chart's admission policy allows the keeper only pods with this prefix. */
export const DRY_RUN_NAME = "ovnha-hold-dry-run";

/** Returns one object of each kind that a repair creates. A Job's pod is listed too, because it is admitted separately. */
export function repairObjects({ members }: Site, central: Workload, hasFilePods = false): Manifest[] {
  const places = members.flatMap(({ host, tools }) => [host, tools]).filter((place) => place.kind === "pod");
  const node = places.find((place) => place.node !== undefined)?.node ?? DRY_RUN_NAME;
  const hold = sampleHold(central, node);
  // File pods that exist were admitted, and a quota may have no room for another.
  if (hasFilePods || !members.some(({ host }) => host.kind === "pod")) return [hold];
  const spec = places.find(({ filePod }) => filePod !== undefined)?.filePod ?? filePodOf(central, node, undefined);
  return [sampleFilePod(spec), hold, fileJob(`${FILES}-dry-run`, {}, spec)];
}

/** Returns the pod that a Job would create from this spec, for a server-side dry run. */
export function sampleFilePod(spec: Manifest): Manifest {
  return { apiVersion: "v1", kind: "Pod", metadata: { name: DRY_RUN_NAME, labels: { app: FILES } }, spec };
}

const words = z.array(z.string()).default([]);
const labels = z.record(z.string(), z.string()).default({});
const selector = z.object({
  matchLabels: labels,
  matchExpressions: z.array(z.object({ key: z.string(), operator: z.string(), values: words })).default([]),
});
const rule = z.object({ apiGroups: words, operations: words, resources: words, scope: z.string().optional() });
const webhook = z.object({
  name: z.string(),
  failurePolicy: z.string().optional(),
  rules: z.array(rule).default([]),
  namespaceSelector: selector.optional(),
  objectSelector: selector.optional(),
});
const configuration = z.object({
  kind: z.string(),
  metadata: z.object({ name: z.string() }),
  webhooks: z.array(webhook),
});
const labelled = z.object({ metadata: z.object({ labels }) });

/**
 * Returns the webhooks that reject a repair's pods or Jobs while their backend is down, as `NAME (KIND/CONFIGURATION)`.
 * `namespace` is the Namespace object. `matchConditions` are not evaluated, so they count as true.
 */
export function failClosedWebhooks(configurations: readonly unknown[], namespace: unknown): string[] {
  const namespaceLabels = labelled.safeParse(namespace).data?.metadata.labels ?? {};
  const applies = ({ failurePolicy, rules, namespaceSelector, objectSelector }: z.infer<typeof webhook>): boolean =>
    failurePolicy !== "Ignore" &&
    rules.some((each) => coversCreation(each, "", "pods") || coversCreation(each, "batch", "jobs")) &&
    selects(namespaceSelector, namespaceLabels) &&
    [FILES, HOLD, FREEZE].some((app) => selects(objectSelector, { app }));
  return configurations
    .flatMap((each) => configuration.safeParse(each).data ?? [])
    .flatMap(({ kind, metadata, webhooks }) =>
      webhooks.filter(applies).map(({ name }) => `${name} (${kind.toLowerCase()}/${metadata.name})`),
    );
}

function coversCreation(
  { apiGroups, operations, resources, scope }: z.infer<typeof rule>,
  group: string,
  resource: string,
): boolean {
  const has = (list: readonly string[], word: string): boolean => list.includes(word) || list.includes("*");
  const withoutSubresources = resources.map((name) => name.replace(/\/\*$/, ""));
  return (
    scope !== "Cluster" && has(apiGroups, group) && has(operations, "CREATE") && has(withoutSubresources, resource)
  );
}

function selects(given: z.infer<typeof selector> | undefined, actual: Readonly<Record<string, string>>): boolean {
  if (given === undefined) return true;
  const hasLabels = Object.entries(given.matchLabels).every(([key, value]) => actual[key] === value);
  const meetsExpressions = given.matchExpressions.every(({ key, operator, values }) => {
    const value = actual[key];
    if (operator === "Exists") return value !== undefined;
    if (operator === "DoesNotExist") return value === undefined;
    const isListed = value !== undefined && values.includes(value);
    return operator === "In" ? isListed : !isListed;
  });
  return hasLabels && meetsExpressions;
}
