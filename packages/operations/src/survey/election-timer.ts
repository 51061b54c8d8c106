/** Chooses the election timer of a cluster that is created from a backup. Large sites raise it to keep their leader. */
import type { Site } from "@ovnha/cluster/internal/core";
import type { PlanFinding } from "../plan/plan.ts";
import { expectedTimerMs } from "./conditions.ts";
import type { MemberTimer, RestoreFacts, SourceFacts } from "./facts.ts";
import { Lineage } from "./lineage.ts";
import type { Situation } from "./situation.ts";
import { advised, ovnha } from "@ovnha/cluster/internal";

type TimerFacts = Pick<RestoreFacts, "timers" | "records" | "accidental">;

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
 * Returns the timer of a member that is ahead of the source. Otherwise the timer may have been raised since the backup, so it
 * returns the longest one in the source, in the site file or on another cluster's members.
 */
export function restoredTimerMs(site: Site, facts: TimerFacts, source: SourceFacts): number | undefined {
  const own = ownTimers(facts, source);
  const [newest] = own;
  if (newest !== undefined && newest.index >= (source.index ?? 0)) return newest.ms;
  const recordedMs = source.electionTimerMs ?? newest?.ms;
  const others = (facts.timers ?? [])
    .filter((timer) => timer.database === source.database && !own.includes(timer))
    // A newly bootstrapped cluster shows only what its start script sets.
    .filter(({ clusterId }) => recordedMs === undefined || !facts.accidental?.includes(clusterId));
  const expectedMs = expectedTimerMs(site, source.databaseName);
  const longestMs = Math.max(recordedMs ?? 0, expectedMs ?? 0, ...others.map(({ ms }) => ms));
  return longestMs === 0 ? undefined : longestMs;
}

/** Returns a warning for each source whose cluster's timer is recorded nowhere. */
export function timerWarnings(site: Site, facts: TimerFacts, sources: readonly SourceFacts[]): PlanFinding[] {
  return sources
    .filter((source) => ownTimers(facts, source).length === 0)
    .filter((source) => (source.electionTimerMs ?? expectedTimerMs(site, source.databaseName)) === undefined)
    .map((source) => {
      const ms = restoredTimerMs(site, facts, source);
      const used = ms === undefined ? "the default of 1000 ms" : `the members' current ${ms} ms`;
      return {
        code: "TIMER_UNKNOWN",
        text: `the ${source.databaseName} backup does not record its election timer, so the new cluster uses ${used}`,
        ...advised({
          text: `if ${source.databaseName} had a longer election timer, set it after the restore with {command}`,
          command: ovnha("timer", source.database, "TIME"),
        }),
      };
    });
}

/** Returns the timers of the source's cluster and its family, the most recent first. */
function ownTimers({ timers = [], records }: TimerFacts, source: SourceFacts): MemberTimer[] {
  const family = source.cid === undefined ? [] : new Lineage(records, source.database).generations(source.cid);
  return timers
    .filter(({ database, clusterId }) => database === source.database && family.includes(clusterId))
    .sort((a, b) => b.index - a.index);
}
