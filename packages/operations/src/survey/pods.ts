/** Which pods are not running and ready, by the output of `kubectl get pods --output=json`. */
import { z } from "zod";
import { parseText } from "./small-files.ts";

const podList = z.object({
  items: z.array(
    z.object({
      metadata: z.object({
        name: z.string(),
        deletionTimestamp: z.string().nullish(),
      }),
      spec: z.object({ nodeName: z.string().optional() }).optional(),
      status: z.object({
        phase: z.string().optional(),
        conditions: z.array(z.object({ type: z.string(), status: z.string() })).optional(),
      }),
    }),
  ),
});

export type Pod = { readonly name: string; readonly node: string | undefined; readonly isReady: boolean };

/**
 * Returns the pods, without those that have ended for good, such as those of jobs and evicted ones. Undefined if the text is
 * not a list of pods.
 */
export function parsePods(json: string): Pod[] | undefined {
  return parseText(json, podList)?.items.flatMap(({ metadata, spec, status: { phase, conditions = [] } }) => {
    if (phase === "Succeeded" || phase === "Failed") return [];
    const isRunning = phase === "Running" && !metadata.deletionTimestamp;
    const isReady = isRunning && conditions.some(({ type, status }) => type === "Ready" && status === "True");
    return [{ name: metadata.name, node: spec?.nodeName, isReady }];
  });
}
