/** Answers which backup has the state of a given time. Each function takes the entries of one database. */
import type { CatalogueEntry } from "./entry.ts";
import { mergePeriods, type Period, withoutPeriods } from "./periods.ts";

/** Returns the entries that can reproduce the rows of a moment, given in ms since 1970. */
export function entriesCovering<Entry extends CatalogueEntry>(entries: readonly Entry[], atMs: number): Entry[] {
  return entries.filter(({ covered }) => covered.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs));
}

/** Returns the periods that any of the entries covers, the oldest first. */
export function coveredPeriods(entries: readonly CatalogueEntry[]): Period[] {
  return mergePeriods(entries.flatMap(({ covered }) => covered));
}

/** Returns the parts of `periods` that no entry covers. */
export function uncoveredPeriods(periods: readonly Period[], entries: readonly CatalogueEntry[]): Period[] {
  return withoutPeriods(periods, coveredPeriods(entries)).filter(({ fromMs, toMs }) => fromMs < toMs);
}
