/** How long to wait for a member that has timed out before, so that a frozen one does not delay every observation. */
import type { MemberObservation } from "./types.ts";

const SHORT_MS = 1_000;
/** A member that has become slow instead of frozen needs the whole limit to show it. */
const WHOLE_EVERY = 5;

/** Returns the time limit for the next questions to a member, in ms. */
export function limitAfter(before: MemberObservation | undefined, wholeMs: number): number {
  if ((before?.timeouts ?? 0) % WHOLE_EVERY === 0) return wholeMs;
  // One way to the member may work, and must not be cut short.
  const tookMs = [before?.server, before?.status].map((answer) => (answer?.ok === true ? answer.tookMs : 0));
  return Math.min(wholeMs, SHORT_MS + 2 * Math.max(...tookMs));
}

/** Returns in how many observations in a row a member has timed out; undefined if it has not now. */
export function countTimeouts(
  before: MemberObservation | undefined,
  answers: readonly MemberObservation["server" | "status"][],
): number | undefined {
  const hasTimedOut = answers.some((answer) => answer?.ok === false && answer.error.code === "TIMEOUT");
  return hasTimedOut ? (before?.timeouts ?? 0) + 1 : undefined;
}
