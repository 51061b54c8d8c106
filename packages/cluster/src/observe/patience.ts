/** How long to wait for a member that has timed out before, so that a frozen one does not delay every observation. */
import type { MemberObservation } from "./types.ts";

const SHORT_MS = 1_000;
/** A member that has become slow instead of frozen needs the whole limit to show it. */
const WHOLE_EVERY = 5;

/** Returns the time limit for the next questions to a member, in ms. `all`: every member of the observation before. */
export function limitAfter(
  before: MemberObservation | undefined,
  all: readonly MemberObservation[],
  wholeMs: number,
): number {
  if ((before?.timeouts ?? 0) % WHOLE_EVERY === 0) return wholeMs;
  // If all answers were slow or missing, this machine or its network may be the cause.
  const tookMs = all
    .flatMap(({ server, status }) => [server, status])
    .flatMap((answer) => (answer?.ok === true ? [answer.tookMs] : []));
  return all.every(({ timeouts }) => timeouts !== undefined) && tookMs.length === 0
    ? wholeMs
    : Math.min(wholeMs, SHORT_MS + 2 * Math.max(0, ...tookMs));
}

/** Returns in how many observations in a row a member has timed out; undefined if it has not now. */
export function countTimeouts(
  before: MemberObservation | undefined,
  answers: readonly MemberObservation["server" | "status"][],
): number | undefined {
  const hasTimedOut = answers.some((answer) => answer?.ok === false && answer.error.code === "TIMEOUT");
  return hasTimedOut ? (before?.timeouts ?? 0) + 1 : undefined;
}
