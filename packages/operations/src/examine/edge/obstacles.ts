/** Caches what can obstruct a repair on Kube-OVN. It rarely changes, and reading it starts several kubectl processes. */
import type { Verdict } from "@ovnha/cluster/core";
import {
  comparedMasters,
  kubeOvnClusterOf,
  type Reach,
  type RepairObstacles,
  readObstacles,
} from "@ovnha/cluster/internal";

const MAX_AGE_MS = { healthy: 1_800_000, troubled: 60_000 };
const CLUSTERS_MAX = 64;

type Entry = { readonly atMs: number; readonly voters: string; readonly obstacles: RepairObstacles };

/** One entry per cluster, shared by the whole process, because a keeper creates a new examiner for each examination. */
const cache = new Map<string, Entry>();

/** Returns the obstacles, and reads them again if the last answer is too old or the voters have changed. */
export async function recentObstacles(reach: Reach, verdict: Verdict): Promise<RepairObstacles> {
  const key = JSON.stringify(kubeOvnClusterOf(reach.site));
  const last = cache.get(key);
  const addresses = verdict.databases.flatMap(({ quorum }) => quorum.voters.map(({ address }) => address));
  const voters = addresses.sort().join();
  if (last?.voters === voters && performance.now() - last.atMs < maxAgeMs(last.obstacles, verdict))
    return last.obstacles;
  const obstacles = await readObstacles(reach.site, reach.signal);
  if (cache.size >= CLUSTERS_MAX) cache.clear();
  cache.set(key, { atMs: performance.now(), voters, obstacles });
  return obstacles;
}

function maxAgeMs(kubernetes: RepairObstacles, verdict: Verdict): number {
  const { stage, faulty = [], staleClients = [] } = comparedMasters({ kubernetes, verdict }) ?? {};
  const mastersDiffer = stage !== undefined || faulty.length + staleClients.length > 0;
  const isBroken = verdict.health === "critical" || verdict.health === "unknown";
  return MAX_AGE_MS[isBroken || mastersDiffer || kubernetes.podRejection !== undefined ? "troubled" : "healthy"];
}
