/** What only the other packages of ovnha need. Users cannot import it. */
export * from "./internal-core.ts";
export { DbFile, withDbFile } from "./file/edge/db-file.ts";
export { lockFileOf, lockState } from "./file/edge/lock.ts";
export { Archive, archiveOf } from "./form/edge/archive.ts";
export { contentsOf } from "./form/edge/walk.ts";
export { compareRows } from "./history/edge/compare-rows.ts";
export type { RowSides, TransactionFacts } from "./history/each-change.ts";
export { eachChange } from "./history/edge/each-change.ts";
export { readPendingTransaction } from "./history/edge/pending-transaction.ts";
export { nameOf as describeRow } from "./history/row-names.ts";
export { inspectAppended, schemaOf } from "./inspect/edge/inspect.ts";
export { countDataRows } from "./replay/edge/data-rows.ts";
export { refuseLostSnapshot } from "./survey/lost-snapshot.ts";
