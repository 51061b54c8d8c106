/** Arithmetic on periods of time. */

/** Both times are in ms since 1970. A covered period includes both, and a gap includes neither. */
export type Period = { readonly fromMs: number; readonly toMs: number };

/** Returns what is left of `periods` without the insides of `removed`. */
export function withoutPeriods(periods: readonly Period[], removed: readonly Period[]): Period[] {
  let left = [...periods];
  for (const hole of removed.filter(({ fromMs, toMs }) => fromMs < toMs))
    left = left
      .flatMap(({ fromMs, toMs }) => [
        { fromMs, toMs: Math.min(toMs, hole.fromMs) },
        { fromMs: Math.max(fromMs, hole.toMs), toMs },
      ])
      .filter(({ fromMs, toMs }) => fromMs <= toMs);
  return left;
}

/** Joins the periods that overlap or touch, and returns the oldest first. */
export function mergePeriods(periods: readonly Period[]): Period[] {
  const merged: { fromMs: number; toMs: number }[] = [];
  for (const { fromMs, toMs } of periods.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = merged.at(-1);
    if (last !== undefined && fromMs <= last.toMs) last.toMs = Math.max(last.toMs, toMs);
    else merged.push({ fromMs, toMs });
  }
  return merged;
}
