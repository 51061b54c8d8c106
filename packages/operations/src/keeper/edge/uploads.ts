/** Uploads the backups that no `ovnha backup take` has made: emergency backups, and those that a plan takes. */
import { openBucket, uploadBackups } from "@ovnha/backup";
import { readUploadLags } from "@ovnha/backup/internal";
import type { Site } from "@ovnha/cluster/core";

/** A younger backup may still be verified and uploaded by the command that is taking it. */
const AGE_MIN_MS = 30_000;
const PAUSE_MS = 60_000;

export class PendingUploads {
  readonly #signal: AbortSignal | undefined;
  #dueMs = 0;

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
  }

  /** Uploads what the bucket lacks, unless an upload is running or has just ended. It never rejects. */
  async upload({ backups, offsite }: Pick<Site, "backups" | "offsite">, nowMs: number = Date.now()): Promise<void> {
    if (backups === undefined || offsite === undefined || performance.now() < this.#dueMs) return;
    this.#dueMs = Infinity;
    try {
      const lags = await readUploadLags(backups, offsite, nowMs);
      if (lags.some(({ kind, lagMs }) => kind === "periodic" && lagMs > AGE_MIN_MS))
        await uploadBackups(openBucket(offsite), { from: backups, signal: this.#signal });
    } catch {
      // The examination reports the upload's lag, with the bucket's last error.
    } finally {
      this.#dueMs = performance.now() + PAUSE_MS;
    }
  }
}
