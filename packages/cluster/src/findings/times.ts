/** When answers were given. A watch keeps the last answer of each member, so the answers of one observation differ in age. */
import { BETWEEN_SIGHTINGS_MS, type Sample } from "../history/history.ts";
import type { Answer } from "../observe/types.ts";
import type { Context, Subject } from "./definition.ts";

type Clock = Pick<Context, "nowMs" | "span">;

/** The wall clock may have been set, so a time outside the observation is moved into it. */
function onClock({ nowMs, span: { startedMs, endedMs } }: Clock, wallMs: number): number {
  return nowMs - Math.max(0, endedMs - Math.max(startedMs, wallMs));
}

/** Returns when an answer arrived, by the clock of the history. */
export function givenMs(clock: Clock, answer: Answer<unknown> | undefined): number {
  return answer === undefined ? clock.nowMs : onClock(clock, answer.atMs);
}

/** Returns when the question for an answer was sent, by the clock of the history. */
export function askedMs(clock: Clock, answer: Answer<unknown> | undefined): number {
  return answer === undefined ? clock.nowMs : onClock(clock, answer.atMs - answer.tookMs);
}

/** Returns the newest sample that is so much older than an answer that a healthy member has made progress in between. */
export function sampleBefore(context: Context, answer: Answer<unknown> | undefined): Sample | undefined {
  const { timerMs } = context.view;
  // A long timer is set for servers that pause for long.
  const untilMs = askedMs(context, answer) - Math.max(timerMs / 4, Math.min(BETWEEN_SIGHTINGS_MS, timerMs));
  return context.history?.samples.findLast(({ atMs }) => atMs <= untilMs);
}

/** Returns when the oldest answer arrived that an occurrence of a finding depends on. */
export function evidenceMs(context: Context, { evidence, members }: Subject): number {
  const { view } = context;
  const isUnanswered = evidence.every(({ source }) => source === "observer");
  const answers = view.members.flatMap(({ member, seen: { status, server } }) => {
    if (isUnanswered) return members.includes(member) ? [status, server] : [];
    const own = evidence.filter((one) => one.member === member);
    return own.map(({ source }) => (source === "server" ? server : status));
  });
  // Most checks compare a member with the leader.
  return Math.min(...[...answers, view.leader?.seen.status].map((answer) => givenMs(context, answer)));
}
