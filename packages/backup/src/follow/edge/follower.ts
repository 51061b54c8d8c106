/** Runs the continuous backup of one database: it syncs the current file, and decides when to start the next. */
import { mkdir } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { sameSchema } from "@ovnha/client/internal";
import { uncoveredPeriods } from "../../catalogue/coverage.ts";
import { NO_CLUSTER } from "../../catalogue/evidence.ts";
import { describeDoubt, labelFor } from "../../catalogue/identity.ts";
import { ioError } from "../../store/edge/io-error.ts";
import { syncDirectory } from "@ovnha/client/util/edge/files";
import { storeText } from "../../store/edge/publish.ts";
import { readSmallFile } from "../../store/edge/read-small.ts";
import { siteName } from "../../store/names.ts";
import type { Candidate } from "../../take/choose-member.ts";
import type { NewFileReason } from "../events.ts";
import { type MemberReport, serves } from "../progress.ts";
import { nextAttemptMs, repeatedAttempt, type SnapshotAttempt } from "../snapshot-pace.ts";
import type { StreamGap } from "../../store/stream-state.ts";
import { chooseCandidate, noSourceError, openSource, snapshotCandidates, stalledError } from "./choose-source.ts";
import { ClusterGuard, refusal } from "./cluster-guard.ts";
import type { History } from "./history.ts";
import type { FollowJob } from "./job.ts";
import { MemberWatch } from "./member-watch.ts";
import { Problems } from "./problems.ts";
import { findRollbackSince } from "./rollback.ts";
import { freeBytesIn, LowSpaceError, reserveBytes } from "./space.ts";
import { startFile } from "./start-file.ts";
import { Stream } from "./stream.ts";
import { ElectionTimerLookup } from "../../take/edge/election-timer.ts";
import type { StreamFile } from "./stream-file.ts";
import type { Upload } from "./upload.ts";

const STEP_MS = 100;
const SYNC_MS = 500;
const SITE_COPY_MS = 2_000;
const REVIEW_MS = 2_000;
const PRUNE_MS = 10 * 60_000;
/** Coverage that has not advanced for this long is reported, whatever the cause. */
const STALLED_MS = 10_000;
/** A file counts as up to date within this lag. A larger one without a quorum is reported, also if the feed is still open. */
const LAG_MS = { current: 1_000, reported: 5_000 };
/** How long the old file keeps growing while the new one catches up. */
const OVERLAP_MS = 60_000;

export class Follower {
  readonly #job: FollowJob;
  readonly #watch: MemberWatch;
  readonly #timer: ElectionTimerLookup;
  readonly #guard: ClusterGuard;
  readonly #history: History;
  readonly #upload: Upload;
  readonly #problems: Problems;
  readonly #stalls: Problems;
  #stream: Stream | undefined;
  /** The snapshot that is being read. The current file keeps growing meanwhile. */
  #starting: Promise<void> | undefined;
  /** The previous file, while it overlaps the current one. */
  #retiring: Stream | undefined;
  #lastAttempt: SnapshotAttempt | undefined;
  #hasSpace: boolean = true;
  /** The free space that the last snapshot would have needed, as long as a new file is wanted. */
  #neededBytes: number = 0;
  /** No file starts meanwhile, because it would not yet be known as the current one. */
  #isDeleting: boolean = false;
  #prunedMs: number = performance.now();
  /** The end of the coverage, and when it got there by the monotonic clock. */
  #progress: { readonly currentMs: number; readonly seenMs: number } | undefined;

  constructor(job: FollowJob, history: History, upload: Upload) {
    this.#job = job;
    this.#history = history;
    this.#upload = upload;
    this.#watch = new MemberWatch(() => job.source().members, job.database);
    this.#timer = new ElectionTimerLookup({ ...job, site: () => job.source().site });
    this.#guard = new ClusterGuard(job);
    this.#problems = new Problems(job);
    this.#stalls = new Problems(job);
  }

