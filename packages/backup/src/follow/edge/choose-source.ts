/** Chooses the member from which a continuous backup starts a new file. */
import { BackupError } from "../../error.ts";
import type { IdentityLabel } from "../../store/label.ts";
import { canPause } from "../../take/can-pause.ts";
import { type Candidate, chooseMembers, withRemote } from "../../take/choose-member.ts";
import type { MemberAnswer } from "../../take/voters.ts";
import type { ClusterIdentity } from "../../catalogue/identity.ts";
import { isLeader, serves } from "../progress.ts";
import { silenceLimitMs } from "../snapshot-pace.ts";
import type { StreamState } from "../../store/stream-state.ts";
import { Feed } from "./feed.ts";
import type { FollowJob } from "./job.ts";

export type SnapshotSource = ClusterIdentity & {
  readonly label: IdentityLabel;
  readonly feed: Feed;
  readonly candidate: Candidate;
  readonly inBatches: boolean;
};

/** Returns the members of the cluster that has a majority, the best source for a snapshot first, or the site's only standalone server. */
export function snapshotCandidates(answers: readonly MemberAnswer[]): Candidate[] {
  if (answers.length === 1 && serves(answers[0]?.row, undefined)) return [...chooseMembers(answers).candidates];
  return clusterIdsOf(answers).flatMap((cid) => chooseMembers(answers, { cid }).candidates);
}

/**
 * Takes the followers in turn, beginning with one that does not feed the current file. A snapshot keeps its server busy, so the
 * leader is used only if it is the only candidate.
 */
export function chooseCandidate(
  candidates: readonly Candidate[],
  remoteInUse: string | undefined,
  failures: number,
): Candidate | undefined {
  const isInUse = ({ member }: Candidate): boolean => member.remote === remoteInUse;
  const followers = candidates.filter(({ row }) => !row.leader).sort((a, b) => Number(isInUse(a)) - Number(isInUse(b)));
  return followers[failures % followers.length] ?? candidates[0];
}

function clusterIdsOf(answers: readonly MemberAnswer[]): string[] {
  return [...new Set(answers.flatMap(({ row }) => row?.cid ?? []))];
}

/** Explains why `snapshotCandidates` has found no member. */
export function noSourceError(answers: readonly MemberAnswer[]): BackupError {
  if (answers.every(({ row }) => row !== undefined && row.model !== "clustered"))
    return new BackupError("UNSUPPORTED", "a continuous backup needs a cluster, or a single standalone server", {
      remedy: "schedule ordinary backups for a relay, or for an active server with standbys",
    });
  const reasons = answers.map(({ remote, row, problem = "not responding" }) => {
    if (row !== undefined) return `${remote}: ${row.connected ? "responding" : "disconnected from its cluster"}`;
    return withRemote(remote, problem);
  });
  return new BackupError("NO_SOURCE", `no cluster with a quorum can be reached (${reasons.join("; ")})`, {
    remedy: "run `ovnha doctor`",
  });
}

/** Explains why the backup's coverage does not advance, although a quorum can be reached. */
export function stalledError(answers: readonly MemberAnswer[], currentMs: number): BackupError {
  const stalled = `the continuous backup covers no time after ${new Date(currentMs).toISOString()}`;
  const remotes = answers.map(({ remote }) => remote).join(", ");
  const cause = answers.some(isLeader)
    ? "it cannot confirm that it has the cluster's latest changes"
    : `none of the known members (${remotes}) answers as the leader`;
  return new BackupError("NO_SOURCE", `${stalled}, because ${cause}`, {
    remedy: "check that the site file is valid and lists exactly the current members, and run `ovnha doctor`",
  });
}

export type SourceRequest = {
  readonly candidate: Candidate;
  /** Returns the members' latest answers. */
  readonly answers: () => readonly MemberAnswer[];
  /** Returns the label for the new file, or throws if the cluster must not be followed. */
  readonly identify: (cluster: ClusterIdentity & { readonly index: number }) => Promise<IdentityLabel>;
  /** The state of the last file. */
  readonly previous: StreamState | undefined;
  /** How many attempts have just failed. */
  readonly failures: number;
  /** The last file is still growing, so the snapshot can take its time. */
  readonly overlaps: boolean;
};

/**
 * Connects to a candidate, and verifies that it belongs to the site's cluster.
 * @throws BackupError `REFUSED` for any other cluster
 */
export async function openSource(job: FollowJob, request: SourceRequest): Promise<SnapshotSource> {
  const { previous, failures, overlaps } = request;
  const { remote } = request.candidate.member;
  const clusterId = request.candidate.row.cid;
  const silenceMs = silenceLimitMs(previous?.snapshotBytes, failures);
  const feed = new Feed(remote, job.database, { ...job.source().members.way, silenceMs, signal: job.signal });
  try {
    const cluster = { clusterId, index: await feed.open(clusterId), globalRow: await feed.readGlobalRow() };
    const label = await request.identify(cluster);
    // That check can take seconds, in which the member may have become the leader.
    const answers = request.answers();
    const candidate = snapshotCandidates(answers).find(({ member }) => member.remote === remote);
    if (candidate === undefined) throw new BackupError("NO_SOURCE", `${remote} is no longer part of a quorum`);
    // After one member has failed, the cluster may depend on all the others.
    return {
      ...cluster,
      label,
      feed,
      candidate,
      inBatches: overlaps || failures > 0 || !canPause(candidate.member, answers),
    };
  } catch (error) {
    feed.close();
    throw error;
  }
}
