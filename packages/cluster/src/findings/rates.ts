/** How often logged events repeat. */
import { formatDuration } from "@ovnha/client/util/quantities";
import { HOUR_MS, type Line } from "../observe/log-lines.ts";

/** An event that interrupts clients is frequent from this number per hour on. A rolling restart of three members stays below it. */
export const FREQUENT_PER_HOUR = 5;

/** A quiet server logs nothing for a while, so two logs that are this close may continue each other. In ms. */
const ADJACENT_MS = 15 * 60_000;

/** Returns the timestamps of the lines that have one, in ascending order. */
export function timesOf(lines: readonly Line[]): number[] {
  return lines.flatMap(({ atMs }) => atMs ?? []).sort((one, other) => one - other);
}

/** Returns the number of events and the time that they span, such as "6 times in 50 min, about every 10 min". */
export function describeRate(events: readonly Line[]): string {
  const timesMs = timesOf(events);
  const spanMs = (timesMs.at(-1) ?? 0) - (timesMs[0] ?? 0);
  if (spanMs === 0 || timesMs.length < events.length) return `${events.length} times`;
  const total = `${events.length} times in ${formatDuration(spanMs)}`;
  return events.length < 3 ? total : `${total}, about every ${formatDuration(spanMs / (events.length - 1))}`;
}

/**
 * Like {@link describeRate}, for the events of several logs. Only the time that some log covers counts. For example, excerpts from
 * two mornings each have a stall every 6 minutes, and say nothing about the night between them.
 */
export function describeRateIn(logs: readonly (readonly Line[])[], events: readonly Line[]): string {
  const timesMs = timesOf(events);
  const runs = coveredPeriods(logs)
    .map(({ fromMs, toMs }) => timesMs.filter((atMs) => atMs >= fromMs && atMs <= toMs))
    .filter(({ length }) => length > 0);
  if (runs.length < 2) return describeRate(events);
  const spanMs = runs.reduce((sum, run) => sum + (run.at(-1) ?? 0) - (run[0] ?? 0), 0);
  const gaps = timesMs.length - runs.length;
  const total = `${events.length} times in ${runs.length} separate periods`;
  return gaps < 2 || spanMs === 0 ? total : `${total}, about every ${formatDuration(spanMs / gaps)}`;
}

/** Returns the periods from the first to the last line of each log, in ascending order. Those that overlap are merged. */
function coveredPeriods(logs: readonly (readonly Line[])[]): { fromMs: number; toMs: number }[] {
  const periods: { fromMs: number; toMs: number }[] = [];
  const spans = logs.map(timesOf).filter(({ length }) => length > 0);
  for (const timesMs of spans.sort((one, other) => (one[0] ?? 0) - (other[0] ?? 0))) {
    const [fromMs, toMs] = [timesMs[0] ?? 0, timesMs.at(-1) ?? 0];
    const last = periods.at(-1);
    if (last !== undefined && fromMs - last.toMs <= ADJACENT_MS) last.toMs = Math.max(last.toMs, toMs);
    else periods.push({ fromMs, toMs });
  }
  return periods;
}

/** Lines that follow each other within this time report the same event. */
const SAME_EVENT_MS = 2_000;
/** The last lines of a log may cover too little time to reach the number per hour. */
const FREQUENT_PER_MINUTE = 3;

/** Returns whether the lines report a frequent event at any time. Without timestamps, their number decides. */
export function wasEverFrequent(lines: readonly Line[]): boolean {
  const eventsMs: number[] = [];
  for (const atMs of timesOf(lines)) if (atMs - (eventsMs.at(-1) ?? 0) >= SAME_EVENT_MS) eventsMs.push(atMs);
  if (eventsMs.length === 0) return lines.length >= FREQUENT_PER_HOUR;
  const has = (count: number, withinMs: number): boolean =>
    eventsMs.slice(count - 1).some((atMs, first) => atMs - (eventsMs[first] ?? 0) < withinMs);
  return has(FREQUENT_PER_HOUR, HOUR_MS) || has(FREQUENT_PER_MINUTE, 60_000);
}
