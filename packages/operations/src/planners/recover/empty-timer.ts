/** An empty database has no source that records an election timer, and the default is too short for a large site. */
import type { Site } from "@ovnha/cluster/internal/core";
import { type Decision, startsEmpty } from "../../steps/decision.ts";
import { expectedTimerMs } from "../../survey/conditions.ts";
import { memberTimers } from "../../survey/election-timer.ts";
import type { Situation } from "../../survey/situation.ts";

/** Gives each empty database the timer that is known for it, or else that of the other database. */
export function withEmptyTimers(
  site: Site,
  situations: readonly Situation[],
  decisions: readonly Decision[],
): Decision[] {
  const ownTimerMs = (decision: Decision): number | undefined => {
    const situation = situations.find(({ key }) => key === decision.key);
    return situation !== undefined && startsEmpty(decision) ? knownTimerMs(site, situation) : decision.timerMs;
  };
  return decisions.map((decision) => {
    const other = decisions.find(({ key }) => key !== decision.key);
    return { ...decision, timerMs: ownTimerMs(decision) ?? (other && ownTimerMs(other)) ?? decision.timerMs };
  });
}

/** Returns the longest timer in the site file, in the keeper's notes, and in the remains of the members' files. */
function knownTimerMs(site: Site, situation: Situation): number | undefined {
  const { database, clusterId = "", options } = situation;
  const known = [
    expectedTimerMs(site, database),
    options.notedTimers?.[clusterId],
    ...memberTimers(situation).map(({ ms }) => ms),
  ].filter((ms) => ms !== undefined);
  return known.length === 0 ? undefined : Math.max(...known);
}
