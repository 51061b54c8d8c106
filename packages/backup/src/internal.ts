/** What only the other packages of ovnha need. Users cannot import it. */
export { receiveArchive, removedAtExit, type Scratch, scratchFolder } from "./archive/edge/archive.ts";
export { brokenSince } from "./catalogue/choice.ts";
export {
  type Continuity,
  type ContinuityEvidence,
  checkContinuity,
  type Discontinuity,
  type ServedData,
} from "./catalogue/continuity.ts";
export { coverageHints, covers, uncoveredPeriods } from "./catalogue/coverage.ts";
export { planDeletions } from "./catalogue/deletion.ts";
export { readEmergencyEntry } from "./catalogue/edge/emergency.ts";
export { type LogStart, readLogStart } from "./catalogue/edge/log-start.ts";
export { checkMoment, withSiblings } from "./catalogue/edge/moment.ts";
export {
  backupDirectoryOf,
  directoryStore,
  contentsOf,
  entriesIn,
  readableEntries,
  readSiteCopy,
} from "./catalogue/edge/read.ts";
export { backupOf } from "./catalogue/edge/search.ts";
export {
  findUnreadableStream,
  listStreams,
  readContinuousEntry,
  readStreamState,
  unknownCoverage,
} from "./catalogue/edge/streams.ts";
export {
  type ContinuousEntry,
  hasManifest,
  isContinuous,
  lastTransactionOf,
  type ManifestEntry,
} from "./catalogue/entry.ts";
export { describeDoubt, type Identity } from "./catalogue/identity.ts";
export { beginsLower, hasLaterChanges } from "./catalogue/order.ts";
export { backupReachOf } from "./catalogue/reach.ts";
export { readFromServers } from "./take/edge/served-data.ts";
export { clientRowsIn, findRowLoss } from "./catalogue/row-loss.ts";
export { SiteCatalogue } from "./catalogue/site-catalogue.ts";
export { addressesIn, type BackupStore, listedStore, readStores } from "./catalogue/store.ts";
export { syncedDamage } from "./catalogue/truncated.ts";
export { checkIdentityInUse, readIdentityText, type ServerInUse } from "./directories/edge/identity-in-use.ts";
export { checkDirectoriesInUse, type DirectoryInUse } from "./directories/edge/in-use.ts";
export { placesOf } from "./directories/places.ts";
export { checkIdentityPath } from "./directories/verdict.ts";
export { findRamFileSystem, isScratchDirectory, ramWarnings } from "./directories/edge/ram.ts";
export {
  compareIdentity,
  type FileIdentity,
  formatRemembered,
  IDENTITY_PATH,
  parseRemembered,
  type Remembered,
  type RememberedFile,
} from "./directories/identity.ts";
export { bytesToStartFile } from "./follow/edge/space.ts";
export { Host } from "./host/edge/host.ts";
export type { HostFile } from "./host/host-file.ts";
export { type FileOperation, HOST_SCRIPT, IN_THE_WAY } from "./host/host-script.ts";
export { checkPath, followLink, type PathPart, pathParts, type Trusted } from "./host/path-owner.ts";
export { hasBucketKeys, identifyCluster, siteBucket } from "./identify/edge/identify-cluster.ts";
export { rowsIn } from "./identify/edge/named-rows.ts";
export { copyPathOf, problemsHidingData } from "./offsite/copies.ts";
export { adoptBackups } from "./offsite/edge/adopt.ts";
export { type KeyFile, readKeyFile } from "./offsite/edge/key-file.ts";
export { Ledger } from "./offsite/edge/ledger.ts";
export { bucketStore } from "./offsite/edge/list.ts";
export { readUploadLags, recordUploadError, type UploadLag } from "./offsite/edge/status.ts";
export { hasStoredStreams } from "./offsite/edge/stored-streams.ts";
export { StreamUploader } from "./offsite/edge/stream-uploader.ts";
export { UPLOAD_STEP_MS } from "./offsite/edge/upload-loop.ts";
export { isProxyVariable, KEY_FILE, KEY_FILE_VARIABLE } from "./offsite/s3-variables.ts";
export { createRebuiltFiles, rebuiltComment } from "./rebuild/edge/rebuilt-files.ts";
export { firstIndex } from "./rebuild/first-index.ts";
export { readRemoteCatalogue, type RemoteCatalogue } from "./remote/edge/catalogue.ts";
export { downloadBackups } from "./remote/edge/download.ts";
export {
  type AcceptanceNote,
  type ClusterNote,
  noteAcceptance,
  readAcceptance,
  readClusterNotes,
  writeClusterNotes,
} from "./store/edge/cluster-notes.ts";
export { digestFile } from "./store/edge/digest.ts";
export { fromDbFile } from "./store/edge/file-error.ts";
export { ioError } from "./store/edge/io-error.ts";
export { readSmallFile } from "./store/edge/read-small.ts";
export { removeBackup } from "./store/edge/remove.ts";
export { aboutFile, isFolder, storedPieces } from "./store/edge/stored.ts";
export { parseManifest, totalRows } from "./store/manifest.ts";
export { parseMark } from "./store/mark.ts";
export { BUCKET_COPIES, isBackupName, isBucketAddress, manifestName, verifiedName } from "./store/names.ts";
export { STREAM_DIRECTORY, type StreamState } from "./store/stream-state.ts";
export { BatchedSnapshot } from "./take/edge/batched-snapshot.ts";
export { readLiveRows } from "./take/edge/live-rows.ts";
export { hasNamedRowsOf } from "./take/edge/live-names.ts";
export { readContinuity } from "./take/edge/read-continuity.ts";
export { type OnRow, RowSession } from "./take/edge/row-session.ts";
export { readAcceptedData } from "./take/edge/served-data.ts";
export { UuidList } from "./take/edge/uuid-list.ts";
export { VERSION } from "./version.ts";
