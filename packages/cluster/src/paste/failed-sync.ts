/**
 * Recognizes the one "fsync failed" that a healthy server can log when it replaces its file, after a compaction or a snapshot.
 *
 * `ovsdb/log.c` starts the new file's sync thread before it stores the descriptor. A thread that runs at once syncs standard
 * input, which fails with EINVAL. The old file is also closed before its thread has stopped, which can cause EBADF. Nothing is
 * lost, because the server has synced the new file itself.
 *
 * A file system that always fails looks the same at first. But the thread then fails again at each write, and the server
 * acknowledges no further entry.
 */
import type { Sample } from "../history/history.ts";
import type { Line } from "../observe/log-lines.ts";

/** Each thread numbers its own lines. */
const FIRST_FAILURE =
  /\|00001\|ovsdb_log\(log_fsync\d{1,10}\)\|WARN\|fsync failed \((?:Invalid argument|Bad file descriptor)\)$/;

/** Returns whether these lines of a server's log are all harmless. `key` is the server's `short@address`. */
export function areHarmlessSyncFailures(lines: readonly Line[], key: string, samples: readonly Sample[]): boolean {
  if (!lines.every(({ text }) => FIRST_FAILURE.test(text))) return false;
  const lastMs = lines.at(-1)?.atMs ?? Number.POSITIVE_INFINITY;
  const acknowledged = samples.at(-1)?.matched[key] ?? 0;
  // A busy leader always has entries in flight, so it is enough to have reached the end of its log in an earlier sample.
  return samples.some(
    ({ wallMs = 0, leaderLastIndex = Number.POSITIVE_INFINITY }) => wallMs > lastMs && acknowledged >= leaderLastIndex,
  );
}
