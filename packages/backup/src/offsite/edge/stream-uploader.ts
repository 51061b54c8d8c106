/**
 * Copies one database's continuous files to a bucket. The work has parts that can run side by side, so that new writes never wait
 * for a large transfer or a slow listing. No part rejects; each returns whether it succeeded.
 */
import { BackupError } from "../../error.ts";
import { ioError } from "../../store/edge/io-error.ts";
import { deleteIfAllowed } from "../bucket.ts";
import { Ledger } from "./ledger.ts";
import { ACTIVE_FILES, type LocalStream, pollLocalStreams } from "./local-streams.ts";
import { isAboutFile } from "./pieces.ts";
import { listStoredStreams } from "./stored-streams.ts";
import { StreamCopy } from "./stream-copy.ts";
import { deleteExpiredStreams, type ExpiryOptions } from "./stream-expiry.ts";

export type StreamUploadOptions = ExpiryOptions & {
  /** The backup directory. */
  readonly backups: string;
  readonly database: string;
  /** A problem that lasts is reported once a minute. */
  readonly onProblem: (error: BackupError) => void;
  /** Called whenever the bucket has caught up with a local file. */
  readonly onUploaded?: ((path: string) => void) | undefined;
  /** Returns the time in ms since 1970. Default: `Date.now`. */
  readonly now?: (() => number) | undefined;
};

type Part = "listing" | "active listing" | "changes" | "maintenance";

/** An active file that lacks more than this is left to `maintain`. A new file must not delay the changes of its predecessor. */
const QUICK_BYTES_MAX = { snapshot: 2 ** 20, changes: 8 * 2 ** 20 };
/** Superseded segments without data are deleted in batches of this size. */
const EMPTY_SEGMENTS_MAX = 16;
/** A new listing finds objects that someone else has deleted, such as a lifecycle rule. */
const LISTING_MS = 3_600_000;
const RETENTION_MS = 60_000;
const REPEAT_PROBLEM_MS = 60_000;

export class StreamUploader {
  readonly #options: StreamUploadOptions;
  readonly #now: () => number;
  readonly #ledger: Ledger;
  readonly #copies: Map<string, StreamCopy> = new Map();
  #locals: readonly LocalStream[] = [];
  /** The names of the files that can be uploaded before the first listing of all files has finished. */
  readonly #knownEarly: Set<string> = new Set();
  #listedMs: number | undefined;
  #retainedMs: number | undefined;
  /** False from a refused deletion until the next listing. */
  #mayDelete: boolean = true;
  /** The current error of each part of the work. */
  readonly #errors: Map<Part, string> = new Map();
  /** When each kind of problem was last reported. */
  readonly #reportedMs: Map<string, number> = new Map();

  constructor(options: StreamUploadOptions) {
    this.#options = options;
    this.#now = options.now ?? Date.now;
    this.#ledger = new Ledger(options.backups, options.bucket.address, options.database);
  }

  /** Lists, uploads and maintains once. */
  async step(): Promise<void> {
    await this.listAllFiles();
    await this.sendChanges();
    await this.maintain();
  }

  /** Lists the database's files if that is due. The backlog and the retention policy wait for this. */
  async listAllFiles(): Promise<boolean> {
    return !this.#isListingDue() || this.#attempt("listing", () => this.#list());
  }

