/** The copy of one continuous file in a bucket, as its uploader knows it. */
import type { ListedStream } from "../../catalogue/entry.ts";
import { BackupError } from "../../error.ts";
import { readText } from "./stored-backups.ts";
import { readSmallFile } from "../../store/edge/read-small.ts";
import { siteName } from "../../store/names.ts";
import type { StreamState } from "../../store/stream-state.ts";
import type { Bucket } from "../bucket.ts";
import { type Chain, chainOf, mergeOffset, withoutSegments } from "../chain.ts";
import { newSegment, SEGMENT_BYTES_MAX, type Segment, streamSiteKey } from "../layout.ts";
import { damagedFile, hasIntactRecords } from "./pieces.ts";
import { putSegment, readSegmentState } from "./segment-file.ts";
import type { StoredStream } from "./stored-streams.ts";

/** How often an idle file's state is uploaded. Its copy can therefore end this far in the past without lacking any change. */
const IDLE_STATE_MS = 60_000;

export class StreamCopy {
  readonly name: string;
  /** Set while new bytes are being uploaded, so that they are not sent twice. */
  isGrowing: boolean = false;
  readonly #bucket: Bucket;
  readonly #signal: AbortSignal | undefined;
  #segments: readonly Segment[] = [];
  #chain: Chain = chainOf([]);
  /** The state in the segment with this key, or undefined if that is damaged. */
  #known: { readonly key: string; readonly state: StreamState | undefined } | undefined;
  #needsSiteCopy: boolean = true;
  /** The local copy of the site file, as it was last read. */
  #siteText: string | undefined;
  #mayMerge: boolean = true;

  constructor(bucket: Bucket, name: string, signal: AbortSignal | undefined) {
    this.name = name;
    this.#bucket = bucket;
    this.#signal = signal;
  }

  get chain(): Chain {
    return this.#chain;
  }

  get segments(): readonly Segment[] {
    return this.#segments;
  }

  /**
   * Takes over what a listing shows. `earlier` has the segments that were known when it started. Those that were stored since
   * then are kept, because the listing may have missed them.
   */
  reset(stored: StoredStream | undefined, earlier: readonly Segment[]): void {
    const added = withoutSegments(this.#segments, earlier);
    this.#setSegments([...withoutSegments(stored?.segments ?? [], added), ...added]);
    this.#needsSiteCopy = stored?.hasSiteCopy !== true;
  }

  /** Returns how many of a local file's bytes cannot be restored from the bucket yet. */
  missingBytes({ state }: ListedStream): number {
    return Math.max(0, state.syncedBytes - (this.#chain.reached?.toBytes ?? 0));
  }

  /**
   * Returns whether a segment is due. When writes pause, an empty segment follows the last data at once, so that a reader notices
   * if that data is lost. `isFinal` says that the state may not change again.
   */
  isBehind({ state }: ListedStream, isFinal: boolean): boolean {
    const { reached, endBytes } = this.#chain;
    if (state.syncedBytes < endBytes) return false;
    if (reached === undefined || reached.fromBytes < state.syncedBytes) return true;
    const { index, currentMs } = reached.position;
    const stored = this.#known?.state ?? state;
    const isUrgent = isFinal || stored.electionTimerMs !== state.electionTimerMs;
    return state.index > index || state.currentMs - currentMs >= (isUrgent ? 1 : IDLE_STATE_MS);
  }

  /** Uploads the next segment, which may fill a hole. */
  async extend({ path, state }: ListedStream): Promise<void> {
    const { endBytes, holeEndBytes = state.syncedBytes } = this.#chain;
    const toBytes = Math.min(state.syncedBytes, holeEndBytes, endBytes + SEGMENT_BYTES_MAX);
    this.isGrowing = true;
    try {
      await this.#put(path, endBytes, toBytes, toBytes === state.syncedBytes ? state : undefined);
    } finally {
      this.isGrowing = false;
    }
  }

  /** Stores the last segments as one, if that is due. The bytes come from the local file, which saves a request for each part. */
  async merge({ path, state }: ListedStream): Promise<void> {
    const fromBytes = mergeOffset(this.#chain);
    const last = this.#known?.state ?? state;
    if (!this.#mayMerge || fromBytes === undefined || last.syncedBytes !== this.#chain.endBytes) return;
    // Damage on the local disk must not replace intact segments.
    this.#mayMerge = await hasIntactRecords(path, fromBytes, last.syncedBytes);
    if (!this.#mayMerge) throw damagedFile(path, "a record has changed since it was written");
    await this.#put(path, fromBytes, last.syncedBytes, last);
  }

  /** Uploads the copy of the site file if the bucket lacks it. That of the current file also changes with the members. */
  async addSiteCopy({ path }: ListedStream, isCurrent: boolean): Promise<void> {
    if (!(this.#needsSiteCopy || isCurrent) || this.#chain.reached === undefined) return;
    const text = await readSmallFile(siteName(path)).catch(() => undefined);
    if (text !== undefined && !(await this.#hasSiteCopy(text))) await this.#putSiteCopy(text);
    this.#siteText = text;
    this.#needsSiteCopy = false;
  }

  /** Returns whether the bucket has this text. After a restart it reads the object, because a locked one cannot be overwritten. */
  async #hasSiteCopy(text: string): Promise<boolean> {
    if (this.#needsSiteCopy) return false;
    this.#siteText ??= await readText(this.#bucket, streamSiteKey(this.name), this.#signal).catch(() => undefined);
    return text === this.#siteText;
  }

  async #putSiteCopy(text: string): Promise<void> {
    try {
      await this.#bucket.put(streamSiteKey(this.name), () => [Buffer.from(text)], this.#signal);
    } catch (error) {
      // A refused overwrite is reported only once. The next file gets the new text.
      if (error instanceof BackupError && error.code === "REFUSED") this.#siteText = text;
      throw error;
    }
  }

  /** Returns the state of the intact part. It asks the bucket only if this uploader has not stored that state. */
  async storedState(): Promise<StreamState | undefined> {
    const { reached } = this.#chain;
    if (reached === undefined) return undefined;
    if (this.#known?.key !== reached.key)
      this.#known = { key: reached.key, state: (await readSegmentState(this.#bucket, reached, this.#signal)).state };
    return this.#known.state;
  }

  /** Returns the keys of the superseded segments, and forgets them. If their deletion fails, the next listing has them again. */
  takeSuperseded(): string[] {
    const { superseded } = this.#chain;
    if (superseded.length > 0) this.#setSegments(withoutSegments(this.#segments, superseded));
    return superseded.map(({ key }) => key);
  }

  /** Returns all keys, from the end of the file to its start, so that an interrupted deletion leaves no hole. */
  keys(): string[] {
    return [
      streamSiteKey(this.name),
      ...this.#segments
        .map(({ key }) => key)
        .sort()
        .reverse(),
    ];
  }

  async #put(path: string, fromBytes: number, toBytes: number, state: StreamState | undefined): Promise<void> {
    const segment = newSegment(this.name, fromBytes, toBytes, state);
    await putSegment(this.#bucket, segment, { path, state }, this.#signal);
    this.#setSegments([...withoutSegments(this.#segments, [segment]), segment]);
    if (this.#chain.reached === segment) this.#known = { key: segment.key, state };
  }

  #setSegments(segments: readonly Segment[]): void {
    this.#segments = segments;
    this.#chain = chainOf(segments);
  }
}
