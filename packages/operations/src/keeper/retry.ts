/** When the keeper may repeat an action. */
import { attemptsToday, isInterrupted } from "./attempts.ts";
import type { PastAction } from "./types.ts";

export interface RetryPolicy {
  /** For the manual. */
  readonly rule: string;
  /** Returns whether the action may not be repeated today. */
  readonly isExhausted: (key: string, actions: readonly PastAction[]) => boolean;
}

/** A wiped member starts its own cluster again at every boot, so a containment can be needed several times a day. */
const REPETITIONS_MAX = 3;

export const ONCE_A_DAY: RetryPolicy = {
  rule: "once in 24 hours; a second time if the first attempt was interrupted",
  isExhausted: (key, actions) =>
    attemptsToday(key, actions).some(({ outcome }) => outcome !== "refused") && !isInterrupted(key, actions),
};

export const UNTIL_DONE: RetryPolicy = {
  rule: `${REPETITIONS_MAX} times in 24 hours`,
  isExhausted: (key, actions) => attemptsToday(key, actions).length >= REPETITIONS_MAX,
};
