/** Which nodes may run ovn-central. The install script uses a `nodeSelector`, and the charts use node affinity or both. */
import { z } from "zod";
import type { MasterNode } from "../../site/masters.ts";
import type { Requirement, Workload } from "./workloads.ts";

/** Matches the labels that workers have too. */
const PLATFORM_LABEL = /^(beta\.)?kubernetes\.io\/(os|arch)$/;

/** Returns the alternative sets of requirements. A node must meet all the requirements of one set. */
function alternativesOf({ nodeSelector, podSpec }: Workload): Requirement[][] {
  const always = Object.entries(nodeSelector).map(([key, value]) => ({ key, operator: "In", values: [value] }));
  const required = podSpec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return required?.nodeSelectorTerms.map(({ matchExpressions = [] }) => [...always, ...matchExpressions]) ?? [always];
}

function isMasterLabel({ key, operator }: Requirement): boolean {
  return (operator === "In" || operator === "Exists") && !PLATFORM_LABEL.test(key);
}

/** Returns whether the workload runs only on nodes that were labelled for it. */
export function needsLabel(workload: Workload): boolean {
  const alternatives = alternativesOf(workload);
  return alternatives.length > 0 && alternatives.every((requirements) => requirements.some(isMasterLabel));
}

/**
 * Returns label selectors that together match the workload's nodes, because the list of all nodes can be very large. Numeric
 * comparisons and `matchFields` are left out: a selector that matches too many nodes cannot make a master look retired.
 */
export function nodeSelectorsOf(workload: Workload): string[] {
  const selectors = alternativesOf(workload).map((requirements) => [...new Set(requirements.flatMap(selectorPart))]);
  return [...new Set(selectors.map((parts) => parts.join(",")))];
}

function selectorPart({ key, operator, values = [] }: Requirement): string[] {
  switch (operator) {
    case "In":
      return [values.length === 1 ? `${key}=${values[0]}` : `${key} in (${values.join(",")})`];
    case "NotIn":
      return [`${key} notin (${values.join(",")})`];
    case "Exists":
      return [key];
    case "DoesNotExist":
      return [`!${key}`];
    default:
      return [];
  }
}

const node = z.object({
  metadata: z.object({ name: z.string() }),
  status: z
    .object({
      addresses: z.array(z.object({ type: z.string().optional(), address: z.string() })).optional(),
      conditions: z.array(z.object({ type: z.string(), status: z.string() })).optional(),
    })
    .optional(),
});

/** Parses Node objects, and drops duplicates. Returns undefined if any object is invalid, because a missing node counts as retired. */
export function parseNodes(objects: readonly unknown[]): MasterNode[] | undefined {
  const nodes = z
    .array(node)
    .safeParse(objects)
    .data?.map(({ metadata: { name }, status: { addresses = [], conditions = [] } = {} }) => ({
      name,
      addresses: addresses.filter(({ type }) => type === "InternalIP").map(({ address }) => address.toLowerCase()),
      isReady: conditions.some(({ type, status }) => type === "Ready" && status === "True"),
    }));
  return nodes && [...new Map(nodes.map((each) => [each.name, each])).values()];
}
