/** What several readings show together. One reading can catch a healthy ovn-northd between two connections or commits. */
import { hasCommitFlood, lastFailedCommit, REPEATS_MS, refusalIn, transactionError } from "./client-logs.ts";
import { bothWork, canCommit, type Judged, ofOvn } from "./databases.ts";
import { errorMessageOf } from "../observe/crashes.ts";
import type { RowLookUp } from "../observe/look-ups/rows.ts";
import type { ClientLog, MemberClients, ServiceReading } from "../observe/surroundings/types.ts";

/** A state counts once it has lasted for this many readings, and for this time in ms. */
const READINGS_LEAST = 3;
const LASTS_MS = 2_000;

type Readings = readonly ServiceReading[];

/** Returns the readings at the end in which a state holds. */
function runOf(readings: Readings, holds: (reading: ServiceReading) => boolean): Readings {
  return readings.slice(readings.findLastIndex((reading) => !holds(reading)) + 1);
}

export function spanMs(run: Readings): number {
  return (run.at(-1)?.atMs ?? 0) - (run[0]?.atMs ?? 0);
}

function isLong(run: Readings): boolean {
  return run.length >= READINGS_LEAST && spanMs(run) >= LASTS_MS;
}

/** Returns the readings at the end in which a state holds, if they are enough to confirm it. */
export function lasting(readings: Readings, holds: (reading: ServiceReading) => boolean): Readings | undefined {
  const run = runOf(readings, holds);
  return isLong(run) ? run : undefined;
}

export function isWorking({ state, cutOff }: MemberClients): boolean {
  return state === "active" && cutOff.length === 0;
}

export function isRunning({ state }: MemberClients): boolean {
  return state === "active" || state === "standby" || state === "silent";
}

/** Returns whether instances run, and none is known to work. One on a member that did not answer may work. */
export function hasNoWorker({ members }: ServiceReading): boolean {
  return members.some(isRunning) && !members.some((each) => isWorking(each) || each.state === "unknown");
}

/** Returns the last `nb_cfg` that both databases confirm. */
export function reachedCfg({ north, southCfg }: ServiceReading): number | undefined {
  return north && Math.min(north.sbCfg, southCfg ?? north.sbCfg);
}

export function isBehind(reading: ServiceReading): boolean {
  return reading.north?.hadNorthd === true && (reachedCfg(reading) ?? 0) < reading.north.nbCfg;
}

/** Returns the readings at the end in which a change waited and none arrived. A busy site is always behind, but advances. */
function waitingRun(readings: Readings): Readings {
  const last = readings.at(-1);
  return runOf(readings, (each) => isBehind(each) && last !== undefined && reachedCfg(each) === reachedCfg(last));
}

/** Like {@link waitingRun}, if the readings are enough to confirm it. */
export function stalled(readings: Readings): Readings | undefined {
  const run = waitingRun(readings);
  return isLong(run) ? run : undefined;
}

/** Returns whether a change has arrived in Southbound between the first and the last of these readings. */
export function hasAdvanced(readings: Readings): boolean {
  const [first, last] = [readings[0], readings.at(-1)].map((reading) => reading && reachedCfg(reading));
  return first !== undefined && last !== undefined && last > first;
}

/**
 * Returns whether each of these readings shows another failed commit, and no change has arrived. The question for its status
 * wakes ovn-northd, and it then tries again. So this does not depend on the age of a line.
 */
export function keepsFailing(readings: Readings): boolean {
  const failures = readings.map(({ members }) => lastFailedCommit(members.find(isWorking)?.northdLog)?.text);
  return !failures.includes(undefined) && new Set(failures).size === failures.length && !hasAdvanced(readings);
}

/** Returns the last readings, as many as confirm a state; undefined if there are fewer. */
export function lastReadings(readings: Readings): Readings | undefined {
  return readings.length < READINGS_LEAST ? undefined : readings.slice(-READINGS_LEAST);
}

/** Returns whether another reading is needed to confirm or refute a fault of ovn-northd. A healthy, idle site needs one. */
export function needsAnotherReading(facts: Judged, readings: readonly ServiceReading[]): boolean {
  const last = readings.at(-1);
  if (last === undefined || !bothWork(facts)) return false;
  const isOpen = (run: Readings): boolean => run.length > 0 && !isLong(run);
  if (isOpen(runOf(readings, hasNoWorker))) return true;
  if (isOpen(waitingRun(readings)) && !hasAdvanced(readings.slice(-READINGS_LEAST))) return true;
  const log = last.members.find(isWorking)?.northdLog;
  const hasFailed = transactionError(log, Number.POSITIVE_INFINITY) !== undefined || hasCommitFlood(log);
  return hasFailed && readings.length < READINGS_LEAST && keepsFailing(readings);
}

/** Returns the instance that writes to Southbound. On a large site, it is often too busy to answer. */
export function writerOf(members: readonly MemberClients[]): MemberClients | undefined {
  return members.find(isWorking) ?? members.find(({ state }) => state === "silent");
}

/** Returns the recent transaction errors of ovn-northd and of the first ovn-controller that has one. */
export function errorsToLookUp(members: readonly MemberClients[]): string[] {
  const ofNorthd = transactionError(writerOf(members)?.northdLog, 2 * REPEATS_MS);
  const [ofController] = members.flatMap(({ controllerLog }) => transactionError(controllerLog, REPEATS_MS) ?? []);
  return [ofNorthd, ofController].flatMap((line) => (line ? errorMessageOf(line.text) : []));
}

/** Returns the look-up of the last transaction error in a log, if there is one. */
export function lookUpOf(readings: Readings, log: ClientLog | undefined): RowLookUp | undefined {
  const line = transactionError(log, 2 * REPEATS_MS);
  return line && readings.at(-1)?.namedRows?.find(({ error }) => error === errorMessageOf(line.text));
}

/** Returns whether the diagnosis depends on the number of switches and routers in each database. */
export function needsDatapaths(facts: Judged, reading: ServiceReading): boolean {
  const logs = reading.members.flatMap(({ northdLog, controllerLog }) => [northdLog, controllerLog]);
  const mayAdviseReset =
    logs.some((log) => refusalIn(log)?.reason === "stale") ||
    ofOvn(facts).some(({ findings }) => findings.some(({ code }) => code === "clients-see-stale-data"));
  return canCommit(facts) && (mayAdviseReset || reading.isFromOtherNorthbound);
}
