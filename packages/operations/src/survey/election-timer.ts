/** Chooses the election timer of a cluster that is created from a backup. Large sites raise it to keep their leader. */
import type { Site } from "@ovnha/cluster/core";
import type { PlanFinding } from "../plan/plan.ts";
import { expectedTimerMs } from "./conditions.ts";
import type { MemberTimer, RestoreFacts, SourceFacts } from "./facts.ts";
import { Lineage } from "./lineage.ts";
import type { Situation } from "./situation.ts";

type TimerFacts = Pick<RestoreFacts, "timers" | "records">;

/** Returns the timers that the members' servers or files show. A joining member has not learned its cluster's timer yet. */
export function memberTimers({ key, servers }: Pick<Situation, "key" | "servers">): MemberTimer[] {
  return servers.flatMap(({ view, file, clusterId, log, isJoining }) => {
    const ms = view.status?.electionTimer?.ms ?? file?.electionTimerMs;
    return ms === undefined || clusterId === undefined || isJoining
      ? []
      : [{ database: key, clusterId, index: log.index, ms }];
  });
}

/**
 * Returns the most recent timer of the source's own cluster: from a member that is ahead of the source, or else from the source.
 * Failing that, it returns the longest one in the site file or on a member, whose start script may have set it.
 */
export function restoredTimerMs(site: Site, facts: TimerFacts, source: SourceFacts): number | undefined {
  const others = (facts.timers ?? []).filter(({ database }) => database === source.database).map(({ ms }) => ms);
  const longestMs = Math.max(expectedTimerMs(site, source.databaseName) ?? 0, ...others);
  return ownTimerMs(facts, source) ?? (longestMs === 0 ? undefined : longestMs);
}

/** Returns a warning for each source whose cluster's timer is recorded nowhere. */
export function timerWarnings(site: Site, facts: TimerFacts, sources: readonly SourceFacts[]): PlanFinding[] {
  return sources
    .filter((source) => (ownTimerMs(facts, source) ?? expectedTimerMs(site, source.databaseName)) === undefined)
    .map((source) => {
      const ms = restoredTimerMs(site, facts, source);
      const used = ms === undefined ? "the default of 1000 ms" : `the members' current ${ms} ms`;
      return {
        code: "TIMER_UNKNOWN",
        text: `the ${source.databaseName} backup does not record its election timer, so the new cluster uses ${used}`,
        remedy: `if ${source.databaseName} had a longer election timer, set it after the restore with \`ovnha timer ${source.database} TIME\``,
      };
    });
}

function ownTimerMs({ timers = [], records }: TimerFacts, source: SourceFacts): number | undefined {
  const family = source.cid === undefined ? [] : new Lineage(records, source.database).generations(source.cid);
  const [newest] = timers
    .filter(({ database, clusterId }) => database === source.database && family.includes(clusterId))
    .sort((a, b) => b.index - a.index);
  if (newest !== undefined && newest.index >= (source.index ?? 0)) return newest.ms;
  return source.electionTimerMs ?? newest?.ms;
}
