/** Chooses the cluster and the member from which a continuous backup starts a new file. */
import { listRows } from "@ovnha/dbfile/stream";
import { BackupError } from "../../error.ts";
import { listBackups } from "../../store/edge/list.ts";
import { canPause } from "../../take/can-pause.ts";
import { type Candidate, chooseMembers, type MemberAnswer } from "../../take/choose-member.ts";
import { type ClusterIdentity, continuesSite, globalTableOf } from "../identity.ts";
import { Feed } from "./feed.ts";
import type { FollowJob } from "./job.ts";

export type SnapshotSource = ClusterIdentity & {
  readonly feed: Feed;
  readonly candidate: Candidate;
  readonly inBatches: boolean;
};

/** Returns the members of the cluster that has a majority, the best source for a snapshot first. */
export function snapshotCandidates(answers: readonly MemberAnswer[]): Candidate[] {
  return clusterIdsOf(answers).flatMap((cid) => chooseMembers(answers, { cid }).candidates);
}

function clusterIdsOf(answers: readonly MemberAnswer[]): string[] {
  return [...new Set(answers.flatMap(({ row }) => row?.cid ?? []))];
}

/** Explains why `snapshotCandidates` has found no member. */
export function noSourceError(answers: readonly MemberAnswer[]): BackupError {
  if (answers.every(({ row }) => row !== undefined && row.model !== "clustered"))
    return new BackupError("UNSUPPORTED", "a continuous backup needs a clustered database", {
      remedy: "schedule ordinary backups for a standalone server",
    });
  const reasons = answers.map(({ remote, row, problem = "no answer" }) => {
    if (row !== undefined) return `${remote}: ${row.connected ? "answers" : "disconnected from its cluster"}`;
    return problem.startsWith(remote) ? problem : `${remote}: ${problem}`;
  });
  return new BackupError("NO_SOURCE", `no cluster with a quorum can be reached (${reasons.join("; ")})`, {
    remedy: "run ovnha doctor",
  });
}

/**
 * Connects to a candidate, and verifies that it belongs to the site's cluster. `previous` describes the last file.
 * @throws BackupError `REFUSED` for any other cluster
 */
export async function openSource(
  job: FollowJob,
  candidate: Candidate,
  answers: readonly MemberAnswer[],
  previous: ClusterIdentity | undefined,
): Promise<SnapshotSource> {
  const { member, row } = candidate;
  const clusterId = row.cid ?? "";
  const feed = new Feed(member.remote, job.database, { ...job.members.way, signal: job.signal });
  try {
    const cluster = { clusterId, index: await feed.open(clusterId), globalRow: await feed.readGlobalRow() };
    const known = previous ?? (await identityOfLastBackup(job, clusterId));
    const otherId = known?.clusterId ?? job.members.cid ?? clusterIdsOf(answers).find((id) => id !== clusterId);
    const isOwn =
      clusterId === job.members.cid ||
      continuesSite(cluster, known) ||
      ((await job.isSiteCluster?.(job.database, clusterId)) ?? otherId === undefined);
    if (!isOwn) throw otherClusterError(clusterId, otherId);
    return { ...cluster, feed, candidate, inBatches: !canPause(member, answers) };
  } catch (error) {
    feed.close();
    throw error;
  }
}

function otherClusterError(clusterId: string, expectedId: string | undefined): BackupError {
  const expected = expectedId === undefined ? "the site's cluster" : `cluster ${expectedId}`;
  return new BackupError(
    "REFUSED",
    `cluster ${clusterId} is not backed up, because it was not made from ${expected} and may be newly bootstrapped`,
    {
      remedy:
        "run ovnha doctor. If you created this cluster on purpose, add its ID to expected.clusterIds in the site file, and restart the backup",
    },
  );
}

/** Before the first file exists, the last verified backup shows which cluster is the site's. */
async function identityOfLastBackup(job: FollowJob, presentId: string): Promise<ClusterIdentity | undefined> {
  const { backups } = await listBackups(job.backups);
  const last = backups.find(({ manifest, verified }) => manifest.database === job.database && verified !== undefined);
  const clusterId = last?.manifest.cluster?.cid;
  if (last === undefined || clusterId === undefined) return undefined;
  const table = globalTableOf(Object.keys(last.manifest.rows));
  if (table !== undefined && clusterId !== presentId)
    for await (const { uuid } of listRows(last.path, { table }, { signal: job.signal }))
      return { clusterId, globalRow: uuid };
  return { clusterId };
}
