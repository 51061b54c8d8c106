/** Uploads the backups that no `ovnha backup take` has made: the keeper's own, and those that a plan takes. */
import { openBucket, uploadBackups } from "@ovnha/backup";
import { readUploadLags, type UploadLag } from "@ovnha/backup/internal";
import type { Site } from "@ovnha/cluster/internal/core";

/** A younger backup may still be verified and uploaded by the command that is taking it. */
const AGE_MIN_MS = 30_000;
const PAUSE_MS = 60_000;

export class PendingUploads {
  readonly #signal: AbortSignal | undefined;
  #dueMs = 0;
  #isRequested = false;

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
  }

  /** Makes the next call upload, however young the backups are. That also adds the mark of a backup that was uploaded unverified. */
  request(): void {
    this.#isRequested = true;
    if (this.#dueMs !== Infinity) this.#dueMs = 0;
  }

  /** Uploads what the bucket lacks, unless an upload is running or has just ended. It never rejects. */
  async upload({ backups, offsite }: Pick<Site, "backups" | "offsite">, nowMs: number = Date.now()): Promise<void> {
    if (backups === undefined || offsite === undefined || performance.now() < this.#dueMs) return;
    this.#dueMs = Infinity;
    const isRequested = this.#isRequested;
    this.#isRequested = false;
    try {
      if (isRequested || needsUpload(await readUploadLags(backups, offsite, nowMs)))
        await uploadBackups(openBucket(offsite), { from: backups, signal: this.#signal });
    } catch {
      // The examination reports the upload's lag, with the bucket's last error.
    } finally {
      this.#dueMs = performance.now() + PAUSE_MS;
    }
  }
}

/** An upload also reads a backup back, which is still due after an upgrade from version 0.4.0, or after a failed read. */
function needsUpload(lags: readonly UploadLag[]): boolean {
  const periodic = lags.filter(({ kind }) => kind === "periodic");
  const lagMs = Math.max(0, ...periodic.map((lag) => lag.lagMs));
  return lagMs === 0 ? periodic.some(({ readBack }) => readBack?.ok !== true) : lagMs > AGE_MIN_MS;
}
