/**
 * Chooses the Raft messages that make a new cluster elect its first leader.
 *
 * 1. A follower in a term that no server can win gets `become_leader` for that term, and starts an election immediately.
 * 2. Candidates ignore that transfer. After a split vote, every member therefore gets a `vote_reply` with the next term, which makes
 *    it a follower in that term. The caller then reads the status again, and continues with step 1.
 *
 * Neither message can depose a leader. A server rejects messages for another cluster ID, or with a lower term than its own. A transfer
 * for term T, or a vote reply for term T + 1, can therefore only affect a leader of term T or lower. It is sent only when the observed
 * terms and votes rule out such a leader. A silent member counts as a possible candidate, and as a possible vote for anyone.
 *
 * These alternatives do not work:
 * - A higher term in one member's new file does not help on Open vSwitch 3.5, which holds a pre-vote. If that member starts last, it
 *   deposes the leader.
 * - With a short election timer until the first commit, a late member on 3.1 raises its term quickly while the leader is busy with
 *   clients, and then deposes the leader.
 * - If a bare majority starts first, its servers can still time out while loading, and the last member loads later.
 * - A transfer with a higher term deposes a leader that was elected while the message was in transit.
 */
import { majorityOf } from "@ovnha/cluster/internal/core";

/** The term of a new database file. An election increments the term first, so this term never has a leader. */
const FIRST_TERM = 1;

export type ElectionState = {
  readonly term: number;
  readonly isFollower: boolean;
  /** The server that this member voted for in `term`: its ID, or the first digits of it. */
  readonly vote: string | undefined;
};

export type Voter = {
  readonly sid: string;
  /** Whether the server has loaded its file, and accepts our messages. */
  readonly isReachable: boolean;
  /** Undefined if its cluster status is not available. */
  readonly state: ElectionState | undefined;
};

export type ElectionMessage = {
  /** `transfer` makes a follower start an election. `advance` makes a server with a lower term a follower in `term`. */
  readonly kind: "transfer" | "advance";
  readonly to: string;
  readonly term: number;
};

/**
 * Returns the messages to send next. None of them can depose a leader, however late it arrives.
 * `voters` must list every member of the cluster.
 */
export function nextElectionMessages(
  voters: readonly Voter[],
  alreadySent: readonly ElectionMessage[],
): ElectionMessage[] {
  const isNew = ({ kind, to, term }: ElectionMessage): boolean =>
    !alreadySent.some((sent) => sent.kind === kind && sent.to === to && sent.term === term);
  const transfer = voters
    .filter(({ isReachable, state }) => isReachable && state?.isFollower !== false)
    .map((voter): ElectionMessage => ({ kind: "transfer", to: voter.sid, term: termOf(voter) }))
    .find((message) => isNew(message) && !canHaveLeader(voters, message.term));
  if (transfer !== undefined) return [transfer];

  // Advancing restarts the election timers. Unless every member follows, no transfer is safe afterwards, and time is only lost.
  if (voters.some(({ isReachable, state }) => !isReachable || state === undefined)) return [];
  const term = Math.max(...voters.map(termOf));
  if (canHaveLeader(voters, term)) return [];
  return voters.map(({ sid }): ElectionMessage => ({ kind: "advance", to: sid, term: term + 1 })).filter(isNew);
}

function termOf({ state }: Voter): number {
  return state?.term ?? FIRST_TERM;
}

/** Returns whether a server leads in `term`, or still could. Terms only grow and votes are final, so `false` is final too. */
function canHaveLeader(voters: readonly Voter[], term: number): boolean {
  return voters.some((candidate) => {
    const hasVotedForIt = ({ state }: Voter): boolean =>
      state?.vote !== undefined && candidate.sid.startsWith(state.vote);
    // A server becomes a candidate only at the moment when it enters a term.
    const canStand = termOf(candidate) < term || (termOf(candidate) === term && hasVotedForIt(candidate));
    const possibleVotes = voters.filter(
      (voter) => termOf(voter) !== term || voter.state?.vote === undefined || hasVotedForIt(voter),
    );
    return canStand && possibleVotes.length >= majorityOf(voters.length);
  });
}
