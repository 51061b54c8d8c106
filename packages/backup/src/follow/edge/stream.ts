/** Keeps one file of a continuous backup connected to the best member of its cluster. */
import { type JsonObject, ZERO_UUID } from "@ovnha/client/core";
import { sameSchema } from "@ovnha/client/internal";
import {
  type Checkpoint,
  checkpointOf,
  isLeader,
  majorityAnsweredMs,
  type MemberReport,
  resumeCandidates,
  serves,
} from "../progress.ts";
import type { StreamGap } from "../../store/stream-state.ts";
import { Feed } from "./feed.ts";
import type { FollowJob } from "./job.ts";
import { GAP_MS, type StreamFile } from "./stream-file.ts";

/** How often the feed is asked for its log index. This also detects a host that has lost power without closing the connection. */
const PROBE_MS = 250;
/** How long the feed may stay silent, or behind another member, before another member is tried. */
const SLOW_MS = 200;
/** How long the file may make no progress while it is behind, before only a new snapshot helps. */
const STALLED_MS = 3_000;
/** The pause between two attempts on one member. */
const RETRY_MS = 1_000;
/** How long the old feed's changes are held back while another member is asked to resume. */
const HOLD_MS = 200;

/** `startMs` and all other durations here use the monotonic clock. */
type Request = { readonly feed: Feed; readonly startMs: number; isPending: boolean };

export class Stream {
  readonly file: StreamFile;
  readonly #job: FollowJob;
  #feed: Feed;
  #probe: Request | undefined;
  /** When the last answered probe was sent, in ms since 1970. The feed has delivered all earlier changes. */
  #probedMs: number = 0;
  /** The latest attempt to resume on each member. */
  readonly #attempts: Map<string, Request> = new Map();
  /** The oldest checkpoint that the file has not reached. */
  #checkpoint: (Checkpoint & { readonly seenMs: number }) | undefined;
  #lastChangeMs: number = performance.now();
  /** When a majority of the cluster last answered, and when its last long silence ended, in ms since 1970. */
  #answeredMs: number = Date.now();
  #silentUntilMs: number = 0;
  /** The changes that are being held back. */
  #held: [tables: JsonObject, transaction: string][] | undefined;

  constructor(job: FollowJob, file: StreamFile, feed: Feed) {
    this.#job = job;
    this.file = file;
    this.#feed = feed;
    feed.onChange = (tables, transaction) => this.#onChange(tables, transaction);
    feed.pace();
  }

  /** The member that is sending the changes. */
  get remote(): string {
    return this.#feed.session.remote;
  }

