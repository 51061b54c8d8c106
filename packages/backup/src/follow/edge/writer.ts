/** Runs one database's continuous backup while this process holds the writer's lock, and waits as a standby otherwise. */
import { BackupError } from "../../error.ts";
import { createStreamDirectory, Follower } from "./follower.ts";
import { History } from "./history.ts";
import type { FollowJob } from "./job.ts";
import { pause, Problems } from "./problems.ts";
import { Upload } from "./upload.ts";
import { WriterLock } from "./writer-lock.ts";

const LOCK_CHECK_MS = 1_000;
/** A writer that has never found the site's cluster offers the lock to a standby this often. It may belong to another site. */
const UNIDENTIFIED_MS = 60_000;

/** Runs until the job's signal is aborted. */
export async function runWriter(job: FollowJob): Promise<void> {
  const problems = new Problems(job);
  let wasStandby = false;
  while (!job.signal.aborted) {
    await using lock = new WriterLock(job.directory, job.database);
    // Where locking fails, a backup without a lock is better than none. A standby knows that the lock normally works.
    if ((await tryLock(job, lock, problems)) ?? !wasStandby) {
      await writeWhileLocked({ ...job, retention: { ...job.retention, wasStandby } }, lock, problems);
      await lock[Symbol.asyncDispose]();
      await pause(2 * LOCK_CHECK_MS, job.signal);
    } else {
      wasStandby = true;
      problems.report(standbyError(job));
      await pause(LOCK_CHECK_MS, job.signal);
    }
  }
}

/** Returns whether this process has the lock, or undefined after reporting an error. */
async function tryLock(job: FollowJob, lock: WriterLock, problems: Problems): Promise<boolean | undefined> {
  try {
    await createStreamDirectory(job);
    return await lock.hold();
  } catch (error) {
    problems.report(error);
    return undefined;
  }
}

async function writeWhileLocked(job: FollowJob, lock: WriterLock, problems: Problems): Promise<void> {
  const stop = new AbortController();
  const signal = AbortSignal.any([job.signal, stop.signal]);
  const history = new History(job);
  const upload = new Upload(job, history);
  // The upload stops after the follower, so that it includes the last sync.
  const stopUpload = new AbortController();
  const uploading = upload.run(stopUpload.signal);
  const follower = new Follower({ ...job, signal }, history, upload);
  const startMs = performance.now();
  const guard = new Problems({ ...job, signal }).every(LOCK_CHECK_MS, async () => {
    const shouldYield = !history.isIdentified && !follower.isStarting && performance.now() - startMs > UNIDENTIFIED_MS;
    if (shouldYield || (await tryLock(job, lock, problems)) === false) stop.abort();
  });
  try {
    await follower.run();
  } catch (error) {
    if (job.signal.aborted) throw error;
    problems.report(error);
  } finally {
    stop.abort();
    stopUpload.abort();
    await Promise.all([guard, uploading]);
  }
}

function standbyError({ directory }: FollowJob): BackupError {
  return new BackupError(
    "BUSY",
    `another continuous backup is writing this database to ${directory}, so this process waits as a standby`,
    { path: directory, remedy: "to make a second copy, use another directory" },
  );
}
