/** `@ovnha/backup/internal`: for the other packages of this project. It is not kept compatible. */
export {
  type ListedStream,
  findUnreadableStream,
  listStreams,
  readContinuousEntry,
  readStreamState,
  unknownCoverage,
} from "./catalogue/edge/streams.ts";
export { STREAM_DIRECTORY, type StreamGap, type StreamState } from "./store/stream-state.ts";
export { downloadBackups } from "./remote/edge/download.ts";
export { coverageHints, covers, uncoveredPeriods } from "./catalogue/coverage.ts";
export { type LogStart, readLogStart } from "./catalogue/edge/log-start.ts";
export { checkMoment, withSiblings } from "./catalogue/edge/moment.ts";
export { backupDirectoryOf, directoryStore, entriesIn, readableEntries, readSiteCopy } from "./catalogue/edge/read.ts";
export { type ContinuousEntry, hasManifest, isContinuous, type ManifestEntry } from "./catalogue/entry.ts";
export { describeDoubt, type Identity, type SiteRecords } from "./catalogue/identity.ts";
export { type LastData, SiteCatalogue } from "./catalogue/site-catalogue.ts";
export { addressesIn, type BackupStore, listedStore, readStores } from "./catalogue/store.ts";
export { hasBucketKeys, identifyCluster, siteBucket } from "./identify/edge/identify-cluster.ts";
export { bucketStore } from "./offsite/edge/list.ts";
export { syncedDamage } from "./catalogue/truncated.ts";
export { planDeletions } from "./catalogue/deletion.ts";
export { readEmergencyEntry } from "./catalogue/edge/emergency.ts";
export { removeBackup } from "./store/edge/remove.ts";
export { BUCKET_COPIES, isBackupName, isBucketAddress, uncompressedName } from "./store/names.ts";
export { copyPathOf, problemsHidingData } from "./offsite/copies.ts";
export { readSmallFile } from "./store/edge/read-small.ts";
export { backupOf } from "./catalogue/edge/search.ts";
export { aboutFile, isFolder, storedPieces } from "./store/edge/stored.ts";
export { receiveArchive, removedAtExit, type Scratch, scratchFolder } from "./archive/edge/archive.ts";
export { BatchedSnapshot } from "./take/edge/batched-snapshot.ts";
export { bytesToStartFile } from "./follow/edge/space.ts";
export { UuidList } from "./take/edge/uuid-list.ts";
export { readLiveRows } from "./take/edge/live-rows.ts";
export { type OnRow, RowSession } from "./take/edge/row-session.ts";
export { findRamFileSystem, ramWarnings } from "./directories/edge/ram.ts";
export { type ClusterNote, noteAcceptance, readClusterNotes, writeClusterNotes } from "./store/edge/cluster-notes.ts";
export { adoptBackups } from "./offsite/edge/adopt.ts";
export { type KeyFile, readKeyFile } from "./offsite/edge/key-file.ts";
export { isProxyVariable, KEY_FILE, KEY_FILE_VARIABLE } from "./offsite/s3-variables.ts";
export { isUnknownIssuer, prepareRequest, requestErrorCode, type Route, Routes } from "./http/edge/routes.ts";
export { type ProxyClient, proxyRefusal, proxySettings } from "./http/proxy.ts";
export { Ledger } from "./offsite/edge/ledger.ts";
export { readUploadLags, recordUploadError, type UploadLag } from "./offsite/edge/status.ts";
export { StreamUploader } from "./offsite/edge/stream-uploader.ts";
export { UPLOAD_STEP_MS } from "./offsite/edge/upload-loop.ts";
export { hasStoredStreams } from "./offsite/edge/stored-streams.ts";
export { type RemoteCatalogue, readRemoteCatalogue } from "./remote/edge/catalogue.ts";
export { type BackupReach, backupReachOf } from "./catalogue/reach.ts";
export { hasLaterChanges } from "./catalogue/order.ts";
export { createRebuiltFiles, rebuiltComment } from "./rebuild/edge/rebuilt-files.ts";
export { firstIndex } from "./rebuild/first-index.ts";
