/** The file to which a continuous backup is appending, and its state file. */
import { type JsonObject, ZERO_UUID } from "@ovnha/client/core";
import type { IdentityLabel } from "../../store/label.ts";
import { BackupError } from "../../error.ts";
import { storeText } from "../../store/edge/publish.ts";
import { streamStateName } from "../../store/names.ts";
import { globalTableOf } from "../../catalogue/identity.ts";
import { formatStreamState, type StreamGap, type StreamState, withGap } from "../../store/stream-state.ts";
import { fileTransaction } from "../transaction.ts";
import type { RecordLog } from "./record-log.ts";

/** If the file was not known to be current for this long, the dates of the changes in that time are not reliable. */
export const GAP_MS = 2_000;

export class StreamFile implements Disposable {
  readonly path: string;
  readonly schemaText: string;
  /** The ID of the last transaction in the file. */
  transaction: string;
  /** Set if appending to the file is no longer safe. */
  hasFailed: boolean = false;
  readonly #log: RecordLog;
  /** Describes all appended changes, whether or not they are synced. */
  #state: StreamState;
  #saved: StreamState | undefined;
  /** The size of the file when it was last known to be current. */
  #confirmedBytes: number;
  #absentUntilMs: number = 0;
  /** The gap that a further delay can still extend. */
  #openGap: StreamGap | undefined;
  #syncing: Promise<unknown> = Promise.resolve();

  constructor(path: string, log: RecordLog, state: StreamState, schemaText: string, transaction: string) {
    this.path = path;
    this.schemaText = schemaText;
    this.transaction = transaction;
    this.#log = log;
    this.#state = state;
    this.#confirmedBytes = state.snapshotBytes;
  }

  get state(): StreamState {
    return this.#state;
  }

  /** Appends one update, which stands for at least one Raft log entry. */
  append(tables: JsonObject, transaction: string): void {
    const names = Object.keys(tables);
    if (names.length > 0) {
      const changes = fileTransaction(tables, Date.now());
      this.#log.append(changes);
      const globalRows = Object.entries(changes[globalTableOf(names) ?? ""] ?? {});
      const globalRow = globalRows.find(([, row]) => row !== null)?.[0] ?? this.#state.globalRow;
      this.#state = { ...this.#state, globalRow, index: this.#state.index + 1 };
    }
    this.transaction = transaction;
  }

  /** Records that all changes up to a log index were appended. */
  reachIndex(index: number): void {
    if (index > this.#state.index) this.#state = { ...this.#state, index };
  }

  /** Records the cluster's election timer. An unknown timer leaves the last known one in place. */
  setElectionTimer(electionTimerMs: number | undefined): void {
    if (electionTimerMs !== undefined && electionTimerMs !== this.#state.electionTimerMs)
      this.#state = { ...this.#state, electionTimerMs };
  }

  /** Records a new answer about the cluster's identity. */
  setLabel({ doubt, identity }: IdentityLabel): void {
    this.#state = { ...this.#state, doubt, identity };
  }

  /** Records that the cluster lacks writes of the previous file. */
  setLoss(loss: StreamState["loss"]): void {
    this.#state = { ...this.#state, loss };
  }

  /** Records that another cluster may have served the site until a time, so that even a period without changes is a gap. */
  markAbsentUntil(untilMs: number): void {
    this.#absentUntilMs = Math.max(this.#absentUntilMs, untilMs);
  }

  /**
   * Records that all changes before a time were appended, with a gap if some of them may have arrived late. Returns each gap
   * once, when the file has passed its end.
   */
  reachTime(currentMs: number, nowMs: number): StreamGap | undefined {
    const { currentMs: fromMs, gaps } = this.#state;
    if (currentMs <= fromMs) return undefined;
    const mayHaveChanged = this.#log.sizeBytes > this.#confirmedBytes || fromMs < this.#absentUntilMs;
    const isLate = nowMs - fromMs > GAP_MS && mayHaveChanged;
    const gap = isLate ? { fromMs, toMs: nowMs } : undefined;
    this.#confirmedBytes = this.#log.sizeBytes;
    this.#state = { ...this.#state, currentMs, gaps: gap === undefined ? gaps : withGap(gaps, gap) };
    if (gap !== undefined) this.#openGap = { fromMs: this.#openGap?.fromMs ?? fromMs, toMs: nowMs };
    return this.#openGap !== undefined && currentMs > this.#openGap.toMs ? this.takeOpenGap() : undefined;
  }

  /** Returns the gap that `reachTime` has not returned yet, and forgets it. The state keeps it. */
  takeOpenGap(): StreamGap | undefined {
    const gap = this.#openGap;
    this.#openGap = undefined;
    return gap;
  }

  /** Makes the appended changes durable, and then saves the state that describes them. Returns that state if it is new. */
  sync(): Promise<StreamState | undefined> {
    const result = this.#syncing.then(() => this.#sync());
    this.#syncing = result.catch(() => undefined);
    return result;
  }

  async #sync(): Promise<StreamState | undefined> {
    if (this.hasFailed) return undefined;
    // The file gets its name after the first sync.
    if (this.#saved !== undefined && !this.#log.isIntactAt(this.path)) {
      this.hasFailed = true;
      throw new BackupError(
        "IO",
        `another process has moved, deleted or changed ${this.path}, so the continuous backup must start a new file`,
      );
    }
    if (this.#state === this.#saved) return undefined;
    this.#log.flush();
    const lastTransaction = this.transaction === ZERO_UUID ? undefined : this.transaction;
    const state = { ...this.#state, syncedBytes: this.#log.sizeBytes, lastTransaction };
    this.#state = state;
    if (state.syncedBytes !== this.#saved?.syncedBytes) {
      await this.#log.sync().catch((error: unknown) => {
        // The kernel may have dropped the data, and a second fsync would succeed all the same.
        this.hasFailed = true;
        throw error;
      });
    }
    await storeText(streamStateName(this.path), formatStreamState(state));
    this.#saved = state;
    return state;
  }

  /** Closes the file. Wait for `sync` first. */
  [Symbol.dispose](): void {
    this.hasFailed = true;
    this.#log[Symbol.dispose]();
  }
}
