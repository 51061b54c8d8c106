/** How often logged events repeat. */
import { formatDuration } from "@ovnha/client/util/quantities";
import { HOUR_MS, type Line } from "../observe/log-lines.ts";

/** An event that interrupts clients is frequent from this number per hour on. A rolling restart of three members stays below it. */
export const FREQUENT_PER_HOUR = 5;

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