  /** Whether an attempt to start a new file is under way. */
  get isStarting(): boolean {
    return this.#starting !== undefined;
  }

  /** Runs until the job's signal is aborted, and then syncs what has arrived. */
  async run(): Promise<void> {
    await Promise.all([
      this.#watch.run(this.#job.signal),
      this.#problems.every(STEP_MS, () => this.#step()),
      this.#problems.every(SYNC_MS, () => this.#sync(this.#stream?.file)),
      this.#problems.every(SYNC_MS, () => this.#sync(this.#retiring?.file)),
      this.#problems.every(SYNC_MS, () => this.#checkSpace()),
      this.#problems.every(SITE_COPY_MS, () => this.#updateSiteCopy()),
      this.#problems.every(REVIEW_MS, () => this.#reviewIdentity()),
      this.#stalls.every(SYNC_MS, () => this.#checkProgress()),
    ]);
    await this.#starting;
    await this.#finish(this.#stream);
  }

  #step(): void {
    const { database, emit } = this.#job;
    const { reports, hasAskedAll } = this.#watch;
    this.#stepStream(this.#retiring, reports);
    const gap = this.#stepStream(this.#stream, reports);
    if (gap !== undefined && this.#retiring === undefined) emit({ type: "gap", database, ...gap });
    // Without space, the first attempt still identifies the cluster. Only then may history be deleted to make room.
    const isPaused = !this.#hasSpace && this.#history.isIdentified;
    if (this.isStarting || this.#isDeleting || !hasAskedAll || isPaused) return;

    const candidates = snapshotCandidates(reports);
    if (candidates.length === 0 && lagMsOf(this.#stream) > LAG_MS.reported) throw noSourceError(reports);
    const reason = this.#reasonForNewFile(candidates);
    if (reason === undefined) {
      this.#neededBytes = 0;
      return;
    }
    const last = repeatedAttempt(this.#lastAttempt, { clusterId: candidates[0]?.row.cid, reason }, performance.now());
    const candidate = chooseCandidate(candidates, this.#stream?.remote, last?.failures ?? 0);
    if (candidate !== undefined && (last === undefined || performance.now() >= nextAttemptMs(last)))
      this.#starting = this.#tryNewFile(candidate, reason, last);
  }

  #stepStream(stream: Stream | undefined, reports: readonly MemberReport[]): StreamGap | undefined {
    if (this.#hasSpace && stream?.file.hasFailed === false) return stream.step(reports);
    stream?.disconnect();
    return undefined;
  }

  #reasonForNewFile(candidates: readonly Candidate[]): NewFileReason | undefined {
    const stream = this.#stream;
    if (stream === undefined) return "start";
    const { clusterId, syncedBytes, snapshotBytes } = stream.file.state;
    // The feed can still be open, to a survivor that was left out of a rebuild.
    if (candidates.every(({ row }) => !serves(row, clusterId))) return "new-cluster";
    if (stream.file.hasFailed) return "file-failed";
    if (stream.isInterrupted) return "cannot-resume";
    if (lagMsOf(stream) < -LAG_MS.current) return "clock";
    return syncedBytes - snapshotBytes > Math.max(snapshotBytes, this.#job.logBytesMin) ? "log-size" : undefined;
  }

  async #tryNewFile(candidate: Candidate, reason: NewFileReason, last: SnapshotAttempt | undefined): Promise<void> {
    const startMs = performance.now();
    let failures = last?.failures ?? 0;
    try {
      await this.#newFile(candidate, reason, failures);
      failures = 0;
    } catch (error) {
      failures++;
      if (error instanceof LowSpaceError) this.#neededBytes = error.neededBytes;
      this.#problems.report(error);
    }
    const endMs = performance.now();
    const repeats = last === undefined ? 0 : last.repeats + 1;
    this.#lastAttempt = { clusterId: candidate.row.cid, reason, endMs, tookMs: endMs - startMs, failures, repeats };
    this.#starting = undefined;
  }

  async #newFile(candidate: Candidate, reason: NewFileReason, failures: number): Promise<void> {
    const { database, emit } = this.#job;
    await createStreamDirectory(this.#job);
    const old = this.#stream;
    const earlier = await this.#history.entries();
    const previous = old?.file.state ?? earlier[0]?.state;
    const overlaps = reason === "log-size" && old?.isInterrupted === false;
    const source = await openSource(this.#job, {
      candidate,
      answers: () => this.#watch.reports,
      identify: (cluster) => this.#guard.admit(cluster, this.#watch.reports),
      previous,
      failures,
      overlaps,
    });
    await this.#history.identify({ ...source, ...source.label }).catch((error: unknown) => {
      source.feed.close();
      throw error;
    });
    const file = await startFile(this.#job, source, { previous, overlaps });
    this.#stream = new Stream(this.#job, file, source.feed);
    this.#progress ??= { currentMs: file.state.currentMs, seenMs: performance.now() };
    this.#neededBytes = 0;
    this.#problems.clear();
    const { clusterId = NO_CLUSTER, gaps } = file.state;
    const hasNewSchema = reason === "cannot-resume" && !sameSchema(file.schemaText, old?.file.schemaText);
    emit({ type: "file", database, path: file.path, clusterId, reason: hasNewSchema ? "schema" : reason });
    for (const gap of uncoveredPeriods(gaps, earlier)) emit({ type: "gap", database, ...gap });
    if (overlaps) await this.#overlap(old, this.#stream);
    await this.#finish(old);
    if (!overlaps) await this.#recordRollback(file);
    await this.#history.prune(file.path);
  }

  /** The new file follows the cluster in any case. Its record makes `doctor` report the loss, and keeps the previous file. */
  async #recordRollback(file: StreamFile): Promise<void> {
    const [previous] = (await this.#history.entries())
      .filter(({ path, clusterId }) => path !== file.path && clusterId === file.state.clusterId)
      .toSorted((a, b) => b.startMs - a.startMs);
    const loss = previous && (await findRollbackSince(previous, this.#job));
    if (loss === undefined) return;
    const { database, emit } = this.#job;
    file.setLoss(loss);
    await this.#sync(file);
    emit({ type: "warning", database, message: `the cluster ${loss.reason}. Run \`ovnha doctor\`` });
  }

  /** Relabels the current file if new evidence has appeared, and ends it if its cluster is not the site's. */
  async #reviewIdentity(): Promise<void> {
    const stream = this.#stream;
    const identity = stream && (await this.#guard.review(stream.file.state));
    if (stream === undefined || identity === undefined || stream !== this.#stream || this.isStarting) return;
    const { clusterId = NO_CLUSTER } = stream.file.state;
    stream.file.setLabel(labelFor(clusterId, identity));
    if (identity.answer === "no") {
      this.#stream = undefined;
      this.#progress = undefined;
      this.#problems.report(refusal(clusterId, describeDoubt(identity)));
    }
    await this.#history.identify(stream.file.state);
    if (identity.answer === "no") await this.#finish(stream);
  }

  /**
   * Keeps the old file going until the new one is up to date, also in the bucket. The snapshot has delayed the member that feeds
   * the new one, and takes time to upload.
   */
  async #overlap(old: Stream, next: Stream): Promise<void> {
    const endMs = performance.now() + OVERLAP_MS;
    const hasCaughtUp = (): boolean => {
      if (this.#upload.isCatchingUp(next.file.path)) return false;
      const { startMs, currentMs, gaps } = next.file.state;
      const isCovered = old.file.state.currentMs >= (gaps.at(-1)?.toMs ?? startMs);
      return isCovered && currentMs > startMs && lagMsOf(next) < LAG_MS.current;
    };
    this.#retiring = old;
    while (!hasCaughtUp() && !old.isInterrupted && !this.#job.signal.aborted && performance.now() < endMs)
      await delay(STEP_MS);
    // Gaps during the overlap are not reported, because the other file normally covers them.
    for (const { file } of [old, next]) file.takeOpenGap();
    this.#retiring = undefined;
  }

  async #finish(stream: Stream | undefined): Promise<void> {
    stream?.disconnect();
    using file = stream?.file;
    const gap = file?.takeOpenGap();
    if (gap !== undefined) this.#job.emit({ type: "gap", database: this.#job.database, ...gap });
    await this.#sync(file);
  }

  async #sync(file: StreamFile | undefined): Promise<void> {
    if (file === undefined) return;
    const { clusterId } = file.state;
    if (file === this.#stream?.file && clusterId !== undefined) file.setElectionTimer(this.#timer.latest(clusterId));
    const state = await file.sync().catch((error: unknown) => {
      throw ioError(error, file.path);
    });
    if (state === undefined || file !== this.#stream?.file) return;
    const { database, index, currentMs } = state;
    if (currentMs !== this.#progress?.currentMs) {
      this.#progress = { currentMs, seenMs: performance.now() };
      this.#stalls.clear();
    }
    this.#job.emit({ type: "synced", database, path: file.path, index, currentMs });
  }

  /** After a total wipe, only the addresses in this copy show whose backup it is. It changes only while they serve that cluster. */
  async #updateSiteCopy(): Promise<void> {
    const { siteCopy } = this.#job.source();
    const file = this.#stream?.file;
    if (siteCopy === undefined || file === undefined) return;
    if (!this.#watch.reports.some(({ row }) => serves(row, file.state.clusterId))) return;
    const path = siteName(file.path);
    const stored = await readSmallFile(path).catch(() => siteCopy.text);
    if (stored !== siteCopy.text) await storeText(path, siteCopy.text, siteCopy.mode);
  }

  #checkProgress(): void {
    const { reports } = this.#watch;
    const progress = this.#progress;
    if (progress === undefined || performance.now() - progress.seenMs < STALLED_MS) return;
    const isReportedElsewhere = !this.#hasSpace || (!this.isStarting && snapshotCandidates(reports).length === 0);
    if (!isReportedElsewhere) throw stalledError(reports, progress.currentMs);
  }

  async #checkSpace(): Promise<void> {
    const { backups } = this.#job;
    const freeBytes = await freeBytesIn(backups);
    const snapshotBytes = this.#stream?.file.state.snapshotBytes ?? 0;
    this.#hasSpace = freeBytes >= reserveBytes(snapshotBytes);
    const shortage = this.#hasSpace ? undefined : new LowSpaceError(backups, freeBytes, snapshotBytes);
    if (shortage !== undefined) this.#problems.report(shortage);
    if (!this.isStarting)
      await this.#deleteHistory(Math.max(this.#neededBytes, shortage?.neededBytes ?? 0) - freeBytes);
  }

  async #deleteHistory(missingBytes: number): Promise<void> {
    const currentPath = this.#stream?.file.path;
    this.#isDeleting = true;
    try {
      await this.#history.relieveShortage(missingBytes, currentPath);
      // History does not expire during an outage, when it is most likely to be needed.
      const isDue = performance.now() - this.#prunedMs > PRUNE_MS && lagMsOf(this.#stream) < LAG_MS.reported;
      if (!isDue || currentPath === undefined) return;
      this.#prunedMs = performance.now();
      await this.#history.prune(currentPath);
    } finally {
      this.#isDeleting = false;
    }
  }
}

function lagMsOf(stream: Stream | undefined): number {
  return stream === undefined ? Number.POSITIVE_INFINITY : Date.now() - stream.file.state.currentMs;
}

/** Creates the subdirectory, but never the backup directory: if that is missing, its disk may not be mounted. */
export async function createStreamDirectory({
  backups,
  directory,
}: Pick<FollowJob, "backups" | "directory">): Promise<void> {
  try {
    await mkdir(directory, { mode: 0o750 });
    await syncDirectory(backups);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "EEXIST")
      throw ioError(cause, backups, "mount the backup disk, or create the directory");
  }
}
