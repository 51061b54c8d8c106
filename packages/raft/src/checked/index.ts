/** The documented functions of `@ovnha/raft`, with argument checks. */
import { checked, checkedOnFailure } from "../arguments.ts";
import { addressFault as uncheckedAddressFault } from "../codec/address.ts";
import {
  decodeRaftMessage as uncheckedDecodeRaftMessage,
  encodeRaftMessage as uncheckedEncodeRaftMessage,
} from "../codec/message.ts";
import {
  decodeHeader as uncheckedDecodeHeader,
  decodeRecord as uncheckedDecodeRecord,
  encodeHeader as uncheckedEncodeHeader,
  encodeRecord as uncheckedEncodeRecord,
} from "../codec/record.ts";
import { precheck as uncheckedPrecheck } from "../command/command.ts";
import {
  changeElectionTimer as uncheckedChangeElectionTimer,
  clusterKick as uncheckedClusterKick,
  clusterLeave as uncheckedClusterLeave,
  failureTest as uncheckedFailureTest,
} from "../control.ts";
import { currentEid as uncheckedCurrentEid, logEnd as uncheckedLogEnd, termAt as uncheckedTermAt } from "../log/log.ts";
import {
  createClusterImage as uncheckedCreateClusterImage,
  joinClusterImage as uncheckedJoinClusterImage,
} from "../log/record.ts";
import {
  appliedEid as uncheckedAppliedEid,
  maySnapshot as uncheckedMaySnapshot,
  snapshotGain as uncheckedSnapshotGain,
} from "../log/snapshot.ts";
import { cloneNode as uncheckedCloneNode, isConnected as uncheckedIsConnected } from "../node/node.ts";
import { profileOf as uncheckedProfileOf } from "../node/profile.ts";
import { deadlineMs as uncheckedDeadlineMs } from "../node/timers.ts";
import { openNode as uncheckedOpenNode } from "../open.ts";
import { isOnlyMember as uncheckedIsOnlyMember, majority as uncheckedMajority } from "../replication/quorum.ts";
import { nodeStatus as uncheckedNodeStatus } from "../status.ts";
import { step as uncheckedStep, stepInto as uncheckedStepInto } from "../step.ts";
import * as signatures from "../signatures.ts";

export const addressFault: typeof uncheckedAddressFault = /* @__PURE__ */ checkedOnFailure(
  uncheckedAddressFault,
  signatures.addressFault,
);
export const appliedEid: typeof uncheckedAppliedEid = /* @__PURE__ */ checkedOnFailure(
  uncheckedAppliedEid,
  signatures.appliedEid,
);
export const changeElectionTimer: typeof uncheckedChangeElectionTimer = /* @__PURE__ */ checkedOnFailure(
  uncheckedChangeElectionTimer,
  signatures.changeElectionTimer,
);
export const cloneNode: typeof uncheckedCloneNode = /* @__PURE__ */ checkedOnFailure(
  uncheckedCloneNode,
  signatures.cloneNode,
);
export const clusterKick: typeof uncheckedClusterKick = /* @__PURE__ */ checkedOnFailure(
  uncheckedClusterKick,
  signatures.clusterKick,
);
export const clusterLeave: typeof uncheckedClusterLeave = /* @__PURE__ */ checkedOnFailure(
  uncheckedClusterLeave,
  signatures.clusterLeave,
);
export const createClusterImage: typeof uncheckedCreateClusterImage = /* @__PURE__ */ checked(
  uncheckedCreateClusterImage,
  signatures.createClusterImage,
);
export const currentEid: typeof uncheckedCurrentEid = /* @__PURE__ */ checkedOnFailure(
  uncheckedCurrentEid,
  signatures.currentEid,
);
export const deadlineMs: typeof uncheckedDeadlineMs = /* @__PURE__ */ checkedOnFailure(
  uncheckedDeadlineMs,
  signatures.deadlineMs,
);
export const decodeHeader: typeof uncheckedDecodeHeader = /* @__PURE__ */ checkedOnFailure(
  uncheckedDecodeHeader,
  signatures.decodeHeader,
);
export const decodeRaftMessage: typeof uncheckedDecodeRaftMessage = /* @__PURE__ */ checked(
  uncheckedDecodeRaftMessage,
  signatures.decodeRaftMessage,
);
export const decodeRecord: typeof uncheckedDecodeRecord = /* @__PURE__ */ checkedOnFailure(
  uncheckedDecodeRecord,
  signatures.decodeRecord,
);
export const encodeHeader: typeof uncheckedEncodeHeader = /* @__PURE__ */ checkedOnFailure(
  uncheckedEncodeHeader,
  signatures.encodeHeader,
);
export const encodeRaftMessage: typeof uncheckedEncodeRaftMessage = /* @__PURE__ */ checkedOnFailure(
  uncheckedEncodeRaftMessage,
  signatures.encodeRaftMessage,
);
export const encodeRecord: typeof uncheckedEncodeRecord = /* @__PURE__ */ checkedOnFailure(
  uncheckedEncodeRecord,
  signatures.encodeRecord,
);
export const failureTest: typeof uncheckedFailureTest = /* @__PURE__ */ checkedOnFailure(
  uncheckedFailureTest,
  signatures.failureTest,
);
export const isConnected: typeof uncheckedIsConnected = /* @__PURE__ */ checkedOnFailure(
  uncheckedIsConnected,
  signatures.isConnected,
);
export const isOnlyMember: typeof uncheckedIsOnlyMember = /* @__PURE__ */ checkedOnFailure(
  uncheckedIsOnlyMember,
  signatures.isOnlyMember,
);
export const joinClusterImage: typeof uncheckedJoinClusterImage = /* @__PURE__ */ checked(
  uncheckedJoinClusterImage,
  signatures.joinClusterImage,
);
export const logEnd: typeof uncheckedLogEnd = /* @__PURE__ */ checkedOnFailure(uncheckedLogEnd, signatures.logEnd);
export const majority: typeof uncheckedMajority = /* @__PURE__ */ checkedOnFailure(
  uncheckedMajority,
  signatures.majority,
);
export const maySnapshot: typeof uncheckedMaySnapshot = /* @__PURE__ */ checkedOnFailure(
  uncheckedMaySnapshot,
  signatures.maySnapshot,
);
export const nodeStatus: typeof uncheckedNodeStatus = /* @__PURE__ */ checkedOnFailure(
  uncheckedNodeStatus,
  signatures.nodeStatus,
);
export const openNode: typeof uncheckedOpenNode = /* @__PURE__ */ checked(uncheckedOpenNode, signatures.openNode);
export const precheck: typeof uncheckedPrecheck = /* @__PURE__ */ checkedOnFailure(
  uncheckedPrecheck,
  signatures.precheck,
);
export const profileOf: typeof uncheckedProfileOf = /* @__PURE__ */ checked(uncheckedProfileOf, signatures.profileOf);
export const snapshotGain: typeof uncheckedSnapshotGain = /* @__PURE__ */ checkedOnFailure(
  uncheckedSnapshotGain,
  signatures.snapshotGain,
);
export const step: typeof uncheckedStep = /* @__PURE__ */ checkedOnFailure(uncheckedStep, signatures.step);
export const stepInto: typeof uncheckedStepInto = /* @__PURE__ */ checkedOnFailure(
  uncheckedStepInto,
  signatures.stepInto,
);
export const termAt: typeof uncheckedTermAt = /* @__PURE__ */ checkedOnFailure(uncheckedTermAt, signatures.termAt);
