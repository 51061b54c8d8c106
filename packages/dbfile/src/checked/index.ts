/** The documented functions of `@ovnha/dbfile`, with argument checks. */
import { checked } from "../arguments.ts";
import { checkCluster as uncheckedCheckCluster } from "../check/edge/check-cluster.ts";
import { rank as uncheckedRank } from "../check/edge/rank.ts";
import { clusterToStandalone as uncheckedClusterToStandalone } from "../convert/edge/to-standalone.ts";
import { compact as uncheckedCompact } from "../create/edge/compact.ts";
import {
  createCluster as uncheckedCreateCluster,
  createStandalone as uncheckedCreateStandalone,
  joinCluster as uncheckedJoinCluster,
} from "../create/edge/create.ts";
import { openDbFile as uncheckedOpenDbFile, readRecords as uncheckedReadRecords } from "../file/edge/db-file.ts";
import { lockFileOf as uncheckedLockFileOf, lockState as uncheckedLockState } from "../file/edge/lock.ts";
import { history as uncheckedHistory, diff as uncheckedDiff } from "../history/edge/history.ts";
import { inspect as uncheckedInspect, inspectAppended as uncheckedInspectAppended } from "../inspect/edge/inspect.ts";
import { quickCheck as uncheckedQuickCheck } from "../quick-check/edge/quick-check.ts";
import { replay as uncheckedReplay } from "../replay/edge/replay.ts";
import * as signatures from "../signatures.ts";

export const checkCluster: typeof uncheckedCheckCluster = checked(uncheckedCheckCluster, signatures.checkCluster);
export const clusterToStandalone: typeof uncheckedClusterToStandalone = checked(
  uncheckedClusterToStandalone,
  signatures.clusterToStandalone,
);
export const compact: typeof uncheckedCompact = checked(uncheckedCompact, signatures.compact);
export const createCluster: typeof uncheckedCreateCluster = checked(uncheckedCreateCluster, signatures.createCluster);
export const createStandalone: typeof uncheckedCreateStandalone = checked(
  uncheckedCreateStandalone,
  signatures.createStandalone,
);
export const diff: typeof uncheckedDiff = checked(uncheckedDiff, signatures.diff);
export const history: typeof uncheckedHistory = checked(uncheckedHistory, signatures.history);
export const inspect: typeof uncheckedInspect = checked(uncheckedInspect, signatures.inspect);
export const inspectAppended: typeof uncheckedInspectAppended = checked(
  uncheckedInspectAppended,
  signatures.inspectAppended,
);
export const joinCluster: typeof uncheckedJoinCluster = checked(uncheckedJoinCluster, signatures.joinCluster);
export const lockFileOf: typeof uncheckedLockFileOf = checked(uncheckedLockFileOf, signatures.lockFileOf);
export const lockState: typeof uncheckedLockState = checked(uncheckedLockState, signatures.lockState);
export const openDbFile: typeof uncheckedOpenDbFile = checked(uncheckedOpenDbFile, signatures.openDbFile);
export const quickCheck: typeof uncheckedQuickCheck = checked(uncheckedQuickCheck, signatures.quickCheck);
export const rank: typeof uncheckedRank = checked(uncheckedRank, signatures.rank);
export const readRecords: typeof uncheckedReadRecords = checked(uncheckedReadRecords, signatures.readRecords);
export const replay: typeof uncheckedReplay = checked(uncheckedReplay, signatures.replay);
