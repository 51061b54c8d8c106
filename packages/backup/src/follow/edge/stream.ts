/** Keeps one file of a continuous backup connected to the best member of its cluster. */
import { ZERO_UUID } from "@ovnha/ovsdb/core";
import { type Checkpoint, checkpointOf, isLeader, type MemberReport, resumeCandidates } from "../progress.ts";
import { Feed } from "./feed.ts";
import type { FollowJob } from "./job.ts";
import type { StreamFile } from "./stream-file.ts";

/** How long the file may stay behind another member before that member is tried. */
const BEHIND_MS = 200;
/** How long it may stay behind before only a new snapshot helps. */
const STALLED_MS = 5_000;
/** The pause between two attempts on one member. */
const RETRY_MS = 1_000;
/** How long an attempt may delay a new snapshot. */
const ATTEMPT_MS = 2_000;
/** A change can arrive on the old connection while the request is under way. The request is then repeated. */
const REQUESTS_MAX = 10;

type Attempt = { readonly feed: Feed; readonly startMs: number; isPending: boolean };

export class Stream {
  readonly file: StreamFile;
  readonly #job: FollowJob;
  #feed: Feed;
  /** The feed on which a question for the log index is pending. */
  #asked: Feed | undefined;
  /** The oldest checkpoint that the file has not reached. */
  #checkpoint: Checkpoint | undefined;
  /** The latest attempt to resume on each member. */
  readonly #attempts: Map<string, Attempt> = new Map();

  constructor(job: FollowJob, file: StreamFile, feed: Feed) {
    this.#job = job;
    this.file = file;
    this.#feed = feed;
  }

  /** The member that is sending the changes. */
  get remote(): string {
    return this.#feed.session.remote;
  }

  /** Whether changes have stopped arriving, and no member has been able to resume. */
  isInterrupted(nowMs: number): boolean {
    const isResuming = [...this.#attempts.values()].some(
      ({ isPending, startMs }) => isPending && nowMs - startMs < ATTEMPT_MS,
    );
    const isBehind = this.#behindMs(nowMs) > STALLED_MS;
    return isBehind || (this.#feed.isClosed && !isResuming);
  }

  /** Compares the file with the members' reports, and starts to resume elsewhere if that is needed. It never waits. */
  step(reports: readonly MemberReport[], nowMs: number): void {
    const { clusterId, index } = this.file.state;
    this.#askForIndex();
    this.#passCheckpoint(nowMs);
    this.#checkpoint ??= checkpointOf(reports, clusterId, nowMs);
    this.#passCheckpoint(nowMs);

    const isBehind = this.#behindMs(nowMs) > BEHIND_MS;
    const followsLeader = reports.some((report) => report.remote === this.remote && isLeader(report));
    const isBetter = (report: MemberReport): boolean => {
      if (this.#feed.isClosed) return true;
      if (isBehind) return (report.row?.index ?? 0) > index;
      return isLeader(report) && !followsLeader;
    };
    const next = resumeCandidates(reports, clusterId, index).find(
      (report) => isBetter(report) && this.#mayTry(report.remote, nowMs),
    );
    if (next !== undefined && this.file.transaction !== ZERO_UUID) void this.#resume(next.remote, nowMs);
  }

  /** Stops appending. A later `step` resumes. */
  disconnect(): void {
    this.#feed.close();
    for (const { feed } of this.#attempts.values()) feed.close();
  }

  #behindMs(nowMs: number): number {
    return nowMs - (this.#checkpoint?.seenMs ?? nowMs);
  }

  #mayTry(remote: string, nowMs: number): boolean {
    if (remote === this.remote && !this.#feed.isClosed) return false;
    const last = this.#attempts.get(remote);
    return last === undefined || (!last.isPending && Math.abs(nowMs - last.startMs) >= RETRY_MS);
  }

  #passCheckpoint(nowMs: number): void {
    const checkpoint = this.#checkpoint;
    // Without a monitor, the index proves nothing: the cluster may have gone back to an earlier state.
    if (checkpoint === undefined || this.#feed.isClosed || checkpoint.index > this.file.state.index) return;
    this.#checkpoint = undefined;
    const gap = checkpoint.currentMs === undefined ? undefined : this.file.reachTime(checkpoint.currentMs, nowMs);
    if (gap !== undefined) this.#job.emit({ type: "gap", database: this.#job.database, ...gap });
  }

  /** Elections and merged updates advance the log without one notification for each entry. */
  #askForIndex(): void {
    const feed = this.#feed;
    if (feed.isClosed || feed === this.#asked || this.#checkpoint === undefined) return;
    this.#asked = feed;
    void feed
      .readIndex(this.file.state.clusterId)
      .then((index) => this.file.reachIndex(index))
      .catch(() => feed.close())
      .finally(() => {
        if (this.#asked === feed) this.#asked = undefined;
      });
  }

  /** Moves to another member if that one knows the file's last transaction. Until then, the old connection stays in use. */
  async #resume(remote: string, startMs: number): Promise<void> {
    const { file } = this;
    const { database, members, signal, emit } = this.#job;
    const feed = new Feed(remote, database, { ...members.way, signal });
    const attempt = { feed, startMs, isPending: true };
    this.#attempts.set(remote, attempt);
    try {
      await feed.open(file.state.clusterId);
      for (let request = 0; request < REQUESTS_MAX && feed.schemaText === file.schemaText; request++) {
        const since = file.transaction;
        feed.onMonitorReply = ({ isFound, tables, transaction }) => {
          if (!isFound || file.transaction !== since) return;
          file.append(tables, transaction);
          feed.onChange = (changes, id) => file.append(changes, id);
          this.#feed.close();
          this.#feed = feed;
          this.#checkpoint = undefined;
          emit({ type: "resumed", database, path: file.path, remote });
        };
        await feed.monitor(since);
        if (feed === this.#feed) return file.reachIndex(await feed.readIndex(file.state.clusterId));
        if (file.transaction === since) break;
        await feed.cancelMonitor();
      }
      feed.close();
    } catch {
      // Another member or a new snapshot follows. If those fail too, their error is reported.
      feed.close();
    } finally {
      attempt.isPending = false;
    }
  }
}
