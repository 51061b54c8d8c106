/** Turns the failures of a continuous backup's loops into `problem` events. */
import { setTimeout as delay } from "node:timers/promises";
import { BackupError } from "../../error.ts";
import { ioError } from "../../store/edge/io-error.ts";
import type { FollowJob } from "./job.ts";

const REPEAT_MS = 60_000;

type ReportingJob = Pick<FollowJob, "database" | "directory" | "signal" | "emit">;

/** Reports each error code once a minute. Independent tasks have an instance each, so that they do not hide each other's errors. */
export class Problems {
  readonly #job: ReportingJob;
  /** When each code was last reported, by the monotonic clock. */
  readonly #reportedMs: Map<string, number> = new Map();

  constructor(job: ReportingJob) {
    this.#job = job;
  }

  /** Emits an event, unless it would be a repetition or the job has been stopped. */
  report(cause: unknown): void {
    const { database, directory, signal, emit } = this.#job;
    const known = ioError(cause, directory);
    const error =
      known instanceof BackupError ? known : new BackupError("NO_SOURCE", (cause as Error).message, { cause });
    const lastMs = this.#reportedMs.get(error.code) ?? Number.NEGATIVE_INFINITY;
    if (signal.aborted || performance.now() - lastMs < REPEAT_MS) return;
    this.#reportedMs.set(error.code, performance.now());
    emit({ type: "problem", database, error });
  }

  /** Lets the next problem be reported at once. */
  clear(): void {
    this.#reportedMs.clear();
  }

  /** Repeats some work until the job is stopped, and reports what it throws. */
  async every(periodMs: number, work: () => void | Promise<void>): Promise<void> {
    const { signal } = this.#job;
    while (!signal.aborted) {
      const startMs = performance.now();
      try {
        await work();
      } catch (error) {
        this.report(error);
      }
      await pause(Math.max(1, startMs + periodMs - performance.now()), signal);
    }
  }
}

/** Waits for some time, or until the signal is aborted. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return delay(ms, undefined, { signal }).catch(() => undefined);
}
