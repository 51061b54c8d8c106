/** `@ovnha/dbfile/stream`: lists, counts, compares and copies the rows of large files without keeping them. */
export { type CountedRows, countRows, type CountRowsOptions } from "./replay/edge/read-rows.ts";
export { compareRows } from "./history/edge/compare-rows.ts";
export { changedRows, listRows } from "./history/edge/stream-rows.ts";
export type { ChangedRow, ListedRow, RowSelection } from "./history/list-rows.ts";
export type { TableChanges } from "./history/compare-rows.ts";
export { type ClusterFiles, type ClusterFilesOptions, createClusterFiles } from "./create/edge/cluster-files.ts";
export type { NewMemberFile } from "./create/member-images.ts";
export { flatten, type Flattened, type FlattenOptions } from "./create/edge/flatten.ts";
export { schemaOf } from "./inspect/edge/inspect.ts";
export { findRows } from "./history/edge/history.ts";
export type { FoundRow } from "./history/find-rows.ts";

// For the other packages of this project.
export { readPendingTransaction } from "./history/edge/pending-transaction.ts";
export type { PendingTransaction } from "./history/pending-transaction.ts";
export { type Archive, archiveOf } from "./form/edge/archive.ts";
export { nameOf as describeRow } from "./history/row-names.ts";
export { contentsOf } from "./form/edge/walk.ts";
export { refuseLostSnapshot } from "./survey/lost-snapshot.ts";
