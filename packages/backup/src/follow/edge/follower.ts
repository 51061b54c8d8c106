/** Runs the continuous backup of one database: it syncs the current file, and decides when to start the next. */
import { mkdir } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { BackupError } from "../../error.ts";
import { ioError } from "../../store/edge/io-error.ts";
import { syncFolder } from "../../store/edge/publish.ts";
import type { Candidate } from "../../take/choose-member.ts";
import type { NewFileReason } from "../events.ts";
import type { MemberReport } from "../progress.ts";
import { reserveBytes } from "../../catalogue/retention.ts";
import { nextAttemptMs, repeatedAttempt, type SnapshotAttempt } from "../snapshot-pace.ts";
import type { StreamGap } from "../../store/stream-state.ts";
import { chooseCandidate, noSourceError, openSource, snapshotCandidates } from "./choose-source.ts";
import type { FollowJob } from "./job.ts";
import { MemberWatch } from "./member-watch.ts";
import { freeBytesIn, lowSpaceError, rotateStreams } from "./space.ts";
import { startFile } from "./start-file.ts";
import { Stream } from "./stream.ts";
import type { StreamFile } from "./stream-file.ts";
import { listStreams } from "../../catalogue/edge/streams.ts";

const STEP_MS = 100;
const SYNC_MS = 500;
const REPEAT_PROBLEM_MS = 60_000;
/** A file counts as up to date within this lag. A larger one without a quorum is reported, also if the feed is still open. */
const LAG_MS = { current: 1_000, reported: 5_000 };
/** How long the old file keeps growing while the new one catches up. */
const OVERLAP_MS = 60_000;

export class Follower {
  readonly #job: FollowJob;
  readonly #watch: MemberWatch;
  #stream: Stream | undefined;
  /** The snapshot that is being read. The current file keeps growing meanwhile. */
  #starting: Promise<void> | undefined;
  /** The previous file, while it overlaps the current one. */
  #retiring: Stream | undefined;
  #lastAttempt: SnapshotAttempt | undefined;
  #hasSpace: boolean = true;
  /** When each kind of problem was last reported. */
  readonly #reportedMs: Map<string, number> = new Map();

  constructor(job: FollowJob) {
    this.#job = job;
    this.#watch = new MemberWatch(job.members, job.database);
  }

  /** Runs until the job's signal is aborted, and then syncs what has arrived. */
  async run(): Promise<void> {
    await Promise.all([
      this.#watch.run(this.#job.signal),
      this.#every(STEP_MS, () => this.#step()),
      this.#every(SYNC_MS, () => this.#sync(this.#stream?.file)),
      this.#every(SYNC_MS, () => this.#sync(this.#retiring?.file)),
      this.#every(SYNC_MS, () => this.#checkSpace()),
    ]);
    await this.#starting;
    await this.#finish(this.#stream);
  }

