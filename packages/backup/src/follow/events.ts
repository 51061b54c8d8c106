/** What a continuous backup reports while it runs. */
import type { Period } from "../catalogue/periods.ts";
import type { BackupError } from "../error.ts";
import type { StreamGap } from "../store/stream-state.ts";

/** Why a file was started. `cannot-resume` means that no member could send the changes since the previous file's end. */
export type NewFileReason = "start" | "cannot-resume" | "schema" | "new-cluster" | "log-size" | "file-failed" | "clock";

/** Why a file was deleted: the retention policy does not keep it, or the disk has stayed full. */
export type RemovalReason = "expired" | "disk-full";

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
