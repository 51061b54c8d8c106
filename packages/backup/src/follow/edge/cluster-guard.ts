/** Keeps a continuous backup from following a cluster that is not the site's. */
import { readdir } from "node:fs/promises";
import type { Subject } from "../../catalogue/clusters.ts";
import { listStreams } from "../../catalogue/edge/streams.ts";
import { describeDoubt, type Identity, labelFor } from "../../catalogue/identity.ts";
import { BackupError } from "../../error.ts";
import {
  type ClusterCheck,
  identifyCluster,
  type RunningCluster,
  readNote,
} from "../../identify/edge/identify-cluster.ts";
import type { IdentityLabel } from "../../store/label.ts";
import { isBackupName } from "../../store/names.ts";
import type { StreamState } from "../../store/stream-state.ts";
import type { MemberAnswer } from "../../take/voters.ts";
import { admitStandalone } from "./admit-standalone.ts";
import type { FollowJob } from "./job.ts";

type Cluster = Omit<RunningCluster, "database">;

/** A slower bucket does not delay the first file. That file has a doubt until the bucket was read. In ms. */
const FIRST_BUCKET_MS = 4_000;
/** The pause between two attempts to settle a doubt doubles within these limits, in ms. */
const RETRY_MS = { min: 2_000, max: 60_000 };
/** The pause if every store was read, and only an operator can settle the doubt. In ms. */
const LASTING_MS = 600_000;

export class ClusterGuard {
  readonly #job: FollowJob;
  #lastQuestion: string | undefined;
  #retryMs: number = RETRY_MS.min;
  #retryAtMs: number = 0;

  constructor(job: FollowJob) {
    this.#job = job;
  }

  /** Returns the label for a new file. @throws BackupError `REFUSED` if the cluster is not the site's */
  async admit(served: Subject, answers: readonly MemberAnswer[]): Promise<IdentityLabel> {
    const { database, emit } = this.#job;
    const { clusterId } = served;
    if (clusterId === undefined) return await admitStandalone(served, this.#job);
    const identity = await this.#identify({ ...served, clusterId }, FIRST_BUCKET_MS);
    if (identity.answer === "no") throw refusal(clusterId, describeDoubt(identity));
    if (identity.evidence === "first" || identity.evidence === "unread") await this.#requireNoRival(clusterId, answers);
    if (identity.answer === "unknown") {
      const message = `cluster ${clusterId} ${describeDoubt(identity)}. Until it is confirmed, its backup does not count as good, and nothing is deleted`;
      emit({ type: "warning", database, message });
    }
    return labelFor(clusterId, identity);
  }

  /** Identifies the cluster of the current file again if it has a doubt, or if a keeper's note contradicts its label. */
  async review(state: StreamState): Promise<Identity | undefined> {
    const { clusterId } = state;
    if (clusterId === undefined) return undefined;
    const noted = await readNote(this.#job.backups, clusterId);
    const question = `${clusterId} ${noted}`;
    const isDue = question !== this.#lastQuestion || performance.now() >= this.#retryAtMs;
    if (!isDue || (state.doubt === undefined && noted !== false)) return undefined;
    this.#lastQuestion = question;
    const identity = await this.#identify({ ...state, clusterId }, undefined);
    this.#retryAtMs =
      performance.now() + (identity.unread === undefined && identity.answer === "unknown" ? LASTING_MS : this.#retryMs);
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS.max);
    return this.#job.signal.aborted ? undefined : identity;
  }

  #identify(cluster: Cluster, bucketMs: number | undefined): Promise<Identity> {
    const { database, backups, openBucket, signal } = this.#job;
    const { site, members } = this.#job.source();
    const isSiteCluster: ClusterCheck = async (_database, clusterId) =>
      clusterId === members.cid || this.#job.isSiteCluster?.(database, clusterId);
    return identifyCluster(
      { ...cluster, database },
      { site, directories: [backups], openBucket, isSiteCluster, isUrgent: true, bucketMs, signal },
    );
  }

  /** Without any evidence for a cluster, it is followed only if nothing points to another one. */
  async #requireNoRival(clusterId: string, answers: readonly MemberAnswer[]): Promise<void> {
    const { database, backups, directory, source } = this.#job;
    const otherId = [source().members.cid, ...answers.map(({ row }) => row?.cid)].find((id) => id && id !== clusterId);
    if (otherId !== undefined) throw refusal(clusterId, `shows no sign of having been rebuilt from cluster ${otherId}`);
    // A file whose state cannot be read still shows that another cluster was backed up here.
    const names = (await readdir(directory)).filter((name) => name.startsWith(`${database}-`) && isBackupName(name));
    if (names.length > 0 && !(await listStreams(backups)).some((entry) => entry.clusterId === clusterId))
      throw refusal(clusterId, `does not continue the data in ${directory}`);
  }
}

/** Returns the error for a cluster that is not followed. `doubt` is the rest of a sentence about it. */
export function refusal(clusterId: string, doubt: string): BackupError {
  return new BackupError(
    "REFUSED",
    `refusing to back up cluster ${clusterId}, because it may be a newly bootstrapped empty cluster (it ${doubt})`,
    {
      remedy:
        "run `ovnha doctor`. If you created this cluster on purpose, accept it as that command suggests, or add its ID to expected.clusterIds in the site file",
    },
  );
}