  async #every(periodMs: number, work: () => void | Promise<void>): Promise<void> {
    const { signal } = this.#job;
    while (!signal.aborted) {
      const startMs = performance.now();
      try {
        await work();
      } catch (error) {
        this.#report(error);
      }
      await delay(Math.max(1, startMs + periodMs - performance.now()), undefined, { signal }).catch(() => undefined);
    }
  }

  #step(): void {
    const { database, emit } = this.#job;
    const { reports, hasAskedAll } = this.#watch;
    this.#stepStream(this.#retiring, reports);
    const gap = this.#stepStream(this.#stream, reports);
    if (gap !== undefined && this.#retiring === undefined) emit({ type: "gap", database, ...gap });
    if (this.#starting !== undefined || !hasAskedAll || !this.#hasSpace) return;

    const candidates = snapshotCandidates(reports);
    if (candidates.length === 0 && lagMsOf(this.#stream) > LAG_MS.reported) throw noSourceError(reports);
    const reason = this.#reasonForNewFile(candidates);
    if (reason === undefined) return;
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
    if (candidates.every(({ row }) => row.cid !== clusterId)) return "new-cluster";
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
      this.#report(error);
    }
    const endMs = performance.now();
    const repeats = last === undefined ? 0 : last.repeats + 1;
    this.#lastAttempt = { clusterId: candidate.row.cid, reason, endMs, tookMs: endMs - startMs, failures, repeats };
    this.#starting = undefined;
  }

  async #newFile(candidate: Candidate, reason: NewFileReason, failures: number): Promise<void> {
    const { database, backups, emit } = this.#job;
    await createStreamDirectory(this.#job);
    await this.#rotate();
    const old = this.#stream;
    const previous =
      old?.file.state ?? (await listStreams(backups)).find(({ state }) => state.database === database)?.state;
    const overlaps = reason === "log-size" && old?.isInterrupted === false;
    const source = await openSource(this.#job, {
      candidate,
      answers: () => this.#watch.reports,
      previous,
      failures,
      overlaps,
    });
    const file = await startFile(this.#job, source, { previous, overlaps });
    this.#stream = new Stream(this.#job, file, source.feed);
    this.#reportedMs.clear();
    const { clusterId, gaps } = file.state;
    const hasNewSchema = reason === "cannot-resume" && old?.file.schemaText !== file.schemaText;
    emit({ type: "file", database, path: file.path, clusterId, reason: hasNewSchema ? "schema" : reason });
    for (const gap of gaps) emit({ type: "gap", database, ...gap });
    if (overlaps) await this.#overlap(old, this.#stream);
    await this.#finish(old);
    await this.#rotate();
  }

  /** Keeps the old file going until the new one is up to date. The snapshot has delayed the member that feeds the new one. */
  async #overlap(old: Stream, next: Stream): Promise<void> {
    const endMs = performance.now() + OVERLAP_MS;
    const hasCaughtUp = (): boolean => {
      const { startMs, currentMs, gaps } = next.file.state;
      const isCovered = old.file.state.currentMs >= (gaps.at(-1)?.toMs ?? startMs);
      return isCovered && currentMs > startMs && lagMsOf(next) < LAG_MS.current;
    };
    this.#retiring = old;
    while (!hasCaughtUp() && !old.isInterrupted && !this.#job.signal.aborted && performance.now() < endMs)
      await delay(STEP_MS);
    this.#retiring = undefined;
  }

  async #finish(stream: Stream | undefined): Promise<void> {
    stream?.disconnect();
    using file = stream?.file;
    await this.#sync(file);
  }

  async #sync(file: StreamFile | undefined): Promise<void> {
    if (file === undefined) return;
    const state = await file.sync().catch((error: unknown) => {
      throw ioError(error, file.path);
    });
    if (state === undefined || file !== this.#stream?.file) return;
    const { database, index, currentMs } = state;
    this.#job.emit({ type: "synced", database, path: file.path, index, currentMs });
  }

  async #checkSpace(): Promise<void> {
    const { backups } = this.#job;
    const freeBytes = await freeBytesIn(backups);
    this.#hasSpace = freeBytes >= reserveBytes(this.#stream?.file.state.snapshotBytes ?? 0);
    if (this.#hasSpace) return;
    await this.#rotate();
    throw lowSpaceError(backups, freeBytes);
  }

  async #rotate(): Promise<void> {
    const { backups, database, keepBytes, emit } = this.#job;
    for (const path of await rotateStreams(backups, database, keepBytes, this.#stream?.file.path))
      emit({ type: "removed", database, path });
  }

  #report(cause: unknown): void {
    const { database, directory, signal, emit } = this.#job;
    const known = ioError(cause, directory);
    const error =
      known instanceof BackupError ? known : new BackupError("NO_SOURCE", (cause as Error).message, { cause });
    const lastMs = this.#reportedMs.get(error.code) ?? Number.NEGATIVE_INFINITY;
    if (signal.aborted || performance.now() - lastMs < REPEAT_PROBLEM_MS) return;
    this.#reportedMs.set(error.code, performance.now());
    emit({ type: "problem", database, error });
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
    await syncFolder(backups);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "EEXIST")
      throw ioError(cause, backups, "mount the backup disk, or create the directory");
  }
}
