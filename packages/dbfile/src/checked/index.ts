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

export const checkCluster: typeof uncheckedCheckCluster = /* @__PURE__ */ checked(
  uncheckedCheckCluster,
  signatures.checkCluster,
);
export const clusterToStandalone: typeof uncheckedClusterToStandalone = /* @__PURE__ */ checked(
  uncheckedClusterToStandalone,
  signatures.clusterToStandalone,
);
export const compact: typeof uncheckedCompact = /* @__PURE__ */ checked(uncheckedCompact, signatures.compact);
export const createCluster: typeof uncheckedCreateCluster = /* @__PURE__ */ checked(
  uncheckedCreateCluster,
  signatures.createCluster,
);
export const createStandalone: typeof uncheckedCreateStandalone = /* @__PURE__ */ checked(
  uncheckedCreateStandalone,
  signatures.createStandalone,
);
export const diff: typeof uncheckedDiff = /* @__PURE__ */ checked(uncheckedDiff, signatures.diff);
export const history: typeof uncheckedHistory = /* @__PURE__ */ checked(uncheckedHistory, signatures.history);
export const inspect: typeof uncheckedInspect = /* @__PURE__ */ checked(uncheckedInspect, signatures.inspect);
export const inspectAppended: typeof uncheckedInspectAppended = /* @__PURE__ */ checked(
  uncheckedInspectAppended,
  signatures.inspectAppended,
);
export const joinCluster: typeof uncheckedJoinCluster = /* @__PURE__ */ checked(
  uncheckedJoinCluster,
  signatures.joinCluster,
);
export const lockFileOf: typeof uncheckedLockFileOf = /* @__PURE__ */ checked(
  uncheckedLockFileOf,
  signatures.lockFileOf,
);
export const lockState: typeof uncheckedLockState = /* @__PURE__ */ checked(uncheckedLockState, signatures.lockState);
export const openDbFile: typeof uncheckedOpenDbFile = /* @__PURE__ */ checked(
  uncheckedOpenDbFile,
  signatures.openDbFile,
);
export const quickCheck: typeof uncheckedQuickCheck = /* @__PURE__ */ checked(
  uncheckedQuickCheck,
  signatures.quickCheck,
);
export const rank: typeof uncheckedRank = /* @__PURE__ */ checked(uncheckedRank, signatures.rank);
export const readRecords: typeof uncheckedReadRecords = /* @__PURE__ */ checked(
  uncheckedReadRecords,
  signatures.readRecords,
);
export const replay: typeof uncheckedReplay = /* @__PURE__ */ checked(uncheckedReplay, signatures.replay);