  /** Finds where the upload of each active file has stopped, unless the listing of all files has already shown it. */
  listActiveFiles(): Promise<boolean> {
    const { bucket, signal } = this.#options;
    return this.#attempt("active listing", async () => {
      for (const local of this.#locals.slice(0, ACTIVE_FILES)) {
        if (this.#isKnown(local)) continue;
        const [stored] = await listStoredStreams(bucket, `${local.name}/`, signal);
        this.#copyOf(local.name).reset(stored, []);
        this.#knownEarly.add(local.name);
      }
    });
  }

  /** Uploads what the active files have gained, and writes the status. `isFinal` says that the writer has stopped. */
  async sendChanges(isFinal: boolean = false): Promise<boolean> {
    const { backups, database } = this.#options;
    const startMs = this.#now();
    const hasSucceeded = await this.#attempt("changes", async () => {
      this.#locals = await pollLocalStreams(backups, database, this.#locals);
      if (this.#listedMs === undefined) await this.#findNewFiles();
      for (const local of this.#locals.slice(0, ACTIVE_FILES))
        if (!this.#isFarBehind(local)) await this.#extend(local, isFinal);
    });
    const uploadedMs = hasSucceeded ? await this.#uploadedMs(startMs) : (await this.#ledger.readStatus()).uploadedMs;
    await this.#ledger.writeStatus({ uploadedMs, error: [...this.#errors.values()][0] });
    return hasSucceeded;
  }

  /** Uploads large snapshots and one segment of the backlog, merges segments, and deletes what is no longer needed. */
  async maintain(): Promise<boolean> {
    return this.#attempt("maintenance", async () => {
      const locals = this.#locals;
      for (const local of locals.slice(0, ACTIVE_FILES)) {
        if (this.#isFarBehind(local)) await this.#catchUp(local);
        await this.#withFile(local, (copy) => copy.merge(local));
      }
      for (const local of locals.slice(ACTIVE_FILES)) if (await this.#extend(local, true)) break;
      for (const local of locals) await this.#copyOf(local.name).addSiteCopy(local, local === locals[0]);
      await this.#deleteSuperseded();
      if (this.#isListingDue()) return;
      if (this.#mayDelete && this.#hasElapsed(RETENTION_MS, this.#retainedMs)) await this.#deleteExpired();
    });
  }

  async #list(): Promise<void> {
    const { bucket, database, signal } = this.#options;
    const earlier = new Map([...this.#copies].map(([name, copy]) => [name, copy.segments]));
    const streams = await listStoredStreams(bucket, `${database}-`, signal);
    const stored = new Map(streams.map((stream) => [stream.name, stream]));
    const exists = (name: string): boolean => stored.has(name) || this.#localOf(name) !== undefined;
    for (const name of new Set([...this.#copies.keys(), ...stored.keys()])) {
      if (exists(name)) this.#copyOf(name).reset(stored.get(name), earlier.get(name) ?? []);
      else this.#copies.delete(name);
    }
    await this.#ledger.pruneReceipts(exists);
    this.#listedMs = this.#now();
    this.#mayDelete = true;
  }

  /** Notes the active files that need no listing. A receipt precedes the first upload, so the bucket lacks a file without one. */
  async #findNewFiles(): Promise<void> {
    const receipts = await this.#ledger.receipts();
    for (const { name } of this.#locals.slice(0, ACTIVE_FILES)) if (!receipts.has(name)) this.#knownEarly.add(name);
  }

  /** Returns whether the uploader knows what the bucket has of a file. */
  #isKnown({ name }: LocalStream): boolean {
    return this.#listedMs !== undefined || this.#knownEarly.has(name);
  }

  #isListingDue(): boolean {
    return this.#hasElapsed(LISTING_MS, this.#listedMs);
  }

  /** Uploads the next segment of a file if one is due, and returns whether it did. */
  async #extend(local: LocalStream, isFinal: boolean): Promise<boolean> {
    if (!this.#isKnown(local)) return false;
    const copy = this.#copyOf(local.name);
    if (copy.chain.endBytes === 0) await this.#ledger.addReceipt(local.name);
    if (copy.isGrowing || !copy.isBehind(local, isFinal || local.quietPolls > 0)) return false;
    if (!(await this.#withFile(local, () => copy.extend(local)))) return false;
    if (copy.missingBytes(local) === 0) this.#options.onUploaded?.(local.path);
    return true;
  }

  /** Uploads a file without a pause. Each segment uses the latest poll, so the last one includes the writes made meanwhile. */
  async #catchUp({ name, ...first }: LocalStream): Promise<void> {
    while (this.#copyOf(name).missingBytes(first) > 0) {
      const local = this.#localOf(name);
      if (local === undefined || !(await this.#extend(local, false))) return;
    }
  }

  /** Runs work that reads a local file, and returns whether it succeeded. One bad file must not hold up the others. */
  async #withFile({ name, path }: LocalStream, work: (copy: StreamCopy) => Promise<void>): Promise<boolean> {
    try {
      await work(this.#copyOf(name));
      return true;
    } catch (error) {
      if (!isAboutFile(error, path)) throw error;
      if (error.code !== "NOT_FOUND") this.#report(error);
      return false;
    }
  }

  /** Deletes only segments of local files. The other files in the bucket may be another uploader's. */
  async #deleteSuperseded(): Promise<void> {
    const copies = this.#locals.map(({ name }) => this.#copyOf(name));
    const superseded = copies.flatMap(({ chain }) => chain.superseded);
    const hasData = superseded.some(({ fromBytes, toBytes }) => fromBytes < toBytes);
    if (hasData || superseded.length >= EMPTY_SEGMENTS_MAX)
      await this.#delete(copies.flatMap((copy) => copy.takeSuperseded()));
  }

  /** Applies the retention policy, once the bucket has the current file. */
  async #deleteExpired(): Promise<void> {
    const [current] = this.#locals;
    if (current === undefined || this.#copyOf(current.name).chain.reached === undefined) return;
    this.#retainedMs = this.#now();
    await deleteExpiredStreams(this.#options, {
      copies: this.#copies,
      receipts: await this.#ledger.receipts(),
      localOf: (name) => this.#localOf(name),
      deleteKeys: (keys) => this.#delete(keys),
    });
  }

  /** Returns whether the objects were deleted. Keys that may not delete cause only a warning. */
  async #delete(keys: readonly string[]): Promise<boolean> {
    const { bucket, signal } = this.#options;
    const warning = this.#mayDelete ? await deleteIfAllowed(bucket, keys, signal) : undefined;
    if (warning !== undefined) {
      this.#mayDelete = false;
      this.#report(warning);
    }
    return this.#mayDelete;
  }

  /** Returns the time up to which the bucket has all local data, which was polled at `polledMs`. */
  async #uploadedMs(polledMs: number): Promise<number | undefined> {
    const behind = this.#locals.filter((local) => this.#copyOf(local.name).missingBytes(local) > 0);
    const reachedMs = ({ name, state }: LocalStream): number =>
      this.#copyOf(name).chain.reached?.position.currentMs ?? state.startMs - 1;
    if (this.#listedMs !== undefined) return Math.min(polledMs, ...behind.map(reachedMs));

    // Without a listing, only the saved status says how far the earlier files were uploaded.
    const { uploadedMs } = await this.#ledger.readStatus();
    if (behind.length === this.#locals.length) return uploadedMs;
    const savedMs = uploadedMs ?? 0;
    const waiting = behind.filter(({ state }) => state.currentMs > savedMs);
    return Math.min(polledMs, ...waiting.map((local) => Math.max(savedMs, reachedMs(local))));
  }

  async #attempt(part: Part, work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      this.#errors.delete(part);
      return true;
    } catch (cause) {
      if (this.#options.signal?.aborted === true) return false;
      const known = ioError(cause, this.#options.backups);
      const error = known instanceof BackupError ? known : new BackupError("IO", (cause as Error).message, { cause });
      this.#errors.set(part, error.message);
      this.#report(error);
      return false;
    }
  }

  #report(error: BackupError): void {
    if (!this.#hasElapsed(REPEAT_PROBLEM_MS, this.#reportedMs.get(error.code))) return;
    this.#reportedMs.set(error.code, this.#now());
    this.#options.onProblem(error);
  }

  /** A clock that was set back counts as elapsed time too. */
  #hasElapsed(durationMs: number, sinceMs: number | undefined): boolean {
    return sinceMs === undefined || Math.abs(this.#now() - sinceMs) >= durationMs;
  }

  #isFarBehind(local: LocalStream): boolean {
    const copy = this.#copyOf(local.name);
    return copy.missingBytes(local) > QUICK_BYTES_MAX[copy.chain.reached === undefined ? "snapshot" : "changes"];
  }

  #localOf(name: string): LocalStream | undefined {
    return this.#locals.find((local) => local.name === name);
  }

  #copyOf(name: string): StreamCopy {
    const copy = this.#copies.get(name) ?? new StreamCopy(this.#options.bucket, name, this.#options.signal);
    this.#copies.set(name, copy);
    return copy;
  }
}
