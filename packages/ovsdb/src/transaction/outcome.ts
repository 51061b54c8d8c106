/**
 * What became of a transaction that was sent and whose reply was lost. Pure: the edge asks the questions.
 *
 * "Committed" is proved by the rows themselves. "Not committed" needs more than missing rows, because a caller who
 * believes it writes again. The request could still be applied from three places:
 *
 * 1. The network. The client resets a connection that it gives up, so its kernel sends nothing more.
 * 2. The server that received the request. It may be stopped with the request unread in its socket, or it may run the
 *    request again later, because the cluster did not answer in time. Both end with the server's session for that
 *    connection. Every connection holds a lock of its own; when another connection gets that lock, the session has ended.
 * 3. The log of the cluster. A server answers a transaction only when it has applied its whole log (since 2.12). So when
 *    that server has answered one more transaction, the request is no longer undecided in its log. A follower passes a
 *    request on to the leader, which takes milliseconds: the leader is read twice, one second apart.
 *
 * Two cases remain open. A leader can die with the request on its disk only, come back and be elected before the next
 * leader has written anything; a new leader writes an entry at once. And the rows can be deleted or set back in between.
 */
import type { OutcomeResolution } from "../error/index.ts";

export type Evidence = {
  /** The old server has finished with the connection, and with its log as it was then. */
  readonly hasEnded: boolean;
  /** The leader's answers about the rows, those since `hasEnded` became true. */
  readonly sinceEnd: readonly OutcomeResolution[];
  /** The leader's last answer. */
  readonly last: OutcomeResolution | undefined;
};

export const NO_EVIDENCE: Evidence = { hasEnded: false, sinceEnd: [], last: undefined };

/** How often the leader must report the rows as missing after the old server has finished. */
const ABSENCES_MIN = 2;
const BETWEEN_ABSENCES_MS = 1_000;

export type NextStep =
  { readonly ask: "leader" | "old server"; readonly afterMs: number } | { readonly result: OutcomeResolution };

/** Returns the next question, or the result. */
export function nextStep({ hasEnded, sinceEnd, last }: Evidence): NextStep {
  if (last === undefined) return { ask: "leader", afterMs: 0 };
  if (last.committed !== false) return { result: last };
  if (!hasEnded) return { ask: "old server", afterMs: 0 };
  if (sinceEnd.length >= ABSENCES_MIN) return { result: last };
  return { ask: "leader", afterMs: sinceEnd.length === 0 ? 0 : BETWEEN_ABSENCES_MS };
}

/** Adds an answer of the leader to the evidence. */
export function withLeader(evidence: Evidence, answer: OutcomeResolution): Evidence {
  return {
    hasEnded: evidence.hasEnded,
    sinceEnd: evidence.hasEnded ? [...evidence.sinceEnd, answer] : [],
    last: answer,
  };
}
