/** Runs the continuous backup of one database: it syncs the current file, and decides when to start the next. */
import { mkdir } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { BackupError } from "../../error.ts";
import { ioError } from "../../store/edge/io-error.ts";
import { syncFolder } from "../../store/edge/publish.ts";
import type { Candidate } from "../../take/choose-member.ts";
import type { NewFileReason } from "../events.ts";
import type { MemberReport } from "../progress.ts";
import { reserveBytes } from "../retention.ts";
import { noSourceError, openSource, snapshotCandidates } from "./choose-source.ts";
import type { FollowJob } from "./job.ts";
import { MemberWatch } from "./member-watch.ts";
import { freeBytesIn, lowSpaceError, rotateStreams } from "./space.ts";
import { startFile } from "./start-file.ts";
import { Stream } from "./stream.ts";
import type { StreamFile } from "./stream-file.ts";
import { listStreams } from "./streams.ts";

const STEP_MS = 100;
const SYNC_MS = 500;
const OVERLAP_STEPS_MAX = 20;
const REPEAT_PROBLEM_MS = 60_000;
/** A snapshot is expensive for the server, so the pause after a failed one doubles up to the maximum. */
const SNAPSHOT_PAUSE = { minMs: 500, maxMs: 60_000 };

export class Follower {
  readonly #job: FollowJob;
  readonly #watch: MemberWatch;
  #stream: Stream | undefined;
  /** The snapshot that is being read. The current file keeps growing meanwhile. */
  #starting: Promise<void> | undefined;
  #retry: { readonly clusterId: string | undefined; readonly failures: number; readonly atMs: number } | undefined;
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
    const { reports, hasAskedAll } = this.#watch;
    const stream = this.#stream;
    if (!this.#hasSpace || stream?.file.hasFailed) stream?.disconnect();
    else stream?.step(reports, Date.now());

    const reason = this.#reasonForNewFile();
    if (reason === undefined || this.#starting !== undefined || !hasAskedAll || !this.#hasSpace) return;
    const candidates = snapshotCandidates(reports);
    const retry = this.#retry?.clusterId === candidates[0]?.row.cid ? this.#retry : undefined;
    const failures = retry?.failures ?? 0;
    // A snapshot keeps its server busy, so the member that feeds the current file comes last.
    const isInUse = ({ member }: Candidate): boolean => member.remote === stream?.remote;
    const candidate = candidates.sort((a, b) => Number(isInUse(a)) - Number(isInUse(b)))[failures % candidates.length];
    if (candidate === undefined) throw noSourceError(reports);
    if (retry === undefined || performance.now() >= retry.atMs)
      this.#starting = this.#tryNewFile(candidate, reports, reason, failures);
  }

  #reasonForNewFile(): NewFileReason | undefined {
    const stream = this.#stream;
    if (stream === undefined) return "start";
    if (stream.file.hasFailed) return "file-failed";
    if (stream.isInterrupted(Date.now())) return "cannot-resume";
    const { syncedBytes, snapshotBytes } = stream.file.state;
    return syncedBytes - snapshotBytes > Math.max(snapshotBytes, this.#job.logBytesMin) ? "log-size" : undefined;
  }

  async #tryNewFile(
    candidate: Candidate,
    reports: readonly MemberReport[],
    reason: NewFileReason,
    earlierFailures: number,
  ): Promise<void> {
    let failures = 0;
    try {
      await this.#newFile(candidate, reports, reason);
    } catch (error) {
      failures = earlierFailures + 1;
      this.#report(error);
    }
    const pauseMs = Math.min(SNAPSHOT_PAUSE.maxMs, SNAPSHOT_PAUSE.minMs * 2 ** failures);
    this.#retry = { clusterId: candidate.row.cid, failures, atMs: performance.now() + pauseMs };
    this.#starting = undefined;
  }

  async #newFile(candidate: Candidate, reports: readonly MemberReport[], reason: NewFileReason): Promise<void> {
    const { database, backups, emit } = this.#job;
    await createStreamDirectory(this.#job);
    await this.#rotate();
    const old = this.#stream;
    const stored = (await listStreams(backups)).find(({ state }) => state.database === database)?.state;
    const previous = old?.file.state ?? stored;
    const source = await openSource(this.#job, candidate, reports, previous);
    // After a rollover the two files overlap, so there is no gap between them.
    const endMs = reason === "log-size" ? undefined : previous?.currentMs;
    const file = await startFile(this.#job, source, endMs);
    this.#stream = new Stream(this.#job, file, source.feed);
    this.#reportedMs.clear();
    const { path, state } = file;
    emit({
      type: "file",
      database,
      path,
      clusterId: state.clusterId,
      reason: changeBetween(old?.file, file) ?? reason,
    });
    for (const gap of state.gaps) emit({ type: "gap", database, ...gap });
    if (old !== undefined && reason === "log-size") await this.#awaitOverlap(old, state.startMs);
    await this.#finish(old);
    await this.#rotate();
  }

  /** Keeps the old file going until it is known to reach the start of the new one. */
  async #awaitOverlap(old: Stream, startMs: number): Promise<void> {
    for (let step = 0; step < OVERLAP_STEPS_MAX && old.file.state.currentMs < startMs; step++) {
      await delay(STEP_MS);
      old.step(this.#watch.reports, Date.now());
    }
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

function changeBetween(old: StreamFile | undefined, file: StreamFile): NewFileReason | undefined {
  if (old === undefined) return undefined;
  if (old.state.clusterId !== file.state.clusterId) return "new-cluster";
  return old.schemaText === file.schemaText ? undefined : "schema";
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
      throw ioError(cause, backups, "mount its disk, or create it");
  }
}
