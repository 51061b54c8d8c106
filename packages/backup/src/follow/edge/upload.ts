/** Runs the upload of one database's continuous backup beside its writer. No failure of the upload reaches the writer. */
import type { Bucket } from "../../offsite/bucket.ts";
import { Ledger } from "../../offsite/edge/ledger.ts";
import { recordUploadError } from "../../offsite/edge/status.ts";
import { uploadContinuously } from "../../offsite/edge/upload-loop.ts";
import type { History } from "./history.ts";
import type { FollowJob } from "./job.ts";
import { Problems, pause } from "./problems.ts";

const RETRY_MS = 10_000;
const POLL_MS = 100;

export class Upload {
  readonly #job: FollowJob;
  readonly #history: History;
  /** Whether the last news from the uploader was a success. */
  #isWorking: boolean = false;
  #awaited: { readonly path: string; isUploaded: boolean } | undefined;

  constructor(job: FollowJob, history: History) {
    this.#job = job;
    this.#history = history;
  }

  /** Returns whether a working upload has yet to catch up with a new file. Ask first when the file starts. */
  isCatchingUp(path: string): boolean {
    if (this.#awaited?.path !== path) this.#awaited = { path, isUploaded: false };
    return this.#isWorking && !this.#awaited.isUploaded;
  }

  /** Uploads until `signal` is aborted, and then sends the last changes for a few seconds. */
  async run(signal: AbortSignal): Promise<void> {
    const { backups, database, openBucket, emit } = this.#job;
    const history = this.#history;
    if (openBucket === undefined) return;
    await new Problems({ ...this.#job, signal }).every(RETRY_MS, async () => {
      const bucket = await this.#open(openBucket);
      // Until the cluster is identified, the directory may be another site's. An earlier upload continues even during an outage.
      const hasUploaded = (await new Ledger(backups, bucket.address, database).receipts()).size > 0;
      while (!hasUploaded && !history.isIdentified) {
        if (signal.aborted) return;
        await pause(POLL_MS, signal);
      }
      await uploadContinuously({
        bucket,
        backups,
        database,
        signal,
        expired: history.expiryIn(bucket),
        onRemoved: (entry, remaining) => history.reportRemoval(entry, remaining, "expired"),
        onUploaded: (path) => {
          if (!this.#isWorking) emit({ type: "uploading", database, address: bucket.address });
          this.#isWorking = true;
          if (path === this.#awaited?.path) this.#awaited.isUploaded = true;
        },
        onProblem: (error) => {
          this.#isWorking = false;
          emit({ type: "problem", database, error });
        },
      });
    });
  }

  /** Opens the bucket. A failure is recorded here, because there is no uploader yet to write the status. */
  async #open(openBucket: () => Bucket): Promise<Bucket> {
    const { backups, database, source } = this.#job;
    try {
      return openBucket();
    } catch (error) {
      const address = source().site?.offsite;
      if (address !== undefined) await recordUploadError(backups, address, (error as Error).message, database);
      throw error;
    }
  }
}
