/** Caches what can obstruct a repair on Kube-OVN. It rarely changes, and reading it starts several kubectl processes. */
import type { Verdict } from "@ovnha/cluster/core";
import { kubeOvnClusterOf, type Reach, type RepairObstacles, readObstacles } from "@ovnha/cluster/internal";

const MAX_AGE_MS = { healthy: 1_800_000, troubled: 60_000 };
const CLUSTERS_MAX = 64;

/** One entry per cluster, shared by the whole process, because a keeper creates a new examiner for each examination. */
const cache = new Map<string, { readonly atMs: number; readonly obstacles: RepairObstacles }>();

/** Returns the obstacles, and reads them again if the last answer is too old. */
export async function recentObstacles(reach: Reach, { health }: Verdict): Promise<RepairObstacles> {
  const key = JSON.stringify(kubeOvnClusterOf(reach.site));
  const last = cache.get(key);
  const isTroubled = health === "critical" || health === "unknown" || last?.obstacles.podRejection !== undefined;
  if (last !== undefined && performance.now() - last.atMs < MAX_AGE_MS[isTroubled ? "troubled" : "healthy"])
    return last.obstacles;
  const obstacles = await readObstacles(reach.site, reach.signal);
  if (cache.size >= CLUSTERS_MAX) cache.clear();
  cache.set(key, { atMs: performance.now(), obstacles });
  return obstacles;
}
