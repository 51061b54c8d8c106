/** What a continuous backup reports while it runs. */
import type { BackupError } from "../error.ts";
import type { StreamGap } from "../store/stream-state.ts";

/** Why a file was started. `cannot-resume` means that no member could send the changes since the previous file's end. */
export type NewFileReason = "start" | "cannot-resume" | "schema" | "new-cluster" | "log-size" | "file-failed" | "clock";

export type FollowEvent = { readonly database: string } & (
  | { readonly type: "file"; readonly path: string; readonly reason: NewFileReason; readonly clusterId: string }
  /** The current file continues from another connection. */
  | { readonly type: "resumed"; readonly path: string; readonly remote: string }
  /** The file on disk has every change up to `index`, and every change committed before `currentMs`. */
  | { readonly type: "synced"; readonly path: string; readonly index: number; readonly currentMs: number }
  | ({ readonly type: "gap" } & StreamGap)
  | { readonly type: "removed"; readonly path: string }
  /** The backup keeps trying. A problem that lasts is reported once a minute. */
  | { readonly type: "problem"; readonly error: BackupError }
);
