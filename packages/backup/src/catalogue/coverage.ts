/** Answers which backup has the state of a given time. Each function takes the entries of one database. */
import type { CatalogueEntry } from "./entry.ts";
import { mergePeriods, type Period, withoutPeriods } from "./periods.ts";

/** Returns whether a backup can reproduce the rows of a moment, given in ms since 1970. */
export function covers({ covered }: CatalogueEntry, atMs: number): boolean {
  return covered.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs);
}

/** Returns the entries that cover a moment. */
export function entriesCovering<Entry extends CatalogueEntry>(entries: readonly Entry[], atMs: number): Entry[] {
  return entries.filter((entry) => covers(entry, atMs));
}

/** Moves the entries that cover a moment to the front, so that a search uses the others only as a fallback. */
export function searchOrder<Entry extends CatalogueEntry>(
  entries: readonly Entry[],
  atMs: number | undefined,
): Entry[] {
  return [...new Set([...(atMs === undefined ? [] : entriesCovering(entries, atMs)), ...entries])];
}

/** Returns the periods that any of the entries covers, the oldest first. */
export function coveredPeriods(entries: readonly CatalogueEntry[]): Period[] {
  return mergePeriods(entries.flatMap(({ covered }) => covered));
}

/** Returns the parts of `periods` that no entry covers. */
export function uncoveredPeriods(periods: readonly Period[], entries: readonly CatalogueEntry[]): Period[] {
  return withoutPeriods(periods, coveredPeriods(entries)).filter(({ fromMs, toMs }) => fromMs < toMs);
}

/** Names the file that covers a moment, or else the nearest moments that are covered. */
export function coverageHints(entries: readonly CatalogueEntry[], atMs: number): string[] {
  const pathAt = (ms: number): string | undefined => entriesCovering(entries, ms)[0]?.path;
  if (pathAt(atMs) !== undefined) return [`that time is covered by ${pathAt(atMs)}`];
  const periods = coveredPeriods(entries);
  const nearest = {
    earlier: periods.findLast(({ toMs }) => toMs < atMs)?.toMs,
    later: periods.find(({ fromMs }) => fromMs > atMs)?.fromMs,
  };
  return Object.entries(nearest).flatMap(([side, ms]) =>
    ms === undefined
      ? []
      : `the nearest ${side} time covered by the continuous backup is ${new Date(ms).toISOString()} (${pathAt(ms)})`,
  );
}
