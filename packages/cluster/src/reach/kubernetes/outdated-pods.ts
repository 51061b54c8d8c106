/** A DaemonSet with the strategy `OnDelete` keeps its pods after an upgrade, so its template does not show their addresses. */
import { z } from "zod";
import { addressesIn } from "./workloads.ts";

const onDelete = z.object({
  kind: z.literal("DaemonSet"),
  metadata: z.object({ name: z.string() }),
  spec: z.object({
    selector: z.object({ matchLabels: z.record(z.string(), z.string()) }),
    updateStrategy: z.object({ type: z.literal("OnDelete") }),
  }),
  status: z.object({ currentNumberScheduled: z.number(), updatedNumberScheduled: z.number().default(0) }),
});
const variable = z.object({ name: z.string(), value: z.string().default("") });
const pod = z.object({ spec: z.object({ containers: z.array(z.object({ env: z.array(variable).default([]) })) }) });

/** Returns the DaemonSets that have pods of an earlier template, and will not replace them. Only their pods are worth listing. */
export function outdatedDaemonSets(
  objects: readonly unknown[],
): { readonly name: string; readonly selector: string }[] {
  return objects
    .flatMap((object) => onDelete.safeParse(object).data ?? [])
    .filter(({ status }) => status.updatedNumberScheduled < status.currentNumberScheduled)
    .map(({ metadata, spec }) => ({
      name: metadata.name,
      selector: Object.entries(spec.selector.matchLabels)
        .map((label) => label.join("="))
        .join(),
    }));
}

/** Returns the addresses that every pod has in `OVN_DB_IPS`, or undefined if no pod has that variable. */
export function addressesOfAll(pods: readonly unknown[]): string[] | undefined {
  const [first, ...others] = pods
    .flatMap((object) => pod.safeParse(object).data?.spec.containers ?? [])
    .flatMap(({ env }) => env.filter(({ name, value }) => name === "OVN_DB_IPS" && value !== ""))
    .map(({ value }) => addressesIn(value.toLowerCase()));
  return first?.filter((address) => others.every((list) => list.includes(address)));
}
