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

export const addressFault: typeof uncheckedAddressFault = checkedOnFailure(
  uncheckedAddressFault,
  signatures.addressFault,
);
export const appliedEid: typeof uncheckedAppliedEid = checkedOnFailure(uncheckedAppliedEid, signatures.appliedEid);
export const changeElectionTimer: typeof uncheckedChangeElectionTimer = checkedOnFailure(
  uncheckedChangeElectionTimer,
  signatures.changeElectionTimer,
);
export const cloneNode: typeof uncheckedCloneNode = checkedOnFailure(uncheckedCloneNode, signatures.cloneNode);
export const clusterKick: typeof uncheckedClusterKick = checkedOnFailure(uncheckedClusterKick, signatures.clusterKick);
export const clusterLeave: typeof uncheckedClusterLeave = checkedOnFailure(
  uncheckedClusterLeave,
  signatures.clusterLeave,
);
export const createClusterImage: typeof uncheckedCreateClusterImage = checked(
  uncheckedCreateClusterImage,
  signatures.createClusterImage,
);
export const currentEid: typeof uncheckedCurrentEid = checkedOnFailure(uncheckedCurrentEid, signatures.currentEid);
export const deadlineMs: typeof uncheckedDeadlineMs = checkedOnFailure(uncheckedDeadlineMs, signatures.deadlineMs);
export const decodeHeader: typeof uncheckedDecodeHeader = checkedOnFailure(
  uncheckedDecodeHeader,
  signatures.decodeHeader,
);
export const decodeRaftMessage: typeof uncheckedDecodeRaftMessage = checked(
  uncheckedDecodeRaftMessage,
  signatures.decodeRaftMessage,
);
export const decodeRecord: typeof uncheckedDecodeRecord = checkedOnFailure(
  uncheckedDecodeRecord,
  signatures.decodeRecord,
);
export const encodeHeader: typeof uncheckedEncodeHeader = checkedOnFailure(
  uncheckedEncodeHeader,
  signatures.encodeHeader,
);
export const encodeRaftMessage: typeof uncheckedEncodeRaftMessage = checkedOnFailure(
  uncheckedEncodeRaftMessage,
  signatures.encodeRaftMessage,
);
export const encodeRecord: typeof uncheckedEncodeRecord = checkedOnFailure(
  uncheckedEncodeRecord,
  signatures.encodeRecord,
);
export const failureTest: typeof uncheckedFailureTest = checkedOnFailure(uncheckedFailureTest, signatures.failureTest);
export const isConnected: typeof uncheckedIsConnected = checkedOnFailure(uncheckedIsConnected, signatures.isConnected);
export const isOnlyMember: typeof uncheckedIsOnlyMember = checkedOnFailure(
  uncheckedIsOnlyMember,
  signatures.isOnlyMember,
);
export const joinClusterImage: typeof uncheckedJoinClusterImage = checked(
  uncheckedJoinClusterImage,
  signatures.joinClusterImage,
);
export const logEnd: typeof uncheckedLogEnd = checkedOnFailure(uncheckedLogEnd, signatures.logEnd);
export const majority: typeof uncheckedMajority = checkedOnFailure(uncheckedMajority, signatures.majority);
export const maySnapshot: typeof uncheckedMaySnapshot = checkedOnFailure(uncheckedMaySnapshot, signatures.maySnapshot);
export const nodeStatus: typeof uncheckedNodeStatus = checkedOnFailure(uncheckedNodeStatus, signatures.nodeStatus);
export const openNode: typeof uncheckedOpenNode = checked(uncheckedOpenNode, signatures.openNode);
export const precheck: typeof uncheckedPrecheck = checkedOnFailure(uncheckedPrecheck, signatures.precheck);
export const profileOf: typeof uncheckedProfileOf = checked(uncheckedProfileOf, signatures.profileOf);
export const snapshotGain: typeof uncheckedSnapshotGain = checkedOnFailure(
  uncheckedSnapshotGain,
  signatures.snapshotGain,
);
export const step: typeof uncheckedStep = checkedOnFailure(uncheckedStep, signatures.step);
export const stepInto: typeof uncheckedStepInto = checkedOnFailure(uncheckedStepInto, signatures.stepInto);
export const termAt: typeof uncheckedTermAt = checkedOnFailure(uncheckedTermAt, signatures.termAt);
