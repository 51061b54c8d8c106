/** What only the other packages of ovnha need. Users cannot import it. */
export * from "./internal-core.ts";
export { endpointOf, hostInAddress, isSameAddress, networkEndpoint, sharesAddress } from "./address.ts";
export {
  adviceOf,
  adviceWithout,
  advised,
  type Advised,
  commandLine,
  commandOfWords,
  joinSentences,
  ovnha,
  partsOf,
  recommends,
  renderAdvice,
  type Sentences,
  withFullStop,
  withoutSiteFile,
  type WithRemedy,
} from "./advice/advice.ts";
export { PodError } from "./control/tool-failure.ts";
export { mayAccept } from "./findings/client-address.ts";
export { refillAdvice } from "./findings/client-reset.ts";
export { withRemedyOf } from "./findings/definition.ts";
export { groupBy } from "./findings/group.ts";
export { localTlsError } from "./findings/local-tls.ts";
export { leaderByRow } from "./findings/server-rows.ts";
export { chooseSiteData, CLOCK_MARGIN_MS, type ClusterChoice, YOUNG_MS } from "./identity/choice.ts";
export {
  type Cluster,
  type ClusterEvidence,
  combine,
  type DatabaseEvidence,
  isSameLine,
  type OperatorDecision,
} from "./identity/evidence.ts";
export { northdSample } from "./metrics/northd-sample.ts";
export { compareMasters, type MasterComparison } from "./notices/compare-masters.ts";
export { canCommit, hasSteppedDown, judgedServers, ofOvn } from "./notices/databases.ts";
export { diagnose } from "./notices/diagnose.ts";
export { earlyConversion } from "./notices/early-conversion.ts";
export { doubtCode, doubtText } from "./notices/identity.ts";
export { REJECTION_REMEDY } from "./notices/kubernetes.ts";
export { comparedMasters } from "./notices/masters.ts";
export { RESTART_NORTHD } from "./notices/northd-log.ts";
export { NOTICES } from "./notices/notices.ts";
export { errorsToLookUp, hasNoWorker, needsDatapaths } from "./notices/readings.ts";
export { replacementStep } from "./notices/replacement-step.ts";
export type { ClusterDoubt } from "./notices/types.ts";
export { BACKUP_LAG_S, isKeeperSilent, isUploadLate } from "./notices/upkeep.ts";
export { BOOT_ID_PATH, formatGuardVerdict, guardVerdictPath } from "./observe/disk/guard-verdict.ts";
export { identityRecordPath, parseIdentityRecords, RECORD_BYTES_MAX } from "./observe/disk/identity-records.ts";
export type { AcceptedData } from "./observe/identity-types.ts";
export { parseSpace, SPACE_FORMAT, usableBytes } from "./observe/disk/usable-space.ts";
export { pollClientPorts } from "./observe/edge/poll-ports.ts";
export { keyErrorOf } from "./observe/key-error.ts";
export { lookUpRows } from "./observe/look-ups/edge/rows.ts";
export { withObservedMembers } from "./observe/observed-members.ts";
export {
  BARE_CONVERSION,
  branchOf,
  endedByConversion,
  isSince,
  releaseOf,
  splitByPreVote,
} from "./observe/releases.ts";
export { readCertificates } from "./observe/surroundings/edge/certificates.ts";
export { askChassis } from "./observe/surroundings/edge/chassis.ts";
export { readContested } from "./observe/surroundings/edge/claims.ts";
export { countTransaction, parseCounts } from "./observe/tables.ts";
export { readRewrittenRows, readTableSizes } from "./observe/surroundings/edge/growth.ts";
export { askLimits, askServer } from "./observe/surroundings/edge/limits.ts";
export { readStoppedNorthd } from "./observe/surroundings/edge/northd-container.ts";
export { callNorthd, type NorthdAnswer, readClients } from "./observe/surroundings/edge/northd.ts";
export { type Reach, reachOf } from "./observe/surroundings/edge/questions.ts";
export { askGlobalRows, askReading, countDatapaths, readGlobalRowId } from "./observe/surroundings/edge/translation.ts";
export { globalRowOf } from "./observe/surroundings/global-row.ts";
export { describeSetAside, type SetAsideWrites } from "./observe/surroundings/set-aside.ts";
export { findLogWarnings, type LogErrors } from "./paste/server-logs.ts";
export { kindOfMessage } from "./paste/unexplained.ts";
export { REBUILT_INDEX_MIN } from "./quorum/quorum.ts";
export { accessesOf, clientRemotesOf, tlsOf } from "./reach/edge/access.ts";
export { dialerOf } from "./reach/edge/dialer.ts";
export { type DiscoveredSite, discoverSite } from "./reach/edge/discover.ts";
export { clientCommand } from "./reach/edge/query.ts";
export { hostRunners, runnerOf } from "./reach/edge/runners.ts";
export { ServerNames } from "./reach/edge/server-names.ts";
export { type SiteProblem, SiteSource } from "./reach/edge/site-source.ts";
export { CHART_BACKUPS_PREFIX, KEEPER_PATHS, parseChartDeployment } from "./reach/kubernetes/chart-volumes.ts";
export { DISK_GUARD, DISK_GUARD_OBJECTS, DISK_GUARD_RECORD } from "./reach/kubernetes/disk-guard.ts";
export { admitOnKubernetes } from "./reach/kubernetes/edge/admit.ts";
export { findOffsiteAddress, reachChartVolumes } from "./reach/kubernetes/edge/chart-volumes.ts";
export { publishEvent } from "./reach/kubernetes/edge/events.ts";
export { kubectlGet } from "./reach/kubernetes/edge/kubectl-get.ts";
export { checkRights } from "./reach/kubernetes/edge/missing-rights.ts";
export {
  centralPodRejection,
  kubeOvnClusterOf,
  readIsSelfManaged,
  readLeaderChecker,
  readMasterObstacles,
  readObstacles,
  readWorkloadUid,
} from "./reach/kubernetes/edge/obstacles.ts";
export { type OwnPod, ownPodsOf, throughFilePods } from "./reach/kubernetes/edge/own-pods.ts";
export { readDiskGuard } from "./reach/kubernetes/edge/read-disk-guard.ts";
export { readNodeAddresses } from "./reach/kubernetes/edge/read-masters.ts";
export type { DiskGuardState } from "./reach/kubernetes/guard-proof.ts";
export { signHolds } from "./reach/kubernetes/holds.ts";
export { ownPortOf, portOf } from "./site/client-remote.ts";
export { siteFiles } from "./site/edge/load.ts";
export { KEEPER_RIGHTS } from "./site/keeper.ts";
export { type KubeOvnMasters, waitingMasters } from "./site/masters.ts";
export { parseSite, parseStoredSite } from "./site/parse.ts";
export { withInterconnect } from "./site/remotes.ts";
export { kubectlOptions, type PodSpec, runnerOfSsh } from "./site/runner-spec.ts";
export type { RepairObstacles, UnsafeLeaderChecker } from "./site/site.ts";
export { repairStoredCopy } from "./site/stored-copy.ts";
export { withoutSecrets } from "./site/without-secrets.ts";
export { connectionCause, leadingFinding, isCostly, isSameCause, urgentRemedy, worstCauses } from "./verdict/causes.ts";
export { withRelayStarts } from "./verdict/relay-starts.ts";
export { isObjection } from "./verdict/to-findings.ts";
export { worstHealth } from "./verdict/types.ts";
export { blockingGuardOf } from "./quorum/blocked.ts";
export { strayWriters } from "./quorum/stray-writers.ts";
export {
  admissionPath,
  clustersGivenUp,
  IDENTITY_PATH,
  isOpenAdmission,
  receiptPath,
} from "./observe/disk/admission.ts";
export { ADMISSION_MS } from "./reach/kubernetes/disk-guard.ts";
export { withdrawOnKubernetes } from "./reach/kubernetes/edge/withdraw-admission.ts";
export { findMassDeletions } from "./observe/recent/edge/find-deletions.ts";
export {
  type MemberLog,
  readMemberLog,
  scanBytes,
  servingMembers,
  TAIL_BYTES,
} from "./observe/recent/edge/read-log.ts";
export { DeletionSearch } from "./observe/recent/mass-deletions.ts";
export { joinLogs } from "./observe/recent/scan.ts";
export { commentText, isByClient, programOf } from "./observe/recent/transactions.ts";
export type { LoggedTransaction } from "./observe/recent/types.ts";
