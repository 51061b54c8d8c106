/** What the keeper knows about a Kube-OVN master that is being replaced. */
import type { Site } from "@ovnha/cluster/internal/core";
import { compareMasters, type MasterComparison, type RepairObstacles } from "@ovnha/cluster/internal";
import { type Situation, situationsOf } from "../survey/situation.ts";
import { hasOtherCluster } from "./quorum.ts";
import type { KeeperFacts } from "./types.ts";

export interface Replacement extends MasterComparison {
  readonly obstacles: RepairObstacles;
  readonly situations: readonly Situation[];
  /** Retired masters are down, and nothing else is wrong. The keeper then needs neither a survey of the hosts nor a repair. */
  readonly isOnlyFault: boolean;
}

/** Compares the masters with the voters. Returns undefined unless a master is being replaced. */
export function replacementOf(site: Site, facts: KeeperFacts): Replacement | undefined {
  const obstacles = facts.kubernetes ?? site.platform;
  if (obstacles?.masters === undefined) return undefined;
  const situations = situationsOf(site, facts.observation, facts);
  const verdicts = situations.map(({ judged }) => judged.verdict);
  const comparison = compareMasters(obstacles.masters, verdicts);
  const { stage, needsRepair, retiredVoters } = comparison;
  if (stage === undefined) return undefined;
  const isRetiredDown = stage === "remove" || stage === "upgrade" || stage === "label";
  // An ordinary repair removes the voter of a host that the site file lists as retired.
  const isInSiteFile = site.keeper?.retired?.some((host) => retiredVoters.includes(host.toLowerCase())) === true;
  const isOnlyFault = isRetiredDown && !needsRepair && !isInSiteFile && !situations.some(hasOtherCluster);
  return { ...comparison, obstacles, situations, isOnlyFault };
}

/** Returns whether the masters are worth reading. A healthy round must stay cheap, and an outage must not wait for them. */
export function mayBeReplacing(situations: readonly Situation[]): boolean {
  const lacksServer = ({ servers, judged }: Situation): boolean =>
    judged.verdict.quorum.live < Math.max(servers.length, judged.verdict.quorum.configured);
  const works = (situation: Situation): boolean => situation.leader !== undefined && !hasOtherCluster(situation);
  return situations.every(works) && situations.some(lacksServer);
}
