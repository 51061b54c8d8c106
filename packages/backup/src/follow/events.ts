/** What a continuous backup reports while it runs. */
import type { Period } from "../catalogue/periods.ts";
import type { BackupError } from "../error.ts";
import type { StreamGap } from "../store/stream-state.ts";

/**
 * Why a file was started:
 *
 * - `start`: the process has started, or taken over as a standby. It never appends to an existing file, so synced bytes never change.
 * - `log-size`: the appended changes are larger than both the snapshot and 4 MiB. The old file keeps growing until the new one has
 *   caught up, also in the bucket, so this snapshot is always read in batches.
 * - `cannot-resume`: no member remembers the file's last transaction, or the file is behind another member and has received nothing
 *   for 3 s.
 * - `schema`: the schema was converted.
 * - `new-cluster`: the cluster was rebuilt or restored.
 * - `file-failed`: a sync failed, or another process moved the file, deleted it or changed its size.
 * - `clock`: the clock was set back by more than a second. Timestamps that occurred twice are ambiguous.
 */
export type NewFileReason = "start" | "cannot-resume" | "schema" | "new-cluster" | "log-size" | "file-failed" | "clock";

/** Why a file was deleted: the retention policy does not keep it, or the disk has stayed full. */
export type RemovalReason = "expired" | "disk-full";

/** The `clusterId` of a standalone database is `standalone`. */
export type FollowEvent = { readonly database: string } & (
  | { readonly type: "file"; readonly path: string; readonly reason: NewFileReason; readonly clusterId: string }
  /** The current file continues from another connection. */
  | { readonly type: "resumed"; readonly path: string; readonly remote: string }
  /** The file on disk has every change up to `index`, and every change committed before `currentMs`. */
  | { readonly type: "synced"; readonly path: string; readonly index: number; readonly currentMs: number }
  | ({ readonly type: "gap" } & StreamGap)
  /** The first upload has succeeded, or the first since an upload problem. */
  | { readonly type: "uploading"; readonly address: string }
  /** `lost` has the periods that no other file in the same directory or bucket covers. */
  | {
      readonly type: "removed";
      readonly path: string;
      readonly reason: RemovalReason;
      readonly lost: readonly Period[];
    }
  /** The backup works, but its directory would not survive a reboot. Reported once, at the start. */
  | { readonly type: "warning"; readonly message: string }
  /** The backup keeps trying. A problem that lasts is reported once a minute. */
  | { readonly type: "problem"; readonly error: BackupError }
);