  /** Whether changes have stopped arriving, and no member has been able to resume. */
  get isInterrupted(): boolean {
    const isResuming = [...this.#attempts.values()].some(
      ({ isPending, startMs }) => isPending && ageOf(startMs) < STALLED_MS,
    );
    const stalledMs = Math.min(ageOf(this.#checkpoint?.seenMs), ageOf(this.#lastChangeMs));
    return !isResuming && (this.#feed.isClosed || stalledMs > STALLED_MS);
  }

  /**
   * Compares the file with the members' reports, and starts to resume elsewhere if that is needed. It never waits. Returns a gap
   * that has just ended.
   */
  step(reports: readonly MemberReport[]): StreamGap | undefined {
    this.#noteSilence(reports);
    this.#sendProbe();
    const gap = this.#passCheckpoint();
    this.#checkpoint ??= { ...checkpointOf(reports, this.file.state.clusterId), seenMs: performance.now() };
    const next = this.#betterMember(reports);
    if (next !== undefined && this.file.transaction !== ZERO_UUID) void this.#resume(next.remote);
    return gap;
  }

  /** Stops appending. A later `step` resumes. */
  disconnect(): void {
    this.#releaseHeld();
    this.#feed.close();
    for (const { feed } of this.#attempts.values()) feed.close();
  }

  /**
   * While the cluster is silent, it can be replaced by a restore and brought back by an undo, which leaves no trace in its log.
   * Only a connection that has stayed open, with no other cluster in sight, rules that out.
   */
  #noteSilence(reports: readonly MemberReport[]): void {
    const { clusterId } = this.file.state;
    if (Date.now() - this.#answeredMs > GAP_MS) this.#silentUntilMs = Date.now();
    this.#answeredMs = majorityAnsweredMs(reports, clusterId) ?? this.#answeredMs;
    if (reports.some((report) => isLeader(report) && !serves(report.row, clusterId)))
      this.file.markAbsentUntil(Date.now());
  }

  #betterMember(reports: readonly MemberReport[]): MemberReport | undefined {
    const { clusterId, index } = this.file.state;
    const probe = this.#probe?.feed === this.#feed && this.#probe.isPending ? this.#probe : undefined;
    const isSilent = Math.min(ageOf(probe?.startMs), ageOf(this.#lastChangeMs)) > SLOW_MS;
    const followsLeader = reports.some((report) => report.remote === this.remote && isLeader(report));
    const isBetter = (report: MemberReport): boolean => {
      if (this.#feed.isClosed) return true;
      if (report.remote === this.remote) return false;
      const isAhead = ageOf(this.#checkpoint?.seenMs) > SLOW_MS && (report.row?.index ?? 0) > index;
      return isAhead || (isLeader(report) && (isSilent || !followsLeader));
    };
    return resumeCandidates(reports, clusterId, index).find((report) => {
      const last = this.#attempts.get(report.remote);
      return isBetter(report) && (last === undefined || (!last.isPending && ageOf(last.startMs) >= RETRY_MS));
    });
  }

  #passCheckpoint(): StreamGap | undefined {
    const checkpoint = this.#checkpoint;
    if (checkpoint === undefined || checkpoint.index > this.file.state.index) return undefined;
    // Without a monitor, the index proves nothing: the cluster may have gone back to an earlier state.
    if (this.#feed.isClosed) return undefined;
    this.#checkpoint = undefined;
    if (checkpoint.currentMs === undefined) return undefined;
    // A standalone server has no log index that could show the feed to be behind.
    const limitMs = this.file.state.clusterId === undefined ? this.#probedMs : Number.POSITIVE_INFINITY;
    return this.file.reachTime(Math.min(checkpoint.currentMs, limitMs), Date.now());
  }

  /** Elections and merged updates advance the log without one notification for each entry, so the index must be asked for. */
  #sendProbe(): void {
    const feed = this.#feed;
    const last = this.#probe;
    if (feed.isClosed || (last?.feed === feed && (last.isPending || ageOf(last.startMs) < PROBE_MS))) return;
    const probe = { feed, startMs: performance.now(), isPending: true };
    const sentMs = Date.now();
    this.#probe = probe;
    feed.readIndex(this.file.state.clusterId).then(
      (index) => {
        probe.isPending = false;
        this.#probedMs = sentMs;
        if (this.#held === undefined) this.file.reachIndex(index);
      },
      () => feed.close(),
    );
  }

  #onChange(tables: JsonObject, transaction: string): void {
    this.#lastChangeMs = performance.now();
    if (this.#held === undefined) this.file.append(tables, transaction);
    else this.#held.push([tables, transaction]);
  }

  #releaseHeld(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    try {
      for (const [tables, transaction] of held) this.file.append(tables, transaction);
    } catch {
      // No later change may follow a missing one. The next sync reports a disk error.
      this.#feed.close();
    }
  }

  /**
   * Moves to another member if that one knows the file's last transaction. Otherwise the old feed stays in use. Its changes are
   * held back during the request, because the reply continues from the transaction that was requested.
   */
  async #resume(remote: string): Promise<void> {
    const { file } = this;
    const { database, source, signal, emit } = this.#job;
    const feed = new Feed(remote, database, { ...source().members.way, signal });
    const attempt = { feed, startMs: performance.now(), isPending: true };
    this.#attempts.set(remote, attempt);
    let timer: NodeJS.Timeout | undefined;
    try {
      await feed.open(file.state.clusterId);
      if (!sameSchema(feed.schemaText, file.schemaText)) return;
      const since = file.transaction;
      this.#held ??= [];
      timer = setTimeout(() => this.#releaseHeld(), HOLD_MS);
      feed.onMonitorReply = ({ isFound, tables, transaction }) => {
        if (!isFound || file.transaction !== since) return;
        file.append(tables, transaction);
        this.#switchTo(feed);
        emit({ type: "resumed", database, path: file.path, remote });
      };
      await feed.monitor(since);
    } catch {
      // Another member or a new snapshot follows. If those fail too, their error is reported.
    } finally {
      clearTimeout(timer);
      this.#releaseHeld();
      if (feed !== this.#feed) feed.close();
      attempt.isPending = false;
    }
  }

  #switchTo(feed: Feed): void {
    this.file.markAbsentUntil(this.#silentUntilMs);
    this.#feed.close();
    this.#feed = feed;
    this.#held = undefined;
    this.#checkpoint = undefined;
    feed.onChange = (tables, transaction) => this.#onChange(tables, transaction);
    feed.pace();
    this.#sendProbe();
  }
}

function ageOf(startMs: number | undefined): number {
  return startMs === undefined ? 0 : performance.now() - startMs;
}
