/** `@ovnha/backup/internal`: for the other packages of this project. It is not kept compatible. */
export { type ListedStream, listStreams, readStreamState } from "./catalogue/edge/streams.ts";
export { coversMoment, STREAM_DIRECTORY, type StreamGap, type StreamState } from "./store/stream-state.ts";
export { downloadBackups } from "./remote/edge/download.ts";
export { coverageHints, mostRecentFirst, syncedDamage, wasRolledBack } from "./catalogue/continuous.ts";
export { type LogStart, readLogStart, REBUILT_MARKER, withSiblings } from "./catalogue/edge/coverage.ts";
export { readSmallFile } from "./store/edge/read-small.ts";
export { backupOf } from "./catalogue/edge/search.ts";
export { aboutFile, isFolder, storedPieces } from "./store/edge/stored.ts";
export { receiveArchive, removedAtExit, type Scratch, scratchFolder } from "./archive/edge/archive.ts";
export { BatchedSnapshot } from "./take/edge/batched-snapshot.ts";
export { UuidList } from "./take/edge/uuid-list.ts";
export { readLiveRows } from "./take/edge/live-rows.ts";
export { type OnRow, RowSession } from "./take/edge/row-session.ts";
export { findRamFileSystem, ramWarnings } from "./directories/edge/ram.ts";
