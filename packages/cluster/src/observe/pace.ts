/** When a watch delivers an update: after a quiet moment, after a maximum delay, or at a regular interval. */

export type PaceOptions = {
  /** Time without changes before an update, in ms. */
  readonly debounceMs: number;
  /** Longest delay of a change, in ms, if changes do not stop. */
  readonly delayMaxMs: number;
  /** Time between two updates without changes, in ms. Infinity: only changes cause updates. */
  readonly everyMs: number;
};

export type Pace = {
  /** When the first and the last change arrived that are not delivered yet. */
  readonly firstMs: number | undefined;
  readonly lastMs: number | undefined;
  readonly updateMs: number;
};

/** Returns the state right after an update. */
export function newPace(nowMs: number): Pace {
  return { firstMs: undefined, lastMs: undefined, updateMs: nowMs };
}

/** Records a change. */
export function changed(pace: Pace, nowMs: number): Pace {
  return { ...pace, firstMs: pace.firstMs ?? nowMs, lastMs: nowMs };
}

/** Returns when the next update is due; Infinity if there is none. */
export function dueMs({ firstMs, lastMs, updateMs }: Pace, options: PaceOptions): number {
  const beat = updateMs + options.everyMs;
  if (firstMs === undefined || lastMs === undefined) return beat;
  return Math.min(lastMs + options.debounceMs, firstMs + options.delayMaxMs, beat);
}

/** Returns the time until the next multiple of `everyMs`. Loops that wait for it ask at the same moment, and so share commands. */
export function untilBeat(nowMs: number, everyMs: number): number {
  return everyMs > 0 ? Math.ceil(everyMs - (nowMs % everyMs)) : 0;
}
