/** The time in which this process runs. A limit that is measured by it does not blame another program for our pauses. */

/** A wait consists of steps of this length, in ms. */
const STEP_MS = 200;
/** The most that the time between two steps counts, however long this process was blocked, stopped or left waiting. In ms. */
const GAP_MS_MAX = 250;

let [countedMs, stepMs] = [0, performance.now()];

function nowMs(): number {
  return countedMs + Math.min(performance.now() - stepMs, GAP_MS_MAX);
}

function after(waitMs: number, run: () => void, isBackground: boolean = false): () => void {
  let timer: NodeJS.Timeout | undefined;
  let last: NodeJS.Immediate | undefined;
  const wait = (leftMs: number): void => {
    [countedMs, stepMs] = [nowMs(), performance.now()];
    // Timers run before input is read, so an answer that has arrived gets one more turn.
    if (leftMs <= 0) last = setImmediate(run);
    else timer = setTimeout(wait, Math.min(Math.ceil(leftMs), STEP_MS), leftMs - STEP_MS);
    if (isBackground) timer?.unref();
  };
  wait(waitMs);
  return () => {
    clearTimeout(timer);
    clearImmediate(last);
  };
}

/**
 * A clock that stands still while this process is paused. It also fits the option `clock` of a session of `@ovnha/ovsdb`.
 * `after` returns a function that cancels the wait. `nowMs` advances only while a wait is under way.
 */
export const ownClock: {
  readonly nowMs: () => number;
  readonly after: (waitMs: number, run: () => void, isBackground?: boolean) => () => void;
  readonly wallMs: () => number;
  readonly seed: () => number;
  readonly randomUuid: () => string;
} = {
  nowMs,
  after,
  wallMs: () => Date.now(),
  seed: () => crypto.getRandomValues(new Uint32Array(1))[0] ?? 1,
  randomUuid: () => crypto.randomUUID(),
};
