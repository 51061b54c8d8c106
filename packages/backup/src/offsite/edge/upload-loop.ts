/** Runs the upload of one database's continuous backup. */
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { StreamUploader, type StreamUploadOptions } from "./stream-uploader.ts";

/** With the writer's sync, a change waits at most 2.5 s. Half of the budget of one request a second is left for other work. */
export const UPLOAD_STEP_MS: number = 2_000;
const PAUSE_MS_MAX = 16_000;
const FLUSH_MS = 3_000;

/** Uploads until `signal` is aborted, and then sends the last changes for at most 3 s. Failures go to `onProblem`. */
export async function uploadContinuously(
  options: StreamUploadOptions & { readonly signal: AbortSignal },
): Promise<void> {
  const { signal } = options;
  const requests = new AbortController();
  const uploader = new StreamUploader({ ...options, signal: requests.signal });
  const flush = async (): Promise<void> => {
    // The second pass adds the empty segment that marks the end.
    if (await uploader.sendChanges(true)) await uploader.sendChanges(true);
  };
  const firstListing = uploader.listAllFiles();
  // A quick listing saves the separate ones of the active files. A slow one delays the uploads by only one step.
  const headStart = delay(UPLOAD_STEP_MS, undefined, { signal: requests.signal }).catch(() => undefined);
  const ready = Promise.race([firstListing, headStart]);
  const listings = Promise.all([
    firstListing.then(() => repeat(() => uploader.listAllFiles(), signal)),
    ready.then(() => repeat(() => uploader.listActiveFiles(), signal)),
  ]);
  const uploads = Promise.all([
    ready.then(() => repeat(() => uploader.sendChanges(), signal)).then(flush),
    ready.then(() => repeat(() => uploader.maintain(), signal)),
  ]);
  if (!signal.aborted) await Promise.race([uploads, listings, once(signal, "abort")]);
  const timer = setTimeout(() => requests.abort(), FLUSH_MS);
  await uploads.finally(() => {
    clearTimeout(timer);
    requests.abort();
  });
  await listings;
}

/** Repeats work that returns whether it succeeded. Repeated failures double the pause, which relieves a throttling server. */
async function repeat(work: () => Promise<boolean>, signal: AbortSignal): Promise<void> {
  let failures = 0;
  while (!signal.aborted) {
    const startMs = performance.now();
    failures = (await work()) ? 0 : failures + 1;
    const periodMs = Math.min(PAUSE_MS_MAX, UPLOAD_STEP_MS * 2 ** Math.max(0, failures - 1));
    await delay(Math.max(1, startMs + periodMs - performance.now()), undefined, { signal }).catch(() => undefined);
  }
}
