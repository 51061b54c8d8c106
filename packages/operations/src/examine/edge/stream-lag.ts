/** Measures the continuous backup's lag from its state files, so that a dead process shows as a growing lag. */
import { stat } from "node:fs/promises";
import type { ContinuousEntry } from "@ovnha/backup/internal";
import type { BackupSample } from "@ovnha/cluster/metrics";
import { stopMarkerIn, streamDirectoryIn } from "../continuous-backup.ts";

/** A file from further in the future was written with a wrong clock, and must not hide a stopped backup. */
const CLOCK_SKEW_MS = 60_000;

export type StreamLags = (database: string) => BackupSample["continuous"];

/**
 * Returns the lag of each database, or undefined if no continuous backup is expected in this backup directory. The chart sets
 * `OVNHA_EXPECT_CONTINUOUS_BACKUP=1`, so that a container that has never started is reported too.
 */
export async function readStreamLags(
  backups: string,
  streams: readonly ContinuousEntry[],
): Promise<StreamLags | undefined> {
  const nowMs = Date.now();
  const states = streams.map(({ state }) => state).filter(({ currentMs }) => currentMs <= nowMs + CLOCK_SKEW_MS);
  const stoppedMs = await modifiedMs(stopMarkerIn(backups));
  const isStopped = stoppedMs !== undefined && states.every(({ startMs }) => startMs <= stoppedMs);
  const isInUse = !isStopped && (await modifiedMs(streamDirectoryIn(backups))) !== undefined;
  if (!isInUse && process.env["OVNHA_EXPECT_CONTINUOUS_BACKUP"] !== "1") return undefined;
  return (database) => {
    const times = states.filter((state) => state.database === database).map(({ currentMs }) => currentMs);
    return { lagMs: times.length === 0 ? undefined : Math.max(0, nowMs - Math.max(...times)) };
  };
}

async function modifiedMs(path: string): Promise<number | undefined> {
  return (await stat(path).catch(() => undefined))?.mtimeMs;
}
